// MailQueue: what it tells of its mail.
#include <algorithm>
#include <iterator>
#include <utility>

#include "queue/mail_queue.h"
#include "queue/mail_queue_state.h"

namespace queue {
namespace {

// The first mail at or after `from` that has a wanted recipient, or nullptr. Moves `from` there.
template <class Predicate>
const MailState* AdvanceToFirstWith(Predicate is_wanted, const MailTable& mails, std::optional<replog::Index>* from) {
  if (!from->has_value()) return nullptr;
  const MailState* mail = mails.Find(**from);
  if (mail == nullptr) mail = mails.Next(**from);
  while (mail != nullptr && std::ranges::none_of(mail->recipients(), is_wanted)) mail = mails.Next(mail->index());
  *from = mail == nullptr ? std::nullopt : std::optional(mail->index());
  return mail;
}

}  // namespace

void MailQueue::SetArchiveFinder(std::function<void(mail::Envelope*)> finder) {
  state_->archive_finder = std::move(finder);
}

mail::Envelope MailQueue::EnvelopeOf(const MailState& mail) const {
  mail::Envelope envelope = mail.Envelope(state_->strings);
  if (envelope.form == Form::kTyped || !state_->archive_finder) return envelope;
  state_->archive_finder(&envelope);
  for (std::size_t i = 0; i < envelope.recipients.size(); ++i) {
    // Only a failed attempt tells the copy of an archive that is no longer set.
    const bool is_copy =
        envelope.recipients[i].role == mail::Role::kAddressee && envelope.recipients[i].notify == mail::kNotifyNever &&
        Attempt::Decode(state_->strings.Text(mail.recipients()[i].attempt)).value_or(Attempt()).failed_copy ==
            FailedCopy::kArchive;
    if (is_copy) envelope.recipients[i].role = mail::Role::kArchive;
  }
  envelope.form = FormToWrite();
  return envelope;
}

QueuedMail MailQueue::Describe(QueueId id, const MailState& mail) const {
  const SharedStrings& strings = state_->strings;
  const Scheduler& scheduler = state_->scheduler;
  QueuedMail described{.id = id,
                       .cls = mail.cls,
                       .envelope = EnvelopeOf(mail),
                       .queued_at = state_->QueuedAt(mail),
                       .size_bytes = mail.size_bytes(),
                       .recipients = {},
                       .form = FormToWrite()};
  for (std::size_t i = 0; i < mail.recipients().size(); ++i) {
    const RecipientSlot& slot = mail.recipients()[i];
    const bool claimed =
        slot.state == RecipientState::kWaiting && slot.item != kNoItem && scheduler.IsClaimed(slot.item);
    described.recipients.push_back(
        {.address = described.envelope.recipients[i].address,
         .state = claimed ? RecipientState::kClaimed : slot.state,
         .attempts = slot.attempts,
         .next_attempt = slot.state == RecipientState::kWaiting ? state_->DueOf(slot) : slot.next_attempt,
         .last = state_->Find(id.partition)->mails().AttemptOf(slot),
         .destination = slot.item == kNoItem ? std::string() : strings.Text(scheduler.DestinationOf(slot.item)),
         .was_told = slot.told_of_delay,
         .was_released = slot.was_released});
    if (slot.item == kNoItem) continue;
    DestinationStatus destination = scheduler.StatusOf(scheduler.DestinationOf(slot.item));
    if (destination.paused_until) {
      described.recipients.back().pause = {*destination.paused_until, std::move(destination.reason)};
    } else if (destination.next_claim && described.recipients.back().state == RecipientState::kWaiting) {
      described.recipients.back().pause = {*destination.next_claim, "waiting for next_hop.messages_per_minute"};
    }
  }
  return described;
}

std::vector<QueuedMail> MailQueue::List(QueueId after, std::uint32_t limit) const {
  std::vector<QueuedMail> mails;
  for (const replog::PartitionId id : SitePartitions()) {
    if (id < after.partition) continue;
    const auto left = static_cast<std::uint32_t>(limit - mails.size());
    std::ranges::move(ListPartition(std::max(after, {id, {}}), left), std::back_inserter(mails));
  }
  return mails;
}

std::vector<QueuedMail> MailQueue::ListPartition(QueueId after, std::uint32_t limit) const {
  std::vector<QueuedMail> mails;
  const QueuePartition* const partition = state_->Find(after.partition);
  while (partition != nullptr && mails.size() < limit) {
    const MailState* const mail = partition->mails().Next(after.index);
    if (mail == nullptr) break;
    after.index = mail->index();
    mails.push_back(Describe(after, *mail));
  }
  return mails;
}

std::optional<QueuedMail> MailQueue::Show(QueueId id) const {
  const MailState* mail = state_->FindMail(id);
  if (mail == nullptr) return std::nullopt;
  return Describe(id, *mail);
}

bool MailQueue::Contains(QueueId id) const {
  return state_->FindMail(id) != nullptr;
}

bool MailQueue::TakesMail(replog::PartitionId partition, const std::string& mark) const {
  return state_->Of(partition).state->TakesMail(mark);
}

bool MailQueue::TakesNotice(replog::PartitionId partition, const OutcomeEntry& outcome) const {
  return state_->Of(partition).state->TakesNotice(outcome);
}

std::vector<replog::PartitionId> MailQueue::SitePartitions() const {
  std::vector<replog::PartitionId> partitions;
  for (std::uint32_t n = 0; n < state_->log->queue_partition_count(); ++n) {
    partitions.push_back(state_->log->QueuePartition(n));
  }
  return partitions;
}

QueueStatus MailQueue::Status() const {
  std::vector<replog::PartitionId> partitions;
  for (const auto& [id, partition] : state_->hosted()) {
    if (state_->IsOfSite(id) || !partition.rests) partitions.push_back(id);
  }
  return StatusOf(partitions);
}

std::chrono::seconds MailQueue::OldestAge(RecipientState state) const {
  const base::WallTime now = state_->clock->WallNow();
  base::WallTime oldest = now;
  for (const auto& [id, partition] : state_->hosted()) {
    if (!state_->IsOfSite(id) && partition.rests) continue;
    auto* const from = state == RecipientState::kHeld ? &partition.held_from : &partition.waiting_from;
    const auto is_in_state = [state](const RecipientSlot& slot) { return slot.state == state; };
    const MailState* const mail = AdvanceToFirstWith(is_in_state, partition.state->mails(), from);
    if (mail != nullptr) oldest = std::min(oldest, state_->QueuedAt(*mail));
  }
  return std::chrono::floor<std::chrono::seconds>(now - oldest);
}

std::uint64_t MailQueue::CountHeld(queue::Hold hold) const {
  std::uint64_t count = 0;
  for (const auto& [id, partition] : state_->hosted()) {
    if (state_->IsOfSite(id) || !partition.rests) count += partition.held_for.at(std::to_underlying(hold)).recipients;
  }
  return count;
}

std::optional<QueuedMail> MailQueue::OldestHeld(queue::Hold hold) const {
  const auto has_hold = [&](const RecipientSlot& slot) { return state_->HoldOf(slot) == hold; };
  std::optional<QueuedMail> oldest;
  for (const auto& [id, partition] : state_->hosted()) {
    const State::Hosted::Held& held = partition.held_for.at(std::to_underlying(hold));
    if ((!state_->IsOfSite(id) && partition.rests) || held.recipients == 0) continue;
    const MailState* const mail = AdvanceToFirstWith(has_hold, partition.state->mails(), &held.from);
    if (mail != nullptr && (!oldest || state_->QueuedAt(*mail) < oldest->queued_at))
      oldest = Describe({id, mail->index()}, *mail);
  }
  return oldest;
}

QueueStatus MailQueue::StatusOf(std::span<const replog::PartitionId> partitions) const {
  QueueStatus status;
  for (const replog::PartitionId id : partitions) {
    const auto found = state_->hosted().find(id);
    if (found == state_->hosted().end()) continue;
    const QueueStatus& totals = found->second.totals;
    const std::uint64_t claimed = std::min(found->second.recipients_claimed, totals.recipients_waiting);
    status.mails += totals.mails;
    status.bytes += totals.bytes;
    status.recipients_waiting += totals.recipients_waiting - claimed;
    status.recipients_claimed += claimed;
    status.recipients_held += totals.recipients_held;
  }
  status.destinations = state_->scheduler.destination_count();
  status.destinations_paused = state_->scheduler.paused_count();
  return status;
}

}  // namespace queue
