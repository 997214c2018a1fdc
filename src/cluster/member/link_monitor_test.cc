#include "cluster/member/link_monitor.h"

#include <gtest/gtest.h>

namespace cluster::member {
namespace {

using raft::NodeId;

// Five nodes that all have links to each other, and have had them for a while.
class LinkMonitorTest : public testing::Test {
 protected:
  LinkMonitorTest() {
    for (const NodeId node : nodes_) monitors_.emplace(node, node);
    for (std::uint32_t a = 1; a <= 5; ++a) {
      for (std::uint32_t b = 1; b < a; ++b) Connect(a, b);
    }
    now_ += LinkMonitor::kConnectGrace;
  }
  LinkMonitor& At(std::uint32_t node) { return monitors_.at(NodeId(node)); }
  void Connect(std::uint32_t a, std::uint32_t b) {
    At(a).LinkOpened(NodeId(b), now_);
    At(b).LinkOpened(NodeId(a), now_);
  }
  void Cut(std::uint32_t a, std::uint32_t b) {
    At(a).LinkClosed(NodeId(b));
    At(b).LinkClosed(NodeId(a));
  }
  // Two rounds: reports reach the witnesses, and their findings reach the others.
  void ExchangePulses() {
    for (int round = 0; round < 2; ++round) {
      for (auto& [from, sender] : monitors_) {
        Pulse pulse;
        pulse.unlinked = sender.Unlinked(nodes_, now_);
        pulse.witnessed = sender.Witnessed();
        for (auto& [to, receiver] : monitors_) receiver.Hear(from, pulse);
      }
    }
  }
  void ExpectEverywhere(const std::set<BrokenLink>& links) {
    for (auto& [node, monitor] : monitors_) EXPECT_EQ(monitor.Broken(), links) << "node " << node.value();
  }

  const std::vector<NodeId> nodes_{NodeId(1), NodeId(2), NodeId(3), NodeId(4), NodeId(5)};
  std::map<NodeId, LinkMonitor> monitors_;
  base::SteadyTime now_{};
};

TEST_F(LinkMonitorTest, AllNodesKnowABrokenLinkUntilItIsRepaired) {
  Cut(2, 4);
  ExchangePulses();
  ExpectEverywhere({{NodeId(2), NodeId(4)}});
  Connect(2, 4);
  EXPECT_TRUE(At(2).Broken().empty());
  ExchangePulses();
  ExpectEverywhere({});
}

TEST_F(LinkMonitorTest, ADeadNodeIsNoBrokenLinkWhileOnlySomeHaveNoticed) {
  for (const std::uint32_t node : {1, 2, 3, 4}) {
    At(node).LinkClosed(NodeId(5));
    ExchangePulses();
    ExpectEverywhere({});
  }
}

TEST_F(LinkMonitorTest, ANodeThatReturnsHasTimeToOpenItsLinks) {
  for (const std::uint32_t node : {1, 2, 3, 4}) Cut(node, 5);
  for (const std::uint32_t node : {1, 2, 3}) Connect(node, 5);
  ExchangePulses();
  ExpectEverywhere({});
  now_ += LinkMonitor::kConnectGrace;
  ExchangePulses();
  ExpectEverywhere({{NodeId(4), NodeId(5)}});
}

TEST_F(LinkMonitorTest, ALinkIsNoLongerBrokenWhenOneOfItsEndsDies) {
  Cut(1, 2);
  ExchangePulses();
  for (const std::uint32_t node : {3, 4, 5}) Cut(2, node);
  ExchangePulses();
  ExpectEverywhere({});
}

}  // namespace
}  // namespace cluster::member
