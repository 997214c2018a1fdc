// MessageBatches: the index entries of many messages of a snapshot, a bounded number at a time.
#pragma once

#include <cstdint>
#include <vector>

#include "async/asio.h"
#include "base/result.h"
#include "mailboxes/read/snapshot.h"
#include "store/types.h"

namespace mailboxes {

// Borrows what the snapshot does.
class MessageBatches {
 public:
  // `numbers`: ascending sequence numbers. A batch goes on over up to `gap_max` messages that are not among them.
  MessageBatches(Snapshot snapshot, std::vector<std::uint32_t> numbers, std::uint32_t batch_max,
                 std::uint32_t gap_max = 0)
      : snapshot_(snapshot), numbers_(std::move(numbers)), batch_max_(batch_max), gap_max_(gap_max) {}

  bool done() const { return next_ == numbers_.size(); }
  // Messages with nearby numbers, by UID; those that were expunged meanwhile are left out. Errors: the store's.
  async::Task<base::Result<std::vector<store::MessageState>>> Next();
  // How many the last batch left out.
  std::size_t missing() const { return missing_; }

 private:
  Snapshot snapshot_;
  std::vector<std::uint32_t> numbers_;
  std::uint32_t batch_max_;
  std::uint32_t gap_max_;
  std::size_t next_ = 0;
  std::size_t missing_ = 0;
};

}  // namespace mailboxes
