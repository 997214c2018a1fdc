// Outcome<T>: where a task leaves its value for a caller that only waits for its end.
//
// Asio's spawning and waiting takes the compiler a third of a second for each type that it is used with. So this folder
// does all that for Task<void>, once, in its .cc files, and its templates only carry the value.
#pragma once

#include <optional>
#include <type_traits>
#include <utility>

#include "async/asio.h"

namespace async {

template <class T>
using Outcome = std::optional<std::conditional_t<std::is_void_v<T>, bool, T>>;

// `outcome` outlives the task, and stays empty if that ends by an exception.
template <class T>
Task<void> RunInto(Task<T> task, Outcome<T>* outcome) {
  if constexpr (std::is_void_v<T>) {
    co_await std::move(task);
    outcome->emplace(true);
  } else {
    outcome->emplace(co_await std::move(task));
  }
}

}  // namespace async
