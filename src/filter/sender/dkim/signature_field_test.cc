#include "filter/sender/dkim/signature_field.h"

#include <gtest/gtest.h>

namespace filter::sender {
namespace {

using State = DkimResult::State;

constexpr std::string_view kDigest = "47DEQpj8HBSa+/TImW+5JCeuQeRkm5NMpJWZG3hSuFU=";

// A DKIM-Signature with `change` put behind its other tags, of which it replaces those with the same name.
std::string With(std::string_view change) {
  std::string text;
  for (const std::string& tag :
       {std::string("v=1"), std::string("a=rsa-sha256"), std::string("d=Example.org"), std::string("s=mail"),
        std::string("h=from:to"), "bh=" + std::string(kDigest), std::string("b=Zm9v")}) {
    const std::string name = tag.substr(0, tag.find('=') + 1);
    if (!change.starts_with(name)) text += tag + ";";
  }
  return text + std::string(change);
}

TEST(SignatureField, IsRead) {
  SignatureField field;
  const std::string body = With("i=joe@a.example.org; c=relaxed/simple; l=12; t=1000; x=2000; q=dns/txt; z=From:x");
  const auto fault = field.Read(SignatureKind::kDkim, body);
  ASSERT_FALSE(fault.has_value()) << fault->detail;
  EXPECT_EQ(field.domain, "example.org");
  EXPECT_EQ(field.selector, "mail");
  EXPECT_EQ(field.identity, "joe@a.example.org");
  EXPECT_EQ(field.signature, "foo");
  EXPECT_EQ(field.header_form, Canonical::kRelaxed);
  EXPECT_EQ(field.body_form, Canonical::kSimple);
  EXPECT_EQ(field.body_bytes, 12U);
  EXPECT_EQ(field.expires, 2000U);
  EXPECT_EQ(field.names, (std::vector<std::string_view>{"from", "to"}));
}

TEST(SignatureField, DecodesTheQuotedPrintableOfTheIdentity) {
  const std::pair<std::string_view, std::string_view> rows[] = {
      {"i=ann=40example.org", "ann@example.org"},
      {"i=a=3Db@=65xample.org", "a=b@example.org"},
      {"i=ann@mail.exam\r\n\tple.org", "ann@mail.example.org"},
      {"i=list=x.test@example.org", "list=x.test@example.org"},  // Some signers do not encode "=".
  };
  for (const auto& [tag, identity] : rows) {
    SignatureField field;
    EXPECT_FALSE(field.Read(SignatureKind::kDkim, With(tag)).has_value()) << tag;
    EXPECT_EQ(field.identity, identity);
  }
  EXPECT_TRUE(SignatureField().Read(SignatureKind::kDkim, With("i=ann@example.org=40other.test")).has_value());
}

TEST(SignatureField, HasDefaults) {
  SignatureField field;
  ASSERT_FALSE(field.Read(SignatureKind::kDkim, With("c=relaxed")).has_value());
  EXPECT_EQ(field.identity, "@example.org");
  EXPECT_EQ(field.header_form, Canonical::kRelaxed);
  EXPECT_EQ(field.body_form, Canonical::kSimple);
  EXPECT_EQ(field.body_bytes, std::nullopt);
}

TEST(SignatureField, SaysWhyItCannotBeTaken) {
  struct Case {
    std::string change;
    State state;
  };
  std::string many = "h=from";
  for (int i = 0; i < 1000; ++i) many += ":x";
  for (const Case& c : {Case{"v=2", State::kNeutral},
                        {"v=", State::kNeutral},
                        {"a=rsa-sha1", State::kPolicy},
                        {"a=rsa-sha512", State::kNeutral},
                        {"b=", State::kNeutral},
                        {"b=*", State::kNeutral},
                        {"bh=Zm9v", State::kNeutral},
                        {"d=", State::kNeutral},
                        {"d=a b", State::kNeutral},
                        {"s=", State::kNeutral},
                        {"h=to", State::kNeutral},
                        {"h=", State::kNeutral},
                        {many, State::kNeutral},
                        {"i=joe@example.com", State::kNeutral},
                        {"i=joe@notexample.org", State::kNeutral},
                        {"i=joe", State::kNeutral},
                        {"c=strict", State::kNeutral},
                        {"c=relaxed/", State::kNeutral},
                        {"l=-1", State::kNeutral},
                        {"q=http", State::kNeutral},
                        {"t=2000; x=2000", State::kNeutral},
                        {"x=soon", State::kNeutral}}) {
    SignatureField field;
    const auto fault = field.Read(SignatureKind::kDkim, With(c.change));
    ASSERT_TRUE(fault.has_value()) << c.change;
    EXPECT_EQ(fault->state, c.state) << c.change;
    EXPECT_FALSE(fault->detail.empty());
  }
}

TEST(SignatureField, OfAnArcSealNamesNoFields) {
  SignatureField seal;
  ASSERT_FALSE(
      seal.Read(SignatureKind::kArcSeal, "i=2; a=rsa-sha256; cv=pass; d=example.org; s=mail; b=Zm9v").has_value());
  EXPECT_EQ(seal.instance, 2U);
  EXPECT_EQ(seal.chain, "pass");
  EXPECT_TRUE(seal.Read(SignatureKind::kArcSeal, "i=2; a=rsa-sha256; cv=pass; d=example.org; s=mail; b=Zm9v; h=From")
                  .has_value());
  EXPECT_TRUE(
      seal.Read(SignatureKind::kArcSeal, "i=51; a=rsa-sha256; cv=pass; d=example.org; s=mail; b=Zm9v").has_value());
}

TEST(ArcInstance, IsANumberFrom1To50) {
  EXPECT_EQ(ParseInstance("1"), 1U);
  EXPECT_EQ(ParseInstance("50"), 50U);
  for (const std::string_view text : {"", "0", "51", "a", "99999999999999999999999"})
    EXPECT_EQ(ParseInstance(text), 0U);
}

}  // namespace
}  // namespace filter::sender
