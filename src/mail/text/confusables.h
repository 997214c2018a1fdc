// Letters that look like other letters, by ICU's confusables (UTS #39). Pure functions of hostile bytes.
// docs/decisions/0137-confusables.md
#pragma once

#include <string>
#include <string_view>

namespace mail {

// The text as a reader takes it: each word that can pass for a Latin one is in ASCII, whatever its style, accents and
// look-alike letters, and so are signs that are variants of ASCII. Invisible characters vanish. Case and words of other
// scripts stay. Linear, and ASCII is only copied.
std::string FoldLetters(std::string_view text);

// Folds only the words that no language writes so: with styled letters, or with look-alike letters or invisible
// characters among Latin letters. Accents and all other bytes stay.
std::string WithoutDisguise(std::string_view text);

// As NameKey(), and what a reader takes the text for: "Mаrtin" with a Cyrillic "а" gives "martin". Invisible characters
// vanish, and other characters that are neither letters nor ASCII become spaces. A word that cannot pass for a Latin
// one becomes its skeleton, which is fit only for comparing. For short texts.
std::string PlainLetters(std::string_view text);

// "bücher" of "xn--bcher-kva". Any other label of a domain stays as it is.
std::string LabelInUnicode(std::string_view label);

}  // namespace mail
