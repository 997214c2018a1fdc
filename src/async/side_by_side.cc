#include "async/side_by_side.h"

#include <exception>
#include <functional>
#include <list>
#include <memory>
#include <utility>

namespace async {
namespace {

// The tasks of one call. Owners: the call, and each task until it has ended.
struct Round {
  std::list<asio::cancellation_signal> signals;
  std::size_t running = 1;   // The call itself counts while it starts them.
  std::exception_ptr error;  // The first.
  std::move_only_function<void()> caller;

  // The last one resumes the caller, inside this call.
  void End() {
    if (--running == 0) std::exchange(caller, nullptr)();
  }
};

Task<void> RunInRound(Task<void> task, Round* round) {
  try {
    co_await std::move(task);
  } catch (...) {
    if (!round->error) round->error = std::current_exception();
  }
  round->End();
}

}  // namespace

Task<void> SideBySide(std::vector<Task<void>> tasks) {
  if (tasks.empty()) co_return;
  if (tasks.size() == 1) co_return co_await std::move(tasks.front());
  const Executor executor = co_await asio::this_coro::executor;
  const auto round = std::make_shared<Round>();
  co_await asio::async_initiate<const asio::use_awaitable_t<Executor>, void()>(
      [&tasks, &round, executor](auto&& handler) {
        asio::cancellation_slot cancelled = asio::get_associated_cancellation_slot(handler);
        if (cancelled.is_connected()) {
          cancelled.assign([round](asio::cancellation_type type) {
            const auto kept = round;  // Whoever ends by it may take this function away.
            for (asio::cancellation_signal& signal : kept->signals) signal.emit(type);
          });
        }
        round->caller = std::forward<decltype(handler)>(handler);
        for (Task<void>& task : tasks) {
          round->running += 1;
          const asio::cancellation_slot slot = round->signals.emplace_back().slot();
          asio::co_spawn(executor, RunInRound(std::move(task), round.get()),
                         asio::bind_cancellation_slot(slot, [round = round](const std::exception_ptr&) {}));
        }
        round->End();
      },
      use_task);
  if (round->error) std::rethrow_exception(round->error);
}

}  // namespace async
