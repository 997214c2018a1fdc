// Node: a driver with a simulated disk, a small state machine a group, and clients. What replog will be in a real node.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "raft/core.h"
#include "raft/driver.h"
#include "raft/start_list.h"
#include "sim/disk.h"
#include "sim/world.h"

namespace sim {

// What travels between two nodes at once: the driver's frame, and what the entries say.
struct Parcel {
  raft::VolumeId volume;
  std::uint64_t written = 0;
  std::vector<raft::Packet> packets;
  std::vector<std::vector<std::uint64_t>> payloads;  // Of each packet's entries.
  std::vector<State> states;                         // Of each packet's snapshot.
};

// One member of a group as long as its process lives.
struct Member {
  raft::MemberId id;
  Log log;  // With what is being written.
  State state;
  std::vector<raft::Members> members;  // Of this life, the present ones last.
  raft::MemberId leader;
  raft::Term term;
  bool serves = false;

  struct Request {
    raft::Term term;
    std::size_t members_from;  // Any of `members` from there on may have been counted.
  };
  struct Question {
    raft::Index floor;
    raft::Index index;
  };
  std::deque<std::vector<std::uint64_t>> proposals;  // Not yet answered by the driver.
  std::map<std::pair<raft::Index, raft::Term>, std::uint64_t> payloads;
  std::map<raft::Index, Request> waiting;      // Clients, until their entry is applied.
  std::map<std::uint64_t, raft::Index> asked;  // Token of a read -> what it must see.
  std::vector<Question> questions;             // Confirmed, and not yet applied so far.
  std::map<raft::Index, State> offered;        // With snapshots, by what they cover.
  bool is_snapshotting = false;
};

class Node {
 public:
  using Send = std::function<void(raft::NodeId to, Parcel parcel)>;

  Node(raft::NodeId id, World& world, std::filesystem::path object, Send send)
      : id_(id), world_(world), object_(std::move(object)), send_(std::move(send)) {}

  // --- The process ---
  void Start();
  // `loses_power`: else it was killed, and the kernel ends its writes.
  void Crash(bool loses_power);
  void Pause(Ms duration) { paused_until_ = world_.time.now() + duration; }
  bool is_up() const { return driver_ != nullptr; }
  bool IsPaused() const { return world_.time.now() < paused_until_; }
  // Changes with each start: what was sent to an earlier life is lost.
  std::uint64_t life() const { return life_; }
  Disk& disk() { return disk_; }
  raft::StartList& starts() { return *starts_; }
  // True while its volume is an older copy, and no other node has met it since.
  void SetBackUnseen(bool is_so) { is_set_back_unseen_ = is_so; }
  // Writes take up to that.
  void SetDiskTime(Ms most) { disk_time_ = most; }

  // --- Events ---
  void Tick();
  void Receive(raft::NodeId from, const Parcel& parcel);
  void PeerSilent(raft::NodeId peer);
  void PeerClosed(raft::NodeId peer);

  // --- Clients and operators ---
  void Propose(raft::GroupId group, std::vector<std::uint64_t> payloads);
  void Read(raft::GroupId group);
  void Change(raft::GroupId group, std::vector<raft::MemberChange> changes);
  void Transfer(raft::GroupId group, raft::MemberId to);
  void AddReplica(raft::GroupId group, Replica replica);
  void RemoveReplica(raft::GroupId group);
  const std::map<raft::GroupId, Member>& members() const { return members_; }
  bool IsAsleep(raft::GroupId group) const { return driver_->IsAsleep(group); }

 private:
  Member* Find(raft::GroupId group);
  void Open(raft::GroupId group, const Replica& replica);
  // In this life only, and not while the process is stopped.
  void Later(Ms delay, std::function<void()> what);
  void PlanRun();
  void Run();

  void HandOutIndexes(const raft::Proposed& proposed);
  void Write(raft::NeedWrite step);
  void Finish(std::uint64_t number, const DiskWrite& write);
  void Post(raft::Frame frame);
  void Apply(const raft::Committed& committed);
  void Apply(raft::GroupId group, Member& member, raft::Index upto);
  void AnswerClients(raft::GroupId group, Member& member);
  void Answer(const raft::ReadAnswer& answer);
  void FollowLead(const raft::LeadChange& lead);
  void TakeSnapshot(raft::GroupId group, Member& member, std::uint64_t entries_min);
  void Fetch(const raft::FetchSnapshot& fetch);

  const raft::NodeId id_;
  World& world_;
  const std::filesystem::path object_;
  const Send send_;
  Disk disk_;
  Ms disk_time_{5};
  Ms paused_until_{0};
  std::uint64_t life_ = 0;
  std::uint64_t last_token_ = 0;
  bool run_is_planned_ = false;
  bool is_set_back_unseen_ = false;
  std::unique_ptr<raft::Core> core_;
  std::unique_ptr<raft::Driver> driver_;
  std::optional<raft::StartList> starts_;
  std::map<raft::GroupId, Member> members_;
};

}  // namespace sim
