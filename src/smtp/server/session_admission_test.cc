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
  Tick({.suspect_wait = 1});
  EXPECT_THAT(client.SendMail(in_two_partitions, "Subject: s\r\n\r\nhello\r\n"), StartsWith("451 4.3.2"));
  EXPECT_THAT(client.SendMail({kAlice}, "Subject: s\r\n\r\nhello\r\n"), StartsWith("250"));
  EXPECT_THAT(bed_.Queued(), SizeIs(1));
  bed_.Stop();
}

}  // namespace
}  // namespace smtp
