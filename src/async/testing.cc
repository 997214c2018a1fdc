#include "async/testing.h"

#include <exception>

#include "base/check.h"

namespace async {

void RunTask(asio::io_context& context, Task<void> task) {
  std::exception_ptr error;
  bool ended = false;
  asio::co_spawn(context.get_executor(), std::move(task), [&](const std::exception_ptr& thrown) {
    error = thrown;
    ended = true;
  });
  context.restart();
  const auto work = asio::make_work_guard(context);
  while (!ended) CHECK(context.run_one() > 0);
  if (error) std::rethrow_exception(error);
}

}  // namespace async
