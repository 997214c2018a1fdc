// Fuzz target: the input is a header, and also a URL and a redirect. A URL that is accepted can stand in a request.
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/check.h"
#include "jmap/webmail/explanation.h"
#include "jmap/webmail/remote_content.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view input(reinterpret_cast<const char*>(data), size);
  const net::Url base{.scheme = "https", .host = "a.example", .path = "/one/two?three"};
  for (const std::optional<net::Url>& url :
       {jmap::ExplainHeader(input).one_click_url, jmap::ParseRemoteUrl(input), jmap::ResolveRemoteUrl(base, input)}) {
    if (!url) continue;
    CHECK(url->port == 0 && url->path.starts_with('/'));
    CHECK((url->host + url->path).find_first_of(" \t\r\n#") == std::string::npos);
  }
  return 0;
}
