// For messages with a command that an operator will paste into a shell.
#pragma once

#include <string>
#include <string_view>

namespace base {

// Returns the text as one word of a POSIX shell. An address that a user has chosen may contain `$`, `|` or `&`.
inline std::string ShellWord(std::string_view text) {
  constexpr std::string_view kPlain = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789@._+-";
  if (!text.empty() && text.find_first_not_of(kPlain) == std::string_view::npos) return std::string(text);
  std::string word = "'";
  for (const char c : text) word += c == '\'' ? std::string(R"('\'')") : std::string(1, c);
  return word + '\'';
}

}  // namespace base
