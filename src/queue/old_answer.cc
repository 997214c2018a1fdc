#include "queue/old_answer.h"

#include <algorithm>
#include <array>
#include <utility>

#include "base/utf8.h"
#include "mail/ascii.h"
#include "queue/answer_words.h"
#include "queue/ticket.h"

namespace queue {
namespace {

constexpr std::size_t kBytesMax = 200;
constexpr std::string_view kCutMark = "...";

constexpr std::string_view kGaveUp = "gave up after ";
constexpr std::string_view kInMailbox = "2.0.0 delivered to the mailbox";
constexpr std::string_view kByActions = "2.0.0 delivered";
constexpr std::string_view kDiscarded = "2.0.0 discarded";
constexpr std::string_view kOverScriptLimit = "4.7.1 delayed by sieve.recipients_per_hour";
constexpr std::string_view kWithdrawn = "withdrawn by an administrator";
constexpr std::string_view kQuarantinedByScript = "5.7.1 quarantined by a site script";
constexpr std::string_view kReleasedFromScript = " {sieve: released from quarantine}";
constexpr std::string_view kWaitingPost = "waits for a moderator: ";
constexpr std::string_view kApprovedPost = "4.3.0 approved, but not distributed yet: ";

struct PostWords {
  Cause cause;
  std::string_view text;
};
constexpr std::array kPostWords{PostWords{Cause::kListLoop, "it has been through this list before"},
                                PostWords{Cause::kAutomaticPost, "it is a bounce or an automatic reply"},
                                PostWords{Cause::kSpamPost, "it looks like spam"},
                                PostWords{Cause::kUnverifiedAuthor, "its author's address may be forged"},
                                PostWords{Cause::kNonMember, "its author is no member"},
                                PostWords{Cause::kModeratedList, "the list is moderated"}};

bool TakePrefix(std::string_view prefix, std::string_view* text) {
  if (!text->starts_with(prefix)) return false;
  text->remove_prefix(prefix.size());
  return true;
}

// Removes and returns the text before the separator, or all of it.
std::string_view TakeUntil(std::string_view separator, std::string_view* text) {
  const std::string_view taken = text->substr(0, text->find(separator));
  text->remove_prefix(std::min(text->size(), taken.size() + separator.size()));
  return taken;
}

// "550 5.1.1 no such user" is a reply, and "5.1.1 no such user" is ours.
void ReadStatus(std::string_view text, Attempt* attempt) {
  if (text.starts_with(kGaveUp)) {
    attempt->status = "4.4.7";
    return;
  }
  attempt->is_remote = text.size() > 3 && std::ranges::all_of(text.substr(0, 3), mail::IsAsciiDigit);
  if (attempt->is_remote) text.remove_prefix(4);
  const std::string_view word = TakeUntil(" ", &text);
  const bool is_status = std::ranges::count(word, '.') == 2 && word.size() >= 5 && word[1] == '.' &&
                         std::ranges::all_of(word, [](char c) { return c == '.' || mail::IsAsciiDigit(c); });
  if (is_status) attempt->status = word;
}

// Reads what follows the target: `\Seen (rule "News", main:4) not sent: why`. A place without a rule stays in the
// detail.
void ReadRest(std::string_view rest, Action* action) {
  // The name of a rule may contain these words.
  const std::size_t from = rest.contains("\", ") ? rest.find("\", ") : 0;
  const std::size_t refusal = std::min(rest.find(" not sent", from), rest.find(" kept instead", from));
  if (refusal != std::string_view::npos) {
    action->is_refused = true;
    action->result = rest.substr(refusal + 1);
    rest = rest.substr(0, refusal);
  }
  std::string_view after = rest;
  const std::string_view before = TakeUntil(" (rule \"", &after);
  const std::string_view rule = TakeUntil("\", ", &after);
  const std::size_t end = after.find(')');
  const bool ends_well =
      end != std::string_view::npos && (end + 1 == after.size() || (after[end + 1] == ' ' && !action->is_refused));
  if (!rule.empty() && ends_well) {
    action->rule = rule;
    action->place = after.substr(0, end);
    if (end + 1 < after.size()) action->result = after.substr(end + 2);
    rest = before;
  }
  TakePrefix(" ", &rest);
  action->detail = rest;
}

Action ReadScriptAction(std::string_view part) {
  if (TakePrefix(words::kFailure, &part))
    return {.kind = ActionKind::kFailure, .detail = std::string(part), .is_refused = true};
  const std::string_view verb = part.substr(0, part.find(' '));
  for (const ActionKind kind : {ActionKind::kKeep, ActionKind::kFileInto, ActionKind::kRedirect, ActionKind::kDiscard,
                                ActionKind::kReject, ActionKind::kVacation, ActionKind::kNotify}) {
    if (verb != ToString(kind)) continue;
    Action action{.kind = kind};
    std::string_view rest = part.substr(verb.size());
    if (kind == ActionKind::kFileInto) {
      // A folder was quoted without escapes, and one with "; " in its name has been divided.
      if (!TakePrefix(" \"", &rest)) break;
      const std::size_t end = rest.contains("\" ") ? rest.find("\" ") : rest.size() - 1;
      if (rest.empty() || rest[end] != '"') break;
      action.target = rest.substr(0, end);
      rest.remove_prefix(end + 1);
    } else if ((kind == ActionKind::kRedirect || kind == ActionKind::kNotify) && TakePrefix(" ", &rest)) {
      action.target = rest.substr(0, rest.find(' '));
      rest.remove_prefix(action.target.size());
    }
    ReadRest(rest, &action);
    return action;
  }
  return {.kind = ActionKind::kScriptText, .detail = std::string(part)};
}

void ReadScriptSection(std::string_view text, bool is_cut, std::vector<Action>* actions) {
  while (!text.empty()) {
    const std::string_view part = TakeUntil("; ", &text);
    // What was cut off may have said that the action was refused.
    actions->push_back(is_cut && text.empty() ? Action{.kind = ActionKind::kScriptText, .detail = std::string(part)}
                                              : ReadScriptAction(part));
  }
}

void ReadFilterSection(std::string_view text, std::vector<Action>* actions) {
  while (!text.empty()) {
    std::string_view part = TakeUntil("; ", &text);
    const std::string_view reason = TakeUntil(": ", &part);
    actions->push_back({.kind = ActionKind::kWarning, .target = std::string(reason), .detail = std::string(part)});
  }
}

std::size_t FindSection(std::string_view text) {
  return std::min({text.size(), text.find(words::kScriptSection), text.find(words::kFilterSection),
                   text.find(words::kCalendarSection)});
}

// Divides the text into the answer and the actions. The reason of a `reject` stands behind the section of scripts.
void ReadSections(std::string_view text, Attempt* attempt) {
  while (!text.empty()) {
    const std::size_t begin = FindSection(text);
    attempt->answer += text.substr(0, begin);
    text.remove_prefix(begin);
    if (TakePrefix(words::kScriptSection, &text)) {
      attempt->is_cut = !text.contains('}');
      ReadScriptSection(TakeUntil("}", &text), attempt->is_cut, &attempt->actions);
      continue;
    }
    if (text.empty()) break;
    // The next two sections may contain braces, and nothing but another section follows them.
    const bool is_of_filter = TakePrefix(words::kFilterSection, &text);
    if (!is_of_filter) text.remove_prefix(words::kCalendarSection.size());
    std::string_view section = text.substr(0, FindSection(text));
    text.remove_prefix(section.size());
    attempt->is_cut = !section.ends_with('}');
    if (!attempt->is_cut) section.remove_suffix(1);
    if (is_of_filter) ReadFilterSection(section, &attempt->actions);
    if (!is_of_filter) attempt->actions.push_back({.kind = ActionKind::kCalendar, .detail = std::string(section)});
  }
}

void ReadFiling(Attempt* attempt) {
  std::string_view text = attempt->answer;
  if (text == kDiscarded && !attempt->actions.empty()) attempt->filing = Filing::kDiscarded;
  if (text == kByActions && !attempt->actions.empty()) attempt->filing = Filing::kByActions;
  if (!TakePrefix(kInMailbox, &text)) return;
  attempt->filing = TakePrefix(" for junk", &text) ? Filing::kJunk : Filing::kInbox;
  if (TakePrefix(" of ", &text)) attempt->account = text;
}

void ReadCause(Attempt* attempt) {
  std::string_view text = attempt->answer;
  if (attempt->cause == Cause::kNone && text.starts_with(kOverScriptLimit)) attempt->cause = Cause::kScriptLimit;
  if (text.starts_with(kApprovedPost)) attempt->NoteRelease(Hold::kModerator);
  if (!TakePrefix(kWaitingPost, &text)) return;
  const auto* const known = std::ranges::find(kPostWords, text, &PostWords::text);
  attempt->cause = known == kPostWords.end() ? Cause::kModeratedList : known->cause;
}

// Returns the hold that the words of a courier name.
std::optional<Hold> HoldInWords(std::string_view answer) {
  if (answer.starts_with(kWaitingPost)) return Hold::kModerator;
  if (answer.starts_with(kQuarantinedByScript)) return Hold::kSiteScript;
  if (answer == words::kQuarantinedByFilter) return Hold::kFilter;
  if (answer == kWithdrawn) return Hold::kWithdrawn;
  if (answer == kNoTicket) return Hold::kLostTicket;
  return std::nullopt;
}

Hold HoldOf(const Attempt& attempt, const OldRecipient& recipient) {
  if (const std::optional<Hold> named = HoldInWords(attempt.answer)) return *named;
  if (recipient.hold_of_class && !recipient.was_released) return *recipient.hold_of_class;
  const bool may_pass = attempt.status.starts_with('4') || (attempt.is_remote && attempt.answer.starts_with('4'));
  const bool has_failed = !attempt.answer.empty() && (!may_pass || attempt.answer.starts_with(kGaveUp));
  if (!recipient.is_outcome && (!recipient.was_tried || !has_failed)) return Hold::kAdministrator;
  if (attempt.failed_copy == FailedCopy::kArchive) return Hold::kFailedArchiveCopy;
  return attempt.failed_copy == FailedCopy::kSentMail ? Hold::kFailedCopy : Hold::kUnbounceable;
}

std::string Cut(std::string text, std::size_t bytes_max) {
  if (text.size() <= bytes_max) return text;
  return std::string(base::CutText(text, bytes_max - kCutMark.size())).append(kCutMark);
}

}  // namespace

Attempt ReadOldAnswer(std::string_view answer, const OldRecipient& recipient) {
  Attempt attempt;
  if (answer.empty() && recipient.state != RecipientState::kHeld) return attempt;
  if (TakePrefix(words::kForgedSender, &answer)) attempt.cause = Cause::kForgedSender;
  if (TakePrefix(words::kArchiveCopy, &answer)) attempt.failed_copy = FailedCopy::kArchive;
  if (TakePrefix(words::kSentCopy, &answer)) attempt.failed_copy = FailedCopy::kSentMail;
  ReadStatus(answer, &attempt);
  if (!attempt.is_remote && answer.ends_with(kReleasedFromScript)) {
    answer.remove_suffix(kReleasedFromScript.size());
    attempt.NoteRelease(Hold::kSiteScript);
  }
  // Only a mailbox of ours has actions. Another server must not invent any.
  if (attempt.is_remote || (attempt.status != "2.0.0" && attempt.status != "5.7.1")) {
    attempt.answer = answer;
  } else {
    ReadSections(answer, &attempt);
  }
  ReadFiling(&attempt);
  ReadCause(&attempt);
  if (recipient.state == RecipientState::kHeld) {
    attempt.hold = HoldOf(attempt, recipient);
  } else if (const std::optional<Hold> named = HoldInWords(attempt.answer); named && recipient.was_released) {
    attempt.NoteRelease(*named);
  }
  return attempt;
}

Attempt ReadOldTraceAnswer(std::string_view answer) {
  Attempt attempt = ReadOldAnswer(answer, {});
  attempt.hold = HoldInWords(attempt.answer);
  return attempt;
}

std::string WriteOldAnswer(const Attempt& attempt, RecipientState state) {
  if (attempt.hold == Hold::kWithdrawn) return std::string(kWithdrawn);
  if (attempt.hold == Hold::kLostTicket) return std::string(kNoTicket);
  if (const auto* const post = std::ranges::find(kPostWords, attempt.cause, &PostWords::cause);
      post != kPostWords.end())
    return std::string(kWaitingPost).append(post->text);
  Attempt old = attempt;
  if (attempt.hold == Hold::kSiteScript) old.answer = kQuarantinedByScript;
  if (attempt.hold == Hold::kFailedArchiveCopy) old.failed_copy = FailedCopy::kArchive;
  if (attempt.hold == Hold::kFailedCopy) old.failed_copy = FailedCopy::kSentMail;
  if (attempt.cause == Cause::kScriptLimit) old.answer = kOverScriptLimit;
  // An older node knows of a release only by the words of the last answer.
  const bool waits = !IsOver(state) && attempt.hold.value_or(Hold::kAdministrator) == Hold::kAdministrator;
  if (waits && attempt.WasReleasedFrom(Hold::kModerator) && !old.answer.starts_with(kApprovedPost))
    old.answer.insert(0, kApprovedPost);
  std::string text = Render(old, Reader::kAdministrator);
  if (!waits || !attempt.WasReleasedFrom(Hold::kSiteScript) || text.starts_with(kQuarantinedByScript))
    return Cut(std::move(text), kBytesMax);
  return Cut(std::move(text), kBytesMax - kReleasedFromScript.size()).append(kReleasedFromScript);
}

std::string WriteAttempt(const Attempt& attempt, RecipientState state, Form form) {
  if (attempt == Attempt()) return {};
  return form == Form::kOld ? WriteOldAnswer(attempt, state) : '\0' + attempt.Encode();
}

std::optional<Attempt> ReadAttempt(std::string_view bytes, const OldRecipient& recipient) {
  if (!IsTypedAttempt(bytes)) return ReadOldAnswer(bytes, recipient);
  return Attempt::Decode(bytes.substr(1));
}

}  // namespace queue
