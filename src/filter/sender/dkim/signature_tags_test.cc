#include "filter/sender/dkim/signature_tags.h"

#include <array>

#include <gtest/gtest.h>

namespace filter::sender {
namespace {

TEST(TagList, ReadsNamesAndValues) {
  const auto tags = TagList::Parse(" v=1; a = rsa-sha256 ;\r\n\th=From:\r\n To; b=; x_1=a=b ; ");
  ASSERT_TRUE(tags.has_value());
  EXPECT_EQ(tags->tags().size(), 5U);
  EXPECT_EQ(tags->Find("v"), "1");
  EXPECT_EQ(tags->Find("a"), "rsa-sha256");
  EXPECT_EQ(tags->Find("h"), "From:\r\n To");
  EXPECT_EQ(tags->Find("b"), "");
  EXPECT_EQ(tags->Find("x_1"), "a=b");
  EXPECT_EQ(tags->FindTag("a")->whole, " rsa-sha256 ");
  EXPECT_EQ(tags->Find("V"), std::nullopt);
}

TEST(TagList, RefusesWhatIsNone) {
  EXPECT_TRUE(TagList::Parse("").has_value());
  for (const std::string_view text :
       {"a", "a=1;;b=2", "=1", "a=1; a=2", "1a=1", "a-b=1", "a b=1", "a=\x01", "a=1; b"}) {
    EXPECT_FALSE(TagList::Parse(text).has_value()) << text;
  }
  std::string many;
  for (int i = 0; i < 101; ++i) many += "t" + std::to_string(i) + "=;";
  EXPECT_FALSE(TagList::Parse(many).has_value());
}

TEST(TagValue, IsSplitAtSeparators) {
  using Parts = std::vector<std::string_view>;
  EXPECT_EQ(SplitTagValue("From : To:\r\n Date", ':'), (Parts{"From", "To", "Date"}));
  EXPECT_EQ(SplitTagValue("", ':'), (Parts{""}));
  EXPECT_EQ(SplitTagValue("a:", ':'), (Parts{"a", ""}));
  EXPECT_TRUE(HasPart("y : s", ':', "s"));
  EXPECT_FALSE(HasPart("ys", ':', "s"));
}

TEST(TagValue, IsBase64WithWhiteSpace) {
  EXPECT_EQ(DecodeTagBase64("Zm\r\n 9v"), "foo");
  EXPECT_EQ(DecodeTagBase64("Zm8="), "fo");
  EXPECT_EQ(DecodeTagBase64("Zm8"), "fo");
  EXPECT_EQ(DecodeTagBase64(""), "");
  EXPECT_EQ(DecodeTagBase64("Zm8*"), std::nullopt);
  EXPECT_EQ(DecodeTagBase64("Z"), std::nullopt);
}

TEST(TagValue, IsANumber) {
  EXPECT_EQ(ParseTagNumber("0"), 0U);
  EXPECT_EQ(ParseTagNumber("18446744073709551615"), 18446744073709551615U);
  EXPECT_EQ(ParseTagNumber("18446744073709551616"), 18446744073709551615U);
  EXPECT_EQ(ParseTagNumber("99999999999999999999999"), 18446744073709551615U);
  for (const std::string_view text : {"", "-1", "1 2", "0x1"}) EXPECT_EQ(ParseTagNumber(text), std::nullopt) << text;
}

TEST(PlainName, HasLabelsOfLettersDigitsAndHyphens) {
  const std::string long_label(63, 'a');
  for (const std::string& name : {std::string("example.org"), std::string("s1._x.a-b"), long_label}) {
    EXPECT_TRUE(IsPlainName(name)) << name;
  }
  const std::string too_long = long_label + "." + long_label + "." + long_label + "." + long_label;
  for (const std::string& name : {std::string(), std::string("."), std::string("a..b"), std::string("a."),
                                  std::string("a b"), std::string("[1]"), long_label + "a", too_long}) {
    EXPECT_FALSE(IsPlainName(name)) << name;
  }
}

}  // namespace
}  // namespace filter::sender
