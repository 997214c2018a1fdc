// Patterns as administrators type them, who know Perl and Postfix and not RE2. Pure functions of hostile bytes.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "filter/rules/rule.h"

namespace filter::rules {

// The pattern with \w, \W and \b for the letters of all common scripts. In RE2 they know ASCII only.
std::string WithUnicodeWords(std::string_view pattern);

// The pattern that matches the addresses of an IPv4 network such as "198.51.100.0/24". Nothing: the text is none.
std::optional<std::string> PatternOfNetwork(std::string_view text);

// Whether the pattern begins like a line of Postfix's header_checks: "^Subject:" or "^(To|Cc):".
bool BeginsWithFieldName(std::string_view pattern);

// Why the rule, or one of its alternatives, can never match what its writer meant, and what to write instead. Empty: no
// reason is known.
std::string WhyItCannotMatch(const Rule& rule);

}  // namespace filter::rules
