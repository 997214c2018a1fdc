#include "mail/header/verdict_fields.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <limits>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "base/text.h"
#include "mail/ascii.h"
#include "mail/envelope/personal_verdict.h"
#include "mail/header/header.h"
#include "mail/header/warnings.h"
#include "mail/mime/composer.h"

namespace mail {
namespace {

constexpr std::size_t kReasonsMax = 16;
constexpr std::size_t kNameBytesMax = 40;
constexpr std::size_t kDetailBytesMax = 120;
constexpr std::size_t kUsualBytes = 256;  // Of a field.

// Letters, digits, '_', '-' and '.': what can stand in all three fields.
std::string SafeName(std::string_view name) {
  std::string safe = LowerAscii(name.substr(0, kNameBytesMax));
  for (char& c : safe) {
    if (!IsAsciiAlnum(c) && c != '_' && c != '-' && c != '.') c = '_';
  }
  return safe.empty() ? "unnamed" : safe;
}

// What would end the detail, or the field, becomes a '?', and so does what is not ASCII.
std::string SafeDetail(std::string_view detail) {
  const bool is_cut = detail.size() > kDetailBytesMax;
  std::string safe(detail.substr(0, kDetailBytesMax));
  for (char& c : safe) {
    if (IsBlank(c)) c = ' ';
    if (c < ' ' || c > '~' || c == '(' || c == ')' || c == ';' || c == '\\') c = '?';
  }
  safe.erase(std::ranges::unique(safe, [](char a, char b) { return a == ' ' && b == ' '; }).begin(), safe.end());
  safe = Trim(safe);
  if (is_cut) safe += "...";
  return safe;
}

// Of the same weight in the order in which they were found. Of very many the least are one, `others`, so that all add
// up.
std::vector<const Reason*> WeightiestFirst(const std::vector<Reason>& reasons, Reason* others) {
  std::vector<const Reason*> sorted;
  sorted.reserve(reasons.size());
  for (const Reason& reason : reasons) sorted.push_back(&reason);
  std::ranges::sort(sorted, [](const Reason* a, const Reason* b) {
    const double weight_a = std::abs(a->weight);
    const double weight_b = std::abs(b->weight);
    return weight_a == weight_b ? a < b : weight_a > weight_b;
  });
  if (sorted.size() <= kReasonsMax) return sorted;
  constexpr std::size_t kShown = kReasonsMax - 1;
  // The fields of a personal verdict are made again from its line, which must not lose a warning.
  for (std::size_t i = kShown; i < sorted.size(); ++i) {
    if (IsWarningReason(sorted[i]->name)) std::rotate(sorted.data(), &sorted[i], &sorted[i] + 1);
  }
  *others = {.name = "others", .detail = fmt::format("{} more", sorted.size() - kShown)};
  for (std::size_t i = kShown; i < sorted.size(); ++i) others->weight += sorted[i]->weight;
  sorted.resize(kShown);
  sorted.push_back(others);
  return sorted;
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
  const auto weight = base::ParseNumber<double>(text.substr(space + 1));
  if (!weight) return std::nullopt;
  reason.name = text.substr(0, space);
  reason.weight = *weight;
  return reason;
}

}  // namespace

std::string PointsText(double points) {
  // Nearly all are rounded already, and a whole number is written in a tenth of the time.
  if (const double tenths = std::round(points * 10); std::abs(tenths) < 1e6 && tenths / 10 == points) {
    const int amount = std::abs(static_cast<int>(tenths));
    std::string text = tenths < 0 ? "-" : "";
    text += std::to_string(amount / 10);
    text += {'.', static_cast<char>('0' + amount % 10)};
    return text;
  }
  std::array<char, std::numeric_limits<double>::max_exponent10 + 8> text;
  char* const end = std::to_chars(text.data(), text.data() + text.size(), points, std::chars_format::fixed, 1).ptr;
  const std::string_view written(text.data(), end);
  return std::string(written == "-0.0" ? "0.0" : written);
}

std::string MakeVerdictFields(const Verdict& verdict, double spam_from) {
  const bool is_spam = IsSpamClass(verdict.cls);
  const std::string score = PointsText(verdict.score);
  std::string ours;
  std::string status;
  ours.reserve(kUsualBytes);
  status.reserve(kUsualBytes);
  ours.append(ToString(verdict.cls)).append("; score ").append(score);
  status.append(is_spam ? "Yes" : "No").append(", score=").append(score);
  status.append(" required=").append(PointsText(spam_from)).append(" tests=");
  Reason others;
  std::string_view comma;
  for (const Reason* const reason : WeightiestFirst(verdict.reasons, &others)) {
    const std::string name = SafeName(reason->name);
    ours.append("; ").append(name).append(" ").append(PointsText(reason->weight));
    if (const std::string detail = SafeDetail(reason->detail); !detail.empty()) {
      ours.append(" (").append(detail).append(")");
    }
    status.append(std::exchange(comma, ", ")).append(name);
  }
  if (verdict.reasons.empty()) status.append("none");
  std::string fields = FormatField(kVerdictField, ours);
  for (const Reason& reason : verdict.reasons) {
    if (IsWarningReason(reason.name))
      fields += FormatField(kWarningField, reason.name + "; " + SafeDetail(reason.detail));
  }
  if (is_spam) fields.append("X-Spam-Flag: YES\r\n");
  return std::move(fields) + FormatField("X-Spam-Status", status);
}

std::string FieldsForClass(std::string_view fields, Class cls) {
  constexpr std::string_view kFlag = "X-Spam-Flag";
  const bool loses_marks = cls != Class::kSuspect && FindHeader(fields, kFlag);
  if (!loses_marks && !HasPersonalVerdicts(fields) && !fields.contains(kFooterField)) return std::string(fields);
  std::string kept;
  HeaderReader reader(fields);
  while (const auto field = reader.Next()) {
    const bool is_mark = IsVerdictField(field->name) && !IsOwnVerdictField(field->name);
    if (field->name != kPersonalField && field->name != kFooterField && !(is_mark && loses_marks)) kept += field->raw;
  }
  return kept;
}

bool IsVerdictField(std::string_view name) {
  constexpr std::array<std::string_view, 5> kSpamNames = {"X-Spam-Flag", "X-Spam-Status", "X-Spam-Level",
                                                          "X-Spam-Score", "X-Spam"};
  return IsOwnVerdictField(name) ||
         std::ranges::any_of(kSpamNames, [name](std::string_view known) { return EqualsIgnoreCase(name, known); });
}

bool IsOwnVerdictField(std::string_view name) {
  return EqualsIgnoreCase(name, kVerdictField) || EqualsIgnoreCase(name, kWarningField) ||
         EqualsIgnoreCase(name, kPersonalField);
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
    const std::string_view text = Trim(base::TakeUntil(&line, ';'));
    if (part == 0) {
      const auto cls = ParseClass(text);
      if (!cls) return std::nullopt;
      verdict.cls = *cls;
    } else if (part == 1) {
      const auto score =
          text.starts_with(kScore) ? base::ParseNumber<double>(text.substr(kScore.size())) : std::nullopt;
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

std::string SharedVerdictOf(std::span<const std::string> lines) {
  if (lines.empty()) return {};
  if (std::ranges::count(lines, lines.front()) == std::ssize(lines)) return lines.front();
  Verdict shared = ReadVerdict(lines.front()).value_or(Verdict());
  for (const std::string& line : lines.subspan(1)) {
    const Verdict other = ReadVerdict(line).value_or(Verdict());
    if (BetterClassOf(shared.cls, other.cls) == shared.cls) shared.cls = other.cls;
    std::erase_if(shared.reasons, [&other](const Reason& one) { return std::ranges::count(other.reasons, one) == 0; });
  }
  shared.score = 0;
  for (const Reason& reason : shared.reasons) shared.score += reason.weight;
  return FindVerdict(MakeVerdictFields(shared, 0));
}

}  // namespace mail
