// RecordSpan: a stretch of a segment as the disk gave it, whose records are checked when they are asked for.
#pragma once

#include <memory>
#include <optional>
#include <string_view>
#include <utility>

#include "mffs/types.h"

namespace mffs {

// A record whose bytes are somebody else's.
struct SpanRecord {
  RecordKey key;
  std::string_view head;
  std::string_view body;
};

// For who goes through much: nothing is copied, and the checksums need not take the time of the volume's shard.
//
// Thread: any, and several at once. It needs no volume.
class RecordSpan {
 public:
  struct Sectors;
  explicit RecordSpan(std::shared_ptr<const Sectors> sectors) : sectors_(std::move(sectors)) {}

  // Valid as long as this is. Nothing: it is damaged, or does not lie within; Volume::Read tells which.
  std::optional<SpanRecord> Find(const Location& location) const;

 private:
  std::shared_ptr<const Sectors> sectors_;  // Owners: the copies of this.
};

}  // namespace mffs
