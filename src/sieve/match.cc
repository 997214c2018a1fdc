#include "sieve/match.h"

#include <algorithm>
#include <array>
#include <compare>
#include <cstring>
#include <optional>
#include <utility>

#include <re2/re2.h>

#include "base/utf8.h"
#include "mail/ascii.h"
#include "sieve/lexer.h"

namespace sieve {
namespace {

constexpr std::size_t kCapturesMax = 10;
constexpr std::size_t kPatternMemoryBytesMax = 128u << 10;
constexpr std::size_t kScannedBytesPerStep = 256;
constexpr std::size_t kMovesPerStep = 64;  // Of a wildcard match or an automaton.

// RFC 4790 §9.1: the digits at the start count. A text without any is infinite.
std::strong_ordering CompareNumbers(std::string_view a, std::string_view b) {
  const auto rank = [](std::string_view text) {
    text = text.substr(0, std::ranges::find_if_not(text, mail::IsAsciiDigit) - text.begin());
    if (text.empty()) return std::pair(SIZE_MAX, text);
    text.remove_prefix(std::min(text.find_first_not_of('0'), text.size()));
    return std::pair(text.size(), text);
  };
  return rank(a) <=> rank(b);
}

bool Holds(Relation relation, std::strong_ordering order) {
  switch (relation) {
    case Relation::kGt:
      return std::is_gt(order);
    case Relation::kGe:
      return std::is_gteq(order);
    case Relation::kLt:
      return std::is_lt(order);
    case Relation::kLe:
      return std::is_lteq(order);
    case Relation::kEq:
      return std::is_eq(order);
    case Relation::kNe:
      break;
  }
  return std::is_neq(order);
}

// Each '*' takes as little as it can (RFC 5229 §3.2), so only the last one ever has to take more.
class WildcardMatch {
 public:
  struct Span {
    std::size_t begin = 0;
    std::size_t size = 0;
  };

  WildcardMatch(std::string_view text, std::string_view pattern) : text_(text), pattern_(pattern) {}

  bool Run(Budget* budget) {
    for (std::size_t moves = 1; in_text_ < text_.size() || in_pattern_ < pattern_.size(); ++moves) {
      if (moves % kMovesPerStep == 0 && !budget->Spend(1)) return false;
      if (!Advance() && !ExtendStar()) return false;
    }
    return true;
  }
  // What each wildcard has matched.
  const std::vector<Span>& spans() const { return spans_; }

 private:
  bool Advance() {
    if (in_pattern_ == pattern_.size()) return false;
    const char wanted = pattern_[in_pattern_++];
    if (wanted == '*') {
      star_ = spans_.size();
      after_star_ = in_pattern_;
      spans_.push_back({in_text_, in_pattern_ == pattern_.size() ? text_.size() - in_text_ : 0});
      in_text_ += spans_.back().size;
      return true;
    }
    if (in_text_ == text_.size()) return false;
    if (wanted == '?') {
      spans_.push_back({in_text_++, 1});
      return true;
    }
    const bool is_escape = wanted == '\\' && in_pattern_ < pattern_.size();
    return text_[in_text_++] == (is_escape ? pattern_[in_pattern_++] : wanted);
  }

  bool ExtendStar() {
    if (!star_) return false;
    spans_.resize(*star_ + 1);
    Span& star = spans_.back();
    if (star.begin + star.size == text_.size()) return false;
    star.size += 1;
    in_text_ = star.begin + star.size;
    in_pattern_ = after_star_;
    return true;
  }

  std::string_view text_;
  std::string_view pattern_;
  std::size_t in_text_ = 0;
  std::size_t in_pattern_ = 0;
  std::vector<Span> spans_;
  std::optional<std::size_t> star_;  // The span of the last '*'.
  std::size_t after_star_ = 0;
};

}  // namespace

base::Result<Pattern> CompilePattern(std::string_view expression, Comparator comparator) {
  re2::RE2::Options options;
  options.set_log_errors(false);
  options.set_max_mem(kPatternMemoryBytesMax);
  options.set_case_sensitive(comparator == Comparator::kOctet);
  // Both as in POSIX, whose syntax the extension prescribes.
  options.set_longest_match(true);
  options.set_dot_nl(true);
  auto pattern = std::make_shared<const re2::RE2>(std::string(expression), options);
  if (pattern->ok()) return pattern;
  return base::Error(base::Errc::kInvalid, "the regular expression " + Quoted(expression) + " is invalid: " +
                                               pattern->error().substr(0, pattern->error().find(':')));
}

std::size_t MemoryBytesOf(const Pattern& pattern) {
  constexpr std::size_t kBytesPerInstruction = 512;
  return std::min(pattern->ProgramSize() * kBytesPerInstruction, kPatternMemoryBytesMax);
}

Matcher::Matcher(Comparison comparison, std::vector<Key> keys, Budget* budget)
    : comparison_(comparison), keys_(std::move(keys)), budget_(budget) {
  for (Key& key : keys_) key.text = Fold(key.text);
}

void Matcher::Add(std::string_view value) {
  count_ += 1;
  if (budget_->Spend(1) && !has_matched_ && !is_counting()) has_matched_ = MatchesAnyKey(value);
}

bool Matcher::Finish() {
  return is_counting() ? MatchesAnyKey(std::to_string(count_)) : has_matched_;
}

bool Matcher::MatchesAnyKey(std::string_view value) {
  const std::string folded = Fold(value);
  return std::ranges::any_of(keys_, [&](const Key& key) {
    return budget_->Spend(1 + (value.size() + key.text.size()) / kScannedBytesPerStep) && Matches(value, folded, key);
  });
}

bool Matcher::Matches(std::string_view value, std::string_view folded, const Key& key) {
  if (comparison_.type == MatchType::kMatches) return MatchesWildcards(value, folded, key.text);
  if (comparison_.type == MatchType::kRegex) return MatchesPattern(value, *key.pattern);
  if (comparison_.type == MatchType::kContains) {
    // Unlike find(), this takes linear time for any text.
    return memmem(folded.data(), folded.size(), key.text.data(), key.text.size()) != nullptr;
  }
  const bool is_numeric = comparison_.comparator == Comparator::kAsciiNumeric;
  return Holds(comparison_.relation, is_numeric ? CompareNumbers(folded, key.text) : folded <=> key.text);
}

bool Matcher::MatchesWildcards(std::string_view value, std::string_view folded, std::string_view pattern) {
  WildcardMatch match(folded, pattern);
  if (!match.Run(budget_)) return false;
  captures_.emplace_back(base::CutText(value, kVariableBytesMax));
  for (const WildcardMatch::Span& span : match.spans()) {
    if (captures_.size() == kCapturesMax) break;
    captures_.emplace_back(base::CutText(value.substr(span.begin, span.size), kVariableBytesMax));
  }
  return true;
}

bool Matcher::MatchesPattern(std::string_view value, const re2::RE2& pattern) {
  if (!budget_->Spend(value.size() * pattern.ProgramSize() / kMovesPerStep)) return false;
  std::array<re2::StringPiece, kCapturesMax> groups;
  const int count = std::min<int>(pattern.NumberOfCapturingGroups() + 1, kCapturesMax);
  const re2::StringPiece text(value.data(), value.size());
  if (!pattern.Match(text, 0, text.size(), re2::RE2::UNANCHORED, groups.data(), count)) return false;
  for (int i = 0; i < count; ++i) {
    captures_.emplace_back(base::CutText({groups[i].data(), groups[i].size()}, kVariableBytesMax));
  }
  return true;
}

// RFC 4790 §9.2 maps to upper case, which matters for the order of '_' and letters.
std::string Matcher::Fold(std::string_view text) const {
  std::string folded(text);
  if (comparison_.comparator != Comparator::kAsciiCasemap) return folded;
  for (char& c : folded) c = mail::UpperAscii(c);
  return folded;
}

}  // namespace sieve
