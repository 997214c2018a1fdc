#include "imap/server/metadata_commands.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "gateway/account_records_testing.h"
#include "imap/server/testing.h"
#include "mailboxes/mailbox_metadata.h"

namespace imap {
namespace {

using ::testing::StartsWith;

TEST(Metadata, MatchesItsGoldenSample) {
  EXPECT_TRUE(gateway::MatchesGoldenSample(mailboxes::MailboxMetadata{.entries = {{"/private/comment", "Bills"}}}));
}

TEST(Metadata, IsReadByNameDepthAndSize) {
  TestBed bed({.special_mailboxes = true});
  TestClient& client = bed.ConnectAndSelect();
  client.Do(R"(SETMETADATA Sent (/shared/a "1" /shared/a/b "22" /shared/a/b/c "333" /shared/ab "4"))");
  client.Do(R"(SETMETADATA "" (/private/comment "mine"))");
  const std::pair<std::string_view, std::string_view> rows[] = {
      {"Sent (/shared/A /shared/none)", R"(* METADATA Sent (/shared/a "1" /shared/none NIL))"},
      {"(DEPTH 1) Sent /shared/a", R"(* METADATA Sent (/shared/a "1" /shared/a/b "22"))"},
      {"Sent (DEPTH infinity MAXSIZE 1) /shared",
       "* METADATA Sent (/shared/a \"1\" /shared/ab \"4\")\r\nt OK [METADATA LONGENTRIES 3]"},
      {"Sent /private/specialuse", R"(* METADATA Sent (/private/specialuse "\\Sent"))"},
      {"\"\" /private/comment", R"(* METADATA "" (/private/comment "mine"))"},
      {"(DEPTH infinity) INBOX (/private /shared)", "t OK"},
      {"Missing /private/comment", "t NO [NONEXISTENT]"},
  };
  for (const auto& [arguments, answer] : rows) {
    EXPECT_THAT(client.Do(fmt::format("GETMETADATA {}", arguments)), StartsWith(std::string(answer)));
  }
}

TEST(Metadata, FollowsARenameAndGoesWithItsMailbox) {
  TestBed bed;
  TestClient& client = bed.ConnectAndSelect();
  for (const std::string_view command : {"CREATE a", R"(SETMETADATA a (/private/x "1"))", "RENAME a b", "CREATE a"})
    client.Do(command);
  EXPECT_THAT(client.Do("GETMETADATA a /private/x"), StartsWith("* METADATA a (/private/x NIL)"));
  EXPECT_THAT(client.Do("GETMETADATA b /private/x"), StartsWith(R"(* METADATA b (/private/x "1"))"));
  client.Do("DELETE b");
  EXPECT_TRUE(bed.node().Do(bed.node().store().ListValues(bed.account(), "")).values.empty());
}

TEST(Metadata, ACommandPastALimitSetsNothing) {
  TestBed bed;
  TestClient& client = bed.ConnectAndSelect();
  const std::string large(30'000, 'x');
  const auto set = [&client](const std::string& name, const std::string& value) {
    return client.Do(
        fmt::format("SETMETADATA INBOX ({} {{{}+}}\r\n{} /private/last \"{}\")", name, value.size(), value, name));
  };
  for (const char* const name : {"/private/a", "/private/b", "/private/c"})
    EXPECT_THAT(set(name, large), StartsWith("t OK"));
  EXPECT_THAT(set("/private/d", large), StartsWith("t NO [METADATA TOOMANY]"));
  EXPECT_THAT(set("/private/a", large + large), StartsWith("t NO [METADATA MAXSIZE 32768]"));
  EXPECT_THAT(set("/private/specialuse", "x"), StartsWith("t NO [USEATTR]"));
  EXPECT_THAT(client.Do(R"(SETMETADATA "" (/shared/comment "x"))"), StartsWith("t NO [NOPERM]"));
  EXPECT_THAT(client.Do("GETMETADATA INBOX /private/last"),
              StartsWith(R"(* METADATA INBOX (/private/last "/private/c"))"));
}

}  // namespace
}  // namespace imap
