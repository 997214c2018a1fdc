// FirstToEnd and Finally: tasks that end together, and cleaning up that has to wait.
#pragma once

#include <vector>

#include "async/asio.h"

namespace async {

// Runs the tasks side by side until one has ended or the caller is cancelled. The others are then cancelled, and
// awaited to their end. Exceptions are treated as in a TaskGroup.
Task<void> FirstToEnd(std::vector<Task<void>> tasks);

// Runs `cleanup` after `task`, however that has ended. A cancellation takes effect only when `cleanup` has ended.
Task<void> Finally(Task<void> task, Task<void> cleanup);

}  // namespace async
