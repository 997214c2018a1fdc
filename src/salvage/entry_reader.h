// EntryReader: the records of a partition's entries, with few reads and little of what lies between them.
#pragma once

#include <optional>
#include <span>
#include <vector>

#include "async/asio.h"
#include "mffs/read/record_reader.h"
#include "salvage/log_records.h"

namespace salvage {

// The entries of all partitions lie among each other. To read ahead by a fixed amount would read the volume once for
// each partition.
//
// Thread: one shard. Borrows reader and entries.
class EntryReader {
 public:
  EntryReader(const mffs::RecordReader* reader, std::span<const EntryPlace> entries);

  // Of that one of the entries. Those behind it are asked for next. Errors: those of mffs::RecordReader.
  async::Task<base::Result<mffs::Record>> Read(std::size_t at);

 private:
  std::optional<mffs::Record> Find(const mffs::Location& place) const;

  const mffs::RecordReader* reader_;
  std::span<const EntryPlace> entries_;
  std::vector<mffs::Location> ahead_;  // For each the place of the first of its index: others are seldom read.
  std::optional<mffs::RecordSpan> last_read_;
};

}  // namespace salvage
