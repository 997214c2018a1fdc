#include "store/index/site_values.h"

#include <algorithm>
#include <memory>
#include <optional>

#include <fmt/format.h>

#include "store/index/index.h"
#include "store/index/keys.h"

namespace store {
namespace {

RowKey ValueKey(replog::PartitionId partition, std::string_view name) {
  return RowKey(partition, RowKind::kSiteValue).Text(name);
}

RowKey ComingKey(replog::PartitionId partition, std::string_view name) {
  return RowKey(partition, RowKind::kSiteValueComing).Text(name);
}

RowKey PiecesKey(replog::PartitionId partition, std::uint64_t put) {
  return RowKey(partition, RowKind::kSitePiece).U64(put);
}

constexpr std::size_t kPieceKeyBytes = 1 + sizeof(std::uint64_t) + sizeof(std::uint32_t);  // Without the partition.

std::uint64_t ChargeOf(std::uint64_t bytes) {
  return std::max(bytes, kSiteValueCharge);
}

// What all other values count, those that are still coming too.
std::uint64_t ChargeOfOthers(Changeset& changes, replog::PartitionId partition, std::string_view name) {
  std::uint64_t charge = 0;
  const std::unique_ptr<rocksdb::Iterator> rows(changes.db().NewIterator(rocksdb::ReadOptions()));
  for (const RowKind kind : {RowKind::kSiteValue, RowKind::kSiteValueComing}) {
    const RowKey prefix(partition, kind);
    for (rows->Seek(prefix.text()); rows->Valid() && rows->key().starts_with(prefix.text()); rows->Next()) {
      SiteValueRow row;
      const bool is_other = rows->key().ToStringView().substr(kFieldsOffset) != name;
      if (is_other && row.DecodeFrom(rows->value().ToStringView())) charge += ChargeOf(row.bytes);
    }
  }
  if (!rows->status().ok()) changes.Fail(ToError(rows->status(), "read the index"));
  return charge;
}

// The row and the pieces that it names.
bool Drop(Changeset& changes, replog::PartitionId partition, const RowKey& key) {
  const auto row = changes.GetRow<SiteValueRow>(key);
  if (!row.has_value()) return false;
  changes.DeletePrefix(PiecesKey(partition, row->put));
  changes.Delete(key);
  return true;
}

base::Result<std::string> Remove(Changeset& changes, replog::PartitionId partition, std::string_view name) {
  Drop(changes, partition, ComingKey(partition, name));
  if (Drop(changes, partition, ValueKey(partition, name))) return std::string();
  return base::Error(base::Errc::kNotFound, fmt::format("the site has no value {}", name));
}

}  // namespace

bool IsSiteName(std::string_view name) {
  const auto is_sign = [](char c) { return c > ' ' && c < 0x7f; };
  return !name.empty() && name.size() <= kSiteNameBytesMax && std::ranges::all_of(name, is_sign);
}

void SiteValueRow::EncodeTo(std::string& out) const {
  base::Encoder e(out);
  e.U64(put);
  e.Varint(pieces);
  e.Varint(bytes);
}

bool SiteValueRow::DecodeFrom(std::string_view in) {
  base::Decoder d(in);
  put = d.U64();
  const std::uint64_t count = d.Varint();
  pieces = static_cast<std::uint32_t>(count);
  bytes = d.Varint();
  return d.AtEnd() && count > 0 && count <= UINT32_MAX;
}

base::Result<std::string> Apply(Changeset& changes, replog::PartitionId partition, const SiteValueEntry& entry) {
  if (entry.change == SiteValueChange::kRemove) return Remove(changes, partition, entry.name);
  const RowKey coming_key = ComingKey(partition, entry.name);
  SiteValueRow row{.put = entry.put};
  if (entry.piece == 0) {
    // What another proposer, or one that died, has begun.
    Drop(changes, partition, coming_key);
  } else {
    const auto coming = changes.GetRow<SiteValueRow>(coming_key);
    if (!coming.has_value() || coming->put != entry.put || coming->pieces != entry.piece) {
      return base::Error(base::Errc::kBusy, fmt::format("the value {} was put by somebody else meanwhile", entry.name));
    }
    row = *coming;
  }
  row.pieces += 1;
  row.bytes += entry.bytes.size();
  if (ChargeOfOthers(changes, partition, entry.name) + ChargeOf(row.bytes) > entry.bytes_max) {
    Drop(changes, partition, coming_key);
    return base::Error(base::Errc::kLimit,
                       fmt::format("the value {} does not fit: all that is kept for the site may have {} MiB",
                                   entry.name, entry.bytes_max >> 20));
  }
  changes.Put(PiecesKey(partition, entry.put).U32(entry.piece), entry.bytes);
  if (entry.change == SiteValueChange::kPiece) {
    changes.PutRow(coming_key, row);
    return std::string();
  }
  const RowKey value_key = ValueKey(partition, entry.name);
  Drop(changes, partition, value_key);
  changes.PutRow(value_key, row);
  changes.Delete(coming_key);
  return std::string();
}

base::Result<std::string> QuerySiteValue(const ReadView& view, replog::PartitionId partition, std::string_view name) {
  auto row = view.GetRow<SiteValueRow>(ValueKey(partition, name));
  if (!row.has_value()) {
    if (row.error().code() != base::Errc::kNotFound) return std::move(row).error();
    return base::Error(base::Errc::kNotFound, fmt::format("the site has no value {}", name));
  }
  std::string value;
  value.reserve(std::min(row->bytes, kSiteValueBytesMax));
  for (std::uint32_t piece = 0; piece < row->pieces; ++piece) {
    auto bytes = view.Get(PiecesKey(partition, row->put).U32(piece));
    if (!bytes.has_value() && bytes.error().code() != base::Errc::kNotFound) return std::move(bytes).error();
    if (!bytes.has_value()) {
      return base::Error(base::Errc::kCorrupt, fmt::format("a piece of the site's value {} is lost", name));
    }
    value += *bytes;
  }
  return value;
}

base::Result<std::vector<SiteValue>> QuerySiteValues(const ReadView& view, replog::PartitionId partition,
                                                     std::string_view prefix) {
  std::vector<SiteValue> values;
  const RowKey first = ValueKey(partition, prefix);
  const auto rows = view.Iterate();
  for (rows->Seek(first.text()); rows->Valid() && rows->key().starts_with(first.text()); rows->Next()) {
    SiteValueRow row;
    if (!row.DecodeFrom(rows->value().ToStringView())) continue;
    values.push_back({.name = std::string(rows->key().ToStringView().substr(kFieldsOffset)),
                      .size_bytes = row.bytes,
                      .stamp = row.put});
  }
  if (!rows->status().ok()) return ToError(rows->status(), "read the index");
  return values;
}

bool IsSiteValueRow(std::string_view key, std::string_view value) {
  if (key.empty()) return false;
  if (key[0] == static_cast<char>(RowKind::kSitePiece)) return key.size() == kPieceKeyBytes;
  SiteValueRow row;
  return IsSiteName(key.substr(1)) && row.DecodeFrom(value);
}

}  // namespace store
