// Many small mails at once.
#pragma once

#include <cstddef>
#include <functional>
#include <string_view>
#include <vector>

#include "async/asio.h"
#include "async/task_group.h"
#include "async/worker_pool.h"
#include "replog/context.h"
#include "replog/small_body.h"

namespace replog {

// See Log::ReadSmallBodies. The mails of a mailbox mostly lie in the order in which they came, so the headers of a
// thousand take some reads instead of a thousand. Where the mail of many accounts lies between them, their reads are
// under way together. Memory: 2 MiB at most.
async::Task<void> ReadSmallBodies(Context* context, async::TaskGroup* readers, async::WorkerPool* workers,
                                  std::vector<SmallBody> bodies,
                                  std::function<void(std::size_t, std::string_view)> visit);

}  // namespace replog
