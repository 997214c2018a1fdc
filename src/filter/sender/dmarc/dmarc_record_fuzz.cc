// Fuzz target: DMARC records. A policy holds for every place, and a test asks for no more than the same record without.
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "base/check.h"
#include "filter/sender/dmarc/dmarc_record.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace filter::sender;
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  auto record = ParseDmarcRecord(text);
  if (!record.has_value()) return 0;
  CHECK(text.contains("DMARC1"));
  CHECK(!record->is_void || record->policy == Dmarc::Policy::kNone);
  CHECK(!record->is_void || !HasValidPolicies(text));
  for (const Place place : {Place::kSame, Place::kBelow, Place::kBelowMissing}) {
    record->is_test = false;
    const Dmarc::Policy meant = PolicyFor(*record, place);
    record->is_test = true;
    CHECK(PolicyFor(*record, place) <= meant);
  }
  return 0;
}
