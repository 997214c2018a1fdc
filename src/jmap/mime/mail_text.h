// The text of mail as JMAP shows it. Pure functions of untrusted bytes, linear.
#pragma once

#include <string>
#include <string_view>

namespace jmap {

// The Raw form of a field body (RFC 8621 §4.1.2.1): without NUL, and with U+FFFD for what is not UTF-8.
std::string HeaderRaw(std::string_view body);

// The Text form (RFC 8621 §4.1.2.2). Unlike mail::DecodeHeaderText, which finds as much as it can for searches and the
// filter, it leaves misplaced encoded words as they are, as that section demands.
std::string HeaderText(std::string_view body);

// The charset in which to read text that is labelled `charset`. Mail programs name the standard, and write their
// platform's superset of it.
std::string_view WidestCharset(std::string_view charset);

// Whether text in that charset is read without guessing.
bool IsReadableCharset(std::string_view charset);

}  // namespace jmap
