// What the Raft engine costs in processor time: three nodes in one thread, whose writes and messages take no time.
// `make bench-raft` runs it; it writes bench-results/raft.jsonl.
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <map>
#include <memory>
#include <string>

#include <sys/resource.h>

#include "base/check.h"
#include "raft/core.h"
#include "raft/driver.h"

namespace {

using raft::GroupId;
using raft::MemberId;
using raft::NodeId;

double ProcessorSeconds() {
  rusage usage{};
  getrusage(RUSAGE_SELF, &usage);
  const auto seconds = [](const timeval& time) {
    return static_cast<double>(time.tv_sec) + 1e-6 * static_cast<double>(time.tv_usec);
  };
  return seconds(usage.ru_utime) + seconds(usage.ru_stime);
}

void Print(const std::string& name, const std::string& metric, double value, const std::string& unit) {
  std::printf("  %-28s %-28s %10.3f %s\n", name.c_str(), metric.c_str(), value, unit.c_str());
  std::ofstream("bench-results/raft.jsonl", std::ios::app)
      << R"({"bench": "raft", "case": ")" << name << R"(", "metric": ")" << metric << R"(", "value": )" << value
      << R"(, "unit": ")" << unit
      << R"(", "peer": null, "peer_value": null, "ratio": null, "bar": null, "holds": null, "runs": 1, "machine": ""})"
      << '\n';
}

class Nodes {
 public:
  explicit Nodes(std::uint32_t groups, raft::DriverOptions options) {
    const std::vector<MemberId> voters = {{NodeId(1), 1}, {NodeId(2), 1}, {NodeId(3), 1}};
    for (const MemberId voter : voters) {
      Node& node = nodes_[voter.node];
      node.core = *raft::Core::Load(POSTHORN_RAFT_ENGINE, {});
      node.driver = std::make_unique<raft::Driver>(voter.node, *node.core, options);
      for (std::uint32_t i = 1; i <= groups; ++i) {
        raft::OpenGroup open{.group = GroupId(i),
                             .member = voter,
                             .state = {},
                             .snapshot = {},
                             .runs = {},
                             .last = raft::Index(1),
                             .special = {}};
        open.state = {raft::Term(1), {}, raft::Index(1)};
        open.snapshot = {
            raft::Index(1), raft::Term(1), {.voters = voters, .learners = {}, .outgoing = {}, .learners_next = {}}};
        CHECK(node.driver->Open(std::move(open)).has_value());
      }
    }
  }
  void Ticks(int count) {
    for (int i = 0; i < count; ++i) {
      for (auto& [id, node] : nodes_) node.driver->Tick();
      Settle();
    }
  }
  void Propose(GroupId group, std::uint32_t count) {
    leader_of_.at(group)->driver->Propose(group, count);
    Settle();
  }
  std::uint64_t committed() const { return committed_; }
  std::uint64_t runs() const { return runs_; }

 private:
  struct Node {
    std::unique_ptr<raft::Core> core;
    std::unique_ptr<raft::Driver> driver;
  };
  void Settle() {
    for (bool is_busy = true; is_busy;) {
      is_busy = false;
      for (auto& [id, node] : nodes_) is_busy |= Run(id, node);
    }
  }
  bool Run(NodeId id, Node& node) {
    const raft::Actions actions = *node.driver->Run();
    for (const raft::Frame& frame : actions.frames) nodes_.at(frame.to).driver->Receive(id, frame.packets);
    for (const raft::NeedWrite& write : actions.writes) node.driver->Written(write.group);
    for (const raft::Committed& committed : actions.commits) {
      std::uint64_t& last = last_[committed.group];
      if (committed.index.value() > last)
        committed_ += committed.index.value() - std::exchange(last, committed.index.value());
    }
    for (const raft::LeadChange& lead : actions.leads) {
      if (lead.is_ours) leader_of_[lead.group] = &node;
    }
    const bool did_something = !actions.frames.empty() || !actions.writes.empty();
    runs_ += did_something ? 1 : 0;
    return did_something;
  }

  std::map<NodeId, Node> nodes_;
  std::map<GroupId, Node*> leader_of_;
  std::map<GroupId, std::uint64_t> last_;
  std::uint64_t committed_ = 0;
  std::uint64_t runs_ = 0;
};

void MeasureCall() {
  const auto core = *raft::Core::Load(POSTHORN_RAFT_ENGINE, {});
  constexpr int kCalls = 100'000;
  const double start = ProcessorSeconds();
  for (int i = 0; i < kCalls; ++i) CHECK(core->Turn({}).has_value());
  Print("no orders", "a call", (ProcessorSeconds() - start) * 1e6 / kCalls, "us");
}

void MeasureEntries(std::uint32_t at_once) {
  Nodes nodes(1, {});
  nodes.Ticks(40);
  const std::uint64_t before = nodes.committed();
  const double start = ProcessorSeconds();
  while (ProcessorSeconds() - start < 1) nodes.Propose(GroupId(1), at_once);
  const double took = ProcessorSeconds() - start;
  Print(std::to_string(at_once) + " entries a write", "an entry on all 3 nodes",
        took * 1e6 / static_cast<double>(nodes.committed() - before), "us");
}

void MeasureIdle(bool may_sleep) {
  Nodes nodes(256, {.sleep_after_ticks = may_sleep ? 20U : 1'000'000'000U});
  nodes.Ticks(100);
  constexpr int kTicks = 300;
  const double start = ProcessorSeconds();
  nodes.Ticks(kTicks);
  const double share = (ProcessorSeconds() - start) / (kTicks * 0.1) / 3;
  Print(may_sleep ? "256 idle groups, asleep" : "256 idle groups, awake", "of a core, a node", share * 100, "%");
}

}  // namespace

int main() {
  if (const auto core = raft::Core::Load(POSTHORN_RAFT_ENGINE, {}); !core.has_value()) {
    std::fprintf(stderr, "%s; run scripts/install/install-dependencies.sh cluster, then build again\n",
                 core.error().message().c_str());
    return 1;
  }
  std::filesystem::create_directories("bench-results");
  MeasureCall();
  for (const std::uint32_t at_once : {1U, 16U, 256U}) MeasureEntries(at_once);
  MeasureIdle(false);
  MeasureIdle(true);
}
