// QueuePartition: the state machine of one queue partition, without its schedule. Pure: entries in, changes out.
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "queue/entry.h"
#include "queue/mail_table.h"
#include "queue/shared_strings.h"
#include "queue/snapshot_pieces.h"

namespace queue {

// A snapshot being written. What changes behind the writer's back is saved first, as it was.
struct RunningSnapshot {
  replog::Index reached;
  Form form = Form::kTyped;
  replog::Index cursor;  // Mails up to here are written.
  std::map<replog::Index, std::string> saved;
  std::deque<std::string> answers;  // Pieces with the open answers, as they were at the beginning.
  std::deque<std::size_t> kept;     // Pieces of the snapshot in force that go into it as they are, not yet taken.

  // Empty at the end.
  std::string TakeAnswers();
};

// Thread: the log's shard. Deterministic: the same entries give the same state.
class QueuePartition {
 public:
  explicit QueuePartition(SharedStrings* strings) : strings_(strings), mails_(strings) {}

  MailTable& mails() { return mails_; }
  const MailTable& mails() const { return mails_; }
  replog::Index reached() const { return reached_; }
  void set_reached(replog::Index index) { reached_ = index; }
  // From a snapshot: it lacks mails yet.
  bool is_loading() const { return is_loading_; }
  void set_is_loading(bool is_loading) { is_loading_ = is_loading; }

  // Each returns the mail if it exists now; nullptr: it was removed before.
  MailState* Enqueue(replog::Index index, const EnqueueEntry& entry, mail::Class cls, replog::BodyRef body);
  MailState* Record(const OutcomeEntry& entry);
  // Everything but what removes the mail, which may lie elsewhere afterwards.
  MailState* Control(const ControlEntry& entry);
  // What a digest names, its recipients know of.
  void Tell(const std::vector<NamedInDigest>& named);
  // Whether an outcome's notice is to be queued: a recipient that it speaks of is still here, and was not told of
  // before. Asked before the outcome is recorded.
  bool TakesNotice(const OutcomeEntry& entry) const;
  // Whether a follow-up is to be queued: its recipient is still here, and its slot is free. If so, UseSlot() follows.
  bool TakesFollowUp(const FollowUpEntry& entry) const;
  void UseSlot(const FollowUpEntry& entry);
  // ---- Open answers ----
  // What its ticket (ticket.h) says to a mail with this mark. A mail that names none is admitted.
  enum class Ticket : std::uint8_t { kAdmits, kUsed, kVoid, kUnknown };
  Ticket CheckTicket(const std::string& mark) const;
  // If so, Enqueue holds a mail whose ticket is unknown: damage may have taken the ticket, so the mail is not dropped.
  bool TakesMail(const std::string& mark) const;
  void LeaveAnswerOpen(replog::Index index, const EnqueueEntry& entry);
  void CloseAnswers(const CloseAnswersEntry& entry);
  base::Result<> LoadAnswers(std::string_view piece);
  // Appends them; they have no partition.
  void ListAnswers(std::vector<replog::OpenAnswer>* answers) const;

  // None of its recipients needs it: each has it, or its sender was told that it has not.
  static bool IsDone(const MailState& mail);
  // To be called before a mail is erased.
  void BeforeChange(const MailState& mail);
  void Move(const replog::StateMachine::BodyMove& move);
  MailState* Load(const SavedMail& mail) { return mails_.Add(mail); }
  // The mails loaded from `first` to `last` are the next piece of the snapshot in force.
  void Loaded(SnapshotPieces::Piece piece) { in_force_.Add(piece); }

  // A snapshot is what NextKept and NextPiece give, in their order, until both have nothing.
  void BeginSnapshot(Form form = Form::kTyped);
  // The number of a piece of the snapshot in force that comes next as it is; nothing: NextPiece comes next.
  std::optional<std::size_t> NextKept();
  // Empty at the end; `piece_bytes` is about its size.
  std::string NextPiece(std::size_t piece_bytes);
  // What follows them: pieces that are always written anew, since answers come and go with each mail. Empty at the end.
  std::string NextAnswersPiece();
  void EndSnapshot() { snapshot_.reset(); }
  // The one written last.
  void SnapshotInForce() { in_force_ = std::move(latest_); }
  void ForgetPieces() { in_force_ = {}; }
  // The state as it is now, for a backup, beside any snapshot. It is kept for as long as the caller owns it.
  std::shared_ptr<RunningSnapshot> Pin(Form form = Form::kTyped);
  // Empty at the end.
  std::string NextPinnedPiece(RunningSnapshot* pinned, std::size_t piece_bytes) const;
  // What the next snapshot will not write.
  std::uint64_t kept_bytes() const { return in_force_.kept_bytes(); }

 private:
  // Makes the hold in the slot's attempt agree with the state that the entry has left.
  void UpdateHold(const ControlEntry& entry, std::optional<Hold> hold_of_class, RecipientSlot* slot);
  RunningSnapshot NewSnapshot(Form form) const;
  void SaveFor(RunningSnapshot* snapshot, const MailState& mail) const;
  // The next mails below `end`. `place` says which they are. Empty: there are none.
  std::string PackMails(RunningSnapshot* snapshot, replog::Index end, std::size_t piece_bytes,
                        SnapshotPieces::Piece* place) const;
  // The first mail behind the cursor that the running snapshot shows and nothing has saved; nullptr: none below `end`.
  const MailState* NextUnsaved(const RunningSnapshot& snapshot, replog::Index end) const;
  void Changed(replog::Index mail);

  struct Accepted {
    base::WallTime time;
    std::string mark;
  };

  SharedStrings* strings_;
  MailTable mails_;
  std::map<replog::Index, Accepted> answers_;  // Open ones, by the entry that brought the mail.
  replog::Index reached_;
  bool is_loading_ = false;
  SnapshotPieces in_force_;
  SnapshotPieces latest_;  // Of the snapshot being written, or written last.
  std::unique_ptr<RunningSnapshot> snapshot_;
  std::weak_ptr<RunningSnapshot> pinned_;
};

}  // namespace queue
