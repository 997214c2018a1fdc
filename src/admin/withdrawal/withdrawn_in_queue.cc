#include "admin/withdrawal/withdrawn_in_queue.h"

#include <algorithm>
#include <chrono>
#include <set>

#include "accounts/legal_hold.h"
#include "async/deadline.h"

namespace admin {
namespace {

using async::Task;
using base::Result;
using campaign::WithdrawnMail;
using queue::RecipientState;

constexpr std::chrono::milliseconds kClaimPoll{50};
constexpr int kClaimPollsMax = 100;
constexpr std::size_t kRecipientsWithPastMax = 1000;

template <class T>
void MergeSorted(const std::vector<T>& more, std::vector<T>* all) {
  std::set<T> merged(all->begin(), all->end());
  merged.insert(more.begin(), more.end());
  all->assign(merged.begin(), merged.end());
}

Result<> UnlessLeftQueue(Result<> changed) {
  return accounts::IsNotFound(changed) ? Result<>() : std::move(changed);
}

}  // namespace

Task<Result<bool>> WithdrawnInQueue::Block(const std::vector<TracedMessage>* messages) const {
  const base::WallTime now = site_->clock->WallNow();
  co_return co_await EditParts([&](const std::string& mail_id, std::optional<Part>* part) {
    const auto message = std::ranges::find(*messages, mail_id, &TracedMessage::mail_id);
    if (message == messages->end()) return;
    if (!*part) *part = Part{.withdrawal = withdrawal_, .time = now};
    std::vector<WithdrawnMail::RecipientKey> recipients;
    for (const std::string& address : message->recipients) recipients.push_back(WithdrawnMail::KeyOf(mail_id, address));
    std::vector<std::string> queue_ids;
    for (const queue::QueueId id : message->queue_ids) queue_ids.push_back(id.ToString());
    MergeSorted(recipients, &(*part)->recipients);
    MergeSorted(queue_ids, &(*part)->queue_ids);
  });
}

Task<Result<bool>> WithdrawnInQueue::EditParts(
    std::function<void(const std::string& mail_id, std::optional<Part>* part)> edit) const {
  CO_RETURN_IF_ERROR(co_await site_->mail->AwaitSiteRevision());
  std::vector<store::ValueChange> changes;
  for (const std::string& mail_id : mail_ids_) {
    const WithdrawnMail before = campaign::FindWithdrawnMail(site_->mail->site_table(), mail_id);
    const auto own = std::ranges::find(before.parts, withdrawal_, &Part::withdrawal);
    const std::optional<Part> old = own == before.parts.end() ? std::nullopt : std::optional(*own);
    std::optional<Part> part = old;
    edit(mail_id, &part);
    if (part == old) continue;
    WithdrawnMail row = before;
    std::erase_if(row.parts, [this](const Part& one) { return one.withdrawal == withdrawal_; });
    // Only traces need the parts that were undone, and those of a large list do not fit together.
    const bool is_large = part && part->recipients.size() > kRecipientsWithPastMax;
    if (is_large) std::erase_if(row.parts, std::not_fn(&Part::is_in_force));
    if (part) row.parts.push_back(*std::move(part));
    changes.push_back(row.parts.empty() ? accounts::RemoveRow<WithdrawnMail>(mail_id) : accounts::PutRow(mail_id, row));
  }
  if (changes.empty()) co_return false;
  CO_RETURN_IF_ERROR(co_await accounts::Commit(site_, std::move(changes)));
  co_return true;
}

std::vector<queue::QueueId> WithdrawnInQueue::QueueIds() const {
  std::vector<queue::QueueId> ids;
  for (const std::string& mail_id : mail_ids_) {
    const WithdrawnMail row = campaign::FindWithdrawnMail(site_->mail->site_table(), mail_id);
    const auto own = std::ranges::find(row.parts, withdrawal_, &Part::withdrawal);
    if (own == row.parts.end()) continue;
    for (const std::string& text : own->queue_ids) {
      if (const auto id = queue::QueueId::Parse(text)) ids.push_back(*id);
    }
  }
  return ids;
}

Task<Result<std::vector<WithdrawnInQueue::Pending>>> WithdrawnInQueue::ListPending() const {
  std::vector<Pending> all;
  for (const queue::QueueId id : QueueIds()) {
    auto shown = co_await site_->mail->queues().Show(id);
    if (accounts::IsNotFound(shown) || (shown && !*shown)) continue;
    CO_RETURN_IF_ERROR(shown);
    Pending pending{.mail = **std::move(shown), .recipients = {}};
    const mail::Envelope& envelope = pending.mail.envelope;
    const WithdrawnMail row = campaign::FindWithdrawnMail(site_->mail->site_table(), envelope.id);
    const auto own = std::ranges::find(row.parts, withdrawal_, &Part::withdrawal);
    for (std::uint32_t i = 0; i < envelope.recipients.size() && own != row.parts.end(); ++i) {
      const bool is_own = own->Has(WithdrawnMail::KeyOf(envelope.id, envelope.recipients[i].address));
      if (is_own && !queue::IsOver(pending.mail.recipients.at(i).state)) pending.recipients.push_back(i);
    }
    if (!pending.recipients.empty()) all.push_back(std::move(pending));
  }
  co_return all;
}

Task<Result<std::vector<WithdrawnInQueue::Pending>>> WithdrawnInQueue::AwaitUnclaimed() const {
  const auto is_claimed = [](const Pending& pending) {
    return std::ranges::any_of(pending.recipients, [&pending](std::uint32_t i) {
      return pending.mail.recipients[i].state == RecipientState::kClaimed;
    });
  };
  for (int poll = 0; poll < kClaimPollsMax; ++poll) {
    ASSIGN_OR_CO_RETURN(std::vector<Pending> all, co_await ListPending());
    if (std::ranges::none_of(all, is_claimed)) co_return all;
    co_await async::Sleep(kClaimPoll);
  }
  co_return base::Error(base::Errc::kBusy, "a delivery of the message is still under way");
}

Task<Result<std::uint64_t>> WithdrawnInQueue::AwaitHeld() const {
  ASSIGN_OR_CO_RETURN(const std::vector<Pending> all, co_await AwaitUnclaimed());
  std::uint64_t count = 0;
  for (const Pending& pending : all) {
    count += pending.recipients.size();
    std::set<std::string> destinations;
    for (const std::uint32_t i : pending.recipients) {
      const queue::RecipientStatus& recipient = pending.mail.recipients[i];
      if (recipient.state == RecipientState::kWaiting) destinations.insert(recipient.destination);
    }
    if (destinations.empty()) continue;
    const gateway::Queues queues = site_->mail->queues();
    CO_RETURN_IF_ERROR(UnlessLeftQueue(co_await queues.Change(pending.mail.id, gateway::QueueChange::kRequeue, {})));
    // If a pause goes on, the recipient is held when it ends.
    for (const std::string& name : destinations)
      base::Ignore(co_await queues.EndPause(pending.mail.id.partition, name));
  }
  co_return count;
}

// What the filter or an operator had held before stays held.
Task<Result<>> WithdrawnInQueue::Unblock() const {
  const base::WallTime now = site_->clock->WallNow();
  CO_RETURN_IF_ERROR(co_await EditParts([now](const std::string& /*mail_id*/, std::optional<Part>* part) {
    if (*part && (*part)->is_in_force()) (*part)->undone = now;
  }));
  ASSIGN_OR_CO_RETURN(std::vector<Pending> all, co_await AwaitUnclaimed());
  for (Pending& pending : all) {
    std::erase_if(pending.recipients, [&pending](std::uint32_t i) {
      return pending.mail.recipients[i].last.hold != queue::Hold::kWithdrawn;
    });
    if (pending.recipients.empty()) continue;
    CO_RETURN_IF_ERROR(UnlessLeftQueue(
        co_await site_->mail->queues().Release(pending.mail.id, std::move(pending.recipients), pending.mail.cls)));
  }
  co_return Result<>();
}

Task<Result<std::uint64_t>> WithdrawnInQueue::Drop() const {
  CO_RETURN_IF_ERROR(co_await AwaitHeld());
  ASSIGN_OR_CO_RETURN(const std::vector<Pending> all, co_await AwaitUnclaimed());
  std::uint64_t kept = 0;
  for (const Pending& pending : all) {
    queue::QueuedMail of_these = pending.mail;
    of_these.recipients.clear();
    for (const std::uint32_t i : pending.recipients) of_these.recipients.push_back(pending.mail.recipients[i]);
    const Result<> is_free = co_await accounts::CheckRecipientsNotHeld(site_, std::move(of_these));
    if (!is_free && accounts::IsRefusalForHold(is_free.error())) {
      kept += 1;
      continue;
    }
    CO_RETURN_IF_ERROR(is_free);
    CO_RETURN_IF_ERROR(UnlessLeftQueue(co_await site_->mail->queues().Drop(pending.mail.id, pending.recipients)));
  }
  co_return kept;
}

Task<Result<>> WithdrawnInQueue::Forget() const {
  CO_RETURN_IF_ERROR(
      co_await EditParts([](const std::string& /*mail_id*/, std::optional<Part>* part) { part->reset(); }));
  co_return Result<>();
}

}  // namespace admin
