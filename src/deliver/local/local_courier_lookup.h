// What RCPT would say now of an address that has no account. The mail was accepted for it when other tables were in
// force, or for the server that had the domain before.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "async/asio.h"
#include "base/result.h"
#include "gateway/client.h"
#include "routing/address_book.h"

namespace deliver {

// Where mail for the address goes by these tables, to accounts that exist and to mailboxes elsewhere; empty: there is
// nobody. Errors: what passes, or is the operator's to mend; the mail waits for that.
//
// Thread: the store's shard. Borrows the store.
async::Task<base::Result<std::vector<routing::Destination>>> LookUpAgain(
    std::shared_ptr<const routing::AddressBook> book, gateway::Client* mailboxes, std::string address);
// The same for the copy of an archive. A rename or an alias of its address passes it on, but no pattern or catch-all
// takes it, and nothing discards it.
async::Task<base::Result<std::vector<routing::Destination>>> LookUpArchive(
    std::shared_ptr<const routing::AddressBook> book, gateway::Client* mailboxes, std::string address);

}  // namespace deliver
