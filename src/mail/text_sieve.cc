#include "mail/text_sieve.h"

#include <algorithm>
#include <cstddef>

#include "mail/content_fields.h"
#include "mail/header.h"

namespace mail {
namespace {

// Of a message, times the texts that are sought.
constexpr std::size_t kLookBytesMax = 128u << 10;

// As ScanMime, but that the lines of a single text are not counted.
MimePart PartsOf(std::string_view message) {
  MimePart root;
  root.header.size = HeaderSize(message);
  root.body = {.offset = root.header.size, .size = message.size() - root.header.size};
  ReadContentFields(message.substr(0, root.header.size), DefaultType::kTextPlain, {}, root);
  if (root.type != "text") return ScanMime(message);
  return root;
}

}  // namespace

bool TextSieve::RulesOut(std::string_view message) const {
  return message.size() * sought_.size() <= kLookBytesMax && RulesOut(PartsOf(message), true, message);
}

bool TextSieve::RulesOut(const MimePart& part, bool is_root, std::string_view message) const {
  const bool has_text = part.type == "text" && part.children.empty();
  const auto lacks = [&](const Sought& sought) {
    const bool header_counts = !is_root || sought.in_header;
    return (!header_counts || sought.probe.RulesOutHeader(message.substr(part.header.offset, part.header.size))) &&
           (!has_text || sought.probe.RulesOutBody(part, message.substr(part.body.offset, part.body.size)));
  };
  return std::ranges::all_of(sought_, lacks) &&
         std::ranges::all_of(part.children, [&](const MimePart& child) { return RulesOut(child, false, message); });
}

}  // namespace mail
