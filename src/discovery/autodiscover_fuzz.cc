// Fuzz target: Autodiscover requests. The response never has markup that came from the request.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "base/check.h"
#include "discovery/autodiscover.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace discovery;
  static const Site site{.host = "mail.a.test",
                         .endpoints = {{Protocol::kImap, 993, true}, {Protocol::kSubmission, 465, true}},
                         .domains = {{"a.test", "a.test"}}};
  const auto count_tags = [](std::string_view request) {
    return std::ranges::count(AutodiscoverXml(site, request, {}), '<');
  };
  static const auto tags_of_error = count_tags("");
  static const auto tags_of_settings =
      count_tags("<Autodiscover><Request><EMailAddress>a@a.test</EMailAddress></Request></Autodiscover>");
  const auto tags = count_tags({reinterpret_cast<const char*>(data), size});
  CHECK(tags == tags_of_error || tags == tags_of_settings);
  return 0;
}
