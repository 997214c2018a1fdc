// Event: something that happened to a mail, as the history keeps it. docs/format/history.md, "Events"
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "base/clock.h"
#include "base/result.h"
#include "history/headline.h"
#include "mail/envelope/class.h"
#include "queue/entry.h"
#include "queue/mail_queue.h"
#include "replog/types.h"

namespace history {

// The mail was accepted: into the queue, or, without it, into mailboxes at once.
struct Arrival {
  struct Recipient {
    std::string address;
    std::string original;  // ORCPT as given.
    mail::Role role = mail::Role::kAddressee;
    friend bool operator==(const Recipient&, const Recipient&) = default;
  };
  bool queued = false;
  mail::Class cls = mail::Class::kNormal;
  std::uint64_t size_bytes = 0;
  std::string mail_id;
  std::string sender;
  std::string client_ip;
  std::string helo;
  std::string auth_account;
  std::string protocol;
  replog::Index about;  // Of a notice: the mail that it tells of, in the same partition.
  std::vector<Recipient> recipients;
  std::vector<std::string> aliases{};  // See mail::Envelope::aliases.
  std::string verdict{};               // As mail::ReadVerdict() takes it; empty: nobody judged the mail.
  Headline headline{};                 // Stored as an event of its own, which older programs skip.
  // Not empty: this is no arrival. A retention rule has removed the mail from the mailbox of its one recipient, for
  // this reason. The event says all that an arrival does, because the mail is mostly older than the history.
  std::string removal{};
  bool is_of_rule = false;  // A script of `auth_account` has chosen the recipients.
  // In Form::kOld, the copy for an archive looks like that of an addressee.
  mail::Form form = mail::Form::kTyped;
  friend bool operator==(const Arrival&, const Arrival&) = default;
};

// An attempt to deliver a queued mail ended.
struct Outcome {
  struct Recipient {
    std::uint32_t recipient = 0;  // Its place in the arrival.
    queue::RecipientState state = queue::RecipientState::kWaiting;
    bool told = false;  // By the notice.
    base::WallTime next_attempt;
    std::string relay;
    std::string cipher;
    queue::Attempt attempt;
    friend bool operator==(const Recipient&, const Recipient&) = default;
  };
  replog::Index mail;
  replog::Index notice;  // 0: none.
  std::vector<Recipient> recipients;
  queue::Form form = queue::Form::kTyped;  // That of the log's entry, so an older program can still read what it wrote.
  friend bool operator==(const Outcome&, const Outcome&) = default;
};

// An operator's doing, or the filter's, which has judged the mail after it was accepted.
struct Control {
  replog::Index mail;
  queue::Operation operation = queue::Operation::kHold;
  mail::Class cls = mail::Class::kNormal;  // Of a reclass or a judgement.
  std::string verdict{};                   // Of a judgement, as in Arrival.
  std::vector<std::uint32_t> copies{};     // The recipients that `archive` replaces, if the operation is that.
  std::string archive{};
  friend bool operator==(const Control&, const Control&) = default;
};

// Unread copies of the mail were moved from inboxes to Junk, because its campaign became known.
struct Move {
  std::string mail_id;
  std::string reason;
  std::vector<std::string> accounts{};
  friend bool operator==(const Move&, const Move&) = default;
};

// A value. `partition` and `index` are those of the log's entry that it was made of; 0 for a move or a removal.
struct Event {
  replog::PartitionId partition;
  replog::Index index;
  base::WallTime time;
  std::variant<Arrival, Outcome, Control, Move> what;

  const Arrival* arrival() const { return std::get_if<Arrival>(&what); }
  // Of the queued mail that it is about; nothing of a direct delivery or a move.
  std::optional<queue::QueueId> QueueIdOf() const;

  // Without the headline of an arrival.
  void EncodeTo(std::string& out) const;
  // Errors: kCorrupt, kUnsupported (a kind of a later version).
  static base::Result<Event> Decode(std::string_view in);
  friend bool operator==(const Event&, const Event&) = default;
};

// ---- Events in a record: each with its length, an arrival with its headline behind it ----
inline constexpr std::uint32_t kHeadlineEventBytesMax =
    Headline::kFromBytesMax + Headline::kSubjectBytesMax + Headline::kFooterBytesMax + 33;
// `scratch` is only for its memory.
void AppendEvent(const Event& event, std::string* scratch, std::string* events);
// Errors: as Event::Decode; a headline by itself is kUnsupported.
base::Result<Event> DecodeFirstEvent(std::string_view events);

// ---- Hashes by which events are found ----
enum class KeyKind : std::uint8_t {
  kMailId = 1,
  kSender = 2,
  kSenderDomain = 3,
  kRecipient = 4,
  kRecipientDomain = 5,
  kMoved = 6
};
std::uint32_t HashOf(KeyKind kind, std::string_view text);
std::uint32_t HashOf(queue::QueueId id);
// "rfc822;user@example.com" without its type.
std::string_view WithoutType(std::string_view original);
// Adds all that find it.
void AddHashes(const Event& event, std::vector<std::uint32_t>* hashes);

// "ann@a.test" for "ann+shop@a.test". Empty if the address has no such detail.
std::string WithoutPlusDetail(std::string_view address);

}  // namespace history
