// What an administrator can say about an address whose person is in doubt. docs/reference/directories.md
//
// Thread: the engine's, on the coordinator. The caller holds Site::changes. Addresses are canonical.
#pragma once

#include <cstdint>
#include <string>

#include "accounts/identity/settlement.h"

namespace accounts {

// The account that has the address belongs to the user that the directory has there now.
// Errors: kNotFound (nothing is in doubt).
async::Task<base::Result<>> ConfirmSamePerson(IdentityParts parts, std::string address, AccountChange* change);

// Frees the address for a new person: of an account that is in doubt or that SCIM has deleted, or of the alias that
// the rename of a locked account has left. Errors: kExists (it belongs to somebody who is still there), kNotFound.
async::Task<base::Result<>> ConfirmNewPerson(IdentityParts parts, std::string address, AccountChange* change);
// Two of these cases. They need no lock, and any node may ask.
async::Task<base::Result<bool>> IsDeletedByScim(gateway::Client* mail, store::Account account);
async::Task<base::Result<bool>> IsFormerAddressOfLeaver(gateway::Client* mail, std::string address);

// Unbinds the accounts of the domain, for a directory that has given everybody a new id. Returns how many were bound.
async::Task<base::Result<std::uint64_t>> ForgetDirectoryIds(const Site* site, std::string domain);

}  // namespace accounts
