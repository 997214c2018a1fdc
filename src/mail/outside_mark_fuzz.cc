#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/check.h"
#include "mail/ascii.h"
#include "mail/header/header.h"
#include "mail/outside_mark.h"

namespace {

std::size_t CountOtherFields(std::string_view fields) {
  std::size_t count = 0;
  mail::HeaderReader reader(fields);
  while (const auto field = reader.Next()) count += mail::EqualsIgnoreCase(field->name, "Subject") ? 0 : 1;
  return count;
}

}  // namespace

// No header can keep the tag out of a subject, or gain a field by it.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  const std::string_view fields = bytes.substr(0, mail::HeaderSize(bytes));
  const std::string tagged = mail::WithOutsideTag(fields);
  const std::vector<std::string_view> subjects = mail::FindHeaders(tagged, "Subject");
  CHECK(!subjects.empty());
  for (const std::string_view body : {subjects.front(), subjects.back()})
    CHECK(mail::Trim(body).starts_with(mail::kOutsideTag));
  CHECK(CountOtherFields(tagged) == CountOtherFields(fields));
  return 0;
}
