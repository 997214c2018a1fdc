// FollowingRead: reads a record that cleaning may move while the read is on its way.
#pragma once

#include <type_traits>

#include "async/asio.h"
#include "mffs/types.h"

namespace replog {

// `where` tells the record's place at any time; nowhere: it is gone. A read that fails is repeated as long as the
// record has moved meanwhile. Thread: the log's shard.
template <class Where, class Read>
std::invoke_result_t<Read, mffs::Location> FollowingRead(Where where, Read read) {
  for (;;) {
    const mffs::Location place = where();
    auto result = co_await read(place);
    if (result.has_value() || where() == place || where().IsNowhere()) co_return result;
  }
}

}  // namespace replog
