#include "store/deleted/replaced_drafts.h"

#include <algorithm>
#include <chrono>
#include <string_view>

#include "store/special_use.h"

namespace store {
namespace {

constexpr std::chrono::minutes kSaveTakesAtMost{1};
// More drafts than a user has open at a time.
constexpr std::size_t kOpenDraftsMax = 32;

}  // namespace

bool IsDeletedDraft(const DeletedItem& item) {
  if (item.kind != DeletedKind::kExpunged) return false;
  const std::string_view name = item.mailbox_name;
  return (item.flags.system & Flags::kDraft) != 0 ||
         UseOfUsualName(name.substr(name.rfind('/') + 1)) == SpecialUse::kDrafts;
}

bool ReplacedDrafts::IsReplaced(const DeletedItem& item) {
  if (!IsDeletedDraft(item)) return false;
  const auto successor = std::ranges::find_if(successors_, [&item](const Version& next) {
    return next.mailbox == item.mailbox && next.uid > item.uid && next.deleted_at > item.deleted_at &&
           next.saved_at >= item.deleted_at - kSaveTakesAtMost && next.saved_at <= item.deleted_at + kSaveTakesAtMost;
  });
  const bool is_replaced = successor != successors_.end();
  if (is_replaced) successors_.erase(successor);
  successors_.push_front({item.mailbox, item.uid, item.internal_date, item.deleted_at});
  if (successors_.size() > kOpenDraftsMax) successors_.pop_back();
  return is_replaced;
}

}  // namespace store
