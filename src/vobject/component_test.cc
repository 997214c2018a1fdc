#include "vobject/component.h"

#include <array>
#include <ranges>
#include <string>
#include <utility>

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "base/seed_testing.h"
#include "mail/text/charset.h"
#include "vobject/schedule_testing.h"

namespace vobject {
namespace {

using ::testing::ElementsAre;

TEST(ContentLine, ReadsGroupsParametersAndCarets) {
  const Property line = ParseContentLine(R"(item1.tel;type=a,"b;c:d";Home;CN=^'x^'^n^^^y;E=:a:b\,c)").value();
  EXPECT_EQ(line.group, "item1");
  EXPECT_EQ(line.name, "TEL");
  EXPECT_EQ(line.value, "a:b\\,c");
  EXPECT_THAT(line.parameters, ElementsAre(Parameter{"TYPE", {"a", "b;c:d"}}, Parameter{"HOME", {}},
                                           Parameter{"CN", {"\"x\"\n^^y"}}, Parameter{"E", {""}}));
}

TEST(ContentLine, RefusesWhatIsNotNameAndValue) {
  for (const char* line : {"", "A", ":b", "A b:c", ".A:b", "A;B=\"c:d", "A;B=c"}) {
    EXPECT_EQ(ParseContentLine(line), std::nullopt) << line;
  }
}

TEST(ContentLine, AValueCannotBeginAnotherLine) {
  std::string text;
  AppendContentLine({.name = "A", .value = "b\r\nC:d", .parameters = {{"E", {"f\r\n\":g"}}}}, &text);
  EXPECT_EQ(text, "A;E=\"f ^n^':g\":b  C:d\r\n");
}

TEST(ContentLine, EscapesAndSplitsText) {
  EXPECT_EQ(EscapeText("a,b;c\\d\r\ne"), R"(a\,b\;c\\d\ne)");
  EXPECT_EQ(UnescapeText(R"(a\,b\;c\\n\N\)"), "a,b;c\\n\n\\");
  EXPECT_THAT(SplitValue(R"(a\;b;;c\\;)", ';'), ElementsAre("a\\;b", "", "c\\\\", ""));
}

TEST(Component, KeepsEmptyValuesAndUnknownParts) {
  const std::string text = LinesOf(
      "BEGIN:VCALENDAR|X-A;X-B=c^d;TYPE=\"e,f\",g:|BEGIN:X-THING|item1.URL:a\\:b|NEW:1|NEW:2|END:X-THING|END:VCALENDAR");
  EXPECT_EQ(Write(Parse(text).value()), text);
}

TEST(Component, AcceptsAByteOrderMarkBareLineFeedsAndFolding) {
  EXPECT_EQ(Write(Parse("\xef\xbb\xbf"
                        "begin:vcard\nfn:a\n b\r\n\tc\n\nend:VCard")
                      .value()),
            LinesOf("BEGIN:VCARD|FN:abc|END:VCARD"));
}

TEST(Component, RefusesBrokenStructure) {
  for (const char* text : {"", "A:b", "BEGIN:A", "END:A", "BEGIN:A|END:B", "BEGIN:A|b|END:A", "BEGIN:A|END:A|B:c",
                           "BEGIN:A|END:A|BEGIN:A|END:A"}) {
    const auto parsed = Parse(LinesOf(text));
    ASSERT_FALSE(parsed.has_value()) << text;
    EXPECT_EQ(parsed.error().code(), base::Errc::kInvalid) << text;
  }
}

TEST(Component, MendsRawLineBreaks) {
  const std::pair<std::string, std::string> rows[] = {
      {"FN:Ola Nord||Lund|TEL:1", "FN:Ola Nord\\n\\nLund|TEL:1"},
      {"DESCRIPTION:a|See you at 10:00", "DESCRIPTION:a\\nSee you at 10:00"},
      {"X-A;X-TITLE=4 Mill Lane|Leeds LS1|England:geo:1,2|B:c",
       "X-A;X-TITLE=4 Mill Lane^nLeeds LS1^nEngland:geo:1,2|B:c"},
      {"X-A;X-B=\"c|d: e\";X-F=g|USA:geo:1,2", "X-A;X-B=\"c^nd: e\";X-F=g^nUSA:geo:1,2"},
      {"PHOTO;ENCODING=b:AAAA|BBBB", "PHOTO;ENCODING=b:AAAABBBB"}};
  for (const auto& [broken, mended] : rows) {
    const std::string text = LinesOf("BEGIN:V|" + broken + "|END:V");
    EXPECT_EQ(Write(Parse(text).value_or(Component())), LinesOf("BEGIN:V|" + mended + "|END:V"));
    EXPECT_FALSE(Parse(text, {.mends = false}).has_value()) << broken;
  }
}

TEST(Component, MendsNothingThatWouldLoseAPropertyOrChangeATime) {
  for (const std::string lines :
       {"DTSTART:20270104|T090000", "X-A;B=c|CLASS:PRIVATE", "SUMMARY:a|ATTENDEE;CN=b", "SUMMARY:a|BEGIN:W|END:W|b"}) {
    EXPECT_FALSE(Parse(LinesOf("BEGIN:V|" + lines + "|END:V")).has_value()) << lines;
  }
}

TEST(Component, RandomTextSurvivesRawLineBreaks) {
  base::Random random(base::SeedOfTest());
  for (int round = 0; round < 300; ++round) {
    constexpr std::array kPieces = {"a", "b c", "é", "1", "\nd", "\n\ne f"};
    std::string text = "g";
    for (auto left = random.Below(8); left > 0; --left) text += kPieces[random.Below(kPieces.size())];
    const auto card = Parse(LinesOf(fmt::format("BEGIN:V|NOTE:{0}|X-A;B={0}:h|C:i|END:V", text)));
    ASSERT_TRUE(card.has_value()) << text;
    ASSERT_EQ(card->properties.size(), 3u) << text;
    ASSERT_EQ(card->Text("NOTE"), text);
    ASSERT_EQ(card->properties[1].ParameterValue("B"), text);
  }
}

TEST(Component, LimitsDepthItemsAndSize) {
  const auto repeat = [](std::string_view text, std::size_t count) {
    std::string all;
    while (count-- > 0) all += text;
    return all;
  };
  const auto nested = [&](std::size_t depth) { return repeat("BEGIN:A\n", depth) + repeat("END:A\n", depth); };
  EXPECT_TRUE(Parse(nested(kDepthMax)).has_value());
  for (const std::string& text : {nested(kDepthMax + 1), "BEGIN:A\n" + repeat("B;C=d,e,f:\n", kItemsMax / 5) + "END:A",
                                  "BEGIN:A\nB:" + std::string(kObjectBytesMax, 'c') + "\nEND:A"}) {
    const auto parsed = Parse(text);
    ASSERT_FALSE(parsed.has_value());
    EXPECT_EQ(parsed.error().code(), base::Errc::kLimit);
  }
}

TEST(Component, ChangesKeepTheirPlace) {
  Component card = Parse(LinesOf("BEGIN:V|A:1|B;X=1;Y=2;X=3:2|C:3|A:4|END:V")).value();
  card.Set("A", "5");
  card.Find("B")->SetParameter("X", "6");
  card.Remove("C");
  card.Set("D", "7");
  EXPECT_EQ(Write(card), LinesOf("BEGIN:V|A:5|B;X=6;Y=2:2|D:7|END:V"));
}

TEST(Component, RandomTextSurvivesWritingInShortLinesOfWholeCharacters) {
  base::Random random(base::SeedOfTest());
  const auto random_text = [&] {
    constexpr std::array kPieces = {"a", "n", " ", "\t", ",", ";", ":", "\"", "^", "'", "\\", "\n", "é", "日", "😀"};
    std::string text;
    for (auto left = random.Below(90); left > 0; --left) text += kPieces[random.Below(kPieces.size())];
    return text;
  };
  for (int round = 0; round < 300; ++round) {
    const std::string plain = random_text();
    Component card{.name = "VCARD"};
    card.Add("NOTE", EscapeText(plain)).parameters = {{"A", {random_text(), random_text()}}};
    const std::string text = Write(card);
    for (const auto line : std::views::split(text, '\n')) {
      ASSERT_LE(line.size(), 76u);
      ASSERT_TRUE(mail::IsValidUtf8(std::string_view(line.begin(), line.end())));
    }
    ASSERT_EQ(Parse(text).value(), card) << text;
    ASSERT_EQ(card.Text("NOTE"), plain);
  }
}

}  // namespace
}  // namespace vobject
