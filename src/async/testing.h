// Test helpers: run a task to its end on the calling thread.
#pragma once

#include <utility>

#include "async/asio.h"
#include "async/outcome.h"

namespace async {

// Runs `context` until `task` has ended and returns its value. Other tasks of the context run meanwhile and stay
// suspended after.
void RunTask(asio::io_context& context, Task<void> task);

template <class T>
T RunTask(asio::io_context& context, Task<T> task) {
  Outcome<T> value;
  RunTask(context, RunInto(std::move(task), &value));
  return *std::move(value);
}

}  // namespace async
