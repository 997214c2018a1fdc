#include "salvage/entry_reader.h"

#include <string>
#include <utility>

#include "replog/read_all.h"

namespace salvage {

EntryReader::EntryReader(const mffs::RecordReader* reader, std::span<const EntryPlace> entries)
    : reader_(reader), entries_(entries) {
  for (std::size_t at = 0; at < entries.size(); ++at) {
    const bool is_second = at > 0 && entries[at].index == entries[at - 1].index;
    ahead_.push_back(is_second ? ahead_.back() : entries[at].place);
  }
}

async::Task<base::Result<mffs::Record>> EntryReader::Read(std::size_t at) {
  const mffs::Location place = entries_[at].place;
  if (std::optional<mffs::Record> record = Find(place)) co_return *std::move(record);
  const mffs::Location last = ahead_[at + replog::RunLength(std::span(ahead_).subspan(at)) - 1];
  if (last != ahead_[at]) {
    auto span = co_await reader_->ReadSpan(ahead_[at], last);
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
