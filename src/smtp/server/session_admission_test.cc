// What an SMTP client is told while the node has more to do than it can.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "smtp/server/testing.h"

namespace smtp {
namespace {

using namespace std::chrono_literals;
using ::testing::SizeIs;
using ::testing::StartsWith;

class SessionAdmissionTest : public ::testing::Test {
 protected:
  SessionAdmissionTest() { bed_.services().admission = &admission_; }
  // The sessions end before what they ask.
  ~SessionAdmissionTest() override { bed_.Stop(); }

  void Tick(const LoadReadings& readings, int times = 100) {
    for (int i = 0; i < times; ++i) admission_.Tick(readings);
  }

  TestBed bed_;
  Admission admission_{&bed_.node().clock()};
};

TEST_F(SessionAdmissionTest, StrangersGet421AtTheGreeting) {
  Tick({.connections = 0.9});
  TestClient& client = bed_.ConnectRaw();
  EXPECT_THAT(client.ReadReply(), StartsWith("421 4.3.2 mx.example.test"));
  EXPECT_EQ(client.ReadLine(), kClosed);
}

TEST_F(SessionAdmissionTest, ClientsWhoseMailWasGoodAreGreeted) {
  TestClient& before = bed_.Connect();
  for (int i = 0; i < 3; ++i) {
    EXPECT_THAT(before.SendMail({kAlice}, "Subject: s\r\n\r\nhello\r\n"), StartsWith("250"));
  }
  Tick({.connections = 0.9});
  EXPECT_THAT(bed_.ConnectRaw().ReadReply(), StartsWith("220"));
}

TEST_F(SessionAdmissionTest, UsersAreGreetedWhereTheyLogIn) {
  bed_.settings().submission = true;
  Tick({.connections = 0.9});
  EXPECT_THAT(bed_.ConnectRaw().ReadReply(), StartsWith("220"));
}

TEST_F(SessionAdmissionTest, AStrangersMailGets450BeforeItsBytes) {
  TestClient& client = bed_.Connect();
  EXPECT_THAT(client.Ask("EHLO client.remote.test"), StartsWith("250"));
  Tick({.processor = 3}, 40);
  EXPECT_THAT(client.Ask("MAIL FROM:<sender@remote.test>"), StartsWith("450 4.3.2"));
  // The session goes on, and the next attempt may succeed.
  Tick({});
  EXPECT_THAT(client.Ask("MAIL FROM:<sender@remote.test>"), StartsWith("250"));
}

TEST_F(SessionAdmissionTest, AStrangersMailGets450WhileTheQueueIsFarBehind) {
  Tick({.backlog = 15min});
  TestClient& client = bed_.Connect();
  EXPECT_THAT(client.Ask("EHLO client.remote.test"), StartsWith("250"));
  EXPECT_THAT(client.Ask("MAIL FROM:<sender@remote.test>"), StartsWith("450 4.3.2"));
  Tick({.backlog = 4min});
  for (int i = 0; i < 3; ++i) {
    EXPECT_THAT(client.SendMail({kAlice}, "Subject: s\r\n\r\nhello\r\n"), StartsWith("250"));
  }
  Tick({.backlog = 24h});
  EXPECT_THAT(client.Ask("MAIL FROM:<sender@remote.test>"), StartsWith("250")) << "it is known by now";
}

TEST_F(SessionAdmissionTest, AStrangerWhoFellSilentBeforePlacesLackedGivesHisBack) {
  TestClient& client = bed_.Connect();
  EXPECT_THAT(client.Ask("NOOP"), StartsWith("250"));
  Tick({.connections = 1});
  bed_.Advance(12s);
  EXPECT_THAT(client.ReadLine(1s), StartsWith("421 4.4.2"));
}

TEST_F(SessionAdmissionTest, AStrangerKeepsNoPlaceBySayingSomethingNowAndThen) {
  TestClient& idle = bed_.Connect();
  TestClient& slow = bed_.Connect();
  TestClient& brisk = bed_.Connect();
  slow.BeginData({kAlice});
  brisk.BeginData({kAlice});
  Tick({.connections = 1});
  std::string lines;
  while (lines.size() < 200'000) lines += std::string(70, 'x') + "\r\n";
  bed_.Advance(7s);
  EXPECT_THAT(idle.Ask("NOOP"), StartsWith("250"));
  slow.Send("Subject: s\r\n");
  brisk.Send("Subject: s\r\n\r\n" + lines);
  EXPECT_EQ(brisk.ReadLine(1ms), "<silence>");
  bed_.Advance(7s);
  EXPECT_THAT(idle.ReadLine(1s), StartsWith("421 4.4.2"));
  EXPECT_THAT(slow.ReadLine(1s), StartsWith("421 4.4.2"));
  EXPECT_THAT(brisk.Ask("."), StartsWith("250"));
}

TEST_F(SessionAdmissionTest, PausesOfCalmTimesAreNotHeldAgainstAStranger) {
  TestClient& client = bed_.Connect();
  for (int i = 0; i < 3; ++i) {
    bed_.Advance(60s);
    EXPECT_THAT(client.Ask("NOOP"), StartsWith("250"));
  }
  Tick({.connections = 1});
  for (int i = 0; i < 2; ++i) EXPECT_THAT(client.Ask("NOOP"), StartsWith("250"));
}

TEST_F(SessionAdmissionTest, AMailThatMayNotKeepItsBuffersGets451AfterItsLastByte) {
  std::optional<Admission::Reservation> others(std::in_place);
  ASSERT_TRUE(admission_.MayReceive(&*others, (128u << 20) - 100'000, "198.51.100.1"));
  std::string text = "Subject: s\r\n\r\n";
  while (text.size() < 200'000) text += std::string(70, 'x') + "\r\n";
  TestClient& client = bed_.Connect();
  EXPECT_THAT(client.SendMail({kAlice}, text), StartsWith("451 4.3.2"));
  EXPECT_THAT(client.Ask("MAIL FROM:<sender@remote.test>"), StartsWith("250"));
  EXPECT_THAT(client.Ask(fmt::format("RCPT TO:<{}>", kAlice)), StartsWith("250"));
  client.Send(fmt::format("BDAT {} LAST\r\n{}", text.size(), text));
  EXPECT_THAT(client.ReadReply(), StartsWith("451 4.3.2"));
  EXPECT_THAT(client.Ask("MAIL FROM:<sender@remote.test> SIZE=200000"), StartsWith("250"));
  EXPECT_THAT(client.Ask(fmt::format("RCPT TO:<{}>", kAlice)), StartsWith("250"));
  EXPECT_THAT(client.Ask("BDAT 0"), StartsWith("451 4.3.2"));
  EXPECT_THAT(client.SendMail({kAlice}, "Subject: s\r\n\r\nsmall\r\n"), StartsWith("250"));
  others.reset();
  EXPECT_THAT(client.SendMail({kAlice}, text), StartsWith("250"));
  EXPECT_THAT(bed_.Mails(kAlice), SizeIs(2));
}

class AdmissionWithTlsTest : public ::testing::Test {
 protected:
  AdmissionWithTlsTest() { bed_.services().admission = &admission_; }
  ~AdmissionWithTlsTest() override { bed_.Stop(); }

  void Overload() {
    for (int i = 0; i < 40; ++i) admission_.Tick({.processor = 3});
  }

  TestBed bed_{{.tls = true}};
  Admission admission_{&bed_.node().clock()};
};

TEST_F(AdmissionWithTlsTest, AClientThatMustGoGets421BeforeItsHandshake) {
  TestClient& client = bed_.Connect();
  Overload();
  EXPECT_THAT(client.Ask("STARTTLS"), StartsWith("421 4.3.2"));
  EXPECT_EQ(client.ReadLine(), kClosed);
}

TEST_F(AdmissionWithTlsTest, AHandshakeThatIsPaidForBringsOneMail) {
  TestClient& client = bed_.Connect();
  EXPECT_THAT(client.Ask("STARTTLS"), StartsWith("220"));
  ASSERT_TRUE(bed_.node().Run(client.connection().StartTls(nullptr)).has_value());
  Overload();
  EXPECT_THAT(client.SendMail({kAlice}, "Subject: s\r\n\r\nhello\r\n"), StartsWith("250"));
  EXPECT_THAT(client.Ask("MAIL FROM:<sender@remote.test>"), StartsWith("450 4.3.2"));
}

class Acquainted final : public filter::Judge {
 public:
  mail::Class AtEnvelope(const filter::Arrival&) override { return mail::Class::kNormal; }
  bool KnowsClient(std::string_view) const override { return knows; }
  bool knows = true;
};

TEST_F(SessionAdmissionTest, OnABusyCpuOnlyUnknownClientsAreRateLimitedAtConnectionsAndFurtherMails) {
  Acquainted judge;
  bed_.services().judge = &judge;
  for (int i = 0; i < 10; ++i) bed_.Connect();
  judge.knows = false;
  TestClient& early = bed_.Connect();
  Tick({.utilization = 1}, 5);
  int greeted = 0;
  while (greeted < 100 && bed_.ConnectRaw().ReadReply().starts_with("220")) ++greeted;
  EXPECT_LT(greeted, 20);
  EXPECT_THAT(bed_.ConnectRaw().ReadReply(), StartsWith("421 4.3.2"));
  EXPECT_THAT(early.SendMail({kAlice}, "Subject: s\r\n\r\nhello\r\n"), StartsWith("250"));
  EXPECT_THAT(early.Ask("MAIL FROM:<sender@remote.test>"), StartsWith("450 4.3.2"));
  judge.knows = true;
  EXPECT_THAT(bed_.ConnectRaw().ReadReply(), StartsWith("220"));
  judge.knows = false;
  admission_.SetOn(false);
  Tick({.utilization = 1}, 5);
  EXPECT_THAT(bed_.ConnectRaw().ReadReply(), StartsWith("220"));
  bed_.Stop();
}

class Suspicious final : public filter::Judge {
 public:
  mail::Class AtEnvelope(const filter::Arrival&) override { return mail::Class::kSuspect; }
};

TEST_F(SessionAdmissionTest, SuspectMailForTheQueueGets451WhenThatHasTooMuchOfIt) {
  Suspicious judge;
  bed_.services().judge = &judge;
  TestClient& client = bed_.Connect();
  const std::vector<std::string_view> in_two_partitions{kAlice, kBob};
  EXPECT_THAT(client.SendMail(in_two_partitions, "Subject: s\r\n\r\nhello\r\n"), StartsWith("250"));
  Tick({.parked_wait = 1});
  EXPECT_THAT(client.SendMail(in_two_partitions, "Subject: s\r\n\r\nhello\r\n"), StartsWith("451 4.3.2"));
  EXPECT_THAT(client.SendMail({kAlice}, "Subject: s\r\n\r\nhello\r\n"), StartsWith("250"));
  EXPECT_THAT(bed_.Queued(), SizeIs(1));
  bed_.Stop();
}

// Knows what a mail is only at its end, when it has read all of it once more, as other filters do.
class LateJudge final : public filter::Judge {
 public:
  mail::Class AtEnvelope(const filter::Arrival&) override { return mail::Class::kNormal; }
  std::unique_ptr<filter::Inspection> Inspect(const filter::Arrival&) override { return std::make_unique<Look>(this); }

  std::function<void(const std::string& text)> on_end = [](const std::string&) {};

 private:
  struct Look final : filter::Inspection {
    explicit Look(LateJudge* of) : judge(of) {}
    void Add(std::string_view) override {}
    void ReadFrom(filter::guests::MailBytes* from) override { bytes = from; }
    async::Task<filter::Judgement> End() override {
      std::string text;
      while (text.size() < bytes->size_bytes()) text += *co_await bytes->Read(text.size());
      judge->on_end(text);
      co_return filter::Judgement{
          .verdict = {.cls = text.starts_with("Subject: spam") ? mail::Class::kSuspect : mail::Class::kNormal}};
    }
    LateJudge* judge;
    filter::guests::MailBytes* bytes = nullptr;
  };
};

class LargeMailOnABusyDisk : public ::testing::Test {
 protected:
  LargeMailOnABusyDisk() {
    bed_.settings().message_bytes_max = 10u << 20;
    bed_.services().admission = &admission_;
    bed_.services().judge = &judge_;
    // Something that may wait has found no time.
    CHECK(!admission_.BeginStoring({.cls = mail::Class::kSuspect, .bytes = 100'000}).has_value());
    has_spare_time_ = true;
  }
  ~LargeMailOnABusyDisk() override { bed_.Stop(); }

  static std::string MailOf(std::string_view subject, std::size_t size_bytes) {
    std::string text = fmt::format("Subject: {}\r\n\r\n", subject);
    while (text.size() < size_bytes) text += fmt::format("line {:070}\r\n", text.size());
    return text;
  }
  std::uint64_t LiveBytes() { return bed_.node().volume().Status().space.live_bytes; }

  TestBed bed_;
  LateJudge judge_;
  bool has_spare_time_ = false;
  Admission admission_{&bed_.node().clock(), {}, [this] { return has_spare_time_; }};
};

TEST_F(LargeMailOnABusyDisk, IsJudgedBeforeAnyOfItIsWrittenUnlessItIsVeryLarge) {
  for (const std::size_t kibibytes : {260U, 1000U, 5000U}) {
    for (const std::string_view subject : {"spam", "good"}) {
      SCOPED_TRACE(fmt::format("{} of {} KiB", subject, kibibytes));
      const std::string text = MailOf(subject, kibibytes << 10);
      const std::uint64_t before = LiveBytes();
      int verdicts = 0;
      judge_.on_end = [&](const std::string& seen) {
        verdicts += 1;
        EXPECT_TRUE(seen == text);
        EXPECT_EQ(LiveBytes() > before + 100'000, kibibytes == 5000);
      };
      EXPECT_THAT(bed_.Connect().SendMail({kAlice}, text), StartsWith("250"));
      EXPECT_EQ(verdicts, 1);
      EXPECT_TRUE(TestBed::OwnBytes(bed_.Mails(kAlice, subject == "spam" ? "Junk" : "INBOX").back()) == text);
    }
  }
}

TEST_F(LargeMailOnABusyDisk, CostsTheDiskNothingIfItIsRefused) {
  admission_.Tick({.parked_wait = 1});
  const std::uint64_t before = bed_.node().volume().Status().bytes_written;
  EXPECT_THAT(bed_.Connect().SendMail({kAlice, kBob}, MailOf("spam", 1'000'000)), StartsWith("451 4.3.2"));
  EXPECT_LT(bed_.node().volume().Status().bytes_written, before + 100'000);
}

// It may be good mail, whose sender would else try in vain for as long as a flood lasts.
TEST_F(LargeMailOnABusyDisk, IsTakenAtItsSecondAttemptUnlessTheQueueIsFarBehind) {
  const std::string text = MailOf("spam", 1'000'000);
  admission_.Tick({.parked_wait = 0.2});
  EXPECT_THAT(bed_.Connect().SendMail({kAlice, kBob}, text), StartsWith("451 4.3.2"));
  EXPECT_THAT(bed_.Connect().SendMail({kAlice, kBob}, MailOf("spam too", 1'000'000)), StartsWith("451 4.3.2"));
  admission_.Tick({.parked_wait = 0.5});
  EXPECT_THAT(bed_.Connect().SendMail({kAlice, kBob}, text), StartsWith("451 4.3.2"));
  admission_.Tick({.parked_wait = 0.2});
  EXPECT_THAT(bed_.Connect().SendMail({kAlice, kBob}, text), StartsWith("250"));
}

TEST_F(LargeMailOnABusyDisk, IsNotJudgedWhenItComesAgain) {
  const std::string text = MailOf("spam", 1'000'000);
  TestClient& first = bed_.Connect();
  first.BeginData({kAlice, kBob});
  first.Send(text + ".\r\n");
  first.HangUp();
  bed_.Join();
  admission_.Tick({.parked_wait = 1});
  EXPECT_THAT(bed_.Connect().SendMail({kAlice, kBob}, text), StartsWith("250"));
  EXPECT_THAT(bed_.Queued(), SizeIs(1));
}

TEST_F(LargeMailOnABusyDisk, IsHeldOnlyWhileOthersLeaveRoomForThat) {
  const auto may_hold = [this](std::uint64_t bytes) {
    Admission::Reservation reservation;
    return admission_.MayHold(&reservation, bytes);
  };
  std::list<Admission::Reservation> others;
  for (int i = 0; i < 8; ++i) EXPECT_TRUE(admission_.MayHold(&others.emplace_back(), 4u << 20));
  EXPECT_FALSE(may_hold(1));
  others.pop_back();
  EXPECT_TRUE(may_hold(4u << 20));
}

TEST_F(LargeMailOnABusyDisk, IsWrittenAsItComesWhileMemoryIsShort) {
  admission_.Tick({.memory = 0.8});
  const std::uint64_t before = LiveBytes();
  judge_.on_end = [&](const std::string&) { EXPECT_GT(LiveBytes(), before + 1'000'000); };
  EXPECT_THAT(bed_.Connect().SendMail({kAlice}, MailOf("good", 1'000'000)), StartsWith("250"));
}

}  // namespace
}  // namespace smtp
