// MailQueue: mail that was accepted and is not yet with all its recipients. A state machine in memory over the queue
// partitions. Its calls are of four kinds: write mail (Enqueue), read mail (Claim, ReadBody), read status (List, Show,
// Status), control.
#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "async/asio.h"
#include "base/clock.h"
#include "base/result.h"
#include "mail/envelope/class.h"
#include "mail/envelope/delivery_id.h"
#include "mail/envelope/envelope.h"
#include "queue/attempt.h"
#include "queue/destination.h"
#include "queue/recipient_state.h"
#include "replog/log.h"
#include "replog/open_answer.h"

namespace queue {

// A mail in the queue: "<partition>-<index>" in hexadecimal for people and logs.
struct QueueId {
  replog::PartitionId partition;
  replog::Index index;
  std::string ToString() const;
  static std::optional<QueueId> Parse(std::string_view text);
  friend auto operator<=>(const QueueId&, const QueueId&) = default;
};

// What a courier says of one recipient.
enum class Outcome : std::uint8_t {
  kDelivered = 1,
  kRetryLater = 2,
  kRejected = 3,
  kQuarantined = 4,  // The recipient is held until somebody releases it, and the sender is not told.
};

// Who answers for a recipient that was delivered (RFC 3461 §5.2).
enum class Handover : std::uint8_t {
  kDelivered,       // In a mailbox: of ours, or of a server behind LMTP.
  kRelayed,         // With a next hop that does not offer DSN.
  kRelayedWithDsn,  // With a next hop that offers DSN, and was told what the sender asked for.
};

// Nothing is tried at a destination until then.
struct Pause {
  base::WallTime until;  // May be over, and nobody has tried yet.
  std::string reason;
};

struct RecipientStatus {
  std::string address;
  RecipientState state = RecipientState::kWaiting;
  std::uint32_t attempts = 0;
  base::WallTime next_attempt;
  Attempt last;                  // With the reason for its hold.
  std::string destination;       // What Router gave; may be empty once it is delivered.
  bool was_told = false;         // A notice has told its sender of a delay, or a digest the recipient that it is held.
  bool was_released = false;     // Somebody has decided that it goes.
  std::optional<Pause> pause{};  // Of its destination.
};

struct QueuedMail {
  QueueId id;
  mail::Class cls = mail::Class::kNormal;
  mail::Envelope envelope;
  base::WallTime queued_at;
  std::uint64_t size_bytes = 0;
  std::vector<RecipientStatus> recipients;
  Form form = Form::kTyped;  // In which it goes to other nodes.
};

// Some recipients of one mail with the same destination, handed to one courier. Ends with Record.
struct Claim {
  QueueId id;
  std::string destination;  // What Router gave.
  mail::Class cls = mail::Class::kNormal;
  mail::Envelope envelope;  // All recipients; `recipients` are indexes into it.
  std::vector<std::uint32_t> recipients;
  std::uint32_t attempts = 0;  // Made so far for these.
  bool was_released = false;   // One of these has been held before.
  base::WallTime queued_at;
  replog::BodyRef body;
  // The destination is paused, and the mail so old that its sender is told of the delay or it is given up: recorded as
  // kRetryLater with `pause_reason` and without an attempt.
  bool is_paused = false;
  std::string pause_reason{};
  mail::DeliveryId DeliveryIdOf(std::uint32_t recipient) const {
    return mail::DeliveryId::Queued(id.partition.value(), id.index.value(), recipient);
  }
};

struct RecipientOutcome {
  std::uint32_t recipient = 0;  // Index into the envelope.
  Outcome outcome = Outcome::kRetryLater;
  std::string answer{};                      // The other side's words, or ours; one line.
  std::string status{};                      // RFC 3463, "5.1.1". Empty: there is none.
  std::string remote_mta{};                  // The host that gave the answer; empty: the words are ours.
  std::string relay{};                       // Who took part in the attempt, with address and port; empty: nobody.
  std::string cipher{};                      // The cipher towards the relay; empty: without TLS.
  Handover handover = Handover::kDelivered;  // Of kDelivered only.
  std::optional<Hold> hold{};                // The reason, which only kQuarantined has and needs.
  Cause cause = Cause::kNone;
  Filing filing = Filing::kNone;
  std::string account{};  // See Attempt.
  std::vector<Action> actions{};

  // Returns an outcome in our own words, which are shown behind the status.
  static RecipientOutcome Own(std::uint32_t recipient, Outcome outcome, std::string_view status,
                              std::string_view words);
  Attempt ToAttempt() const;
};

// What an outcome makes of a recipient. MailQueue::Decide proposes it by the schedule; whoever records it may tell the
// sender and so turn kHeld into kBounced.
struct Decision {
  std::uint32_t recipient = 0;                      // Index into the envelope.
  RecipientState state = RecipientState::kWaiting;  // Never kClaimed. From Decide kHeld means: it failed for good.
  base::WallTime next_attempt{};
  Attempt attempt{};    // The attempt's hold counts only if the state is kHeld.
  bool told = false;    // The notice that is recorded with it speaks of this recipient.
  std::string relay{};  // As in the outcome.
  std::string cipher{};
  // Why, for who composes the notice; not written.
  bool gave_up = false;            // Too old to be tried again.
  bool was_told_of_delay = false;  // By an earlier notice.
};

// A mail of our own about another one, recorded with what it tells.
struct Notice {
  mail::Envelope envelope;
  replog::Body body;
};

// A held recipient that a digest names, so that whoever it is for knows of the mail.
struct NamedInDigest {
  replog::Index mail;
  std::uint32_t recipient = 0;
  base::WallTime kept_until{};  // What the digest says; 1970: it names no end.
  friend bool operator==(const NamedInDigest&, const NamedInDigest&) = default;
};

struct RetrySchedule {
  std::chrono::seconds delay_min{60};
  std::chrono::seconds delay_max{4 * 3600};
  std::chrono::seconds give_up_after{120 * 3600};  // RFC 5321 §4.5.4.1: at least 4-5 days; then it failed.
  std::uint32_t jitter_percent = 20;
  // What an operator has released is tried so often before it failed, however old it is: by default for two hours.
  std::uint32_t attempts_after_release = 8;
  friend bool operator==(const RetrySchedule&, const RetrySchedule&) = default;
};

struct MailQueueOptions {
  RetrySchedule retry;
  DestinationLimits destinations;
  // Mail of this age is claimed once though its destination is paused, so that its sender is told of the delay. 0:
  // never.
  std::chrono::seconds delay_notice_after{4 * 3600};
  // A mail that is due and can be served is served within this time, whatever its class, as long as the mail that comes
  // leaves the workers a quarter of their time.
  std::chrono::seconds served_within{4 * 3600};
  // Empty: all are local. Pure and quick, as Router.
  std::function<Lane(const std::string& destination)> lane_of;
  std::uint32_t mails_max = 10'000'000;  // Past it Enqueue answers kBusy.
  std::uint32_t recipients_max = 1'000;  // Of one mail; past it kInvalid.
};

enum class Operation : std::uint8_t;
class MailState;
class QueuePartition;
struct ControlEntry;
struct EnqueueEntry;
struct OutcomeEntry;

// Mail of a queue partition that can never be claimed again: everything below `below` but what is in `except`.
struct SettledMail {
  replog::Index below;
  std::vector<replog::Index> except;  // Ascending.
};

struct QueueStatus {
  std::uint64_t mails = 0;
  std::uint64_t recipients_waiting = 0;
  std::uint64_t recipients_claimed = 0;
  std::uint64_t recipients_held = 0;
  std::uint64_t bytes = 0;
  std::uint64_t destinations = 0;         // That mail waits for.
  std::uint64_t destinations_paused = 0;  // Of them not tried for now.
};

// Names the destination of a recipient: those with the same one are claimed together and share a budget. Quick. When
// its answers change, MailQueue is told (RouteAnew).
using Router = std::function<std::string(const std::string& recipient)>;

// Thread: the log's shard. Order: that of Scheduler: by class, each with its share, then by the time an attempt is due.
// While there is more than can go at once, a destination, a mailbox, a sender or a mail to many keeps no other waiting.
// Memory: the state of each mail (envelope and a few words), never its body.
//
// In a large cluster it has partitions of nodes' queues too (replog::IsOfNodeQueue). They rest until Run(). Calls that
// name no partition speak of the site's queue, unless they say otherwise.
class MailQueue final : public replog::StateMachine {
 public:
  // All borrowed, outlive this.
  MailQueue(async::Executor executor, replog::Log* log, const base::Clock* clock, Router router,
            MailQueueOptions options);
  ~MailQueue() override;

  // Durable when it returns. Errors: kNoSpace, kBusy, kReadOnly, kIo. With a `mark` (replog::OpenAnswer) the answer to
  // the mail is open from then on. `date`: when it counts as queued, if not now.
  async::Task<base::Result<QueueId>> Enqueue(mail::Envelope envelope, replog::Body body, std::string mark = {},
                                             std::optional<base::WallTime> date = {});
  async::Task<base::Result<QueueId>> EnqueueInto(replog::PartitionId partition, mail::Envelope envelope,
                                                 replog::Body body, std::string mark = {},
                                                 std::optional<base::WallTime> date = {});
  // Queues accepted mail again, for other recipients. A volume that defers new mail still has room for it.
  async::Task<base::Result<QueueId>> EnqueueAccepted(replog::PartitionId partition, mail::Envelope envelope,
                                                     replog::Body body);
  replog::BodyWriter NewBody(mail::Class cls);

  // A partition of a node's queue gives claims, for as long as the log leads it or until Rest(). May be called again.
  // Lets other tasks have their turns.
  async::Task<void> Run(replog::PartitionId partition);
  void Rest(replog::PartitionId partition);
  // Recipients that are with a courier: of one partition, and of all.
  std::uint64_t CountClaimed(replog::PartitionId partition) const;
  std::uint64_t CountClaimed() const;

  // As of the entries committed so far.
  std::vector<replog::OpenAnswer> OpenAnswers() const;
  std::vector<replog::OpenAnswer> OpenAnswers(replog::PartitionId partition) const;
  async::Task<base::Result<>> CloseAnswers(replog::PartitionId partition, replog::ClosedAnswers closed);

  // The next due claim of a lane; waits until there is one. Ends only by cancellation. A log that has become read-only
  // gives none any more, since nobody could record what becomes of it.
  async::Task<Claim> NextClaim(Lane lane = Lane::kLocal);
  // What outcomes make of a claim's recipients by the schedule, in their order. Nothing when the mail was removed.
  std::vector<Decision> Decide(const Claim& claim, const std::vector<RecipientOutcome>& outcomes);
  // When a mail that still waits will have waited too long.
  base::WallTime GivesUpAt(const Claim& claim) const;
  // Writes decisions and the notice about them in one entry, so that no crash loses the one or doubles the other; a
  // recipient without a decision was not tried and stays due. Without the notice, or without room for it, recipients
  // that it should speak of stay waiting, or are delivered and nobody is told.
  // Errors: as Enqueue. The claim goes on then: record it again, or give it back. Of outcomes that need several entries
  // some may be recorded, but never those of the notice.
  async::Task<base::Result<>> Record(Claim claim, std::vector<Decision> decisions, std::optional<Notice> notice);
  // The same without a notice: who fails is held.
  async::Task<base::Result<>> Record(Claim claim, std::vector<RecipientOutcome> outcomes);
  // Queues a mail that the delivery to one of the claim's recipients causes, such as a redirect or a vacation reply.
  // Each recipient has kFollowUpSlots slots, and each slot queues one mail at most: a call for a used slot does
  // nothing, so a delivery that is repeated after a crash may repeat it. Call it before the outcome is recorded. The
  // body comes from NewNoticeBody(). Errors: as Enqueue.
  static constexpr std::uint8_t kFollowUpSlots = 8;
  async::Task<base::Result<>> FollowUp(QueueId id, std::uint32_t recipient, std::uint8_t slot, Notice mail);
  // No claim comes and nothing can be recorded: until a restart, or since another node has the partition in its care.
  bool IsReadOnly(replog::PartitionId partition = replog::kFirstQueuePartition) const;
  replog::BodyWriter NewNoticeBody();
  // Returns the newest form in which all nodes can read snapshots and answers. Entries follow FormKnownTo().
  Form FormToWrite() const;
  // Ends a claim of which nothing is recorded: it is due again at once.
  void GiveBack(const Claim& claim);
  // The same, but it is due after a quarter of the mail's age: a quarter of a second at least, a minute at most.
  void PutOff(const Claim& claim);
  // The same, but it is not due before something changes the mail, as its verdict; or after a restart.
  void PutAside(const Claim& claim);

  // Whether the claim's destination could be reached, said before the claim ends: how much of its mail is tried at once
  // follows from it. Kept in memory only. `reason` is for people, of kThrottled and kUnreachable.
  void Report(const Claim& claim, Reach reach, const std::string& reason);
  // The limits of next hops, by destination. They replace all that were set before.
  void SetCaps(const std::map<std::string, DestinationCaps>& caps);
  // What waits where, and why; by destination.
  std::vector<DestinationStatus> Destinations() const;
  // Of one; nothing: no mail waits for it.
  std::optional<DestinationStatus> Destination(const std::string& destination) const;
  // What waits keeps the time of its next attempt and goes by these from then on; what is older than they allow is due
  // at once, to be given up or told of. Of `delay_notice_after` see MailQueueOptions.
  void SetRetry(const RetrySchedule& retry, std::chrono::seconds delay_notice_after);
  // See MailQueueOptions.
  void SetServedWithin(std::chrono::seconds served_within);
  // While the node has more to do than it can, mail that may wait takes little of it (Scheduler::SetOverloaded).
  void SetOverloaded(bool is_overloaded);
  // How long mail of a class waits where only workers lack (Scheduler::WaitOf).
  std::chrono::microseconds WaitOf(mail::Class cls, Lane lane = Lane::kLocal) const;
  std::chrono::microseconds WaitOfLarge() const;
  std::chrono::microseconds AgeOfFirst(mail::Class cls) const;
  // An envelope in Form::kOld does not say which recipients are archives. `finder` gives them their roles, in each
  // claim and each mail that is shown.
  void SetArchiveFinder(std::function<void(mail::Envelope*)> finder);
  // Scheduler::SetLocalWorkers.
  void SetLocalWorkers(std::uint32_t workers);
  std::chrono::seconds served_within() const;
  // Router answers otherwise than before: mail that waits goes the new way from its next attempt on, mail that is with
  // a courier if he brings it back. Lets other tasks have their turns.
  async::Task<void> RouteAnew();
  // One mail of a paused destination tries now. False: nothing waits for it.
  bool EndPause(const std::string& destination);

  // The outcome of what is settled is durable, so it stays settled after any restart. At most `except_max` exceptions:
  // the next mail ends it.
  SettledMail Settled(replog::PartitionId partition, std::size_t except_max) const;
  // The last index of a queue partition that was applied: cheap to ask, and nothing above it is settled.
  replog::Index LastApplied(replog::PartitionId partition) const;

  async::Task<base::Result<std::string>> ReadBody(Claim claim, std::uint64_t offset, std::uint64_t size);
  // The same of a mail that nobody has claimed, for an operator who looks into it.
  async::Task<base::Result<std::string>> ReadBody(QueueId id, std::uint64_t offset, std::uint64_t size,
                                                  replog::Prefetch prefetch = replog::Prefetch::kNone);

  // ---- Status: after `after` in id order, at most `limit`. ----
  std::vector<QueuedMail> List(QueueId after, std::uint32_t limit) const;
  // Of the partition of `after` alone.
  std::vector<QueuedMail> ListPartition(QueueId after, std::uint32_t limit) const;
  std::optional<QueuedMail> Show(QueueId id) const;
  bool Contains(QueueId id) const;
  // Whether the notice that comes with these outcomes would be queued, if they were applied now.
  bool TakesNotice(replog::PartitionId partition, const OutcomeEntry& outcome) const;
  // Whether the mail of an enqueue entry with this mark would be queued, if it were applied now (ticket.h).
  bool TakesMail(replog::PartitionId partition, const std::string& mark) const;
  // With the partitions that run here.
  QueueStatus Status() const;
  // Of the same partitions: how long ago the oldest mail was queued that has a recipient in this state, kWaiting (the
  // claimed ones too) or kHeld. Zero: there is none.
  std::chrono::seconds OldestAge(RecipientState state) const;
  // Return how many recipients of the partitions that run here are held for a reason, and the oldest mail that has
  // one. Both calls are cheap.
  std::uint64_t CountHeld(queue::Hold hold) const;
  std::optional<QueuedMail> OldestHeld(queue::Hold hold) const;
  // Its destinations are those of all mail that this node has.
  QueueStatus StatusOf(std::span<const replog::PartitionId> partitions) const;
  std::vector<replog::PartitionId> SitePartitions() const;

  // ---- Control: durable when they return. Errors: kNotFound, and as Enqueue. ----
  async::Task<base::Result<>> Hold(QueueId id);
  async::Task<base::Result<>> Release(QueueId id);  // Held recipients become due now.
  // Only these, at least one; and the mail is of class `cls` from then on. Whoever leaves the filter's hold takes the
  // archives' copies along.
  async::Task<base::Result<>> Release(QueueId id, std::vector<std::uint32_t> recipients, mail::Class cls);
  async::Task<base::Result<>> Requeue(QueueId id);  // Waiting recipients become due now.
  async::Task<base::Result<>> Reclass(QueueId id, mail::Class cls);
  // The verdict on a mail of class kUnjudged: its class, and what stands before the mail from now on. A mail of another
  // class stays as it is.
  async::Task<base::Result<>> Judge(QueueId id, mail::Class cls, std::string fields);
  // An operator's decision, logged. `by` says whose: "uid 1000". The archives' copies are kept as by Drop(). Errors:
  // also kDenied (only they are left, and the mail's bytes are not lost).
  async::Task<base::Result<>> Remove(QueueId id, std::string by = {});
  // Gives these copies of an archive, at least one, to another. Those that wait or have failed are due at once.
  async::Task<base::Result<>> ReplaceArchive(QueueId id, std::vector<std::uint32_t> copies, std::string archive);
  // Drops the given recipients, at least one, if they are still held, but never an archive's copy. Such a copy leaves
  // the filter's hold as spam once nobody else is left, unless the mail has a virus.
  async::Task<base::Result<>> Drop(QueueId id, std::vector<std::uint32_t> recipients);
  // Queues a digest and notes what it names in one entry, so that no crash sends it twice. All that it names is in this
  // partition. Its body comes from NewNoticeBody().
  async::Task<base::Result<>> TellOfHeld(replog::PartitionId partition, std::vector<NamedInDigest> named,
                                         Notice digest);

  // ---- replog::StateMachine ----
  void Apply(const replog::EntryView& entry, std::function<void(base::Result<std::string>)> done) override;
  bool IsRemoval(std::uint8_t type, std::string_view meta) const override;
  void BodiesMoved(replog::PartitionId partition, std::vector<BodyMove> moves) override;
  async::Task<std::optional<replog::BodyRef>> FindBody(replog::PartitionId partition, replog::BodyId body) override;
  std::unique_ptr<replog::StateReader> PinState(replog::PartitionId partition) override;
  void ForgetPieces(replog::PartitionId partition) override;
  async::Task<base::Result<replog::Index>> WriteSnapshot(replog::PartitionId partition,
                                                         replog::SnapshotWriter* writer) override;
  void BeginReplay(replog::PartitionId partition, replog::Index last) override;
  bool BeginSnapshot(replog::PartitionId partition, replog::Index reached) override;
  base::Result<> LoadSnapshotPiece(replog::PartitionId partition, std::string_view piece) override;
  async::Task<base::Result<>> EndSnapshot(replog::PartitionId partition) override;
  std::uint64_t BytesToRepeat(replog::PartitionId partition, std::uint64_t bytes) const override;
  void SnapshotInForce(replog::PartitionId partition, replog::Index reached) override;
  async::Task<base::Result<>> Recovered() override;

 private:
  class State;

  async::Task<base::Result<QueueId>> Add(replog::PartitionId partition, EnqueueEntry entry, replog::Body body,
                                         mffs::Need need);
  mail::Envelope EnvelopeOf(const MailState& mail) const;
  QueuedMail Describe(QueueId id, const MailState& mail) const;
  // Ends its rest.
  async::Task<void> Wake(replog::PartitionId partition);
  Claim MakeClaim(std::uint32_t item) const;
  // It comes again when its recipients are due, or not at all by itself.
  void EndClaim(const Claim& claim, bool comes_again = true, base::WallTime not_before = base::WallTime::min());
  async::Task<base::Result<>> Control(QueueId id, Operation operation, mail::Class cls,
                                      std::vector<std::uint32_t> recipients = {}, std::string fields = {});
  async::Task<base::Result<>> Propose(replog::PartitionId partition, ControlEntry entry);
  async::Task<base::Result<>> RemoveAllButCopies(QueuedMail mail);
  async::Task<base::Result<>> ReleaseLoneCopies(QueueId id);
  // One entry, unless the attempts need more. Claim and decisions outlive the task.
  async::Task<base::Result<>> Write(const Claim* claim, const std::vector<Decision>* decisions,
                                    std::optional<Notice> notice);
  async::Task<base::Result<>> WriteEntry(const Claim* claim, OutcomeEntry outcome, std::optional<Notice> notice);
  base::Result<> ApplyEntry(const replog::EntryView& entry, QueuePartition* partition);
  void ApplyEnqueue(const replog::EntryView& entry, QueuePartition* partition, const EnqueueEntry& enqueue);
  void ApplyOutcome(const replog::EntryView& entry, QueuePartition* partition, const OutcomeEntry& outcome);
  base::Result<> ApplyControl(const replog::EntryView& entry, QueuePartition* partition);
  void AfterChange(replog::PartitionId id, QueuePartition* partition, MailState* mail);
  void Erase(replog::PartitionId id, QueuePartition* partition, MailState* mail);

  std::unique_ptr<State> state_;
};

}  // namespace queue
