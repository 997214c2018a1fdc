// HTML's character references: "&uuml;" and "&#252;" (HTML §13.2.5.72 to §13.2.5.80).
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace mail {

inline constexpr std::size_t kEntityNameBytesMax = 32;  // With its semicolon.

struct NamedReference {
  std::size_t size = 0;     // Of its name. 0: there is none.
  std::string_view text{};  // UTF-8, valid for ever.
};

// The reference with which `html`, the bytes behind an ampersand, begins.
NamedReference FindNamedReference(std::string_view html, bool is_in_attribute);

// In UTF-8. U+FFFD for what is no character.
std::string TextOfNumericReference(std::uint32_t number);

// "NAME=HEX " for each reference, where HEX is its UTF-8. A NAME without a semicolon may be written without one.
// The build generates it (cmake/html_entities.cmake).
extern const std::string_view kHtmlEntities;

}  // namespace mail
