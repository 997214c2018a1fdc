// The text of mail as JMAP shows it. Pure functions of untrusted bytes, linear.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace jmap {

// The Raw form of a field body (RFC 8621 §4.1.2.1): without NUL, and with U+FFFD for what is not UTF-8.
std::string HeaderRaw(std::string_view body);

enum class TextRules : std::uint8_t {
  kStrict,   // Misplaced encoded words stay as they are, as RFC 8621 §4.1.2.2 demands.
  kLenient,  // What that leaves unreadable is read as searches and the console read it, by mail::DecodeHeaderText.
};

// The Text form.
std::string HeaderText(std::string_view body, TextRules rules = TextRules::kStrict);

// Whether text with this label is read without guessing.
bool IsReadableCharset(std::string_view charset);

}  // namespace jmap
