// UserAccess: what one user may do with the mailboxes of one account.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "base/result.h"
#include "store/sharing/access_list.h"
#include "store/types.h"

namespace store {

class ReadView;

// A value.
struct UserAccess {
  AccessList list{};
  std::string user{};         // Empty: the owner.
  bool is_colleague = false;  // The list has a grant to kAnyone, and that covers the user.

  Rights On(std::uint32_t uid_validity) const;
};

// With only those grants of the list that can concern the user, which makes On() fast.
UserAccess AccessOfUser(const AccessList& list, std::string_view owner, std::string user);

// The owner's address comes from the same view as the list, so kAnyone is never the domain that an account has left.
base::Result<UserAccess> QueryAccess(const ReadView& view, AccountId account, std::string user);

}  // namespace store
