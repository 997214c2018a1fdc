// The tokens of a Sieve script (RFC 5228 §8.1). Lines may end with CRLF or LF.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"

namespace sieve {

struct Token {
  enum class Kind : std::uint8_t { kEnd, kIdentifier, kTag, kNumber, kString, kPunctuation };

  Kind kind = Kind::kEnd;
  std::uint32_t line = 1;
  // Identifiers and tags are in lower case, tags without their colon. Strings have no escapes, and CRLF as line end.
  std::string text{};
  std::uint64_t number = 0;
  std::string rule{};  // From a comment "# rule:[name]" before the token, as Roundcube writes it.

  bool Is(char punctuation) const { return kind == Kind::kPunctuation && text.front() == punctuation; }
};

// The last token is kEnd. Errors: those of ErrorAt.
base::Result<std::vector<Token>> Tokenize(std::string_view script);

// kInvalid: "line 3: ...".
base::Error ErrorAt(std::uint32_t line, std::string_view message);

// A user's text in quotes for a message: printable, and shortened if it is long.
std::string Quoted(std::string_view text);

// The text as a quoted string of a script that requires neither "variables" nor "encoded-character" (RFC 5228 §2.4.2).
std::string StringLiteral(std::string_view text);

bool IsIdentifier(std::string_view text);

// Replaces "${hex:..}" and "${unicode:..}" (RFC 5228 §2.4.2.4). Errors: kInvalid (no Unicode character).
base::Result<std::string> DecodeCharacters(std::string_view text);

}  // namespace sieve
