#include "queue/entry.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "base/bytes.h"
#include "queue/old_answer.h"
#include "queue/ticket.h"

namespace queue {
namespace {

constexpr std::uint8_t kVersion = 1;
// Of enqueue entries that leave an open answer.
constexpr std::uint8_t kVersionWithMark = 2;
// Of those whose mark names a ticket, which an older program would ignore.
constexpr std::uint8_t kVersionWithTicket = 3;
// The version of entries with a typed envelope. They all have a mark, which may be empty.
constexpr std::uint8_t kVersionWithTypedEnvelope = 4;
// Of control entries that name recipients.
constexpr std::uint8_t kVersionWithRecipients = 2;
// Of control entries that bring a verdict.
constexpr std::uint8_t kVersionOfJudgement = 3;
// The version of control entries that replace an archive.
constexpr std::uint8_t kVersionOfReplacement = 4;
// Of outcomes and snapshot pieces that may say that a recipient bounced, or was told of.
constexpr std::uint8_t kVersionWithNotices = 2;
// Of outcomes that say when, with whom and how the attempt was made.
constexpr std::uint8_t kVersionWithRelay = 3;
// Of snapshot pieces that may say that a recipient was released.
constexpr std::uint8_t kVersionWithReleases = 3;
// Of snapshot pieces with open answers, and nothing else.
constexpr std::uint8_t kVersionOfAnswers = 4;
// Of snapshot pieces that may say that a recipient has follow-ups.
constexpr std::uint8_t kVersionWithFollowUps = 5;
// The version of outcomes, with or without a notice, and of snapshot pieces whose attempts may be typed.
constexpr std::uint8_t kVersionOfTypedOutcome = 4;
constexpr std::uint8_t kVersionOfTypedOutcomeWithNotice = 2;
constexpr std::uint8_t kVersionOfTypedPiece = 6;
// The limit for the attempts of one mail in a snapshot piece, which must fit a record.
constexpr std::size_t kSavedAttemptsBytesMax = 200'000;
// Beside a recipient's state.
constexpr std::uint8_t kTold = 0x80;
constexpr std::uint8_t kReleased = 0x40;
constexpr std::uint8_t kHasFollowUps = 0x20;  // Their byte comes next.

base::Error Damaged(std::string_view what) {
  return base::Error(base::Errc::kCorrupt, "stored queue " + std::string(what) + " cannot be read");
}

base::Result<std::uint8_t> ReadVersion(base::Decoder& in, std::string_view what, std::uint8_t newest = kVersion) {
  const std::uint8_t version = in.U8();
  if (!in.ok()) return Damaged(what);
  if (version >= kVersion && version <= newest) return version;
  return base::Error(base::Errc::kUnsupported, "stored queue " + std::string(what) + ": version " +
                                                   std::to_string(version) +
                                                   " is not known; a newer Posthorn wrote it, so run that one");
}

struct StoredState {
  RecipientState state = RecipientState::kWaiting;
  bool told = false;
};

std::uint8_t Encode(StoredState stored) {
  return static_cast<std::uint8_t>(static_cast<unsigned>(stored.state) | (stored.told ? kTold : 0U));
}

std::optional<StoredState> DecodeState(std::uint8_t byte, std::uint8_t version) {
  const bool with_notices = version >= kVersionWithNotices;
  const StoredState stored{.state = static_cast<RecipientState>(with_notices ? byte & ~kTold : byte),
                           .told = with_notices && (byte & kTold) != 0};
  switch (stored.state) {
    case RecipientState::kWaiting:
    case RecipientState::kDelivered:
    case RecipientState::kHeld:
      return stored;
    case RecipientState::kBounced:
      if (with_notices) return stored;
      break;
    case RecipientState::kClaimed:  // Of the memory only.
      break;
  }
  return std::nullopt;
}

bool ReadRecipient(base::Decoder& in, std::uint8_t version, SavedMail* mail, SavedMail::Recipient* recipient) {
  std::uint8_t byte = in.U8();
  recipient->was_released = version >= kVersionWithReleases && (byte & kReleased) != 0;
  if (recipient->was_released) byte -= kReleased;
  const bool has_follow_ups = version >= kVersionWithFollowUps && (byte & kHasFollowUps) != 0;
  if (has_follow_ups) byte -= kHasFollowUps;
  recipient->follow_ups = has_follow_ups ? in.U8() : 0;
  const std::optional<StoredState> stored = DecodeState(byte, version);
  if (!stored.has_value()) return false;
  recipient->state = stored->state;
  recipient->told_of_delay = stored->told;
  recipient->attempts = static_cast<std::uint32_t>(in.Varint());
  recipient->next_attempt = base::WallTimeOf(in.I64());
  const std::string_view bytes = in.Text();
  if (IsTypedAttempt(bytes)) mail->form = Form::kTyped;
  std::optional<Attempt> last = ReadAttempt(bytes, {.state = recipient->state,
                                                    .was_released = recipient->was_released,
                                                    .was_tried = recipient->attempts > 0,
                                                    .hold_of_class = HoldOfClass(mail->cls, mail->envelope)});
  if (!last.has_value()) return false;
  recipient->last = *std::move(last);
  return in.ok();
}

std::vector<std::string> WriteAttempts(const SavedMail& mail) {
  std::vector<std::string> attempts;
  std::size_t bytes = 0;
  for (const SavedMail::Recipient& recipient : mail.recipients)
    bytes += attempts.emplace_back(WriteAttempt(recipient.last, recipient.state, mail.form)).size();
  if (bytes <= kSavedAttemptsBytesMax || mail.form == Form::kOld) return attempts;
  for (std::size_t i = 0; i < attempts.size(); ++i) {
    Attempt shorter = mail.recipients[i].last;
    shorter.FitInto(kSavedAttemptsBytesMax / attempts.size());
    attempts[i] = WriteAttempt(shorter, mail.recipients[i].state, mail.form);
  }
  return attempts;
}

}  // namespace

mail::Form FormKnownTo(const replog::Log& log, replog::PartitionId partition) {
  const bool is_known = log.AllNodesKnow(partition, std::to_underlying(EntryType::kEnqueue), kVersionWithTypedEnvelope);
  return is_known ? mail::Form::kTyped : mail::Form::kOld;
}

mail::Envelope InForm(Form form, mail::Envelope envelope) {
  envelope.form = std::min(envelope.form, form);
  return envelope;
}

std::string EnqueueEntry::Encode() const {
  std::string out;
  base::Encoder e(out);
  const std::uint8_t marked = TicketMark::Decode(mark) ? kVersionWithTicket : kVersionWithMark;
  const std::uint8_t untyped = mark.empty() ? kVersion : marked;
  const std::uint8_t version = envelope.form == mail::Form::kTyped ? kVersionWithTypedEnvelope : untyped;
  e.U8(version);
  e.I64(base::MicrosOf(queued_at));
  if (version >= kVersionWithMark) e.Text(mark);
  mail::Encode(envelope, out);
  return out;
}

base::Result<EnqueueEntry> EnqueueEntry::Decode(std::string_view in) {
  base::Decoder d(in);
  ASSIGN_OR_RETURN(const std::uint8_t version, ReadVersion(d, "entry", kVersionWithTypedEnvelope));
  EnqueueEntry entry;
  entry.queued_at = base::WallTimeOf(d.I64());
  if (version >= kVersionWithMark) entry.mark = d.Text();
  if (!d.ok()) return Damaged("entry");
  ASSIGN_OR_RETURN(entry.envelope, mail::DecodeEnvelope(d.Rest()));
  return entry;
}

std::string EnqueueEntry::TicketMarkIn(std::string_view in) {
  base::Decoder d(in);
  if (d.U8() < kVersionWithTicket) return {};
  d.I64();
  const std::string_view mark = d.Text();
  return std::string(TicketMark::Decode(mark) ? mark : std::string_view());
}

std::string OutcomeEntry::Encode() const {
  std::string out;
  base::Encoder e(out);
  e.U8(form == Form::kTyped ? kVersionOfTypedOutcome : kVersionWithRelay);
  e.Varint(mail.value());
  e.I64(base::MicrosOf(attempted_at));
  e.Varint(recipients.size());
  for (const Recipient& recipient : recipients) {
    e.Varint(recipient.recipient);
    e.U8(queue::Encode({recipient.state, recipient.told}));
    e.I64(base::MicrosOf(recipient.next_attempt));
    e.Text(WriteAttempt(recipient.attempt, recipient.state, form));
    e.Text(recipient.relay);
    e.Text(recipient.cipher);
  }
  return out;
}

base::Result<OutcomeEntry> OutcomeEntry::Decode(std::string_view in) {
  base::Decoder d(in);
  ASSIGN_OR_RETURN(const std::uint8_t version, ReadVersion(d, "outcome", kVersionOfTypedOutcome));
  OutcomeEntry entry;
  entry.form = version == kVersionOfTypedOutcome ? Form::kTyped : Form::kOld;
  entry.mail = replog::Index(d.Varint());
  if (version >= kVersionWithRelay) entry.attempted_at = base::WallTimeOf(d.I64());
  const std::uint64_t count = d.Varint();
  for (std::uint64_t i = 0; i < count && d.ok(); ++i) {
    Recipient recipient;
    recipient.recipient = static_cast<std::uint32_t>(d.Varint());
    const std::optional<StoredState> stored = DecodeState(d.U8(), version);
    if (!stored.has_value()) return Damaged("outcome");
    recipient.state = stored->state;
    recipient.told = stored->told;
    recipient.next_attempt = base::WallTimeOf(d.I64());
    std::optional<Attempt> attempt = ReadAttempt(d.Text(), {.state = recipient.state, .is_outcome = true});
    if (!attempt.has_value()) return Damaged("outcome");
    recipient.attempt = *std::move(attempt);
    if (version >= kVersionWithRelay) {
      recipient.relay = d.Text();
      recipient.cipher = d.Text();
    }
    entry.recipients.push_back(std::move(recipient));
  }
  if (!d.AtEnd()) return Damaged("outcome");
  return entry;
}

std::string OutcomeWithNoticeEntry::Encode() const {
  std::string out;
  base::Encoder e(out);
  e.U8(outcome.form == Form::kTyped ? kVersionOfTypedOutcomeWithNotice : kVersion);
  e.Text(outcome.Encode());
  out += notice.Encode();
  return out;
}

base::Result<OutcomeWithNoticeEntry> OutcomeWithNoticeEntry::Decode(std::string_view in) {
  base::Decoder d(in);
  RETURN_IF_ERROR(ReadVersion(d, "outcome with a notice", kVersionOfTypedOutcomeWithNotice));
  const std::string_view outcome = d.Text();
  if (!d.ok()) return Damaged("outcome with a notice");
  OutcomeWithNoticeEntry entry;
  ASSIGN_OR_RETURN(entry.outcome, OutcomeEntry::Decode(outcome));
  ASSIGN_OR_RETURN(entry.notice, EnqueueEntry::Decode(d.Rest()));
  return entry;
}

std::string DigestEntry::Encode() const {
  std::string out;
  base::Encoder e(out);
  e.U8(kVersion);
  e.Varint(named.size());
  for (const NamedInDigest& one : named) {
    e.Varint(one.mail.value());
    e.Varint(one.recipient);
    e.I64(base::MicrosOf(one.kept_until));
  }
  out += digest.Encode();
  return out;
}

base::Result<DigestEntry> DigestEntry::Decode(std::string_view in) {
  base::Decoder d(in);
  RETURN_IF_ERROR(ReadVersion(d, "digest"));
  DigestEntry entry;
  const std::uint64_t count = d.Varint();
  for (std::uint64_t i = 0; i < count && d.ok(); ++i) {
    NamedInDigest& one = entry.named.emplace_back();
    one.mail = replog::Index(d.Varint());
    one.recipient = static_cast<std::uint32_t>(d.Varint());
    one.kept_until = base::WallTimeOf(d.I64());
  }
  if (!d.ok()) return Damaged("digest");
  ASSIGN_OR_RETURN(entry.digest, EnqueueEntry::Decode(d.Rest()));
  return entry;
}

std::string FollowUpEntry::Encode() const {
  std::string out;
  base::Encoder e(out);
  e.U8(kVersion);
  e.Varint(cause.value());
  e.Varint(recipient);
  e.U8(slot);
  out += mail.Encode();
  return out;
}

base::Result<FollowUpEntry> FollowUpEntry::Decode(std::string_view in) {
  base::Decoder d(in);
  RETURN_IF_ERROR(ReadVersion(d, "follow-up"));
  FollowUpEntry entry;
  entry.cause = replog::Index(d.Varint());
  entry.recipient = static_cast<std::uint32_t>(d.Varint());
  entry.slot = d.U8();
  if (!d.ok() || entry.slot >= MailQueue::kFollowUpSlots) return Damaged("follow-up");
  ASSIGN_OR_RETURN(entry.mail, EnqueueEntry::Decode(d.Rest()));
  return entry;
}

bool BringsMail(std::uint8_t type) {
  return type == static_cast<std::uint8_t>(EntryType::kEnqueue) ||
         type == static_cast<std::uint8_t>(EntryType::kOutcomeWithNotice) ||
         type == static_cast<std::uint8_t>(EntryType::kDigest) ||
         type == static_cast<std::uint8_t>(EntryType::kFollowUp);
}

base::Result<EnqueueEntry> DecodeNewMail(std::uint8_t type, std::string_view meta) {
  if (type == static_cast<std::uint8_t>(EntryType::kEnqueue)) return EnqueueEntry::Decode(meta);
  if (!BringsMail(type)) return Damaged("mail");
  if (type == static_cast<std::uint8_t>(EntryType::kDigest)) {
    ASSIGN_OR_RETURN(DigestEntry entry, DigestEntry::Decode(meta));
    return std::move(entry.digest);
  }
  if (type == static_cast<std::uint8_t>(EntryType::kFollowUp)) {
    ASSIGN_OR_RETURN(FollowUpEntry entry, FollowUpEntry::Decode(meta));
    return std::move(entry.mail);
  }
  ASSIGN_OR_RETURN(OutcomeWithNoticeEntry both, OutcomeWithNoticeEntry::Decode(meta));
  return std::move(both.notice);
}

std::string ControlEntry::Encode() const {
  std::string out;
  base::Encoder e(out);
  const bool judges = operation == Operation::kJudge;
  const bool replaces = operation == Operation::kReplaceArchive;
  const std::uint8_t usual = recipients.empty() ? kVersion : kVersionWithRecipients;
  e.U8(judges ? kVersionOfJudgement : replaces ? kVersionOfReplacement : usual);
  e.Varint(mail.value());
  e.U8(static_cast<std::uint8_t>(operation));
  e.U8(static_cast<std::uint8_t>(cls));
  e.I64(base::MicrosOf(now));
  if (judges) {
    e.Text(fields);
    return out;
  }
  if (!recipients.empty()) e.Varint(recipients.size());
  for (const std::uint32_t recipient : recipients) e.Varint(recipient);
  if (replaces) e.Text(archive);
  return out;
}

base::Result<ControlEntry> ControlEntry::Decode(std::string_view in) {
  base::Decoder d(in);
  ASSIGN_OR_RETURN(const std::uint8_t version, ReadVersion(d, "control", kVersionOfReplacement));
  ControlEntry entry;
  entry.mail = replog::Index(d.Varint());
  entry.operation = static_cast<Operation>(d.U8());
  const std::uint8_t cls = d.U8();
  entry.cls = static_cast<mail::Class>(cls);
  entry.now = base::WallTimeOf(d.I64());
  const bool names_recipients = version == kVersionWithRecipients || version == kVersionOfReplacement;
  const std::uint64_t count = names_recipients ? d.Varint() : 0;
  for (std::uint64_t i = 0; i < count && d.ok(); ++i) {
    entry.recipients.push_back(static_cast<std::uint32_t>(d.Varint()));
  }
  bool known = entry.operation >= Operation::kHold && entry.operation <= Operation::kRemove;
  if (version == kVersionOfJudgement) {
    entry.fields = d.Text();
    known = entry.operation == Operation::kJudge;
  } else if (version == kVersionOfReplacement) {
    entry.archive = d.Text();
    known = entry.operation == Operation::kReplaceArchive && !entry.archive.empty();
  }
  // A list without any would mean all of them.
  const bool is_whole = d.AtEnd() && (!names_recipients || count > 0);
  if (!is_whole || !known || !mail::IsClass(cls)) return Damaged("control");
  return entry;
}

std::string CloseAnswersEntry::Encode() const {
  std::string out;
  base::Encoder e(out);
  e.U8(kVersion);
  closed.Write(e);
  return out;
}

base::Result<CloseAnswersEntry> CloseAnswersEntry::Decode(std::string_view in) {
  base::Decoder d(in);
  RETURN_IF_ERROR(ReadVersion(d, "list of answers"));
  CloseAnswersEntry entry;
  if (!entry.closed.Read(d) || !d.AtEnd()) return Damaged("list of answers");
  return entry;
}

void SavedMail::EncodeTo(std::string& out) const {
  std::string encoded;
  mail::Encode(envelope, encoded);
  base::Encoder e(out);
  e.Varint(index.value());
  e.I64(base::MicrosOf(queued_at));
  e.U8(static_cast<std::uint8_t>(cls));
  body.EncodeTo(e);
  e.Text(encoded);
  e.Varint(recipients.size());
  const auto raise_version = [&out](std::uint8_t version) {
    out.front() = std::max(out.front(), static_cast<char>(version));
  };
  const std::vector<std::string> attempts = WriteAttempts(*this);
  for (std::size_t i = 0; i < recipients.size(); ++i) {
    const Recipient& recipient = recipients[i];
    const unsigned state = queue::Encode({recipient.state, recipient.told_of_delay});
    const bool has_follow_ups = recipient.follow_ups != 0;
    e.U8(static_cast<std::uint8_t>(state | (recipient.was_released ? kReleased : 0U) |
                                   (has_follow_ups ? kHasFollowUps : 0U)));
    if (has_follow_ups) {
      e.U8(recipient.follow_ups);
      raise_version(kVersionWithFollowUps);
    }
    e.Varint(recipient.attempts);
    e.I64(base::MicrosOf(recipient.next_attempt));
    e.Text(attempts[i]);
    if (IsTypedAttempt(attempts[i])) raise_version(kVersionOfTypedPiece);
  }
}

std::string BeginPiece() {
  return std::string(1, static_cast<char>(kVersionWithReleases));
}

void AppendPiece(std::string_view more, std::string* piece) {
  piece->front() = std::max(piece->front(), more.front());
  piece->append(more.substr(1));
}

std::string BeginAnswersPiece() {
  return std::string(1, static_cast<char>(kVersionOfAnswers));
}

bool IsAnswersPiece(std::string_view piece) {
  return !piece.empty() && static_cast<std::uint8_t>(piece.front()) == kVersionOfAnswers;
}

base::Result<std::vector<replog::OpenAnswer>> DecodeAnswersPiece(std::string_view in) {
  base::Decoder d(in);
  if (d.U8() != kVersionOfAnswers) return Damaged("snapshot");
  std::vector<replog::OpenAnswer> answers;
  while (d.ok() && d.remaining() > 0) answers.push_back(replog::DecodeOpenAnswer(d));
  if (!d.AtEnd()) return Damaged("snapshot");
  return answers;
}

base::Result<std::vector<SavedMail>> DecodePiece(std::string_view in) {
  PieceReader reader(in);
  std::vector<SavedMail> mails;
  for (;;) {
    ASSIGN_OR_RETURN(const SavedMail* mail, reader.Next());
    if (mail == nullptr) return mails;
    mails.push_back(*mail);
  }
}

base::Result<const SavedMail*> PieceReader::Next() {
  if (is_of_answers_) return nullptr;
  if (version_ == 0) {
    ASSIGN_OR_RETURN(version_, ReadVersion(in_, "snapshot", kVersionOfTypedPiece));
  }
  if (in_.remaining() == 0) return nullptr;
  RETURN_IF_ERROR(ReadMail());
  if (mail_.index <= last_) return Damaged("snapshot");
  last_ = mail_.index;
  return &mail_;
}

base::Result<> PieceReader::ReadMail() {
  mail_.index = replog::Index(in_.Varint());
  mail_.queued_at = base::WallTimeOf(in_.I64());
  const std::uint8_t cls = in_.U8();
  mail_.cls = static_cast<mail::Class>(cls);
  mail_.body.ReadFrom(in_);
  const std::string_view envelope = in_.Text();
  if (!in_.ok() || !mail::IsClass(cls)) return Damaged("snapshot");
  RETURN_IF_ERROR(mail::DecodeEnvelope(envelope, &mail_.envelope));
  if (in_.Varint() != mail_.envelope.recipients.size()) return Damaged("snapshot");
  mail_.recipients.resize(mail_.envelope.recipients.size());
  mail_.form = Form::kOld;
  for (SavedMail::Recipient& recipient : mail_.recipients) {
    if (!ReadRecipient(in_, version_, &mail_, &recipient)) return Damaged("snapshot");
  }
  return {};
}

}  // namespace queue
