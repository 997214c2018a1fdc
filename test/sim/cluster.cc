#include "sim/cluster.h"

#include <algorithm>
#include <utility>

#include "base/check.h"

namespace sim {

using raft::GroupId;
using raft::NodeId;

namespace {

constexpr Ms kTick{100};

VolumeImage EmptyVolume(NodeId node, std::uint64_t id) {
  VolumeImage image;
  image.node = node;
  image.id = raft::VolumeId(id);
  return image;
}

}  // namespace

Cluster::Cluster(std::uint64_t seed, Plant plant, const std::filesystem::path& object, Guide guide, std::uint32_t nodes)
    : world_(seed, plant),
      network_(world_),
      planner_(
          world_, nodes_,
          nodes > 0 ? nodes : static_cast<std::uint32_t>(1 + world_.random.Below(world_.random.OneIn(8) ? 24 : 4))),
      requests_in_100_(5 + world_.random.Below(60)) {
  const auto core = raft::Core::Load(object, {});
  CHECK(core.has_value());
  (*core)->SeedElections(seed);
  const auto count = nodes > 0 ? nodes : static_cast<std::uint32_t>(3 + world_.random.Below(3));
  for (std::uint32_t i = 1; i <= count; ++i) {
    const NodeId id(i);
    const auto send = [this, id](NodeId to, Parcel parcel) { network_.Send(id, to, std::move(parcel)); };
    const auto& node = nodes_.emplace(id, std::make_unique<Node>(id, world_, object, send)).first->second;
    node->disk().Replace(EmptyVolume(id, world_.random.Next()));
    network_.Add(id, node.get());
  }
  planner_.Found(world_.random.OneIn(4) ? 1 : 3);
  if (guide == Guide::kUserMap) {
    map_.emplace(world_, nodes_, planner_);
    map_->Found();
    planner_.Follow([this](GroupId group, NodeId leader) { return map_->CopiesOf(group, leader); });
  }
}

Outcome Cluster::Run(const RunLength& length) {
  Start();
  Pass(length.faults);
  is_peace_ = true;
  has_clients_ = false;
  network_.Heal();
  network_.SetWeather({.delay_max = Ms(5), .lost_in_1000 = 0, .doubled_in_1000 = 0});
  planner_.SetMoves(false);
  if (map_) map_->MakePeace();
  AwaitInStep(length.peace_max);
  return Finish();
}

Outcome Cluster::RunWithBrokenLinks(std::uint32_t count) {
  constexpr Ms kInStepMax{60'000};
  constexpr Ms kUntilAsleep{4000};
  world_.has_real_timing = is_peace_ = true;
  has_clients_ = false;
  Start();
  network_.SetWeather({.delay_max = world_.Between(1, 30), .lost_in_1000 = 0, .doubled_in_1000 = 0});
  planner_.SetMoves(false);
  AwaitInStep(kInStepMax);
  has_clients_ = world_.random.OneIn(3);
  Pass(kUntilAsleep);
  for (std::uint32_t i = 1; i <= planner_.groups_count(); ++i) {
    const Node* const leader = planner_.Leader(GroupId(i));
    if (leader != nullptr && leader->IsAsleep(GroupId(i))) ++outcome_.groups_asleep;
  }
  const std::vector<raft::Term> before = LeadersTerms();
  for (std::uint32_t i = 0; i < count; ++i) {
    BreakAnyLink();
    Pass(world_.Between(0, 20'000 / static_cast<int>(count)));
  }
  if (count == 1 && LeadersTerms() != before) world_.oracle.Fail("one broken link has deposed a leader" + Describe());
  if (count == 1) ExpectProgress("with one broken link");
  // Also deposed leaders that have slept through the election are asked.
  has_clients_ = true;
  Pass(world_.Between(0, 2000));
  has_clients_ = false;
  network_.Heal();
  Pass(kUntilAsleep);
  AwaitInStep(kInStepMax);
  ExpectProgress("after the links have healed");
  return Finish();
}

void Cluster::Start() {
  for (const auto& [id, node] : nodes_) node->Start();
  network_.SetWeather({.delay_max = world_.Between(1, 30),
                       .lost_in_1000 = world_.random.OneIn(4) ? 0 : world_.random.Below(100),
                       .doubled_in_1000 = world_.random.Below(50)});
  planner_.SetMoves(world_.random.OneIn(2));
  world_.time.In(Ms(0), [this] { Tick(); });
}

void Cluster::Pass(Ms duration) {
  world_.time.RunUntil(world_.time.now() + duration, [this] { return world_.IsBroken(); });
}

void Cluster::AwaitInStep(Ms most) {
  const Ms start = world_.time.now();
  world_.time.RunUntil(start + most, [this] { return world_.IsBroken() || is_in_step_; });
  if (!world_.IsBroken() && !is_in_step_) world_.oracle.Fail("not in step again after the faults" + Describe());
  outcome_.peace = world_.time.now() - start;
}

Outcome Cluster::Finish() {
  outcome_.failure = world_.oracle.failure();
  outcome_.committed = world_.oracle.committed_count();
  outcome_.acknowledged = world_.oracle.acknowledged_count();
  outcome_.reads = world_.oracle.read_count();
  if (map_ && outcome_.failure.empty()) outcome_.groups_moved = map_->MovedCount();
  outcome_.digest = world_.random.Next();
  return outcome_;
}

NodeId Cluster::Any() {
  auto node = nodes_.begin();
  std::advance(node, world_.random.Below(nodes_.size()));
  return node->first;
}

void Cluster::Tick() {
  for (const auto& [id, node] : nodes_) {
    // Not all at once.
    world_.time.In(world_.Between(0, 20), [&ticking = *node] {
      if (ticking.is_up() && !ticking.IsPaused()) ticking.Tick();
    });
    if (is_peace_ && !node->is_up()) node->Start();
    if (is_peace_) node->SetDiskTime(Ms(5));
  }
  network_.Tick();
  for (const NodeId id : network_.set_back()) Replace(id);
  network_.ForgetSetBack();
  if (!is_peace_) PlayFaults();
  is_in_step_ = is_peace_ && IsInStep();
  if (world_.random.OneIn(2)) planner_.Tick();
  if (map_ && world_.random.OneIn(2)) map_->Tick();
  for (int i = 0; i < 5 && has_clients_; ++i) {
    world_.time.In(Ms(i * 20), [this] { AskAsClients(); });
  }
  world_.time.In(kTick, [this] { Tick(); });
}

// Whoever believes that it leads is asked, also one that is deposed and does not know it yet.
void Cluster::AskAsClients() {
  for (const auto& [id, node] : nodes_) {
    if (!node->is_up() || node->IsPaused()) continue;
    std::vector<GroupId> led;
    for (const auto& [group, member] : node->members()) {
      if (member.serves && group != kMapGroup) led.push_back(group);
    }
    for (const GroupId group : led) {
      if (world_.random.Below(100) >= requests_in_100_ / planner_.groups_count() + 1) continue;
      if (world_.random.OneIn(3)) {
        node->Read(group);
      } else {
        std::vector<std::uint64_t> payloads(1 + world_.random.Below(4));
        for (std::uint64_t& payload : payloads) payload = world_.random.Next();
        node->Propose(group, std::move(payloads));
      }
    }
  }
}

// --- Faults ---

void Cluster::PlayFaults() {
  const NodeId id = Any();
  Node& node = *nodes_.at(id);
  switch (world_.random.Below(120)) {
    case 0:
    case 1:
    case 2:
      return Crash(id);
    case 3:
      if (node.is_up()) node.Pause(world_.Between(50, 3000));
      return;
    case 4:
    case 5:
      for (const auto& [other, ignored] : nodes_) {
        if (other == id || world_.random.OneIn(3)) continue;
        network_.Cut(id, other);
        if (world_.random.OneIn(2)) network_.Cut(other, id);
      }
      return;
    case 6:
    case 7:
    case 8:
      return network_.Heal();
    case 9:
      return node.SetDiskTime(world_.random.OneIn(3) ? Ms(3000) : world_.Between(2, 200));
    case 10:
    case 11:
      return node.SetDiskTime(Ms(5));
    case 12:
    case 13: {
      const GroupId group(static_cast<std::uint32_t>(1 + world_.random.Below(planner_.groups_count())));
      Node* const leader = planner_.Leader(group);
      if (leader == nullptr || leader->IsPaused()) return;
      const auto& voters = leader->members().at(group).members.back().voters;
      return leader->Transfer(group, voters[world_.random.Below(voters.size())]);
    }
    case 14:
    case 15:
    case 16:
    case 17:
      if (IsQuiet()) LoseVolume(id);
      return;
    case 18:
    case 19:
    case 20:
      copies_[id] = node.disk().image();
      return;
    default:
      return;
  }
}

void Cluster::BreakAnyLink() {
  const NodeId from = Any();
  NodeId to = from;
  while (to == from) to = Any();
  network_.Break(from, to);
  if (world_.random.OneIn(2)) network_.Break(to, from);
}

void Cluster::Crash(NodeId id) {
  Node& node = *nodes_.at(id);
  if (!node.is_up()) return;
  ++outcome_.crashes;
  const bool was_killed = world_.random.OneIn(2);
  node.Crash(!was_killed);
  if (was_killed) network_.Close(id);
  world_.time.In(world_.Between(50, 3000), [&node] {
    if (!node.is_up()) node.Start();
  });
}

// One volume at a time may lose its past: with two of three gone nobody could help.
bool Cluster::IsQuiet() const {
  if (!network_.AllHaveMet() || (map_ && !map_->IsWhole())) return false;
  for (std::uint32_t i = 1; i <= planner_.groups_count(); ++i) {
    if (!planner_.IsWhole(GroupId(i))) return false;
  }
  return true;
}

void Cluster::LoseVolume(NodeId id) {
  ++outcome_.volumes_set_back;
  Node& node = *nodes_.at(id);
  node.Crash(true);
  const auto copy = copies_.find(id);
  const bool is_set_back =
      copy != copies_.end() && copy->second.id == node.disk().image().id && !world_.random.OneIn(4);
  node.disk().Replace(is_set_back ? copy->second : EmptyVolume(id, world_.random.Next()));
  node.SetBackUnseen(is_set_back);
  node.Start();
}

// Its members are given up; it is a new node from now on.
void Cluster::Replace(NodeId id) {
  Node& node = *nodes_.at(id);
  if (node.is_up()) node.Crash(true);
  node.disk().Replace(EmptyVolume(id, world_.random.Next()));
  node.Start();
}

// --- Peace ---

// Each group is led, has three voters, and all its members have what was acknowledged.
bool Cluster::IsInStep() const {
  if (map_ && !map_->IsInStep()) return false;
  for (std::uint32_t i = 1; i <= planner_.groups_count(); ++i) {
    const GroupId group(i);
    if (!planner_.IsWhole(group)) return false;
    for (const raft::MemberId id : planner_.Leader(group)->members().at(group).members.back().voters) {
      const auto& members = nodes_.at(id.node)->members();
      if (!members.contains(group) || members.at(group).state.applied < world_.oracle.Floor(group)) return false;
    }
  }
  return true;
}

std::vector<raft::Term> Cluster::LeadersTerms() const {
  std::vector<raft::Term> terms;
  for (std::uint32_t i = 1; i <= planner_.groups_count(); ++i) {
    const Node* const leader = planner_.Leader(GroupId(i));
    terms.push_back(leader == nullptr ? raft::Term() : leader->members().at(GroupId(i)).term);
  }
  return terms;
}

// Each group acknowledges a new entry within a second.
void Cluster::ExpectProgress(const std::string& when) {
  std::map<GroupId, raft::Index> floors;
  for (std::uint32_t i = 1; i <= planner_.groups_count(); ++i) {
    const GroupId group(i);
    floors[group] = world_.oracle.Floor(group);
    if (Node* const leader = planner_.Leader(group)) leader->Propose(group, {world_.random.Next()});
  }
  Pass(Ms(1000));
  for (const auto& [group, floor] : floors) {
    if (world_.IsBroken() || world_.oracle.Floor(group) > floor) continue;
    world_.oracle.Fail("group " + std::to_string(group.value()) + " commits nothing " + when + Describe());
  }
}

// For whoever looks into a failed run.
std::string Cluster::Describe() const {
  std::string text;
  const auto list = [](const std::vector<raft::MemberId>& members) {
    std::string ids;
    for (const raft::MemberId id : members)
      ids += ' ' + std::to_string(id.node.value()) + '.' + std::to_string(id.life);
    return ids;
  };
  for (std::uint32_t i = 1; i <= planner_.groups_count(); ++i) {
    const GroupId group(i);
    text += "\n  group " + std::to_string(i) + ", acknowledged " + std::to_string(world_.oracle.Floor(group).value());
    for (const auto& [id, node] : nodes_) {
      const auto found = node->members().find(group);
      if (found == node->members().end()) continue;
      const Member& member = found->second;
      const raft::Members& members = member.members.back();
      text += "\n    " + list({member.id}) + (member.serves ? " serves" : "") +
              (node->IsAsleep(group) ? " asleep" : "") + ", term " + std::to_string(member.term.value()) + ", leader" +
              list({member.leader}) + ", applied " + std::to_string(member.state.applied.value()) + " of " +
              std::to_string(member.log.last().value()) + ", voters" + list(members.voters) + ", learners" +
              list(members.learners) + ", outgoing" + list(members.outgoing);
    }
  }
  return text;
}

}  // namespace sim
