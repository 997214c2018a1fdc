// Ends a domain, so that a later one of the same name inherits nothing. docs/design/domains.md, "Removing"
#pragma once

#include <string>

#include "accounts/domain/scopes.h"
#include "accounts/site.h"

namespace accounts {

// An account, an alias, a list or an alias domain that needs the domain, in words. Empty: there is none. The aliases
// that a rename of the domain has left do not count.
async::Task<base::Result<std::string>> FindUseOfDomain(const Site* site, std::string domain);

// The changes that take the domain out of all roles and tokens, and remove its policy. The caller holds Site::changes.
async::Task<base::Result<ScopeChanges>> PlanDisowning(const Site* site, std::string domain);

// Makes these changes for a domain that has no use, takes "@domain" out of all lists, removes its settings and former
// addresses, and gives the name a new id. The caller holds Site::changes. Errors: kDenied (a legal hold).
async::Task<base::Result<ScopeChanges>> EndDomain(const Site* site, std::string domain);

}  // namespace accounts
