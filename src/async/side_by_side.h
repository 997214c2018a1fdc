// SideBySide: several tasks at the same time, until the last one has ended.
#pragma once

#include <vector>

#include "async/asio.h"

namespace async {

// Thread: the caller's shard. Cancellation of the caller cancels all of them, and they are awaited to their end all the
// same: what they borrow need not outlive this call. The exception of one comes out when all have ended. Where none has
// to wait, the caller keeps its turn.
Task<void> SideBySide(std::vector<Task<void>> tasks);

}  // namespace async
