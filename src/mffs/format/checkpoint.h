// A checkpoint as records: encoding the segment table and the owner's state, and reading them back.
// Format: docs/format/mffs.md, "Checkpoint".
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "async/asio.h"
#include "mffs/read/record_reader.h"
#include "mffs/space/segment_table.h"

namespace mffs {

inline constexpr std::size_t kCheckpointPartBytes = 256u << 10;
inline constexpr std::size_t kOwnerStateBytesMax = 64u << 20;

struct CheckpointRoot {
  std::uint64_t number = 0;
  Lsn base_lsn;
  std::uint32_t segment_count = 0;
  std::uint64_t full_number = 0;  // Of the full checkpoint whose parts come first.
  std::vector<Location> full_parts;
  std::vector<Location> changed_parts;  // Empty in a full checkpoint.
  std::vector<Location> owner_parts;
};
std::string EncodeRoot(const CheckpointRoot& root);
base::Result<CheckpointRoot> DecodeRoot(std::string_view body);

// A checkpoint read back.
struct Checkpoint {
  CheckpointRef ref;  // Generation 0: there is none, the table is that of an empty volume.
  CheckpointRoot root;
  SegmentTable table;
  std::string owner_state;

  // Its records, the root included.
  std::vector<Location> Records() const;
};

// What the bodies of a checkpoint's records hold, put together again by LoadCheckpoint: a part may end anywhere, since
// a single entry of the table may be larger than a record.
std::vector<std::string> CutIntoParts(std::string_view text);

// The table's entries in parts. `released` are counted as released. In steps, since a large table takes some ten
// milliseconds; between them the table may change if it keeps an image (SegmentTable::BeginImage). Borrows the table.
class TableEncoder {
 public:
  TableEncoder(const SegmentTable* table, const std::vector<Location>& released, bool only_changed);
  // Some part of a millisecond. False: that was the last.
  bool Step();
  std::vector<std::string> Take();

 private:
  const SegmentTable* table_;
  std::map<std::uint32_t, Segment> replaced_;
  bool only_changed_;
  std::uint32_t next_ = 0;
  std::uint32_t end_;
  std::string text_;  // Behind the parts.
  std::vector<std::string> parts_;
};

// The same at once.
std::vector<std::string> EncodeTable(const SegmentTable& table, const std::vector<Location>& released,
                                     bool only_changed);

// Errors: kCorrupt: a part cannot be read or makes no sense.
async::Task<base::Result<Checkpoint>> LoadCheckpoint(const RecordReader* reader, Geometry geometry, Location root);

}  // namespace mffs
