// As plain.h, for coroutines.
#pragma once

#include <string>

#include "async/asio.h"
#include "base/result.h"

namespace instances {

template <class T>
async::Task<T> OfTask(async::Task<T> task) {
  co_return co_await std::move(task);
}

inline async::Task<void> OfCoroutines() {
  const async::Executor executor = co_await asio::this_coro::executor;
  const async::SteadyTimer timer(executor);
  co_await OfTask<void>({});
  co_await OfTask<bool>({});
  base::Ignore(co_await OfTask<base::Result<>>({}));
  base::Ignore(co_await OfTask<base::Result<std::string>>({}));
  co_await asio::post(executor, async::use_task);
}

}  // namespace instances
