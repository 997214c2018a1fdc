// Letters that look like other letters, by ICU's confusables (UTS #39). Pure functions of hostile bytes.
// docs/decisions/0137-confusables.md
#pragma once

#include <string>
#include <string_view>

namespace mail {

// As NameKey(), and what a reader takes the text for: "Mаrtin" with a Cyrillic "а" gives "martin". Invisible characters
// vanish, and other characters that are neither letters nor ASCII become spaces. A word that cannot pass for a Latin
// one becomes its skeleton, which is fit only for comparing. For short texts.
std::string PlainLetters(std::string_view text);

// "bücher" of "xn--bcher-kva". Any other label of a domain stays as it is.
std::string LabelInUnicode(std::string_view label);

}  // namespace mail
