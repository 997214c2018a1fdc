#include "queue/attempt.h"

#include <algorithm>
#include <array>

#include <fmt/format.h>

#include "base/utf8.h"
#include "queue/answer_words.h"

namespace queue {
namespace {

// What the numbers and flags of an attempt, and those of an action, take at most.
constexpr std::size_t kAttemptOverheadBytes = 24;
constexpr std::size_t kActionOverheadBytes = 12;

std::size_t BytesOf(const Action& action) {
  return kActionOverheadBytes + action.target.size() + action.detail.size() + action.rule.size() + action.result.size();
}

std::string_view SectionOf(ActionKind kind) {
  if (kind == ActionKind::kWarning) return words::kFilterSection;
  return kind == ActionKind::kCalendar ? words::kCalendarSection : words::kScriptSection;
}

std::string EffectOf(const Action& action) {
  switch (action.kind) {
    case ActionKind::kScriptText:
    case ActionKind::kCalendar:
      return action.detail;
    case ActionKind::kFailure:
      return std::string(words::kFailure) + action.detail;
    case ActionKind::kWarning:
      return action.detail.empty() ? action.target : action.target + ": " + action.detail;
    default:
      break;
  }
  std::string text(ToString(action.kind));
  if (!action.target.empty()) text += " " + action.target;
  if (!action.detail.empty()) text += " " + action.detail;
  return text;
}

std::string Describe(const Action& action, Reader reader) {
  std::string text = EffectOf(action);
  const bool hides_rule = action.is_of_site && reader != Reader::kAdministrator;
  if (!action.rule.empty()) text += fmt::format(" ({})", hides_rule ? "a rule of the site" : action.rule);
  if (!action.result.empty()) text += " " + action.result;
  std::ranges::replace(text, '{', '(');
  std::ranges::replace(text, '}', ')');
  return text;
}

void AppendActions(const Attempt& attempt, Reader reader, std::string* text) {
  std::string_view open;
  for (const Action& action : attempt.actions) {
    const std::string_view section = SectionOf(action.kind);
    if (section != open && !open.empty()) text->push_back('}');
    text->append(section == open ? "; " : section).append(Describe(action, reader));
    open = section;
  }
  if (!open.empty() && !attempt.is_cut) text->push_back('}');
  // In a section of scripts, because that is what a node of an older release hides from senders.
  if (attempt.actions_left_out > 0)
    *text += fmt::format("{}{} more actions are left out}}", words::kScriptSection, attempt.actions_left_out);
}

}  // namespace

std::vector<std::string> Attempt::SentRedirects() const {
  std::vector<std::string> targets;
  for (const Action& action : actions) {
    if (action.kind == ActionKind::kRedirect && !action.is_refused) targets.push_back(action.target);
  }
  return targets;
}

std::string Attempt::Encode() const {
  std::string out;
  if (*this != Attempt()) base::FieldWriter(out).Put(*this);
  return out;
}

std::optional<Attempt> Attempt::Decode(std::string_view in) {
  Attempt attempt;
  if (in.empty()) return attempt;
  base::FieldReader reader(in);
  reader.Get(attempt);
  if (!reader.AtEnd()) return std::nullopt;
  return attempt;
}

std::optional<Hold> Attempt::HoldIn(std::string_view encoded) {
  std::optional<Hold> found;
  if (!encoded.empty()) base::FieldReader(encoded).Get(found);
  return found;
}

void Attempt::FitInto(std::size_t bytes_max) {
  std::size_t bytes = kAttemptOverheadBytes + status.size() + answer.size();
  for (const Action& action : actions) bytes += BytesOf(action);
  for (const bool drops_refused : {false, true}) {
    for (std::size_t i = actions.size(); i-- > 0 && bytes > bytes_max;) {
      if (actions[i].is_refused != drops_refused) continue;
      bytes -= BytesOf(actions[i]);
      actions.erase(actions.begin() + static_cast<std::ptrdiff_t>(i));
      actions_left_out += 1;
      is_cut = false;
    }
  }
  if (bytes <= bytes_max) return;
  constexpr std::size_t kNoteBytesMax = 32;
  const std::size_t excess = std::min(answer.size(), bytes - bytes_max + kNoteBytesMax);
  const std::size_t kept = base::CutText(answer, answer.size() - excess).size();
  answer = fmt::format("{}... ({} bytes are left out)", answer.substr(0, kept), answer.size() - kept);
}

std::string Render(const Attempt& attempt, Reader reader) {
  std::string text;
  if (attempt.cause == Cause::kForgedSender) text += words::kForgedSender;
  if (attempt.failed_copy == FailedCopy::kArchive) text += words::kArchiveCopy;
  if (attempt.failed_copy == FailedCopy::kSentMail) text += words::kSentCopy;
  text += reader == Reader::kSender && attempt.filing != Filing::kUsual ? kDeliveredAnswer : attempt.answer;
  if (reader != Reader::kSender) AppendActions(attempt, reader, &text);
  std::ranges::replace_if(text, [](char c) { return static_cast<unsigned char>(c) < 0x20 || c == 0x7f; }, ' ');
  return text;
}

std::string_view ToString(ActionKind kind) {
  static constexpr auto kNames =
      std::to_array<std::string_view>({"keep", "fileinto", "redirect", "discard", "reject", "vacation", "notify",
                                       "failure", "text", "warning", "calendar"});
  static_assert(kNames.size() == static_cast<std::size_t>(LastOf(ActionKind())) + 1);
  return kNames.at(static_cast<std::size_t>(kind));
}

}  // namespace queue
