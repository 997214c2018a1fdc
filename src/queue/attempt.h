// Attempt: what became of the last delivery attempt for one recipient, as values. docs/format/queue.md, "Attempts"
//
// Code decides by the values alone. The texts are only shown, and Render() is the one way to show them:
//
//   2.0.0 delivered {sieve: fileinto "Work" (main:3); redirect a@b.example (main:4) not sent: forbidden}
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "base/fields.h"
#include "mail/envelope/envelope.h"
#include "queue/hold.h"

namespace queue {

// The enumerations of this file are stored as numbers: never renumber.
enum class ActionKind : std::uint8_t {
  kKeep = 0,
  kFileInto = 1,  // The target is the folder.
  kRedirect = 2,  // The target is the address.
  kDiscard = 3,
  kReject = 4,
  kVacation = 5,
  kNotify = 6,      // The target is the first address.
  kFailure = 7,     // A script has failed, and the detail says why.
  kScriptText = 8,  // A piece of an old answer that names no whole action. It stands in the detail.
  kWarning = 9,     // The filter has warned. The target is the reason.
  kCalendar = 10,   // The detail says what an invitation has done to the calendar.
};

// One thing that a script, the filter or the calendar did with the recipient's copy.
struct Action {
  ActionKind kind = ActionKind::kKeep;
  std::string target{};
  std::string detail{};
  std::string rule{};       // The name of the rule that has caused it, if that has one.
  std::string place{};      // The script and its line, "main:4".
  std::string result{};     // What became of it, unless it was done as it stands.
  bool is_refused = false;  // The action was not done, and `result` says why.
  bool is_of_site = false;  // The rule is one of a site script.
  friend bool operator==(const Action&, const Action&) = default;
  friend auto Fields(base::Of<Action> auto& v) {
    return std::tie(v.kind, v.target, v.detail, v.rule, v.place, v.result, v.is_refused, v.is_of_site);
  }
};

// Where a copy for one of our mailboxes has gone.
enum class Filing : std::uint8_t {
  kNone = 0,  // No mailbox of ours has taken it.
  kJunk = 1,
  kDiscarded = 2,
  kInbox = 3,
  kByActions = 4,
};

// Why a recipient waits or is held, where more than its status or its Hold is needed to say that.
enum class Cause : std::uint8_t {
  kNone = 0,
  kScriptLimit = 1,   // Delayed by sieve.recipients_per_hour.
  kForgedSender = 2,  // Not bounced.
  // The remaining causes say why a post waits in Hold::kModerator.
  kListLoop = 3,
  kAutomaticPost = 4,
  kSpamPost = 5,
  kUnverifiedAuthor = 6,
  kNonMember = 7,
  kModeratedList = 8,
};

// The kind of a copy whose delivery has failed.
enum class FailedCopy : std::uint8_t { kNone = 0, kArchive = 1, kSentMail = 2 };

constexpr ActionKind LastOf(ActionKind /*any*/) {
  return ActionKind::kCalendar;
}
constexpr Filing LastOf(Filing /*any*/) {
  return Filing::kByActions;
}
constexpr Cause LastOf(Cause /*any*/) {
  return Cause::kModeratedList;
}
constexpr FailedCopy LastOf(FailedCopy /*any*/) {
  return FailedCopy::kSentMail;
}

// A value. The recipient's state stands beside it, wherever it is kept.
struct Attempt {
  // A script may have 32 actions beside its redirects, and a line of an SMTP reply has 512 bytes.
  static constexpr std::size_t kBytesMax = 32u << 10;

  // Set while the recipient is held, and only then. An operator's hold changes nothing else here.
  std::optional<Hold> hold{};
  std::uint32_t released_from = 0;  // A bit for each Hold from which the recipient was ever released.
  std::string status{};             // RFC 3463, "5.1.1". Empty: there is none.
  std::string answer{};             // One line, which begins with its status or reply code if it has one.
  bool is_remote = false;           // The answer is the reply of another server.
  Filing filing = Filing::kNone;
  std::string account{};  // Whose mailbox that is, if the recipient has another address.
  Cause cause = Cause::kNone;
  FailedCopy failed_copy = FailedCopy::kNone;
  std::vector<Action> actions{};
  std::uint32_t actions_left_out = 0;  // By FitInto().
  bool is_cut = false;                 // The last action is the end of an old answer that was cut off.

  bool WasReleasedFrom(Hold from) const { return (released_from >> static_cast<unsigned>(from) & 1u) != 0; }
  void NoteRelease(Hold from) { released_from |= 1u << static_cast<unsigned>(from); }
  // Returns the addresses to which the mail was really passed on.
  std::vector<std::string> SentRedirects() const;

  // The empty attempt is the empty string.
  std::string Encode() const;
  static std::optional<Attempt> Decode(std::string_view in);
  // Reads only the hold of an encoded attempt, which is cheap.
  static std::optional<Hold> HoldIn(std::string_view encoded);
  // Shortens the attempt until it takes about so many bytes. Actions that were refused go last, and the attempt
  // says how many actions and bytes are left out.
  void FitInto(std::size_t bytes_max);

  friend bool operator==(const Attempt&, const Attempt&) = default;
  friend auto Fields(base::Of<Attempt> auto& v) {
    return std::tie(v.hold, v.released_from, v.status, v.answer, v.is_remote, v.filing, v.account, v.cause,
                    v.failed_copy, v.actions, v.actions_left_out, v.is_cut);
  }
};

// In Form::kOld an attempt is a sentence (old_answer.h).
using mail::Form;

enum class Reader : std::uint8_t {
  kSender,         // Sees no action, and all that a mailbox has taken looks alike, even what it has discarded.
  kRecipient,      // Sees the actions, but not the names of the site's scripts and rules.
  kAdministrator,  // Sees everything.
};

// Returns what the reader may know of the attempt.
Attempt SeenBy(Attempt attempt, Reader reader);

// Returns that as one line of printable text.
std::string Render(const Attempt& attempt, Reader reader);

// Return the words of the API, which are empty for kNone.
std::string_view ToString(ActionKind kind);
std::string_view ToString(Filing filing);
std::string_view ToString(Cause cause);
std::string_view ToString(FailedCopy copy);

}  // namespace queue
