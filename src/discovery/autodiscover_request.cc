#include "discovery/autodiscover_request.h"

#include <memory>

#include <libxml/parser.h>

#include "base/check.h"
#include "mail/ascii.h"

namespace discovery {
namespace {

using XmlDocument = std::unique_ptr<xmlDoc, decltype(&xmlFreeDoc)>;

// Null if the parser rejects the text.
XmlDocument ReadXmlWithoutDtd(std::string_view xml) {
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
  return {xmlCtxtReadMemory(parser.get(), xml.data(), static_cast<int>(xml.size()), nullptr, "UTF-8", kOptions),
          xmlFreeDoc};
}

// The first element of that name among `node` and the siblings after it, or null. Clients differ in the namespace and
// in the case of "EMailAddress", so neither counts.
const xmlNode* FindElement(const xmlNode* node, std::string_view name) {
  for (; node != nullptr; node = node->next) {
    const bool is_element = node->type == XML_ELEMENT_NODE;
    if (is_element && mail::EqualsIgnoreCase(reinterpret_cast<const char*>(node->name), name)) return node;
  }
  return nullptr;
}

std::string TextOfChild(const xmlNode* parent, std::string_view name) {
  const xmlNode* const element = FindElement(parent->children, name);
  if (element == nullptr) return {};
  const std::unique_ptr<xmlChar, xmlFreeFunc> text(xmlNodeGetContent(element), xmlFree);
  return text == nullptr ? std::string() : std::string(mail::Trim(reinterpret_cast<const char*>(text.get())));
}

}  // namespace

std::optional<AutodiscoverRequest> ParseAutodiscoverRequest(std::string_view xml) {
  if (xml.empty() || xml.size() > kAutodiscoverRequestBytesMax) return std::nullopt;
  const XmlDocument document = ReadXmlWithoutDtd(xml);
  const xmlNode* const root = document == nullptr ? nullptr : FindElement(document->children, "Autodiscover");
  const xmlNode* const request = root == nullptr ? nullptr : FindElement(root->children, "Request");
  if (request == nullptr) return std::nullopt;
  AutodiscoverRequest parsed{.address = TextOfChild(request, "EMailAddress"),
                             .response_schema = TextOfChild(request, "AcceptableResponseSchema")};
  if (parsed.address.empty()) return std::nullopt;
  return parsed;
}

}  // namespace discovery
