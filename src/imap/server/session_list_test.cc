// LIST-STATUS, XLIST and CREATE-SPECIAL-USE, over the real store.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "imap/server/testing.h"

namespace imap {
namespace {

using ::testing::HasSubstr;
using ::testing::StartsWith;

TEST(SessionList, HasTheStatusOfEachMailboxThatCanBeSelected) {
  TestBed bed;
  TestClient& client = bed.ConnectAndSelect();
  client.Do("SUBSCRIBE Gone");
  client.Do("SUBSCRIBE INBOX");
  client.Append("INBOX", kSimple);
  EXPECT_EQ(client.Do(R"(LIST (SUBSCRIBED) "" * RETURN (STATUS (MESSAGES UNSEEN APPENDLIMIT) CHILDREN))"),
            "* LIST (\\NonExistent \\HasNoChildren \\Subscribed) \"/\" Gone\r\n"
            "* LIST (\\HasNoChildren \\Subscribed) \"/\" INBOX\r\n"
            "* STATUS INBOX (MESSAGES 1 UNSEEN 1 APPENDLIMIT 52428800)\r\nt OK LIST completed\r\n");
  EXPECT_THAT(client.Do(R"(LIST (STATUS (MESSAGES)) "" *)"), StartsWith("t BAD"));
}

TEST(SessionList, XlistNamesTheInboxAndTheSpamFolder) {
  TestBed bed({.special_mailboxes = true});
  const std::string list = bed.ConnectAndSelect().Do(R"(XLIST "" *)");
  EXPECT_THAT(list, HasSubstr(R"(* XLIST (\HasNoChildren \Inbox) "/" INBOX)"));
  EXPECT_THAT(list, HasSubstr(R"(* XLIST (\HasNoChildren \Junk \Spam) "/" Junk)"));
  EXPECT_THAT(list, HasSubstr(R"(* XLIST (\HasNoChildren \Sent) "/" Sent)"));
}

TEST(SessionList, AMailboxIsCreatedForAUseThatNoOtherHas) {
  TestBed bed({.special_mailboxes = true});
  TestClient& client = bed.ConnectAndSelect();
  EXPECT_THAT(client.Do(R"(CREATE Sent (USE (\Sent)))"), StartsWith("t NO [ALREADYEXISTS]"));
  client.Do("DELETE Archive");
  for (const std::string_view uses : {R"(\Sent)", R"(\All)", R"(\Archive \Sent)"}) {
    EXPECT_THAT(client.Do(fmt::format("CREATE Ablage (USE ({}))", uses)), StartsWith("t NO [USEATTR]")) << uses;
  }
  EXPECT_THAT(client.Do(R"(CREATE Ablage (USE (\archive)))"), StartsWith("t OK"));
  EXPECT_THAT(client.Do(R"(LIST "" Ablage)"), StartsWith(R"(* LIST (\HasNoChildren \Archive) "/" Ablage)"));
  EXPECT_THAT(client.Do("CREATE Plain (USE ())"), StartsWith("t OK"));
  EXPECT_THAT(client.Do("CREATE Other (COLOR red)"), StartsWith("t BAD"));
}

}  // namespace
}  // namespace imap
