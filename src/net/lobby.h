// Lobby: where new connections wait for their sessions while more come than a thread can begin at once.
#pragma once

#include <array>
#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>

#include "async/asio.h"
#include "async/task_group.h"

namespace net {

// A thread serves what is ready in the order in which it became so, and the kernel hands out connections in theirs. In
// a flood a client that is known would wait behind thousands of others, at each of its commands, and with turns that
// long the disk seems slow. To accept a connection is cheap; it waits here, and only a few begin in each turn of the
// loop. So sessions stay few and quick, and the thread is never idle while one waits.
//
// Thread: the executor's shard, but for the figures. Memory: as much as there may be connections. Stop() before the
// end.
class Lobby {
 public:
  // Neither waits for the other.
  enum class Row : std::uint8_t { kFirst, kOthers };
  static constexpr std::size_t kFirstInATurn = 8;
  static constexpr std::size_t kOthersInATurn = 4;
  // Owns the connection: dropped, it closes it.
  using Begin = std::move_only_function<void()>;

  explicit Lobby(async::Executor executor) : executor_(executor), letting_in_(executor, "lobby") {}

  void Add(Row row, Begin begin);
  // Those who wait are closed.
  async::Task<void> Stop();

  // From any thread.
  std::size_t size() const { return size_.load(std::memory_order_relaxed); }
  // The longest of those that began last; zero when nobody waits.
  std::chrono::steady_clock::duration wait() const { return wait_.load(std::memory_order_relaxed); }

 private:
  struct Waiting {
    Begin begin;
    std::chrono::steady_clock::time_point since;
  };
  async::Task<void> LetIn();
  // Returns how long the first of them has waited.
  std::chrono::steady_clock::duration BeginSome(Row row, std::size_t count);

  async::Executor executor_;
  std::array<std::deque<Waiting>, 2> rows_;
  std::atomic<std::size_t> size_{0};
  std::atomic<std::chrono::steady_clock::duration> wait_{};
  async::TaskGroup letting_in_;  // One task, while somebody waits.
};

}  // namespace net
