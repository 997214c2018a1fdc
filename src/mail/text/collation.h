// How text is compared for sorting and for threads. Pure functions of untrusted bytes, in linear time.
#pragma once

#include <string>
#include <string_view>

namespace mail {

// Maps valid UTF-8 so that comparing the bytes is the collation i;unicode-casemap (RFC 5051).
std::string CollationKey(std::string_view text);

struct BaseSubject {
  std::string key;        // A collation key.
  bool is_reply = false;  // The subject marked the message as a reply or a forward.
};

// The subject without "Re:", "Fwd:" and the tags of mailing lists (RFC 5256 §2.1). `subject` is decoded, valid UTF-8.
BaseSubject BaseSubjectOf(std::string_view subject);
// The same as it is written, for other collations.
std::string BaseSubjectTextOf(std::string_view subject);

}  // namespace mail
