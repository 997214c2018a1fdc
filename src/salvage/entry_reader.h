// EntryReader: the records of a partition's entries, with few reads and little of what lies between them.
#pragma once

#include <optional>
#include <span>

#include "async/asio.h"
#include "mffs/record_reader.h"
#include "salvage/log_records.h"

namespace salvage {

// The entries of all partitions lie among each other. To read ahead by a fixed amount would read the volume once for
// each partition.
//
// Thread: one shard. Borrows the reader.
class EntryReader {
 public:
  explicit EntryReader(const mffs::RecordReader* reader) : reader_(reader) {}

  // Of the first one. The others are asked for next. Errors: those of mffs::RecordReader.
  async::Task<base::Result<mffs::Record>> Read(std::span<const EntryPlace> entries);

 private:
  std::optional<mffs::Record> Find(const mffs::Location& place) const;

  const mffs::RecordReader* reader_;
  std::optional<mffs::RecordSpan> last_read_;
};

}  // namespace salvage
