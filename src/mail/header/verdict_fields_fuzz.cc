#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "base/check.h"
#include "mail/header/header.h"
#include "mail/header/verdict_fields.h"

// What is read of any bytes is written so that it is read again, and never leaves its fields.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  mail::Verdict verdict{.score = 7, .cls = mail::Class::kSuspect};
  if (const auto read = mail::ReadVerdict(bytes)) verdict = *read;
  verdict.reasons.push_back({.name = std::string(bytes.substr(0, size / 2)), .detail = std::string(bytes)});
  const std::string fields = mail::MakeVerdictFields(verdict, 6);
  CHECK(mail::ReadVerdict(mail::FindVerdict(fields)).has_value());
  mail::HeaderReader reader(fields);
  while (const auto field = reader.Next()) CHECK(mail::IsVerdictField(field->name));
  CHECK(reader.position() == fields.size());
  return 0;
}
