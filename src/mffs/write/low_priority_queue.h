// LowPriorityQueue: holds back records that can wait, so that urgent ones pass them on a slow disk.
#pragma once

#include <cstddef>
#include <functional>
#include <vector>

#include "mffs/format/format.h"
#include "mffs/write/disk_load.h"
#include "mffs/write/request_list.h"

namespace mffs {

// All records of a write become durable together, so a small record takes as long as the large ones beside it. On a
// slow disk each write therefore takes only a few of the records that yield. A disk on which a large write takes no
// longer than a small one does not need this queue.
//
// Thread: one shard. Borrows the load and the requests.
class LowPriorityQueue {
 public:
  // Each lane has a queue of its own, and the lanes take turns.
  LowPriorityQueue(const DiskLoad* load, std::size_t lanes) : load_(load), lanes_(lanes) {}

  // False if a write may take a full block anyway.
  bool IsNeeded() const { return load_->BytesUnnoticed() < kBlockBytesMax / 2; }

  void Add(std::size_t lane, AppendRequest* request);
  bool empty() const { return waiting_ == 0; }
  // Hands out the records for the next write: twice DiskLoad::BytesUnnoticed(), but at least one record.
  void LetIn(const std::function<void(std::size_t lane, AppendRequest* request)>& enter);
  // Those of a lane, which will not be written.
  RequestList TakeAll(std::size_t lane);

 private:
  const DiskLoad* const load_;
  std::vector<RequestList> lanes_;
  std::size_t waiting_ = 0;
  std::size_t last_lane_ = 0;  // That had its turn.
};

}  // namespace mffs
