#include "filter/rules/pattern.h"

#include <vector>

#include <fmt/format.h>
#include <re2/filtered_re2.h>

namespace filter::rules {
namespace {

using re2::RE2;

// Of one pattern, compiled, with what it remembers of texts. Larger ones are slow, too.
constexpr std::int64_t kPatternMemoryMax = 256 << 10;

std::string Advice(RE2::ErrorCode code) {
  switch (code) {
    case RE2::ErrorPatternTooLarge:
      return "it repeats too much: write smaller numbers in {}";
    case RE2::ErrorBadUTF8:
      return "save the file as UTF-8; in a spreadsheet that is \"CSV UTF-8\"";
    case RE2::ErrorBadPerlOp:
    case RE2::ErrorRepeatArgument:
      return R"(write \ before a sign that stands for itself; there is no look-ahead or look-behind, but a rule may )"
             "need others";
    default:
      return R"(write \ before a sign that stands for itself, as in \. \( \[ \+)";
  }
}

}  // namespace

RE2::Options PatternOptions() {
  RE2::Options options;
  options.set_case_sensitive(false);
  options.set_never_capture(true);
  options.set_never_nl(true);  // Each name or address of a list is a line.
  options.set_log_errors(false);
  options.set_max_mem(kPatternMemoryMax);
  return options;
}

std::string WholePattern(const std::string& pattern) {
  return "(?m)" + pattern;
}

base::Result<PatternFacts> CheckPattern(const std::string& pattern) {
  const std::string whole = WholePattern(pattern);
  re2::FilteredRE2 alone(kWordLettersMin);
  int id = 0;
  if (const RE2::ErrorCode code = alone.Add(whole, PatternOptions(), &id); code != RE2::NoError) {
    return base::Error(base::Errc::kInvalid, fmt::format("the pattern cannot be read ({}): {}",
                                                         RE2(pattern, PatternOptions()).error(), Advice(code)));
  }
  // "spam|" and "(spam)*" hit the nothing before the first letter.
  const re2::StringPiece some_text = "\x01";
  re2::StringPiece found;
  if (alone.GetRE2(id).Match(some_text, 0, some_text.size(), RE2::UNANCHORED, &found, 1) && found.empty()) {
    return base::Error(base::Errc::kInvalid,
                       "the pattern matches every mail, since it may be empty: look for a | at an end, a * or a ?");
  }
  std::vector<std::string> words;
  alone.Compile(&words);
  return PatternFacts{.has_word = !words.empty()};
}

}  // namespace filter::rules
