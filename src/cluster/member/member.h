// Member: what a running node does as a member of a cluster.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "async/asio.h"
#include "async/task_group.h"
#include "base/clock.h"
#include "base/result.h"
#include "cluster/map/blocked_moves.h"
#include "cluster/map/distant_zones.h"
#include "cluster/map/survival.h"
#include "cluster/member/copies.h"
#include "cluster/member/disk_judge.h"
#include "cluster/member/distances.h"
#include "cluster/member/founding.h"
#include "cluster/member/journal.h"
#include "cluster/member/link_monitor.h"
#include "cluster/member/map_group.h"
#include "cluster/member/map_members.h"
#include "cluster/member/peer_links.h"
#include "cluster/member/rpc_channels.h"
#include "cluster/member/words.h"
#include "cluster/peer/join_token.h"
#include "raft/start_list.h"

namespace cluster::member {

inline constexpr std::string_view kRemedyForOldNode = "stop all nodes, and start each with the new release";

// What is known of another node, or of this one.
struct NodeFacts {
  bool is_linked = false;
  std::chrono::seconds silent_for{0};
  std::string trouble;      // Why there is no link.
  bool is_refused = false;  // A node answers at its address, but the two do not accept each other.
  bool is_too_old = false;  // Its last hello came from a program below map::kOldestVersion.
  std::optional<Pulse> pulse;
  std::chrono::milliseconds clock_ahead{0};  // Of this node's, as far as a message's way lets tell.
};

struct LossForecast {
  map::Loss loss;
  map::Outage outage;
  map::Rebuild rebuild;
};

// Of what is asked of a Member: nobody leads or serves now, or the link there has ended. A later try may succeed.
inline bool MayPass(const base::Error& error) {
  return error.code() == base::Errc::kBusy || error.code() == base::Errc::kClosed ||
         error.code() == base::Errc::kTimeout;
}

// It holds the node's identity, keeps a link to each other node, and follows the user map, for whose group it votes and
// stands if that needs it. No mail waits for any of this.
//
// Thread: the node's shard. Stop() before destruction.
class Member final : public LinksUser, private MapPeers, private CopyPeers {
 public:
  // Errors: kNotFound (the node is in no cluster), kCorrupt, kUnsupported, kIo.
  static async::Task<base::Result<std::unique_ptr<Member>>> Start(MemberWorld world);
  ~Member() override;
  // As Copies::Withdraw().
  async::Task<void> Withdraw();
  async::Task<void> Stop();

  // A connection of another node, or of one that wants to join. Returns when it is over.
  async::Task<void> Serve(std::unique_ptr<net::Connection> connection) { return links_->Serve(std::move(connection)); }

  // --- The cluster ---
  raft::NodeId self() const { return journal_->memory().identity.node; }
  std::uint64_t cluster() const { return journal_->memory().identity.cluster; }
  // As PEM.
  const std::string& authority_certificate() const { return journal_->memory().identity.keys.authority; }
  // As far as this node has heard of it.
  const MapGroup& map() const { return *map_; }
  NodeFacts FactsOf(raft::NodeId node) const;
  bool IsLinkedTo(raft::NodeId other) const { return links_->IsOpen(other); }
  PeerLinks& links() const { return *links_; }
  // As PeerLinks::WhyExcluded().
  std::string WhyExcluded() const;
  // As LinkMonitor::Broken().
  const std::set<BrokenLink>& broken_links() const { return broken_links_; }
  bool HasBrokenLink(raft::NodeId node) const;
  // Null: this node's log has its partitions alone.
  const Copies* copies() const { return copies_.get(); }
  // Which node serves clients: null: this one; zero: nobody does, as far as is known.
  std::optional<raft::NodeId> Home() const;
  // Whether this node could serve them, by its state and its clock. Only with copies().
  bool IsFit() const;
  // Why this node is silent in the cluster; empty: it is not.
  const std::string& failure() const { return journal_->failure(); }
  // At whatever node: the leader is asked. Errors: what the map says of the entry; kBusy (nobody leads; nothing has
  // happened), kTimeout, kClosed (it may have happened).
  async::Task<base::Result<Outcome>> Change(map::Entry entry);
  // The same for a setting. Returns when the map here shows it, and so all that was changed before. Errors, beside
  // those: kTimeout (another node has changed it again).
  async::Task<base::Result<>> Set(map::Set setting);
  // Returns when the map here may have changed, or the time is over.
  async::Task<void> AwaitMap(std::chrono::milliseconds most) { return map_->WaitFor(most); }
  // Returns when the map here is as new as that of each node that is linked; after 2 s at the latest.
  async::Task<void> AwaitNewestMap();
  // As Change() for a node's state. Returns when the map here shows it. Errors, beside those: kDenied (no other node
  // would be left to serve).
  async::Task<base::Result<>> SetState(raft::NodeId node, map::Node::State state);
  // The same for its weight.
  async::Task<base::Result<>> SetWeight(raft::NodeId node, std::uint32_t weight);
  enum class ForceMode : std::uint8_t {
    kKeepsAll,     // Each partition needs a replica.
    kBeginsEmpty,  // Those that have none begin empty.
    kRestored,     // No node may be lost. Node queues that are newer than the volumes begin empty.
  };
  // The nodes that are not linked are lost for good: the others go on with what they have. Returns when that is
  // decided; one serves a moment later. Errors: kDenied (the cluster can go on without that), kInvalid (of some
  // partitions no copy is left, and they must not begin empty), kIo.
  async::Task<base::Result<>> Force(ForceMode mode);
  // Whether all nodes are linked, and still no majority can form: too many were restored or set back.
  async::Task<bool> NeedsForce();
  // Takes the node out of service for so long, or puts it back. Returns when the map here shows it. Errors, beside
  // those of Set(): kNotFound, kDenied.
  async::Task<base::Result<>> SetMaintenance(raft::NodeId node, std::optional<std::chrono::seconds> duration);
  // Returns what this node knows of all nodes and partitions. It needs copies().
  map::Reports Report() const;
  struct MovePlan {
    std::vector<map::Move> moves;
    std::vector<map::BlockedMove> blocked;
  };
  // Returns where replicas go next, and where they should go but cannot.
  MovePlan ExplainMoves() const;
  // Works out each possible loss, and lets other tasks run in between. It needs copies().
  async::Task<std::vector<LossForecast>> ForecastLosses();
  // Returns the losses after which replicas would not fit, as of the last forecast. Each node repeats that by itself.
  const std::vector<map::Loss>& losses_without_room() const { return losses_without_room_; }
  // As the node that serves sees them; as this one does while none does. Only with copies().
  async::Task<CopyCounts> CountCopies();
  // The partition's leader, be it this node, proposes it. Errors: kBusy (none does), kClosed, kTimeout; those of that.
  async::Task<base::Result<replog::Index>> GiveToSuccessor(replica::LateEntry entry);
  // Whether a node that has led the partition before, and can be asked, is still sending that mail of the queue.
  async::Task<bool> IsAttemptedElsewhere(replog::PartitionId partition, replog::Index mail);
  // Errors: kClosed, kBusy.
  base::Result<std::shared_ptr<PeerSession>> Converse(raft::NodeId node) {
    return links_->Converse(node, peer::ChannelClass::kSession);
  }
  // As RpcChannels::Ask(), of its Mailboxes::answer.
  async::Task<base::Result<std::string>> AskOfMailboxes(raft::NodeId node, std::string question) {
    return rpc_.Ask(node, std::move(question));
  }
  // What MemberWorld::trace says there. Errors: kClosed, kTimeout, and its own.
  async::Task<base::Result<std::string>> AskOfHistory(raft::NodeId node, std::string question);
  // The same for MemberWorld::command.
  async::Task<base::Result<std::string>> AskToRun(raft::NodeId node, std::string command);
  // With which one node may join, within a day.
  async::Task<base::Result<peer::JoinToken>> MakeToken();

 private:
  struct Heard {
    Pulse pulse;
    base::SteadyTime at;
    std::chrono::milliseconds clock_ahead{0};
  };

  Member(MemberWorld world, std::unique_ptr<Journal> journal);
  async::Task<base::Result<>> Open();

  // --- LinksUser ---
  peer::Hello OurHello() override;
  async::Task<peer::Verdict> Meet(raft::NodeId node, peer::Hello hello) override;
  async::Task<peer::JoinAnswer> Admit(peer::JoinRequest request) override;
  void LinkOpened(raft::NodeId node) override;
  void LinkClosed(raft::NodeId node) override;
  base::Result<> TakeMessage(raft::NodeId from, std::string_view message) override;
  async::Task<base::Result<std::string>> Answer(raft::NodeId from, std::string question) override;

  async::Task<void> Host(raft::NodeId from, peer::ChannelClass kind, std::shared_ptr<PeerSession> session) override;
  async::Task<void> HostClient(raft::NodeId from, std::shared_ptr<PeerSession> session);

  // --- MapPeers ---
  void Post(raft::NodeId to, std::string message) override;
  async::Task<base::Result<std::string>> FetchMap(raft::NodeId from, raft::Index index) override;

  // --- CopyPeers ---
  const map::UserMap& UserMapNow() const override { return map_->map(); }
  const std::vector<raft::NodeId>& PlannedLeaders() const override;
  async::Task<base::Result<>> ConfirmMap() override;
  std::vector<member::Host> Hosts() const override;
  async::Task<base::Result<>> Enter(map::Entry entry) override;
  void ServiceChanged() override;
  void DropCalls() override { rpc_.HangUp(); }
  void Tell(const Leads& leads) override;
  async::Task<base::Result<std::string>> AskCopies(raft::NodeId node, Word word, std::string question) override;

  std::string WhyNotWelcome(raft::NodeId node) const;
  async::Task<base::Result<>> NoteVolumes();
  async::Task<void> BeginAnew();
  async::Task<base::Result<std::string>> TakeInvitation(Invitation invitation);

  async::Task<base::Result<std::string>> AnswerOfCopies(Word word, std::string question);

  raft::VolumeId MailVolume() const { return MailVolumeOf(journal_->memory().identity); }
  async::Task<void> CheckMailVolume();
  void NoteMailVolume();
  void JudgeDisk();

  async::Task<void> Beat();
  async::Task<void> Tend();
  void FollowMap();
  void FollowLinks();
  std::vector<raft::NodeId> UnlinkedNodes() const;
  Pulse OwnPulse() const;
  void Say(raft::NodeId to, Word word, std::string_view fields);
  void SayToAll(Word word, std::string_view fields);
  void SendClocks(raft::NodeId to);
  async::Task<void> Guide();
  async::Task<void> Invite(Invitation invitation);
  async::Task<void> Describe();
  async::Task<void> PublishHostName();
  // False: the map has changed, or is to: no plan should rest on it as it was.
  async::Task<bool> TendNodeSettings();
  void NoteEndsOfMaintenance();
  // Silent for `lost_after` outside of maintenance, or silent while a successor is ready to take its place.
  bool IsSilentForGood(raft::NodeId node) const;
  map::Reports ReportOfSpread() const;
  // Its blocked moves are only those that wait for leaders, which saves half of the work.
  MovePlan PlanMoves() const;
  async::Task<void> Spread();
  async::Task<void> KeepForecasting();
  async::Task<void> KeepMeasuringZones();
  async::Task<void> JudgeZones();
  async::Task<void> PlaceOne(map::Place place);
  async::Task<void> GiveAndEndQueues();
  async::Task<void> ForgetRemoved();
  bool ReachesMajorityOfMap() const;
  CopyCounts CountCopiesHere() const;

  const MemberWorld world_;
  const base::SteadyTime started_at_;
  base::SteadyTime next_plan_;
  std::unique_ptr<Journal> journal_;
  raft::StartList starts_;
  std::unique_ptr<PeerLinks> links_;
  std::unique_ptr<MapGroup> map_;
  std::unique_ptr<Copies> copies_;
  RpcChannels rpc_;
  LinkMonitor link_monitor_{self()};
  std::set<BrokenLink> broken_links_;
  // As in the last pulse that FollowLinks() has sent.
  std::pair<std::vector<raft::NodeId>, std::vector<BrokenLink>> told_links_;
  DiskJudge disk_judge_{world_.lost_after};
  Distances distances_;
  map::ZoneJudge zone_judge_;
  std::vector<map::Loss> losses_without_room_;
  mutable std::vector<raft::NodeId> planned_leaders_;
  mutable raft::Index planned_at_;  // The map's index for which they were planned.
  std::uint32_t busy_percent_ = 0;  // As in member::Host.
  std::map<raft::NodeId, Heard> heard_;
  std::map<raft::NodeId, base::SteadyTime> maintenance_ends_;  // The time is max() while the maintenance lasts.
  // In which term of a partition a node has said that it sends no mail of it.
  std::map<std::pair<replog::PartitionId, raft::NodeId>, raft::Term> sends_nothing_;
  std::map<raft::NodeId, raft::VolumeId> volumes_;  // Of the nodes that are linked.
  std::set<raft::NodeId> too_old_;
  std::string told_;  // The last trouble of Tend(): it would come back three times a second.
  async::TaskGroup tasks_;
};

}  // namespace cluster::member
