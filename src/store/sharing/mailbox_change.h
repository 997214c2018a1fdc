// MailboxChange: the creation, update or deletion of one mailbox, which takes effect as a whole or not at all.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <tuple>

#include "base/fields.h"
#include "base/result.h"
#include "store/types.h"

namespace store {

struct MailboxChange {
  // In the log and between nodes: never renumber.
  enum class Action : std::uint8_t {
    kCreate,
    kUpdate,
    kDestroy,
    kDestroyWithMail,
    // As MailStore::CreateMailbox(), or with `use` as CreateSpecialMailbox(), for a rule or a delivery. The name may be
    // one that a hidden mailbox has left, so AccessList::ApplyKeptExclusions() is applied. Needs cluster version 7.
    kCreateRestricted,
  };
  friend constexpr Action LastOf(Action /*any*/) { return Action::kCreateRestricted; }

  Action action = Action::kUpdate;
  std::string name{};
  MailboxId mailbox{};     // What the name must still stand for. 0: a new mailbox, or a name that is only a parent.
  std::string new_name{};  // Empty: it stays. The inferiors move along, and so do the owner's subscriptions.
  // Nothing: it stays.
  std::optional<SpecialUse> use{};
  std::optional<std::uint32_t> sort_order{};
  std::optional<bool> is_subscribed{};  // By the owner.

  friend auto Fields(base::Of<MailboxChange> auto& v) {
    return std::tie(v.action, v.name, v.mailbox, v.new_name, v.use, v.sort_order, v.is_subscribed);
  }
};

inline base::Error MailboxHasMail() {
  return base::Error(base::Errc::kExists, "the mailbox is not empty");
}

}  // namespace store
