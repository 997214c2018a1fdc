// Quoted strings, as mail (RFC 5322 §3.2.4), IMAP and DNS zone files write them.
#pragma once

#include <string>
#include <string_view>

namespace mail {

// Escapes quotes and backslashes. The caller keeps out the bytes that its format forbids, such as line breaks.
inline void AppendQuotedString(std::string& out, std::string_view text) {
  out.push_back('"');
  for (const char c : text) {
    if (c == '"' || c == '\\') out.push_back('\\');
    out.push_back(c);
  }
  out.push_back('"');
}

inline std::string QuotedString(std::string_view text) {
  std::string quoted;
  AppendQuotedString(quoted, text);
  return quoted;
}

}  // namespace mail
