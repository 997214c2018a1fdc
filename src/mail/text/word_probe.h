// WordProbe: tells from the bytes of a mail, as they are stored, that a text which is sought is not in them.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>

#include "mail/mime/mime.h"

namespace mail {

// Most of what a search reads does not match, and to decode and fold it takes ten times as long as to read it. The
// probe looks for the longest word of the needle in bytes that decoding would not change, 32 at a time. Where it
// cannot tell, TextSearch has to.
//
// Pure; linear, whatever the bytes.
class WordProbe {
 public:
  explicit WordProbe(std::string_view needle);

  // True: TextSearch finds the needle in no field of this header, with or without the field's name.
  bool RulesOutHeader(std::string_view header) const;
  // True: nor in the text of this part, whose body these bytes are.
  bool RulesOutBody(const MimePart& part, std::string_view body) const;
  // True: nor in what this text shows, which DecodePartText() has given. Any markup may stand within a word.
  bool RulesOutText(std::string_view text, bool is_html) const;

 private:
  class Fragments;

  bool IsMissingInPlain(std::string_view bytes) const;

  std::string word_;                         // ASCII letters in lower case, and digits. Empty: the needle has none.
  std::array<std::uint16_t, 256> places_{};  // For each byte, in either case: a bit for each of its places in the word.
};

}  // namespace mail
