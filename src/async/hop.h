// Hop: a call to another shard. The task runs on the thread that owns what it touches, and its caller goes on on its
// own.
#pragma once

#include <functional>
#include <type_traits>
#include <utility>

#include "async/asio.h"
#include "async/outcome.h"

namespace async {

// Whether the caller runs on the thread of another shard than the one of `executor`. A thread that is no shard's (of a
// test that drives its context itself) is nowhere else.
bool IsElsewhere(const Executor& executor);
// Of the shard that the caller runs on; on a thread that is no shard's, `otherwise`.
Executor ExecutorHere(Executor otherwise);

namespace hop {

// Runs `task` on the thread of `there`. Its exception comes out here.
Task<void> Carry(Executor there, Task<void> task, bool may_be_cancelled);

// Erases the caller's lambda, so that the coroutines below are compiled once for each result type, not for each caller.
template <class T>
using Call = std::move_only_function<Task<T>()>;

template <class T>
Task<void> Fill(Call<T>* call, Outcome<T>* value) {
  if constexpr (std::is_void_v<T>) {
    co_await (*call)();
  } else {
    value->emplace(co_await (*call)());
  }
}

// `call` gives the task; both run on the thread of `there`. Its caller's frame waits here, so that it may borrow from
// it.
template <class T>
Task<T> Cross(Executor there, Call<T> call, bool may_be_cancelled) {
  Outcome<T> value;
  co_await Carry(there, Fill<T>(&call, &value), may_be_cancelled);
  if constexpr (!std::is_void_v<T>) co_return *std::move(value);
}

}  // namespace hop

// Runs the task that `call` gives on the thread of `there`, to its end: for all that must not stop half-way, as a
// commit. A caller that was cancelled meanwhile unwinds at its next co_await. Costs nothing when the caller is there
// already: then it is the task itself. `call` gives the task all that it needs by value.
template <class F, class Called = std::invoke_result_t<F&>>
Called RunOn(const Executor& there, F call) {
  if (!IsElsewhere(there)) return call();
  return hop::Cross<typename Called::value_type>(there, std::move(call), false);
}

// The same for a task that waits for what may never come: it is cancelled with its caller.
template <class F, class Called = std::invoke_result_t<F&>>
Called WaitOn(const Executor& there, F call) {
  if (!IsElsewhere(there)) return call();
  return hop::Cross<typename Called::value_type>(there, std::move(call), true);
}

// Calls a function on the thread of `there` and does not wait for it: at once when the caller is there. From one thread
// they run in the order of the calls.
template <class F>
void PostTo(const Executor& there, F call) {
  if (!IsElsewhere(there)) return call();
  asio::post(there, std::move(call));
}

}  // namespace async
