// Fuzz target: address fields of hostile headers are completed, and what is complete stays as it is.
#include <algorithm>
#include <cstddef>
#include <cstdint>

#include "mail/header/submitted_field_check.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  mail::CheckCompletion(text);
  mail::CheckQuoting(text);
  std::string mended;
  mail::HeaderReader reader(text);
  while (const auto field = reader.Next()) mail::AppendSubmitted(*field, {.domain = "own.test"}, mended);
  CHECK(mail::HeaderSize(mended) == mended.size());
  mail::NamesNobody(text);
  return 0;
}
