// For the tests of Driver.
#pragma once

#include <map>
#include <memory>
#include <set>
#include <utility>
#include <vector>

#include <gtest/gtest.h>

#include "raft/driver.h"
#include "raft/engine_testing.h"

namespace raft::driver_testing {

inline constexpr GroupId kGroup(1);

constexpr MemberId On(std::uint32_t node) {
  return {NodeId(node), 1};
}

// Three nodes whose messages arrive at once, and whose writes end when the test says so.
class DriverTest : public WithEngine {
 protected:
  struct Node {
    std::unique_ptr<Core> core;
    std::unique_ptr<Driver> driver;
    Actions all;  // Since the last Forget().
    bool is_writing = false;
    bool disk_hangs = false;
  };

  void Found(std::vector<MemberId> voters, std::vector<MemberId> learners = {}, DriverOptions options = {}) {
    for (std::uint32_t i = 1; i <= 3; ++i) {
      Node& node = nodes_[i];
      node.core = MakeCore();
      node.driver = std::make_unique<Driver>(NodeId(i), *node.core, options);
      ASSERT_TRUE(node.driver->Open(FirstOpen(kGroup, On(i), voters, learners)).has_value());
    }
    nodes_[1].core->SeedElections(1);
  }
  // Until nothing is left to be done.
  void Settle() {
    while (Step()) continue;
  }
  // Each node runs once, and then its write ends. False: none had anything to do.
  bool Step() {
    bool is_busy = false;
    for (auto& [id, node] : nodes_) is_busy |= Run(id);
    for (auto& [id, node] : nodes_) {
      if (!node.is_writing || node.disk_hangs) continue;
      node.is_writing = false;
      node.driver->Written(kGroup);
      is_busy = true;
    }
    return is_busy;
  }
  bool Run(std::uint32_t id) {
    Node& node = nodes_[id];
    if (node.driver == nullptr) return false;
    Actions actions = *node.driver->Run();
    for (const Frame& frame : actions.frames) {
      if (cut_.contains({id, frame.to.value()})) continue;
      const auto to = nodes_.find(frame.to.value());
      if (to != nodes_.end() && to->second.driver != nullptr) to->second.driver->Receive(NodeId(id), frame.packets);
    }
    node.is_writing |= !actions.writes.empty();
    const bool did_something = !actions.frames.empty() || !actions.writes.empty();
    Append(node.all.writes, actions.writes);
    Append(node.all.frames, actions.frames);
    Append(node.all.commits, actions.commits);
    Append(node.all.leads, actions.leads);
    Append(node.all.reads, actions.reads);
    Append(node.all.proposed, actions.proposed);
    Append(node.all.members, actions.members);
    Append(node.all.closed, actions.closed);
    Append(node.all.fetches, actions.fetches);
    Append(node.all.stale_snapshots, actions.stale_snapshots);
    return did_something;
  }
  template <class T>
  static void Append(std::vector<T>& to, std::vector<T>& from) {
    to.insert(to.end(), from.begin(), from.end());
  }
  void Forget() {
    for (auto& [id, node] : nodes_) node.all = {};
  }
  void Tick() {
    for (auto& [id, node] : nodes_) {
      if (node.driver != nullptr) node.driver->Tick();
    }
    Settle();
  }
  // 0: nobody serves.
  std::uint32_t Leader() {
    std::uint32_t leader = 0;
    for (auto& [id, node] : nodes_) {
      for (const LeadChange& lead : node.all.leads) {
        if (lead.is_ours) leader = id;
      }
    }
    return leader;
  }
  std::uint32_t WaitForLeader() {
    for (int i = 0; i < 60 && Leader() == 0; ++i) Tick();
    EXPECT_NE(Leader(), 0U);
    return Leader();
  }
  std::size_t Sent(std::uint32_t id, Message::Type type) {
    std::size_t count = 0;
    for (const Frame& frame : nodes_[id].all.frames) {
      for (const Packet& packet : frame.packets) count += packet.message.type == type ? 1 : 0;
    }
    return count;
  }

  std::map<std::uint32_t, Node> nodes_;
  std::set<std::pair<std::uint32_t, std::uint32_t>> cut_;  // (from, to)
};

}  // namespace raft::driver_testing
