// Copies: this node's copies of partitions, as a member of the cluster: who has which, and who serves all clients.
// docs/decisions/0066-one-node-serves.md
#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <set>
#include <string>
#include <vector>

#include "async/asio.h"
#include "async/task_group.h"
#include "base/result.h"
#include "cluster/map/entries.h"
#include "cluster/member/copy_steps.h"
#include "cluster/member/words.h"
#include "cluster/replica/replicas.h"

namespace cluster::member {

// The setting of the user map that says: its one node is to go on with the copies that it has, without their other
// members. It is there until that is done.
inline constexpr const char* kForcedSetting = "forced";

// How a node keeps copies. Without `replicas` its log has its partitions alone.
struct Hosting {
  replica::Replicas* replicas = nullptr;  // Started; outlives the member.
  std::vector<replog::PartitionId> partitions;
  // This node leads all partitions: it is to take up whatever one node does for all, and to tell `replicas` so
  // (SetServes). Then clients come here.
  std::function<async::Task<base::Result<>>()> begin_service;
  // Before that, where clients may have seen more than this node has: nothing gets an id that they know.
  std::function<async::Task<base::Result<>>()> raise_ids;
  // No more mail goes to other servers. Returns when what was on its way is recorded, or has taken too long.
  std::function<async::Task<void>()> end_attempts;
  // Ends all sessions. Those that bring mail may go on for so long.
  std::function<async::Task<void>(std::chrono::milliseconds grace)> end_sessions;
  // To how many recipients mail of the queue is on its way from here; and whether of this mail.
  std::function<std::uint64_t()> count_attempts;
  std::function<bool(replog::PartitionId partition, replog::Index mail)> attempts;
  std::function<Load()> load;
};

// What Copies needs of the member that it belongs to.
class CopyPeers {
 public:
  virtual ~CopyPeers() = default;
  virtual const map::UserMap& UserMapNow() const = 0;
  // Then its map is the newest.
  virtual bool LeadsMap() const = 0;
  // All nodes of the map, ascending.
  virtual std::vector<Host> Hosts() const = 0;
  // That it opens a copy. Returns the life that its member has.
  virtual async::Task<base::Result<std::uint32_t>> Invite(raft::MemberId guest, replog::PartitionId partition) = 0;
  // Into the user map.
  virtual async::Task<base::Result<>> Enter(map::Entry entry) = 0;
  // The answer of serves() is another one.
  virtual void ServiceChanged() = 0;
};

// All partitions are led by one node, which serves the clients of the whole cluster: the one that leads the first
// partition gets the others too. Each node comes to have a copy of each partition, and up to three of them vote.
//
// Thread: the node's shard. Stop() before destruction, and before that of `hosting` and `peers`.
class Copies {
 public:
  Copies(async::Executor executor, raft::NodeId self, const Hosting* hosting, CopyPeers* peers);

  void Start();
  // Before a stop: mail for other servers comes to its end, then the sessions. The log takes changes until Stop().
  async::Task<void> Withdraw();
  // Hands what it leads to another node, if one can take it.
  async::Task<void> Stop();

  // The term of the first partition in which this node serves clients; zero: it does not.
  raft::Term serves() const { return serves_; }
  CopyCounts Count() const;
  // Of how many partitions this node has no copy that ever had all.
  std::size_t CountLacking() const;
  // Whether enough of those who vote are linked to this node for one of them to lead.
  bool ReachesMajority() const;

  // Another node invites this one. Returns the life of the member that is here, which may be an older one's.
  async::Task<base::Result<std::uint32_t>> Open(replog::PartitionId partition, std::uint32_t life);

 private:
  async::Task<void> Run();
  async::Task<void> Watch();

  // --- Who serves clients ---
  void FollowLeads();
  // Zero: nobody that this node reaches.
  raft::NodeId LeaderOf(replog::PartitionId partition) const;
  void StandForFirst();
  // Brings each partition to `home`, as far as this node can. True: this node leads all.
  bool Gather(raft::NodeId home);
  async::Task<void> BeginService(raft::Term term);
  async::Task<base::Result<>> PrepareService();
  void EndService();
  async::Task<void> Force();

  // --- Handing over ---
  // Zero: nobody could lead all that this node leads.
  raft::NodeId ChooseHeir(const std::vector<Host>& hosts, bool must_be_fit) const;
  async::Task<void> Resign(raft::NodeId heir);
  async::Task<void> EndWork();
  async::Task<void> HandOver(raft::NodeId heir);

  // --- Who has which copy (copies_members.cc) ---
  // True: it has found work.
  bool Tend(bool asks_silent);
  std::vector<raft::NodeId> PlacedOf(replog::PartitionId partition) const;
  CopyView ViewOf(replog::PartitionId partition, const std::vector<Host>& hosts) const;
  // Until nothing is left to do, or something fails: then Tend() begins again.
  async::Task<void> Work(replog::PartitionId partition, CopyStep first);
  async::Task<base::Result<>> Do(replog::PartitionId partition, CopyStep step);
  async::Task<base::Result<>> Invite(replog::PartitionId partition, raft::NodeId node);

  static constexpr replog::PartitionId kFirstPartition{0};  // Values of the whole site lie there too.

  const raft::NodeId self_;
  const Hosting* const hosting_;
  replica::Replicas* const replicas_;
  CopyPeers* const peers_;
  std::set<replog::PartitionId> at_work_;
  raft::Term serves_;
  raft::Term begun_in_;                 // Zero: the service is not begun.
  std::uint32_t leaderless_ticks_ = 0;  // Of the first partition.
  bool is_beginning_ = false;
  bool is_resigning_ = false;  // Also for a while after it has failed.
  bool is_withdrawn_ = false;  // It begins no service.
  bool is_stopping_ = false;
  enum class Forcing : std::uint8_t { kNo, kUnderWay, kDone } forcing_ = Forcing::kNo;
  std::string told_;  // The last trouble: it would come back with each tick.
  async::TaskGroup tasks_;
};

}  // namespace cluster::member
