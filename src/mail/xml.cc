#include "mail/xml.h"

#include <algorithm>
#include <climits>
#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include <libxml/parser.h>

#include "base/check.h"
#include "mail/ascii.h"

namespace mail {
namespace {

constexpr std::ptrdiff_t kXmlTagsMax = 200'000;
constexpr std::size_t kXmlAttributesMax = 1000;

// Each element takes fifty times its bytes in memory, and libxml2 needs quadratic time for the attributes of one.
bool IsTooComplex(std::string_view xml) {
  std::size_t attributes = 0;
  char last = '\0';
  for (const char c : xml) {
    if (last == '=' && (c == '"' || c == '\'')) attributes += 1;
    if (!IsSpace(c)) last = c;
  }
  return attributes > kXmlAttributesMax || std::ranges::count(xml, '<') > kXmlTagsMax;
}

// libxml2 refuses documents that are more than 256 elements deep, which bounds the recursion.
XmlElement ElementOf(const xmlNode* node) {
  XmlElement element{.name = reinterpret_cast<const char*>(node->name), .text = {}, .children = {}};
  for (const xmlNode* child = node->children; child != nullptr; child = child->next) {
    const bool is_text = child->type == XML_TEXT_NODE || child->type == XML_CDATA_SECTION_NODE;
    if (is_text && child->content != nullptr) element.text += reinterpret_cast<const char*>(child->content);
    if (child->type == XML_ELEMENT_NODE) element.children.push_back(ElementOf(child));
  }
  element.text = std::string(Trim(element.text));
  return element;
}

}  // namespace

const XmlElement& XmlElement::operator[](std::string_view child) const {
  static const XmlElement none{};
  const auto found =
      std::ranges::find_if(children, [child](const XmlElement& one) { return EqualsIgnoreCase(one.name, child); });
  return found == children.end() ? none : *found;
}

std::optional<XmlElement> ParseXml(std::string_view xml) {
  if (xml.empty() || xml.size() > INT_MAX || IsTooComplex(xml)) return std::nullopt;
  // The first call must not run on two threads at once.
  [[maybe_unused]] static const bool is_initialized = [] {
    xmlInitParser();
    return true;
  }();
  const std::unique_ptr<xmlParserCtxt, decltype(&xmlFreeParserCtxt)> parser(xmlNewParserCtxt(), xmlFreeParserCtxt);
  CHECK(parser != nullptr);
  // This is called for every DOCTYPE, before its declarations are read. The document then has no root element.
  parser->sax->internalSubset = [](void* context, const xmlChar*, const xmlChar*, const xmlChar*) {
    xmlStopParser(static_cast<xmlParserCtxt*>(context));
  };
  // libxml2 would print errors, with the client's bytes, on standard error, which is our log. XML_PARSE_NOERROR does
  // not cover all of them, and this handler does not get those of the converters, so the encoding is fixed.
  parser->sax->serror = [](void*, auto*) {};
  constexpr int kOptions = XML_PARSE_NONET | XML_PARSE_IGNORE_ENC;
  const std::unique_ptr<xmlDoc, decltype(&xmlFreeDoc)> document(
      xmlCtxtReadMemory(parser.get(), xml.data(), static_cast<int>(xml.size()), nullptr, "UTF-8", kOptions),
      xmlFreeDoc);
  const xmlNode* const root = document == nullptr ? nullptr : xmlDocGetRootElement(document.get());
  return root == nullptr ? std::nullopt : std::optional(ElementOf(root));
}

}  // namespace mail
