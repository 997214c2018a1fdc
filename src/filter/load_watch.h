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
// To judge a mail later takes more of the processor's time in all than to judge it now. That carries a node over a
// burst, and makes a lasting overload worse: so only the first mails of a busy time are put off.
//
// Thread: the shard of the executor.
class LoadWatch {
 public:
  static constexpr std::chrono::milliseconds kLongWait{200};
  static constexpr std::uint32_t kWaitsInARow = 3;
  static constexpr std::chrono::milliseconds kBusyFor{1000};  // After the last long wait.
  static constexpr std::uint32_t kBurstMails = 500;
  static constexpr std::chrono::seconds kCalmAfter{10};  // Without being busy: the next busy time is another one.

  // `clock` is borrowed.
  LoadWatch(async::Executor executor, const base::Clock* clock)
      : executor_(std::move(executor)), clock_(clock), state_(std::make_shared<State>()) {}

  bool IsBusy();
  // While it is busy, for a mail that could be judged later. False: the burst has had its share.
  bool PutsOff();

 private:
  // A measurement may end later than this.
  struct State {
    bool is_measuring = false;
    std::uint32_t long_waits = 0;  // In a row.
    base::SteadyTime busy_until{};
    std::uint32_t put_off = 0;  // In this busy time.
  };
  void Measure();

  async::Executor executor_;
  const base::Clock* clock_;
  std::shared_ptr<State> state_;
};

}  // namespace filter
