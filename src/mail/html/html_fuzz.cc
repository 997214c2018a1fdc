// The HTML reader ends each element that it starts, and says the same however its input is cut.
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "base/check.h"
#include "mail/html/html_testing.h"
#include "mail/text/charset.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string html = mail::ToUtf8(std::string_view(reinterpret_cast<const char*>(data), size), "utf-8");
  const mail::HtmlTranscript whole(html, html.size());
  const mail::HtmlTranscript cut(html, 1 + size % 19);
  CHECK(whole.open == 0 && cut.open == 0);
  CHECK(whole.events == cut.events);
  return 0;
}
