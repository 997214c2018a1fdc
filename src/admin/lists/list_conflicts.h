// The settings of a mailing list that contradict each other. docs/design/lists.md, "Conflicting settings". Pure.
#pragma once

#include <optional>
#include <string>

#include "accounts/aliases.h"
#include "base/result.h"

namespace admin {

// A list's row, and what else decides whether its settings can work.
struct ListSettings {
  std::string address{};
  accounts::MailingList row{};
  bool has_unlocked_owner = false;
  bool has_account = false;     // At the list's own address.
  bool is_provisioned = false;  // An identity provider sends its members, and may create it without any.
};

// Refuses only a conflict that the change brings about, so a list that has one can still be edited.
// `before` is empty for a new list. Errors: kInvalid.
base::Result<> CheckNoNewConflict(const std::optional<ListSettings>& before, const ListSettings& after);

}  // namespace admin
