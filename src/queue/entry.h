// The queue's log entries as values. docs/format/queue.md
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/bytes.h"
#include "base/clock.h"
#include "base/result.h"
#include "mail/envelope/class.h"
#include "mail/envelope/envelope.h"
#include "queue/mail_queue.h"
#include "replog/open_answer.h"
#include "replog/types.h"

namespace queue {

// On disk as one byte: never renumber.
enum class EntryType : std::uint8_t {
  kEnqueue = 1,
  kOutcome = 2,
  kControl = 3,
  kOutcomeWithNotice = 4,
  kCloseAnswers = 5,
  kDigest = 6,
  kFollowUp = 7,
};
enum class Operation : std::uint8_t {
  kHold = 1,
  kRelease = 2,
  kRequeue = 3,
  kReclass = 4,
  kRemove = 5,
  kJudge = 6,  // Of a mail that is unjudged: the filter has looked at it.
  kReplaceArchive = 7,
};

// The newest form of entries and snapshots that all replicas of a queue partition can read.
mail::Form FormKnownTo(const replog::Log& log, replog::PartitionId partition);

// Returns the envelope in this form. One in Form::kOld keeps that, because it may lack the roles of its archives.
mail::Envelope InForm(Form form, mail::Envelope envelope);

struct EnqueueEntry {
  base::WallTime queued_at;
  mail::Envelope envelope;
  std::string mark{};  // See replog::OpenAnswer. Empty, as of our own mail: it leaves none.
  std::string Encode() const;
  static base::Result<EnqueueEntry> Decode(std::string_view in);
  // The mark of an encoded entry, if it names a ticket (ticket.h). Otherwise it is empty.
  static std::string TicketMarkIn(std::string_view in);
};

struct OutcomeEntry {
  struct Recipient {
    std::uint32_t recipient = 0;
    RecipientState state = RecipientState::kWaiting;
    base::WallTime next_attempt;
    Attempt attempt{};
    bool told = false;     // A notice in the same entry speaks of it.
    std::string relay{};   // Who took part in the attempt; empty: nobody.
    std::string cipher{};  // Of the connection; empty: without TLS.
  };
  replog::Index mail;
  base::WallTime attempted_at{};  // When the attempt ended. Of older entries: 1970.
  std::vector<Recipient> recipients;
  Form form = Form::kTyped;
  std::string Encode() const;
  static base::Result<OutcomeEntry> Decode(std::string_view in);
};

// What became of recipients, and the notice that tells it: a mail of its own, which the entry's index names.
struct OutcomeWithNoticeEntry {
  OutcomeEntry outcome;
  EnqueueEntry notice;
  std::string Encode() const;
  static base::Result<OutcomeWithNoticeEntry> Decode(std::string_view in);
};

// A mail that tells somebody what is held for him, and what it names. The entry's index names the mail.
struct DigestEntry {
  std::vector<NamedInDigest> named;
  EnqueueEntry digest;
  std::string Encode() const;
  static base::Result<DigestEntry> Decode(std::string_view in);
};

// A mail that the delivery of another one causes (MailQueue::FollowUp). The entry's index names the new mail.
struct FollowUpEntry {
  replog::Index cause;
  std::uint32_t recipient = 0;
  std::uint8_t slot = 0;
  EnqueueEntry mail;
  std::string Encode() const;
  static base::Result<FollowUpEntry> Decode(std::string_view in);
};

// Entries that bring a mail: enqueue, the notice with an outcome, a digest and a follow-up.
bool BringsMail(std::uint8_t type);
// The mail that such an entry brings. Errors: kCorrupt (of an entry of any other type too), kUnsupported.
base::Result<EnqueueEntry> DecodeNewMail(std::uint8_t type, std::string_view meta);

struct ControlEntry {
  replog::Index mail;
  Operation operation = Operation::kHold;
  mail::Class cls = mail::Class::kNormal;
  base::WallTime now;
  // Of a release or a removal: only these, if they are held. A release gives the mail its class too. Empty: all.
  std::vector<std::uint32_t> recipients{};
  std::string fields{};   // A judgement's fields, which take the place of mail::Envelope::fields.
  std::string archive{};  // The address that kReplaceArchive gives to `recipients`.
  // The mail leaves the queue, whoever waits for it.
  bool RemovesMail() const { return operation == Operation::kRemove && recipients.empty(); }
  std::string Encode() const;
  static base::Result<ControlEntry> Decode(std::string_view in);
};

// The answers to the mails of these entries are not open any more.
struct CloseAnswersEntry {
  replog::ClosedAnswers closed;
  std::string Encode() const;
  static base::Result<CloseAnswersEntry> Decode(std::string_view in);
};

// One mail of a snapshot piece.
struct SavedMail {
  struct Recipient {
    RecipientState state = RecipientState::kWaiting;
    std::uint32_t attempts = 0;
    base::WallTime next_attempt;
    Attempt last{};
    bool told_of_delay = false;   // The sender was.
    bool was_released = false;    // By an operator.
    std::uint8_t follow_ups = 0;  // A bit for each slot that is used.
  };
  replog::Index index;
  base::WallTime queued_at;
  mail::Class cls = mail::Class::kNormal;
  replog::BodyRef body;
  mail::Envelope envelope;
  std::vector<Recipient> recipients;  // As many as the envelope's.
  Form form = Form::kTyped;
  // Appends it to a piece, whose version it raises if it has to.
  void EncodeTo(std::string& out) const;
};
std::string BeginPiece();
// Appends the mails of one piece to another.
void AppendPiece(std::string_view more, std::string* piece);

// A snapshot ends with pieces of another kind: the open answers, which are there longer than their mails. Here they
// have no partition. Behind the piece's beginning: replog::Encode of each.
std::string BeginAnswersPiece();
bool IsAnswersPiece(std::string_view piece);
base::Result<std::vector<replog::OpenAnswer>> DecodeAnswersPiece(std::string_view in);

// The mails of a piece; none of one with answers.
base::Result<std::vector<SavedMail>> DecodePiece(std::string_view in);

// One mail of a piece after the other, all in the same memory: a start reads a million of them.
class PieceReader {
 public:
  // The piece must outlive it.
  explicit PieceReader(std::string_view piece) : in_(piece), is_of_answers_(IsAnswersPiece(piece)) {}
  // nullptr at the end. Valid until the next call. Errors: kCorrupt, kUnsupported; then no further call.
  base::Result<const SavedMail*> Next();

 private:
  base::Result<> ReadMail();

  base::Decoder in_;
  bool is_of_answers_;
  std::uint8_t version_ = 0;  // 0: not yet read.
  replog::Index last_;
  SavedMail mail_;
};

}  // namespace queue
