// ProgramClock: the system's clock, which a test can move ahead. docs/testing.md, "A simulated year"
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>

#include "base/clock.h"

namespace app {

// If POSTHORN_TEST_CLOCK names a file, its first eight bytes are the seconds by which steady and wall time are ahead.
// A node and its backup processes map the same file, so their clocks move together.
//
// Thread: any. A file that cannot be mapped stops the program.
class ProgramClock final : public base::Clock {
 public:
  ProgramClock();
  ~ProgramClock() override;
  ProgramClock(const ProgramClock&) = delete;
  ProgramClock& operator=(const ProgramClock&) = delete;

  base::SteadyTime SteadyNow() const override { return system_.SteadyNow() + Lead(); }
  base::WallTime WallNow() const override { return system_.WallNow() + Lead(); }
  bool is_movable() const { return lead_seconds_ != nullptr; }

 private:
  std::chrono::seconds Lead() const { return std::chrono::seconds(is_movable() ? lead_seconds_->load() : 0); }

  base::SystemClock system_;
  std::atomic<std::int64_t>* lead_seconds_ = nullptr;
};

}  // namespace app
