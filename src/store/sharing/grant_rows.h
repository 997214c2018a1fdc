// What the entries that create, move and renumber mailboxes do to the account's access list. docs/format/store.md,
// "Apply"
//
// Thread: the apply worker. Each function changes nothing if it fails. Errors: kLimit (the list is full), and those of
// DecodeValue().
#pragma once

#include <cstdint>
#include <functional>

#include "base/result.h"
#include "store/index/account_rows.h"
#include "store/log/changeset.h"
#include "store/log/entries.h"
#include "store/sharing/access_list.h"

namespace store {

// Both overloads are called before the entry changes the tree, and do nothing for an entry without `grants`.
// The new mailbox and its new parents inherit from the nearest mailbox above them. If they are `restricted`, they are
// also hidden as by AccessList::ApplyKeptExclusions().
base::Result<> InheritGrants(Changeset& changes, replog::PartitionId partition, NameTree& tree,
                             const CreateMailboxEntry& entry, bool restricted);
// New parents inherit too. Mailboxes that come below a hidden one are hidden as well, and otherwise keep their grants.
// The names that are left are noted as by AccessList::KeepExclusions().
base::Result<> InheritGrants(Changeset& changes, replog::PartitionId partition, NameTree& tree,
                             const RenameMailboxEntry& entry);

// At most once in an entry, because it reads the list as it was before.
base::Result<> EditGrants(Changeset& changes, AccountId account, const EntryGrants& batch,
                          const std::function<base::Result<>(AccessList& list)>& edit);

}  // namespace store
