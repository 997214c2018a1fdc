// QRESYNC, over the real store.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "imap/server/testing.h"

namespace imap {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;
using ::testing::StartsWith;

std::string NumberAfter(const std::string& answer, const std::string& word) {
  return std::to_string(std::stoull(answer.substr(answer.rfind(word) + word.size())));
}

// The client has seen five messages, and is not in the mailbox.
class SessionResync : public ::testing::Test {
 protected:
  SessionResync() {
    for (int i = 0; i < 5; ++i) other_.Append("INBOX", kSimple);
    client_.LogIn();
    EXPECT_THAT(client_.Do("ENABLE QRESYNC"), StartsWith("* ENABLED QRESYNC\r\n"));
    const std::string selected = client_.Do("SELECT INBOX");
    uid_validity_ = NumberAfter(selected, "UIDVALIDITY");
    modseq_ = NumberAfter(selected, "HIGHESTMODSEQ");
    client_.Do("UNSELECT");
  }

  std::string Resync(std::string_view more = "") {
    return client_.Do(fmt::format("SELECT INBOX (QRESYNC ({} {}{}))", uid_validity_, modseq_, more));
  }
  void OtherExpunges(std::string_view uids) {
    other_.Do(fmt::format(R"(UID STORE {} +FLAGS.SILENT (\Deleted))", uids));
    other_.Do("EXPUNGE");
  }
  TestClient& client() { return client_; }
  TestClient& other() { return other_; }
  const std::string& modseq() const { return modseq_; }

 private:
  TestBed bed_;
  TestClient& other_ = bed_.ConnectAndSelect();
  TestClient& client_ = bed_.Connect();
  std::string uid_validity_;
  std::string modseq_;
};

TEST_F(SessionResync, SelectTellsWhatWasMissed) {
  EXPECT_THAT(Resync(), Not(HasSubstr("FETCH")));
  client().Do("UNSELECT");
  OtherExpunges("1,2,5");
  other().Do(R"(UID STORE 4 +FLAGS (\Seen))");
  EXPECT_THAT(Resync(), HasSubstr("* VANISHED (EARLIER) 1:2,5\r\n* 2 FETCH (UID 4 FLAGS (\\Seen) MODSEQ ("));
  const std::string of_some = Resync(" 2:3 (1 1)");
  EXPECT_THAT(of_some, StartsWith("* OK [CLOSED]"));
  EXPECT_THAT(of_some, HasSubstr("* VANISHED (EARLIER) 2\r\nt OK [READ-WRITE]"));
  EXPECT_THAT(client().Do("SELECT INBOX (QRESYNC (1 1))"), Not(HasSubstr("VANISHED")));
  EXPECT_THAT(client().Do("UID FETCH 2:* FLAGS (CHANGEDSINCE " + modseq() + " VANISHED)"),
              StartsWith("* VANISHED (EARLIER) 2,5\r\n* 2 FETCH"));
}

TEST_F(SessionResync, AfterTheStoreHasForgottenTheExpungesAllGapsAreTold) {
  OtherExpunges("2,5");
  for (int i = 0; i < 1100; ++i) other().Do(fmt::format("UID STORE 3 {}FLAGS.SILENT (work)", i % 2 == 0 ? '+' : '-'));
  other().Append("INBOX", kSimple);
  OtherExpunges("6");
  EXPECT_THAT(Resync(), HasSubstr("* VANISHED (EARLIER) 2,5:6\r\n"));
  other().Append("INBOX", kSimple);
  EXPECT_THAT(client().Do("UID FETCH 1:99 FLAGS (CHANGEDSINCE 1 VANISHED)"),
              StartsWith("* VANISHED (EARLIER) 2,5:6\r\n"));
}

TEST_F(SessionResync, AModseqOfAnotherServerGetsAllGapsAndAllFlags) {
  OtherExpunges("2:4");
  Resync();
  other().Append("INBOX", kSimple);
  other().Append("INBOX", kSimple);
  OtherExpunges("1,7");
  const std::string answer = client().Do("UID FETCH 1:* FLAGS (CHANGEDSINCE 90000 VANISHED)");
  EXPECT_THAT(answer, StartsWith("* VANISHED (EARLIER) 2:4,7\r\n* 2 FETCH (UID 5 "));
  EXPECT_THAT(answer, HasSubstr("* VANISHED 1\r\n"));
}

TEST_F(SessionResync, ExpungesAreToldAsVanished) {
  Resync();
  client().Do(R"(STORE 2:3 +FLAGS.SILENT (\Deleted))");
  EXPECT_THAT(client().Do("EXPUNGE"), StartsWith("* VANISHED 2:3\r\nt OK [HIGHESTMODSEQ "));
}

TEST_F(SessionResync, NoModseqPassesAnExpungeThatIsHeldBack) {
  Resync();
  OtherExpunges("1");
  const std::string stored = client().Do(R"(STORE 3 +FLAGS (\Seen))");
  EXPECT_THAT(stored, Not(HasSubstr("VANISHED")));
  EXPECT_EQ(NumberAfter(stored, "HIGHESTMODSEQ"), modseq());
  EXPECT_EQ(client().Do("NOOP"), "* VANISHED 1\r\nt OK NOOP completed\r\n");
}

TEST_F(SessionResync, MustBeEnabled) {
  EXPECT_THAT(other().Do("UID FETCH 1 FLAGS (CHANGEDSINCE 1 VANISHED)"), StartsWith("t BAD"));
  EXPECT_THAT(other().Do("SELECT INBOX (QRESYNC (1 1))"), StartsWith("t BAD"));
}

}  // namespace
}  // namespace imap
