// What a header says about the thread of its message. Pure functions of untrusted bytes, in linear time.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "mail/text/collation.h"

namespace mail {

// Of a long subject only the start is read.
BaseSubject BaseSubjectIn(std::string_view header);
// The key of that, and then what is left of it after each prefix such as "AW:" or "回复:". Any word before a colon
// counts as one, because no list has those of all languages.
std::vector<std::string> SubjectsWithoutPrefixesIn(std::string_view header);

// IDs come without angle brackets, quotes and white space, since <"a"@b> and <a@b> are the same (RFC 5256 §3).
// Empty: the header has no valid one.
std::string OwnMessageIdIn(std::string_view header);
// The oldest ancestor comes first, and the parent last. Of more than `count_max` (at least 1), the first and the last
// ones are kept.
std::vector<std::string> AncestorsIn(std::string_view header, std::size_t count_max);

}  // namespace mail
