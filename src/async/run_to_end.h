// RunToEnd: one task on a loop of its own, for programs that block: commands without a node, users of libmffs.
#pragma once

#include <utility>

#include "async/asio.h"
#include "async/outcome.h"
#include "async/shard.h"
#include "base/result.h"

namespace async {

// Runs `shard`, which was not started, on the calling thread until `task` has ended. Once a shard: what else is pending
// on it then is left behind. An exception of the task comes out here.
template <class T>
base::Result<T> RunToEnd(Shard* shard, Task<base::Result<T>> task) {
  Outcome<base::Result<T>> result;
  shard->RunHereUntil(RunInto(std::move(task), &result));
  return *std::move(result);
}

}  // namespace async
