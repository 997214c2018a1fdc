// Patterns of rules: regular expressions of the RE2 library, which reads a text once, whatever it and the pattern are.
#pragma once

#include <string>
#include <string_view>

#include <re2/re2.h>

#include "base/result.h"

namespace filter::rules {

// In Debian 13, RE2 takes Abseil's own string_view, to which that of the standard library does not convert.
inline re2::StringPiece ForRe2(std::string_view text) {
  return {text.data(), text.size()};
}

// Letters count as the same in upper and lower case. '^' and '$' are the ends of a line.
re2::RE2::Options PatternOptions();
std::string WholePattern(const std::string& pattern);

struct PatternFacts {
  // Whatever it hits has a word that stands in the pattern: texts without that word need no look.
  bool has_word = false;
};
// Fixed texts that are shorter are in every mail, and say nothing.
inline constexpr int kWordLettersMin = 3;

// Errors: kInvalid, a sentence without the pattern.
base::Result<PatternFacts> CheckPattern(const std::string& pattern);

}  // namespace filter::rules
