#include "mail/text/text_filter.h"

#include <algorithm>
#include <cstddef>
#include <string>

#include "mail/ascii.h"
#include "mail/eight_bytes.h"
#include "mail/header/content_fields.h"
#include "mail/header/header.h"
#include "mail/text/search_text.h"
#include "mail/wrappers/wrapper.h"

namespace mail {
namespace {

// Of a message, times the texts that are sought.
constexpr std::size_t kLookBytesMax = 128u << 10;
// Fields, encoded words and parts of a message: each may need a converter of its own.
constexpr int kDecodingsMax = 50;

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

// At one message.
class TextFilter::Look {
 public:
  Look(const TextFilter* filter, std::string_view message)
      : sought_(&filter->sought_),
        message_(message),
        needs_wide_characters_(std::ranges::none_of(filter->texts_, [](const Text& sought) {
          return IsAscii(sought.text) || IsAscii(FoldForSearch(sought.text));
        })) {}

  bool RulesOut(const MimePart& part, bool is_root) {
    return !MayBeWrapper(part) && RulesOutHeader(message_.substr(part.header.offset, part.header.size), is_root) &&
           (!HasSearchText(part) || RulesOutBody(part)) &&
           std::ranges::all_of(part.children, [this](const MimePart& child) { return RulesOut(child, false); });
  }

 private:
  bool RulesOutHeader(std::string_view header, bool is_root) {
    const auto probes = [&](std::string_view fields) {
      return All(is_root, [fields](const Sought& sought) { return sought.probe.RulesOutHeader(fields); });
    };
    if (probes(header)) return true;
    HeaderReader fields(header);
    while (const auto field = fields.Next()) {
      if (probes(field->raw)) continue;
      if (!MayDecode(1 + static_cast<int>(std::ranges::count(field->body, '?') / 4))) return false;
      if (!AreMissingIn(FoldForSearch(DecodeFieldText(*field)), is_root)) return false;
    }
    return true;
  }

  bool RulesOutBody(const MimePart& part) {
    const std::string_view body = message_.substr(part.body.offset, part.body.size);
    if (All(false, [&](const Sought& sought) { return sought.probe.RulesOutBody(part, body); })) return true;
    if (!MayDecode(1)) return false;
    const std::string text = DecodePartText(message_, part);
    if (needs_wide_characters_ && FindHighByte(text) == text.size() && !(IsHtml(part) && text.contains('&')))
      return true;
    return All(false, [&](const Sought& sought) { return sought.probe.RulesOutText(text, IsHtml(part)); }) ||
           AreMissingIn(FoldPartText(part, text), false);
  }

  bool AreMissingIn(std::string_view folded, bool is_root_header) const {
    return All(is_root_header, [&](const Sought& sought) { return !sought.text.MatchesFolded(folded); });
  }

  // Of those that are sought in such a place.
  template <class Predicate>
  bool All(bool is_root_header, Predicate holds) const {
    return std::ranges::all_of(
        *sought_, [&](const Sought& sought) { return (is_root_header && !sought.in_header) || holds(sought); });
  }

  bool MayDecode(int count) { return (decodings_ += count) <= kDecodingsMax; }

  const std::vector<Sought>* sought_;
  std::string_view message_;
  bool needs_wide_characters_;  // No text that is sought can be found in ASCII.
  int decodings_ = 0;
};

bool TextFilter::RulesOut(std::string_view message) const {
  return message.size() * sought_.size() <= kLookBytesMax && Look(this, message).RulesOut(PartsOf(message), true);
}

}  // namespace mail
