#include "async/deadline.h"

#include <memory>

namespace async {
namespace {

// Owners: the wait, and the timer's handler, which may still be queued when that ends.
struct Deadline {
  asio::cancellation_signal signal;
  bool expired = false;
  bool ended = false;
};

struct DeadlineEnd {
  Deadline* deadline;
  SteadyTimer* timer;
  ~DeadlineEnd() {
    deadline->ended = true;
    timer->cancel();
  }
};

}  // namespace

Task<void> Sleep(std::chrono::steady_clock::duration duration) {
  SteadyTimer timer(co_await asio::this_coro::executor, duration);
  // The timer is nobody else's: an error is the cancellation of the task, and unwinds it.
  co_await timer.async_wait(use_task);
}

Task<void> RunAtMost(Task<void> task, std::chrono::steady_clock::duration duration) {
  const Executor executor = co_await asio::this_coro::executor;
  const auto deadline = std::make_shared<Deadline>();
  SteadyTimer timer(executor, duration);
  timer.async_wait([deadline](boost::system::error_code ec) {
    if (ec || deadline->ended) return;
    deadline->expired = true;
    deadline->signal.emit(asio::cancellation_type::terminal);
  });
  // The caller's own cancellation is passed on through the same signal.
  auto caller = co_await asio::this_coro::cancellation_state;
  auto slot = caller.slot();
  if (slot.is_connected()) {
    slot.assign([deadline](asio::cancellation_type type) {
      if (!deadline->ended) deadline->signal.emit(type);
    });
  }
  const DeadlineEnd end{deadline.get(), &timer};
  try {
    co_await asio::co_spawn(executor, std::move(task), asio::bind_cancellation_slot(deadline->signal.slot(), use_task));
  } catch (...) {
    if (!deadline->expired) throw;
  }
}

}  // namespace async
