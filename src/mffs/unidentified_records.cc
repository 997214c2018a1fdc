#include "mffs/unidentified_records.h"

#include <algorithm>
#include <utility>

#include "mffs/format/format.h"

namespace mffs {

void UnidentifiedRecords::Add(std::uint32_t segment, OfSegment records) {
  if (!records.ordinals.empty()) segments_[segment] = std::move(records);
}

void UnidentifiedRecords::Claim(const Location& place) {
  const auto found = segments_.find(place.segment);
  if (found == segments_.end()) return;
  OfSegment& records = found->second;
  if (records.generation != place.generation || records.ordinals.erase(place.ordinal) == 0) return;
  records.live_bytes -= std::min(records.live_bytes, PaddedRecordBytes(place.size));
  if (records.ordinals.empty()) segments_.erase(found);
}

std::vector<Location> UnidentifiedRecords::Unclaimed() const {
  constexpr auto kSmallest = static_cast<std::uint32_t>(RecordHeader::kEncodedSize);
  std::vector<Location> places;
  for (const auto& [segment, records] : segments_) {
    for (const std::uint32_t ordinal : records.ordinals) {
      places.push_back({.segment = segment, .generation = records.generation, .size = kSmallest, .ordinal = ordinal});
    }
    const auto counted = static_cast<std::uint32_t>(records.ordinals.size()) * kSmallest;
    places.back().size += records.live_bytes - std::min(records.live_bytes, counted);
  }
  return places;
}

}  // namespace mffs
