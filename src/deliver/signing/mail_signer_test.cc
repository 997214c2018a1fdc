#include "deliver/signing/mail_signer.h"

#include <gtest/gtest.h>

#include "deliver/signing/key_ring_testing.h"
#include "filter/sender/dkim/signature_testing.h"
#include "routing/testing.h"
#include "store/testing.h"

namespace deliver {
namespace {

using DkimState = filter::sender::DkimResult::State;

// A mail in pieces of a size that cuts everything.
class CutMail final : public smtp::LeavingMail {
 public:
  explicit CutMail(std::string text, std::size_t piece = 7) : text_(std::move(text)), piece_(piece) {}
  async::Task<base::Result<std::string>> Next() override {
    co_await asio::post(co_await asio::this_coro::executor, async::use_task);
    if (fails) co_return base::Error(base::Errc::kCorrupt, "block 7 has a wrong checksum");
    std::string piece = text_.substr(at, piece_);
    at += piece.size();
    co_return piece;
  }
  bool is_converted() const override { return false; }

  std::size_t at = 0;
  bool fails = false;

 private:
  std::string text_;
  std::size_t piece_;
};

std::string MailFrom(std::string_view from) {
  std::string text = "Received: from x by y\r\nFrom: " + std::string(from) + "\r\nSubject: signed\r\n\r\n";
  for (int i = 0; i < 100; ++i) text += "A line  with blanks. \r\n";
  return text + "\r\n\r\n";
}

class MailSignerTest : public testing::Test {
 protected:
  MailSignerTest() {
    const auto key = node_.Do(AddKey(&ring_, {.domain = "example.org", .selector = "s1", .signs_now = true}));
    signatures_.AddRecord("s1", "example.org", key->key.key.RecordText());
  }

  static queue::Claim ClaimOf(std::uint64_t index, std::string client_ip, std::string auth_account = "") {
    queue::Claim claim;
    claim.id = {replog::kFirstQueuePartition, replog::Index(index)};
    claim.envelope.client_ip = std::move(client_ip);
    claim.envelope.auth_account = std::move(auth_account);
    return claim;
  }
  std::string Sign(const queue::Claim& claim, const std::string& text) {
    CutMail mail(text);
    return node_.Do(signer_.Sign(&claim, &mail));
  }
  std::vector<filter::sender::DkimResult> Verify(const std::string& mail) {
    signatures_.now = node_.clock().WallNow();
    return signatures_.Verify(mail).dkim;
  }

  store::TestNode node_;
  async::WorkerPool worker_{{.name = "signing"}};
  filter::sender::SignatureRig signatures_;
  KeyRing ring_{{.store = &node_.store(), .clock = &node_.clock(), .worker = &worker_, .fresh_resolver = {}}};
  base::Counter signed_mails_, rewritten_, returned_, refused_, sealed_;
  const routing::TableFolder folder_;
  const std::shared_ptr<const routing::AddressBook> book_ = *routing::AddressBook::Load(
      {.domains = {"example.org"}, .alias_files = {folder_.Write("aliases", "info: ben@other.test\n")}});
  Forwarding forwarding_{{.executor = node_.executor(),
                          .store = &node_.store(),
                          .clock = &node_.clock(),
                          .tables = [this] { return book_; },
                          .metrics = {&rewritten_, &returned_, &refused_, &sealed_}}};
  MailSigner signer_{{.executor = node_.executor(),
                      .keys = &ring_,
                      .clock = &node_.clock(),
                      .worker = &worker_,
                      .is_trusted = [](const std::string& ip) { return ip == "127.0.0.1"; },
                      .signed_mails = &signed_mails_,
                      .forwarding = &forwarding_,
                      .hostname = "mx.hoster.test",
                      .postmaster_domain = "example.org"}};
};

TEST_F(MailSignerTest, SignsMailThatBeginsHereAndIsFromOneOfOurDomains) {
  const struct {
    const char* label;
    queue::Claim claim;
    const char* from;
    bool is_signed;
  } rows[] = {
      {"a user's", ClaimOf(1, "192.0.2.1", "ann@example.org"), "Ann <ann@example.org>", true},
      {"a program's", ClaimOf(2, "127.0.0.1"), "root@example.org (Cron)", true},
      {"a notice", ClaimOf(3, ""), "MAILER-DAEMON@mx.example.org", true},
      {"in other letters", ClaimOf(4, ""), "a@EXAMPLE.Org", true},
      {"a stranger's, in our name", ClaimOf(5, "192.0.2.1"), "ann@example.org", false},
      {"of another domain", ClaimOf(6, "", "ann@example.org"), "ann@example.net", false},
      {"of two domains", ClaimOf(7, "", "ann@example.org"), "ann@example.org, ben@example.net", false},
      {"a notice of a host without a key", ClaimOf(9, ""), "MAILER-DAEMON@mx.hoster.test", true},
      {"a user's in the name of that", ClaimOf(10, "", "ann@example.org"), "MAILER-DAEMON@mx.hoster.test", false},
      {"of nobody", ClaimOf(8, ""), "", false},
  };
  std::uint64_t count = 0;
  for (const auto& row : rows) {
    SCOPED_TRACE(row.label);
    const std::string mail = MailFrom(row.from);
    const std::string fields = Sign(row.claim, mail);
    EXPECT_EQ(!fields.empty(), row.is_signed);
    count += row.is_signed ? 1 : 0;
    const auto results = Verify(fields + mail);
    ASSERT_EQ(results.size(), row.is_signed ? 1u : 0u);
    if (!row.is_signed) continue;
    EXPECT_EQ(results[0].state, DkimState::kPass) << results[0].detail;
    EXPECT_EQ(results[0].domain, "example.org");
    EXPECT_EQ(Verify(fields + mail + "more\r\n").at(0).state, DkimState::kFail);
  }
  EXPECT_EQ(signed_mails_.value(), count);
}

TEST_F(MailSignerTest, AnotherAttemptHasTheKeysOfItsTime) {
  const std::string mail = MailFrom("ann@example.net");
  EXPECT_EQ(Sign(ClaimOf(1, ""), mail), "");
  node_.Do(AddKey(&ring_, {.domain = "example.net", .selector = "s2", .signs_now = true}));
  EXPECT_TRUE(Sign(ClaimOf(1, ""), mail).contains("s=s2"));
  node_.Do(ring_.Remove("example.net", "s2"));
  EXPECT_EQ(Sign(ClaimOf(1, ""), mail), "");
}

TEST_F(MailSignerTest, SignsAMailThatIsAllHeader) {
  const std::string mail = "From: ann@example.org\r\nSubject: nothing more\r\n";
  const auto results = Verify(Sign(ClaimOf(1, ""), mail) + mail);
  ASSERT_EQ(results.size(), 1u);
  EXPECT_EQ(results[0].state, DkimState::kPass) << results[0].detail;
}

// "A filter in front" sends all mail from an address that may relay.
TEST_F(MailSignerTest, SignsNothingThatAnotherServerHadAndAnAliasSendsOn) {
  queue::Claim claim = ClaimOf(1, "127.0.0.1");
  const std::string twice_received = "Received: from filter by us\r\n" + MailFrom("ann@example.org");
  EXPECT_FALSE(Sign(claim, twice_received).empty()) << "a server of ours that sends its users' mail through us";
  claim = ClaimOf(2, "127.0.0.1");
  claim.envelope.aliases = {"ann@example.org"};
  EXPECT_TRUE(Sign(claim, twice_received).empty());
  claim = ClaimOf(4, "127.0.0.1");
  claim.envelope.recipients = {{.address = "who@far.test", .original = "rfc822;ann@example.org"}};
  claim.recipients = {0};
  EXPECT_TRUE(Sign(claim, twice_received).empty()) << "an alias that keeps a copy for itself";
  claim.envelope.aliases = {"ann@example.org"};
  claim.id.index = replog::Index(3);
  EXPECT_FALSE(Sign(claim, MailFrom("ann@example.org")).empty()) << "a program's mail, to an alias";
}

TEST_F(MailSignerTest, DecidesByTheRecipientsOfTheClaim) {
  queue::Claim claim = ClaimOf(1, "127.0.0.1");
  claim.envelope.aliases = {"info@example.org"};
  // The client has said the ORCPT of both.
  claim.envelope.recipients = {{.address = "ben@other.test", .original = "rfc822;ben@other.test"},
                               {.address = "who@far.test", .original = "rfc822;who@far.test"}};
  const std::string twice_received = "Received: from inner by us\r\n" + MailFrom("ann@example.org");
  for (const std::uint32_t recipient : {0, 1, 0}) {
    claim.recipients = {recipient};
    EXPECT_EQ(!Sign(claim, twice_received).empty(), recipient == 1);
  }
}

// What the filter found when the mail came is told to the next server, in the name of the address that led there.
TEST_F(MailSignerTest, SealsMailOfOthersThatAnAddressOfOursSendsOn) {
  queue::Claim claim = ClaimOf(1, "192.0.2.1");
  claim.envelope.recipients = {{.address = "who@far.test"}};
  claim.envelope.aliases = {"info@example.org"};
  claim.recipients = {0};
  const std::string text = MailFrom("ann@example.net");
  const auto seal = [&] {
    CutMail mail(claim.envelope.fields + text);
    return node_.Do(signer_.Sign(&claim, &mail));
  };
  EXPECT_EQ(seal(), "") << "nobody has looked at it";
  claim.id.index = replog::Index(2);
  claim.envelope.fields = "Authentication-Results: mx.example.org; spf=pass smtp.mailfrom=ann@example.net\r\n";
  const std::string mail = seal() + claim.envelope.fields + text;
  signatures_.now = node_.clock().WallNow();
  const filter::sender::ArcResult chain = signatures_.Verify(mail).arc;
  EXPECT_EQ(chain.state, filter::sender::ArcResult::State::kPass) << chain.detail << "\n" << mail;
  ASSERT_EQ(chain.sets.size(), 1u);
  EXPECT_EQ(chain.sets[0].domain, "example.org");
  EXPECT_EQ(chain.sets[0].results, "mx.example.org; spf=pass smtp.mailfrom=ann@example.net");
  EXPECT_EQ(sealed_.value(), 1u);
  EXPECT_EQ(signed_mails_.value(), 0u);
}

TEST_F(MailSignerTest, SignsAMailOnceForAllItsServersAndAttempts) {
  const queue::Claim claim = ClaimOf(1, "");
  const std::string text = MailFrom("a@example.org");
  std::vector<std::unique_ptr<CutMail>> mails;
  std::vector<std::string> fields(3);
  for (int i = 0; i < 3; ++i) mails.push_back(std::make_unique<CutMail>(text));
  const auto sign = [](MailSigner* signer, const queue::Claim* one, CutMail* mail,
                       std::string* out) -> async::Task<void> { *out = (co_await signer->Sign(one, mail)).value(); };
  async::TaskGroup servers(node_.executor(), "servers");
  for (std::size_t i = 0; i < 3; ++i) servers.Spawn(sign(&signer_, &claim, mails[i].get(), &fields[i]));
  node_.Run(servers.Join());
  EXPECT_FALSE(fields[0].empty());
  EXPECT_EQ(fields[1], fields[0]);
  EXPECT_EQ(fields[2], fields[0]);
  EXPECT_EQ(mails[1]->at + mails[2]->at, 0u) << "it was read once";
  node_.clock().Advance(std::chrono::hours(5));
  EXPECT_EQ(Sign(claim, text), fields[0]);
}

TEST_F(MailSignerTest, AMailThatCouldNotBeReadIsSignedTheNextTime) {
  const queue::Claim claim = ClaimOf(1, "");
  CutMail mail(MailFrom("a@example.org"));
  mail.fails = true;
  EXPECT_EQ(node_.Run(signer_.Sign(&claim, &mail)).error().code(), base::Errc::kCorrupt);
  mail.fails = false;
  EXPECT_FALSE(node_.Do(signer_.Sign(&claim, &mail)).empty());
}

TEST(AuthorDomain, IsThatOfAllAuthors) {
  const struct {
    const char* header;
    const char* domain;
  } rows[] = {
      {"From: a@x.test\r\n", "x.test"},
      {"From: A <a@x.test>,\r\n b@X.test\r\n", "x.test"},
      {"from: =?utf-8?q?J=C3=B6rg?= <j@b\xc3\xbc"
       "cher.test>\r\n",
       "xn--bcher-kva.test"},
      {"From: a@x.test, b@y.test\r\n", ""},
      {"From: a@x.test\r\nFrom: a@x.test\r\n", ""},
      {"From: undisclosed:;\r\n", ""},
      {"From: root\r\n", ""},
      {"To: a@x.test\r\n", ""},
  };
  for (const auto& row : rows) EXPECT_EQ(AuthorDomain(row.header), row.domain) << row.header;
}

}  // namespace
}  // namespace deliver
