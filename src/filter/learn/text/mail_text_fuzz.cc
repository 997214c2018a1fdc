// What the learners see of a mail: bounded by what is looked at, and whole whatever the bytes are.
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "base/check.h"
#include "filter/learn/general_model.h"
#include "filter/learn/text/excerpt.h"
#include "filter/learn/text/features.h"
#include "filter/learn/text/mail_text.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view message(reinterpret_cast<const char*>(data), size);
  const filter::learn::ReadLimits limits;
  const filter::learn::MailText text = filter::learn::ReadMail(message, limits);
  CHECK(text.fields.size() <= limits.fields_max + 6);
  // A byte becomes at most three of UTF-8; tags leave blanks, and each part a few and a line end.
  CHECK(text.text.size() + text.hidden.size() <= 4 * size + 4 * (limits.parts_max + 1));
  for (const mail::HeaderField& field : text.fields) {
    CHECK(field.raw.data() >= message.data() && field.raw.data() + field.raw.size() <= message.data() + size);
  }
  const filter::learn::Features features = filter::learn::FindFeatures(text, 1).all;
  CHECK(features.begins.back() == features.hashes.size());
  CHECK(text.html_begin <= text.html_end && text.html_end <= text.text.size());
  CHECK(filter::learn::FindGeneralFeatures(text).words.size() <= 20'000);
  // As what follows the head of an excerpt.
  const std::string excerpt = std::string(filter::learn::kExcerptHeadBytes, '\n') + std::string(message);
  const filter::learn::MailText decoded = filter::learn::ReadExcerpt(excerpt);
  CHECK(decoded.html_begin <= decoded.html_end && decoded.html_end <= decoded.text.size());
  return 0;
}
