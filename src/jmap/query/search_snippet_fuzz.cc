// Fuzz target: the first line is a search text, and the rest is marked with it. The result is short and valid.
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "base/check.h"
#include "jmap/query/snippet_text.h"
#include "mail/text/charset.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view input(reinterpret_cast<const char*>(data), size);
  const std::size_t line_end = input.find('\n');
  if (line_end > jmap::kSearchTextBytesMax || !mail::IsValidUtf8(input)) return 0;
  const auto terms = jmap::SearchTermsOf(input.substr(0, line_end));
  const std::string preview = jmap::MarkPreview(input.substr(line_end), terms).value_or("");
  CHECK(preview.size() <= jmap::kSnippetPreviewBytesMax && mail::IsValidUtf8(preview));
  CHECK(mail::IsValidUtf8(jmap::MarkSubject(input.substr(line_end), terms).value_or("")));
  return 0;
}
