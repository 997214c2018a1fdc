#include <cstddef>
#include <cstdint>
#include <string_view>

#include "base/check.h"
#include "filter/attachments/file_kind.h"
#include "filter/forged_fields.h"
#include "filter/saved_mail.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  CHECK(bytes.ends_with(filter::ReadSavedMail(bytes).text));
  std::uint64_t end = 0;
  for (const mail::HeaderField& field : filter::FindForgedFields(bytes, {"mx.example.test"})) {
    CHECK(field.offset >= end && !field.raw.empty());
    end = field.offset + field.raw.size();
  }
  CHECK(end <= size);
  const filter::FileKind kind = filter::KindOfFile("file", bytes);
  CHECK(kind.reason.empty() == (kind.points == 0));
  if (const auto program = filter::FindProgramIn(filter::decoder::ReadZipEnding(bytes))) CHECK(program->is_program);
  return 0;
}
