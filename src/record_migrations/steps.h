// The migrations of this folder, one in each file. migrations.cc lists all in their order.
//
// Each may be interrupted and repeated, and writes nothing if it finds no old record. Users work meanwhile.
// Thread: the engine's.
#pragma once

#include "accounts/site.h"

namespace record_migrations {

// Turns `second-factor` or `from-check` off for the site if its built-in value would lock an account out. Releases up
// to b5f4e977 had no built-in policy.
async::Task<base::Result<>> PreventPolicyLockouts(const accounts::Site* site);

// Records the removals and renames that releases up to fc27dab5 have written only to the audit log.
async::Task<base::Result<>> RecoverTenures(const accounts::Site* site);

// Notes which locks an identity provider has set, so that it can lift them. Older releases did not note that.
async::Task<base::Result<>> NoteProviderLocks(const accounts::Site* site);

// Marks the accounts whose offboarding has left no mark, because it was one of release cc23cf4b or had failed in part.
async::Task<base::Result<>> NoteLeavers(const accounts::Site* site);

// Gives personal names to the folders that releases up to fc27dab5 have created under the names of shared ones.
async::Task<base::Result<>> RenameReservedFolders(const accounts::Site* site, store::AccountId account);

// Turns the active script in which releases up to fc27dab5 have stored the console's rules into those rules.
async::Task<base::Result<>> AdoptLegacyRules(const accounts::Site* site, store::AccountId account);

// Releases up to b5f4e977 did not note that a hidden folder had left its name, which a rule may still use. So this
// assumes it of each one: see store::AccessList::KeepExclusions().
async::Task<base::Result<>> AssumeFormerFolderNames(const accounts::Site* site, store::AccountId account);
// Does the same to the grants that the restore of a purged account brings back.
async::Task<base::Result<>> AssumeFormerFolderNamesOfPurged(const accounts::Site* site);

}  // namespace record_migrations
