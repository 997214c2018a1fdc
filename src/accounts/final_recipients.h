// Where mail for an address ends up, for the rules that must not be fooled by a pattern or a catch-all.
// docs/design/accounts.md, "Address lookup"
#pragma once

#include <memory>

#include "accounts/site.h"
#include "mail/address/address.h"

namespace accounts {

// As a delivery would find them. Errors: all are temporary. Thread: any. Borrows the client.
async::Task<base::Result<routing::Expansion>> FindFinalRecipients(std::shared_ptr<const routing::AddressBook> book,
                                                                  gateway::Client* mail, mail::Address address);

// Before mail is queued for the destinations. A node before cluster version 7 would pass it through a members-only list
// whose restriction is deferred, and would judge no author. Errors: kBusy while the cluster may have such a node, and
// those of the lookup. Thread: any. Borrows the client and the expansion.
async::Task<base::Result<>> CheckAllNodesJudge(std::shared_ptr<const routing::AddressBook> book, gateway::Client* mail,
                                               const routing::Expansion* expansion);

}  // namespace accounts
