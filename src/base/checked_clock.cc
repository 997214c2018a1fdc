#include "base/checked_clock.h"

#include <algorithm>
#include <cstdint>
#include <tuple>
#include <utility>

#include "base/fields.h"
#include "base/guarded.h"
#include "base/record.h"

namespace base {
namespace {

// One setting of a wall clock. At the counted time `t` it shows `origin + t`.
struct Timeline {
  WallTime origin{};
  WallTime last{};  // It has made no later timestamp.
  friend auto Fields(Of<Timeline> auto& v) { return std::tie(v.origin, v.last); }
};

// docs/format/clock.md
struct SavedClock {
  static constexpr std::uint8_t kRecordVersion = 1;

  WallTime wall{};
  std::uint64_t counted_us = 0;
  std::uint64_t allowance_us = 0;
  std::uint64_t jump_by_us = 0;  // Two's complement.
  std::uint64_t jump_at_us = 0;
  bool may_be_downtime = false;
  std::vector<Timeline> timelines{};
  friend auto Fields(Of<SavedClock> auto& v) {
    return std::tie(v.wall, v.counted_us, v.allowance_us, v.jump_by_us, v.jump_at_us, v.may_be_downtime, v.timelines);
  }
};

// The timelines that a node has seen. "Counted time" is its running time, plus the downtime that it has believed.
class Timelines {
 public:
  using Duration = CheckedClock::Duration;

  Timelines(WallTime wall, SteadyTime steady) : wall_(wall), origin_(wall), started_(steady) { Note(wall); }

  void Advance(WallTime wall, SteadyTime steady) {
    const Duration counted = counted_at_start_ + std::chrono::duration_cast<Duration>(steady - started_);
    const Duration passed = counted - std::exchange(counted_, counted);
    allowance_ = std::min<Duration>(allowance_ + passed * kDowntimePerUptime, kUnmeasuredTimeMax);
    if (const Duration by = wall - (origin_ + counted_); std::chrono::abs(by) >= kJumpMin) {
      Note(wall_ + passed);
      NoteJump({.by = by, .at = counted_});
      origin_ += by;
    }
    wall_ = wall;
    Note(wall);
  }

  void Restore(SavedClock saved) {
    const Duration gap = wall_ - saved.wall;
    const Duration allowed = std::max(Duration(0), std::min(gap, Duration(saved.allowance_us)));
    const bool is_jump = std::chrono::abs(gap - allowed) >= kJumpMin;
    // A small excess counts too. Several would add up to a jump that moves older timestamps past newer ones.
    const Duration downtime = is_jump ? allowed : std::max(allowed, gap);
    const Duration counted = Duration(saved.counted_us) + downtime;
    counted_at_start_ += counted - std::exchange(counted_, counted);
    allowance_ = Duration(saved.allowance_us) - allowed;
    origin_ = wall_ - counted_;
    timelines_ = std::move(saved.timelines);
    jump_ = {Duration(saved.jump_by_us), Duration(saved.jump_at_us), saved.may_be_downtime};
    if (is_jump) {
      Note(saved.wall + downtime, kUnsavedMax);
      NoteJump({.by = gap, .at = counted_, .may_be_downtime = gap > Duration(0)});
    }
    Note(wall_);
  }

  SavedClock Save() {
    has_news_ = false;
    const auto micros = [](Duration time) { return static_cast<std::uint64_t>(time.count()); };
    return {wall_,     micros(counted_), micros(allowance_), micros(jump_.by), micros(jump_.at), jump_.may_be_downtime,
            timelines_};
  }

  // Some clock shows this time now, and may go on unseen for `margin`.
  void Note(WallTime shown, Duration margin = kUnseenMax) {
    const WallTime origin = shown - counted_;
    const auto next = std::ranges::upper_bound(timelines_, origin - kJumpMin, {}, &Timeline::origin);
    if (next != timelines_.end() && next->origin < origin + kJumpMin) {
      next->last = std::max(next->last, shown + margin);
      return;
    }
    timelines_.insert(next, {.origin = origin, .last = shown + margin});
    // Peers repeat their clocks every second, also those that were merged here, so a full list has no news.
    if (timelines_.size() > kTimelinesMax) return MergeClosest();
    has_news_ = true;
  }

  WallTime Corrected(WallTime stamp) const {
    const auto slowest = std::ranges::find_if(timelines_, [stamp](const Timeline& one) { return stamp <= one.last; });
    // No known clock has come so far, so the timestamp is from before this process.
    if (slowest == timelines_.end()) return std::min(origin_ + counted_at_start_, wall_);
    const Duration shift = origin_ - slowest->origin;
    const WallTime corrected = std::chrono::abs(shift) < kJumpMin ? stamp : stamp + shift;
    // A clock that was not set has made it, perhaps just before the first timeline began.
    return std::min(stamp < kEarliestNow ? std::max(corrected, origin_) : corrected, wall_);
  }

  Duration Age(WallTime stamp) const {
    const Duration age = wall_ - Corrected(stamp);
    return is_on_probation() ? std::min(age, counted_ + kUnmeasuredTimeMax) : age;
  }

  std::vector<OtherClock> Others() const {
    std::vector<OtherClock> others;
    for (const Timeline& one : timelines_) {
      const WallTime now = one.origin + counted_;
      const bool is_another = std::chrono::abs(now - wall_) >= kJumpMin;
      if (is_another && now >= kEarliestNow && now - one.last < kPossibleFor) others.push_back({now, one.last});
    }
    return others;
  }

  std::vector<WallTime> Nows() const {
    std::vector<WallTime> nows{wall_};
    for (const OtherClock& other : Others()) nows.push_back(other.now);
    return nows;
  }

  std::optional<CheckedClock::Jump> RecentJump() const {
    if (jump_.by == Duration(0) || counted_ - jump_.at >= kJumpRecentFor) return std::nullopt;
    return jump_;
  }
  bool has_news() const { return has_news_; }
  // The first start has nothing to check the clock against.
  bool is_on_probation() const { return counted_ < kProbation; }

 private:
  static constexpr std::chrono::minutes kJumpMin{1};
  static constexpr std::chrono::seconds kUnseenMax{5};  // Peers tell their time every second.
  static constexpr std::chrono::hours kUnsavedMax{1};   // A process that was killed has outlived its last Save().
  static constexpr std::chrono::days kJumpRecentFor{1};
  static constexpr std::chrono::days kProbation{7};
  static constexpr std::chrono::days kPossibleFor{30};
  // A machine that is off every night is believed, and a series of restarts is not.
  static constexpr int kDowntimePerUptime = 4;
  static constexpr std::size_t kTimelinesMax = 64;

  void NoteJump(const CheckedClock::Jump& jump) {
    jump_ = jump;
    has_news_ = true;
  }

  // The slower of the two stays, so no timestamp gets older.
  void MergeClosest() {
    auto closest = timelines_.begin();
    for (auto one = closest; one + 1 != timelines_.end(); ++one) {
      if (one[1].origin - one->origin < closest[1].origin - closest->origin) closest = one;
    }
    closest->last = std::max(closest->last, closest[1].last);
    timelines_.erase(closest + 1);
  }

  WallTime wall_;
  WallTime origin_;  // Of this node's clock, since its last jump.
  SteadyTime started_;
  Duration counted_at_start_{0};
  Duration counted_{0};
  Duration allowance_ = kUnmeasuredTimeMax;  // The downtime that the next start believes.
  std::vector<Timeline> timelines_;          // Sorted by origin: the slowest first.
  CheckedClock::Jump jump_;
  bool has_news_ = false;
};

}  // namespace

struct CheckedClock::State {
  explicit State(const Clock* clock) : source(clock), timelines(clock->WallNow(), clock->SteadyNow()) {}

  // The clocks are read under the lock, so that their readings arrive in order.
  template <class F>
  auto Now(F use) {
    return timelines.With([&](Timelines& all) {
      all.Advance(source->WallNow(), source->SteadyNow());
      return use(all);
    });
  }

  const Clock* source;
  Guarded<Timelines> timelines;
};

CheckedClock::CheckedClock(const Clock* source) : source_(source), state_(std::make_unique<State>(source)) {}
CheckedClock::~CheckedClock() = default;

Result<> CheckedClock::Restore(std::string_view saved) {
  ASSIGN_OR_RETURN(DecodedRecord<SavedClock> decoded, DecodeRecord<SavedClock>(saved));
  const std::vector<Timeline>& timelines = decoded.record.timelines;
  if (timelines.empty() || !std::ranges::is_sorted(timelines, {}, &Timeline::origin))
    return Error(Errc::kCorrupt, "the record is damaged");
  state_->Now([&decoded](Timelines& all) { all.Restore(std::move(decoded.record)); });
  return {};
}

std::string CheckedClock::Save() {
  return EncodeRecord(state_->Now([](Timelines& all) { return all.Save(); }));
}

bool CheckedClock::HasNews() const {
  return state_->Now([](const Timelines& all) { return all.has_news(); });
}

std::optional<CheckedClock::Jump> CheckedClock::RecentJump() const {
  return state_->Now([](const Timelines& all) { return all.RecentJump(); });
}

WallTime::duration AgeOf(const Clock& clock, WallTime stamp) {
  const auto* const checked = dynamic_cast<const CheckedClock*>(&clock);
  if (checked == nullptr) return clock.WallNow() - stamp;
  return checked->state_->Now([stamp](const Timelines& all) { return all.Age(stamp); });
}

WallTime CorrectedTime(const Clock& clock, WallTime stamp) {
  const auto* const checked = dynamic_cast<const CheckedClock*>(&clock);
  if (checked == nullptr) return std::min(stamp, clock.WallNow());
  return checked->state_->Now([stamp](const Timelines& all) { return all.Corrected(stamp); });
}

std::vector<WallTime> PossibleNows(const Clock& clock) {
  const auto* const checked = dynamic_cast<const CheckedClock*>(&clock);
  if (checked == nullptr) return {clock.WallNow()};
  return checked->state_->Now([](const Timelines& all) { return all.Nows(); });
}

WallTime EarliestPossibleNow(const Clock& clock) {
  const auto* const checked = dynamic_cast<const CheckedClock*>(&clock);
  if (checked == nullptr) return clock.WallNow();
  return checked->state_->Now([](const Timelines& all) {
    return all.is_on_probation() ? kEarliestNow : std::max(kEarliestNow, std::ranges::min(all.Nows()));
  });
}

void NotePeerTime(const Clock& clock, WallTime shown) {
  if (const auto* const checked = dynamic_cast<const CheckedClock*>(&clock))
    checked->state_->Now([shown](Timelines& all) { all.Note(shown); });
}

std::vector<OtherClock> OtherClocks(const Clock& clock) {
  const auto* const checked = dynamic_cast<const CheckedClock*>(&clock);
  if (checked == nullptr) return {};
  return checked->state_->Now([](const Timelines& all) { return all.Others(); });
}

void NoteOtherClock(const Clock& clock, OtherClock other) {
  if (const auto* const checked = dynamic_cast<const CheckedClock*>(&clock))
    checked->state_->Now([other](Timelines& all) { all.Note(other.now, other.last - other.now); });
}

}  // namespace base
