// LocalCourier: delivers into mailboxes of this node.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.h"
#include "deliver/concurrency_limit.h"
#include "deliver/courier.h"
#include "deliver/local/accounts_at_limit.h"
#include "deliver/local/claimed_bytes.h"
#include "deliver/local/rerouter.h"
#include "deliver/local/script_delivery.h"
#include "deliver/settled_marks.h"
#include "gateway/client.h"
#include "mail/address/address.h"
#include "routing/address_book.h"

namespace scheduling {
struct World;
}

namespace deliver {

class ClaimedInvitation;

struct LocalCourierOptions {
  char recipient_delimiter = '+';
  std::string
      postmaster;  // Canonical address that mail to any postmaster goes to; empty: the account postmaster@DOMAIN.
  store::WhenFull when_full = store::WhenFull::kTempfail;
  std::vector<std::string> domains{};  // Whose mailboxes are here.
  SettledMarksOptions settled{};
  friend bool operator==(const LocalCourierOptions&, const LocalCourierOptions&) = default;
};

// Recipients of one mailbox partition share one entry, as many as it has room for, and the entries of a mail for many
// share its bytes (ClaimedBytes). They go to several partitions at once, and none waits for another's success.
// An account that has no room refuses its own copy only. The Rerouter takes the addresses that have no account.
//
// A partition that is held up gets one copy at a time, and after a failure none for a second. Such a delivery leaves
// its workplace to others. Further recipients there get no outcome (docs/design/cluster.md, "Stalled partitions").
//
// Thread: the shard of the queue. Borrows that and the client. Memory: that of ClaimedBytes for each claim.
class LocalCourier final : public Courier {
 public:
  // The address tables in force.
  using Tables = std::function<std::shared_ptr<const routing::AddressBook>()>;

  // Deliveries that wait at such partitions without a workplace, at most.
  static constexpr std::uint32_t kHeldUpMax = 256;

  // Without tables an address is an account's or nobody's.
  LocalCourier(queue::MailQueue* queue, gateway::Client* mailboxes, const base::Clock* clock,
               LocalCourierOptions options, Tables tables = nullptr,
               ClaimedBytes::AwaitSpareTime await_spare_time = nullptr)
      : mailboxes_(mailboxes),
        clock_(clock),
        options_(std::move(options)),
        tables_(std::move(tables)),
        bytes_world_{.executor = mailboxes->home(),
                     .queue = queue,
                     .shared = &mailboxes->shared_messages(),
                     .clock = clock,
                     .await_spare_time = std::move(await_spare_time)},
        rerouter_(queue, mailboxes, clock),
        settled_(queue, options_.settled),
        at_limit_(queue) {}

  async::Task<void> Deliver(queue::Claim claim, std::vector<queue::RecipientOutcome>* outcomes) override;

  // Of the dispatcher that it works for; they outlive its deliveries.
  void SetWorkplaces(ConcurrencyLimit* workplaces) { workplaces_ = workplaces; }
  // Borrowed. Without it, mail for an account that has a script waits.
  void SetScripts(ScriptDelivery* scripts) { scripts_ = scripts; }
  // Borrowed. Without it, an invitation is delivered like any other mail and changes no calendar.
  void SetScheduling(const scheduling::World* scheduling) { scheduling_ = scheduling; }
  // Without it, no copy records the envelope.
  void SetRecorder(EnvelopeRecorder recorder) { recorder_ = std::move(recorder); }
  // For attempts from now on; but `settled` stays as it was.
  void SetOptions(LocalCourierOptions options);

  // The account that gets a recipient's mail; whether it exists is not known here.
  std::string AccountOf(const std::string& recipient) const;
  const AccountsAtLimit& accounts_at_limit() const { return at_limit_; }

 private:
  // A claim, or those of its recipients who get the mail alike.
  struct LocalClaim : queue::Claim {
    ClaimedBytes* bytes = nullptr;                   // Of the whole claim; in the frame of Deliver().
    ClaimedInvitation* invitation = nullptr;         // Also there. Null: the mail has none.
    std::map<std::uint32_t, std::string> records{};  // See EnvelopeRecorder.
  };
  // One recipient, the account it stands for, and the fields that its copy begins with.
  struct Stop {
    std::uint32_t recipient = 0;
    std::string account;
    std::string prefix;
    std::uint32_t group = 0;  // This and the next are those of a CopyGroup.
    const sieve::EditedHeader* header = nullptr;
  };
  using Stops = std::vector<Stop>;
  struct Entry {
    replog::PartitionId partition;
    Stops stops;
  };

  // Also those that other attempts have delivered or will deliver: they share the same chunks.
  std::size_t CountCopies(const queue::Claim& claim) const;
  async::Task<void> DeliverByClass(LocalClaim claim, std::vector<queue::RecipientOutcome>* outcomes);
  // An archive's copy goes to its INBOX if the sender is on a blocklist.
  async::Task<void> DeliverJunk(LocalClaim claim, std::vector<queue::RecipientOutcome>* outcomes);
  // To all recipients of the claim, with its class.
  async::Task<void> DeliverAlike(LocalClaim claim, std::vector<queue::RecipientOutcome>* outcomes);
  // Makes the stop that of the account which had its address when the mail was queued. False: it has got its outcome.
  async::Task<bool> FollowOwner(const LocalClaim* claim, Stop* stop, std::vector<queue::RecipientOutcome>* outcomes);
  // Those of one account stay together, which gets one copy.
  static std::vector<Stops> CutToEntries(Stops stops);
  // Those of partitions that are held up come last. Takes the stops, and leaves the partitions.
  std::deque<Entry> LineUp(std::map<replog::PartitionId, Stops>* stops_of) const;
  // Of a partition that is held up.
  bool MayTry(replog::PartitionId partition) const;
  // Until none is left of `entries`, which several of these may share.
  async::Task<void> DeliverOneByOne(const LocalClaim* claim, std::deque<Entry>* entries, ConcurrencyLimit::Place* place,
                                    std::vector<queue::RecipientOutcome>* outcomes);
  async::Task<void> DeliverToPartition(const LocalClaim* claim, Stops stops,
                                       std::vector<queue::RecipientOutcome>* outcomes);
  // Takes those out of `stops` whose mail scripts decide on, and delivers to the others as DeliverTogether does.
  async::Task<base::Result<std::vector<std::size_t>>> DeliverWithScripts(
      const LocalClaim* claim, Stops* stops, std::vector<queue::RecipientOutcome>* outcomes);
  async::Task<void> ServeScripts(const LocalClaim* claim, Stops* stops, bool trusts_cache,
                                 std::vector<queue::RecipientOutcome>* outcomes);
  // Nothing: the mail is delivered as usual. `has_copy` is set if the scripts put it into a folder.
  async::Task<std::optional<queue::RecipientOutcome>> RunScripts(const LocalClaim* claim, Stop stop, bool trusts_cache,
                                                                 bool* has_copy);
  // By what is known without asking the store.
  bool MayHaveScripts(const queue::Claim& claim, const std::string& account, const std::string& address) const;
  // Adds what became of `stops`, but returns those at the positions `full`, which had no room.
  static Stops AddOutcomes(const queue::Claim& claim, const Stops& stops,
                           const base::Result<std::vector<std::size_t>>& full,
                           std::vector<queue::RecipientOutcome>* outcomes);
  async::Task<queue::RecipientOutcome> OutcomeOfFull(const queue::Claim* claim, Stop stop) const;
  // One entry for all of them. The positions of those whose mailbox has no room for it. Errors: kNotFound (nobody got
  // it: some account does not exist), and those that pass.
  async::Task<base::Result<std::vector<std::size_t>>> DeliverTogether(const LocalClaim* claim, Stops stops);
  async::Task<base::Result<>> File(const LocalClaim* claim, Stop stop, store::Filing filing);
  async::Task<void> FileSentCopy(const LocalClaim* claim, Stop stop, std::vector<queue::RecipientOutcome>* outcomes);
  // With a copy of the mail, and with news of settled mail, of which `settled_` is to be told once it is committed.
  async::Task<base::Result<store::Delivery>> MakeDelivery(const LocalClaim* claim, Stops stops);
  // Takes those out of `stops` whose account does not exist, and sees where their mail goes by the tables.
  async::Task<void> ServeMissing(const LocalClaim* claim, Stops* stops, std::vector<queue::RecipientOutcome>* outcomes);
  // Implements Rerouter::Copy::deliver.
  async::Task<std::vector<queue::RecipientOutcome>> DeliverRerouted(const LocalClaim* claim, std::uint32_t recipient,
                                                                    std::vector<routing::Destination> destinations);

  gateway::Client* mailboxes_;
  const base::Clock* clock_;
  LocalCourierOptions options_;
  Tables tables_;
  const ClaimedBytes::World bytes_world_;
  Rerouter rerouter_;
  SettledMarks settled_;
  AccountsAtLimit at_limit_;
  EnvelopeRecorder recorder_;
  ScriptDelivery* scripts_ = nullptr;
  const scheduling::World* scheduling_ = nullptr;
  ConcurrencyLimit* workplaces_ = nullptr;                     // Null: each delivery keeps its worker.
  std::set<replog::PartitionId> tried_;                        // Held up, and a copy is on its way there.
  std::map<replog::PartitionId, base::SteadyTime> failed_at_;  // The last copy that did.
};

}  // namespace deliver
