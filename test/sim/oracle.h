// Oracle: sees all nodes at once, and says what must never happen.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <span>
#include <string>
#include <unordered_map>
#include <vector>

#include "raft/types.h"
#include "sim/log.h"

namespace sim {

class Oracle {
 public:
  // The first thing that went wrong; empty: nothing.
  const std::string& failure() const { return failure_; }
  void Fail(std::string what);

  // The same (term, index) has the same bytes on all members.
  // So has the same (epoch, index), by which a start tells entries apart.
  void Written(raft::GroupId group, raft::Term epoch, raft::Index index, const Record& record);
  void Durable(raft::GroupId group, raft::MemberId member, raft::Index index, raft::Term term);
  void Installed(raft::GroupId group, raft::MemberId member, raft::Index index);
  // One leader a term.
  void Leads(raft::GroupId group, raft::Term term, raft::MemberId member);
  // All members apply the same, and what was committed never changes.
  void Applied(raft::GroupId group, raft::Index index, const Record& record, const State& after);
  void AppliedSnapshot(raft::GroupId group, const State& state);
  // A client was told so: a majority of the members that were counted then has it on its disks.
  void Acknowledged(raft::GroupId group, raft::Index index, raft::Term term, std::span<const raft::Members> lately);
  // What a read that begins now must see.
  raft::Index Floor(raft::GroupId group) const;
  void Read(raft::GroupId group, raft::Index floor, raft::Index seen);

  std::uint64_t committed_count() const { return committed_count_; }
  std::uint64_t acknowledged_count() const { return acknowledged_count_; }
  std::uint64_t read_count() const { return read_count_; }

 private:
  struct Group {
    struct Commit {
      raft::Term term;
      std::uint64_t payload = 0;
      std::uint64_t digest = 0;
    };
    std::vector<Commit> commits;  // By index.
    std::map<std::pair<raft::Index, raft::Term>, std::uint64_t> payloads;
    std::map<std::pair<raft::Index, raft::Term>, raft::Term> terms_by_epoch;
    std::map<std::pair<raft::Index, raft::Term>, std::vector<raft::MemberId>> holders;
    std::map<raft::MemberId, raft::Index> installed;
    std::map<raft::Term, raft::MemberId> leaders;
    raft::Index floor;
  };
  static bool IsOnMajority(Group& group, const std::vector<raft::MemberId>& voters, raft::Index index, raft::Term term);

  std::map<raft::GroupId, Group> groups_;
  std::string failure_;
  std::uint64_t committed_count_ = 0;
  std::uint64_t acknowledged_count_ = 0;
  std::uint64_t read_count_ = 0;
};

}  // namespace sim
