#include "jmap/email/download_headers.h"

#include <algorithm>
#include <cstddef>

#include <fmt/format.h>

#include "mail/ascii.h"
#include "mail/header/parameters.h"

namespace jmap {
namespace {

constexpr std::size_t kMediaTypeBytesMax = 1000;

// These need no escape in RFC 8187.
bool IsAttributeCharacter(char c) {
  const char lower = mail::LowerAscii(c);
  return (lower >= 'a' && lower <= 'z') || (c >= '0' && c <= '9') || std::string_view("!#$&-^_.+").contains(c);
}

bool IsPrintableAscii(char c) {
  return c >= ' ' && c <= '~';
}

}  // namespace

// By MIME's rule and not the narrower one of RFC 6838, since a received part may have a type such as "image/*".
bool IsMediaType(std::string_view text) {
  const std::string_view essence = mail::Trim(text.substr(0, text.find(';')));
  const std::size_t slash = essence.find('/');
  return text.size() <= kMediaTypeBytesMax && std::ranges::all_of(text, IsPrintableAscii) &&
         slash != std::string_view::npos && mail::IsMimeToken(essence.substr(0, slash)) &&
         mail::IsMimeToken(essence.substr(slash + 1));
}

std::string AttachmentNamed(std::string_view name) {
  if (name.empty()) return "attachment";
  // Browsers differ in what they make of these three in a quoted string (RFC 6266, Appendix D).
  const auto is_plain = [](char c) { return IsPrintableAscii(c) && c != '"' && c != '\\' && c != '%'; };
  if (std::ranges::all_of(name, is_plain)) return fmt::format("attachment; filename=\"{}\"", name);
  std::string value = "attachment; filename*=UTF-8''";
  for (const char c : name) {
    value += IsAttributeCharacter(c) ? std::string(1, c) : fmt::format("%{:02X}", static_cast<unsigned char>(c));
  }
  return value;
}

}  // namespace jmap
