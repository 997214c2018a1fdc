// LoadWatch: whether a shard has more to do than it can, so that what is not urgent should wait.
#pragma once

#include <chrono>
#include <cstdint>
#include <memory>

#include "async/asio.h"
#include "base/clock.h"

namespace filter {

// Asked with each mail, it measures how long work that is ready waits for its turn. Three long waits in a row make the
// shard busy: one may be a thread that the kernel has put aside.
//
// Thread: the shard of the executor.
class LoadWatch {
 public:
  static constexpr std::chrono::milliseconds kLongWait{200};
  static constexpr std::uint32_t kWaitsInARow = 3;
  static constexpr std::chrono::milliseconds kBusyFor{1000};  // After the last long wait.

  // `clock` is borrowed.
  LoadWatch(async::Executor executor, const base::Clock* clock)
      : executor_(std::move(executor)), clock_(clock), state_(std::make_shared<State>()) {}

  bool IsBusy();

 private:
  // A measurement may end later than this.
  struct State {
    bool is_measuring = false;
    std::uint32_t long_waits = 0;  // In a row.
    base::SteadyTime busy_until{};
  };
  void Measure();

  async::Executor executor_;
  const base::Clock* clock_;
  std::shared_ptr<State> state_;
};

}  // namespace filter
