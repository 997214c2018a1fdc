// Driver: the groups of one node between engine, disk and network. Events go in, Run() says what is to be done.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <span>
#include <utility>
#include <vector>

#include "base/indexed_map.h"
#include "base/result.h"
#include "raft/actions.h"
#include "raft/core.h"

namespace raft {

struct DriverOptions {
  std::uint32_t sleep_after_ticks = 20;  // Without work.
  std::uint32_t disk_ticks_max = 10;  // No write has ended for longer, though one waits: this node gives up its leads.
  // When a node is gone the members that it led stand by themselves, so that its groups are spread over the others.
  // False: the user says who stands (Stand).
  bool spreads_leads = true;
  // A group in which all is well needs time only for heartbeats that say nothing new. So many ticks pass a leader by
  // after one at which its members had all: its heartbeats come that much seldomer. They must still come well within an
  // election's time if one more tick is left out, as the engine does for a busy leader.
  std::uint32_t leader_rest_ticks = 0;
  // So many ticks are kept from a member after each word of its leader, and made up for if no other comes. Fewer than
  // an election's time.
  std::uint32_t follower_rest_ticks = 0;
};

// A pure state machine: no I/O, no clock. It keeps the order of disk and network on which all safety rests:
//   1. Term, vote and entries are durable before any message leaves that speaks of them. Only a leader sends new
//      entries while it writes them, unless its members are changing, and then says nothing of them as committed.
//   2. What Run() gives to be applied is committed and durable here.
//   3. A leader proposes and reads once the first entry of its term is committed, and reads only what a majority
//   confirms
//      after the question.
// The node around it keeps the others: it calls Written() when a flush has ended and not before, and a disk that lost
// what was acknowledged never comes back under the same member (StartList finds out).
//
// Thread: one. Borrows the core, which must outlive it and belongs to it alone.
class Driver {
 public:
  Driver(NodeId node, Core& core, DriverOptions options) : node_(node), core_(core), options_(options) {}

  // The member as it was read from this disk. Errors: kExists.
  base::Result<> Open(OpenGroup member);
  void Close(GroupId group);
  // While its state is being rebuilt a member stores and votes, but does not lead.
  void SetMayStand(GroupId group, bool may_stand);

  // Every 100 ms.
  void Tick();
  void Receive(NodeId from, std::span<const Packet> packets);
  // Nothing came from that node for a while: its groups wake up.
  void PeerSilent(NodeId peer);
  // The stream to it closed, even if there is a new one at once: a killed process. What it led is led by another within
  // a few ticks.
  void PeerClosed(NodeId peer);
  // Asks for the lead of a group that seems to have none. It harms no leader that the others still hear, and may be
  // called again and again: an election that is under way is given time, and more of it after each that has failed.
  void Stand(GroupId group);
  void Written(GroupId group);

  void Propose(GroupId group, std::uint32_t count);
  // So many empty entries come before the next that is proposed.
  void PassOver(GroupId group, std::uint32_t count) { orders_.emplace_back(PassOverIndexes{group, count}); }
  // Several changes are one joint change. One that makes no sense now is refused, or becomes an empty entry.
  void Change(GroupId group, std::vector<MemberChange> changes);
  // To itself: a hand-over that is under way ends.
  void Transfer(GroupId group, MemberId to);
  void Read(GroupId group, std::uint64_t token);

  void SnapshotFetched(GroupId group);
  void SnapshotFailed(GroupId group);
  // The members that a snapshot at `index` is to name. Errors: kBusy (a joint change is under way there: take it later,
  // since a member that leaves by it could not take it), kNotFound.
  base::Result<Members> MembersAt(GroupId group, Index index) const;
  // That snapshot is durable here; the entries up to `upto`, which it covers, are given up.
  void SnapshotTaken(GroupId group, Snapshot snapshot, Index upto);

  // Hands the events since the last call to the engine. If nobody waits for what it makes of any of them, they go with
  // later ones, or with the next tick. Errors: those of Core::Turn.
  base::Result<Actions> Run();

  bool IsAsleep(GroupId group) const;
  bool disk_hangs() const { return disk_hangs_; }
  // Of the engine, so far.
  std::uint64_t turns() const { return turns_; }

 private:
  struct Member {
    MemberId id;
    bool may_stand = true;
    std::vector<std::pair<Index, Members>> members;  // Since the snapshot, oldest first.

    RoleChanged::Role role = RoleChanged::Role::kFollower;
    MemberId leader;
    Term term;
    bool serves = false;        // Leads, and the first entry of its term is committed.
    bool has_given_up = false;  // It leads, but does not serve: the disk hangs, or did.
    bool hands_over = false;
    Index last;         // Of the log, what is being written included.
    Index last_change;  // No entry behind this one changes the members.
    Index commit;

    HardState durable;
    std::optional<HardState> writing;
    Index written_last;  // All up to here was durable when the write began.
    std::uint32_t write_ticks = 0;
    bool has_news = false;      // For the engine, since the write began.
    std::vector<Message> held;  // Until the write has ended.

    bool is_asleep = false;
    std::uint32_t idle_ticks = 0;
    std::uint32_t rest_ticks = 0;        // That are still to pass it by.
    std::uint32_t owed_ticks = 0;        // That have passed a follower by since its leader's last word.
    std::uint32_t stand_in_ticks = 0;    // 0: no such plan.
    std::uint32_t patient_ticks = 0;     // Until Stand() is followed again.
    std::uint32_t leaderless_terms = 0;  // In a row.
    std::vector<std::pair<std::uint64_t, std::uint64_t>> reads;  // (round, token), in the order of the rounds.
    std::optional<Message> offer;                                // Of a snapshot that is being fetched.
    bool offer_waits = false;                                    // It is here, and waits for the end of the write.

    bool Leads() const { return role == RoleChanged::Role::kLeader; }
    void NoteEntry(Index index, const Entry& entry) {
      if (entry.kind == Entry::Kind::kMembers) last_change = index;
    }
  };

  Member* Find(GroupId group) { return groups_.Find(group); }
  void Defer(Order order);
  void Wake(Member& member);
  void WakeWithLeader(GroupId group, Member& member);
  bool Rests(Member& member) const;
  void TickMember(GroupId group, Member& member);
  void GiveSignOfLife(GroupId group, const Member& member);
  void GiveUpLead(GroupId group, Member& member);
  void Receive(GroupId group, Member& member, const Message& message);
  static bool IsLateAnswer(const Member& member, const Message& message);
  static bool IsEndOfWriteAwaited(const Member& member);
  void FallAsleep(Member& member, const Message& message);
  void OfferSnapshot(GroupId group, Member& member, const Message& message);
  std::uint32_t RankWithout(NodeId gone, GroupId group, const Member& member) const;
  MemberId Successor(const Member& member) const;

  void Handle(NeedWrite report);
  void Handle(SendMessage report);
  void Handle(const Committed& report);
  void Handle(MembersChanged report);
  void Handle(const RoleChanged& report);
  void Handle(const ReadConfirmed& report);
  void Handle(const Proposed& report);
  void Handle(const GroupIdle& report);
  void Handle(GroupClosed report);
  void Handle(const SnapshotStale& report);

  static bool MustAwaitWrite(const Member& leader, const Message& message);
  void NoteAcceptance(GroupId group, const Member& member, const Message& answer);
  void Send(GroupId group, Message message);
  void TellLead(GroupId group, const Member& member);
  void RefuseProposal(GroupId group);
  void RefuseReads(GroupId group, Member& member);

  const NodeId node_;
  Core& core_;
  const DriverOptions options_;
  base::IndexedMap<GroupId, Member> groups_;  // In order: a run must replay.
  std::set<NodeId> silent_;
  std::uint32_t unanswered_ticks_ = 0;  // By the disk.
  bool disk_hangs_ = false;
  std::uint32_t hang_ticks_ = 0;
  std::uint64_t turns_ = 0;
  std::vector<Order> orders_;  // Since the engine's last turn.
  std::size_t deferred_ = 0;   // So many of them can wait.
  Actions actions_;
};

}  // namespace raft
