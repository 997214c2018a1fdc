// Folders that are open to somebody from whom their parent is hidden. docs/design/storage.md, "Shared mailboxes"
#pragma once

#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "accounts/site.h"
#include "store/sharing/access_list.h"

namespace accounts {

// Hides such folders from `user` as store::AccessList::HideLike() does. Errors: kLimit (the list is full).
base::Result<> HideSubfolders(const std::vector<store::Mailbox>& mailboxes, std::string_view user,
                              store::AccessList* list);

// Whether the grant is for one folder with mail, or for the deleted ones.
bool IsOnSingleFolder(const store::Grant& grant);

// For a list that could not note which hidden folders have left their names: assumes that each has. See
// store::AccessList::KeepExclusions(). Errors: kLimit.
base::Result<> KeepAllExclusions(store::AccessList* list);

// Returns the users who have a grant that keeps them from reading a folder.
std::set<std::string> FindExcludedUsers(const store::AccessList& list);

// The calls below may be interrupted and repeated. Thread: the engine's. Errors: those of the store.

// Hides the account's subfolders that releases up to b5f4e977 have left open, and tells the owner which.
async::Task<base::Result<>> CloseOpenSubfolders(const Site* site, store::AccountId owner);

// For an access list that has no room for the grants that would hide a folder. Ends the rights on all folders of
// `users`, of anyone and of the account's groups, and tells the owner. Grants on single folders stay.
async::Task<base::Result<>> EndSharingOfAllFolders(const Site* site, store::AccountId owner,
                                                   std::set<std::string> users);

}  // namespace accounts
