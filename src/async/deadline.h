// WithDeadline and Sleep: time limits for whole tasks. (Boost 1.81 has no asio::cancel_after.)
// Sessions do not use this per read: net::Connection has a coarse sweep that costs nothing an operation.
#pragma once

#include <type_traits>
#include <utility>

#include "async/asio.h"
#include "async/outcome.h"
#include "base/result.h"

namespace async {

Task<void> Sleep(std::chrono::steady_clock::duration duration);

// Past the deadline `task` is cancelled and awaited to its end; what it throws then is dropped.
Task<void> RunAtMost(Task<void> task, std::chrono::steady_clock::duration duration);

// Runs `task`; past the deadline it is cancelled, awaited to its end, and the result is kTimeout.
// Never put a disk write or a commit in here: those are not cancelled (the wait for them may be, by its owner).
// Cancellation of the caller cancels the task too.
template <class T>
Task<base::Result<T>> WithDeadline(Task<T> task, std::chrono::steady_clock::duration duration) {
  Outcome<T> value;
  co_await RunAtMost(RunInto(std::move(task), &value), duration);
  if (!value.has_value()) co_return base::Error(base::Errc::kTimeout, "the deadline passed");
  if constexpr (std::is_void_v<T>) {
    co_return base::Result<>();
  } else {
    co_return *std::move(value);
  }
}

}  // namespace async
