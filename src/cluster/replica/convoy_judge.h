// ConvoyJudge: whether a node's disk keeps so much mail waiting that the links may keep it a moment too.
// docs/decisions/0097-convoys.md
#pragma once

#include <chrono>
#include <cstdint>

namespace cluster::replica {

// Thread: one. Pure.
class ConvoyJudge {
 public:
  static constexpr std::chrono::milliseconds kInterval{50};
  // Of the second before: writes of partitions, and how long they took on average.
  static constexpr std::uint32_t kWritesToBegin = 100;
  static constexpr std::chrono::milliseconds kWriteToBegin = 2 * kInterval;

  void Written(std::chrono::steady_clock::duration took) {
    writes_ += 1;
    took_ += took;
  }

  // Once a second. Half of what begins convoys keeps them going. A disk that is done with one before the next one comes
  // would stand idle for their sake.
  bool Look() {
    const std::uint32_t share = wants_convoys_ ? 2 : 1;
    wants_convoys_ = writes_ >= kWritesToBegin / share && took_ >= writes_ * kWriteToBegin / share;
    writes_ = 0;
    took_ = {};
    return wants_convoys_;
  }

 private:
  std::uint32_t writes_ = 0;
  std::chrono::steady_clock::duration took_{};
  bool wants_convoys_ = false;
};

}  // namespace cluster::replica
