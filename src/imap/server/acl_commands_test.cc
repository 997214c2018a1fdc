// Shared mailboxes as clients see them. Alice owns the mailboxes, and Bob is given rights on them.
#include "imap/server/acl_commands.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "gateway/account_records_testing.h"
#include "gateway/sharing.h"
#include "imap/server/testing.h"
#include "store/inbox_testing.h"

namespace imap {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::Not;
using ::testing::StartsWith;

class Sharing : public testing::Test {
 protected:
  // In commands, "@/" stands for the beginning of the names of Alice's mailboxes.
  static std::string Expand(std::string text) {
    for (std::size_t at = text.find("@/"); at != std::string::npos; at = text.find("@/")) {
      const std::size_t end = std::min(text.find_first_of(" )", at), text.size());
      text.replace(at, end - at, "\"Other Users/alice@example.test/" + text.substr(at + 2, end - at - 2) + "\"");
    }
    return text;
  }
  TestClient& LogIn(std::string_view address) {
    TestClient& client = bed_.Connect();
    CHECK(client.Do(fmt::format("LOGIN {} posthorn", address)).contains("t OK"));
    return client;
  }
  store::AccountId AddUser(const std::string& address) {
    bed_.directory().Add(address, "posthorn", false);
    return bed_.node().AddAccount(address).id;
  }
  // A mailbox with two messages, of which the second is marked as deleted.
  void Fill(std::string_view mailbox) {
    alice_.Do(fmt::format("CREATE {}", mailbox));
    alice_.Append(mailbox, "Subject: secret\r\n\r\nsecret\r\n");
    alice_.Append(mailbox, "Subject: secret too\r\n\r\n", "(\\Deleted) ");
  }
  void Grant(std::string_view rights, std::string_view mailbox = "Box", std::string_view user = "bob") {
    ASSERT_THAT(alice_.Do(fmt::format("SETACL {} {} \"{}\"", mailbox, user, rights)), HasSubstr("t OK"));
  }
  std::string Bob(std::string command) { return bob_.Do(Expand(std::move(command))); }
  // Any change of Alice's mailboxes, messages or values shows in it.
  std::string StateOfAlice() {
    store::TestNode& node = bed_.node();
    std::string state = std::to_string(node.Do(node.store().FindAccount(bed_.account())).values_revision);
    for (const store::Mailbox& box : node.Do(node.store().ListMailboxes(bed_.account()))) {
      state += fmt::format(" {}:{}:{}", box.name, box.uid_validity, box.highest_modseq);
    }
    return state;
  }

  TestBed bed_;
  store::AccountId bob_account_ = AddUser("bob@example.test");
  TestClient& alice_ = LogIn(kTestAddress);
  TestClient& bob_ = LogIn("bob@example.test");
};

TEST(SharingRecords, MatchTheirGoldenSamples) {
  EXPECT_TRUE(gateway::MatchesGoldenSample(store::AccessList{.is_team = true, .grants = {{"bob@example.test", 7, 3}}}));
  EXPECT_TRUE(gateway::MatchesGoldenSample(gateway::SharingAccount()));
}

struct Guarded {
  std::string needs;    // Letters of rights.
  std::string command;  // "!" in front: the mailbox is selected first, which needs "r".
  std::string shows;    // What the answer has with these rights. Empty: it changes something instead.
};

const Guarded kGuarded[] = {
    {"l", "LIST \"\" *", "/Box"},
    {"l", "LIST \"\" %/%/% RETURN (CHILDREN)", "/Box"},
    {"l", "XLIST \"\" *", "/Box"},
    {"lr", "LIST \"\" @/Box RETURN (STATUS (MESSAGES))", "MESSAGES 2"},
    {"r", "STATUS @/Box (MESSAGES SIZE DELETED)", "MESSAGES 2"},
    {"r", "SELECT @/Box", "2 EXISTS"},
    {"r", "EXAMINE @/Box (CONDSTORE)", "2 EXISTS"},
    {"r", "!FETCH 1 BODY.PEEK[]", "secret"},
    {"r", "!UID FETCH 1:* (ENVELOPE PREVIEW BINARY.PEEK[1])", "secret"},
    {"r", "!SEARCH BODY secret", "SEARCH 1"},
    {"r", "!SORT (SUBJECT) UTF-8 ALL", "SORT 1 2"},
    {"r", "!THREAD REFERENCES UTF-8 ALL", "THREAD ("},
    {"r", "!COPY 1 INBOX", "COPYUID"},
    {"a", "GETACL @/Box", "alice@example.test lrs"},
    {"a", "LISTRIGHTS @/Box bob", "* LISTRIGHTS"},
    {"a", "SETACL @/Box carol lr", ""},
    {"a", "DELETEACL @/Box bob", ""},
    {"rs", "!FETCH 1 BODY[]", ""},
    {"rs", "!STORE 1 +FLAGS (\\Seen)", ""},
    {"rw", "!STORE 1 +FLAGS (\\Flagged \\Answered \\Draft)", ""},
    {"rw", "!STORE 1 FLAGS (work)", ""},
    {"rt", "!STORE 1 (UNCHANGEDSINCE 99999999999999) +FLAGS (\\Deleted)", ""},
    {"rt", "!STORE 2 FLAGS ()", ""},
    {"re", "!EXPUNGE", ""},
    {"re", "!UID EXPUNGE 2", ""},
    {"re", "!CLOSE", ""},
    {"rte", "!MOVE 1 INBOX", ""},
    {"ri", "!COPY 1 @/Box", ""},
    {"i", "APPEND @/Box {1+}\r\na", ""},
    {"i", "APPEND @/Box {1+}\r\na {1+}\r\nb", ""},
    {"k", "CREATE @/Box/New", ""},
    {"x", "DELETE @/Box", ""},
};

// For each command: the rights that it needs are enough, and all rights but one of them are not.
TEST_F(Sharing, NoCommandShowsOrChangesAnythingWithoutItsRight) {
  AddUser("carol@example.test");
  for (const Guarded& row : kGuarded) {
    std::vector<std::string> tries{"", row.needs};
    for (const char lacking : row.needs) std::erase(tries.emplace_back("lrswipkxtea"), lacking);
    for (const std::string& rights : tries) {
      SCOPED_TRACE(row.command + " with the rights \"" + rights + "\"");
      for (const char* const command : {"DELETE Box/New", "DELETE Box"}) alice_.Do(command);
      Fill("Box");
      Grant(rights);
      const std::string before = StateOfAlice();
      const bool selects = row.command.starts_with('!');
      if (selects) Bob("SELECT @/Box");
      const std::string answer = Bob(row.command.substr(selects ? 1 : 0));
      const bool has_worked = row.shows.empty() ? StateOfAlice() != before : answer.contains(row.shows);
      EXPECT_EQ(has_worked, rights == row.needs) << answer;
      if (!row.shows.empty()) EXPECT_EQ(StateOfAlice(), before);
      Bob("UNSELECT");
    }
  }
}

TEST_F(Sharing, RightsOnOneMailboxTellNothingOfAnother) {
  Fill("Box");
  Fill("Private");
  Grant("lrswipkxtea");
  const std::string before = StateOfAlice();
  for (const std::string_view command :
       {"SELECT {}", "STATUS {} (MESSAGES)", "MYRIGHTS {}", "GETACL {}", "SETACL {} bob r", "LISTRIGHTS {} bob",
        "DELETE {}", "CREATE {}", "CREATE {}/a", "RENAME {} @/Box/a", "RENAME @/Box {}", "APPEND {} {{1+}}\r\na",
        "LIST \"\" {}", "GETMETADATA {} /shared/comment", "SETMETADATA {} (/shared/comment \"a\")", "COPY 1 {}",
        "MOVE 1 {}"}) {
    Bob("SELECT @/Box");
    const std::string of_hidden = Bob(fmt::format(fmt::runtime(command), "@/Private"));
    Bob("SELECT @/Box");
    EXPECT_EQ(of_hidden, Bob(fmt::format(fmt::runtime(command), "@/Missing"))) << command;
  }
  EXPECT_EQ(StateOfAlice(), before);
}

TEST_F(Sharing, ARenameNeedsBothRightsAndKeepsTheGrants) {
  Fill("Box/a");
  for (const auto& [on_parent, on_child] : {std::pair("lrswipxtea", "x"), std::pair("k", "lrswipktea")}) {
    Grant(on_parent);
    Grant(on_child, "Box/a");
    EXPECT_THAT(Bob("RENAME @/Box/a @/Box/b"), StartsWith("t NO [NOPERM]"));
  }
  Grant("lx", "Box/a");
  EXPECT_THAT(Bob("RENAME @/Box/a Mine"), StartsWith("t NO [CANNOT]"));
  EXPECT_THAT(Bob("RENAME @/Box/a @/Box/b"), StartsWith("t OK"));
  EXPECT_THAT(Bob("MYRIGHTS @/Box/b"), HasSubstr("Box/b\" lxd\r\n"));
  EXPECT_THAT(Bob("RENAME @/Box/b @/Box/new/b"), StartsWith("t OK"));
  EXPECT_THAT(Bob("MYRIGHTS @/Box/new"), HasSubstr("Box/new\" kc\r\n")) << "as its parent";
}

TEST_F(Sharing, AnnotationsAreTheOwnersAlone) {
  Fill("Box");
  Grant("lrswipkxtea");
  alice_.Do("SETMETADATA Box (/private/comment \"secret\")");
  EXPECT_THAT(Bob("GETMETADATA @/Box /private/comment"), HasSubstr("(/private/comment NIL)\r\nt OK"));
  EXPECT_THAT(Bob("SETMETADATA @/Box (/private/comment NIL)"), StartsWith("t NO [NOPERM]"));
}

TEST_F(Sharing, ANewMailboxInheritsGrantsButNotFromAnEarlierOneOfItsName) {
  Fill("Box");
  Grant("lr");
  Grant("+ws");
  Grant("-w");
  alice_.Do("CREATE Box/a/b");
  EXPECT_THAT(alice_.Do("GETACL Box/a/b"),
              StartsWith("* ACL Box/a/b alice@example.test lrswipkxteacd bob@example.test lrs\r\n"));
  alice_.Do("RENAME Box Old");
  alice_.Do("CREATE Box");
  EXPECT_THAT(Bob("MYRIGHTS @/Box"), StartsWith("t NO [NONEXISTENT]"));
  EXPECT_THAT(alice_.Do("SETACL Box bob z"), StartsWith("t BAD"));
  for (const char* const user : {"-anyone", "-bob", "nobody", "alice"}) {
    EXPECT_THAT(alice_.Do(fmt::format("SETACL Box {} r", user)), StartsWith("t NO")) << user;
  }
}

TEST_F(Sharing, ARightThatIsTakenAwayEndsAtOnce) {
  Fill("Box");
  Grant("lrw");
  Bob("SELECT @/Box");
  Grant("lr");
  EXPECT_THAT(Bob("STORE 1 +FLAGS (a)"), StartsWith("t NO [NOPERM]"));
  TestClient& idler = LogIn("bob@example.test");
  idler.Do(Expand("SELECT @/Box"));
  idler.Send("i IDLE\r\n");
  idler.ReadLineBeginning("+");
  Grant("l");
  EXPECT_THAT(idler.ReadToEnd(), HasSubstr("* BYE"));
  EXPECT_THAT(Bob("FETCH 1 UID"), AllOf(StartsWith("t NO"), Not(HasSubstr("UID 1"))));
}

TEST_F(Sharing, EachReaderHasASeenFlagAndAllOtherFlagsAreCommon) {
  AddUser("carol@example.test");
  TestClient& carol = LogIn("carol@example.test");
  Fill("Box");
  for (const char* const user : {"bob", "carol"}) Grant("lrsw", "Box", user);
  EXPECT_THAT(Bob("SELECT @/Box"), HasSubstr(R"([PERMANENTFLAGS (\Seen \Answered \Flagged \Draft \*)])"));
  Bob("STORE 1 +FLAGS (\\Seen \\Flagged)");
  EXPECT_THAT(Bob("STATUS @/Box (UNSEEN)"), HasSubstr("UNSEEN 1"));
  EXPECT_THAT(alice_.Do("SELECT Box"), Not(HasSubstr("Seen-")));
  EXPECT_THAT(carol.Do(Expand("SELECT @/Box")), AllOf(HasSubstr("[UNSEEN 1]"), Not(HasSubstr("Seen-"))));
  EXPECT_THAT(carol.Do("FETCH 1 FLAGS"), StartsWith(R"(* 1 FETCH (FLAGS (\Flagged)))"));
  carol.Do("STORE 1:2 FLAGS (\\Seen)");
  EXPECT_THAT(alice_.Do("SEARCH SEEN"), HasSubstr("* SEARCH\r\n"));
  EXPECT_THAT(alice_.Do("STORE 1:2 FLAGS (\\Answered)"), Not(HasSubstr("Seen")));
  Bob("NOOP");
  EXPECT_THAT(Bob("SEARCH SEEN ANSWERED"), HasSubstr("* SEARCH 1\r\n"));
  Bob("COPY 1:2 INBOX");
  Bob("SELECT INBOX");
  EXPECT_THAT(Bob("FETCH 1:2 FLAGS"),
              StartsWith("* 1 FETCH (FLAGS (\\Seen \\Answered \\Recent))\r\n* 2 FETCH (FLAGS (\\Answered \\Recent))"));
}

TEST_F(Sharing, AMessageThatIsAddedLosesTheFlagsThatItsUserMayNotSet) {
  Fill("Box");
  Grant("lri");
  bob_.Append("INBOX", "a", "(\\Deleted \\Flagged work) ");
  Bob("SELECT INBOX");
  EXPECT_THAT(Bob("COPY 1 @/Box"), HasSubstr("COPYUID"));
  EXPECT_THAT(Bob("APPEND @/Box (\\Deleted \\Seen work) {1+}\r\na"), HasSubstr("APPENDUID"));
  Bob("SELECT @/Box");
  EXPECT_THAT(Bob("FETCH 3:4 FLAGS"), StartsWith("* 3 FETCH (FLAGS ())\r\n* 4 FETCH (FLAGS ())"));
}

TEST_F(Sharing, MailThatIsAddedCountsForTheOwnersQuotaAndComesWholeOrNotAtAll) {
  Fill("Box");
  Grant("lri");
  bed_.node().Do(bed_.node().store().SetQuota(std::string(kTestAddress), {.bytes = {}, .mails = 3}));
  Bob("APPEND INBOX {1+}\r\na {1+}\r\nb");
  Bob("SELECT INBOX");
  const std::string before = StateOfAlice();
  EXPECT_THAT(Bob("MOVE 1:2 @/Box"), HasSubstr("t NO [OVERQUOTA]"));
  EXPECT_EQ(StateOfAlice(), before);
  EXPECT_THAT(store::MailsOfInbox(bed_.node(), bob_account_), testing::ElementsAre("a", "b"));
}

TEST_F(Sharing, ARightThatEndsDuringAnAppendIsNotReportedAsAFullQuota) {
  Fill("Box");
  Grant("lri");
  bob_.Send(Expand("x APPEND @/Box {1}\r\n"));
  ASSERT_THAT(bob_.ReadLineBeginning("+"), StartsWith("+"));
  Grant("lr");
  bob_.Send("a\r\n");
  EXPECT_THAT(bob_.ReadLineBeginning("x "), StartsWith("x NO [NOPERM]"));
}

TEST(MultiAppend, AddsAllMessagesOrNone) {
  TestBed bed({.settings = {.message_bytes_max = 10, .plaintext_auth_on_loopback = true}});
  TestClient& client = bed.ConnectAndSelect();
  for (const std::string_view rest :
       {"{11+}\r\n12345678901 {1+}\r\nc", "{11}", "{0+}\r\n", "(\\Wrong) {1+}\r\nb", "x"}) {
    EXPECT_THAT(client.Do(fmt::format("APPEND INBOX {{1+}}\r\na {}", rest)),
                AllOf(StartsWith("t "), Not(HasSubstr("OK"))))
        << rest;
  }
  client.Send("m APPEND INBOX (one) {1+}\r\na (\\Deleted) \"17-Jul-1996 02:44:25 +0000\" {1}\r\n");
  client.ReadLineBeginning("+");
  EXPECT_THAT(store::MailsOfInbox(bed.node(), bed.account()), testing::IsEmpty());
  client.Send("b\r\n");
  EXPECT_THAT(client.ReadLineBeginning("m "), AllOf(HasSubstr("* 2 EXISTS"), HasSubstr(" 1:2] APPEND")));
  EXPECT_THAT(client.Do("FETCH 1:2 (FLAGS INTERNALDATE)"),
              AllOf(HasSubstr("one"), HasSubstr("\\Deleted \\Recent) INTERNALDATE \"17-Jul-1996")));
}

}  // namespace
}  // namespace imap
