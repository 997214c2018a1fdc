// Whom a mail goes to: how many recipients one may have, and where aliases lead.
#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "routing/testing.h"
#include "smtp/server/testing.h"

namespace smtp {
namespace {

using ::testing::HasSubstr;
using ::testing::SizeIs;
using ::testing::StartsWith;

TEST(Session, MailForADomainThatIsLeftOutByMistakeIsPutOff) {
  TestBed bed;
  bed.services().is_lost_domain = [](const std::string& domain) { return domain == "lost.test"; };
  TestClient& client = bed.Connect();
  client.Ask("EHLO client.remote.test");
  client.Ask("MAIL FROM:<a@remote.test>");
  EXPECT_THAT(client.Ask("RCPT TO:<alice@lost.test>"), StartsWith("451 4.3.5 "));
  EXPECT_THAT(client.Ask("RCPT TO:<alice@far.test>"), StartsWith("550 5.7.1 "));
}

async::Task<bool> ValueOfFlag(const bool* flag) {
  co_return *flag;
}

TEST(Session, EveryRecipientIsDeferredWhileTheNodeAwaitsItsJoin) {
  bool awaits_join = true;
  TestBed bed;
  bed.services().gate = [&awaits_join] { return awaits_join ? Gate::kDefersAll : Gate::kOpen; };
  bed.services().refresh_gate = [&awaits_join] { return ValueOfFlag(&awaits_join); };
  TestClient& client = bed.Connect();
  client.Ask("EHLO client.remote.test");
  client.Ask("MAIL FROM:<a@remote.test>");
  EXPECT_THAT(client.Ask("RCPT TO:<nobody@example.test>"), StartsWith("451 4.3.2 "));
  EXPECT_THAT(client.Ask("RCPT TO:<alice@far.test>"), StartsWith("451 4.3.2 "));
  awaits_join = false;
  EXPECT_THAT(client.Ask("RCPT TO:<nobody@example.test>"), StartsWith("550 5.1.1 "));
  EXPECT_THAT(client.Ask("RCPT TO:<alice@example.test>"), StartsWith("250 "));
}

// It is queued, so that the history knows what became of it.
TEST(Session, MailThatAnAliasDiscardsIsTaken) {
  const routing::TableFolder folder;
  TestBedOptions options;
  options.addresses.alias_files = {folder.Write("aliases", "noreply: /dev/null\n")};
  TestBed bed(std::move(options));
  EXPECT_THAT(bed.Connect().SendMail({"noreply@example.test"}, std::string(kNamed)), StartsWith("250"));
  ASSERT_THAT(bed.Queued(), SizeIs(1));
  ASSERT_THAT(bed.Queued()[0].envelope.recipients, SizeIs(1));
  EXPECT_EQ(bed.Queued()[0].envelope.recipients[0].address, routing::kDiscardAddress);
  EXPECT_EQ(bed.Queued()[0].envelope.recipients[0].original, "rfc822;noreply@example.test");
  EXPECT_THAT(bed.Queued()[0].envelope.aliases, ::testing::ElementsAre("noreply@example.test"));
}

// ---- More recipients than the log's entry of a mail has room for ----

TEST(Session, RecipientsThatFillTheEnvelopeAreForAnotherMail) {
  TestBed bed;
  TestClient& client = bed.Connect();
  client.Ask("EHLO client.remote.test");
  client.Ask("MAIL FROM:<a@remote.test>");
  std::size_t taken = 0;
  std::string answer;
  for (; taken < 1000; ++taken) {
    // In two partitions, so that the mail is queued.
    answer =
        client.Ask(fmt::format("RCPT TO:<{}+{}{}@example.test> ORCPT=rfc822;{}{}", taken % 2 == 0 ? "alice" : "bob",
                               std::string(200, 'x'), taken, std::string(480, 'o'), taken));
    if (!answer.starts_with("250")) break;
  }
  EXPECT_THAT(answer, StartsWith("452 4.5.3 "));
  EXPECT_GE(taken, 100u) << "RFC 5321 §4.5.3.1.8";
  EXPECT_THAT(client.Ask("DATA"), StartsWith("354"));
  client.Send(std::string(kNamed) + ".\r\n");
  EXPECT_THAT(client.ReadReply(), StartsWith("250"));
  ASSERT_THAT(bed.Queued(), SizeIs(1));
  EXPECT_THAT(bed.Queued()[0].envelope.recipients, SizeIs(taken));
}

// Each member gets the ORCPT. Refused for its length, the alias would be so in each transaction.
TEST(Session, ALargeAliasTakesMailHoweverLongTheOrcptIs) {
  const routing::TableFolder folder;
  std::string staff = "staff: m@far.test";
  for (int n = 1; n < 900; ++n) staff += fmt::format(", m{}@far.test", n);
  TestBedOptions options;
  options.addresses.alias_files = {folder.Write("aliases", staff + "\n")};
  TestBed bed(std::move(options));
  TestClient& client = bed.Connect();
  client.Ask("EHLO client.remote.test");
  client.Ask("MAIL FROM:<a@remote.test>");
  EXPECT_THAT(client.Ask("RCPT TO:<staff@example.test> ORCPT=rfc822;" + std::string(480, 'o')), StartsWith("250"));
  EXPECT_THAT(client.Ask("DATA"), StartsWith("354"));
  client.Send(std::string(kNamed) + ".\r\n");
  EXPECT_THAT(client.ReadReply(), StartsWith("250"));
  ASSERT_THAT(bed.Queued(), SizeIs(1));
  EXPECT_THAT(bed.Queued()[0].envelope.recipients, SizeIs(900));
}

// There the entry has the sender's address once for each mailbox.
TEST(Session, AMailThatIsTooMuchForOneDirectDeliveryIsQueued) {
  TestBed bed;
  TestClient& client = bed.Connect();
  client.Ask("EHLO client.remote.test");
  client.Ask(fmt::format("MAIL FROM:<{}@remote.test>", std::string(240, 's')));
  for (int taken = 0, i = 0; taken < 600; ++i) {
    const std::string address = fmt::format("{}{}@example.test", std::string(200, 'm'), i);
    if (bed.node().store().PartitionOf(address) != bed.node().store().PartitionOf(kAlice)) continue;
    bed.node().AddAccount(address);
    ASSERT_THAT(client.Ask(fmt::format("RCPT TO:<{}>", address)), StartsWith("250"));
    ++taken;
  }
  EXPECT_THAT(client.Ask("DATA"), StartsWith("354"));
  client.Send(std::string(kNamed) + ".\r\n");
  EXPECT_THAT(client.ReadReply(), StartsWith("250"));
  EXPECT_THAT(bed.Queued(), SizeIs(1));
}

// ---- Aliases that lead out of this server ----

std::string HeadOfQueued(TestBed& bed) {
  const queue::Claim claim = bed.node().Run(bed.queue().NextClaim());
  auto bytes = bed.node().Run(bed.queue().ReadBody(claim, 0, claim.body.size_bytes));
  bed.queue().GiveBack(claim);
  return bytes ? *std::move(bytes) : bytes.error().message();
}

TestBedOptions WithAlias(const routing::TableFolder& folder) {
  TestBedOptions options;
  options.addresses.alias_files = {folder.Write("aliases", "away: carol, x@foreign.test\nhome: carol\n")};
  return options;
}

TEST(Session, AForwardedMailNamesTheAliasThatForwardsIt) {
  const routing::TableFolder folder;
  TestBed bed(WithAlias(folder));
  TestClient& client = bed.Connect();
  ASSERT_THAT(client.SendMail({"Away@example.test"}, std::string(kNamed)), StartsWith("250"));
  const std::string mail = HeadOfQueued(bed);
  EXPECT_THAT(mail, StartsWith("Delivered-To: Away@example.test\r\nReceived: "));
  EXPECT_THAT(mail, HasSubstr("for <Away@example.test>"));
  // The members of the alias are nobody's business.
  EXPECT_EQ(mail.find("carol"), std::string::npos);
}

TEST(Session, AForwardedMailTellsNobodyOfItsOtherRecipients) {
  const routing::TableFolder folder;
  TestBed bed(WithAlias(folder));
  TestClient& client = bed.Connect();
  ASSERT_THAT(client.SendMail({"away@example.test", kAlice}, std::string(kNamed)), StartsWith("250"));
  const std::string mail = HeadOfQueued(bed);
  EXPECT_THAT(mail, StartsWith("Received: "));
  EXPECT_EQ(mail.find("away"), std::string::npos);
}

TEST(Session, AForwardedMailThatComesBackIsKnownWhateverItsSize) {
  const routing::TableFolder folder;
  TestBed bed(WithAlias(folder));
  TestClient& client = bed.Connect();
  for (const std::size_t size : {10u, 300'000u, 900'000u}) {
    const std::string body = "\r\n" + std::string(size, 'x') + "\r\n";
    EXPECT_THAT(client.SendMail({"away@example.test"}, "Delivered-To: away@example.test\r\n" + body),
                StartsWith("554 5.4.6"))
        << size;
    EXPECT_THAT(client.SendMail({"away@example.test"}, "Delivered-To: else@example.test\r\n" + body), StartsWith("250"))
        << size;
  }
}

TEST(Session, TellsOnceThatAnAliasWasExpandedHoweverOftenItWasNamed) {
  const routing::TableFolder folder;
  TestBedOptions options;
  options.addresses.alias_files = {folder.Write("aliases", "team: alice, carol\nboth: carol, alice\n")};
  TestBed bed(std::move(options));
  TestClient& client = bed.Connect();
  client.Ask("EHLO c.test");
  client.Ask("MAIL FROM:<a@remote.test>");
  for (const std::string_view alias : {"team", "both", "team", "team"}) {
    EXPECT_THAT(client.Ask(fmt::format("RCPT TO:<{}@example.test> NOTIFY=SUCCESS", alias)), StartsWith("250"));
  }
  client.Ask("DATA");
  client.Send(std::string(kNamed) + ".\r\n");
  EXPECT_THAT(client.ReadReply(), StartsWith("250"));
  const std::string notice = HeadOfQueued(bed);
  for (const std::string_view alias : {"team", "both"}) {
    const std::string field = fmt::format("Final-Recipient: rfc822; {}@example.test\r\n", alias);
    const std::size_t first = notice.find(field);
    EXPECT_NE(first, std::string::npos) << notice;
    EXPECT_EQ(notice.find(field, first + 1), std::string::npos) << notice;
  }
}

TEST(Session, AReloadChangesWhereMailGoesFromTheNextRecipientOn) {
  const routing::TableFolder folder;
  TestBed bed;
  TestClient& client = bed.Connect();
  client.Ask("EHLO c.test");
  client.Ask("MAIL FROM:<a@remote.test>");
  EXPECT_THAT(client.Ask("RCPT TO:<home@example.test>"), StartsWith("550"));
  bed.services().addresses = *routing::AddressBook::Load(WithAlias(folder).addresses);
  EXPECT_THAT(client.Ask("RCPT TO:<home@example.test>"), StartsWith("250"));
}

// ---- Notices for mail that was forwarded ----

TEST(Session, ANoticeToASenderThatForwardedMailHadGoesToWhoSentItFirst) {
  using Original = base::Result<mail::Address>;
  TestBed bed;
  bed.services().original_sender = [](mail::Address recipient) -> async::Task<std::optional<Original>> {
    if (!recipient.local.starts_with("SRS0=")) co_return std::nullopt;
    Original original = base::Error(base::Errc::kDenied, "it is forged");
    if (recipient.local == "SRS0=ann") original = mail::Address::Parse("ann@far.test");
    co_return original;
  };
  TestClient& client = bed.Connect();
  client.Ask("EHLO client.remote.test");
  client.Ask("MAIL FROM:<>");
  EXPECT_THAT(client.Ask("RCPT TO:<SRS0=bob@example.test>"), StartsWith("550 5.1.1 "));
  EXPECT_THAT(client.Ask("RCPT TO:<SRS0=ann@example.test>"), StartsWith("250"));
  client.Ask("DATA");
  client.Send(std::string(kNamed) + ".\r\n");
  ASSERT_THAT(client.ReadReply(), StartsWith("250"));
  ASSERT_THAT(bed.Queued(), SizeIs(1));
  EXPECT_EQ(bed.Queued()[0].envelope.recipients.at(0).address, "ann@far.test");
  EXPECT_THAT(bed.Queued()[0].envelope.aliases, ::testing::ElementsAre("SRS0=ann@example.test"));
}

}  // namespace
}  // namespace smtp
