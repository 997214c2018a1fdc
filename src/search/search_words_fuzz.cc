// Fuzz target: any bytes can be indexed as a message, and each word of a part of its text lies within one of its words.
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "base/check.h"
#include "mail/text/charset.h"
#include "search/batch.h"
#include "search/message_text.h"
#include "search/words.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view message(reinterpret_cast<const char*>(data), size);
  search::Batch().Add(1, message);
  const std::string text = search::FoldedTextOf(message).value_or("");
  const std::string_view needle = std::string_view(text).substr(text.size() / 2, size % 32);
  if (!mail::IsValidUtf8(needle)) return 0;
  std::string words = "\n";
  search::WordReader text_reader(text);
  while (const auto word = text_reader.Next()) words.append(word->text) += '\n';
  search::WordReader needle_reader(needle);
  while (const auto word = needle_reader.Next()) {
    CHECK(words.contains((word->has_start ? "\n" : "") + std::string(word->text) + (word->has_end ? "\n" : "")));
  }
  return 0;
}
