#include "filter/sender/dkim/dkim_verifier.h"

#include <utility>

#include <gtest/gtest.h>
#include <openssl/evp.h>
#include <openssl/x509.h>

#include "base/base64.h"
#include "filter/sender/dkim/signature_field.h"
#include "filter/sender/dkim/signature_header.h"
#include "filter/sender/dkim/signature_testing.h"

namespace filter::sender {
namespace {

using State = DkimResult::State;

// RFC 6376, Appendix A.2, and its key from Appendix C.
constexpr std::string_view kRfc6376Mail = R"(DKIM-Signature: v=1; a=rsa-sha256; s=brisbane; d=example.com;
      c=simple/simple; q=dns/txt; i=joe@football.example.com;
      h=Received : From : To : Subject : Date : Message-ID;
      bh=2jUSOH9NhtVGCQWNr9BrIAPreKQjO6Sn7XIkfJVOzv8=;
      b=AuUoFEfDxTDkHlLXSZEpZj79LICEps6eda7W3deTVFOk4yAUoqOB
      4nujc7YopdG5dWLSdNg6xNAZpOPr+kHxt1IrE+NahM6L/LbvaHut
      KVdkLLkpVaVVQPzeRDI009SO2Il5Lu7rDNH6mZckBdrIx0orEtZV
      4bmp/YzhwvcubU4=;
Received: from client1.football.example.com  [192.0.2.1]
      by submitserver.example.com with SUBMISSION;
      Fri, 11 Jul 2003 21:01:54 -0700 (PDT)
From: Joe SixPack <joe@football.example.com>
To: Suzie Q <suzie@shopping.example.net>
Subject: Is dinner ready?
Date: Fri, 11 Jul 2003 21:00:37 -0700 (PDT)
Message-ID: <20030712040037.46341.5F8J@football.example.com>

Hi.

We lost the game. Are you hungry yet?

Joe.
)";
constexpr std::string_view kRfc6376Key =
    "v=DKIM1; p=MIGfMA0GCSqGSIb3DQEBAQUAA4GNADCBiQKBgQDwIRP/UC3SBsEmGqZ9ZJW3/DkMoGeLnQg1fWn7/zYtIxN2SnFCjxOCKG9v3b4jYfc"
    "TNh5ijSsq631uBItLa7od+v/RtdC2UzJ1lWT947qR+Rcac2gbto/NMqJ0fzfVjH4OuKhitdY9tf6mcwGjaNBcWToIMmPSPDdQPNUYckcQ2QIDAQAB";

// RFC 8463, Appendix A.3, and its keys from A.2.
constexpr std::string_view kRfc8463Mail = R"(DKIM-Signature: v=1; a=ed25519-sha256; c=relaxed/relaxed;
 d=football.example.com; i=@football.example.com;
 q=dns/txt; s=brisbane; t=1528637909; h=from : to :
 subject : date : message-id : from : subject : date;
 bh=2jUSOH9NhtVGCQWNr9BrIAPreKQjO6Sn7XIkfJVOzv8=;
 b=/gCrinpcQOoIfuHNQIbq4pgh9kyIK3AQUdt9OdqQehSwhEIug4D11Bus
 Fa3bT3FY5OsU7ZbnKELq+eXdp1Q1Dw==
DKIM-Signature: v=1; a=rsa-sha256; c=relaxed/relaxed;
 d=football.example.com; i=@football.example.com;
 q=dns/txt; s=test; t=1528637909; h=from : to : subject :
 date : message-id : from : subject : date;
 bh=2jUSOH9NhtVGCQWNr9BrIAPreKQjO6Sn7XIkfJVOzv8=;
 b=F45dVWDfMbQDGHJFlXUNB2HKfbCeLRyhDXgFpEL8GwpsRe0IeIixNTe3
 DhCVlUrSjV4BwcVcOF6+FF3Zo9Rpo1tFOeS9mPYQTnGdaSGsgeefOsk2Jz
 dA+L10TeYt9BgDfQNZtKdN1WO//KgIqXP7OdEFE4LjFYNcUxZQ4FADY+8=
From: Joe SixPack <joe@football.example.com>
To: Suzie Q <suzie@shopping.example.net>
Subject: Is dinner ready?
Date: Fri, 11 Jul 2003 21:00:37 -0700 (PDT)
Message-ID: <20030712040037.46341.5F8J@football.example.com>

Hi.

We lost the game.  Are you hungry yet?

Joe.

)";
constexpr std::string_view kRfc8463Ed25519Key = "v=DKIM1; k=ed25519; p=11qYAYKxCrfVS/7TyWQHOg7hcvPapiMlrwIaaPcHURo=";
constexpr std::string_view kRfc8463RsaKey =
    "v=DKIM1; k=rsa; p=MIGfMA0GCSqGSIb3DQEBAQUAA4GNADCBiQKBgQDkHlOQoBTzWRiGs5V6NpP3idY6Wk08a5qhdR6wy5bdOKb2jLQiY/J16JYi"
    "0Qvx/byYzCNb3W91y3FutACDfzwQ/BC/e/8uBsCR+yz1Lxj+PL6lHvqMKrM3rG4hstT5QjvHO9PzoxZyVYLzBfO2EeC3Ip3G+2kryOTIKT+l/K4w3Q"
    "IDAQAB";

constexpr std::string_view kMail = "From: joe@example.org\nTo: sue@example.net\nSubject: hello\n\nHello,\n\nJoe\n";

// The mail with a signature of the test's own making, whose tags are `tags`: simple/simple unless they say otherwise.
std::string SignedWith(const SigningKey& key, std::string_view tags, const std::string& mail) {
  SignedHeader header;
  header.Read(mail);
  const std::string own = "DKIM-Signature: " + std::string(tags) + "; b=";
  const std::string unsigned_body = own.substr(own.find(':') + 1) + "Zm9v";
  SignatureField field;
  CHECK(!field.Read(SignatureKind::kDkim, unsigned_body).has_value());
  Sha256 digest;
  header.Digest(field.names, field.header_form, header.fields().size(), &digest);
  std::string canonical;
  AppendField(field.header_form, own, &canonical);
  digest.Update(std::string_view(canonical).substr(0, canonical.size() - 2));
  return own + base::EncodeBase64(key.Sign(digest.Finish())) + "\r\n" + mail;
}

std::string SimpleDigest(std::string_view body) {
  Sha256 digest;
  digest.Update(body);
  const Sha256Value value = digest.Finish();
  return base::EncodeBase64({value.data(), value.size()});
}

std::string RecordOfRsa(std::size_t bits) {
  EVP_PKEY* const key = EVP_PKEY_Q_keygen(nullptr, nullptr, "RSA", bits);
  unsigned char* der = nullptr;
  const int size = i2d_PUBKEY(key, &der);
  const std::string text = base::EncodeBase64({reinterpret_cast<const char*>(der), static_cast<std::size_t>(size)});
  OPENSSL_free(der);
  EVP_PKEY_free(key);
  return "v=DKIM1; p=" + text;
}

TEST(DkimVerifier, PassesTheExampleOfRfc6376) {
  SignatureRig rig;
  rig.AddRecord("brisbane", "example.com", kRfc6376Key);
  const MailSignatures signatures = rig.Verify(WithCrlf(kRfc6376Mail));
  ASSERT_EQ(signatures.dkim.size(), 1U);
  EXPECT_EQ(signatures.dkim[0].state, State::kPass) << signatures.dkim[0].detail;
  EXPECT_EQ(signatures.dkim[0].domain, "example.com");
  EXPECT_EQ(signatures.dkim[0].selector, "brisbane");
  EXPECT_EQ(signatures.dkim[0].identity, "joe@football.example.com");
  EXPECT_EQ(signatures.arc.state, ArcResult::State::kNone);
}

TEST(DkimVerifier, PassesBothSignaturesOfRfc8463) {
  SignatureRig rig;
  rig.AddRecord("brisbane", "football.example.com", kRfc8463Ed25519Key);
  rig.AddRecord("test", "football.example.com", kRfc8463RsaKey);
  for (const std::size_t piece_bytes : {1, 2, 3, 1000}) {
    rig.piece_bytes = piece_bytes;
    const MailSignatures signatures = rig.Verify(WithCrlf(kRfc8463Mail));
    ASSERT_EQ(signatures.dkim.size(), 2U);
    EXPECT_EQ(signatures.dkim[0].state, State::kPass) << signatures.dkim[0].detail;
    EXPECT_EQ(signatures.dkim[1].state, State::kPass) << signatures.dkim[1].detail;
  }
}

TEST(DkimVerifier, AsksTheDnsOnlyForWhatCanPass) {
  SignatureRig rig;
  rig.AddRecord("brisbane", "football.example.com", kRfc8463Ed25519Key);
  EXPECT_TRUE(rig.Verify(WithCrlf(kMail)).dkim.empty());
  EXPECT_EQ(rig.questions, 0U);
  std::string changed = WithCrlf(kRfc8463Mail);
  changed.insert(changed.size() - 4, "!");
  const MailSignatures signatures = rig.Verify(changed);
  ASSERT_EQ(signatures.dkim.size(), 2U);
  EXPECT_EQ(signatures.dkim[0].state, State::kFail);
  EXPECT_EQ(signatures.dkim[0].detail, "the body was changed after it was signed");
  EXPECT_EQ(rig.questions, 0U);
}

// What a record at the signer's name makes of a right signature.
TEST(DkimVerifier, GoesByTheKeyRecord) {
  const std::string right = TestEd25519Key().RecordText();
  const std::string other = SigningKey::Make(KeyType::kEd25519).RecordText();
  struct Case {
    std::vector<std::string> records;
    State state;
  };
  const std::string kind = "v=DKIM1; k=ed25519; ";
  for (const Case& c : {Case{{right}, State::kPass},
                        {{other}, State::kFail},
                        {{kind + "t=y; " + other.substr(kind.size())}, State::kNeutral},
                        {{kind + "t=y; " + right.substr(kind.size())}, State::kPass},
                        {{kind + "t=s; " + right.substr(kind.size())}, State::kPass},
                        {{"v=spf1 -all", right}, State::kPass},
                        {{other, "v=spf1 -all"}, State::kFail},
                        {{other, right}, State::kPass},
                        {{kind + "p="}, State::kPermError},
                        {{TestRsaKey().RecordText()}, State::kPermError},
                        {{"v=spf1 -all"}, State::kPermError},
                        {{}, State::kPermError}}) {
    SignatureRig rig;
    for (const std::string& record : c.records) rig.AddRecord("mail", "example.org", record);
    const auto signer = DkimSigner::Make(TestEd25519Key(), "example.org", "mail");
    const MailSignatures signatures = rig.Verify(Signed(*signer, WithCrlf(kMail)));
    ASSERT_EQ(signatures.dkim.size(), 1U);
    EXPECT_EQ(signatures.dkim[0].state, c.state)
        << (c.records.empty() ? "" : c.records[0]) << signatures.dkim[0].detail;
    EXPECT_EQ(signatures.dkim[0].detail.empty(), c.state == State::kPass);
  }
}

TEST(DkimVerifier, TakesNoShortRsaKey) {
  SignatureRig rig;
  rig.AddRecord("mail", "example.org", RecordOfRsa(768));
  const auto signer = DkimSigner::Make(TestRsaKey(), "example.org", "mail");
  const MailSignatures signatures = rig.Verify(Signed(*signer, WithCrlf(kMail)));
  ASSERT_EQ(signatures.dkim.size(), 1U);
  EXPECT_EQ(signatures.dkim[0].state, State::kPolicy);
  EXPECT_EQ(signatures.dkim[0].detail, "the key has 768 bits and needs 1024");
}

TEST(DkimVerifier, TellsATroubleOfTheDnsFromAMissingKey) {
  SignatureRig rig;
  const DkimSigner signer = rig.Signer(TestEd25519Key(), "example.org", "mail");
  const std::string mail = Signed(signer, WithCrlf(kMail));
  rig.dns.Fail("mail._domainkey.example.org", net::DnsType::kTxt);
  EXPECT_EQ(rig.Verify(mail).dkim.at(0).state, State::kTempError);
  rig.dns.Mend("mail._domainkey.example.org", net::DnsType::kTxt);
  rig.dns.Hang("mail._domainkey.example.org", net::DnsType::kTxt);
  rig.dns_deadline = std::chrono::milliseconds(1);
  const MailSignatures late = rig.Verify(mail);
  EXPECT_EQ(late.dkim.at(0).state, State::kTempError);
  EXPECT_EQ(late.dkim.at(0).domain, "example.org");
  rig.limits.time_max = std::chrono::milliseconds(0);
  EXPECT_EQ(rig.Verify(mail).dkim.at(0).state, State::kTempError);
  EXPECT_EQ(rig.questions, 0u);
}

TEST(DkimVerifier, HeedsWhatTheSignatureSays) {
  const std::string mail = WithCrlf(kMail);
  const std::string_view body = std::string_view(mail).substr(mail::HeaderSize(mail));
  const std::string digest = SimpleDigest(body);
  const std::string start = "v=1; a=ed25519-sha256; d=example.org; s=mail; h=from:from; ";
  const std::string now = std::to_string(kTestNow.time_since_epoch().count() / 1'000'000);
  struct Case {
    std::string tags;
    State state;
    std::string_view record_flags = "";
  };
  for (const Case& c : {Case{start + "bh=" + digest, State::kPass},
                        {start + "x=" + now + "; bh=" + digest, State::kPass},
                        {start + "x=1799999999; bh=" + digest, State::kPolicy},
                        {start + "l=" + std::to_string(body.size()) + "; bh=" + digest, State::kPass},
                        {start + "l=8; bh=" + SimpleDigest(body.substr(0, 8)), State::kPolicy},
                        {start + "l=0; bh=" + SimpleDigest(""), State::kPolicy},
                        {start + "l=" + std::to_string(body.size() + 1) + "; bh=" + digest, State::kFail},
                        {start + "i=joe@a.example.org; bh=" + digest, State::kPass},
                        {start + "i=joe@a.example.org; bh=" + digest, State::kPermError, "t=s; "},
                        {start + "i=joe@example.org; bh=" + digest, State::kPass, "t=s; "}}) {
    SignatureRig rig;
    const std::string record = TestEd25519Key().RecordText();
    const std::size_t key = record.find("p=");
    rig.AddRecord("mail", "example.org", record.substr(0, key) + std::string(c.record_flags) + record.substr(key));
    const MailSignatures signatures = rig.Verify(SignedWith(TestEd25519Key(), c.tags, mail));
    ASSERT_EQ(signatures.dkim.size(), 1U);
    EXPECT_EQ(signatures.dkim[0].state, c.state) << c.tags << ": " << signatures.dkim[0].detail;
  }
}

TEST(DkimVerifier, ChecksNoMoreThanItsLimits) {
  SignatureRig rig;
  const DkimSigner signer = rig.Signer(TestEd25519Key(), "example.org", "mail");
  std::string mail = WithCrlf(kMail);
  for (int i = 0; i < 15; ++i) mail = Signed(signer, mail);
  const MailSignatures signatures = rig.Verify(mail);
  ASSERT_EQ(signatures.dkim.size(), 10U);
  for (const DkimResult& result : signatures.dkim) EXPECT_EQ(result.state, State::kPass) << result.detail;
  EXPECT_EQ(rig.questions, 1U);
  rig.limits.header_bytes_max = 1000;
  EXPECT_TRUE(rig.Verify(mail).dkim.empty());
}

TEST(DkimVerifier, ServesOneMailAfterTheOther) {
  asio::io_context context;
  SignatureRig rig;
  const DkimSigner signer = rig.Signer(TestRsaKey(), "example.org", "mail");
  const std::string mail = Signed(signer, WithCrlf(kMail));
  const std::size_t header_bytes = mail::HeaderSize(mail);
  net::ScriptedResolver resolver(context.get_executor(), &rig.dns);
  KeyCache keys;
  DkimVerifier verifier(&keys);
  verifier.Header(mail.substr(0, header_bytes));
  verifier.Body("a mail that was broken off");
  for (int i = 0; i < 3; ++i) {
    verifier.Header(mail.substr(0, header_bytes));
    verifier.Body(mail.substr(header_bytes));
    const MailSignatures signatures = async::RunTask(context, verifier.Finish(&resolver, kTestNow));
    ASSERT_EQ(signatures.dkim.size(), 1U);
    EXPECT_EQ(signatures.dkim[0].state, State::kPass) << signatures.dkim[0].detail;
  }
}

TEST(DkimVerifier, VerifiesOnlyWithTheKeyThatTheDnsHasNow) {
  const SigningKey old_key = SigningKey::Make(KeyType::kEd25519);
  const SigningKey new_key = SigningKey::Make(KeyType::kEd25519);
  SignatureRig rig;
  const std::string text = "From: ann@example.org\r\nSubject: one\r\n\r\nHello\r\n";
  const std::string by_new = Signed(*DkimSigner::Make(new_key, "example.org", "s"), text);
  const std::string by_old = Signed(rig.Signer(old_key, "example.org", "s"), text);
  const auto state_of = [&rig](const std::string& mail) { return rig.Verify(mail).dkim.at(0).state; };
  ASSERT_EQ(state_of(by_old), State::kPass);

  EXPECT_EQ(state_of(by_new), State::kFail);
  EXPECT_EQ(state_of(by_old + "more\r\n"), State::kFail);
  rig.dns = {};
  rig.Signer(new_key, "example.org", "s");
  EXPECT_EQ(state_of(by_old), State::kFail);
  EXPECT_EQ(state_of(by_new), State::kPass);
}

}  // namespace
}  // namespace filter::sender
