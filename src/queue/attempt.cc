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
constexpr std::size_t kActionOverheadBytes = 14;

std::size_t BytesOf(const Action& action) {
  return kActionOverheadBytes + action.target.size() + action.detail.size() + action.rule.size() + action.place.size() +
         action.result.size();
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
  if (action.kind == ActionKind::kFileInto) {
    text += fmt::format(" \"{}\"", action.target);
  } else if (!action.target.empty()) {
    text += " " + action.target;
  }
  if (!action.detail.empty()) text += " " + action.detail;
  return text;
}

std::string Describe(const Action& action) {
  std::string text = EffectOf(action);
  if (!action.rule.empty()) {
    text += fmt::format(" (rule \"{}\", {})", action.rule, action.place);
  } else if (!action.place.empty()) {
    text += fmt::format(" ({})", action.place);
  }
  if (!action.result.empty()) text += " " + action.result;
  std::ranges::replace(text, '{', '(');
  std::ranges::replace(text, '}', ')');
  return text;
}

void AppendActions(const Attempt& attempt, std::string* text) {
  std::string_view open;
  for (const Action& action : attempt.actions) {
    const std::string_view section = SectionOf(action.kind);
    if (section != open && !open.empty()) text->push_back('}');
    text->append(section == open ? "; " : section).append(Describe(action));
    open = section;
  }
  if (!open.empty() && !attempt.is_cut) text->push_back('}');
  // In a section of scripts, because that is what a node of an older release hides from senders.
  if (attempt.actions_left_out > 0)
    *text += fmt::format("{}{} more actions are left out}}", words::kScriptSection, attempt.actions_left_out);
}

std::string Line(const Attempt& attempt) {
  std::string text;
  if (attempt.cause == Cause::kForgedSender) text += words::kForgedSender;
  if (attempt.failed_copy == FailedCopy::kArchive) text += words::kArchiveCopy;
  if (attempt.failed_copy == FailedCopy::kSentMail) text += words::kSentCopy;
  text += attempt.answer;
  AppendActions(attempt, &text);
  std::ranges::replace_if(text, [](char c) { return static_cast<unsigned char>(c) < 0x20 || c == 0x7f; }, ' ');
  return text;
}

template <class Enum, std::size_t kCount>
std::string_view NameIn(const std::array<std::string_view, kCount>& names, Enum value) {
  static_assert(kCount == static_cast<std::size_t>(LastOf(Enum())) + 1);
  return names.at(static_cast<std::size_t>(value));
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
  std::size_t bytes = kAttemptOverheadBytes + status.size() + answer.size() + account.size();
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

Attempt SeenBy(Attempt attempt, Reader reader) {
  if (reader == Reader::kSender) {
    if (attempt.filing != Filing::kNone) return {.status = "2.0.0", .answer = "2.0.0 delivered"};
    attempt.actions.clear();
    attempt.actions_left_out = 0;
    attempt.is_cut = false;
    // An address that she has named may be an archive, which is not for her to know.
    attempt.failed_copy = FailedCopy::kNone;
    if (attempt.hold == Hold::kFailedArchiveCopy || attempt.hold == Hold::kFailedCopy)
      attempt.hold = Hold::kUnbounceable;
  }
  for (Action& action : attempt.actions) {
    if (!action.is_of_site || reader == Reader::kAdministrator) continue;
    action.rule.clear();
    action.place = "a script of the site";
  }
  return attempt;
}

std::string Render(const Attempt& attempt, Reader reader) {
  if (reader != Reader::kAdministrator) return Line(SeenBy(attempt, reader));
  return Line(attempt);
}

std::string_view ToString(ActionKind kind) {
  return NameIn(std::to_array<std::string_view>({"keep", "fileinto", "redirect", "discard", "reject", "vacation",
                                                 "notify", "failure", "text", "warning", "calendar"}),
                kind);
}

std::string_view ToString(Filing filing) {
  return NameIn(std::to_array<std::string_view>({"", "junk", "discarded", "inbox", "actions"}), filing);
}

std::string_view ToString(Cause cause) {
  return NameIn(std::to_array<std::string_view>({"", "script_limit", "forged_sender", "loop", "automatic", "spam",
                                                 "unverified", "non_member", "moderated"}),
                cause);
}

std::string_view ToString(FailedCopy copy) {
  return NameIn(std::to_array<std::string_view>({"", "archive", "sent_mail"}), copy);
}

}  // namespace queue
