// What Core is told and what it tells: one value for each call that a member's state machine knows.
#pragma once

#include <cstdint>
#include <string>
#include <variant>
#include <vector>

#include "raft/types.h"

namespace raft {

// Entries of one term, from `first` to the next run.
struct TermRun {
  Index first;
  Term term;
  friend bool operator==(const TermRun&, const TermRun&) = default;
};

// --- Orders ---

// A member as it lies on this node's disk. A log that does not fit is reported by GroupClosed.
struct OpenGroup {
  GroupId group;
  MemberId member;
  HardState state;
  Snapshot snapshot;          // With the entries behind it it makes the log.
  std::vector<TermRun> runs;  // Of the entries behind the snapshot; the first may go on with the snapshot's term.
  Index last;
  std::vector<std::pair<Index, Entry>> special;  // All that are not plain.
};
struct CloseGroup {
  GroupId group;
};
struct TickGroup {
  GroupId group;
  bool may_stand = true;  // For the lead.
};
struct StepMessage {
  GroupId group;
  Message message;
};
struct ProposeEntries {
  GroupId group;
  std::uint32_t count = 1;
};
// Empty entries, of which no Proposed tells.
struct PassOverIndexes {
  GroupId group;
  std::uint32_t count = 1;
};
// All of the last NeedWrite is durable.
struct ConfirmWrite {
  GroupId group;
};
struct ChangeMembers {
  GroupId group;
  std::vector<MemberChange> changes;
};
struct RequestRead {
  GroupId group;
  std::uint64_t round = 0;
};
struct TransferLead {
  GroupId group;
  MemberId to;
};
struct StandNow {
  GroupId group;
};
// The leader is known to be gone: only the random part of the time-out is left.
struct ExpireLead {
  GroupId group;
};
// `snapshot` is durable here, and the entries up to `upto` are given up.
struct ReleaseLog {
  GroupId group;
  Index upto;
  Snapshot snapshot;
};
using Order = std::variant<OpenGroup, CloseGroup, TickGroup, StepMessage, ProposeEntries, ConfirmWrite, ChangeMembers,
                           RequestRead, TransferLead, StandNow, ExpireLead, ReleaseLog, PassOverIndexes>;

// --- Reports ---

// To be written, in this order and whole: the state, then the snapshot if there is one, then the entries, which replace
// those of the same indexes and all behind them. The group's next NeedWrite comes after ConfirmWrite.
struct NeedWrite {
  GroupId group;
  HardState state;
  Index first;
  std::vector<Entry> entries;
  std::optional<Snapshot> install;
  // Set by the driver, if there is a snapshot or an entry: the log is then a beginning of that of this term's leader.
  // So whatever replaces any of it comes in a later term. The member's own term may be a later one already.
  Term accepted_in{};
};
// Belongs to the NeedWrite before it in the same answer, if the group has one there.
struct SendMessage {
  GroupId group;
  Message message;
};
// Committed, and durable here.
struct Committed {
  GroupId group;
  Index index;
  Term term;  // Of the entry at `index`.
};
struct MembersChanged {
  GroupId group;
  Index index;
  Members members;
};
struct RoleChanged {
  enum class Role : std::uint8_t { kFollower, kCandidate, kLeader, kPreCandidate };
  GroupId group;
  Role role = Role::kFollower;
  MemberId leader;
  Term term;
};
// Of this round and of all earlier ones.
struct ReadConfirmed {
  GroupId group;
  std::uint64_t round = 0;
  Index index;
};
struct Proposed {
  GroupId group;
  std::uint32_t count = 0;  // 0: refused.
  Index last;
  Term term;
};
// A leader whose members have all, committed.
struct GroupIdle {
  GroupId group;
};
struct GroupClosed {
  GroupId group;
  std::string reason;
};
// The engine has a member that needs a snapshot, and the newest one does not name it. Told again until there is one.
struct SnapshotStale {
  GroupId group;
};
using Report = std::variant<NeedWrite, SendMessage, Committed, MembersChanged, RoleChanged, ReadConfirmed, Proposed,
                            GroupIdle, GroupClosed, SnapshotStale>;

}  // namespace raft
