// SegmentStore: where a backup keeps the bytes of a volume's segments. docs/format/backup.md
#pragma once

#include <cstdint>
#include <memory>
#include <set>
#include <string>

#include "base/bytes.h"
#include "base/result.h"
#include "mffs/format/format.h"

namespace salvage {

struct SegmentName {
  mffs::Uuid volume{};
  std::uint32_t segment = 0;
  std::uint32_t generation = 0;
  // Tells apart different contents under one generation, which a restored or rolled-back volume writes.
  std::uint32_t variant = 0;

  // "UUID/000012-0000000003.segment"; with a variant "UUID/000012-0000000003-1.segment".
  std::string ToString() const;
  friend bool operator==(const SegmentName&, const SegmentName&) = default;
};

// Offsets count from the beginning of a segment. Thread: one at a time; calls block on the disk.
class SegmentStore {
 public:
  virtual ~SegmentStore() = default;

  // Errors: kNotFound, kIo, kCorrupt.
  virtual base::Result<> Read(const SegmentName& name, std::uint64_t offset, base::MutableByteSpan into) = 0;

  // `needed`: as SegmentName::ToString().
  virtual base::Result<> RemoveAllBut(const std::set<std::string>& needed) = 0;
};

// A file for each segment, below that folder.
std::unique_ptr<SegmentStore> MakeSegmentFiles(std::string folder);

}  // namespace salvage
