// WaitingCopies: the space that large queued mail still needs for its copies in mailboxes.
// docs/design/storage.md, "A full volume"
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <utility>

#include "base/result.h"
#include "mffs/types.h"
#include "replog/types.h"

namespace replog {

class Log;
struct Context;

// A delivery writes its copy before the queue releases the original, so new mail must leave room for that copy.
// Nothing is stored: the queue names its mail again at each start.
//
// Thread: the log's shard. Owned by the log; borrows the context.
class WaitingCopies {
 public:
  explicit WaitingCopies(Context* context) : context_(context) {}
  static WaitingCopies& Of(Log* log);

  // Whether a mail is large enough to count. The copies of a smaller one fit into the volume's fixed reserve.
  static bool Counts(std::uint64_t size_bytes);
  // Returns how many copies of one mail take space of their own: one, if the log shares their bytes.
  std::size_t CountedCopiesMax() const;

  // The mail of this queue entry waits for `copies` local recipients. That replaces what was known of it.
  void Put(PartitionId partition, Index index, std::uint64_t size_bytes, std::size_t copies);
  void Erase(PartitionId partition, Index index);

  // Whether a record of mail may be written without taking the room of the waiting copies. Errors: kNoSpace.
  base::Result<> Admit(mffs::Stream stream, mffs::Need need) const;
  // Whether the copies of one more mail would fit too. Errors: kNoSpace.
  base::Result<> AdmitCopies(std::uint64_t size_bytes, std::size_t copies);

 private:
  std::uint64_t BytesOfCopies(std::uint64_t size_bytes, std::size_t copies) const;
  base::Result<> CheckRoomFor(std::uint64_t bytes) const;

  Context* const context_;
  std::map<std::pair<PartitionId, Index>, std::uint64_t> bytes_by_mail_;
  std::uint64_t total_bytes_ = 0;
};

}  // namespace replog
