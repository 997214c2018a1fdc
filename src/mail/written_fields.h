// Text for the header fields of mail that we write. Pure. No byte of an argument can end a field.
#pragma once

#include <string>
#include <string_view>

namespace mail {

// UTF-8 as encoded words (RFC 2047), folded.
std::string EncodedWords(std::string_view text);

// What stands before "<address>": the name as it is, quoted or encoded, and a space. Empty if it is too long.
std::string DisplayName(std::string_view given);

}  // namespace mail
