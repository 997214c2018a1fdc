// Small XML documents from strangers, such as Autodiscover requests and DMARC reports, read by libxml2.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace mail {

// Attributes and namespaces are left out.
struct XmlElement {
  std::string name;
  std::string text;  // Its own, without white space at the ends. Valid UTF-8.
  std::vector<XmlElement> children;

  // The first child of that name, in any case. If there is none, an element without a name.
  const XmlElement& operator[](std::string_view child) const;
};

// The root element. Nothing: the text is not well-formed UTF-8 XML, has more than 200,000 tags or 1,000 attributes, or
// has a DOCTYPE, whose entities could expand without limit. It fetches nothing. Thread: any.
std::optional<XmlElement> ParseXml(std::string_view xml);

}  // namespace mail
