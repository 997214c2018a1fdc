#include "salvage/entry_reader.h"

#include <cstdint>
#include <string>
#include <utility>

namespace salvage {
namespace {

constexpr std::uint64_t kSpanBytesMax = 1u << 20;
constexpr std::uint64_t kGapBytesMax = 16u << 10;  // To read so much takes about as long as to begin another read.

std::uint64_t EndOf(const mffs::Location& place) {
  return std::uint64_t{place.offset} + place.size;
}

// Of those that follow the first one closely.
mffs::Location LastNear(std::span<const EntryPlace> entries) {
  const mffs::Location first = entries.front().place;
  mffs::Location last = first;
  replog::Index index = entries.front().index;
  for (const EntryPlace& entry : entries.subspan(1)) {
    // Only the first of an index is read.
    if (std::exchange(index, entry.index) == entry.index) continue;
    const mffs::Location& place = entry.place;
    const bool is_near = place.segment == first.segment && place.generation == first.generation &&
                         place.offset >= EndOf(last) && place.offset <= EndOf(last) + kGapBytesMax;
    if (!is_near || EndOf(place) > first.offset + kSpanBytesMax) break;
    last = place;
  }
  return last;
}

}  // namespace

async::Task<base::Result<mffs::Record>> EntryReader::Read(std::span<const EntryPlace> entries) {
  const mffs::Location place = entries.front().place;
  if (std::optional<mffs::Record> record = Find(place)) co_return *std::move(record);
  if (const mffs::Location last = LastNear(entries); last != place) {
    auto span = co_await reader_->ReadSpan(place, last);
    if (span.has_value()) last_read_ = *std::move(span);
    if (std::optional<mffs::Record> record = Find(place)) co_return *std::move(record);
  }
  // It is alone or damaged, or a sector behind it is bad.
  co_return co_await reader_->Read(place);
}

std::optional<mffs::Record> EntryReader::Find(const mffs::Location& place) const {
  const std::optional<mffs::SpanRecord> found = last_read_.has_value() ? last_read_->Find(place) : std::nullopt;
  if (!found.has_value()) return std::nullopt;
  return mffs::Record{.key = found->key, .head = std::string(found->head), .body = std::string(found->body)};
}

}  // namespace salvage
