// The file of the operator's own rules: one a line, "NAME POINTS PLACE PATTERN" (docs/reference/filter.md,
// "Custom rules").
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "filter/rules/rule.h"

namespace filter::rules {

struct Limits {
  std::size_t file_bytes_max = 8u << 20;
  std::size_t rules_max = 10'000;
  std::size_t pattern_bytes_max = 1000;
  // For Place::kBody without a word that must be there: each of them reads every mail's text.
  std::size_t wordless_max = 50;
  std::size_t problems_max = 100;  // Told.
};

// What is wrong with a line.
struct Problem {
  std::uint32_t line = 0;  // From 1.
  std::string text;
};

struct Reading {
  std::vector<Rule> rules;  // Those that are right, in their order.
  std::vector<Problem> problems;
  std::vector<Problem> warnings;  // Of rules that are taken, but cannot match.
};

// `text` is UTF-8 with LF and plain characters (mail::AsSeen). Columns have white space between them, or are as
// spreadsheets save them: with commas, semicolons or tabs, in quotes where one has such a character itself. Patterns
// may be written /as here/. A pure function of hostile bytes.
Reading ReadRules(std::string_view text, const Limits& limits = {});

}  // namespace filter::rules
