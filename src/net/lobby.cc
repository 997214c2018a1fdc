#include "net/lobby.h"

#include <algorithm>
#include <utility>

namespace net {

using std::chrono::steady_clock;

void Lobby::Add(Row row, Begin begin) {
  rows_[std::to_underlying(row)].push_back({.begin = std::move(begin), .since = steady_clock::now()});
  if (size_.fetch_add(1, std::memory_order_relaxed) == 0) letting_in_.Spawn(LetIn());
}

async::Task<void> Lobby::Stop() {
  co_await letting_in_.Stop();
  for (std::deque<Waiting>& row : rows_) row.clear();
  size_ = 0;
  wait_ = steady_clock::duration::zero();
}

async::Task<void> Lobby::LetIn() {
  while (size() > 0) {
    co_await asio::post(executor_, async::use_task);
    const steady_clock::duration of_first = BeginSome(Row::kFirst, kFirstInATurn);
    wait_ = std::max(of_first, BeginSome(Row::kOthers, kOthersInATurn));
  }
  wait_ = steady_clock::duration::zero();
}

steady_clock::duration Lobby::BeginSome(Row row, std::size_t count) {
  std::deque<Waiting>& waiting = rows_[std::to_underlying(row)];
  if (waiting.empty()) return {};
  const steady_clock::duration waited = steady_clock::now() - waiting.front().since;
  for (std::size_t i = 0; i < count && !waiting.empty(); ++i) {
    waiting.front().begin();
    waiting.pop_front();
    size_ -= 1;
  }
  return waited;
}

}  // namespace net
