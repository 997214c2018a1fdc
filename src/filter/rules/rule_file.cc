#include "filter/rules/rule_file.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <functional>
#include <map>
#include <optional>
#include <utility>

#include <fmt/format.h>

#include "base/result.h"
#include "base/text.h"
#include "filter/rules/columns.h"
#include "filter/rules/pattern.h"
#include "filter/rules/typed_pattern.h"
#include "mail/ascii.h"
#include "mail/text/composed_text.h"

namespace filter::rules {
namespace {

using base::Result;

constexpr std::string_view kExample = "write NAME POINTS PLACE PATTERN, as in: seo_offer 3 Subject: seo services";
constexpr std::size_t kNameBytesMax = 40;  // More does not fit into a verdict's field.
constexpr double kPointsMax = 100;

constexpr std::array<std::pair<std::string_view, Place>, 8> kPlaces = {{{"header", Place::kHeader},
                                                                        {"body", Place::kBody},
                                                                        {"url", Place::kUrl},
                                                                        {"file", Place::kFile},
                                                                        {"type", Place::kType},
                                                                        {"sender", Place::kSender},
                                                                        {"client", Place::kClient},
                                                                        {"rules", Place::kRules}}};

class RuleReader {
 public:
  explicit RuleReader(const Limits& limits) : limits_(limits) {}

  void TakeLine(std::string_view line, std::uint32_t number);
  bool has_room() const { return out_.rules.size() < limits_.rules_max; }
  void Complain(std::uint32_t line, std::string text);
  Reading Finish() && { return std::move(out_); }

 private:
  Result<Rule> ReadRule(Columns columns);
  Result<> ReadPlace(const std::string& text, Rule* rule) const;
  Result<> TakePattern(std::string pattern, Rule* rule);
  Result<std::vector<Need>> ReadNeeds(std::string_view text) const;

  Limits limits_;
  Reading out_;
  std::map<std::string, std::uint32_t, std::less<>> by_name_;  // Their places in out_.rules.
  std::size_t wordless_ = 0;
};

base::Error Invalid(std::string sentence) {
  return base::Error(base::Errc::kInvalid, std::move(sentence));
}

// In a sentence: short, and safe for a terminal.
std::string Quoted(std::string_view text) {
  constexpr std::size_t kShownBytesMax = 60;
  std::string shown(text.substr(0, kShownBytesMax));
  std::ranges::replace_if(shown, [](char c) { return static_cast<unsigned char>(c) < ' ' || c == '\x7f'; }, '?');
  return fmt::format("\"{}{}\"", shown, text.size() > kShownBytesMax ? "..." : "");
}

bool IsName(std::string_view text) {
  const auto is_allowed = [](char c) { return mail::IsAsciiAlnum(c) || c == '_' || c == '-' || c == '.'; };
  return !text.empty() && text.size() <= kNameBytesMax && std::ranges::all_of(text, is_allowed);
}

// The lines above the first rule that a spreadsheet has: "sep=;", and the columns' names.
bool IsTitles(std::string_view line) {
  if (mail::StartsWithIgnoreCase(line, "sep=")) return true;
  Columns columns(line);
  return mail::EqualsIgnoreCase(columns.Next(), "name") && mail::EqualsIgnoreCase(columns.Next(), "points");
}

// Nothing: it is no number that counts. "4,5" is what half of the world writes.
std::optional<double> ReadPoints(std::string text) {
  std::ranges::replace(text, ',', '.');
  const std::string_view number = std::string_view(text).substr(text.starts_with('+') ? 1 : 0);
  const auto points = base::ParseNumber<double>(number);
  // What is no number is not less either.
  return points && std::abs(*points) <= kPointsMax ? points : std::nullopt;
}

// "x" of "/x/" and "/x/i", as Postfix and SpamAssassin have them.
std::string_view WithoutSlashes(std::string_view pattern) {
  const std::size_t end = pattern.rfind('/');
  if (!pattern.starts_with('/') || end == 0) return pattern;
  const std::string_view flags = pattern.substr(end + 1);
  return flags.empty() || flags == "i" ? pattern.substr(1, end - 1) : pattern;
}

// " # why": a remark to some, part of the pattern to others.
bool MayHaveRemark(std::string_view pattern) {
  for (std::size_t at = pattern.find('#'); at != std::string_view::npos; at = pattern.find('#', at + 1)) {
    if (at == 0 || mail::IsBlank(pattern[at - 1])) return true;
  }
  return false;
}

}  // namespace

Reading ReadRules(std::string_view text, const Limits& limits) {
  RuleReader reader(limits);
  for (std::uint32_t number = 1; !text.empty(); ++number) {
    const std::string_view line = base::TakeUntil(&text, '\n');
    if (!reader.has_room() && !IsNoRule(line)) {
      reader.Complain(number, fmt::format("there are more than {} rules: take some out", limits.rules_max));
      break;
    }
    reader.TakeLine(line, number);
  }
  return std::move(reader).Finish();
}

namespace {

void RuleReader::TakeLine(std::string_view line, std::uint32_t number) {
  if (IsNoRule(line) || (out_.rules.empty() && IsTitles(line))) return;
  Result<Rule> rule = ReadRule(Columns(line));
  if (!rule) return Complain(number, rule.error().message());
  std::string why = WhyItCannotMatch(*rule);
  if (!why.empty() && out_.warnings.size() < limits_.problems_max) {
    out_.warnings.push_back({number, fmt::format("the rule {}, or a part of it, cannot match: {}", rule->name, why)});
  }
  by_name_.emplace(rule->name, static_cast<std::uint32_t>(out_.rules.size()));
  out_.rules.push_back(*std::move(rule));
}

void RuleReader::Complain(std::uint32_t line, std::string text) {
  if (out_.problems.size() < limits_.problems_max) out_.problems.push_back({line, std::move(text)});
}

Result<Rule> RuleReader::ReadRule(Columns columns) {
  const std::string name = columns.Next();
  const std::string points = columns.Next();
  const std::string place = columns.Next();
  const Columns::Last pattern = columns.Rest();
  if (pattern.text.empty()) return Invalid(fmt::format("a column is missing: {}", kExample));
  if (pattern.is_several) {
    return Invalid("there is a fifth column: take it out; or, if all of it is the pattern, put that in quotes");
  }
  if (!IsName(name)) {
    return Invalid(fmt::format("{} is not a valid name: it has up to {} letters, digits, '_', '-' and '.'; {}",
                               Quoted(name), kNameBytesMax, kExample));
  }
  Rule rule{.name = mail::LowerAscii(name)};
  if (by_name_.contains(rule.name)) return Invalid(fmt::format("{} is the name of a rule above", Quoted(name)));
  rule.refuses = mail::EqualsIgnoreCase(points, "refuse") || mail::EqualsIgnoreCase(points, "reject");
  if (!rule.refuses) {
    const auto number = ReadPoints(points);
    if (!number) {
      return Invalid(
          fmt::format("{} is not a score: write a number from -100 to 100, or refuse; {}", Quoted(points), kExample));
    }
    rule.points = *number;
  }
  RETURN_IF_ERROR(ReadPlace(place, &rule));
  if (rule.place == Place::kRules) {
    ASSIGN_OR_RETURN(rule.needs, ReadNeeds(pattern.text));
    return rule;
  }
  if (!pattern.was_quoted && MayHaveRemark(pattern.text)) {
    return Invalid(R"(is the # in the pattern? Then write \#. A comment needs a line of its own)");
  }
  RETURN_IF_ERROR(TakePattern(mail::Composed(std::string(WithoutSlashes(pattern.text))), &rule));
  return rule;
}

Result<> RuleReader::ReadPlace(const std::string& text, Rule* rule) const {
  const std::string place = mail::LowerAscii(text);
  if (place.size() > 1 && place.ends_with(':')) {
    rule->place = Place::kField;
    rule->field = place.substr(0, place.size() - 1);
    return {};
  }
  const auto* const known = std::ranges::find(kPlaces, place, &std::pair<std::string_view, Place>::first);
  if (known != kPlaces.end()) {
    rule->place = known->second;
    return {};
  }
  return Invalid(
      fmt::format("{} is not a part of a mail: write header, body, url, file, type, sender, client or rules, or the "
                  "name of a header field with its colon, as Subject:",
                  Quoted(text)));
}

Result<> RuleReader::TakePattern(std::string pattern, Rule* rule) {
  if (pattern.size() > limits_.pattern_bytes_max) {
    return Invalid(fmt::format("the pattern is longer than {} bytes: make two rules of it", limits_.pattern_bytes_max));
  }
  if (rule->place == Place::kClient) pattern = PatternOfNetwork(pattern).value_or(pattern);
  if (rule->place == Place::kHeader && BeginsWithFieldName(pattern)) rule->place = Place::kHeaderLine;
  // Errors quote the pattern, so they come from the one that was typed.
  ASSIGN_OR_RETURN(const PatternFacts facts, CheckPattern(pattern));
  // One that repeats \w hundreds of times would be too large, and keeps ASCII's.
  if (std::string widened = WithUnicodeWords(pattern); widened != pattern && CheckPattern(widened)) {
    pattern = std::move(widened);
  }
  if (rule->place == Place::kBody && !facts.has_word) {
    if (wordless_ >= limits_.wordless_max) {
      return Invalid(fmt::format(
          "the pattern has no fixed text of {} letters, so it reads all of every mail, and {} rules do so already",
          kWordLettersMin, limits_.wordless_max));
    }
    ++wordless_;
  }
  rule->pattern = std::move(pattern);
  return {};
}

// "seo_offer new_client !friend".
Result<std::vector<Need>> RuleReader::ReadNeeds(std::string_view text) const {
  constexpr std::string_view kBetween = " \t,";
  std::vector<Need> needs;
  while (!text.empty()) {
    const std::size_t end = std::min(text.find_first_of(kBetween), text.size());
    std::string_view name = text.substr(0, end);
    text.remove_prefix(std::min(end + 1, text.size()));
    if (name.empty()) continue;
    const bool hits = !name.starts_with('!');
    if (!hits) name.remove_prefix(1);
    const auto rule = by_name_.find(mail::LowerAscii(name));
    if (rule == by_name_.end()) {
      return Invalid(
          fmt::format("there is no rule {} above this one; write the names of those that must match one after the "
                      "other, with ! before one that must not",
                      Quoted(name)));
    }
    needs.push_back({.rule = rule->second, .hits = hits});
  }
  return needs;
}

}  // namespace
}  // namespace filter::rules
