#include "async/one_shot.h"

namespace async {

Task<void> Park(std::move_only_function<void()>* waiter) {
  return asio::async_initiate<const asio::use_awaitable_t<Executor>, void()>(
      [waiter](auto&& handler) { *waiter = std::forward<decltype(handler)>(handler); }, use_task);
}

}  // namespace async
