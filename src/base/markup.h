// Escaping of untrusted text for HTML and XML.
#pragma once

#include <string>
#include <string_view>

namespace base {

inline constexpr std::string_view kReplacementCharacter = "\xef\xbf\xbd";  // U+FFFD.

// Makes `text` safe as the content of an element, or as an attribute value in either kind of quotes. It is not safe in
// a script, a style sheet or a URL. The result is valid UTF-8 and valid XML 1.0: `replacement` takes the place of each
// character that is not printable (base/printable.h), line ends included, and of U+FFFE and U+FFFF.
std::string EscapeMarkup(std::string_view text, std::string_view replacement = kReplacementCharacter);

}  // namespace base
