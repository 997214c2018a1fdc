#include "queue/scheduler.h"

#include <algorithm>

#include "base/check.h"

namespace queue {
namespace {

// An owner fits into one word: the partition, and below it the index. The site's queue has few partitions and high
// indexes, because a restore can merge the queues of all nodes into it. Other partitions never reach 2^47 entries.
constexpr std::uint64_t kOfSiteQueue = std::uint64_t{1} << 63;
constexpr int kSiteQueueIndexBits = 61;
constexpr int kIndexBits = 47;
constexpr std::uint32_t kFirstQueue = replog::kFirstQueuePartition.value();
constexpr std::uint32_t kOfQueue = replog::kQueuePartitionsMax;  // This bit stands for kFirstQueue.

std::uint64_t Pack(ItemOwner owner) {
  const bool is_queue = owner.partition.value() >= kFirstQueue;
  const std::uint64_t number = owner.partition.value() & ~kFirstQueue;
  const bool is_of_site = is_queue && number < replog::kPartitionsOfAQueue;
  const int index_bits = is_of_site ? kSiteQueueIndexBits : kIndexBits;
  CHECK(number < kOfQueue && owner.mail.value() >> index_bits == 0);
  if (is_of_site) return kOfSiteQueue | number << index_bits | owner.mail.value();
  return (is_queue ? kOfQueue | number : number) << index_bits | owner.mail.value();
}

ItemOwner Unpack(std::uint64_t packed) {
  const bool is_of_site = (packed & kOfSiteQueue) != 0;
  const int index_bits = is_of_site ? kSiteQueueIndexBits : kIndexBits;
  const auto high = static_cast<std::uint32_t>((packed & ~kOfSiteQueue) >> index_bits);
  const bool is_queue = is_of_site || (high & kOfQueue) != 0;
  return {replog::PartitionId((is_queue ? kFirstQueue : 0) | (high & ~kOfQueue)),
          replog::Index(packed & ((std::uint64_t{1} << index_bits) - 1))};
}

}  // namespace

ItemId Scheduler::Add(ItemOwner owner, StringId destination, mail::Class cls, Lane lane) {
  ItemId id = static_cast<ItemId>(items_.size());
  if (free_.empty()) {
    items_.emplace_back();
  } else {
    id = free_.back();
    free_.pop_back();
  }
  Item& item = items_[id];
  item = {};
  item.owner = Pack(owner);
  item.destination = destination;
  item.rank = RankOf(cls);
  item.used = true;
  const auto [found, is_new] = destinations_.try_emplace(destination, lane, limits_);
  if (is_new) found->second.capped = CappedOf(destination);
  found->second.items += 1;
  return id;
}

ItemOwner Scheduler::OwnerOf(ItemId id) const {
  return Unpack(items_[id].owner);
}

std::size_t Scheduler::memory_bytes() const {
  std::size_t in_heaps = timed_.capacity();
  for (const auto& [id, destination] : destinations_) {
    for (const Heap& heap : destination.ready) in_heaps += heap.capacity();
  }
  return items_.memory_bytes() + (free_.capacity() + in_heaps) * sizeof(ItemId);
}

void Scheduler::Remove(ItemId id) {
  Item& item = items_[id];
  CHECK(item.used);
  if (item.claimed) EndClaim(id);
  Leave(id);
  item.used = false;
  free_.push_back(id);
  const auto found = destinations_.find(item.destination);
  found->second.items -= 1;
  if (found->second.items > 0) return;
  SetWake(found->first, &found->second, false);
  destinations_.erase(found);
}

void Scheduler::SetDue(ItemId id, std::optional<base::WallTime> due) {
  Item& item = items_[id];
  CHECK(item.used);
  Leave(id);
  item.planned = due.has_value();
  if (due.has_value()) {
    const std::int64_t micros = std::clamp(due->time_since_epoch().count(), -kDueMax, kDueMax);
    item.due = std::clamp(micros + set_back_.count(), -kDueMax, kDueMax);
  }
  Enter(id);
}

template <class F>
void Scheduler::Change(ItemId id, F change) {
  const bool was_ready = items_[id].in == In::kReady;
  Leave(id);
  change(&items_[id]);
  if (was_ready) {
    PushReady(id);
  } else {
    Enter(id);
  }
}

void Scheduler::SetClass(ItemId id, mail::Class cls) {
  if (items_[id].rank == RankOf(cls)) return;
  Change(id, [cls](Item* item) { item->rank = RankOf(cls); });
}

void Scheduler::SetPressing(ItemId id, bool is_pressing) {
  CHECK(items_[id].used);
  if (items_[id].pressing == is_pressing) return;
  Change(id, [is_pressing](Item* item) { item->pressing = is_pressing; });
}

void Scheduler::SetLarge(ItemId id, bool is_large) {
  if (items_[id].large == is_large) return;
  Change(id, [is_large](Item* item) { item->large = is_large; });
}

void Scheduler::PutBehind(ItemId id, std::chrono::microseconds by) {
  if (by.count() <= 0 || items_[id].in != In::kReady) return;
  Change(id, [by](Item* item) { item->due = std::min(item->due + by.count(), kDueMax); });
}

std::optional<ItemId> Scheduler::Claim(base::WallTime now, Lane lane) {
  Advance(now);
  std::size_t heap = NextHeap(lane);
  if (heap == kHeaps) return std::nullopt;
  LaneState& state = LaneOf(lane);
  const StringId id = state.ready[heap].begin()->second;
  Destination& destination = destinations_.at(id);
  const std::uint32_t allowed = ClaimsAllowed(destination);
  // What is claimed during a pause is not sent.
  const bool uses_rate = HasRateLimit(destination) && allowed > 0;
  if (uses_rate || (lane != Lane::kLocal && destination.claims + 1 == allowed)) heap = TakeTurnAt(&destination);
  if (uses_rate) SpaceNextClaim(id, destination.capped);
  state.shares.TakeTurn(heap, StrideOf(heap, IsOld(state, heap)));
  const ItemId item = destination.ready[heap].front();
  Take(&destination.ready[heap], item);
  state.waiting[heap] -= 1;
  state.paces[heap].Note(now_);
  items_[item].claimed = true;
  items_[item].planned = false;
  items_[item].place = static_cast<std::uint32_t>(heap);
  state.claims[heap] += 1;
  destination.claims += 1;
  ListAll(id, &destination);
  return item;
}

void Scheduler::EndClaim(ItemId id) {
  Item& item = items_[id];
  CHECK(item.claimed);
  item.claimed = false;
  Destination& destination = destinations_.at(item.destination);
  CHECK(destination.claims > 0);
  destination.claims -= 1;
  LaneOf(destination.lane).claims[item.place] -= 1;
  Enter(id);
  ListAll(item.destination, &destination);
}

bool Scheduler::HasDue(base::WallTime now, Lane lane) {
  Advance(now);
  return NextHeap(lane) != kHeaps;
}

std::optional<base::WallTime> Scheduler::NextDue() const {
  std::optional<base::WallTime> next;
  if (!timed_.empty()) next = DueOf(timed_.front());
  for (const ByTime* waiting : {&paused_, &spaced_}) {
    if (!waiting->empty()) next = std::min(next.value_or(base::WallTime::max()), waiting->begin()->first);
  }
  if (next.has_value()) *next -= set_back_;
  return next;
}

// --- Turns ---

std::size_t Scheduler::NextHeap(Lane lane) const {
  const LaneState& state = lanes_[static_cast<std::size_t>(lane)];
  return state.shares.Next(
      kHeaps, [&](std::size_t heap) { return !state.ready[heap].empty() && MayClaim(lane, heap); },
      [&](std::size_t heap) { return StrideOf(heap, IsOld(state, heap)); });
}

// The lane's turns cannot decide: a class has used them up with mail for other destinations, which waits for nothing.
std::size_t Scheduler::TakeTurnAt(Destination* destination) {
  const auto stride = [&](std::size_t heap) { return StrideOf(heap, IsOld(*destination->listed[heap])); };
  const auto is_waiting = [&](std::size_t heap) { return destination->listed[heap].has_value(); };
  const std::size_t next = destination->shares.Next(kHeaps, is_waiting, stride);
  destination->shares.TakeTurn(next, stride(next));
  return next;
}

bool Scheduler::IsOld(const LaneState& state, std::size_t heap) const {
  return !state.ready[heap].empty() && IsOld(state.ready[heap].begin()->first);
}

bool Scheduler::IsOld(base::WallTime due) const {
  return IsOldAfter(now_ - due, served_within_);
}

// Where something may not be claimed a claim is under way, and whoever ends it looks for more.
bool Scheduler::MayClaim(Lane lane, std::size_t heap) const {
  // One next hop that is silent for minutes would hold up the mail for all others.
  if (lane != Lane::kLocal) return true;
  const LaneState& state = lanes_[static_cast<std::size_t>(lane)];
  if (heap == kLarge || heap == kLargeBulk) return state.claims[heap] < kLargeAtOnce;
  const bool may_wait = heap < kRanks && heap > RankOf(mail::Class::kNormal);
  return !is_overloaded_ || !may_wait || state.claims[heap] < (IsOld(state, heap) ? kOldAtOnce : 1);
}

std::uint32_t Scheduler::StrideOf(std::size_t heap, bool is_old) {
  return is_old ? std::min(kStrides[heap], kStrideOfOld) : kStrides[heap];
}

std::chrono::microseconds Scheduler::WaitOf(mail::Class cls, Lane lane) const {
  return WaitIn(RankOf(cls), lane);
}

std::chrono::microseconds Scheduler::WaitOfLarge() const {
  return std::max(WaitIn(kLarge, Lane::kLocal), WaitIn(kLargeBulk, Lane::kLocal));
}

std::chrono::microseconds Scheduler::WaitIn(std::size_t heap, Lane lane) const {
  const LaneState& state = lanes_[static_cast<std::size_t>(lane)];
  if (state.ready[heap].empty()) return std::chrono::microseconds(0);
  return std::max(AgeOfFirstIn(heap, lane), state.paces[heap].TimeFor(state.waiting[heap]));
}

std::chrono::microseconds Scheduler::AgeOfFirstIn(std::size_t heap, Lane lane) const {
  const ByTime& ready = lanes_[static_cast<std::size_t>(lane)].ready[heap];
  if (ready.empty() || ready.begin()->first > now_) return std::chrono::microseconds(0);
  return now_ - ready.begin()->first;
}

// --- Destinations ---

void Scheduler::SetLocalWorkers(std::uint32_t workers) {
  local_workers_ = workers;
  for (auto& [id, destination] : destinations_) {
    if (destination.lane == Lane::kLocal) ListAll(id, &destination);
  }
}

void Scheduler::Report(StringId id, Reach reach, const std::string& reason, base::WallTime now) {
  Advance(now);
  Destination& destination = destinations_.at(id);
  DestinationHealth& health = destination.health;
  if (reach == Reach::kAnswered) {
    health.Answered();
  } else if (reach == Reach::kReached || reach == Reach::kReachedSlowly) {
    if (reach == Reach::kReached) health.Reached(limits_);
    if (reach == Reach::kReachedSlowly) health.ReachedSlowly(limits_);
    destination.reason.reset();
    SetWake(id, &destination, false);
  } else if (reach == Reach::kThrottled && destination.claims > 1) {
    health.Throttled(destination.claims);
  } else {
    // A server that throttles a single connection can only be given time, like one that is down.
    const bool begins_pause = health.Failed(limits_, now_);
    if (begins_pause || !health.is_paused()) destination.reason = std::make_unique<std::string>(reason);
    if (begins_pause) SetWake(id, &destination, true);
  }
  ListAll(id, &destination);
}

void Scheduler::EndPause(StringId id, base::WallTime now) {
  Advance(now);
  Destination& destination = destinations_.at(id);
  SetWake(id, &destination, false);
  destination.health.EndPause(now_);
  ListAll(id, &destination);
}

DestinationStatus Scheduler::StatusOf(StringId id) const {
  const Destination& destination = destinations_.at(id);
  DestinationStatus status{.destination = {},
                           .items = destination.items,
                           .claims = destination.claims,
                           .claims_limit = ClaimsAllowed(destination)};
  if (destination.reason != nullptr) status.last_failure = *destination.reason;
  if (destination.health.is_paused()) {
    status.paused_until = destination.health.paused_until() - set_back_;
    status.reason = status.last_failure;
  }
  if (WaitsForRate(destination)) status.next_claim = destination.capped->next_claim() - set_back_;
  if (HasRateLimit(destination)) {
    for (const Heap& ready : destination.ready) status.backlog += destination.capped->caps.interval * std::ssize(ready);
  }
  return status;
}

std::vector<StringId> Scheduler::Destinations() const {
  std::vector<StringId> ids;
  ids.reserve(destinations_.size());
  for (const auto& [id, destination] : destinations_) ids.push_back(id);
  return ids;
}

std::uint32_t Scheduler::ClaimsAllowed(const Destination& destination) const {
  // Mailboxes are always reached, and nobody reports about them. With a claim to spare their mail counts as waiting for
  // workers.
  if (destination.lane == Lane::kLocal) {
    return std::max(limits_.claims_max, local_workers_ + 1) + limits_.claims_held_up;
  }
  const std::uint32_t allowed = std::min(destination.health.ClaimsAllowed(limits_, now_), limits_.claims_max);
  const std::uint32_t cap = destination.capped == nullptr ? 0 : destination.capped->caps.claims_max;
  return cap == 0 ? allowed : std::min(allowed, cap);
}

void Scheduler::SetWake(StringId id, Destination* destination, bool wakes) {
  // A pause begins after the last one is over, so that what stands in paused_ is the pause in force.
  if (destination->wakes == wakes) return;
  destination->wakes = wakes;
  const std::pair entry(destination->health.paused_until(), id);
  if (wakes) {
    paused_.insert(entry);
  } else {
    paused_.erase(entry);
  }
}

}  // namespace queue
