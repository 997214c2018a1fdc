// Who gets a notice for an address. Nobody says RCPT to mail that the node writes itself, so what RCPT looks up is
// looked up here.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "async/asio.h"
#include "gateway/client.h"
#include "mail/envelope/envelope.h"
#include "routing/address_book.h"

namespace deliver {

// The recipients of a notice for this address; at least one.
using NoticeRecipients = std::function<async::Task<std::vector<mail::Recipient>>(std::string address)>;

// More do not hear of it, so that the notice fits into the log's entry beside what it tells of.
inline constexpr std::size_t kNoticeRecipientsMax = 100;

// The mailboxes that the tables lead to: of aliases, virtual users, domain aliases and catch-alls. An address that
// leads nowhere, or in circles, stays as it is: the notice fails there, and the postmaster hears of it.
//
// Thread: the store's shard. Borrows the store.
async::Task<std::vector<mail::Recipient>> FindNoticeRecipients(std::shared_ptr<const routing::AddressBook> book,
                                                               gateway::Client* mailboxes, std::string address);

}  // namespace deliver
