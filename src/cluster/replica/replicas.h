// Replicas: this node's copies of partitions, which Raft keeps equal to those of other nodes.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "async/asio.h"
#include "base/clock.h"
#include "base/result.h"
#include "base/slow_thresholds.h"
#include "cluster/peer/link.h"
#include "raft/driver.h"
#include "replog/log.h"
#include "replog/replicator.h"

namespace cluster::replica {

// Who leads a partition, as far as this node knows.
struct Lead {
  raft::Term term;
  raft::MemberId leader;  // Zero: nobody, or not known.
  bool is_ours = false;   // Proposals and reads are taken here.
  friend bool operator==(const Lead&, const Lead&) = default;
};

// How another member of a group does, as its leader sees it.
enum class Health : std::uint8_t {
  kSilent,  // It has said nothing over the present link, or for seconds while it is behind; or there is no link.
  kBehind,
  kInStep,  // It has all, but for what is on its way.
};

// An entry that this node could not commit because its lead has gone, as another node can propose it.
struct LateEntry {
  replog::PartitionId partition;
  std::uint8_t type = 0;
  mail::Class cls = mail::Class::kNormal;
  std::string meta;
  std::string mail;  // A small one, or none.
};

// Numbers that grow with all that the copies of a node acknowledge, and with their votes.
struct Progress {
  std::uint64_t lasting = 0;  // Every later start finds as much, unless the volume has lost it.
  std::uint64_t found = 0;    // With the entries that are not known to be committed.
};

// How far a copy has come that can go on by itself.
struct CopyEnd {
  raft::Term term;  // Of its last entry.
  raft::Index last;
  friend auto operator<=>(const CopyEnd&, const CopyEnd&) = default;
};

// How often Replicas::Tick() is called.
inline constexpr std::chrono::milliseconds kTickInterval{100};

struct ReplicasOptions {
  raft::DriverOptions driver;
  // queue::ChangeBodies and store::ChangeBodies, by the kind of the partition. Without it a member can only join a
  // partition whose log is whole.
  replog::ChangeBodies change_bodies;
  // Entries of such a type tell of what has happened outside, and are true whoever leads. `pass_on` gets those that
  // come too late here, and gives the index that they have got from the successor. Both may be empty.
  std::function<bool(replog::PartitionId partition, std::uint8_t type)> outlives_lead{};
  std::function<async::Task<base::Result<replog::Index>>(LateEntry entry)> pass_on{};
  // The first version of the cluster (Replicas::SetVersion) whose programs know such an entry. Empty: all know all.
  std::function<std::uint32_t(replog::PartitionId partition, std::uint8_t type, std::string_view meta)> version_of{};
  // An entry that has waited so long for its state machine: mail waits unless most voters are quicker.
  std::uint32_t apply_ticks_max = base::slow::kApplyLag / kTickInterval;
  // What an interrupted transfer has brought is released if it does not go on for so long.
  std::uint32_t resume_ticks_max = std::chrono::minutes(10) / kTickInterval;
};

// The seam between the log and a cluster. Queue and store propose to their Log as on a node alone; the entry, with its
// mail, is written here and on the other members, committed when a majority has it durable, then answered and applied
// on all of them, in the same order. Each member keeps the entries in its own log, at places of its own.
//
// Life: load the engine (raft::Core), construct, give it to the log as LogOptions::replicator, Log::Recover(), Start();
// Stop() before Log::Stop(). Thread: the log's shard. Borrows log and links, which outlive Stop() and LinkClosed().
//
// Durability: an answer to Propose() means that the entry and all parts of its mail are durable on a majority of the
// voters. A follower acknowledges nothing sooner. Where one member votes alone the answer waits for another one too,
// unless that has been missed for 2 s (docs/design/cluster.md, "Two nodes"). Mail is proposed only if a majority has
// room for it and keeps up (docs/design/cluster.md, "Backpressure").
class Replicas final : public replog::Replicator {
 public:
  Replicas(async::Executor executor, raft::NodeId node, std::unique_ptr<raft::Core> core, ReplicasOptions options = {});
  ~Replicas() override;

  // Opens the members that the volume holds. Errors: kCorrupt (a log and what this node noted of it do not fit).
  async::Task<base::Result<>> Start(replog::Log* log);
  // Who still waits gets kClosed, and learns the outcome from nobody: it answers 451. Nothing more is taken.
  void BeginStop();
  // That too.
  async::Task<void> Stop();

  // --- Who has a partition ---
  // Founds a partition's group, of which this node is one of `members`. With several of them each makes the same call,
  // and none may have entries; a node alone founds it over the log that it has. Errors: kExists, kInvalid.
  async::Task<base::Result<>> Found(replog::PartitionId partition, raft::Members members);
  // An empty copy of a group that is there, under a `self` that the group never had. Then its leader is told, by
  // Change(). What is left here of an earlier copy, a damaged one too, is erased. Errors: kExists (here is a copy, or
  // the log of a node that was alone), kBusy.
  async::Task<base::Result<>> Join(replog::PartitionId partition, raft::MemberId self);
  // Its group has removed this node's member. The copy is closed for good, and its log is trash; also that of a lost
  // one. Errors: kBusy (it is at work: try again).
  async::Task<base::Result<>> Leave(replog::PartitionId partition, base::WallTime now);
  // Copies that are of no more use, since they are damaged, and have neither left nor been made anew.
  std::vector<replog::PartitionId> Lost() const;
  // Those that have left and whose logs are still here, and since when.
  std::map<replog::PartitionId, base::WallTime> Trash() const;
  // Gives back the room of a log that is no copy any more. Errors: kExists (it is one), kBusy.
  async::Task<base::Result<>> Erase(replog::PartitionId partition);
  // On the leader; several changes are one joint change. Returns when it is committed. Errors: kBusy (this node does
  // not lead, or another change is under way), kInvalid.
  async::Task<base::Result<>> Change(replog::PartitionId partition, std::vector<raft::MemberChange> changes);
  // On the leader: another voter is to lead, as soon as it has all entries. Nothing happens where it cannot. No
  // proposal is taken meanwhile, for an election's time at most, or until it is handed over to this node itself.
  void HandOver(replog::PartitionId partition, raft::NodeId to);
  // As raft::Driver::Stand(). Where another member has the longer log that one stands instead.
  void Stand(replog::PartitionId partition);
  // The other members are lost for good: all entries that this copy has count, and it is the group's only member. The
  // next entry comes `gap` behind them. May be done again. Errors: kNotFound (there is no whole copy here); after any
  // other the copy is closed until a restart.
  async::Task<base::Result<>> GoOnAlone(replog::PartitionId partition, std::uint64_t gap);
  // `voter` has gone on alone from the same state as this replica has, with the same `gap`. This one starts from the
  // same point, so that it needs no transfer when it is added as a learner. Errors: the same.
  async::Task<base::Result<>> GoOnBehind(replog::PartitionId partition, std::uint64_t gap, raft::MemberId voter);
  // The volume has lost what this node had acknowledged, or its votes: each copy becomes a member that its group never
  // had, with the log that is left. Their leaders find that out, and let them learn.
  async::Task<void> Renew();
  Progress progress() const;

  // Of one node at a time the log admits new mail and the site's queue gives its claims: of the one that serves the
  // clients. False at first.
  void SetServes(bool serves) { serves_ = serves; }
  bool serves() const { return serves_; }
  // 2: new mail is refused while it could lie on this node only. 1 at first.
  void SetCopiesMin(std::uint32_t copies);
  // Limits how fast this node fetches new replicas, none of which a quorum needs. With 0, as at first, there is no
  // limit.
  void SetMoveRate(std::uint64_t bytes_per_second);
  // That all nodes know. Entries of a later one are refused. It is 0 at first.
  void SetVersion(std::uint32_t version);
  // Nodes whose disks do not keep up. Entries that a majority can commit without them go there a few at a time, so that
  // those which need them do not wait behind all the others (docs/design/cluster.md, "Slow disks").
  void SetSlow(std::set<raft::NodeId> nodes);
  // Whether mail is taken, or was, that no other node has though one should; or is refused for that.
  bool LacksSecondCopy() const;
  // How often a partition with a copy here has got a leader anew, since the start.
  std::uint64_t CountElections() const;
  // On the leader, for another node. Errors: as Propose().
  async::Task<base::Result<replog::Index>> ProposeLate(LateEntry entry);

  raft::NodeId node() const;
  Lead LeadOf(replog::PartitionId partition) const;
  // Returns when some lead has changed or a link has ended, or when the time is over.
  async::Task<void> AwaitNews(std::chrono::milliseconds most);
  // This node, or one to which there is a link.
  bool Reaches(raft::NodeId node) const;
  // As raft::DriverOptions::disk_ticks_max has it.
  bool DiskHangs() const;
  // For seconds this node's volume has been full or read-only, while a quorum of other voters has room.
  bool LacksRoomAlone(replog::PartitionId partition) const;
  // Whether this leader has committed entries that a quorum of voters has only witnessed, and not stored.
  bool DependsOnWitness(replog::PartitionId partition) const;
  Health HealthOf(replog::PartitionId partition, raft::MemberId member) const;
  // Zero: this node has no copy.
  raft::MemberId SelfOf(replog::PartitionId partition) const;
  // Those counted now; none: this node has no copy.
  raft::Members MembersOf(replog::PartitionId partition) const;
  // Nothing: this node has no copy, or one that has yet to get its state.
  std::optional<CopyEnd> EndOf(replog::PartitionId partition) const;
  std::vector<replog::PartitionId> partitions() const;
  // Of the mail that was proposed here since the last call.
  std::uint64_t TakeProposedBytes(replog::PartitionId partition);

  // Returns when the state here shows all that was answered, anywhere, before the call. On the leader. Errors: kBusy
  // (this node does not lead, or no majority says so).
  async::Task<base::Result<>> Confirm(replog::PartitionId partition);
  // On the leader: the last entry that is committed. Nothing: this node does not lead.
  std::optional<CopyEnd> CommitOf(replog::PartitionId partition) const;
  // On a follower, which would otherwise hear of that commit only with the next entry or heartbeat: returns when the
  // state here shows it. False: not within that time.
  async::Task<bool> AwaitCommit(replog::PartitionId partition, CopyEnd commit, std::chrono::milliseconds most);

  // --- The other nodes ---
  // After Start(). A link whose nodes have welcomed each other (peer::Link::IsOpen). Its first event may come before
  // that is noticed, and says the same.
  void LinkOpened(peer::Link* link);
  // Returns when nothing here uses the link any more.
  async::Task<void> LinkClosed(peer::Link* link);
  // Each event of a link comes here first. False: it is somebody else's. Messages of ours begin with kMessageMark, and
  // so does what is written on channels of ours.
  bool Take(peer::Link* link, peer::Event& event);
  static constexpr char kMessageMark = 1;
  // This node has forgotten what it told the others: it must not speak of its copies any more.
  void FallSilent();
  // Every kTickInterval.
  void Tick();

  // --- replog::Replicator ---
  async::Task<base::Result<replog::Committed>> Propose(replog::PartitionId partition, replog::Draft draft,
                                                       replog::Until until) override;
  base::Result<> Admit() const override;
  bool Leads(replog::PartitionId partition) const override { return LeadOf(partition).is_ours; }
  bool AllNodesKnow(replog::PartitionId partition, std::uint8_t type, std::uint8_t version) const override;
  bool MayCut(replog::PartitionId partition, replog::Index applied) override;
  async::Task<base::Result<>> BeforeSnapshot(replog::PartitionId partition, replog::Index index) override;
  void SnapshotInForce(replog::PartitionId partition, replog::Index index) override;
  async::Task<base::Result<std::string>> Borrow(replog::MailPiece piece) override;
  const replog::ChangeBodies& change_bodies() const override;
  replog::StateMachine* notes() override;

 private:
  class Engine;
  async::Task<base::Result<replog::Committed>> ProposeOrPassOn(replog::PartitionId partition, replog::Draft draft,
                                                               replog::Until until);

  const std::unique_ptr<Engine> engine_;
  bool serves_ = false;
};

}  // namespace cluster::replica
