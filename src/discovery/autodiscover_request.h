// The XML request of Microsoft's Autodiscover ("POX", [MS-OXDSCLI] §2.2.3). A pure function of untrusted bytes.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

namespace discovery {

// Real requests have about 400 bytes.
inline constexpr std::size_t kAutodiscoverRequestBytesMax = 4096;

struct AutodiscoverRequest {
  std::string address;          // As the client sent it; it is not checked here.
  std::string response_schema;  // Empty if the client names none.
  friend bool operator==(const AutodiscoverRequest&, const AutodiscoverRequest&) = default;
};

// Nothing if `xml` is too long, is not well-formed UTF-8, has a DTD, or names no address. Without a DTD there are no
// entities to expand, and no file or URL is ever opened. Thread: any.
std::optional<AutodiscoverRequest> ParseAutodiscoverRequest(std::string_view xml);

}  // namespace discovery
