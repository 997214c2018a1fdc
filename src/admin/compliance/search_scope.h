// SearchScope: the accounts that a search across mailboxes looks at.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "async/asio.h"
#include "base/result.h"
#include "gateway/client.h"

namespace admin {

struct SearchedAccount {
  store::AccountId id;
  std::string address;  // Of a removed account: the one that it had last.
  bool is_removed = false;
  std::string order;  // Accounts are listed in the order of this text.
};

// The accounts that have or, if removed, had one of these addresses or domains. Without any: all accounts.
struct SearchScope {
  std::vector<std::string> addresses{};  // Both are canonical.
  std::vector<std::string> domains{};
  // The searcher may see only some domains, and so no removed account of an earlier domain that had the same name.
  bool is_confined = false;

  // Some of those whose order comes after `after`. Only an empty list is the end. This must outlive the task.
  async::Task<base::Result<std::vector<SearchedAccount>>> List(gateway::Client* mail, std::string after,
                                                               std::uint32_t limit) const;
  async::Task<base::Result<std::vector<SearchedAccount>>> ListAll(gateway::Client* mail) const;
  async::Task<base::Result<std::uint64_t>> Count(gateway::Client* mail) const;
  // A mistyped name must not look like a mailbox without matches. Errors: kNotFound.
  async::Task<base::Result<>> CheckEachHasAccounts(gateway::Client* mail) const;
};

}  // namespace admin
