// Placeholders: the grants that keep a removed user's place in the access list of another account.
// docs/design/storage.md, "Shared mailboxes"
//
// A placeholder is a copy of the user's grants on folders under RemovedAddressOf() the user, at which nobody can log
// in. The store treats it as a reader, so what is hidden from the user stays hidden while the owner creates, renames
// and deletes folders, and while rules file mail. Only a user with a grant on a single folder needs one.
//
// Thread: the engine's. Each call may be repeated. The caller holds Site::changes. Errors: those of the store.
#pragma once

#include <cstdint>

#include "accounts/account_events.h"
#include "accounts/site.h"
#include "store/sharing/access_list.h"

namespace accounts {

// Older nodes would show a placeholder as a sharer, and their undelete would leave it behind.
inline constexpr std::uint32_t kVersionWithPlaceholders = 7;

// Takes the user's grants on the owner's folders away, and leaves a placeholder if the list has room for it.
async::Task<base::Result<>> ReplaceByPlaceholder(const Site* site, store::AccountId owner, store::Account user);

// Adds a missing placeholder for grants that are detached already. Those do not tell what a group had given, so a user
// who `may_be_in_group` counts as a reader of all other folders.
async::Task<base::Result<>> AddPlaceholder(const Site* site, store::AccountId owner, store::AccountId user,
                                           store::AccessList detached, bool may_be_in_group);

// Whether the owner's mail was unguarded while the returning user was away: the user was purged, the list was full, or
// the cluster had older nodes.
async::Task<base::Result<bool>> LacksPlaceholder(const Site* site, const AccountChange* change, store::AccountId owner);

// Takes the user's placeholder out of `list`, and returns `detached` with the placeholder's grants on single folders.
// Without a placeholder, it assumes that each hidden folder has left its name. Errors: kLimit.
base::Result<store::AccessList> TakePlaceholder(store::AccountId user, store::AccessList detached,
                                                store::AccessList* list);

// Removes the placeholders of an account that is being purged.
async::Task<base::Result<>> DropPlaceholders(const Site* site, const AccountChange* change);

// The migration for an account that a release up to b5f4e977 has removed. It takes Site::changes itself.
async::Task<base::Result<>> AddPlaceholdersOfRemoved(const Site* site, store::AccountId account);

}  // namespace accounts
