// A stored record as bytes from anywhere: what decodes is written back without loss, unknown fields included.
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "base/check.h"
#include "base/record_testing.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using base::RecordOfAllKinds;
  const auto first = base::DecodeRecord<RecordOfAllKinds>({reinterpret_cast<const char*>(data), size});
  if (!first) return 0;
  const auto second = base::DecodeRecord<RecordOfAllKinds>(base::EncodeRecord(first->record, first->unknown_fields));
  CHECK(second && second->record == first->record && second->unknown_fields == first->unknown_fields);
  return 0;
}
