// What users do with their mail reaches who learns from it.

#include <string>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "imap/server/testing.h"

namespace imap {
namespace {

class HeardLabels final : public filter::Labels {
 public:
  void Add(filter::LabelledMails mails) override {
    EXPECT_EQ(mails.account, kTestAddress);
    const char* const kNames[] = {"spam", "good", "not spam", "read"};
    text_ += fmt::format("{} {};", kNames[static_cast<int>(mails.label)], fmt::join(mails.uids, ","));
  }
  // Since the last call.
  std::string Take() { return std::exchange(text_, {}); }

 private:
  std::string text_;
};

TEST(Session, TellsWhatUsersSayOfTheirMail) {
  HeardLabels heard;
  TestBed bed({.special_mailboxes = true, .labels = &heard});
  TestClient& client = bed.Connect();
  client.LogIn();
  for (int i = 0; i < 3; ++i) client.Append("INBOX", kSimple);
  EXPECT_EQ(heard.Take(), "");
  client.Append("Junk", kSimple);
  EXPECT_EQ(heard.Take(), "spam 1;");
  client.Append("INBOX", kSimple, "(\\Answered) ");
  EXPECT_EQ(heard.Take(), "good 4;");

  client.Do("SELECT INBOX");
  const struct {
    std::string_view command;
    std::string_view expected;
  } rows[] = {{"UID STORE 1:2 +FLAGS ($Junk)", "spam 1,2;"},
              {"UID STORE 1:2 -FLAGS ($Junk)", ""},
              {"UID STORE 1 +FLAGS (\\Seen)", "read 1;"},
              {"UID FETCH 3:4 BODY.PEEK[]", ""},
              {"UID FETCH 3 BODY[]", "read 3;"},
              {"UID STORE 3:4 +FLAGS (\\Seen)", "read 4;"},
              {"UID STORE 2 +FLAGS.SILENT (NonJunk)", "not spam 2;"},
              {"UID STORE 3 +FLAGS (\\Answered)", "good 3;"},
              {"UID MOVE 1:2 Junk", "spam 2,3;"},
              {"UID COPY 3 Archive", "read 1;"},
              {"SELECT Junk", ""},
              {"UID FETCH 1 BODY[]", ""},
              {"UID COPY 2 INBOX", "good 5;"},
              {"UID MOVE 3 Trash", ""},
              {"UID MOVE 1:2 INBOX", "good 6,7;"}};
  for (const auto& row : rows) {
    const std::string answer = client.Do(row.command);
    EXPECT_THAT(answer, testing::HasSubstr("t OK")) << row.command;
    EXPECT_EQ(heard.Take(), row.expected) << row.command;
  }
}

TEST(Session, SpamThatIsDeletedOrFiledIsNotCalledGood) {
  HeardLabels heard;
  TestBed bed({.special_mailboxes = true, .labels = &heard});
  TestClient& client = bed.Connect();
  client.LogIn();
  client.Append("INBOX", kSimple);
  client.Do("RENAME Trash Gone");
  client.Do("CREATE Spam");
  client.Do("SELECT INBOX");
  client.Do("COPY 1 Spam");
  EXPECT_EQ(heard.Take(), "spam 1;");
  client.Do("SELECT Spam");
  const std::pair<std::string_view, std::string_view> rows[] = {
      {"Deleted Messages", ""}, {"Deleted Items", ""}, {"Papierkorb", ""},        {"Junk/Checked", ""},
      {"Junk E-mail", ""},      {"Gone/Old", ""},      {"Work/Offers", "good 1;"}};
  for (const auto& [folder, expected] : rows) {
    client.Do(fmt::format("CREATE \"{}\"", folder));
    EXPECT_THAT(client.Do(fmt::format("COPY 1 \"{}\"", folder)), testing::HasSubstr("t OK")) << folder;
    EXPECT_EQ(heard.Take(), expected) << folder;
  }
}

}  // namespace
}  // namespace imap
