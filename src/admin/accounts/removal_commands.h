// Removed accounts: user.removed, user.undelete, user.purge. Also node.account_state.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "accounts/lifecycle/removal.h"
#include "admin/accounts/parts.h"

namespace admin {

struct RemovedAccount {
  store::AccountId id;
  accounts::Removal row;
};

// The removed account with this id, or the only one that had this address. With `domains`, only among those that an
// administrator of these domains may manage. Errors: kNotFound, kInvalid (there are several).
async::Task<base::Result<RemovedAccount>> FindRemovedAccount(const AccountParts* parts, std::string address_or_id,
                                                             std::vector<std::string> domains);

// Whether each administrator of this domain may manage it.
bool IsOrdinaryRemoval(const AccountParts* parts, const accounts::Removal& row, std::string_view domain);

void AddRemovalCommands(const AccountParts* parts, CommandTable* table);

}  // namespace admin
