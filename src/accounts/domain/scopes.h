// The roles and API tokens that are limited to a domain, when that domain is renamed or removed.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "accounts/site.h"

namespace accounts {

struct ScopeChanges {
  std::vector<store::ValueChange> changes{};
  std::uint64_t roles = 0;
  std::uint64_t tokens = 0;
};

// The changes that put `names` in the place of `domain`. A role or a token that is left without a domain is removed,
// because an empty list would stand for all domains.
async::Task<base::Result<ScopeChanges>> PlanScopeChanges(gateway::Client* mail, std::string domain,
                                                         std::vector<std::string> names);

async::Task<base::Result<std::set<std::string>>> ListDomainsInScopes(gateway::Client* mail);

}  // namespace accounts
