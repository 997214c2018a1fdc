#include "queue/queue_partition.h"

#include <algorithm>

#include "base/check.h"
#include "queue/ticket.h"

namespace queue {
namespace {

void ApplyOperation(const ControlEntry& entry, RecipientSlot* slot) {
  const bool waiting = slot->state == RecipientState::kWaiting;
  const bool held = slot->state == RecipientState::kHeld;
  switch (entry.operation) {
    case Operation::kHold:
      if (waiting) slot->state = RecipientState::kHeld;
      break;
    case Operation::kRelease:
      if (!held) break;
      slot->state = RecipientState::kWaiting;
      slot->attempts = 0;
      slot->was_released = true;
      slot->next_attempt = entry.now;
      break;
    case Operation::kRequeue:
      if (waiting) slot->next_attempt = entry.now;
      break;
    case Operation::kReclass:
    case Operation::kJudge:
      if (waiting && entry.cls == mail::Class::kHeld) slot->state = RecipientState::kHeld;
      break;
    case Operation::kRemove:
    case Operation::kReplaceArchive:
      break;
  }
}

// Of a recipient that the entry names.
void ApplyToNamed(const ControlEntry& entry, RecipientSlot* slot) {
  if (entry.operation == Operation::kReplaceArchive && slot->state == RecipientState::kWaiting) {
    // As after a release, the new archive gets its attempts however old the mail is.
    slot->attempts = 0;
    slot->was_released = true;
    slot->next_attempt = entry.now;
  }
  if (slot->state != RecipientState::kHeld) return;
  if (entry.operation == Operation::kRemove) slot->state = RecipientState::kBounced;
  if (entry.operation != Operation::kRelease) return;
  ApplyOperation(entry, slot);
  // That was word of its being held. Its sender has heard of no delay.
  slot->told_of_delay = false;
}

// Returns the envelope as a judgement or the replacement of an archive leaves it.
mail::Envelope EnvelopeAfter(const ControlEntry& entry, const MailState& mail, mail::Envelope envelope) {
  if (entry.operation == Operation::kJudge) envelope.fields = entry.fields;
  for (const std::uint32_t copy : entry.recipients) {
    if (copy >= envelope.recipients.size() || IsOver(mail.recipients()[copy].state)) continue;
    envelope.recipients[copy] = {.address = entry.archive, .notify = mail::kNotifyNever, .role = mail::Role::kArchive};
  }
  return envelope;
}

Attempt NextAttemptOf(const Attempt& last, const OutcomeEntry::Recipient& outcome, bool stays_held) {
  Attempt next = outcome.attempt;
  next.released_from |= last.released_from;
  if (stays_held) {
    next.hold = last.hold;
  } else if (outcome.state == RecipientState::kHeld) {
    next.hold = next.hold.value_or(Hold::kUnbounceable);
  } else {
    next.hold.reset();
  }
  return next;
}

// Much below what a record holds.
constexpr std::size_t kAnswersPieceBytes = 128u << 10;

}  // namespace

MailState* QueuePartition::Enqueue(replog::Index index, const EnqueueEntry& entry, mail::Class cls,
                                   replog::BodyRef body) {
  SavedMail mail{.index = index,
                 .queued_at = entry.queued_at,
                 .cls = cls,
                 .body = std::move(body),
                 .envelope = entry.envelope,
                 .recipients = {}};
  const bool lacks_ticket = CheckTicket(entry.mark) == Ticket::kUnknown;
  SavedMail::Recipient first{.next_attempt = entry.queued_at, .last = {.hold = HoldOfClass(cls, entry.envelope)}};
  if (lacks_ticket) first.last = {.hold = Hold::kLostTicket, .answer = std::string(kNoTicket)};
  if (first.last.hold.has_value()) first.state = RecipientState::kHeld;
  mail.recipients.resize(entry.envelope.recipients.size(), first);
  return mails_.Add(mail);
}

MailState* QueuePartition::Record(const OutcomeEntry& entry) {
  MailState* mail = mails_.Find(entry.mail);
  if (mail == nullptr) return nullptr;
  BeforeChange(*mail);
  for (const OutcomeEntry::Recipient& outcome : entry.recipients) {
    if (outcome.recipient >= mail->recipients().size()) continue;
    RecipientSlot& slot = mail->recipients()[outcome.recipient];
    if (IsOver(slot.state)) continue;
    slot.attempts += 1;
    // Held by the filter while the attempt was made: from then on the bit speaks of digests.
    const bool awaits_digest = mail->cls == mail::Class::kHeld && slot.state == RecipientState::kHeld;
    if (outcome.told && !awaits_digest) slot.told_of_delay = true;
    // Held by an operator while the attempt was made: stays so, unless the mail is there, or the sender told it is not.
    const bool is_settled =
        outcome.state == RecipientState::kDelivered || (outcome.state == RecipientState::kBounced && outcome.told);
    const bool stays_held = slot.state == RecipientState::kHeld && !is_settled;
    mails_.SetAttempt(NextAttemptOf(mails_.AttemptOf(slot), outcome, stays_held), &slot);
    if (stays_held) continue;
    slot.state = outcome.state;
    slot.next_attempt = outcome.next_attempt;
    // That was word of a delay, and no digest has named the mail. An older replica would not know to clear it.
    const bool will_be_named = outcome.attempt.hold == Hold::kFilter || outcome.attempt.hold == Hold::kModerator;
    if (entry.form == Form::kTyped && will_be_named) slot.told_of_delay = false;
  }
  return mail;
}

MailState* QueuePartition::Control(const ControlEntry& entry) {
  MailState* mail = mails_.Find(entry.mail);
  if (mail == nullptr) return nullptr;
  const bool judges = entry.operation == Operation::kJudge;
  // An operator has said meanwhile what it is.
  if (judges && mail->cls != mail::Class::kUnjudged) return mail;
  BeforeChange(*mail);
  if (judges || entry.operation == Operation::kReplaceArchive)
    mail = mails_.SetEnvelope(mail, EnvelopeAfter(entry, *mail, mail->Envelope(*strings_)));
  const bool names_recipients = !entry.recipients.empty();
  if (judges || entry.operation == Operation::kReclass ||
      (names_recipients && entry.operation == Operation::kRelease)) {
    if (entry.cls == mail::Class::kHeld && mail->cls != mail::Class::kHeld) {
      // That was word of a delay. No digest has named the mail.
      for (RecipientSlot& slot : mail->recipients()) slot.told_of_delay = false;
    }
    mail->cls = entry.cls;
  }
  if (!names_recipients) {
    for (RecipientSlot& slot : mail->recipients()) ApplyOperation(entry, &slot);
  }
  for (const std::uint32_t recipient : entry.recipients) {
    if (recipient < mail->recipients().size()) ApplyToNamed(entry, &mail->recipients()[recipient]);
  }
  const std::optional<Hold> hold_of_class =
      mail->cls == mail::Class::kHeld ? HoldOfClass(mail->cls, mail->Envelope(*strings_)) : std::nullopt;
  for (RecipientSlot& slot : mail->recipients()) UpdateHold(entry, hold_of_class, &slot);
  return mail;
}

void QueuePartition::UpdateHold(const ControlEntry& entry, std::optional<Hold> hold_of_class, RecipientSlot* slot) {
  Attempt last = mails_.AttemptOf(*slot);
  const std::optional<Hold> before = last.hold;
  const bool gives_class = entry.operation == Operation::kReclass || entry.operation == Operation::kJudge;
  // A new judgement gives the mail the best class of its copies, which says nothing of those that stay in quarantine.
  const bool ends_quarantine =
      entry.operation == Operation::kReclass && entry.cls != mail::Class::kUnjudged && !hold_of_class.has_value();
  if (slot->state != RecipientState::kHeld) {
    if (before.has_value() && slot->state == RecipientState::kWaiting) last.NoteRelease(*before);
    last.hold.reset();
  } else if (gives_class && (!before.has_value() || (before == Hold::kAdministrator && !slot->was_released))) {
    last.hold = hold_of_class.value_or(Hold::kAdministrator);
  } else if (!before.has_value() || (ends_quarantine && IsOfFilter(*before))) {
    // A mail that an operator has given another class is no longer in a quarantine, but stays held.
    last.hold = Hold::kAdministrator;
  }
  if (last.hold != before) mails_.SetAttempt(last, slot);
}

void QueuePartition::Tell(const std::vector<NamedInDigest>& named) {
  for (const NamedInDigest& one : named) {
    MailState* const mail = mails_.Find(one.mail);
    if (mail == nullptr || one.recipient >= mail->recipients().size()) continue;
    RecipientSlot& slot = mail->recipients()[one.recipient];
    if (slot.state != RecipientState::kHeld) continue;
    BeforeChange(*mail);
    slot.told_of_delay = true;
    slot.next_attempt = one.kept_until;
  }
}

bool QueuePartition::TakesNotice(const OutcomeEntry& entry) const {
  const MailState* mail = mails_.Find(entry.mail);
  if (mail == nullptr) return false;
  return std::ranges::any_of(entry.recipients, [mail](const OutcomeEntry::Recipient& outcome) {
    if (!outcome.told || outcome.recipient >= mail->recipients().size()) return false;
    const RecipientSlot& slot = mail->recipients()[outcome.recipient];
    return !IsOver(slot.state) && !(outcome.state == RecipientState::kWaiting && slot.told_of_delay);
  });
}

bool QueuePartition::TakesFollowUp(const FollowUpEntry& entry) const {
  const MailState* const mail = mails_.Find(entry.cause);
  if (mail == nullptr || entry.recipient >= mail->recipients().size()) return false;
  const RecipientSlot& slot = mail->recipients()[entry.recipient];
  return !IsOver(slot.state) && (slot.follow_ups & (1u << entry.slot)) == 0;
}

void QueuePartition::UseSlot(const FollowUpEntry& entry) {
  MailState* const mail = mails_.Find(entry.cause);
  BeforeChange(*mail);
  mail->recipients()[entry.recipient].follow_ups |= 1u << entry.slot;
}

bool QueuePartition::IsDone(const MailState& mail) {
  return std::ranges::all_of(mail.recipients(), [](const RecipientSlot& slot) { return IsOver(slot.state); });
}

void QueuePartition::BeforeChange(const MailState& mail) {
  Changed(mail.index());
  if (snapshot_ != nullptr) SaveFor(snapshot_.get(), mail);
  if (const std::shared_ptr<RunningSnapshot> pinned = pinned_.lock()) SaveFor(pinned.get(), mail);
}

void QueuePartition::SaveFor(RunningSnapshot* snapshot, const MailState& mail) const {
  if (mail.index() > snapshot->reached || mail.index() <= snapshot->cursor) return;
  if (snapshot->saved.contains(mail.index())) return;
  mails_.Save(mail, snapshot->form).EncodeTo(snapshot->saved[mail.index()] = BeginPiece());
}

void QueuePartition::BeginSnapshot(Form form) {
  CHECK(snapshot_ == nullptr);
  snapshot_ = std::make_unique<RunningSnapshot>(NewSnapshot(form));
  for (std::size_t number = 0; number < in_force_.size(); ++number) {
    if (in_force_.IsKept(number)) snapshot_->kept.push_back(number);
  }
  latest_ = {};
}

RunningSnapshot QueuePartition::NewSnapshot(Form form) const {
  RunningSnapshot snapshot;
  snapshot.reached = reached_;
  snapshot.form = form;
  for (const auto& [index, accepted] : answers_) {
    std::deque<std::string>& pieces = snapshot.answers;
    if (pieces.empty() || pieces.back().size() > kAnswersPieceBytes) pieces.push_back(BeginAnswersPiece());
    base::Encoder out(pieces.back());
    replog::Encode({.partition = {}, .index = index, .accepted = accepted.time, .mark = accepted.mark}, out);
  }
  return snapshot;
}

std::string QueuePartition::NextAnswersPiece() {
  return snapshot_->TakeAnswers();
}

std::string RunningSnapshot::TakeAnswers() {
  if (answers.empty()) return {};
  std::string piece = std::move(answers.front());
  answers.pop_front();
  return piece;
}

std::shared_ptr<RunningSnapshot> QueuePartition::Pin(Form form) {
  auto pinned = std::make_shared<RunningSnapshot>(NewSnapshot(form));
  pinned_ = pinned;
  return pinned;
}

std::string QueuePartition::NextPinnedPiece(RunningSnapshot* pinned, std::size_t piece_bytes) const {
  SnapshotPieces::Piece place;
  std::string piece = PackMails(pinned, pinned->reached.Next(), piece_bytes, &place);
  if (piece.empty()) return pinned->TakeAnswers();
  return piece;
}

// ---- Open answers ----

QueuePartition::Ticket QueuePartition::CheckTicket(const std::string& mark) const {
  const std::optional<TicketMark> named = TicketMark::Decode(mark);
  if (!named) return Ticket::kAdmits;
  const auto is_this_mail = [&mark](const auto& answer) { return answer.second.mark == mark; };
  if (std::ranges::any_of(answers_, is_this_mail)) return Ticket::kUsed;
  const auto ticket = answers_.find(named->TicketIndex());
  if (ticket == answers_.end()) return Ticket::kUnknown;
  const bool is_open = ticket->second.mark == TicketMark{.ticket = named->ticket, .mail = named->mail}.Encode();
  return is_open ? Ticket::kAdmits : Ticket::kVoid;
}

bool QueuePartition::TakesMail(const std::string& mark) const {
  const Ticket ticket = CheckTicket(mark);
  return ticket == Ticket::kAdmits || ticket == Ticket::kUnknown;
}

void QueuePartition::LeaveAnswerOpen(replog::Index index, const EnqueueEntry& entry) {
  if (!entry.mark.empty()) answers_.insert_or_assign(index, Accepted{.time = entry.queued_at, .mark = entry.mark});
}

void QueuePartition::CloseAnswers(const CloseAnswersEntry& entry) {
  for (const replog::Index index : entry.closed.indexes) answers_.erase(index);
  for (const replog::OpenAnswer& answer : entry.closed.changed) {
    answers_.insert_or_assign(answer.index, Accepted{.time = answer.accepted, .mark = answer.mark});
  }
}

base::Result<> QueuePartition::LoadAnswers(std::string_view piece) {
  ASSIGN_OR_RETURN(std::vector<replog::OpenAnswer> answers, DecodeAnswersPiece(piece));
  for (replog::OpenAnswer& answer : answers) {
    answers_.insert_or_assign(answer.index, Accepted{.time = answer.accepted, .mark = std::move(answer.mark)});
  }
  return {};
}

void QueuePartition::ListAnswers(std::vector<replog::OpenAnswer>* answers) const {
  for (const auto& [index, accepted] : answers_) {
    answers->push_back({.partition = {}, .index = index, .accepted = accepted.time, .mark = accepted.mark});
  }
}

std::optional<std::size_t> QueuePartition::NextKept() {
  RunningSnapshot& snapshot = *snapshot_;
  if (snapshot.kept.empty()) return std::nullopt;
  const std::size_t number = snapshot.kept.front();
  // As it is by now: what has changed since the beginning, the next snapshot does not keep.
  const SnapshotPieces::Piece& piece = in_force_[number];
  const bool is_next = (snapshot.saved.empty() || snapshot.saved.begin()->first >= piece.first) &&
                       NextUnsaved(snapshot, piece.first) == nullptr;
  if (!is_next) return std::nullopt;
  snapshot.kept.pop_front();
  snapshot.cursor = piece.last;
  snapshot.saved.erase(snapshot.saved.begin(), snapshot.saved.upper_bound(piece.last));
  latest_.Add(piece);
  return number;
}

std::string QueuePartition::NextPiece(std::size_t piece_bytes) {
  RunningSnapshot& snapshot = *snapshot_;
  const replog::Index end = snapshot.kept.empty() ? snapshot.reached.Next() : in_force_[snapshot.kept.front()].first;
  SnapshotPieces::Piece place;
  std::string piece = PackMails(&snapshot, end, piece_bytes, &place);
  if (!piece.empty()) latest_.Add(place);
  return piece;
}

std::string QueuePartition::PackMails(RunningSnapshot* snapshot, replog::Index end, std::size_t piece_bytes,
                                      SnapshotPieces::Piece* place) const {
  std::string piece = BeginPiece();
  while (piece.size() < piece_bytes) {
    const MailState* const mail = NextUnsaved(*snapshot, end);
    const auto saved = snapshot->saved.begin();
    const bool has_saved = saved != snapshot->saved.end() && saved->first < end;
    if (has_saved && (mail == nullptr || saved->first <= mail->index())) {
      snapshot->cursor = saved->first;
      AppendPiece(saved->second, &piece);
      snapshot->saved.erase(saved);
      place->is_current = false;
    } else if (mail != nullptr) {
      snapshot->cursor = mail->index();
      mails_.Save(*mail, snapshot->form).EncodeTo(piece);
    } else {
      break;
    }
    if (place->last == replog::Index(0)) place->first = snapshot->cursor;
    place->last = snapshot->cursor;
  }
  if (place->last == replog::Index(0)) return {};
  place->bytes = static_cast<std::uint32_t>(piece.size());
  return piece;
}

const MailState* QueuePartition::NextUnsaved(const RunningSnapshot& snapshot, replog::Index end) const {
  const MailState* const mail = mails_.Next(snapshot.cursor);
  return mail != nullptr && mail->index() < end && mail->index() <= snapshot.reached ? mail : nullptr;
}

void QueuePartition::Changed(replog::Index mail) {
  in_force_.Changed(mail);
  latest_.Changed(mail);
}

void QueuePartition::Move(const replog::StateMachine::BodyMove& move) {
  const std::optional<replog::Index> mail = mails_.Move(move);
  if (mail.has_value()) Changed(*mail);
}

}  // namespace queue
