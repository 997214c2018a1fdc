#include "salvage/segments/shared_segments.h"

#include <algorithm>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "base/bytes.h"

namespace salvage {
namespace {

using base::Result;
using search::SqlRow;

const std::atomic<bool> kNeverStopped{false};

// These ask for the pieces of segment ?1 that may have bytes from ?2 up to ?3.
const std::string kPiecesInRange =
    " WHERE segment = ?1 AND start < ?3 AND start >= "
    "(SELECT coalesce(max(start), 0) FROM pieces WHERE segment = ?1 AND start <= ?2)";
const std::string kSelectPieceStarts = "SELECT start FROM pieces" + kPiecesInRange;
const std::string kSelectPieces =
    "SELECT start, coalesce(pieces.bytes, bodies.bytes) FROM pieces LEFT JOIN bodies USING(digest)" + kPiecesInRange;

std::int64_t SqlNumber(std::uint64_t number) {
  return static_cast<std::int64_t>(number);
}

}  // namespace

Result<std::unique_ptr<SharedSegments>> SharedSegments::Open(const std::string& path, std::string node) {
  auto database = search::Database::Open(path, search::Database::Mode::kExisting, &kNeverStopped);
  if (!database) return std::move(database).error().In(path);
  // Mail that has been erased must not outlive its last run in a free page.
  RETURN_IF_ERROR(database->Execute("PRAGMA secure_delete = ON; PRAGMA synchronous = EXTRA"));
  return std::unique_ptr<SharedSegments>(new SharedSegments(path, *std::move(database), std::move(node)));
}

Result<std::int64_t> SharedSegments::IdOf(const SegmentName& name) {
  std::optional<std::int64_t> id;
  const std::string text = name.ToString();
  RETURN_IF_ERROR(
      database_.Run("SELECT id FROM segments WHERE node = ? AND name = ?", {node_, text}, [&id](const SqlRow& row) {
        id = row.Number(0);
        return false;
      }));
  if (!id) return base::Error(base::Errc::kNotFound, fmt::format("{} lacks {} of node {}", path_, text, node_));
  return *id;
}

Result<> SharedSegments::InTransaction(const std::function<Result<>()>& change) {
  Result<> done = database_.Execute("BEGIN IMMEDIATE");
  if (done) done = change();
  if (done) done = database_.Execute("COMMIT");
  if (done) return done;
  base::Ignore(database_.Execute("ROLLBACK"));  // SQLite may have done it already.
  return std::move(done).error().In("write " + path_);
}

// ---- Reading ----

Result<> SharedSegments::Read(const SegmentName& name, std::uint64_t offset, base::MutableByteSpan into) {
  if (!read_last_ || read_last_->first != name) {
    ASSIGN_OR_RETURN(const std::int64_t id, IdOf(name));
    read_last_ = {name, id};
  }
  std::memset(into.data(), 0, into.size());  // Without the optimiser, std::ranges::fill takes most of a restore.
  const Result<> read = CopyPieces(offset, offset + into.size(), offset, into);
  return !read && read.error().code() == base::Errc::kCorrupt ? ReadAroundDamage(offset, into) : read;
}

// What cannot be read stays zero, and the volume's own checksums then tell which records that has cost.
Result<> SharedSegments::ReadAroundDamage(std::uint64_t offset, base::MutableByteSpan into) {
  const auto ignoring_damage = [](Result<> result) {
    return !result && result.error().code() == base::Errc::kCorrupt ? Result<>() : result;
  };
  std::set<std::uint64_t> starts;
  const auto add = [&starts](const SqlRow& row) {
    starts.insert(static_cast<std::uint64_t>(row.Number(0)));
    return true;
  };
  // By sectors, because the list of pieces may be damaged too.
  for (std::uint64_t at = offset; at < offset + into.size(); at += mffs::kSectorBytes) {
    RETURN_IF_ERROR(ignoring_damage(database_.Run(
        kSelectPieceStarts.c_str(), {read_last_->second, SqlNumber(at), SqlNumber(at + mffs::kSectorBytes)}, add)));
  }
  for (const std::uint64_t start : starts) RETURN_IF_ERROR(ignoring_damage(CopyPieces(start, start + 1, offset, into)));
  return {};
}

Result<> SharedSegments::CopyPieces(std::uint64_t first, std::uint64_t end, std::uint64_t offset,
                                    base::MutableByteSpan into) {
  const auto copy = [&](const SqlRow& row) {
    const auto start = static_cast<std::uint64_t>(row.Number(0));
    const base::ByteSpan bytes = base::AsBytes(row.Bytes(1));
    const std::uint64_t from = std::max(start, offset);
    const std::uint64_t to = std::min(start + bytes.size(), offset + into.size());
    if (from < to) std::memcpy(&into[from - offset], &bytes[from - start], to - from);
    return true;
  };
  return database_.Run(kSelectPieces.c_str(), {read_last_->second, SqlNumber(first), SqlNumber(end)}, copy);
}

// ---- Removing ----

Result<> SharedSegments::RemoveAllBut(const std::set<std::string>& needed) {
  read_last_.reset();
  return InTransaction([&]() -> Result<> {
    std::vector<std::int64_t> unneeded;
    RETURN_IF_ERROR(database_.Run("SELECT id, name FROM segments WHERE node = ?", {node_}, [&](const SqlRow& row) {
      if (!needed.contains(std::string(row.Bytes(1)))) unneeded.push_back(row.Number(0));
      return true;
    }));
    for (const std::int64_t id : unneeded) {
      RETURN_IF_ERROR(database_.Run("DELETE FROM pieces WHERE segment = ?", {id}));
      RETURN_IF_ERROR(database_.Run("DELETE FROM segments WHERE id = ?", {id}));
    }
    return {};
  });
}

Result<> SharedSegments::RemoveUnusedBodies() {
  return InTransaction([this] {
    return database_.Execute(
        "DELETE FROM bodies WHERE digest NOT IN (SELECT digest FROM pieces WHERE digest IS NOT NULL)");
  });
}

}  // namespace salvage
