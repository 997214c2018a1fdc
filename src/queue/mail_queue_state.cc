#include "queue/mail_queue_state.h"

#include <algorithm>
#include <array>
#include <functional>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "queue/decision.h"
#include "replog/waiting_copies.h"

namespace queue {
namespace {

// A jump of the wall clock is noticed after this at the latest.
constexpr std::chrono::seconds kSleepMax{60};
// Mails that reach an age together came together: others have their turn between them.
constexpr int kAgedAtOnce = 1000;

}  // namespace

mffs::Stream StreamOf(mail::Class cls) {
  return mail::IsParked(cls) ? mffs::Stream::kParked : mffs::Stream::kTransit;
}

MailQueue::State::State(async::Executor executor, replog::Log* in_log, const base::Clock* by_clock, Router by_router,
                        MailQueueOptions with)
    : log(in_log),
      clock(by_clock),
      router(std::move(by_router)),
      options(std::move(with)),
      scheduler(options.destinations, options.served_within),
      random(base::SecureRandom64()),
      workers{WaitList(executor), WaitList(executor)},
      timer_(executor),
      longest_retry_(options.retry) {
  SetAges();
  for (std::uint32_t n = 0; n < log->queue_partition_count(); ++n) Of(log->QueuePartition(n));
}

void MailQueue::State::SetRetry(const RetrySchedule& retry, std::chrono::seconds delay_notice_after) {
  options.retry = retry;
  longest_retry_.delay_min = std::max(longest_retry_.delay_min, retry.delay_min);
  longest_retry_.delay_max = std::max(longest_retry_.delay_max, retry.delay_max);
  longest_retry_.jitter_percent = std::max(longest_retry_.jitter_percent, retry.jitter_percent);
  options.delay_notice_after = delay_notice_after;
  const std::vector<Age> before = std::exchange(ages_, {});
  SetAges();
  for (Age& age : ages_) {
    // Mail that has reached an age which stays is not tried again for it. Any may have reached a new one already.
    const auto same = std::ranges::find(before, age.is_lifetime, &Age::is_lifetime);
    if (same != before.end() && same->age == age.age) {
      age = *same;
    } else {
      age.next = clock->WallNow();
    }
  }
  Poke();
}

void MailQueue::State::SetAges() {
  ages_.clear();
  if (options.delay_notice_after.count() > 0) ages_.push_back({.age = options.delay_notice_after});
  ages_.push_back({.age = options.retry.give_up_after, .is_lifetime = true});
}

MailQueue::State::Hosted& MailQueue::State::Of(replog::PartitionId id) {
  const auto [place, is_new] = hosted_.try_emplace(id);
  if (is_new) place->second = {.state = std::make_unique<QueuePartition>(&strings), .rests = !IsOfSite(id)};
  return place->second;
}

QueuePartition* MailQueue::State::Find(replog::PartitionId id) {
  const auto found = hosted_.find(id);
  return found == hosted_.end() ? nullptr : found->second.state.get();
}

bool MailQueue::State::IsOfSite(replog::PartitionId id) const {
  return id.value() < replog::kFirstQueuePartition.value() + log->queue_partition_count();
}

void MailQueue::State::SetRests(replog::PartitionId id, bool rests) {
  if (std::exchange(Of(id).rests, rests) == rests) return;
  if (!IsOfSite(id)) running_ = rests ? running_ - 1 : running_ + 1;
  if (rests) return;
  // Its mail may have reached an age meanwhile.
  for (Age& age : ages_) {
    age.reached_by.erase(id);
    age.next = std::min(age.next, clock->WallNow());
  }
}

void MailQueue::State::SetDue(ItemId item, std::optional<base::WallTime> due) {
  scheduler.SetDue(item, Of(scheduler.OwnerOf(item).partition).rests ? std::nullopt : due);
}

MailState* MailQueue::State::FindMail(QueueId id) {
  QueuePartition* partition = Find(id.partition);
  return partition == nullptr ? nullptr : partition->mails().Find(id.index);
}

replog::PartitionId MailQueue::State::PartitionFor(mail::Class cls) {
  // Entries are committed in order, and parked ones wait for company: they have a partition of their own, so that no
  // other mail waits behind them.
  const std::uint32_t count = log->queue_partition_count();
  if (count == 1) return log->QueuePartition(0);
  if (mail::IsParked(cls)) return log->QueuePartition(count - 1);
  return log->QueuePartition(next_partition_++ % (count - 1));
}

bool MailQueue::State::IsReadOnly(replog::PartitionId id) const {
  if (!IsOfSite(id)) return !log->Leads(id);
  const base::Result<> admitted = log->Admit(mffs::Stream::kTransit, 0);
  if (admitted.has_value()) return false;
  // These pass, and an outcome needs less room than a mail.
  return admitted.error().code() != base::Errc::kNoSpace && admitted.error().code() != base::Errc::kBusy;
}

std::optional<Hold> MailQueue::State::HoldOf(const RecipientSlot& slot) const {
  return slot.state == RecipientState::kHeld ? Attempt::HoldIn(strings.Text(slot.attempt)) : std::nullopt;
}

bool MailQueue::State::IsLocal(const std::string& address) const {
  return LaneOf(router(address)) == Lane::kLocal;
}

Lane MailQueue::State::LaneOf(const std::string& destination) const {
  return options.lane_of ? options.lane_of(destination) : Lane::kLocal;
}

// A copy that waits for another reason than space, such as a quota, could defer everybody's mail for days.
std::size_t MailQueue::State::CountWaitingCopies(const MailState& mail) const {
  const mail::Envelope envelope = mail.Envelope(strings);
  const std::size_t count_max = replog::WaitingCopies::Of(log).CountedCopiesMax();
  std::size_t count = 0;
  for (std::size_t i = 0; i < envelope.recipients.size() && count < count_max; ++i) {
    const RecipientSlot& slot = mail.recipients()[i];
    if (slot.state != RecipientState::kWaiting || !IsLocal(envelope.recipients[i].address)) continue;
    if (slot.attempts == 0 || LacksSpace(Attempt::Decode(strings.Text(slot.attempt)).value_or(Attempt()))) count += 1;
  }
  return count;
}

void MailQueue::State::CountOut(replog::PartitionId partition, const MailState& mail) {
  Hosted& hosted = Of(partition);
  QueueStatus& totals = hosted.totals;
  mail_count -= 1;
  totals.mails -= 1;
  totals.bytes -= mail.size_bytes();
  if (replog::WaitingCopies::Counts(mail.size_bytes())) replog::WaitingCopies::Of(log).Erase(partition, mail.index());
  for (const RecipientSlot& slot : mail.recipients()) {
    if (slot.state == RecipientState::kWaiting) totals.recipients_waiting -= 1;
    if (slot.state == RecipientState::kHeld) totals.recipients_held -= 1;
    if (const auto hold = HoldOf(slot)) hosted.held_for.at(std::to_underlying(*hold)).recipients -= 1;
  }
}

void MailQueue::State::CountIn(replog::PartitionId partition, const MailState& mail) {
  Hosted& hosted = Of(partition);
  QueueStatus& totals = hosted.totals;
  mail_count += 1;
  totals.mails += 1;
  totals.bytes += mail.size_bytes();
  if (replog::WaitingCopies::Counts(mail.size_bytes()))
    replog::WaitingCopies::Of(log).Put(partition, mail.index(), mail.size_bytes(), CountWaitingCopies(mail));
  for (const RecipientSlot& slot : mail.recipients()) {
    if (slot.state == RecipientState::kWaiting) {
      totals.recipients_waiting += 1;
      hosted.waiting_from = std::min(hosted.waiting_from.value_or(mail.index()), mail.index());
    } else if (slot.state == RecipientState::kHeld) {
      totals.recipients_held += 1;
      hosted.held_from = std::min(hosted.held_from.value_or(mail.index()), mail.index());
    }
    if (const auto hold = HoldOf(slot)) {
      Hosted::Held& held = hosted.held_for.at(std::to_underlying(*hold));
      held.recipients += 1;
      held.from = std::min(held.from.value_or(mail.index()), mail.index());
    }
  }
}

void MailQueue::State::Schedule(replog::PartitionId partition, MailState* mail, const mail::Envelope& envelope) {
  const std::vector<mail::Recipient>& recipients = envelope.recipients;
  if (recipients.size() == 1) {
    ScheduleOne(partition, mail, envelope);
    return;
  }
  std::map<std::string, ItemId> items;
  for (std::size_t i = 0; i < recipients.size(); ++i) {
    RecipientSlot& slot = mail->recipients()[i];
    if (IsOver(slot.state)) continue;
    const auto [found, is_new] = items.try_emplace(router(recipients[i].address), kNoItem);
    if (is_new) found->second = AddItem(partition, *mail, found->first);
    slot.item = found->second;
  }
  Reschedule(*mail);
  PutBehind(*mail, envelope);
}

// As Schedule, without what only several recipients need: most mails have one, and a start schedules a million.
void MailQueue::State::ScheduleOne(replog::PartitionId partition, MailState* mail, const mail::Envelope& envelope) {
  RecipientSlot& slot = mail->recipients().front();
  if (IsOver(slot.state)) return;
  slot.item = AddItem(partition, *mail, router(envelope.recipients.front().address));
  scheduler.Advance(clock->WallNow());  // So that what is due now does not count as put off.
  if (slot.state == RecipientState::kWaiting) {
    SetDue(slot.item, DueOf(slot));
    PutBehind(slot.item, *mail, envelope, std::array<std::string_view, 1>{envelope.recipients.front().address});
  }
  Poke();
}

void MailQueue::State::PutBehind(const MailState& mail, const mail::Envelope& envelope) {
  std::map<ItemId, std::vector<std::string_view>> items;
  for (std::size_t i = 0; i < envelope.recipients.size(); ++i) {
    const RecipientSlot& slot = mail.recipients()[i];
    if (slot.item == kNoItem || slot.state != RecipientState::kWaiting) continue;
    items[slot.item].emplace_back(envelope.recipients[i].address);
  }
  for (const auto& [item, recipients] : items) PutBehind(item, mail, envelope, recipients);
}

void MailQueue::State::PutBehind(ItemId item, const MailState& mail, const mail::Envelope& envelope,
                                 std::span<const std::string_view> recipients) {
  if (mail.cls == mail::Class::kUnjudged) return;  // It gets its place with its verdict.
  const std::chrono::microseconds behind_max = options.served_within / 4;
  const base::SteadyTime now = clock->SteadyNow();
  // A flood of suspect mail puts no other mail of the same names behind.
  const std::uint32_t group = RuleOf(mail.cls).rank;
  const auto count = static_cast<std::uint32_t>(recipients.size());
  std::chrono::microseconds behind{0};
  if (!envelope.auth_account.empty()) {
    behind = sent_.Charge(envelope.auth_account, group, count, behind_max, now);
  } else if (!envelope.sender.empty()) {  // Notices are from nobody, and nobody's fault.
    // Anybody can write a sender's address: who does so from elsewhere does not put the true one's mail behind.
    const std::uint64_t client = std::hash<std::string>()(envelope.client_ip) & ~std::uint64_t{0xff};
    behind = sent_.Charge(envelope.sender, client | group, count, behind_max, now);
  }
  // They get it together, and none of them waits for what another one gets.
  std::chrono::microseconds least = behind_max;
  for (const std::string_view recipient : recipients) {
    least = std::min(least, received_.Charge(recipient, group, 1, behind_max, now));
  }
  scheduler.PutBehind(item, std::max(behind, least));
}

ItemId MailQueue::State::AddItem(replog::PartitionId partition, const MailState& mail, const std::string& destination) {
  const base::WallTime queued_at = QueuedAt(mail);
  for (Age& age : ages_) age.next = std::min(age.next, queued_at + age.age);
  return scheduler.Add({partition, mail.index()}, strings.Add(destination), mail.cls, LaneOf(destination));
}

void MailQueue::State::Reschedule(const MailState& mail) {
  struct Waiting {
    std::optional<base::WallTime> due;
    std::uint32_t recipients = 0;
  };
  std::map<ItemId, Waiting> items;
  for (const RecipientSlot& slot : mail.recipients()) {
    if (slot.item == kNoItem) continue;
    Waiting& waiting = items[slot.item];
    if (slot.state != RecipientState::kWaiting) continue;
    waiting.due = std::min(waiting.due.value_or(base::WallTime::max()), DueOf(slot));
    waiting.recipients += 1;
  }
  scheduler.Advance(clock->WallNow());  // So that what is due now does not count as put off.
  for (const auto& [item, waiting] : items) {
    scheduler.SetClass(item, mail.cls);
    scheduler.SetLarge(item, Scheduler::IsLarge(waiting.recipients, mail.size_bytes()));
    SetDue(item, waiting.due);
  }
  Poke();
}

std::optional<base::WallTime> MailQueue::State::DueOf(const MailState& mail, ItemId item) const {
  std::optional<base::WallTime> due;
  for (const RecipientSlot& slot : mail.recipients()) {
    if (slot.item != item || slot.state != RecipientState::kWaiting) continue;
    due = std::min(due.value_or(base::WallTime::max()), DueOf(slot));
  }
  return due;
}

void MailQueue::State::Unschedule(const MailState& mail) {
  std::vector<ItemId> items;
  for (const RecipientSlot& slot : mail.recipients()) {
    if (slot.item != kNoItem) items.push_back(slot.item);
  }
  std::ranges::sort(items);
  const auto repeated = std::ranges::unique(items);
  items.erase(repeated.begin(), repeated.end());
  for (const ItemId item : items) RemoveItem(item);
}

void MailQueue::State::Empty(replog::PartitionId id) {
  const MailTable& mails = Of(id).state->mails();
  for (const MailState* mail = mails.Next({}); mail != nullptr; mail = mails.Next(mail->index())) {
    CountOut(id, *mail);
    Unschedule(*mail);
  }
  Of(id).state = std::make_unique<QueuePartition>(&strings);
}

void MailQueue::State::RemoveItem(ItemId item) {
  const StringId destination = scheduler.DestinationOf(item);
  scheduler.Remove(item);
  strings.Drop(destination);
}

void MailQueue::State::RouteAnew(replog::PartitionId partition, MailState* mail,
                                 const std::vector<mail::Recipient>& recipients) {
  bool has_misrouted = false;
  for (std::size_t i = 0; i < recipients.size() && !has_misrouted; ++i) {
    has_misrouted = IsMisrouted(mail->recipients()[i], recipients[i]);
  }
  if (!has_misrouted) return;
  std::map<std::string, ItemId> items;
  for (const RecipientSlot& slot : mail->recipients()) {
    if (slot.item != kNoItem) items.emplace(strings.Text(scheduler.DestinationOf(slot.item)), slot.item);
  }
  std::set<ItemId> left;
  for (std::size_t i = 0; i < recipients.size(); ++i) {
    RecipientSlot& slot = mail->recipients()[i];
    if (!IsMisrouted(slot, recipients[i])) continue;
    left.insert(slot.item);
    slot.item = kNoItem;
    if (IsOver(slot.state)) continue;
    const auto [found, is_new] = items.try_emplace(router(recipients[i].address), kNoItem);
    if (is_new) found->second = AddItem(partition, *mail, found->first);
    slot.item = found->second;
  }
  for (const RecipientSlot& slot : mail->recipients()) left.erase(slot.item);
  for (const ItemId item : left) RemoveItem(item);
  Reschedule(*mail);
}

bool MailQueue::State::IsMisrouted(const RecipientSlot& slot, const mail::Recipient& recipient) const {
  return slot.item != kNoItem && !scheduler.IsClaimed(slot.item) &&
         router(recipient.address) != strings.Text(scheduler.DestinationOf(slot.item));
}

void MailQueue::State::Poke() {
  const bool nobody_waits = std::ranges::all_of(workers, &WaitList::empty);
  if (nobody_waits || !GivesClaims()) return;
  const base::WallTime now = clock->WallNow();
  SweepAges(now);
  bool somebody_waits = false;
  for (std::size_t lane = 0; lane < kLaneCount; ++lane) {
    if (workers[lane].empty()) continue;
    if (scheduler.HasDue(now, static_cast<Lane>(lane))) {
      workers[lane].WakeOne();
    } else {
      somebody_waits = true;
    }
  }
  if (somebody_waits) ArmTimer(now);
}

std::optional<ItemId> MailQueue::State::TakeDue(Lane lane) {
  if (!GivesClaims()) return std::nullopt;
  const base::WallTime now = clock->WallNow();
  SweepAges(now);
  const std::optional<ItemId> item = scheduler.Claim(now, lane);
  if (!item.has_value()) ArmTimer(now);
  return item;
}

bool MailQueue::State::SetsAside(ItemId item) {
  const replog::PartitionId id = scheduler.OwnerOf(item).partition;
  // Else GivesClaims() has said it.
  if (running_ > 0 && IsReadOnly(id)) SetRests(id, true);
  if (!Of(id).rests) return false;
  scheduler.SetPressing(item, false);
  scheduler.EndClaim(item);
  return true;
}

void MailQueue::State::SweepAges(base::WallTime now) {
  for (Age& age : ages_) {
    // Later than any mail reaches it: the clock was ahead.
    const bool is_too_late = age.next != base::WallTime::max() && age.next - now > age.age;
    if (now < age.next && !is_too_late) continue;
    age.next = base::WallTime::max();
    int left = kAgedAtOnce;
    for (const auto& [id, partition] : hosted_) {
      if (partition.rests) continue;
      replog::Index& reached = age.reached_by[id];
      const MailState* mail = partition.state->mails().Next(reached);
      for (; mail != nullptr && left > 0 && AgeOf(*mail) >= age.age; --left) {
        Press(*mail, now);
        reached = mail->index();
        mail = partition.state->mails().Next(reached);
      }
      if (mail != nullptr) age.next = std::min(age.next, now - AgeOf(*mail) + age.age);
    }
  }
}

void MailQueue::State::Press(const MailState& mail, base::WallTime now) {
  for (const RecipientSlot& slot : mail.recipients()) {
    if (slot.item == kNoItem || slot.state != RecipientState::kWaiting || scheduler.IsClaimed(slot.item)) continue;
    scheduler.SetPressing(slot.item, true);
    scheduler.SetDue(slot.item, now);
  }
}

bool MailQueue::State::IsTooOld(const MailState& mail, ItemId item) const {
  if (AgeOf(mail) < options.retry.give_up_after) return false;
  return std::ranges::none_of(mail.recipients(), [&](const RecipientSlot& slot) {
    return slot.item == item && slot.state == RecipientState::kWaiting && BeginsAnew(slot, slot.attempts);
  });
}

void MailQueue::State::ArmTimer(base::WallTime now) {
  base::WallTime due = scheduler.NextDue().value_or(base::WallTime::max());
  for (const Age& age : ages_) due = std::min(due, age.next);
  if (due == base::WallTime::max() || armed_for_ == due) return;
  armed_for_ = due;
  const auto wait = std::clamp<std::chrono::microseconds>(due - now, std::chrono::microseconds(0), kSleepMax);
  timer_.expires_after(wait);
  timer_.async_wait([this, alive = std::weak_ptr<bool>(alive_)](boost::system::error_code error) {
    if (error || alive.expired()) return;
    armed_for_.reset();
    Poke();
  });
}

}  // namespace queue
