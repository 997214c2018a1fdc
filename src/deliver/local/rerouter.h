// Rerouter: finds where a queued copy goes whose address has no account. The mail was accepted when other tables were
// in force, or for the server that had the domain before.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "async/asio.h"
#include "base/clock.h"
#include "base/result.h"
#include "deliver/local/claimed_bytes.h"
#include "gateway/client.h"
#include "queue/mail_queue.h"
#include "routing/address_book.h"

namespace deliver {

// Looks the address up again, as RCPT would now. Mailboxes here get the mail at once, and it is queued anew for other
// servers, lists, and accounts that need scripts or a verdict. If nobody is found, mail that is older than its domain's
// being served here waits for the account to be made, and other mail is rejected.
//
// Thread: the queue's shard. Borrows the queue, the client and the clock.
class Rerouter {
 public:
  // One recipient of a claim. The pointers are borrowed.
  struct Copy {
    const queue::Claim* claim = nullptr;
    std::uint32_t recipient = 0;
    ClaimedBytes* bytes = nullptr;
    std::function<bool(const routing::Destination&)> may_have_scripts;
    // Stores the mail in these mailboxes, and returns an outcome for each.
    std::function<async::Task<std::vector<queue::RecipientOutcome>>(std::vector<routing::Destination>)> deliver;
  };

  Rerouter(queue::MailQueue* queue, gateway::Client* mailboxes, const base::Clock* clock)
      : queue_(queue), mailboxes_(mailboxes), clock_(clock), started_at_(clock->WallNow()) {}

  // Returns the one outcome of the recipient. `copy` outlives the task. With a null `book` nobody is found.
  async::Task<queue::RecipientOutcome> Reroute(const Copy* copy, std::shared_ptr<const routing::AddressBook> book);
  queue::RecipientOutcome OutcomeOfNobody(const queue::Claim& claim, std::uint32_t recipient) const;
  // Notes that a reload has brought this domain's mailboxes here.
  void NoteNewDomain(const std::string& domain) { served_since_[domain] = clock_->WallNow(); }

 private:
  async::Task<queue::RecipientOutcome> DeliverToAll(const Copy* copy, std::vector<routing::Destination> destinations);
  // Queues the mail anew for these destinations.
  async::Task<base::Result<>> SendOn(const Copy* copy, std::vector<routing::Destination> destinations);

  queue::MailQueue* queue_;
  gateway::Client* mailboxes_;
  const base::Clock* clock_;
  base::WallTime started_at_;
  std::map<std::string, base::WallTime, std::less<>> served_since_;  // The domains that came with a reload.
};

// Where mail for the address goes by these tables, to accounts that exist and to mailboxes elsewhere; empty: there is
// nobody. Errors: what passes, or is the operator's to mend; the mail waits for that.
//
// Thread: the store's shard. Borrows the store.
async::Task<base::Result<std::vector<routing::Destination>>> LookUpAgain(
    std::shared_ptr<const routing::AddressBook> book, gateway::Client* mailboxes, std::string address);
// Looks up an archive's address again. A rename or an alias of its address passes it on, but no pattern or catch-all
// takes it, and nothing discards it.
async::Task<base::Result<std::vector<routing::Destination>>> LookUpArchive(
    std::shared_ptr<const routing::AddressBook> book, gateway::Client* mailboxes, std::string address);

// Returns the new address of `account` if that has been renamed, and otherwise `account` itself.
async::Task<base::Result<std::string>> FollowRename(std::shared_ptr<const routing::AddressBook> book,
                                                    gateway::Client* mailboxes, std::string account);

}  // namespace deliver
