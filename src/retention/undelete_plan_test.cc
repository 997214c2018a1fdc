#include "retention/undelete_plan.h"

#include <gtest/gtest.h>

namespace retention {
namespace {

using store::DeletedItem;
using store::DeletedKind;
using ByFolder = decltype(UndeletePlan::restores);

const FolderRef kInbox{store::MailboxId(1), "INBOX"};
const FolderRef kTrash{store::MailboxId(2), "Trash"};
const FolderRef kWork{store::MailboxId(3), "Work"};
const FolderRef kWorkBelow{store::MailboxId(4), "Work/2026"};

DeletedItem Item(std::uint32_t number, DeletedKind kind, const FolderRef& folder, std::uint32_t uid = 0) {
  return {
      .number = number, .kind = kind, .deleted_at = {}, .mailbox = folder.id, .mailbox_name = folder.name, .uid = uid};
}

DeletedItem Move(const FolderRef& from, std::vector<std::uint32_t> uids, const FolderRef& to, std::uint32_t first_uid) {
  DeletedItem move = Item(0, DeletedKind::kMove, from, first_uid);
  move.moved_uids = std::move(uids);
  move.moved_to = to.id;
  return move;
}

TEST(UndeletePlan, AFolderComesWithThoseBelowItAndWithoutWhatWasExpungedBefore) {
  const DeletedItems items{Item(1, DeletedKind::kExpunged, kWork), Item(2, DeletedKind::kMailbox, kWorkBelow),
                           Item(3, DeletedKind::kMailbox, kWork), Item(4, DeletedKind::kWithMailbox, kWork)};
  EXPECT_EQ(PlanFolder(items, {.name = "Work"}).restores, (ByFolder{{kWork, {{4}, {3}}}, {kWorkBelow, {{}, {2}}}}));
  EXPECT_EQ(PlanFolder(items, {.name = "Work", .with_expunged = true, .into = "Old"}).restores,
            (ByFolder{{{{}, "Old"}, {{1, 4}, {3}}}, {{{}, "Old/2026"}, {{}, {2}}}}));
}

TEST(UndeletePlan, APointInTimeFollowsEachMessageBackThroughItsMoves) {
  DeletedItem newer = Item(9, DeletedKind::kExpunged, kInbox, 8);
  newer.internal_date = base::WallTimeOf(100);
  const DeletedItems items{Move(kInbox, {5, 7}, kWork, 1), Move(kWork, {1, 2}, kTrash, 10),
                           Item(3, DeletedKind::kExpunged, kTrash, 10), Item(4, DeletedKind::kExpunged, kTrash, 9),
                           newer};
  const UndeletePlan plan = PlanPointInTime(items, base::WallTimeOf(50));
  EXPECT_EQ(plan.restores, (ByFolder{{kInbox, {.messages = {3}}}, {kTrash, {.messages = {4}}}}));
  EXPECT_EQ(plan.moves, (decltype(plan.moves){{{kTrash.id, kInbox}, {11}}}));
}

}  // namespace
}  // namespace retention
