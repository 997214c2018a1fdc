// Commands take their memory from the node's budget. It has 16 MiB here, and 5 MiB of that for one user.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "imap/server/testing.h"

namespace imap {
namespace {

using ::testing::EndsWith;
using ::testing::HasSubstr;
using ::testing::StartsWith;

constexpr std::string_view kBusyReply = "t NO [UNAVAILABLE] the server is busy; try again later\r\n";

std::string MailWithPartOf(std::size_t size_bytes) {
  std::string text = "Subject: large\r\nContent-Type: multipart/mixed; boundary=b\r\n\r\n--b\r\n\r\n";
  while (text.size() < size_bytes) text += std::string(78, 'x') + "\r\n";
  return text + "--b--\r\n";
}

class SessionBudget : public ::testing::Test {
 protected:
  // Leaves alice so much, and takes the place beyond the limits too.
  void TakeAllBut(std::uint64_t bytes) {
    budget::CommandLease& beyond = others_.emplace_back(&bed_.memory(), bed_.account().value());
    ASSERT_TRUE(async::RunTask(bed_.node().context(), beyond.Hold(64u << 20)));
    budget::CommandLease& within = others_.emplace_back(&bed_.memory(), bed_.account().value());
    ASSERT_TRUE(async::RunTask(bed_.node().context(), within.Hold((5u << 20) - bytes)));
  }
  void Deliver(const std::string& mail) { bed_.node().Deliver(std::string(kTestAddress), mail); }

  TestBed bed_{{.memory = {.wait_max = std::chrono::milliseconds(20)}}};
  std::list<budget::CommandLease> others_;
};

TEST_F(SessionBudget, LargeCommandsAreToldToTryAgainAndShortOnesGoOn) {
  Deliver(std::string(kSimple));
  Deliver(MailWithPartOf(500'000));
  TestClient& client = bed_.ConnectAndSelect();
  TakeAllBut(0);
  EXPECT_EQ(client.Do("FETCH 2 BODY[]"), kBusyReply);
  EXPECT_EQ(client.Do("SEARCH BODY hello"), kBusyReply);
  EXPECT_EQ(client.Do("APPEND INBOX {500000}"), kBusyReply);
  EXPECT_EQ(client.Append("INBOX", MailWithPartOf(40'000)), kBusyReply);
  EXPECT_THAT(client.Do("SEARCH UNSEEN"), StartsWith("* SEARCH 1 2\r\n"));
  EXPECT_THAT(client.Do("FETCH 1 BODY[]"), HasSubstr("Hello Alice"));
  EXPECT_THAT(client.Append("INBOX", kSimple), HasSubstr("t OK"));
  others_.clear();
  EXPECT_THAT(client.Do("FETCH 2 BODY[]"), EndsWith("t OK FETCH completed\r\n"));
  EXPECT_THAT(client.Append("INBOX", MailWithPartOf(500'000)), HasSubstr("t OK"));
  client.Do("NOOP");
  EXPECT_EQ(bed_.memory().held_bytes(), 0);
}

TEST_F(SessionBudget, ARefusedFetchLeavesUnreadWhatItHasNotSent) {
  for (const std::size_t size_bytes : {100, 3'000'000, 100, 100}) Deliver(MailWithPartOf(size_bytes));
  TestClient& client = bed_.ConnectAndSelect();
  client.Do("STORE 4 +FLAGS (\\Seen)");
  TakeAllBut(256u << 10);
  EXPECT_THAT(client.Do("FETCH 1:4 BODY[1]"), EndsWith(kBusyReply));
  EXPECT_THAT(client.Do("SEARCH UNSEEN"), HasSubstr("* SEARCH 2 3\r\n"));
}

TEST_F(SessionBudget, WithLittleMemoryMessagesAreReadOneByOne) {
  for (int i = 0; i < 20; ++i) Deliver(MailWithPartOf(30'000));
  TestClient& client = bed_.ConnectAndSelect();
  const std::string expected = client.Do("FETCH 1:* (ENVELOPE BODY.PEEK[])");
  TakeAllBut(256u << 10);
  EXPECT_TRUE(client.Do("FETCH 1:* (ENVELOPE BODY.PEEK[])") == expected);
}

TEST_F(SessionBudget, AScanIsCountedButNotKeptForASlowClient) {
  Deliver(MailWithPartOf(3'000'000));
  TestClient& client = bed_.ConnectAndSelect();
  client.Send("a FETCH 1 BODY.PEEK[1]\r\n");
  client.ReadLineBeginning("* 1 FETCH");
  EXPECT_GT(bed_.memory().TakePeakBytes(), 3'000'000);
  EXPECT_EQ(bed_.memory().held_bytes(), 256u << 10);
}

TEST_F(SessionBudget, ManyClientsThatReadNothingHoldOnlyTheirUsersShare) {
  Deliver(MailWithPartOf(500'000));
  int refused = 0;
  for (int i = 0; i < 40; ++i) {
    TestClient& client = bed_.ConnectAndSelect();
    client.Send("a FETCH 1 BODY.PEEK[]\r\n");
    if (client.ReadLineBeginning("").starts_with("a NO [UNAVAILABLE]")) ++refused;
  }
  EXPECT_EQ(refused, 20);
  EXPECT_EQ(bed_.memory().held_bytes(), 5u << 20);
}

TEST_F(SessionBudget, ALongCommandWithoutMemoryEndsTheSession) {
  TestClient& client = bed_.ConnectAndSelect();
  TakeAllBut(0);
  client.Send("a SEARCH SUBJECT {30000+}\r\n" + std::string(20'000, 'x'));
  EXPECT_THAT(client.ReadToEnd(), StartsWith("* BYE [UNAVAILABLE]"));
}

}  // namespace
}  // namespace imap
