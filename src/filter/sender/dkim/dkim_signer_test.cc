#include "filter/sender/dkim/dkim_signer.h"

#include <gtest/gtest.h>

#include "base/sample_testing.h"
#include "filter/sender/dkim/signature_canonical_check.h"
#include "filter/sender/dkim/signature_testing.h"

namespace filter::sender {
namespace {

using State = DkimResult::State;

constexpr std::string_view kMail =
    "From: joe@example.org\nTo: sue@example.net\nSubject: hello\nX-Own: a\n\nHello,\n\nJoe\n";

State Verified(SignatureRig* rig, const std::string& mail) {
  const MailSignatures signatures = rig->Verify(mail);
  return signatures.dkim.empty() ? State::kNeutral : signatures.dkim.front().state;
}

// What a relaxed signature of ours covers of a RandomMail().
std::string CoveredForm(std::string_view mail) {
  const std::size_t header_bytes = mail::HeaderSize(mail);
  std::string form;
  mail::HeaderReader reader(mail);
  while (const auto field = reader.Next()) {
    const std::string name = mail::LowerAscii(field->name);
    if (name == "from" || name == "to" || name == "subject" || name == "list-id" || name == "content-type") {
      AppendField(Canonical::kRelaxed, field->raw, &form);
    }
  }
  return form + CanonicalOf<RelaxedBody>(mail.substr(header_bytes), mail.size() + 1);
}

std::string RandomMail(base::Random* random) {
  constexpr std::string_view kFields[] = {"From: Joe <joe@example.org>\r\n",
                                          "To: a@example.net,\r\n\tb@example.net\r\n",
                                          "Subject:  a  subject \r\n",
                                          "Subject: another\r\n",
                                          "X-Other: x\r\n",
                                          "List-Id: <a.example.org>\r\n",
                                          "Content-Type: text/plain;\r\n charset=utf-8\r\n"};
  std::string mail(kFields[0]);
  for (std::uint64_t left = random->Below(8); left > 0; --left) mail += kFields[random->Below(std::size(kFields))];
  return mail + "\r\n" + RandomBody(random);
}

TEST(DkimSigner, MakesAFieldThatPasses) {
  SignatureRig rig;
  for (const SigningKey& key : {TestRsaKey(), TestEd25519Key()}) {
    const DkimSigner signer = rig.Signer(key, "Example.ORG", key.type() == KeyType::kRsa ? "rsa" : "ed");
    const std::string mail = Signed(signer, WithCrlf(kMail));
    const MailSignatures signatures = rig.Verify(mail);
    ASSERT_EQ(signatures.dkim.size(), 1U);
    EXPECT_EQ(signatures.dkim[0].state, State::kPass) << signatures.dkim[0].detail << "\n" << mail;
    EXPECT_EQ(signatures.dkim[0].domain, "example.org");
    EXPECT_EQ(signatures.dkim[0].identity, "@example.org");
    EXPECT_EQ(signatures.dkim[0].selector, signer.selector());
  }
}

TEST(DkimSigner, CoversTheFieldsOfATlsReport) {
  SignatureRig rig;
  const DkimSigner signer = rig.Signer(TestEd25519Key(), "example.org", "ed");
  const std::string mail =
      Signed(signer, "TLS-Report-Domain: a.test\r\nTLS-Report-Submitter: b.test\r\n" + WithCrlf(kMail));
  EXPECT_EQ(rig.Verify(mail).dkim.at(0).state, State::kPass);
  for (const char* value : {": a.test", ": b.test"}) {
    std::string forged = mail;
    forged.at(forged.find(value) + 2) = 'x';
    EXPECT_EQ(rig.Verify(forged).dkim.at(0).state, State::kFail) << value;
  }
}

TEST(DkimSigner, FoldsItsField) {
  const auto signer = DkimSigner::Make(TestRsaKey(), "a-rather-long-name-of-a-department.example.org", "mail-2026-12");
  std::string mail = WithCrlf(kMail);
  const std::string field = signer->Sign(mail, DigestOfBody(mail), kTestNow);
  EXPECT_TRUE(field.starts_with("DKIM-Signature: v=1; a=rsa-sha256;")) << field;
  EXPECT_TRUE(field.ends_with("\r\n"));
  std::string_view rest = field;
  while (!rest.empty()) {
    const std::size_t end = rest.find("\r\n");
    EXPECT_LE(end, 78U) << rest.substr(0, end);
    EXPECT_NE(rest.substr(0, end).find_first_not_of(" \t"), std::string_view::npos);
    rest.remove_prefix(end + 2);
    EXPECT_TRUE(rest.empty() || rest.starts_with(' '));
  }
}

TEST(DkimSigner, CoversWhatIsReadAndLetsListsAddTheirs) {
  SignatureRig rig;
  const std::string mail = Signed(rig.Signer(TestEd25519Key(), "example.org", "mail"), WithCrlf(kMail));
  struct Case {
    std::string added;
    State state;
  };
  for (const Case& c : {Case{"", State::kPass},
                        {"Received: by a\r\n", State::kPass},
                        {"List-Id: <a.example.net>\r\n", State::kPass},
                        {"Sender: list@example.net\r\n", State::kPass},
                        {"X-Own: b\r\n", State::kPass},
                        {"From: eve@example.org\r\n", State::kFail},
                        {"Subject: another\r\n", State::kFail},
                        {"To: eve@example.org\r\n", State::kFail},
                        {"Reply-To: eve@example.org\r\n", State::kFail},
                        {"Date: Fri, 11 Jul 2003 21:00:37 -0700\r\n", State::kFail},
                        {"Message-ID: <a@example.org>\r\n", State::kFail},
                        {"Content-Type: text/html\r\n", State::kFail}}) {
    EXPECT_EQ(Verified(&rig, c.added + mail), c.state) << c.added;
    std::string below = mail;
    below.insert(mail::HeaderSize(mail) - 2, c.added);
    EXPECT_EQ(Verified(&rig, below), c.state) << c.added;
  }
}

TEST(DkimSigner, MakesASignatureThatOnlyTheSameMailPasses) {
  constexpr std::uint64_t kSeed = 8463;
  base::Random random(kSeed);
  SignatureRig rig;
  const DkimSigner signer = rig.Signer(TestEd25519Key(), "example.org", "mail");
  int passed = 0;
  for (int round = 0; round < base::SampleOrWhole(400, 2000); ++round) {
    SCOPED_TRACE(testing::Message() << "seed " << kSeed << ", round " << round);
    const std::string mail = RandomMail(&random);
    const std::string field = signer.Sign(mail, DigestOfBody(mail), kTestNow);
    rig.piece_bytes = 1 + random.Below(50);
    ASSERT_EQ(Verified(&rig, field + mail), State::kPass) << field << mail;
    std::string changed = mail;
    constexpr std::string_view kBytes = "aZ \t.:;";
    changed[random.Below(changed.size())] = kBytes[random.Below(kBytes.size())];
    const bool is_same = CoveredForm(changed) == CoveredForm(mail);
    const bool passes = Verified(&rig, field + changed) == State::kPass;
    EXPECT_TRUE(!passes || is_same) << field << changed;
    passed += passes ? 1 : 0;
    std::string forged = field;
    forged[random.Below(forged.size() - 2)] ^= 1;
    if (forged != field) EXPECT_NE(Verified(&rig, forged + mail), State::kPass) << forged;
  }
  EXPECT_GT(passed, base::SampleOrWhole(3, 20));
}

TEST(DkimSigner, SaysWhyItCannotSign) {
  for (const auto& [domain, selector] : {std::pair{"", "mail"},
                                         {"a b", "mail"},
                                         {"[192.0.2.1]", "mail"},
                                         {"a.test", ""},
                                         {"a.test", "a b"},
                                         {"a.test", "a;b"}}) {
    const auto signer = DkimSigner::Make(TestEd25519Key(), domain, selector);
    ASSERT_FALSE(signer.has_value()) << domain << selector;
    EXPECT_EQ(signer.error().code(), base::Errc::kInvalid);
  }
  EXPECT_EQ(DkimSigner::Make(TestEd25519Key(),
                             "b\xc3\xbc"
                             "cher.example",
                             "mail")
                ->domain(),
            "xn--bcher-kva.example");
}

}  // namespace
}  // namespace filter::sender
