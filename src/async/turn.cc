#include "async/turn.h"

namespace async {

Task<void> Turn::Pass() {
  const Executor executor = co_await asio::this_coro::executor;
  co_await asio::post(executor, use_task);
  began_ = std::chrono::steady_clock::now();
}

}  // namespace async
