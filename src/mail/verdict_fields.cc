#include "mail/verdict_fields.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <limits>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "mail/ascii.h"
#include "mail/header.h"

namespace mail {
namespace {

constexpr std::size_t kReasonsMax = 16;
constexpr std::size_t kNameBytesMax = 40;
constexpr std::size_t kDetailBytesMax = 120;
constexpr std::size_t kLineBytes = 78;  // RFC 5322 §2.1.1.

// Letters, digits, '_', '-' and '.': what can stand in all three fields.
std::string SafeName(std::string_view name) {
  std::string safe = LowerAscii(name.substr(0, kNameBytesMax));
  for (char& c : safe) {
    if (!IsAsciiAlnum(c) && !std::string_view("_-.").contains(c)) c = '_';
  }
  return safe.empty() ? "unnamed" : safe;
}

// What would end the detail, or the field, becomes a '?', and so does what is not ASCII.
std::string SafeDetail(std::string_view detail) {
  const bool is_cut = detail.size() > kDetailBytesMax;
  std::string safe(detail.substr(0, kDetailBytesMax));
  for (char& c : safe) {
    if (IsBlank(c)) c = ' ';
    if (c < ' ' || c > '~' || std::string_view("();\\").contains(c)) c = '?';
  }
  safe = Trim(safe);
  return is_cut ? safe + "..." : safe;
}

// The words of a field, on lines that are as long as they may be. A word that is longer stays whole.
class Folder {
 public:
  explicit Folder(std::string_view name) : text_(name), column_(name.size() + 1) { text_ += ':'; }

  void Add(std::string_view words) {
    while (!words.empty()) {
      const std::size_t end = std::min(words.find(' '), words.size());
      // Not the nothing between two spaces: a line of spaces alone would end the header for some readers.
      if (end > 0) AddWord(words.substr(0, end));
      words.remove_prefix(std::min(end + 1, words.size()));
    }
  }
  std::string End() && { return std::move(text_) + "\r\n"; }

 private:
  void AddWord(std::string_view word) {
    const bool fits = column_ + 1 + word.size() <= kLineBytes;
    text_ += fits ? " " : "\r\n ";
    column_ = (fits ? column_ : 0) + 1 + word.size();
    text_ += word;
  }

  std::string text_;
  std::size_t column_;
};

// Of the same weight in the order in which they were found. Of very many the least are one, so that all add up.
std::vector<Reason> WeightiestFirst(const std::vector<Reason>& reasons) {
  std::vector<const Reason*> sorted;
  for (const Reason& reason : reasons) sorted.push_back(&reason);
  std::ranges::sort(sorted, [](const Reason* a, const Reason* b) {
    const double weight_a = std::abs(a->weight);
    const double weight_b = std::abs(b->weight);
    return weight_a == weight_b ? a < b : weight_a > weight_b;
  });
  const bool are_all_shown = sorted.size() <= kReasonsMax;
  const std::size_t shown = are_all_shown ? sorted.size() : kReasonsMax - 1;
  std::vector<Reason> weightiest;
  for (std::size_t i = 0; i < shown; ++i) weightiest.push_back(*sorted[i]);
  if (are_all_shown) return weightiest;
  Reason others{.name = "others", .detail = fmt::format("{} more", sorted.size() - shown)};
  for (std::size_t i = shown; i < sorted.size(); ++i) others.weight += sorted[i]->weight;
  weightiest.push_back(std::move(others));
  return weightiest;
}

std::optional<double> ReadPoints(std::string_view text) {
  double points = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), points);
  if (error != std::errc() || end != text.data() + text.size()) return std::nullopt;
  return points;
}

// "spf_fail 3.0 (example.org does not allow 192.0.2.1)".
std::optional<Reason> ReadReason(std::string_view text) {
  Reason reason;
  if (const std::size_t open = text.find(" ("); open != std::string_view::npos && text.ends_with(')')) {
    reason.detail = text.substr(open + 2, text.size() - open - 3);
    text = text.substr(0, open);
  }
  const std::size_t space = text.rfind(' ');
  if (space == std::string_view::npos) return std::nullopt;
  const auto weight = ReadPoints(text.substr(space + 1));
  if (!weight) return std::nullopt;
  reason.name = text.substr(0, space);
  reason.weight = *weight;
  return reason;
}

}  // namespace

std::string PointsText(double points) {
  std::array<char, std::numeric_limits<double>::max_exponent10 + 8> text;
  char* const end = std::to_chars(text.data(), text.data() + text.size(), points, std::chars_format::fixed, 1).ptr;
  const std::string_view written(text.data(), end);
  return std::string(written == "-0.0" ? "0.0" : written);
}

std::string MakeVerdictFields(const Verdict& verdict, double spam_from) {
  const bool is_spam = verdict.cls == Class::kSuspect || verdict.cls == Class::kHeld;
  std::string text = fmt::format("{}; score {}", ToString(verdict.cls), PointsText(verdict.score));
  std::string tests;
  for (const Reason& reason : WeightiestFirst(verdict.reasons)) {
    const std::string name = SafeName(reason.name);
    const std::string detail = SafeDetail(reason.detail);
    text +=
        fmt::format("; {} {}{}", name, PointsText(reason.weight), detail.empty() ? "" : fmt::format(" ({})", detail));
    tests += (tests.empty() ? "" : ", ") + name;
  }
  Folder ours(kVerdictField);
  ours.Add(text);
  std::string fields = std::move(ours).End();
  if (is_spam) fields += "X-Spam-Flag: YES\r\n";
  Folder status("X-Spam-Status");
  status.Add(fmt::format("{}, score={} required={} tests={}", is_spam ? "Yes" : "No", PointsText(verdict.score),
                         PointsText(spam_from), tests.empty() ? "none" : tests));
  return fields + std::move(status).End();
}

std::string FieldsForClass(std::string_view fields, Class cls) {
  constexpr std::string_view kFlag = "X-Spam-Flag";
  if (cls == Class::kSuspect || !FindHeader(fields, kFlag)) return std::string(fields);
  std::string kept;
  HeaderReader reader(fields);
  while (const auto field = reader.Next()) {
    if (field->name == kVerdictField || !IsVerdictField(field->name)) kept += field->raw;
  }
  return kept;
}

bool IsVerdictField(std::string_view name) {
  constexpr std::array<std::string_view, 6> kNames = {kVerdictField,  "X-Spam-Flag",  "X-Spam-Status",
                                                      "X-Spam-Level", "X-Spam-Score", "X-Spam"};
  return std::ranges::any_of(kNames, [name](std::string_view known) { return EqualsIgnoreCase(name, known); });
}

std::string FindVerdict(std::string_view header) {
  const auto body = FindHeader(header, kVerdictField);
  return body ? Unfold(*body) : std::string();
}

std::optional<Verdict> ReadVerdict(std::string_view line) {
  constexpr std::string_view kScore = "score ";
  Verdict verdict;
  if (line.empty()) return std::nullopt;
  for (std::size_t part = 0; !line.empty(); ++part) {
    const std::size_t end = std::min(line.find(';'), line.size());
    const std::string_view text = Trim(line.substr(0, end));
    line.remove_prefix(std::min(end + 1, line.size()));
    if (part == 0) {
      const auto cls = ParseClass(text);
      if (!cls) return std::nullopt;
      verdict.cls = *cls;
    } else if (part == 1) {
      const auto score = text.starts_with(kScore) ? ReadPoints(text.substr(kScore.size())) : std::nullopt;
      if (!score) return std::nullopt;
      verdict.score = *score;
    } else if (auto reason = ReadReason(text)) {
      verdict.reasons.push_back(*std::move(reason));
    } else {
      return std::nullopt;
    }
    if (part == 0 && line.empty()) return std::nullopt;
  }
  return verdict;
}

}  // namespace mail
