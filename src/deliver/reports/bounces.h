// Bounces: tells senders what became of their mail (RFC 3461), and records it in the same breath.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "async/asio.h"
#include "base/clock.h"
#include "deliver/delivery_metrics.h"
#include "deliver/reports/bounce_recipients.h"
#include "mail/delivery_status.h"
#include "queue/mail_queue.h"

namespace deliver {

struct NoticesOptions {
  std::string hostname = "localhost";                 // Ours.
  std::string postmaster = "postmaster";              // Told of mail that failed and has no sender.
  std::chrono::seconds delay_notice_after{4 * 3600};  // 0: no sender is told of a delay.
  std::uint64_t whole_mail_bytes_max = 64u << 10;     // A larger mail is returned as its header.
  std::uint64_t header_bytes_max = 64u << 10;         // The rest of a header is left out.
  NoticeRecipients recipients_of{};                   // Null: a notice goes to the address as it stands.
  // Sees each recipient that does not exist, of mail that an account of ours has sent. May be empty.
  std::function<void(const std::string& account)> on_unknown_recipient{};
  // Whether an archive's copy still has the address of an archive of its mail. Null: it has.
  std::function<bool(const mail::Envelope&, const mail::Recipient&)> is_still_archive{};
  NoticeMetrics metrics{};
  // The address that leads to whoever had a sender's address at that time. Nothing: it would lead to its next owner,
  // so the postmaster is told. Null: the same address.
  std::function<async::Task<base::Result<std::optional<std::string>>>(std::string sender, base::WallTime)>
      follow_sender{};
  // Who gets the bounces of an alias or a list, and may know its members. Empty or null: nobody.
  std::function<async::Task<std::string>(std::string list)> owner_of{};
  // As ReturnToForwarder(). May be empty.
  std::function<async::Task<base::Result<bool>>(const queue::Claim*, std::uint32_t recipient)> return_to_forwarder{};
};

// Who is told what (docs/design/mail-flow.md, "Bounces"):
// - A failure: the sender, unless NOTIFY forbids it: then the mail goes for this recipient with a line in the log. Mail
//   without a sender: the postmaster. A notice to the postmaster that fails is held, and so is mail of class suspect or
//   held, whose sender is most often forged, and mail whose sender SPF or DMARC show to be. A copy of sent mail,
//   for a team's Sent folder or by a policy, is held too, and so is an archive's copy.
// - A delay: once, whoever asked for it, and authenticated senders who asked for nothing.
// - A delivery: whoever asked for it, unless a next hop tells it.
// Only the postmaster and the owner of a list learn where an alias, a list or a redirect has sent the mail.
//
// Thread: the queue's shard. Borrows queue and clock. Memory: one notice, and what it returns of the mail.
// Durability: outcome and notice are one entry of the log, so that no crash loses the one or doubles the other.
class Bounces {
 public:
  Bounces(queue::MailQueue* queue, const base::Clock* clock, NoticesOptions options);

  // Who is told from now on of mail that fails and has no sender.
  void SetPostmaster(std::string postmaster);
  // As in NoticesOptions.
  void SetDelayNoticeAfter(std::chrono::seconds after) { options_.delay_notice_after = after; }

  // As MailQueue::Record, with the notice that the outcomes ask for. To be called where cancellation waits.
  async::Task<base::Result<>> Record(queue::Claim claim, std::vector<queue::RecipientOutcome> outcomes);
  // Returns outcomes for the released archive copies whose address is no longer an archive, since it may have a new
  // owner.
  std::vector<queue::RecipientOutcome> HoldCopiesOfFormerArchives(const queue::Claim& claim) const;

 private:
  // Holds a copy that has failed for good, if its role asks for that. Returns whether it has.
  bool HoldFailedCopy(mail::Role role, const queue::RecipientOutcome& outcome, queue::Decision* decision) const;
  // Returns whether the failure needs no bounce, because the mail stays with the account that has forwarded it.
  async::Task<bool> KeepsForwarded(const queue::Claim* claim, queue::Decision* decision) const;
  // Settles what is told of one recipient, if anything, and notes it in the decision.
  std::optional<mail::DsnAction> Settle(const queue::Claim& claim, const queue::RecipientOutcome& outcome,
                                        queue::Decision* decision) const;
  std::optional<mail::DsnAction> SettleFailure(const queue::Claim& claim, queue::Decision* decision) const;
  // All three outlive the task.
  async::Task<void> HideTarget(const mail::Envelope* envelope, const queue::RecipientOutcome* outcome,
                               mail::DsnRecipient* told) const;
  bool IsPostmaster(const mail::Envelope& envelope, const mail::Recipient& recipient) const;
  async::Task<std::vector<mail::Recipient>> RecipientsOf(std::string address, bool is_postmaster);
  // Nothing: there was no room for it, or its recipient cannot be looked up now. `claim` outlives the task.
  async::Task<std::optional<queue::Notice>> Write(const queue::Claim* claim,
                                                  std::vector<mail::DsnRecipient> recipients);
  // What of the mail is returned; nothing when it cannot be read.
  async::Task<std::string> ReadOriginal(const queue::Claim* claim, bool whole);

  queue::MailQueue* queue_;
  const base::Clock* clock_;
  NoticesOptions options_;
  std::string postmaster_key_;
};

}  // namespace deliver
