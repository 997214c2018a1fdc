// A number with its noun, for people.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace base {

// "1 mail", "2 mails", "0 mailboxes".
inline std::string Counted(std::uint64_t count, std::string_view noun) {
  std::string text = std::to_string(count) + ' ' + std::string(noun);
  if (count != 1) text += noun.ends_with('x') ? "es" : "s";
  return text;
}

}  // namespace base
