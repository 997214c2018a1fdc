// FollowingRead: reads a record that cleaning may move while the read is on its way.
#pragma once

#include <functional>
#include <type_traits>
#include <utility>

#include "async/asio.h"
#include "mffs/types.h"
#include "mffs/volume.h"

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

// The same for a whole record. The volume outlives the task.
template <class Where>
async::Task<base::Result<mffs::Record>> ReadFollowing(mffs::Volume* volume, Where where) {
  return FollowingRead(std::move(where), std::bind_front(&mffs::Volume::Read, volume));
}

}  // namespace replog
