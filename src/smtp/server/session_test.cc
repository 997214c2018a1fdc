// What an SMTP session promises, over the real store and queue on a simulated disk. The dialogue itself is in
// dialogue_test.cc.
#include "smtp/server/session.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "base/log.h"
#include "routing/testing.h"
#include "smtp/server/testing.h"

namespace smtp {
namespace {

using namespace std::chrono_literals;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::SizeIs;
using ::testing::StartsWith;

constexpr std::string_view kNameless = "Subject: s\r\n\r\nhello\r\n";

// ---- Promise 1: 250 means durable ----

class WithEachPath : public ::testing::TestWithParam<Path> {
 protected:
  TestBedOptions Options() {
    TestBedOptions options;
    options.settings.path = GetParam();
    return options;
  }
  static std::size_t Accepted(TestBed& bed) { return bed.Mails(kAlice).size() + bed.Queued().size(); }
};

TEST_P(WithEachPath, NoReplyLeavesWhileTheFlushIsHeld) {
  TestBed bed(Options());
  TestClient& client = bed.Connect();
  client.BeginData({kAlice});
  bed.node().device().HoldSyncs(true);
  client.Send(std::string(kNamed) + ".\r\n");
  EXPECT_EQ(client.ReadLine(200ms), "<silence>");
  bed.node().device().HoldSyncs(false);
  EXPECT_THAT(client.ReadReply(), StartsWith("250 2.0.0 Ok: "));
  EXPECT_EQ(Accepted(bed), 1u);
}

// Who is not told sends the mail again, and it is there twice.
TEST_P(WithEachPath, AClientIsToldOfMailThatIsStoredWhileTheNodeStops) {
  TestBed bed(Options());
  TestClient& client = bed.Connect();
  // A queue partition's first mail waits for the leadership, which a stop ends: that mail is not stored.
  constexpr std::size_t kBefore = 4;
  for (std::size_t i = 0; i < kBefore; ++i) client.SendMail({kAlice}, std::string(kNameless));
  client.BeginData({kAlice});
  bed.node().device().HoldSyncs(true);
  client.Send(std::string(kNameless) + ".\r\n");
  EXPECT_EQ(client.ReadLine(50ms), "<silence>");
  bed.Advance(12s);  // The deadline of its last read passes.
  async::SteadyTimer disk(bed.node().executor(), 50ms);
  disk.async_wait([&bed](boost::system::error_code) { bed.node().device().HoldSyncs(false); });
  bed.Stop();
  EXPECT_THAT(client.ReadReply(), StartsWith("250 2.0.0 Ok: "));
  EXPECT_EQ(Accepted(bed), kBefore + 1);
}

TEST_P(WithEachPath, MailIsThereAfterPowerLoss) {
  TestBed bed(Options());
  TestClient& client = bed.Connect();
  ASSERT_THAT(client.SendMail({kAlice}, std::string(kNamed)), StartsWith("250"));
  ASSERT_THAT(client.SendMail({kAlice}, std::string(kNameless)), StartsWith("250"));
  client.BeginData({kAlice});
  client.Send("Subject: not finished\r\n");
  bed.Crash(1, store::TestIndex::kDeleted);
  EXPECT_EQ(Accepted(bed), 2u);
}

INSTANTIATE_TEST_SUITE_P(Paths, WithEachPath, ::testing::Values(Path::kAuto, Path::kQueue),
                         [](const auto& info) { return info.param == Path::kAuto ? "Direct" : "Queue"; });

// ---- Clients that vanish ----

TEST(Session, AClientThatVanishesInTheMiddleLeavesNothing) {
  TestBed bed;
  const std::uint64_t used_before = bed.node().pool().used_bytes();
  // Small, grown to a second buffer, and with parts on the disk already.
  for (const std::size_t size : {100u, 50'000u, 900'000u}) {
    TestClient& client = bed.Connect();
    client.BeginData({kAlice});
    client.Send("Subject: s\r\n\r\n" + std::string(size, 'x'));
    EXPECT_EQ(client.ReadLine(20ms), "<silence>");
    EXPECT_GT(bed.node().pool().used_bytes(), used_before);
    client.HangUp();
    bed.Join();
    bed.node().Run(async::Sleep(20ms));  // Parts that were on their way to the disk.
    EXPECT_EQ(bed.node().pool().used_bytes(), used_before) << size;
  }
  EXPECT_THAT(bed.Mails(kAlice), IsEmpty());
  EXPECT_THAT(bed.Queued(), IsEmpty());
}

TEST(Session, AClientThatVanishesInAChunkLeavesNothing) {
  TestBed bed;
  TestClient& client = bed.Connect();
  client.Send("EHLO c\r\nMAIL FROM:<a@remote.test>\r\nRCPT TO:<alice@example.test>\r\nBDAT 20 LAST\r\nSubject: s\r\n");
  client.HangUp();
  bed.Join();
  EXPECT_THAT(bed.Mails(kAlice), IsEmpty());
}

TEST(Session, ASessionThatIsCancelledLeavesNothing) {
  TestBed bed;
  const std::uint64_t used_before = bed.node().pool().used_bytes();
  TestClient& client = bed.Connect();
  client.BeginData({kAlice});
  client.Send("Subject: s\r\n\r\n");
  bed.Stop();
  EXPECT_EQ(client.ReadLine(), kClosed);
  EXPECT_EQ(bed.node().pool().used_bytes(), used_before);
  EXPECT_THAT(bed.Mails(kAlice), IsEmpty());
}

TEST(Session, MailIsStoredThoughItsClientDoesNotWaitForTheReply) {
  TestBed bed;
  TestClient& client = bed.Connect();
  client.BeginData({kAlice});
  client.Send(std::string(kNameless) + ".\r\n");
  client.HangUp();
  bed.Join();
  EXPECT_THAT(bed.Mails(kAlice), SizeIs(1));
}

TEST(Session, AClientThatNeverReadsIsShownOut) {
  TestBedOptions options;
  options.connection.buffer_bytes_max = 4096;
  TestBed bed(std::move(options));
  TestClient& client = bed.ConnectRaw();
  for (int i = 0; i < 100; ++i) client.connection().TryWrite("HELP\r\nHELP\r\nHELP\r\nHELP\r\nHELP\r\n");
  bed.node().Run(async::Sleep(5ms));
  for (int i = 0; i < 200; ++i) {
    client.connection().TryWrite("HELP\r\nHELP\r\nHELP\r\nHELP\r\nHELP\r\n");
    bed.node().Run(async::Sleep(0ms));
  }
  ASSERT_EQ(bed.sessions(), 1u);
  bed.Advance(302s);
  bed.Join();
}

// ---- A configuration that changes within a mail ----

TEST(Session, AMailThatBeganOnTheWayOfTheQueueEndsOnIt) {
  TestBedOptions options;
  options.settings.path = Path::kQueue;
  TestBed bed(std::move(options));
  TestClient& client = bed.Connect();
  client.BeginData({kAlice});
  bed.settings().path = Path::kAuto;
  client.Send(std::string(kNamed) + ".\r\n");
  EXPECT_THAT(client.ReadReply(), StartsWith("250"));
  EXPECT_THAT(bed.Queued(), SizeIs(1));
  EXPECT_THAT(client.SendMail({kAlice}, std::string(kNamed)), StartsWith("250"));
  EXPECT_THAT(bed.Mails(kAlice), SizeIs(1));
}

// ---- A lost 250 ----

// A direct delivery is for all recipients or for none. The queue has an outcome for each.
TEST(Session, AMailThatOneRecipientHasNoRoomForByNowIsQueuedForAll) {
  TestBedOptions options;
  options.node.store.apply_backlog_bytes_max = 1;
  options.quota.limits.bytes = 3000;
  TestBed bed(std::move(options));
  TestClient& other = bed.Connect();
  TestClient& first = bed.Connect();
  TestClient& second = bed.Connect();
  other.BeginData({kBob});
  first.BeginData({kAlice});
  second.BeginData({kAlice, kCarol});
  bed.node().store().HoldWorkers(true);
  other.Send(std::string(kNameless) + ".\r\n");
  EXPECT_THAT(other.ReadReply(), StartsWith("250"));
  // Both find room, and wait for the apply of the other mail.
  first.Send("Subject: s\r\n\r\n" + std::string(2000, 'x') + "\r\n.\r\n");
  EXPECT_EQ(first.ReadLine(20ms), "<silence>");
  const std::string mail = "Subject: s\r\n\r\n" + std::string(1500, 'x') + "\r\n";
  second.Send(mail + ".\r\n");
  EXPECT_EQ(second.ReadLine(20ms), "<silence>");
  bed.node().store().HoldWorkers(false);
  EXPECT_THAT(first.ReadReply(), StartsWith("250"));
  EXPECT_THAT(second.ReadReply(), StartsWith("250"));
  EXPECT_THAT(bed.Mails(kAlice), SizeIs(1));
  EXPECT_THAT(bed.Mails(kCarol), IsEmpty());
  EXPECT_THAT(bed.Queued(), SizeIs(1));
}

// ---- Promise 2: what is our fault is 4xx ----

TEST(Session, WithoutMemoryTheMailIsRefusedForNow) {
  TestBedOptions options;
  options.node.pool = {.budget_bytes = 4u << 20, .wait_max = 30ms};
  TestBed bed(std::move(options));
  TestClient& client = bed.Connect();
  std::vector<mffs::Buffer> taken;
  for (const std::uint32_t size : {mffs::BufferPool::kLargeBytes, mffs::BufferPool::kSmallBytes}) {
    for (;;) {
      mffs::Buffer buffer = bed.node().pool().TryAcquire(size);
      if (buffer.capacity() == 0) break;
      taken.push_back(std::move(buffer));
    }
  }
  EXPECT_THAT(client.Ask("HELO c"), StartsWith("250"));
  client.Send("MAIL FROM:<a@remote.test>\r\nRCPT TO:<alice@example.test>\r\nDATA\r\n");
  EXPECT_THAT(client.ReadReply(), StartsWith("250"));
  EXPECT_THAT(client.ReadReply(), StartsWith("250"));
  EXPECT_EQ(client.ReadReply(), "451 4.3.2 The system is busy, try again later");
  // It runs out in the middle of a mail.
  taken.pop_back();
  client.BeginData({kAlice});
  client.Send("Subject: s\r\n\r\n" + std::string(100'000, 'x') + "\r\n.\r\n");
  EXPECT_EQ(client.ReadReply(), "451 4.3.2 The system is busy, try again later");
  EXPECT_THAT(bed.Mails(kAlice), IsEmpty());
  taken.clear();
  EXPECT_THAT(client.SendMail({kAlice}, std::string(kNamed)), StartsWith("250"));
  EXPECT_THAT(bed.Mails(kAlice), SizeIs(1));
}

TEST(Session, AFullVolumeIsSaidWith452AndLosesNothing) {
  TestBedOptions options;
  options.node.device_bytes = 24u << 20;
  TestBed bed(std::move(options));
  TestClient& client = bed.Connect();
  const std::string body(200'000, 'x');
  std::size_t accepted = 0;
  std::string answer;
  EXPECT_THAT(client.Ask("EHLO c"), StartsWith("250"));
  for (int i = 0; i < 500; ++i) {
    answer = client.Ask("MAIL FROM:<a@remote.test> SIZE=200000");
    if (!answer.starts_with("250")) break;
    ASSERT_THAT(client.Ask("RCPT TO:<alice@example.test>"), StartsWith("250"));
    answer = client.Ask("DATA");
    if (!answer.starts_with("354")) break;
    client.Send(fmt::format("Subject: {}\r\n\r\n{}\r\n.\r\n", i, body));
    answer = client.ReadReply();
    if (!answer.starts_with("250")) break;
    accepted += 1;
  }
  EXPECT_THAT(answer, StartsWith("452 4.3.1"));
  EXPECT_GT(accepted, 10u);
  EXPECT_THAT(client.Ask("NOOP"), StartsWith("250"));
  const auto mails = bed.Mails(kAlice);
  ASSERT_THAT(mails, SizeIs(accepted));
  for (std::size_t i = 0; i < accepted; ++i) {
    EXPECT_TRUE(TestBed::OwnBytes(mails[i]) == fmt::format("Subject: {}\r\n\r\n{}\r\n", i, body)) << i;
  }
}

TEST(Session, AFailingDiskIsSaidWith451) {
  TestBed bed;
  TestClient& client = bed.Connect();
  ASSERT_THAT(client.SendMail({kAlice}, std::string(kNamed)), StartsWith("250"));
  client.BeginData({kAlice});
  bed.node().device().Plant({.kind = mffs::PlantedFault::Kind::kFail,
                             .on = mffs::SimOperation::kWrite,
                             .times = mffs::PlantedFault::kAlways});
  client.Send(std::string(kNameless) + ".\r\n");
  EXPECT_THAT(client.ReadReply(), StartsWith("451 4.3.0"));
  // The volume is read-only now: said before the client sends its bytes.
  EXPECT_THAT(client.Ask("MAIL FROM:<a@remote.test>"), StartsWith("451 4.3.0"));
  EXPECT_THAT(client.Ask("NOOP"), StartsWith("250"));
  bed.node().device().ClearFaults();
}

TEST(Session, AnAddressThatCannotBeLookedUpIsRefusedForNow) {
  TestBedOptions options;
  options.node.store.jobs_max = 1;
  TestBed bed(std::move(options));
  bed.node().store().HoldWorkers(true);
  TestClient& patient = bed.Connect();
  TestClient& refused = bed.Connect();
  for (TestClient* client : {&patient, &refused}) {
    client->Ask("HELO c");
    client->Ask("MAIL FROM:<a@remote.test>");
  }
  patient.Send("RCPT TO:<nobody@example.test>\r\n");
  EXPECT_EQ(patient.ReadLine(20ms), "<silence>");
  EXPECT_THAT(refused.Ask("RCPT TO:<nobody@example.test>"), StartsWith("451 4.3.0"));
  // Another session goes on while the index stands still.
  EXPECT_THAT(refused.Ask("NOOP"), StartsWith("250"));
  bed.node().store().HoldWorkers(false);
  EXPECT_THAT(patient.ReadReply(), StartsWith("550 5.1.1"));
}

// ---- What the log says of refusals ----

TEST(Session, EachRefusedSenderAndRecipientIsALineOfTheLog) {
  static std::vector<std::string> lines;
  TestBedOptions options;
  options.settings.plaintext_auth_on_loopback = true;
  options.connection = {};
  TestBed bed(std::move(options));
  TestClient& client = bed.Connect();
  base::SetLogSink([](std::string_view line) {
    if (line.contains("refused")) lines.emplace_back(line);
  });
  client.Ask("EHLO c.test");
  client.Ask("MAIL FROM:<bob@partner.test> SIZE=99999999");
  client.Ask("MAIL FROM:<bob@partner.test>");
  client.Ask("RCPT TO:<alice@example.test>");
  client.Ask("RCPT TO:<nobody@example.test>");
  client.Ask("RCPT TO:<x@foreign.test>");
  client.Ask("RSET");
  client.Ask("AUTH PLAIN " + kAlicePlain);
  client.Ask("MAIL FROM:<bob@example.test>");
  base::SetLogSink(nullptr);
  const std::string from = "client=127.0.0.1 helo=c.test from=";
  EXPECT_THAT(
      lines,
      ElementsAre(HasSubstr("sender_refused " + from + "bob@partner.test reply=\"552 5.3.4 The mail"),
                  HasSubstr("recipient_refused " + from +
                            "bob@partner.test to=nobody@example.test reply=\"550 5.1.1 No such user here\""),
                  HasSubstr("recipient_refused " + from + "bob@partner.test to=x@foreign.test reply=\"550 5.7.1"),
                  HasSubstr("sender_refused " + from +
                            "bob@example.test reply=\"550 5.7.1 alice@example.test may not send mail as")));
}

// ---- The queue gets what the client said ----

// A direct delivery would leave nobody to tell it.
TEST(Session, MailWhoseDeliveryIsToBeToldGoesThroughTheQueue) {
  TestBed bed;
  TestClient& client = bed.Connect();
  EXPECT_THAT(client.Ask("EHLO client.remote.test"), HasSubstr("250-DSN"));
  for (const std::string_view notify : {"SUCCESS", "SUCCESS,FAILURE", "NEVER", "FAILURE,DELAY"}) {
    client.Ask("MAIL FROM:<sender@remote.test>");
    client.Ask(std::string("RCPT TO:<alice@example.test> NOTIFY=").append(notify));
    client.Ask("DATA");
    client.Send("Subject: s\r\n\r\n.\r\n");
    EXPECT_THAT(client.ReadReply(), StartsWith("250"));
  }
  EXPECT_THAT(bed.Queued(), SizeIs(2));
  EXPECT_THAT(bed.Mails(kAlice), SizeIs(2));
}

TEST(Session, TheQueuedEnvelopeIsTheClients) {
  TestBed bed;
  TestClient& client = bed.Connect();
  client.Ask("EHLO client.remote.test");
  client.Ask("MAIL FROM:<gr\xc3\xbcn@remote.test> SMTPUTF8 BODY=8BITMIME RET=HDRS ENVID=e1");
  client.Ask("RCPT TO:<alice+x@example.test> NOTIFY=SUCCESS ORCPT=rfc822;a@b.test");
  client.Ask("RCPT TO:<bob@example.test>");
  client.Ask("RCPT TO:<Bob@example.test>");
  client.Ask("DATA");
  client.Send(std::string(kNamed) + ".\r\n");
  const std::string answer = client.ReadReply();
  ASSERT_THAT(answer, StartsWith("250 2.0.0 Ok: "));
  const auto queued = bed.Queued();
  ASSERT_THAT(queued, SizeIs(1));
  const mail::Envelope& envelope = queued[0].envelope;
  EXPECT_THAT(answer, HasSubstr(envelope.id));
  EXPECT_EQ(envelope.sender, "gr\xc3\xbcn@remote.test");
  EXPECT_TRUE(envelope.smtputf8);
  EXPECT_EQ(envelope.body, mail::BodyType::k8BitMime);
  EXPECT_EQ(envelope.dsn_return, mail::DsnReturn::kHeaders);
  EXPECT_EQ(envelope.envelope_id, "e1");
  EXPECT_EQ(envelope.client_ip, "192.0.2.7");
  EXPECT_EQ(envelope.helo, "client.remote.test");
  EXPECT_EQ(envelope.protocol, "UTF8SMTP");
  EXPECT_EQ(envelope.received, bed.node().clock().WallNow());
  // A mailbox that was named twice is there twice, each with what its RCPT asked for.
  ASSERT_THAT(envelope.recipients, SizeIs(3));
  EXPECT_EQ(envelope.recipients[0],
            (mail::Recipient{
                .address = "alice+x@example.test", .notify = mail::kNotifySuccess, .original = "rfc822;a@b.test"}));
  EXPECT_EQ(envelope.recipients[1].address, "bob@example.test");
  EXPECT_EQ(envelope.recipients[2].address, "Bob@example.test");
}

TEST(Session, TheQueuedEnvelopeHasEachNameThatLeadsElsewhere) {
  const routing::TableFolder folder;
  TestBedOptions options;
  options.settings.path = Path::kQueue;
  options.addresses.domain_aliases = {"example.net = example.test"};
  options.addresses.alias_files = {
      folder.Write("aliases", "info: alice\nteam: bob, carol\ncarol: carol, x@far.test\n")};
  options.addresses.virtual_files = {folder.Write("virtual", "@example.test alice@example.test\n")};
  options.node.log.queue_partitions = 1;  // So that the newest mail is the last one.
  TestBed bed(std::move(options));
  TestClient& client = bed.Connect();
  const struct {
    std::string_view label;
    std::vector<std::string_view> recipients;
    std::vector<std::string> aliases;
  } rows[] = {
      {"its own", {"Alice@Example.TEST"}, {}},
      {"its own by an earlier server", {"alice@example.test> ORCPT=rfc822;ALICE@example.test"}, {}},
      {"alias", {"Info@example.test"}, {"Info@example.test"}},
      {"alias of several", {"team@example.test"}, {"team@example.test"}},
      {"another name of the domain", {"alice@example.net"}, {"alice@example.net"}},
      {"catch-all", {"any+thing@example.test"}, {"any+thing@example.test"}},
      {"alias of who has the mail anyway", {"alice@example.test", "info@example.test"}, {"info@example.test"}},
      {"one who forwards and keeps a copy", {"carol@example.test> ORCPT=rfc822;x@far.test"}, {"carol@example.test"}},
      {"one alias twice", {"info@example.test", "info@example.test"}, {"info@example.test"}},
      {"another by an earlier server",
       {"info@example.test> ORCPT=rfc822;a+2Bb@x.test"},
       {"info@example.test", "a+b@x.test"}},
  };
  for (const auto& row : rows) {
    SCOPED_TRACE(row.label);
    client.Ask("EHLO client.remote.test");
    client.Ask("MAIL FROM:<a@remote.test>");
    for (const std::string_view recipient : row.recipients) {
      const bool is_closed = recipient.contains('>');
      ASSERT_THAT(client.Ask(fmt::format("RCPT TO:<{}{}", recipient, is_closed ? "" : ">")), StartsWith("250"));
    }
    client.Ask("DATA");
    client.Send(std::string(kNamed) + ".\r\n");
    ASSERT_THAT(client.ReadReply(), StartsWith("250"));
    EXPECT_EQ(bed.Queued().back().envelope.aliases, row.aliases);
  }
}

TEST(Session, CountsWhatItDoes) {
  base::MetricsRegistry registry;
  TestBed bed;
  SessionMetrics& metrics = bed.services().metrics;
  metrics.mails_direct = &registry.AddCounter("direct", "d");
  metrics.mails_queued = &registry.AddCounter("queued", "q");
  metrics.bytes = &registry.AddCounter("bytes", "b");
  metrics.refused_permanent = &registry.AddCounter("refused", "r");
  TestClient& client = bed.Connect();
  client.SendMail({kAlice}, std::string(kNamed));
  client.SendMail({kAlice, kBob}, std::string(kNamed));
  client.SendMail({kAlice}, "bare\n\r\n");
  client.Ask("MAIL FROM:<> SIZE=99999999");
  client.Ask("MAIL FROM:<>");
  client.Ask("RCPT TO:<nobody@example.test>");
  client.Ask("RCPT TO:<a@foreign.test>");
  EXPECT_EQ(metrics.mails_direct->value(), 1u);
  EXPECT_EQ(metrics.mails_queued->value(), 1u);
  EXPECT_EQ(metrics.bytes->value(), 2 * kNamed.size());
  EXPECT_EQ(metrics.refused_permanent->value(), 4u);
}

}  // namespace
}  // namespace smtp
