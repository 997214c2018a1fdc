// Pressure and StoringLimit: how much has to be refused, or to wait, so that what runs short does not run out. Pure.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>

namespace smtp {

// A controller after PIE (RFC 8033 §4.2): the pressure follows how far the load is above what may be, and how fast it
// changes. So it settles where just as much is refused as has to be, and goes back slowly, without swinging.
//
// A value. `load`: what is in use, as a part of what may be; over 1 is too much.
class Pressure {
 public:
  static constexpr std::chrono::milliseconds kTick{100};

  // Each kTick.
  void Tick(double load) {
    const double now = std::min(load, kLoadMost);
    const double before = before_;
    before_ = now;
    ticks_over_ = now > 1 ? std::min(ticks_over_ + 1, kBurstTicks) : 0;
    // A burst that is over within a second is no overload.
    if (value_ == 0 && ticks_over_ < kBurstTicks) return;
    value_ = std::clamp(value_ + kOfExcess * (now - 1) + kOfChange * (now - before), 0.0, 1.0);
  }
  double value() const { return value_; }

 private:
  static constexpr double kLoadMost = 5;  // More says nothing more.
  static constexpr double kOfExcess = 0.01;
  static constexpr double kOfChange = 0.1;
  static constexpr int kBurstTicks = 10;

  double value_ = 0;
  double before_ = 0;
  int ticks_over_ = 0;
};

// How many places there are for mails that may wait while they are stored: enough for all, while the disk has time;
// few, while others wait for it, so that they take what these leave. A mail takes the more places the larger it is.
class StoringLimit {
 public:
  static constexpr std::uint32_t kMost = 4000;
  static constexpr std::uint32_t kLeast = 8;

  // Each Pressure::kTick. `in_use`: how many are taken.
  void Tick(double load, std::uint32_t in_use) {
    if (load > 1) {
      value_ = std::max<double>(kLeast, std::min<double>(value_, in_use) * 0.7);
    } else {
      // At once after a moment that was nothing; slowly where others begin to wait again.
      value_ = std::min<double>(kMost, value_ * (load < 0.25 ? 1.5 : 1.1) + 1);
    }
  }
  std::uint32_t value() const { return static_cast<std::uint32_t>(value_); }

 private:
  double value_ = kMost;
};

}  // namespace smtp
