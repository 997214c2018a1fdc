// DiskWatch: whether the disk has time for work that can wait. docs/design/storage.md, "A slow disk"
#pragma once

#include <chrono>
#include <cstdint>

#include "base/clock.h"

namespace mffs {

// As in VolumeStatus.
struct Writing {
  base::SteadyTime at;
  std::uint64_t commits = 0;
  std::chrono::nanoseconds writing_time{0};
};

// In between the disk was writing nearly always, and each write took long: so all that came had to wait for it.
inline bool HoldsWritesUp(const Writing& before, const Writing& now) {
  constexpr double kNearlyAlways = 0.8;
  constexpr std::chrono::milliseconds kLongWrite{20};  // Where overload starts (smtp::Admission).
  const std::chrono::duration<double> writing = now.writing_time - before.writing_time;
  return writing >= kNearlyAlways * (now.at - before.at) && writing >= kLongWrite * (now.commits - before.commits);
}

// Thread: one. Pure.
class DiskWatch {
 public:
  // A load has its pauses, and a step of cleaning is longer than they are.
  static constexpr std::chrono::seconds kCalmFor{10};

  explicit DiskWatch(base::SteadyTime now) : before_{.at = now} {}

  // At least once a second. True: it has held writes up within kCalmFor.
  bool IsBehind(const Writing& now) {
    constexpr std::chrono::milliseconds kJudgedOver{500};
    if (now.at - before_.at >= kJudgedOver) {
      if (HoldsWritesUp(before_, now)) behind_until_ = now.at + kCalmFor;
      before_ = now;
    }
    return now.at < behind_until_;
  }

 private:
  Writing before_;
  base::SteadyTime behind_until_ = base::SteadyTime::min();
};

}  // namespace mffs
