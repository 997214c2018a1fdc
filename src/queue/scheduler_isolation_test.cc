// That destinations which hang, are slow or put all mail off slow down no other: the scheduler with a thousand of them
// and the workers of a node, in simulated time.
#include <algorithm>
#include <queue>
#include <vector>

#include <gtest/gtest.h>

#include "base/random.h"
#include "base/sample_testing.h"
#include "queue/scheduler.h"

namespace queue {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;
constexpr base::WallTime kBegin(seconds(1'800'000'000));

struct Load {
  std::uint64_t seed = 1;
  DestinationLimits limits;
  StringId destinations = 1000;
  // The first ones, in this order.
  StringId hanging = 0;
  StringId slow = 0;         // Take each mail, 30 s later.
  StringId putting_off = 0;  // 451 to each mail, which comes again after a minute.
  std::uint32_t workers = 256;
  std::uint32_t mails_a_second = 300;
  seconds length{900};
  seconds hang_time{300};  // A greeting that never comes.
};

// Mails come at random, workers take them; an attempt takes 50 to 250 ms, 30 s where it is slow, or as long as the
// time-out where it hangs.
class Simulation {
 public:
  explicit Simulation(Load load) : load_(load), random_(load.seed), scheduler_(load.limits) {}

  // How long mails to destinations that are well took, in milliseconds, in ascending order.
  std::vector<std::int64_t> Run() {
    while (now_ < kBegin + load_.length) {
      Arrive();
      while (!busy_.empty() && busy_.top().end <= now_) End();
      while (busy_.size() < load_.workers) {
        const auto item = scheduler_.Claim(now_, Lane::kRemote);
        if (!item.has_value()) break;
        Begin(*item);
      }
      now_ += milliseconds(1);
    }
    std::ranges::sort(took_);
    return took_;
  }

 private:
  struct Attempt {
    base::WallTime end;
    ItemId item;
    friend bool operator<(const Attempt& a, const Attempt& b) { return a.end > b.end; }
  };
  enum class Manner { kHangs, kSlow, kPutsOff, kWell };
  Manner MannerOf(ItemId item) const {
    const StringId destination = scheduler_.DestinationOf(item);
    if (destination <= load_.hanging) return Manner::kHangs;
    if (destination <= load_.hanging + load_.slow) return Manner::kSlow;
    if (destination <= load_.hanging + load_.slow + load_.putting_off) return Manner::kPutsOff;
    return Manner::kWell;
  }

  void Arrive() {
    if (random_.Below(1000) >= load_.mails_a_second) return;
    const auto destination = static_cast<StringId>(1 + random_.Below(load_.destinations));
    const ItemId item = scheduler_.Add({replog::kFirstQueuePartition, replog::Index(1)}, destination,
                                       mail::Class::kNormal, Lane::kRemote);
    came_.resize(std::max<std::size_t>(came_.size(), item + 1));
    came_[item] = now_;
    scheduler_.SetDue(item, now_);
  }
  void Begin(ItemId item) {
    // Drawn for all, so that the mails of one seed are the same whoever is not well.
    milliseconds service(50 + random_.Below(200));
    if (MannerOf(item) == Manner::kHangs) service = load_.hang_time;
    if (MannerOf(item) == Manner::kSlow) service = seconds(30);
    busy_.push({now_ + service, item});
  }
  void End() {
    const ItemId item = busy_.top().item;
    busy_.pop();
    const Manner manner = MannerOf(item);
    const Reach reach = manner == Manner::kHangs  ? Reach::kUnreachable
                        : manner == Manner::kSlow ? Reach::kReachedSlowly
                                                  : Reach::kReached;
    scheduler_.Report(scheduler_.DestinationOf(item), reach, "hangs", now_);
    if (manner == Manner::kHangs || manner == Manner::kPutsOff) {
      scheduler_.SetDue(item, now_ + seconds(60));
      scheduler_.EndClaim(item);
      return;
    }
    if (manner == Manner::kWell) took_.push_back(std::chrono::duration_cast<milliseconds>(now_ - came_[item]).count());
    scheduler_.Remove(item);
  }

  const Load load_;
  base::Random random_;
  Scheduler scheduler_;
  base::WallTime now_ = kBegin;
  std::priority_queue<Attempt> busy_;
  std::vector<base::WallTime> came_;  // By item.
  std::vector<std::int64_t> took_;
};

double P99(Load load) {
  const std::vector<std::int64_t> took = Simulation(load).Run();
  EXPECT_GT(took.size(), 100'000u);
  return static_cast<double>(took[took.size() * 99 / 100]);
}

TEST(SchedulerIsolation, TenOfAThousandDestinationsHangAndTheOthersDoNotNotice) {
  for (std::uint64_t seed = 1; seed <= base::SampleOrWhole(1u, 3u); ++seed) {
    Load load{.seed = seed};
    const double without = P99(load);
    load.hanging = 10;
    const double with = P99(load);
    EXPECT_LE(with, 1.2 * without) << "seed " << seed << ": " << with << " ms and " << without << " ms";
  }
}

TEST(SchedulerIsolation, DozensThatAreSlowOrPutAllMailOffAreNotNoticedEither) {
  if (!base::IsLongRun()) GTEST_SKIP() << base::kOnlyInLongRun;
  Load load;
  const double without = P99(load);
  load.slow = 36;
  const double slow = P99(load);
  EXPECT_LE(slow, 1.2 * without) << slow << " ms and " << without << " ms";
  load.slow = 0;
  load.putting_off = 36;
  const double put_off = P99(load);
  EXPECT_LE(put_off, 1.2 * without) << put_off << " ms and " << without << " ms";
}

// The same without the limits, so that it is they who do it.
TEST(SchedulerIsolation, WithoutLimitsTenThatHangTakeAllWorkers) {
  Load load{
      .limits = {
          .claims_max = 10'000, .claims_unanswered = 10'000, .claims_initial = 10'000, .failures_to_pause = 10'000}};
  load.length = seconds(600);
  load.hanging = 10;
  const std::vector<std::int64_t> took = Simulation(load).Run();
  EXPECT_GT(took[took.size() * 99 / 100], 2000);
}

}  // namespace
}  // namespace queue
