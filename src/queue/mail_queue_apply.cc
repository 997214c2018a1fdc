// The replog::StateMachine side of MailQueue: entries, moves, snapshots.
#include <algorithm>
#include <memory>
#include <string>
#include <utility>

#include "base/log.h"
#include "queue/mail_queue.h"
#include "queue/mail_queue_state.h"
#include "queue/ticket.h"

namespace queue {
namespace {

// A mail with the most recipients and the longest answers still fits a record behind this much.
constexpr std::size_t kPieceBytes = 32u << 10;

base::Error Unknown(std::uint8_t type) {
  return base::Error(base::Errc::kCorrupt, "the queue has an entry of unknown type " + std::to_string(type) +
                                               "; a newer Posthorn wrote it, so run that one");
}

class PinnedQueue final : public replog::StateReader {
 public:
  PinnedQueue(QueuePartition* partition, Form form) : partition_(partition), pinned_(partition->Pin(form)) {}

  bool has_ended() const override { return has_ended_; }
  async::Task<base::Result<std::string>> NextPiece() override {
    std::string piece = partition_->NextPinnedPiece(pinned_.get(), kPieceBytes);
    has_ended_ = piece.empty();
    co_return piece;
  }

 private:
  const QueuePartition* partition_;
  std::shared_ptr<RunningSnapshot> pinned_;  // The partition only watches it.
  bool has_ended_ = false;
};

}  // namespace

void MailQueue::Apply(const replog::EntryView& entry, std::function<void(base::Result<std::string>)> done) {
  QueuePartition* partition = state_->Of(entry.partition).state.get();
  partition->set_reached(entry.index);
  const base::Result<> applied = ApplyEntry(entry, partition);
  if (!applied.has_value()) {
    done(base::Error(applied.error()));
    return;
  }
  done(std::string());
}

bool MailQueue::IsRemoval(std::uint8_t type, std::string_view meta) const {
  switch (static_cast<EntryType>(type)) {
    case EntryType::kControl: {
      const base::Result<ControlEntry> control = ControlEntry::Decode(meta);
      return control.has_value() && control->operation == Operation::kRemove;
    }
    case EntryType::kOutcome: {
      const auto is_final = [](const OutcomeEntry::Recipient& recipient) {
        return recipient.state == RecipientState::kDelivered || recipient.state == RecipientState::kBounced;
      };
      const base::Result<OutcomeEntry> outcome = OutcomeEntry::Decode(meta);
      return outcome.has_value() && std::ranges::any_of(outcome->recipients, is_final);
    }
    default:
      return false;
  }
}

base::Result<> MailQueue::ApplyEntry(const replog::EntryView& entry, QueuePartition* partition) {
  switch (static_cast<EntryType>(entry.type)) {
    case EntryType::kEnqueue: {
      ASSIGN_OR_RETURN(const EnqueueEntry enqueue, EnqueueEntry::Decode(entry.meta));
      if (TakesMail(entry.partition, enqueue.mark)) {
        ApplyEnqueue(entry, partition, enqueue);
      } else {
        state_->log->ReleaseBody(entry.partition, entry.body);
      }
      return {};
    }
    case EntryType::kOutcome: {
      ASSIGN_OR_RETURN(const OutcomeEntry outcome, OutcomeEntry::Decode(entry.meta));
      ApplyOutcome(entry, partition, outcome);
      return {};
    }
    case EntryType::kOutcomeWithNotice: {
      ASSIGN_OR_RETURN(const OutcomeWithNoticeEntry both, OutcomeWithNoticeEntry::Decode(entry.meta));
      const bool takes_notice = partition->TakesNotice(both.outcome);
      ApplyOutcome(entry, partition, both.outcome);
      if (takes_notice) {
        ApplyEnqueue(entry, partition, both.notice);
      } else {
        state_->log->ReleaseBody(entry.partition, entry.body);
      }
      return {};
    }
    case EntryType::kDigest: {
      ASSIGN_OR_RETURN(const DigestEntry told, DigestEntry::Decode(entry.meta));
      partition->Tell(told.named);
      ApplyEnqueue(entry, partition, told.digest);
      return {};
    }
    case EntryType::kFollowUp: {
      ASSIGN_OR_RETURN(const FollowUpEntry follow_up, FollowUpEntry::Decode(entry.meta));
      if (partition->TakesFollowUp(follow_up)) {
        partition->UseSlot(follow_up);
        ApplyEnqueue(entry, partition, follow_up.mail);
      } else {
        state_->log->ReleaseBody(entry.partition, entry.body);
      }
      return {};
    }
    case EntryType::kControl:
      return ApplyControl(entry, partition);
    case EntryType::kCloseAnswers: {
      ASSIGN_OR_RETURN(const CloseAnswersEntry closed, CloseAnswersEntry::Decode(entry.meta));
      partition->CloseAnswers(closed);
      return {};
    }
  }
  return Unknown(entry.type);
}

void MailQueue::ApplyEnqueue(const replog::EntryView& entry, QueuePartition* partition, const EnqueueEntry& enqueue) {
  if (partition->CheckTicket(enqueue.mark) == QueuePartition::Ticket::kUnknown) {
    base::LogWarning("mail_held", {{"id", QueueId{entry.partition, entry.index}.ToString()},
                                   {"to", enqueue.envelope.recipients.front().address},
                                   {"reason", kNoTicket}});
  }
  if (enqueue.envelope.form == Form::kTyped) state_->has_seen_typed = true;
  MailState* mail = partition->Enqueue(entry.index, enqueue, entry.cls, entry.body);
  partition->LeaveAnswerOpen(entry.index, enqueue);
  state_->CountIn(entry.partition, *mail);
  state_->Schedule(entry.partition, mail, enqueue.envelope);
}

void MailQueue::ApplyOutcome(const replog::EntryView& entry, QueuePartition* partition, const OutcomeEntry& outcome) {
  if (outcome.form == Form::kTyped) state_->has_seen_typed = true;
  MailState* mail = partition->mails().Find(outcome.mail);
  if (mail == nullptr) return;
  state_->CountOut(entry.partition, *mail);
  partition->Record(outcome);
  state_->CountIn(entry.partition, *mail);
  AfterChange(entry.partition, partition, mail);
}

base::Result<> MailQueue::ApplyControl(const replog::EntryView& entry, QueuePartition* partition) {
  ASSIGN_OR_RETURN(const ControlEntry control, ControlEntry::Decode(entry.meta));
  MailState* mail = partition->mails().Find(control.mail);
  if (mail == nullptr) return base::Error(base::Errc::kNotFound, "the mail has left the queue");
  if (control.RemovesMail()) {
    Erase(entry.partition, partition, mail);
    return {};
  }
  const bool gets_verdict = control.operation == Operation::kJudge && mail->cls == mail::Class::kUnjudged;
  state_->CountOut(entry.partition, *mail);
  mail = partition->Control(control);
  state_->CountIn(entry.partition, *mail);
  const bool stays = !QueuePartition::IsDone(*mail);
  AfterChange(entry.partition, partition, mail);
  if (control.operation == Operation::kReplaceArchive && stays)
    state_->RouteAnew(entry.partition, mail, mail->Envelope(state_->strings).recipients);
  if (gets_verdict && stays) state_->PutBehind(*mail, mail->Envelope(state_->strings));
  return {};
}

void MailQueue::AfterChange(replog::PartitionId id, QueuePartition* partition, MailState* mail) {
  if (QueuePartition::IsDone(*mail)) {
    Erase(id, partition, mail);
  } else {
    state_->Reschedule(*mail);
  }
}

void MailQueue::Erase(replog::PartitionId id, QueuePartition* partition, MailState* mail) {
  partition->BeforeChange(*mail);
  state_->CountOut(id, *mail);
  state_->Unschedule(*mail);
  const replog::BodyRef body = partition->mails().BodyOf(*mail);
  partition->mails().Erase(mail);
  state_->log->ReleaseBody(id, body);
}

void MailQueue::BodiesMoved(replog::PartitionId id, std::vector<BodyMove> moves) {
  for (const BodyMove& move : moves) state_->Of(id).state->Move(move);
}

async::Task<std::optional<replog::BodyRef>> MailQueue::FindBody(replog::PartitionId id, replog::BodyId body) {
  co_return state_->Of(id).state->mails().FindBody(body);
}

std::unique_ptr<replog::StateReader> MailQueue::PinState(replog::PartitionId id) {
  return std::make_unique<PinnedQueue>(state_->Of(id).state.get(), FormToWrite());
}

void MailQueue::ForgetPieces(replog::PartitionId id) {
  state_->Of(id).state->ForgetPieces();
}

async::Task<base::Result<replog::Index>> MailQueue::WriteSnapshot(replog::PartitionId id,
                                                                  replog::SnapshotWriter* writer) {
  QueuePartition* partition = state_->Of(id).state.get();
  const replog::Index reached = partition->reached();
  struct Running {
    QueuePartition* partition;
    Running(QueuePartition* p, Form form) : partition(p) { p->BeginSnapshot(form); }
    ~Running() { partition->EndSnapshot(); }
  };
  const Running running(partition, FormToWrite());
  for (;;) {
    while (const std::optional<std::size_t> kept = partition->NextKept()) writer->Keep(*kept);
    std::string piece = partition->NextPiece(kPieceBytes);
    if (piece.empty()) break;
    CO_RETURN_IF_ERROR(co_await writer->Write(std::move(piece)));
  }
  // Last, so that the pieces with mails keep their numbers.
  for (std::string piece = partition->NextAnswersPiece(); !piece.empty(); piece = partition->NextAnswersPiece()) {
    CO_RETURN_IF_ERROR(co_await writer->Write(std::move(piece)));
  }
  co_return reached;
}

void MailQueue::BeginReplay(replog::PartitionId, replog::Index) {
  state_->scheduler.Advance(state_->clock->WallNow());
}

bool MailQueue::BeginSnapshot(replog::PartitionId id, replog::Index reached) {
  state_->Empty(id);
  state_->Of(id).state->set_reached(reached);
  state_->Of(id).state->set_is_loading(true);
  return true;
}

base::Result<> MailQueue::LoadSnapshotPiece(replog::PartitionId id, std::string_view piece) {
  QueuePartition* partition = state_->Of(id).state.get();
  if (IsAnswersPiece(piece)) return partition->LoadAnswers(piece);
  PieceReader reader(piece);
  const replog::Index before = partition->mails().last_index();
  // Without a mail only after a repair, which gives those of neighbours to the first; it has its number all the same.
  SnapshotPieces::Piece place{
      .first = before.Next(), .last = before, .bytes = static_cast<std::uint32_t>(piece.size())};
  for (bool is_first = true;; is_first = false) {
    ASSIGN_OR_RETURN(const SavedMail* saved, reader.Next());
    if (saved == nullptr) break;
    if (is_first && before >= saved->index) {
      return base::Error(base::Errc::kCorrupt, "the pieces of a queue snapshot are out of order");
    }
    if (is_first) place.first = saved->index;
    place.last = saved->index;
    if (saved->form == Form::kTyped || saved->envelope.form == Form::kTyped) state_->has_seen_typed = true;
    MailState* mail = partition->Load(*saved);
    state_->CountIn(id, *mail);
    state_->Schedule(id, mail, saved->envelope);
  }
  partition->Loaded(place);
  return {};
}

std::uint64_t MailQueue::BytesToRepeat(replog::PartitionId id, std::uint64_t bytes) const {
  const QueuePartition* const partition = state_->Of(id).state.get();
  const std::uint64_t changed = bytes - std::min(bytes, partition->kept_bytes());
  // A queue that was long and has gone costs nothing, however large its snapshot was.
  return std::min<std::uint64_t>(changed, partition->mails().memory_bytes());
}

void MailQueue::SnapshotInForce(replog::PartitionId id, replog::Index) {
  state_->Of(id).state->SnapshotInForce();
}

async::Task<base::Result<>> MailQueue::EndSnapshot(replog::PartitionId id) {
  state_->Of(id).state->set_is_loading(false);
  co_return base::Result<>();
}

// In a cluster also each time that this node begins to serve: until then the log, which is read-only here, gave no
// claims, though mail that became due stands in the schedule.
async::Task<base::Result<>> MailQueue::Recovered() {
  state_->serving = true;
  for (const replog::PartitionId partition : SitePartitions()) co_await Wake(partition);
  state_->Poke();
  co_return base::Result<>();
}

}  // namespace queue
