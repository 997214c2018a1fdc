#include "mail/text/split_characters.h"

namespace mail {

std::string JoinSplitCharacters(std::string_view text) {
  std::string joined;
  joined.reserve(text.size());
  for (const char c : text) {
    const bool continues_character = (static_cast<unsigned char>(c) & 0xc0) == 0x80;
    if (continues_character && (joined.ends_with("\n ") || joined.ends_with("\n\t"))) {
      joined.resize(joined.size() - 2);
      if (joined.ends_with('\r')) joined.pop_back();
    }
    joined += c;
  }
  return joined;
}

}  // namespace mail
