// Which characters of untrusted text may be shown to people: in the log, on a terminal, on a page, in mail that we
// write. Pure functions, linear in their input.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace base {

// The size in bytes of the first character of `text`, or 0 if it is not printable. Not printable are:
// - bytes that are not UTF-8 (RFC 3629 §4), and the C0 and C1 controls;
// - characters that reorder or break the line around them: the bidi controls (Unicode UAX #9 §2), the line and
//   paragraph separators, and the deprecated and interlinear format characters.
// Letters of right-to-left scripts are printable, and so are the joiners that Persian and emoji need.
std::size_t PrintableBytes(std::string_view text);

// `text` with `replacement` in place of each character or stray byte that is not printable, except for the ASCII
// controls in `allowed`.
std::string ReplaceUnprintable(std::string_view text, std::string_view replacement, std::string_view allowed = {});

// Serialized JSON with each character that is not printable as a \u escape, so that a parser reads the same values.
std::string EscapeUnprintableInJson(std::string_view json);

}  // namespace base
