#include "filter/sender/arc/arc_chain.h"

#include <gtest/gtest.h>

#include "filter/sender/arc/arc_sealer.h"
#include "filter/sender/dkim/signature_testing.h"

namespace filter::sender {
namespace {

using State = ArcResult::State;

constexpr std::string_view kMail = "From: joe@example.org\nTo: list@example.net\nSubject: hello\n\nHello,\n\nJoe\n";

std::string Replaced(std::string text, std::string_view what, std::string_view by) {
  const std::size_t at = text.find(what);
  CHECK(at != std::string::npos);
  return text.replace(at, what.size(), by);
}

class ArcTest : public testing::Test {
 protected:
  // As a handler named `domain` passes the mail on: it checks the chain and adds to it.
  std::string Handled(const std::string& mail, std::string_view domain) {
    return Handled(mail, domain, rig_.Verify(mail).arc.state);
  }
  std::string Handled(const std::string& mail, std::string_view domain, State chain) {
    rig_.dns.AddName(std::string(domain));
    const auto sealer = ArcSealer::Make(rig_.Signer(TestRsaKey(), domain, "arc"));
    const std::string results = std::string(domain) + "; spf=pass smtp.mailfrom=joe@example.org; dkim=none";
    return sealer->Seal(mail.substr(0, mail::HeaderSize(mail)), DigestOfBody(mail),
                        {.results = results, .chain = chain}, kTestNow) +
           mail;
  }

  SignatureRig rig_;
  const std::string mail_ = WithCrlf(kMail);
};

TEST_F(ArcTest, IsNoneWithoutSets) {
  EXPECT_EQ(rig_.Verify(mail_).arc.state, State::kNone);
}

TEST_F(ArcTest, PassesFromHandlerToHandlerThoughEachChangesTheMail) {
  std::string mail = Handled(mail_, "a.test");
  mail = Replaced(mail, "Subject: ", "Subject: [list] ");
  mail = "Received: by b.test\r\n" + mail + "-- \r\nA footer\r\n";
  EXPECT_EQ(rig_.Verify(mail).arc.state, State::kFail);
  // The list checks before it changes.
  mail = Handled(mail_, "a.test");
  const State before = rig_.Verify(mail).arc.state;
  EXPECT_EQ(before, State::kPass);
  mail = Replaced(mail, "Subject: ", "Subject: [list] ") + "A footer\r\n";
  mail = Handled(mail, "b.test", before);
  mail = Handled("Received: by c.test\r\n" + mail, "c.test");
  const ArcResult result = rig_.Verify(mail).arc;
  EXPECT_EQ(result.state, State::kPass) << result.detail << "\n" << mail;
  ASSERT_EQ(result.sets.size(), 3U);
  EXPECT_EQ(result.sets[0].domain, "a.test");
  EXPECT_EQ(result.sets[0].results, "a.test; spf=pass smtp.mailfrom=joe@example.org; dkim=none");
  EXPECT_EQ(result.sets[2].domain, "c.test");
  EXPECT_EQ(rig_.questions, 3U);
}

TEST_F(ArcTest, FailsWhenAnythingOfItIsChanged) {
  const std::string mail = Handled(Handled(mail_, "a.test"), "b.test");
  ASSERT_EQ(rig_.Verify(mail).arc.state, State::kPass);
  const auto expect_fail = [&](const std::string& changed) {
    const ArcResult result = rig_.Verify(changed).arc;
    EXPECT_EQ(result.state, State::kFail) << changed;
    EXPECT_FALSE(result.detail.empty());
    EXPECT_TRUE(result.sets.empty());
  };
  expect_fail(mail + "more\r\n");
  expect_fail(Replaced(mail, "hello", "hallo"));
  expect_fail(Replaced(mail, "i=1; a.test;", "i=1; e.test;"));
  expect_fail(Replaced(mail, "ARC-Authentication-Results: i=1;", "X-Other: i=1;"));
  expect_fail(Replaced(mail, "ARC-Seal: i=2;", "ARC-Seal: i=3;"));
  expect_fail(Replaced(mail, "cv=pass", "cv=none"));
  expect_fail(Replaced(mail, "cv=none", "cv=pass"));
  expect_fail(Replaced(mail, "cv=none", "cv=fail"));
  expect_fail(Replaced(mail, "ARC-Seal: i=2;", "ARC-Seal: i=2; h=From;"));
  expect_fail("ARC-Seal: i=2; a=rsa-sha256; d=a.test; s=arc; cv=pass; b=Zm9v\r\n" + mail);
  expect_fail("ARC-Authentication-Results: x\r\n" + mail);
}

TEST_F(ArcTest, FailsWhenTheFirstHandlerIsCutOff) {
  std::string mail = Handled(Handled(mail_, "a.test"), "b.test");
  // Seal, signature and results of the second handler stay.
  const std::size_t first = mail.find("ARC-Seal: i=1;");
  mail.erase(first, mail.find("From: ") - first);
  EXPECT_EQ(rig_.Verify(mail).arc.state, State::kFail);
}

TEST_F(ArcTest, IsOpenWhenAKeyCannotBeFetched) {
  const std::string mail = Handled(Handled(mail_, "a.test"), "b.test");
  rig_.dns.Fail("arc._domainkey.a.test", net::DnsType::kTxt);
  const ArcResult result = rig_.Verify(mail).arc;
  EXPECT_EQ(result.state, State::kTempError);
  EXPECT_EQ(Handled(mail, "c.test", result.state), mail);
}

TEST_F(ArcTest, IsSealedAsBrokenOnceAndThenLeftAlone) {
  const std::string broken = Replaced(Handled(mail_, "a.test"), "hello", "hallo");
  const std::string sealed = Handled(broken, "b.test");
  EXPECT_TRUE(sealed.starts_with("ARC-Seal: i=2;"));
  EXPECT_TRUE(sealed.contains("cv=fail"));
  EXPECT_EQ(rig_.Verify(sealed).arc.state, State::kFail);
  EXPECT_EQ(rig_.Verify(sealed).arc.detail, "b.test found the chain broken");
  EXPECT_EQ(Handled(sealed, "c.test"), sealed);
}

// RFC 8617 §5.1.2.
TEST_F(ArcTest, SealsABrokenChainAsIfTheNewSetWereAlone) {
  const std::string sealed = Handled(Replaced(Handled(mail_, "a.test"), "hello", "hallo"), "b.test");
  SignedHeader header;
  header.Read(sealed);
  SignatureField seal;
  const mail::HeaderField& own = header.fields()[0];
  ASSERT_FALSE(seal.Read(SignatureKind::kArcSeal, own.body).has_value());
  std::string canonical;
  AppendField(Canonical::kRelaxed, header.fields()[2].raw, &canonical);
  AppendField(Canonical::kRelaxed, header.fields()[1].raw, &canonical);
  Sha256 digest;
  digest.Update(canonical + OwnFieldText(own.raw, seal.whole_signature, Canonical::kRelaxed));
  KeyCache keys;
  EXPECT_TRUE((*keys.Find(TestRsaKey().RecordText()))->key.Verify(digest.Finish(), seal.signature));
}

TEST_F(ArcTest, EndsAt50Sets) {
  std::string mail = mail_;
  State chain = State::kNone;
  for (int i = 0; i < 50; ++i, chain = State::kPass) mail = Handled(mail, "a.test", chain);
  const ArcResult result = rig_.Verify(mail).arc;
  EXPECT_EQ(result.state, State::kPass) << result.detail;
  EXPECT_EQ(result.sets.size(), 50U);
  EXPECT_EQ(Handled(mail, "a.test", State::kPass), mail);
}

TEST_F(ArcTest, IsNotSealedUnchecked) {
  const std::string mail = Handled(mail_, "a.test");
  EXPECT_EQ(Handled(mail, "b.test", State::kNone), mail);
}

TEST(ArcSealer, TakesRsaKeysOnly) {
  EXPECT_FALSE(ArcSealer::Make(*DkimSigner::Make(TestEd25519Key(), "a.test", "arc")).has_value());
}

}  // namespace
}  // namespace filter::sender
