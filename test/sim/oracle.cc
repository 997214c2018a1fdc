#include "sim/oracle.h"

#include <algorithm>
#include <utility>

namespace sim {
namespace {

std::string At(raft::GroupId group, raft::Index index) {
  return "group " + std::to_string(group.value()) + ", entry " + std::to_string(index.value()) + ": ";
}

}  // namespace

void Oracle::Fail(std::string what) {
  if (failure_.empty()) failure_ = std::move(what);
}

void Oracle::Written(raft::GroupId group, raft::Term epoch, raft::Index index, const Record& record) {
  const auto [at, is_new] = groups_[group].payloads.try_emplace({index, record.entry.term}, record.payload);
  if (!is_new && at->second != record.payload) Fail(At(group, index) + "two members wrote different bytes in one term");
  const raft::Term term = groups_[group].terms_by_epoch.try_emplace({index, epoch}, record.entry.term).first->second;
  if (term != record.entry.term) Fail(At(group, index) + "two different entries were written in one epoch");
}

void Oracle::Durable(raft::GroupId group, raft::MemberId member, raft::Index index, raft::Term term) {
  groups_[group].holders[{index, term}].push_back(member);
}

void Oracle::Installed(raft::GroupId group, raft::MemberId member, raft::Index index) {
  raft::Index& installed = groups_[group].installed[member];
  installed = std::max(installed, index);
}

void Oracle::Leads(raft::GroupId group, raft::Term term, raft::MemberId member) {
  const auto [at, is_new] = groups_[group].leaders.try_emplace(term, member);
  if (!is_new && at->second != member) {
    Fail("group " + std::to_string(group.value()) + ": two leaders in term " + std::to_string(term.value()));
  }
}

void Oracle::Applied(raft::GroupId group, raft::Index index, const Record& record, const State& after) {
  auto& commits = groups_[group].commits;
  if (commits.size() <= index.value()) {
    commits.resize(index.value() + 1);
    ++committed_count_;
    commits[index.value()] = {record.entry.term, record.payload, after.digest};
    return;
  }
  const Group::Commit& commit = commits[index.value()];
  if (commit.term != record.entry.term || commit.payload != record.payload) {
    Fail(At(group, index) + "two members applied different entries");
  } else if (commit.digest != after.digest) {
    Fail(At(group, index) + "two members have different states");
  }
}

void Oracle::AppliedSnapshot(raft::GroupId group, const State& state) {
  const auto& commits = groups_[group].commits;
  if (state.applied.value() >= commits.size() || commits[state.applied.value()].digest != state.digest) {
    Fail(At(group, state.applied) + "a snapshot has another state than the log");
  }
}

void Oracle::Acknowledged(raft::GroupId group, raft::Index index, raft::Term term,
                          std::span<const raft::Members> lately) {
  Group& known = groups_[group];
  ++acknowledged_count_;
  known.floor = std::max(known.floor, index);
  const bool is_safe = std::ranges::any_of(lately, [&](const raft::Members& members) {
    return IsOnMajority(known, members.voters, index, term) &&
           (!members.IsJoint() || IsOnMajority(known, members.outgoing, index, term));
  });
  if (!is_safe) Fail(At(group, index) + "acknowledged, and not on a majority of disks");
}

bool Oracle::IsOnMajority(Group& group, const std::vector<raft::MemberId>& voters, raft::Index index, raft::Term term) {
  const auto& holders = group.holders[{index, term}];
  const auto has_it = [&](raft::MemberId member) {
    const auto installed = group.installed.find(member);
    return std::ranges::find(holders, member) != holders.end() ||
           (installed != group.installed.end() && installed->second >= index);
  };
  return static_cast<std::size_t>(std::ranges::count_if(voters, has_it)) > voters.size() / 2;
}

raft::Index Oracle::Floor(raft::GroupId group) const {
  const auto found = groups_.find(group);
  return found == groups_.end() ? raft::Index() : found->second.floor;
}

void Oracle::Read(raft::GroupId group, raft::Index floor, raft::Index seen) {
  ++read_count_;
  if (seen < floor)
    Fail(At(group, floor) + "acknowledged or read before, and not seen by a read that began afterwards");
  raft::Index& known = groups_[group].floor;
  known = std::max(known, seen);
}

}  // namespace sim
