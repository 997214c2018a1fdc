// UndeletePlan: what has to go where to bring deleted mail back. Pure. docs/design/storage.md, "Undelete"
#pragma once

#include <compare>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/clock.h"
#include "store/deleted/deleted_item.h"

namespace retention {

// A folder as it was. If it still exists it may have another name by now; else it is made again under this one.
struct FolderRef {
  store::MailboxId id;
  std::string name;
  friend auto operator<=>(const FolderRef&, const FolderRef&) = default;
};

// The numbers of the deleted items that go to one folder, ascending.
struct Restores {
  std::vector<std::uint32_t> messages{};
  std::vector<std::uint32_t> folders{};  // The folder itself, as often as it was deleted.

  void Add(const store::DeletedItem& item) { (IsMessage(item.kind) ? messages : folders).push_back(item.number); }
  friend bool operator==(const Restores&, const Restores&) = default;
};

struct UndeletePlan {
  std::map<FolderRef, Restores> restores;
  // The UIDs of messages that were moved, ascending, by the folder that they went to last and the one they go back to.
  // They may be gone, or may have arrived later than `arrived_before`, and stay as they are then.
  std::map<std::pair<store::MailboxId, FolderRef>, std::vector<std::uint32_t>> moves{};
  base::WallTime arrived_before = base::WallTime::max();
};

// In the order of their numbers.
using DeletedItems = std::deque<store::DeletedItem>;

// The messages go back to their folders, or all into one.
UndeletePlan PlanMessages(const DeletedItems& items, const std::optional<std::string>& into);

struct FolderChoice {
  std::string name;
  bool with_expunged = false;         // Also messages that left the folders before these were deleted, if they were.
  std::optional<std::string> into{};  // Another name for the folder.
};
// A folder and those below it. `items` are theirs.
UndeletePlan PlanFolder(const DeletedItems& items, const FolderChoice& choice);

// Each message that the account had at `time` goes back to the folder that it was in then. Mail that came later is left
// where it is. `items` are all since that time, with moves and copies.
UndeletePlan PlanPointInTime(const DeletedItems& items, base::WallTime time);

}  // namespace retention
