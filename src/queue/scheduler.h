// Scheduler: which mail goes next to which destination. Pure: no clock, no I/O.
#pragma once

#include <array>
#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/chunked_vector.h"
#include "base/clock.h"
#include "mail/envelope/class.h"
#include "queue/destination.h"
#include "queue/pace.h"
#include "queue/shared_strings.h"
#include "queue/shares.h"
#include "replog/types.h"

namespace queue {

using ItemId = std::uint32_t;
inline constexpr ItemId kNoItem = ~ItemId{0};

// What is scheduled: the recipients of one mail that have one destination.
struct ItemOwner {
  replog::PartitionId partition;
  replog::Index mail;
};

// Order: by class (known; normal; unjudged; bulk; suspect and held), and in a class by the time an attempt is due.
// While more is due than the workers can take each class has its share (see kStrides), so that none waits for ever; one
// whose first mail has waited for half of `served_within` gets as much as normal mail until it is back below that.
// Large mails, those to many recipients, are a kind of their own among the classes: small ones go before them.
//
// How many claims a destination has at a time follows what its attempts meet (DestinationHealth), and what waits for it
// keeps no other destination waiting. Where these claims are what lacks, the classes share them in the same way. Every
// call costs O(log n) of what waits.
//
// A pressing item comes even while its destination is paused: not to be tried, but since its sender must be told of the
// delay, or that the mail is given up.
//
// Times that are told and asked for are the wall clock's. Where that is set back, time goes on in here from where it
// was: what was due stays due, what is planned and a pause last as long as they were meant to.
//
// Thread: one. Item numbers are used again after Remove. Memory: 24 bytes an item, and 4 (up to 8 while a heap grows)
// while an attempt is planned. A destination is forgotten with its last item.
class Scheduler {
 public:
  // Of one item; from so many on it is large. So it is if that much has to be written for them: a copy each.
  static constexpr std::uint32_t kLargeRecipients = 50;
  static constexpr std::uint64_t kLargeBytes = 2u << 20;
  static constexpr bool IsLarge(std::uint32_t recipients, std::uint64_t mail_bytes) {
    return recipients >= kLargeRecipients || (recipients > 1 && recipients * mail_bytes > kLargeBytes);
  }

  // Old mail stops yielding to other mail, which leaves half of `served_within` to deliver it.
  static constexpr bool IsOldAfter(std::chrono::microseconds waited, std::chrono::seconds served_within) {
    return waited >= served_within / 2;
  }

  explicit Scheduler(DestinationLimits limits, std::chrono::seconds served_within = std::chrono::hours(4))
      : limits_(limits), served_within_(served_within) {}

  void SetServedWithin(std::chrono::seconds served_within) { served_within_ = served_within; }
  // So many put mail into mailboxes. No local destination runs out of claims before they are all at work.
  void SetLocalWorkers(std::uint32_t workers);
  // While the node has more to do than it can, bulk and suspect mail is put into mailboxes one at a time, so that it
  // takes neither workers nor disk from other mail; of what has waited for long two go at a time.
  void SetOverloaded(bool is_overloaded) { is_overloaded_ = is_overloaded; }
  // Replaces the caps of all remote destinations. The classes share a destination's rate as they share its claims. The
  // time of its last claim is kept while it has no items, so its number must stay its own until the next call.
  void SetCaps(const std::map<StringId, DestinationCaps>& caps, base::WallTime now);

  // What is due only later than it was told the time was put off: new mail goes before it for a minute.
  // The item waits until somebody says when it is due. All items of a destination are in one lane.
  ItemId Add(ItemOwner owner, StringId destination, mail::Class cls, Lane lane = Lane::kLocal);
  void Remove(ItemId item);
  // Nothing: no attempt is planned. Of a claimed item it counts once the claim ends.
  void SetDue(ItemId item, std::optional<base::WallTime> due);
  void SetClass(ItemId item, mail::Class cls);
  void SetPressing(ItemId item, bool is_pressing);
  void SetLarge(ItemId item, bool is_large);
  // What is due goes as if it had become due so much later: others of its class pass it, nothing else changes.
  void PutBehind(ItemId item, std::chrono::microseconds by);

  // The next item due at `now`, which is claimed then.
  std::optional<ItemId> Claim(base::WallTime now, Lane lane = Lane::kLocal);
  void EndClaim(ItemId item);
  // What an attempt for the destination met; `reason` is kept until one reaches it.
  void Report(StringId destination, Reach reach, const std::string& reason, base::WallTime now);
  // One mail of a paused destination tries now.
  void EndPause(StringId destination, base::WallTime now);
  // What is due at `now` is ready from here on. Claim and HasDue do the same; told before a million items are added
  // that are due already, it spares them the way through the heap of those that are not.
  void Advance(base::WallTime now);
  // Claim would give an item.
  bool HasDue(base::WallTime now, Lane lane = Lane::kLocal);
  // The time that it was told last.
  base::WallTime now() const { return now_ - set_back_; }
  // How long the first mail of a class has been due that could go if the lane had workers for it; or how long one that
  // comes now will wait for those before it, if that is more.
  std::chrono::microseconds WaitOf(mail::Class cls, Lane lane = Lane::kLocal) const;
  // The same of large mails for mailboxes that are not suspect, which WaitOf() leaves out.
  std::chrono::microseconds WaitOfLarge() const;
  // How long the first mail of a class for mailboxes has been due. What is put behind does not count before its time:
  // mail that comes now goes before it.
  std::chrono::microseconds AgeOfFirst(mail::Class cls) const { return AgeOfFirstIn(RankOf(cls), Lane::kLocal); }
  // The earliest time in the future at which something becomes due.
  std::optional<base::WallTime> NextDue() const;

  ItemOwner OwnerOf(ItemId item) const;
  StringId DestinationOf(ItemId item) const { return items_[item].destination; }
  bool IsClaimed(ItemId item) const { return items_[item].claimed; }
  bool IsPressing(ItemId item) const { return items_[item].pressing; }
  // No attempt is made now.
  bool IsPaused(StringId destination) const { return ClaimsAllowed(destinations_.at(destination)) == 0; }
  // Without its name.
  bool HasDestination(StringId destination) const { return destinations_.contains(destination); }
  DestinationStatus StatusOf(StringId destination) const;
  // In the order of their numbers.
  std::vector<StringId> Destinations() const;
  std::size_t destination_count() const { return destinations_.size(); }
  std::size_t paused_count() const { return paused_.size(); }
  std::size_t item_count() const { return items_.size() - free_.size(); }
  // Of all items, but not what there is once for each destination.
  std::size_t memory_bytes() const;

 private:
  static constexpr std::size_t kRanks = mail::kClassRanks;
  // What is ready stands in a heap for each rank. Others behind them are for what is unjudged, so that mail which has
  // its verdict does not wait once more behind mail without; for large mails that are good, and those that are bulk;
  // and for what is pressing: its mail is not.
  static constexpr std::size_t kUnjudged = kRanks;
  static constexpr std::size_t kLarge = kRanks + 1;
  static constexpr std::size_t kLargeBulk = kRanks + 2;
  static constexpr std::size_t kPressing = kRanks + 3;
  static constexpr std::size_t kHeaps = kRanks + 4;
  // Of the heaps, in their order, as Shares has them: known mail has twice the share of normal mail, and so on.
  static constexpr std::array<std::uint32_t, kHeaps> kStrides{1, 2, 8, 32, 2, 8, 8, 8};
  static constexpr std::uint32_t kStrideOfOld = 2;
  static_assert(kHeaps <= Shares::kKindsMax && kRanks == 4);
  // Large mails of each of the two kinds that are put into mailboxes at once: the other workers are for small ones.
  static constexpr std::uint32_t kLargeAtOnce = 2;
  // The same of each kind that may wait and is old, while there is too much to do.
  static constexpr std::uint32_t kOldAtOnce = 2;
  // Or kUnjudged.
  static constexpr std::uint8_t RankOf(mail::Class cls) {
    return cls == mail::Class::kUnjudged ? std::uint8_t{kUnjudged} : RuleOf(cls).rank;
  }

  enum class In : std::uint8_t { kNoHeap, kTimed, kReady };
  // It is packed, since there is one for each mail. 2^53 microseconds are 285 years.
  struct Item {
    std::uint64_t owner = 0;
    std::int64_t due : 54 = 0;  // Microseconds since 1970. Of what is ready: by which it stands in its heap.
    bool large : 1 = false;
    std::uint64_t rank : 3 = 0;  // As RankOf() has it.
    In in : 2 = In::kNoHeap;
    bool planned : 1 = false;
    bool claimed : 1 = false;
    bool used : 1 = false;
    bool pressing : 1 = false;
    StringId destination = 0;
    std::uint32_t place = 0;  // In its heap; of a claimed one the heap that it was in.
  };
  static_assert(sizeof(Item) == 24);
  static constexpr std::int64_t kDueMax = (std::int64_t{1} << 53) - 1;
  // A binary heap of items whose top is the earliest; of equal ones the one with the lowest number.
  using Heap = std::vector<ItemId>;
  struct Capped {
    DestinationCaps caps;
    base::WallTime last_claim;
    base::WallTime next_claim() const { return last_claim + caps.interval; }
  };
  struct Destination {
    Destination(Lane in_lane, const DestinationLimits& limits) : lane(in_lane), health(limits) {}

    Lane lane;
    std::uint32_t claims = 0;
    std::uint32_t items = 0;
    DestinationHealth health;
    std::unique_ptr<std::string> reason;  // Null unless its last attempt has failed.
    Capped* capped = nullptr;             // In capped_. Null for most.
    Heap ready[kHeaps];
    // Under which it stands in ready_destinations_.
    std::optional<base::WallTime> listed[kHeaps];
    Shares shares;       // Of its last place.
    bool wakes = false;  // It stands in paused_.
  };
  using ByTime = std::set<std::pair<base::WallTime, StringId>>;
  // What workers of their own serve, by heap.
  struct LaneState {
    // Destinations with something ready and claims to spare, by the due time of their first.
    std::array<ByTime, kHeaps> ready;
    std::array<std::uint32_t, kHeaps> waiting{};  // Items that are ready, claims to spare or not.
    std::array<std::uint32_t, kHeaps> claims{};
    std::array<Pace, kHeaps> paces{};
    Shares shares{};
  };

  bool IsBefore(ItemId a, ItemId b) const;
  base::WallTime DueOf(ItemId item) const { return base::WallTime(base::WallTime::duration(items_[item].due)); }
  void Put(Heap* heap, std::size_t place, ItemId item);
  void SiftUp(Heap* heap, std::size_t place);
  void SiftDown(Heap* heap, std::size_t place);
  void Push(Heap* heap, ItemId item, In in);
  void Take(Heap* heap, ItemId item);
  void Enter(ItemId item);
  void Leave(ItemId item);
  void PushReady(ItemId item);
  void TakeReady(ItemId item);
  // Changes what decides in which heap an item stands.
  template <class F>
  void Change(ItemId item, F change);
  static std::size_t HeapOf(const Item& item) {
    if (item.pressing) return kPressing;
    if (!item.large || item.rank == RankOf(mail::Class::kSuspect)) return item.rank;
    return item.rank == RankOf(mail::Class::kBulk) ? kLargeBulk : kLarge;
  }
  LaneState& LaneOf(Lane lane) { return lanes_[static_cast<std::size_t>(lane)]; }
  // From which heap the next claim of a lane comes; kHeaps: there is none now.
  std::size_t NextHeap(Lane lane) const;
  // The same for the last place of a destination; takes the turn.
  std::size_t TakeTurnAt(Destination* destination);
  std::chrono::microseconds AgeOfFirstIn(std::size_t heap, Lane lane) const;
  std::chrono::microseconds WaitIn(std::size_t heap, Lane lane) const;
  bool IsOld(const LaneState& state, std::size_t heap) const;
  bool IsOld(base::WallTime due) const;
  bool MayClaim(Lane lane, std::size_t heap) const;
  static std::uint32_t StrideOf(std::size_t heap, bool is_old);
  std::uint32_t ClaimsAllowed(const Destination& destination) const;
  void SetWake(StringId id, Destination* destination, bool wakes);
  Capped* CappedOf(StringId id);
  static bool HasRateLimit(const Destination& destination);
  bool WaitsForRate(const Destination& destination) const;
  void SpaceNextClaim(StringId id, Capped* capped);
  void WakeSpaced();
  void List(StringId id, Destination* destination, std::size_t heap);
  void ListAll(StringId id, Destination* destination);

  DestinationLimits limits_;
  std::chrono::seconds served_within_;
  std::uint32_t local_workers_ = 0;
  bool is_overloaded_ = false;
  base::ChunkedVector<Item> items_;
  std::vector<ItemId> free_;
  Heap timed_;
  base::WallTime now_;  // What is due up to here stands in the destinations' heaps.
  // How far the wall clock was set back in all: so much later than by that one are all times in here.
  base::WallTime::duration set_back_{0};
  std::map<StringId, Destination> destinations_;
  std::array<LaneState, kLaneCount> lanes_;
  ByTime paused_;  // By the end of the pause, until it is over.
  std::map<StringId, Capped> capped_;
  ByTime spaced_;  // Those of capped_ whose next claim is in the future, by its time.
};

}  // namespace queue
