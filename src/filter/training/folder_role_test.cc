#include "filter/training/folder_role.h"

#include <utility>
#include <vector>

#include <gtest/gtest.h>

namespace filter {
namespace {

using store::SpecialUse;

TEST(FolderRole, FollowsFromTheUsualNamesInAnyCaseAndLanguage) {
  const std::pair<FolderRole, std::vector<std::string_view>> rows[] = {
      {FolderRole::kJunk,
       {"Junk", "SPAM", "Junk E-mail", "Junk-E-Mail", "INBOX/Spam", "[Gmail]/Spam", "Courrier indésirable", "СПАМ",
        "迷惑メール", "Junk (work)"}},
      {FolderRole::kNearJunk, {"Junk/Checked", "INBOX/Spam/Not spam", "Projects/Spam", "Projects/Spam/2026"}},
      {FolderRole::kTrash,
       {"Trash", "Deleted Messages", "deleted items", "Deleted Messages (work)", "[Gmail]/Bin", "Papierkorb",
        "GELÖSCHTE ELEMENTE", "Корзина", "Trash/Junk", "Trash/2026", "Old server/Trash"}},
      {FolderRole::kOutgoing, {"Sent Items", "Sent/2026", "Entwürfe", "Outbox"}},
      {FolderRole::kOrdinary, {"INBOX", "INBOX/Work", "Archives/2026", "Not spam", "Junkers", "(work)", "", "a//b"}},
  };
  for (const auto& [role, names] : rows) {
    for (const std::string_view name : names) EXPECT_EQ(RoleOf(name, SpecialUse::kNone), role) << name;
  }
}

TEST(FolderRole, FollowsFromTheSpecialUseOfTheFolderOrOfAParent) {
  const std::vector<store::Mailbox> all = {{.name = "Nasty", .use = SpecialUse::kJunk},
                                           {.name = "Gone", .use = SpecialUse::kTrash},
                                           {.name = "Gone/Nasty", .use = SpecialUse::kArchive}};
  EXPECT_EQ(RoleOf(all[0], all), FolderRole::kJunk);
  EXPECT_EQ(RoleOf(all[2], all), FolderRole::kOrdinary);
  EXPECT_EQ(RoleOf({.name = "Nasty/Checked"}, all), FolderRole::kNearJunk);
  EXPECT_EQ(RoleOf({.name = "Gone/a/b"}, all), FolderRole::kTrash);
  EXPECT_EQ(RoleOf({.name = "Gone fishing"}, all), FolderRole::kOrdinary);
  EXPECT_EQ(RoleOf({.name = "Spam"}, all), FolderRole::kJunk);
}

}  // namespace
}  // namespace filter
