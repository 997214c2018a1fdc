#include "retention/undelete_plan.h"

#include <algorithm>

namespace retention {
namespace {

using store::DeletedItem;
using store::DeletedKind;

FolderRef FolderOf(const DeletedItem& item) {
  return {item.mailbox, item.mailbox_name};
}

// Follows messages through their moves. Borrows the items.
class Origins {
 public:
  void Move(const DeletedItem& move) {
    for (std::uint32_t i = 0; i < move.moved_uids.size(); ++i) {
      const DeletedItem* const first = move.kind == DeletedKind::kCopy ? nullptr : Take(move, move.moved_uids[i]);
      first_moves_[{move.moved_to, move.uid + i}] = first;
    }
  }
  // The item whose folder held the message at the beginning; null for a copy that was made later. The message
  // leaves the folder of `item`.
  const DeletedItem* Take(const DeletedItem& item, std::uint32_t uid) {
    const auto moved = first_moves_.extract({item.mailbox, uid});
    return moved.empty() ? &item : moved.mapped();
  }
  // Of the messages that were moved and not deleted since, by their folder and UID now.
  const auto& left() const { return first_moves_; }

 private:
  std::map<std::pair<store::MailboxId, std::uint32_t>, const DeletedItem*> first_moves_;
};

}  // namespace

UndeletePlan PlanMessages(const DeletedItems& items, const std::optional<std::string>& into) {
  UndeletePlan plan;
  for (const DeletedItem& item : items) {
    plan.restores[into.has_value() ? FolderRef{{}, *into} : FolderOf(item)].Add(item);
  }
  return plan;
}

UndeletePlan PlanFolder(const DeletedItems& items, const FolderChoice& choice) {
  UndeletePlan plan;
  for (const DeletedItem& item : items) {
    const bool is_of_deleted_folder = item.kind == DeletedKind::kMailbox || item.kind == DeletedKind::kWithMailbox;
    if (!is_of_deleted_folder && !(choice.with_expunged && IsMessage(item.kind))) continue;
    const FolderRef folder = choice.into.has_value()
                                 ? FolderRef{{}, *choice.into + item.mailbox_name.substr(choice.name.size())}
                                 : FolderOf(item);
    plan.restores[folder].Add(item);
  }
  return plan;
}

UndeletePlan PlanPointInTime(const DeletedItems& items, base::WallTime time) {
  UndeletePlan plan{.restores = {}, .arrived_before = time};
  Origins origins;
  for (const DeletedItem& item : items) {
    if (item.kind == DeletedKind::kMove || item.kind == DeletedKind::kCopy) {
      origins.Move(item);
    } else if (item.kind == DeletedKind::kMailbox) {
      plan.restores[FolderOf(item)].Add(item);
    } else if (const DeletedItem* const first = origins.Take(item, item.uid);
               first != nullptr && item.internal_date < time) {
      plan.restores[FolderOf(*first)].Add(item);
    }
  }
  for (const auto& [now, first] : origins.left()) {
    if (first != nullptr) plan.moves[{now.first, FolderOf(*first)}].push_back(now.second);
  }
  return plan;
}

}  // namespace retention
