#include "async/first_to_end.h"

#include <exception>
#include <utility>

#include "async/notifier.h"
#include "async/task_group.h"

namespace async {
namespace {

struct FirstEnd {
  Notifier came;
  bool has_come = false;
};

Task<void> RunAndTellEnd(Task<void> task, FirstEnd* end) {
  co_await std::move(task);
  end->has_come = true;
  end->came.NotifyAll();
}

Task<void> StartAndAwaitFirst(std::vector<Task<void>> tasks, TaskGroup* group, FirstEnd* end) {
  for (Task<void>& task : tasks) group->Spawn(RunAndTellEnd(std::move(task), end));
  while (!end->has_come) co_await end->came.Wait();
}

}  // namespace

Task<void> FirstToEnd(std::vector<Task<void>> tasks) {
  const Executor executor = co_await asio::this_coro::executor;
  FirstEnd end{.came = Notifier(executor)};
  TaskGroup group(executor, "first to end");
  co_await Finally(StartAndAwaitFirst(std::move(tasks), &group, &end), group.Stop());
}

Task<void> Finally(Task<void> task, Task<void> cleanup) {
  std::exception_ptr error;
  try {
    co_await std::move(task);
  } catch (...) {
    error = std::current_exception();
  }
  // Resetting the cancellation state instead would lose a cancellation that comes meanwhile.
  const bool throws = co_await asio::this_coro::throw_if_cancelled();
  co_await asio::this_coro::throw_if_cancelled(false);
  const Executor executor = co_await asio::this_coro::executor;
  co_await asio::co_spawn(executor, std::move(cleanup),
                          asio::bind_cancellation_slot(asio::cancellation_slot(), use_task));
  co_await asio::this_coro::throw_if_cancelled(throws);
  if (error) std::rethrow_exception(error);
}

}  // namespace async
