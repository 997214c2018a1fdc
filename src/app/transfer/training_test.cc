#include "app/transfer/training.h"

#include <gtest/gtest.h>

namespace app {
namespace {

// "G1 S2": kind and UID.
std::string KindsAndUids(const std::vector<ImportLessons::Lesson>& lessons) {
  std::string text;
  for (const ImportLessons::Lesson& lesson : lessons) {
    text += (text.empty() ? "" : " ") + std::string(lesson.is_spam ? "S" : "G") + std::to_string(lesson.uid);
  }
  return text;
}

TEST(ImportLessons, AreJunkAndReadMailButNeverTrashSentOrDrafts) {
  const struct {
    std::string folder;
    std::vector<std::string> flags;
    std::string_view expected;
  } rows[] = {{"INBOX", {"\\Seen"}, "G1"},
              {"Work/2026", {"\\Seen"}, "G1"},
              {"INBOX", {}, ""},
              {"INBOX", {"\\Seen", "\\Deleted"}, ""},
              {"INBOX", {"\\Seen", "$Junk"}, ""},
              {"Junk", {}, "S1"},
              {"INBOX/Spam", {"\\Seen"}, "S1"},
              {"Nasty", {}, "S1"},
              {"Nasty/Checked", {"\\Seen"}, ""},
              {"Junk", {"NonJunk"}, ""},
              {"Junk", {"\\Deleted"}, ""},
              {"Deleted Items", {"\\Seen"}, ""},
              {"Trash/Junk", {"\\Seen"}, ""},
              {"Sent", {"\\Seen"}, ""},
              {"Drafts", {"\\Seen"}, ""}};
  for (const auto& row : rows) {
    ImportLessons lessons({}, {{.mailbox = "Nasty", .use = "\\junk"}});
    lessons.BeginFolder(row.folder, "7");
    lessons.Add({.flags = row.flags}, 1);
    EXPECT_EQ(KindsAndUids(lessons.Choose({})), row.expected) << row.folder << testing::PrintToString(row.flags);
  }
}

TEST(ImportLessons, AreTheNewestMailsAndFewerTheMoreTheFilterKnows) {
  ImportLessons lessons({}, {});
  for (const char* const folder : {"INBOX", "Junk"}) {
    lessons.BeginFolder(folder, "7");
    for (std::uint32_t uid = 1; uid <= 2000; ++uid) lessons.Add({.flags = {"\\Seen"}, .date_us = 5000 - uid}, uid);
  }
  EXPECT_EQ(lessons.Choose({}).size(), 1000);
  EXPECT_EQ(lessons.Choose({}).front().uid, 500);
  EXPECT_EQ(KindsAndUids(lessons.Choose({.spam = 1'250'000, .good = 625'000})), "G4 S2 G3 G2 S1 G1");
}

}  // namespace
}  // namespace app
