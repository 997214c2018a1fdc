// MapGroup: this node's copy of the user map, which Raft keeps equal to those of the other nodes.
#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

#include "async/asio.h"
#include "async/notifier.h"
#include "async/task_group.h"
#include "base/result.h"
#include "cluster/map/entries.h"
#include "cluster/member/journal.h"
#include "raft/actions.h"
#include "raft/core.h"
#include "raft/driver.h"

namespace cluster::member {

// What an entry did when its turn came.
struct Outcome {
  raft::NodeId last_node;  // The highest number given so far: of a node that joined, its own.
  base::Result<> done;     // Errors: those of cluster::map::Apply().
};
// Else `co_return Error(...)` would make an outcome of what never came to one: an aggregate is made of its first
// member.
static_assert(!std::is_constructible_v<Outcome, base::Error>);

// The other nodes, as this group needs them.
class MapPeers {
 public:
  virtual ~MapPeers() = default;
  // May be lost.
  virtual void Post(raft::NodeId to, std::string message) = 0;
  // The state that the node's newest snapshot has, if that is of `index`.
  virtual async::Task<base::Result<std::string>> FetchMap(raft::NodeId from, raft::Index index) = 0;
};

// Around raft::Driver it does what that asks of its node: a write is in the journal before anything speaks of it, and
// what is applied is committed and durable here.
//
// Thread: one shard. Borrows journal and peers, which outlive it. Stop() before destruction.
class MapGroup {
 public:
  MapGroup(async::Executor executor, std::unique_ptr<raft::Core> core, Journal* journal, MapPeers* peers);

  // Opens the member that the journal holds, if there is one. Errors: kCorrupt, kUnsupported (a newer version wrote the
  // map).
  base::Result<> Start();
  async::Task<void> Stop();

  // --- The map ---
  const map::UserMap& map() const { return map_; }
  raft::Index applied() const { return applied_; }
  // On the leader. Errors: kBusy (this node does not lead), kTimeout (no majority answers; it may still come to pass).
  async::Task<base::Result<Outcome>> Propose(map::Entry entry);
  // Returns when something may have changed: entries were applied, or the lead.
  async::Task<void> WaitFor(std::chrono::steady_clock::duration most) { return changed_.WaitFor(most); }
  // Of the newest snapshot. Errors: kNotFound (it is of another index).
  base::Result<std::string> MapAt(raft::Index index) const;

  // --- The group ---
  raft::MemberId self() const { return journal_->memory().copy.member; }
  const raft::Members& members() const { return members_; }
  raft::MemberId leader() const { return lead_.leader; }
  raft::Term term() const { return lead_.term; }
  bool Leads() const { return lead_.is_ours; }
  // On the leader; several changes are one joint change. One that comes at the wrong time does nothing.
  void Change(std::vector<raft::MemberChange> changes);
  void HandOver(raft::MemberId to);
  // An empty copy under an id that the group never had, in the place of the one that is here. Durable when it returns.
  // Zero: none.
  async::Task<base::Result<>> Join(raft::MemberId member);
  // The same with a group of this node alone, which begins with `map`.
  async::Task<base::Result<>> BeginAlone(map::UserMap map);

  // --- The other nodes ---
  // Errors: kCorrupt (close the link).
  base::Result<> Receive(raft::NodeId from, std::string_view message);
  void PeerClosed(raft::NodeId peer);

 private:
  // A proposal, until it is applied or given up.
  struct Proposal {
    std::string text;
    std::optional<base::Result<Outcome>> outcome{};
  };
  struct Waiting {
    raft::Term term;
    std::shared_ptr<Proposal> proposal;
  };

  base::Result<> Open();
  void Close(const std::string& why);
  async::Task<base::Result<>> Replace(MapCopy next);
  void GiveUp(MapCopy next);
  raft::Driver& Use();
  async::Task<void> Tick();
  void Run();

  void HandOut(const raft::Proposed& proposed);
  void Write(raft::NeedWrite write);
  void Post(raft::Frame frame);
  bool Pack(raft::Message* message, std::string* out) const;
  base::Result<> Unpack(const raft::Message& message, std::string_view says);
  void Apply(raft::Index upto);
  base::Result<> ApplyOne(raft::Index index, const LogEntry& logged);
  void FollowLead(const raft::LeadChange& lead);
  async::Task<void> Fetch(raft::FetchSnapshot fetch);
  void TakeSnapshot();

  const async::Executor executor_;
  const std::unique_ptr<raft::Core> core_;
  raft::Driver driver_;
  Journal* const journal_;
  MapPeers* const peers_;

  map::UserMap map_;
  raft::Index applied_;
  raft::Members members_;
  raft::LeadChange lead_{};
  bool is_open_ = false;
  bool stands_ = false;  // With the next tick: the only voter need not wait for others.
  bool is_snapshotting_ = false;

  std::vector<std::shared_ptr<Proposal>> proposed_;  // Null: a change of members. Not yet answered by the driver.
  std::map<raft::Index, Waiting> waiting_;
  std::map<std::pair<raft::Index, raft::Term>, std::string> texts_;  // Of entries that are not applied yet.
  std::string fetched_;                                              // The state of a snapshot that is being installed.

  bool run_is_planned_ = false;
  std::shared_ptr<bool> lives_ = std::make_shared<bool>(true);  // For what was posted and comes after the end.
  async::Notifier changed_;
  async::TaskGroup tasks_;
};

}  // namespace cluster::member
