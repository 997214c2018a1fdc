// ConvoyJudge: whether a node's disk keeps so much mail waiting that the links may keep it a moment too.
// docs/decisions/0097-convoys.md
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <utility>

#include "base/clock.h"

namespace cluster::replica {

// Thread: one. Pure.
class ConvoyJudge {
 public:
  static constexpr std::chrono::milliseconds kInterval{80};
  // Of the second before: writes of partitions, and how long they took on average.
  static constexpr std::uint32_t kWritesToBegin = 100;
  static constexpr std::chrono::milliseconds kWriteToBegin{100};
  static constexpr std::chrono::milliseconds kWriteToGoOn{20};
  // After convoys that have twice in a row ended with the first look, though the load went on.
  static constexpr std::chrono::seconds kRest{30};

  void Written(base::SteadyTime began, base::SteadyTime now) {
    second_.writes += 1;
    second_.took += now - began;
    second_.busy += now - std::max(began, last_written_);
    last_written_ = now;
  }

  // Once a second.
  bool Look(base::SteadyTime now) {
    const bool is_loaded = second_.writes >= kWritesToBegin / 2;
    if (looks_in_convoy_ == 0) {
      const bool is_behind = second_.writes >= kWritesToBegin && second_.took >= second_.writes * kWriteToBegin;
      if (is_behind && now >= rests_until_) looks_in_convoy_ = 1;
    } else if (is_loaded && IsDiskTheLimit(now)) {
      looks_in_convoy_ += 1;
    } else {
      const bool were_in_vain = is_loaded && looks_in_convoy_ == 1;
      if (std::exchange(last_were_in_vain_, were_in_vain) && were_in_vain) rests_until_ = now + kRest;
      looks_in_convoy_ = 0;
    }
    second_ = {.began = now};
    return looks_in_convoy_ > 0;
  }

 private:
  struct Second {
    base::SteadyTime began{};
    std::uint32_t writes = 0;
    base::SteadyTime::duration took{};  // Of all together.
    base::SteadyTime::duration busy{};  // With one at least.
  };

  // Else it stands idle for the sake of convoys, or is so quick that nothing would wait without them.
  bool IsDiskTheLimit(base::SteadyTime now) const {
    return 4 * second_.busy >= 3 * (now - second_.began) && second_.took >= second_.writes * kWriteToGoOn;
  }

  Second second_;
  base::SteadyTime last_written_{};
  std::uint64_t looks_in_convoy_ = 0;
  bool last_were_in_vain_ = false;
  base::SteadyTime rests_until_{};
};

}  // namespace cluster::replica
