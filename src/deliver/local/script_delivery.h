// ScriptDelivery: delivers a queued mail to one account as the Sieve scripts and the filter's warnings decide.
// docs/design/sieve.md
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "async/asio.h"
#include "base/clock.h"
#include "base/metrics.h"
#include "base/result.h"
#include "deliver/local/claimed_bytes.h"
#include "deliver/reports/bounce_recipients.h"
#include "queue/mail_queue.h"
#include "routing/address_book.h"
#include "smtp/submission/submission_context.h"
#include "store/mail_store.h"

namespace sieve {
class Runner;
struct Job;
}  // namespace sieve

namespace deliver {

// None is null.
struct ScriptMetrics {
  base::Counter* runs;
  base::Counter* failures;
  base::Counter* redirects;
  base::Counter* vacation_replies;
  base::Counter* notifications;
};

// The copies of a recipient that are filed together: they have one owner and one header.
struct CopyGroup {
  static constexpr std::uint32_t kIdsEach = 1u << 20;  // Delivery ids: more than a mail has recipients.

  std::string owner;
  std::uint32_t number = 0;                     // Tells the groups of an owner apart, in each attempt alike.
  const sieve::EditedHeader* header = nullptr;  // Borrowed. Null: as it came.

  friend auto operator<=>(const CopyGroup&, const CopyGroup&) = default;
};

// One recipient of a claim, and the courier's means to move the mail's bytes.
struct ScriptedMail {
  const queue::Claim* claim = nullptr;
  std::uint32_t recipient = 0;
  std::string account;
  std::string prefix;
  bool trusts_cache = true;  // False: the store has just refused a delivery that left out a script.
  // Adds the delivery for that group to the filing, and stores it.
  std::function<async::Task<base::Result<>>(CopyGroup, store::Filing)> file;
  ClaimedBytes* bytes = nullptr;
};

// Each step of a delivery may be repeated: the copies are filed once for the delivery id, each further mail has a slot
// of its own in the queue, and what the scripts remember carries the delivery id.
//
// Thread: the queue's shard. Borrows the world.
class ScriptDelivery {
 public:
  struct World {
    queue::MailQueue* queue = nullptr;
    sieve::Runner* runner = nullptr;
    const base::Clock* clock = nullptr;
    std::function<std::shared_ptr<const routing::AddressBook>()> tables;  // Those in force.
    // What scripts send meets the rules for what their account submits.
    const smtp::SubmissionSettings* submission_settings = nullptr;
    const smtp::SubmissionServices* submission_services = nullptr;
    NoticeRecipients recipients_of;  // Of a vacation reply, which anybody can cause.
    ScriptMetrics metrics;
    // Why the account's scripts may not send mail to `target`; empty: they may.
    std::function<async::Task<base::Result<std::string>>(const sieve::Job*, std::string target, bool leads_outside)>
        why_no_forwarding;
  };
  explicit ScriptDelivery(World world) : world_(std::move(world)) {}

  // Whether anything but the account's own script may apply to the mail for this address: the site's scripts, a folder
  // for its detail, a warning of the filter, or the mark of mail from outside.
  bool SiteAppliesTo(const queue::Claim& claim, const std::string& account, const std::string& address) const;

  // Nothing: no script changes where the mail goes, or there is no such account, and the courier does as usual.
  // Errors: kOverQuota, and those that pass.
  async::Task<base::Result<std::optional<queue::RecipientOutcome>>> Deliver(ScriptedMail mail);

 private:
  class Attempt;

  World world_;
};

}  // namespace deliver
