#include "base/markup.h"

#include "base/printable.h"

namespace base {
namespace {

// Empty if the character stands for itself.
std::string_view CharacterReferenceOf(char c) {
  switch (c) {
    case '&':
      return "&amp;";
    case '<':
      return "&lt;";
    case '>':
      return "&gt;";
    case '"':
      return "&quot;";
    case '\'':
      return "&#39;";  // HTML 4 has no &apos;.
    default:
      return {};
  }
}

}  // namespace

std::string EscapeMarkup(std::string_view text, std::string_view replacement) {
  const std::string printable = ReplaceUnprintable(text, replacement);
  std::string escaped;
  escaped.reserve(printable.size());
  for (std::string_view rest = printable; !rest.empty();) {
    // XML 1.0 §2.2 excludes these two, and a parser rejects the whole document for one of them.
    if (rest.starts_with("\xef\xbf\xbe") || rest.starts_with("\xef\xbf\xbf")) {
      escaped += replacement;
      rest.remove_prefix(3);
      continue;
    }
    const std::string_view reference = CharacterReferenceOf(rest.front());
    escaped += reference.empty() ? rest.substr(0, 1) : reference;
    rest.remove_prefix(1);
  }
  return escaped;
}

}  // namespace base
