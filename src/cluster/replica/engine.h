// Replicas::Engine: carries out what the driver orders: on the log, on the links, on who waits.
#pragma once

#include <list>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "async/notifier.h"
#include "async/task_group.h"
#include "base/indexed_map.h"
#include "cluster/replica/backpressure.h"
#include "cluster/replica/chunk_supply.h"
#include "cluster/replica/copy.h"
#include "cluster/replica/move_rate.h"
#include "cluster/replica/neighbour.h"
#include "cluster/replica/notes.h"
#include "cluster/replica/replicas.h"
#include "raft/driver.h"

namespace cluster::replica {

// Thread: the log's shard. One call of the engine a loop turn, for all that came since the last one.
class Replicas::Engine final : private NeighbourUser {
 public:
  Engine(async::Executor executor, raft::NodeId node, std::unique_ptr<raft::Core> core, ReplicasOptions options);

  async::Task<base::Result<>> Start(replog::Log* log);
  void BeginStop();
  async::Task<void> Stop();

  async::Task<base::Result<>> Found(replog::PartitionId partition, raft::Members members);
  async::Task<base::Result<>> Join(replog::PartitionId partition, raft::MemberId self);
  async::Task<base::Result<>> Leave(replog::PartitionId partition, base::WallTime now);
  std::vector<replog::PartitionId> Lost() const;
  std::map<replog::PartitionId, base::WallTime> Trash() const;
  async::Task<base::Result<>> Erase(replog::PartitionId partition);
  async::Task<base::Result<>> Change(replog::PartitionId partition, std::vector<raft::MemberChange> changes);
  void HandOver(replog::PartitionId partition, raft::NodeId to);
  void Stand(replog::PartitionId partition);
  // With one voter: that one, or else this node's member.
  async::Task<base::Result<>> BeginGroupAnew(replog::PartitionId partition, std::uint64_t gap,
                                             std::optional<raft::MemberId> voter);
  async::Task<void> Renew();
  Progress progress() const;
  async::Task<void> AwaitNews(std::chrono::milliseconds most) { return news_.WaitFor(most); }
  bool Reaches(raft::NodeId node) const { return node == node_ || NeighbourAt(node) != nullptr; }
  bool DiskHangs() const { return driver_.disk_hangs(); }
  bool LacksRoomAlone(replog::PartitionId partition) const;
  bool DependsOnWitness(replog::PartitionId partition) const;
  Health HealthOf(replog::PartitionId partition, raft::MemberId member) const;
  async::Task<base::Result<>> Confirm(replog::PartitionId partition);
  std::optional<CopyEnd> CommitOf(replog::PartitionId partition) const;
  async::Task<bool> AwaitCommit(replog::PartitionId partition, CopyEnd commit, std::chrono::milliseconds most);
  async::Task<base::Result<replog::Committed>> Propose(replog::PartitionId partition, replog::Draft draft,
                                                       replog::Until until);

  void SetCopiesMin(std::uint32_t copies) { copies_min_ = copies; }
  void SetMoveRate(std::uint64_t bytes_per_second) { move_rate_.Set(bytes_per_second); }
  bool LacksSecondCopy() const { return lacks_second_; }
  std::uint64_t elections() const { return elections_; }
  void SetVersion(std::uint32_t version) { version_ = version; }
  void SetSlow(std::set<raft::NodeId> nodes) { slow_ = std::move(nodes); }
  // Errors: kBusy, kNoSpace.
  base::Result<> AdmitMail() const;

  bool MayCut(replog::PartitionId partition, replog::Index applied) const;
  async::Task<base::Result<>> BeforeSnapshot(replog::PartitionId partition, replog::Index index);
  void SnapshotInForce(replog::PartitionId partition, replog::Index index);

  async::Task<base::Result<std::string>> Borrow(replog::MailPiece piece);

  void LinkOpened(peer::Link* link);
  async::Task<void> LinkClosed(peer::Link* link);
  bool Take(peer::Link* link, peer::Event& event);
  void FallSilent();
  void Tick();

  const Copy* Find(replog::PartitionId partition) const;
  std::uint64_t TakeProposedBytes(replog::PartitionId partition);
  const base::IndexedMap<replog::PartitionId, Copy>& copies() const { return copies_; }
  raft::NodeId node() const { return node_; }
  Notes* notes() { return &notes_; }
  const ReplicasOptions& options() const { return options_; }
  replog::Log* log() const { return log_; }
  bool AllNodesKnow(replog::PartitionId partition, std::uint8_t type, std::string_view meta) const {
    return !options_.version_of || options_.version_of(partition, type, meta) <= version_;
  }

 private:
  // Meanwhile no other copy of the partition comes or goes.
  class Changing {
   public:
    Changing(Engine* engine, replog::PartitionId partition)
        : all_(&engine->changing_), partition_(partition), is_first_(all_->insert(partition).second) {}
    ~Changing() {
      if (is_first_) all_->erase(partition_);
    }
    Changing(const Changing&) = delete;
    Changing& operator=(const Changing&) = delete;
    // Errors: kBusy (one does).
    base::Result<> Check() const {
      return is_first_ ? base::Result<>()
                       : base::Error(base::Errc::kBusy, "a replica of that partition is being added or removed");
    }

   private:
    std::set<replog::PartitionId>* all_;
    replog::PartitionId partition_;
    bool is_first_;
  };

  // The one packet that is on its way to a slow node.
  struct Trickle {
    replog::PartitionId partition;
    raft::MemberId member;
    raft::Index last;
    std::uint32_t until_tick = 0;  // Then it counts as lost.
  };

  // --- A turn ---
  void PlanRun();
  // Gives the driver what was proposed since the last turn.
  void Hand(Copy* copy);
  void Run();
  void CarryOut(raft::Actions* actions);
  void HandOut(const raft::Proposed& proposed);
  void Send(raft::Frame frame);
  void StandInsteadOf(Copy* copy, raft::MemberId candidate);
  replog::ReplicaEntryPtr InMemory(const Copy& copy, raft::Index index, raft::Term term) const;
  void SendEntries(Neighbour* to, Copy* copy, raft::Packet packet);
  void Apply(const raft::Committed& committed);
  void DropUnwritten(Copy* copy);
  void Settle(Copy* copy);
  void FollowLead(const raft::LeadChange& lead);
  void Answer(const raft::ReadAnswer& answer);
  void GiveUp(replog::PartitionId partition, const std::string& why);
  void RefuseAll(Copy* copy, const base::Error& why);
  void Tell(Waiter waiter, base::Result<> result);

  // False: the engine must not see it.
  bool Screen(Copy* copy, raft::Message* message);

  // --- What is let in (engine_backpressure.cc) ---
  // Errors: kBusy.
  base::Result<> CheckVersion(replog::PartitionId partition, const replog::Draft& draft) const;
  // The room that the mail of an entry will take on the voters.
  std::uint64_t RoomFor(const Copy& copy, const replog::Body& body) const;
  Backpressure::Verdict Judge(const Copy& copy, mffs::Need need, std::uint64_t bytes) const;
  Backpressure::Verdict Judge(replog::PartitionId partition, const replog::Draft& draft) const;
  // Errors: kNoSpace, kBusy.
  async::Task<base::Result<>> AwaitCapacity(replog::PartitionId partition, const replog::Draft* draft);
  void TellCapacity();
  void WatchBackpressure();
  void EndWaitsForFullVoters(Copy* copy);
  void CutForFullMembers(Copy* copy);
  void NoticeSilentMembers(Copy* copy);
  // How many of `count` entries behind `after` go to a member now, as far as its space decides.
  std::size_t AllowFull(Copy* copy, raft::MemberId member, raft::Index after, std::size_t count);

  // --- Full voters as witnesses (engine_witness.cc) ---
  bool IsFull(raft::MemberId member) const { return backpressure_.LacksRoom(member.node, mffs::Need::kAccepted, 1); }
  // Whether the member is full and lacks an entry, after which it can store no others.
  bool IsStuck(const Copy& copy, raft::MemberId member) const;
  bool NeedsWitness(const Copy& copy) const;
  void TendWitnesses(Copy* copy);
  void AskWitnesses(Copy* copy);
  void FailUnsharedMail(Copy* copy);
  void RemindWitness(Copy* copy, raft::MemberId member, raft::Index witnessed);
  void TakeWitness(raft::NodeId from, const raft::Packet& packet) override;
  void Witness(replog::PartitionId partition, const raft::Message& request);
  async::Task<void> SaveWitnessNote(replog::PartitionId partition, raft::Message request);
  // Returns false if the engine must not see the message.
  static bool ScreenAsWitness(const Copy& copy, raft::Message* message);

  // --- What goes to a slow node (engine_slow.cc) ---
  bool CanDoWithout(const Copy& copy, raft::NodeId node) const;
  // How many entries go there at most when it asks for them.
  std::uint64_t AllowFetch(const Copy& copy, raft::NodeId node) const;
  // How many of the entries behind `after` go there now: to any member, and to one on a slow node.
  std::size_t AllowBacklog(Copy* copy, raft::MemberId member, raft::Index after, std::size_t count);
  std::size_t AllowSlow(Copy* copy, raft::MemberId member, raft::Index after, std::size_t count);

  // --- Where one member votes alone (engine_second.cc) ---
  // Errors: kBusy.
  base::Result<> AdmitWithoutSecond() const;
  // Errors: kTimeout (no other member has it, nor will soon), kClosed.
  async::Task<base::Result<>> AwaitSecond(replog::PartitionId partition, raft::Index index);
  void SettleUnshared(Copy* copy);
  void WatchSecond();
  void TellOfSecond(bool is_lacking);

  // --- A volume that has lost its past (engine_renew.cc) ---
  std::vector<replog::PartitionId> RenameAll();
  async::Task<void> OpenRenamed(std::vector<replog::PartitionId> partitions);

  // --- Copies that are given up (engine_leave.cc) ---
  bool IsLost(replog::PartitionId partition) const;
  async::Task<base::Result<>> NoteThatItLeft(replog::PartitionId partition, base::WallTime at);
  async::Task<base::Result<>> EraseLog(replog::PartitionId partition);
  // For the note of a new copy.
  std::uint64_t PastOf(replog::PartitionId partition) const;

  // --- The log (engine_log.cc) ---
  // Errors: kCorrupt (no other node is sure to have all of one).
  base::Result<> GiveUpDamaged(const std::set<replog::PartitionId>& damaged);
  base::Result<> Open(Copy* copy);
  // As after a restart of this member alone.
  void OpenAnew(Copy* copy);
  void Write(raft::NeedWrite step);
  bool CollectEntries(Copy* copy, const raft::NeedWrite& step, std::vector<replog::ReplicaEntryPtr>* entries);
  async::Task<void> NoteAndAppend(Note note, raft::NeedWrite step, std::vector<replog::ReplicaEntryPtr> entries,
                                  std::uint64_t life);
  void Append(Copy* copy, const raft::NeedWrite& step, std::vector<replog::ReplicaEntryPtr> entries);
  void Written(replog::PartitionId partition, std::uint64_t life, const base::Result<>& result);
  async::Task<base::Result<>> Save(replog::PartitionId partition, Note note);
  async::Task<base::Result<>> WriteFirst(replog::PartitionId partition);
  async::Task<base::Result<>> TakePoint(replog::PartitionId partition);
  void PlanNewerPoint(Copy* copy);
  async::Task<void> TakeNewerPoint(replog::PartitionId partition);
  // Whether a snapshot up to `index` is to wait for another member.
  bool IsNeeded(const Copy& copy, replog::Index index) const;

  // --- Entries that the leader's engine has given up (engine_fetch.cc) ---
  void Fetch(const raft::FetchSnapshot& fetch);
  void BeginFetches();
  bool IsRateLimited(const Copy& copy) const;
  std::uint64_t RequestBytes(const Copy& copy) const;
  // The request leaves as soon as the rate of moves allows it.
  void AskForEntries(Copy* copy);
  void SendAdmittedRequests();
  void SendRequest(Copy* copy);
  void EndFetch(Copy* copy);
  void GoOnFetching(Copy* copy);
  void KeepBehind(Copy* copy, raft::Index index);
  void Take(raft::NodeId from, const EntriesWanted& wanted) override;
  async::Task<void> CatchUp(replog::PartitionId partition);
  async::Task<base::Result<>> WriteFetched(replog::PartitionId partition, Fetched fetched);
  async::Task<base::Result<>> WriteEntries(replog::PartitionId partition, Fetched fetched);
  // Durable when it returns.
  async::Task<base::Result<>> NoteGoal(Copy* copy);
  void TellAllHave();

  // --- The state before those entries (engine_state.cc) ---
  async::Task<base::Result<>> InstallPart(Copy* copy, Fetched fetched);
  async::Task<base::Result<>> AddToPiece(Copy* copy, replog::ReplicaEntryPtr item);
  // Returns whether the copy's own log has made the state of that message needless.
  bool SkipState(Copy* copy, const raft::Message& message);
  async::Task<base::Result<>> BeginInstall(Copy* copy);
  async::Task<base::Result<>> TakeEnd(Copy* copy, raft::Index reached, std::string end);
  async::Task<base::Result<>> FinishInstall(Copy* copy, replog::Index reached);
  // Returns when the partition has no snapshot but the one in force.
  async::Task<base::Result<>> AwaitSnapshot(replog::PartitionId partition);
  async::Task<void> SendState(raft::NodeId to, EntriesWanted wanted);
  async::Task<base::Result<>> SendPart(raft::NodeId to, replog::PartitionId partition, StatePart part);

  // --- Mail that is damaged in one copy (engine_lend.cc) ---
  // Empty: that node does not have them, or has not answered.
  async::Task<std::string> BorrowFrom(raft::NodeId node, replog::MailPiece piece);
  void Take(raft::NodeId from, const PieceWanted& wanted) override;
  void Take(raft::NodeId from, PieceLent lent) override;
  async::Task<void> Lend(raft::NodeId to, PieceWanted wanted);

  // --- Takers ---
  bool Has(raft::GroupId group, raft::Index index, raft::Term term) const override;
  void Take(raft::NodeId from, raft::Packet packet, std::vector<replog::ReplicaEntryPtr> entries) override;
  async::Task<void> AwaitRoom(raft::GroupId group) override;
  void FetchedBytesCome(raft::NodeId from, raft::GroupId group, std::size_t bytes) override;
  void ChunkCame(std::size_t bytes) override { move_rate_.CountReceived(bytes); }
  void FetchLacksRoom(raft::GroupId group) override;
  void EntriesCome(raft::GroupId group) override;
  ChunkSupply* chunk_supply() override { return &*chunk_supply_; }
  UnwrittenMail* unwritten_mail() override { return &unwritten_mail_; }
  void Take(raft::NodeId from, std::vector<raft::Packet> packets) override;
  void Take(raft::NodeId from, std::span<const AllHave> news) override;
  void Take(raft::NodeId from, Capacity capacity) override { backpressure_.Hear(from, capacity); }

  Copy* Find(replog::PartitionId partition);
  Neighbour* NeighbourAt(raft::NodeId node) const;
  const replog::Partition& LogOf(const Copy& copy) const { return *log_->replicas().Of(copy.partition); }

  const async::Executor executor_;
  const raft::NodeId node_;
  const std::unique_ptr<raft::Core> core_;
  const ReplicasOptions options_;
  raft::Driver driver_;
  Notes notes_;
  replog::Log* log_ = nullptr;               // Between Start() and Stop().
  std::optional<ChunkSupply> chunk_supply_;  // From Start() on.
  UnwrittenMail unwritten_mail_;
  base::IndexedMap<replog::PartitionId, Copy> copies_;
  std::set<replog::PartitionId> queued_;                            // Where something was proposed since the last turn.
  std::vector<std::unique_ptr<Neighbour>> neighbours_;              // The newest last.
  std::set<std::pair<replog::PartitionId, raft::NodeId>> sending_;  // States that are on their way.
  std::set<raft::NodeId> bringing_;                                 // What was fetched, since the last tick.
  std::set<raft::NodeId> bringing_limited_;                         // The same for rate-limited fetches.
  std::set<replog::PartitionId> changing_;                          // A copy of them comes or goes.
  std::list<replog::PartitionId> saving_;                           // Their notes are saved in this order.
  std::map<std::uint64_t, Waiter> confirming_;
  std::map<std::pair<raft::NodeId, std::uint64_t>, std::optional<std::string>> borrowing_;  // By token.
  std::size_t lending_ = 0;
  std::set<raft::NodeId> slow_;
  std::map<raft::NodeId, Trickle> trickles_;
  MoveRate move_rate_;
  Backpressure backpressure_;
  SharedProposals shared_proposals_;
  ApplyLag lag_;
  Backpressure::Verdict refuses_for_ = Backpressure::Verdict::kTake;  // Of all new mail.
  std::uint32_t roomless_ticks_ = 0;                                  // Of this volume, in a row.
  std::uint32_t held_ticks_ = 0;                                      // In a row, in which it had to wait.
  std::uint32_t version_ = 0;
  std::uint64_t last_token_ = 0;
  std::uint64_t last_life_ = 0;
  std::uint64_t elections_ = 0;
  std::uint32_t ticks_ = 0;
  std::uint32_t copies_min_ = 1;
  std::uint32_t second_missed_ticks_ = 0;
  bool goes_on_alone_ = false;   // Answers wait for no second member.
  bool lacks_second_ = false;    // That, or not all that was answered meanwhile has come there.
  bool is_loading_ = false;      // A state machine takes over a state: one at a time, as at a start.
  bool wants_to_fetch_ = false;  // Some copy may wait for its turn.
  bool run_is_planned_ = false;
  bool is_stopping_ = false;
  bool is_silent_ = false;
  const std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);  // For what was posted.
  async::Notifier changed_;                                           // Something was applied, written or heard.
  async::Notifier news_;                                              // Of leads and links.
  async::Notifier ticked_;
  async::TaskGroup tasks_;
};

}  // namespace cluster::replica
