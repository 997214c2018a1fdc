// IMAP4rev2 and the extensions that it includes or goes with: UTF8=ACCEPT, BINARY, SEARCHRES and PARTIAL.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "base/base64.h"
#include "imap/server/testing.h"

namespace imap {
namespace {

using ::testing::ContainsRegex;
using ::testing::HasSubstr;
using ::testing::Not;
using ::testing::StartsWith;

TEST(SessionRev2, HasNoRecentAndAnswersSearchWithEsearch) {
  TestBed bed;
  TestClient& client = bed.Connect();
  client.LogIn();
  client.Append("INBOX", kSimple);
  EXPECT_THAT(client.Do("ENABLE imap4rev2"), StartsWith("* ENABLED IMAP4rev2\r\n"));
  std::string answers = client.Do("SELECT INBOX");
  EXPECT_THAT(answers, HasSubstr("* LIST () \"/\" INBOX\r\n"));
  answers += client.Append("INBOX", kSimple);
  answers += client.Do("FETCH 1:2 FLAGS");
  EXPECT_THAT(answers, Not(ContainsRegex("RECENT|Recent|UNSEEN")));
  EXPECT_THAT(client.Do("SEARCH SMALLER 5000000000"), HasSubstr(") ALL 1:2\r\n"));
  EXPECT_THAT(bed.ConnectAndSelect().Do("SEARCH RECENT"), StartsWith("* SEARCH 1 2\r\n"));
  client.Append("INBOX", "Content-Type: message/global\r\n\r\nSubject: inner\r\n\r\nx\r\n");
  EXPECT_THAT(client.Do("FETCH 3 BODY"), HasSubstr(R"("global" NIL NIL NIL "7bit" 21 (NIL "inner")"));
}

TEST(SessionUtf8, NamesAreUtf8ForTheClientThatAsks) {
  TestBed bed;
  TestClient& client = bed.Connect();
  client.LogIn();
  client.Do("ENABLE UTF8=ACCEPT");
  EXPECT_THAT(client.Do("CREATE \"Bücher & Co\""), StartsWith("t OK"));
  EXPECT_THAT(client.Do("CREATE \"\xff\""), StartsWith("t NO"));
  client.Do("SUBSCRIBE \"Bücher & Co\"");
  EXPECT_THAT(client.Do(fmt::format("APPEND \"Bücher & Co\" UTF8 (~{{{}+}}\r\n{})", kSimple.size(), kSimple)),
              StartsWith("t OK"));
  EXPECT_THAT(client.Do("APPEND INBOX UTF8 (~{1+}\r\nx"), StartsWith("t BAD"));
  EXPECT_THAT(client.Do("LIST \"\" \"Bü*\" RETURN (STATUS (MESSAGES))"),
              HasSubstr("\"Bücher & Co\"\r\n* STATUS \"Bücher & Co\" (MESSAGES 1)"));
  for (const std::string_view command : {"LSUB \"\" *", "GETQUOTAROOT \"Bücher & Co\""}) {
    EXPECT_THAT(client.Do(command), HasSubstr("\"Bücher & Co\"")) << command;
  }
  EXPECT_THAT(bed.ConnectAndSelect().Do("LIST \"\" B*"), HasSubstr("\"B&APw-cher &- Co\""));
}

TEST(SessionBinary, DecodesAPartWholeAndInPieces) {
  std::string bytes(400'000, '\0');
  for (std::size_t i = 0; i < bytes.size(); ++i) bytes[i] = static_cast<char>(i % 251);
  std::string message =
      "Content-Type: multipart/mixed; boundary=b\r\n\r\n--b\r\n"
      "Content-Transfer-Encoding: quoted-printable\r\n\r\na=3D=\r\nb\r\n--b\r\n"
      "Content-Transfer-Encoding: x-uuencode\r\n\r\nx\r\n--b\r\nContent-Transfer-Encoding: base64\r\n\r\n";
  for (std::size_t at = 0; at < bytes.size(); at += 57) message += base::EncodeBase64(bytes.substr(at, 57)) + "\r\n";
  TestBed bed;
  TestClient& client = bed.ConnectAndSelect();
  client.Append("INBOX", message + "--b--\r\n");
  EXPECT_THAT(client.Do("FETCH 1 (BINARY.PEEK[1] BINARY.SIZE[3] BINARY.PEEK[4] FLAGS)"),
              StartsWith("* 1 FETCH (BINARY[1] {3}\r\na=b BINARY.SIZE[3] 400000 BINARY[4] NIL FLAGS (\\Recent))"));
  EXPECT_THAT(client.Do("FETCH 1 (BINARY.PEEK[3] BINARY.PEEK[2])"), StartsWith("t NO [UNKNOWN-CTE]"));
  for (const std::size_t offset : {0u, 70'000u, 140'000u, 100u, 390'000u}) {
    const std::string piece = bytes.substr(offset, 70'000);
    EXPECT_TRUE(client.Do(fmt::format("FETCH 1 BINARY.PEEK[3]<{}.70000>", offset))
                    .starts_with(fmt::format("* 1 FETCH (BINARY[3]<{}> ~{{{}}}\r\n{})", offset, piece.size(), piece)))
        << offset;
  }
  EXPECT_THAT(client.Do("FETCH 1 BINARY.PEEK[3]<500000.1>"), StartsWith("* 1 FETCH (BINARY[3]<500000> {0}\r\n)"));
  EXPECT_TRUE(
      client.Do("FETCH 1 BINARY[3]").starts_with("* 1 FETCH (BINARY[3] ~{400000}\r\n" + bytes + " FLAGS (\\Seen"));
}

TEST(SessionBinary, AppendsOnlyWhatItCanStoreUnchanged) {
  TestBed bed;
  TestClient& client = bed.ConnectAndSelect();
  EXPECT_THAT(client.Append("INBOX", std::string_view("\r\na\0b", 5), "~"), StartsWith("t NO [UNKNOWN-CTE]"));
  EXPECT_THAT(client.Append("INBOX", "\r\na\nb", "~"), StartsWith("t NO [UNKNOWN-CTE]"));
  EXPECT_THAT(client.Append("INBOX", kSimple, "~"), HasSubstr("* 1 EXISTS"));
  EXPECT_THAT(client.Do("FETCH 1 PREVIEW"), StartsWith("* 1 FETCH (PREVIEW \"Hello Alice\")"));
}

TEST(SessionSearchResult, IsSavedForLaterCommandsAndFollowsExpunges) {
  TestBed bed;
  TestClient& client = bed.ConnectAndSelect();
  for (int i = 0; i < 6; ++i) client.Append("INBOX", kSimple);
  const auto saved = [&client] { return client.Do("UID SEARCH $"); };
  EXPECT_EQ(client.Do("SEARCH RETURN (SAVE) 2:3,5"), "t OK SEARCH completed\r\n");
  client.Do(R"(STORE 1:2 +FLAGS.SILENT (\Deleted))");
  client.Do("EXPUNGE");
  EXPECT_THAT(client.Do("FETCH $ UID"), StartsWith("* 1 FETCH (UID 3)\r\n* 3 FETCH (UID 5)\r\nt OK"));
  client.Do("SEARCH RETURN (SAVE MAX) NOT UID $");
  EXPECT_THAT(saved(), StartsWith("* SEARCH 6\r\n"));
  EXPECT_THAT(client.Do("UID SEARCH RETURN (SAVE MIN PARTIAL -1:-2) ALL"),
              HasSubstr("UID MIN 3 PARTIAL (-1:-2 5:6)\r\n"));
  EXPECT_THAT(saved(), StartsWith("* SEARCH 3 5 6\r\n"));
  client.Do("SEARCH RETURN (SAVE) CHARSET KLINGON ALL");
  EXPECT_THAT(saved(), StartsWith("* SEARCH\r\n"));
  client.Do(R"(STORE 1 +FLAGS.SILENT (\Deleted))");
  EXPECT_EQ(client.Do("UID EXPUNGE $"), "t OK EXPUNGE completed\r\n");
}

TEST(SessionSearchResult, IsReturnedInPages) {
  TestBed bed;
  TestClient& client = bed.ConnectAndSelect();
  for (int i = 0; i < 4; ++i) client.Append("INBOX", kSimple);
  EXPECT_THAT(client.Do("SEARCH RETURN (PARTIAL 9:2 COUNT) NOT 3"), HasSubstr(") PARTIAL (9:2 2,4) COUNT 3\r\n"));
  EXPECT_THAT(client.Do("SEARCH RETURN (PARTIAL -5:-9) ALL"), HasSubstr(") PARTIAL (-5:-9 NIL)\r\n"));
  EXPECT_THAT(client.Do("SEARCH RETURN (PARTIAL 1:2 ALL) ALL"), StartsWith("t BAD"));
  EXPECT_THAT(client.Do("UID FETCH 1:3 UID (PARTIAL -1:-2)"),
              StartsWith("* 2 FETCH (UID 2)\r\n* 3 FETCH (UID 3)\r\nt OK"));
}

}  // namespace
}  // namespace imap
