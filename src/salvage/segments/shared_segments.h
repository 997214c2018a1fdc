// SharedSegments: the segments of all nodes of a cluster in one SQLite file, which has each mail once.
// docs/format/backup.md, "A cluster"
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "base/result.h"
#include "salvage/segments/segment_store.h"
#include "search/database.h"

namespace salvage {

// The replicas of a mail lie in records with different headers and at different places, but the bodies of those records
// are equal. So a segment is cut at the bodies, which are kept by their digests. It reads back byte for byte, and a
// segment that cannot be understood is merely not shared.
//
// An object has the segments of one node.
class SharedSegments final : public SegmentStore {
 public:
  // Errors: as search::Database.
  static base::Result<std::unique_ptr<SharedSegments>> Open(const std::string& path, std::string node);

  base::Result<> Read(const SegmentName& name, std::uint64_t offset, base::MutableByteSpan into) override;
  // Their bodies stay until RemoveUnusedBodies().
  base::Result<> RemoveAllBut(const std::set<std::string>& needed) override;

  // Of all nodes. It reads through the whole list of pieces.
  base::Result<> RemoveUnusedBodies();

 private:
  SharedSegments(std::string path, search::Database database, std::string node)
      : path_(std::move(path)), database_(std::move(database)), node_(std::move(node)) {}
  // Errors: kNotFound.
  base::Result<std::int64_t> IdOf(const SegmentName& name);
  // These two read the segment that was read last. `into` begins at `offset` in it.
  base::Result<> ReadAroundDamage(std::uint64_t offset, base::MutableByteSpan into);
  base::Result<> CopyPieces(std::uint64_t first, std::uint64_t end, std::uint64_t offset, base::MutableByteSpan into);
  base::Result<> InTransaction(const std::function<base::Result<>()>& change);

  const std::string path_;
  search::Database database_;
  const std::string node_;
  std::optional<std::pair<SegmentName, std::int64_t>> read_last_;
};

}  // namespace salvage
