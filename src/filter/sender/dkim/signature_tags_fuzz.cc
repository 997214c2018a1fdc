// Fuzzes tag lists and key records. What is read is written again and read the same.
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "base/check.h"
#include "filter/sender/dkim/signature_tags.h"
#include "filter/sender/keys/key_record.h"
#include "filter/sender/keys/key_verifying.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  const auto tags = filter::sender::TagList::Parse(text);
  const auto record = filter::sender::KeyRecord::Parse(text);
  if (!tags.has_value()) {
    CHECK(!record.has_value());
    return 0;
  }
  std::string again;
  for (const filter::sender::TagSpec& tag : tags->tags()) {
    CHECK(tag.whole.contains(tag.value) && !tag.value.contains(';'));
    again.append(tag.name).append("=").append(tag.whole).append(";");
  }
  const auto reread = filter::sender::TagList::Parse(again);
  CHECK(reread.has_value() && reread->tags().size() == tags->tags().size());
  for (const filter::sender::TagSpec& tag : tags->tags()) CHECK(reread->Find(tag.name) == tag.value);
  if (!record.has_value()) return 0;
  CHECK(!record->bytes.empty());
  auto key = filter::sender::VerifyingKey::Make(record->type, record->bytes);
  if (key.has_value()) CHECK(!key->Verify({}, "no signature"));
  return 0;
}
