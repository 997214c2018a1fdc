#include "discovery/autodiscover_request.h"

#include <optional>
#include <string_view>

#include "mail/ascii.h"
#include "mail/xml.h"

namespace discovery {

// Clients differ in the namespace and in the case of "EMailAddress", so neither counts.
std::optional<AutodiscoverRequest> ParseAutodiscoverRequest(std::string_view xml) {
  if (xml.size() > kAutodiscoverRequestBytesMax) return std::nullopt;
  const std::optional<mail::XmlElement> root = mail::ParseXml(xml);
  if (!root || !mail::EqualsIgnoreCase(root->name, "Autodiscover")) return std::nullopt;
  const mail::XmlElement& request = (*root)["Request"];
  AutodiscoverRequest parsed{.address = request["EMailAddress"].text,
                             .response_schema = request["AcceptableResponseSchema"].text};
  if (parsed.address.empty()) return std::nullopt;
  return parsed;
}

}  // namespace discovery
