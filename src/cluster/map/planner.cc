#include "cluster/map/planner.h"

#include <algorithm>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>

#include "cluster/map/balance.h"

namespace cluster::map {
namespace {

using Copies = std::vector<NodeId>;

bool Contains(const Copies& copies, NodeId node) {
  return std::ranges::find(copies, node) != copies.end();
}

Copies Without(Copies copies, NodeId node) {
  std::erase(copies, node);
  return copies;
}

Copies With(Copies copies, NodeId node) {
  copies.insert(std::ranges::lower_bound(copies, node), node);
  return copies;
}

// A partition as it should be and as it is.
struct Standing {
  PartitionId id;
  const Partition& wanted;
  const PartitionReport& now;
  double load() const { return std::max<std::uint32_t>(now.load, 1); }
};

// One plan. Each partition moves once in it at most.
class Round {
 public:
  Round(const UserMap& map, const Reports& reports, const PlannerOptions& options)
      : map_(map), reports_(reports), options_(options) {
    for (const auto& [id, node] : map.nodes) LookAt(id, node);
    for (const auto& [id, partition] : map.partitions) LookAt(id, partition);
    copies_.SetTotal(load_ * static_cast<double>(std::min(Limits::kCopiesMax, lasting_.size())));
    leads_.SetTotal(load_);
  }

  std::vector<Move> Run() {
    ForEach(&Round::ReplaceLost);
    ForEach(&Round::AddMissing);
    ForEach(&Round::PartSlow);
    ForEach(&Round::RelieveLeader);
    ForEach(&Round::LeaveNode);
    ForEach(&Round::PartZones);
    ForEach(&Round::ReturnHome);
    ForEach(&Round::LeadAtHome);
    while (const auto shift = BestShift(copies_, &Round::MayMoveCopy, &Round::HasRoom)) {
      const Standing& that = *shift->partition;
      Put(that, With(Without(that.wanted.copies, shift->from), shift->to), "a node is fuller than others");
    }
    for (std::uint32_t left = options_.hand_overs_max; left > 0; --left) {
      const auto shift = BestShift(leads_, &Round::MayMoveLead, &Round::IsWell);
      if (!shift) break;
      Lead(*shift->partition, shift->to, "a node leads more than others");
    }
    ForEach(&Round::EndEmpty);
    ForgetRemoved();
    return std::move(moves_);
  }

 private:
  // --- How things are ---

  void LookAt(NodeId id, const Node& node) {
    const auto report = reports_.nodes.find(id);
    const bool is_known = report != reports_.nodes.end();
    if (is_known && report->second.silent_for >= options_.lost_after) lost_.insert(id);
    if (node.state != Node::State::kActive || lost_.contains(id)) return;
    lasting_.insert(id);
    zones_.insert(node.zone);
    if (!is_known || report->second.silent_for >= options_.doubted_after) return;
    const NodeReport& now = report->second;
    if (now.is_slow) {
      slow_.insert(id);
      return;
    }
    const auto size = static_cast<double>(now.volume_bytes);
    if (size > 0 && static_cast<double>(now.volume_used_bytes) >= options_.used_max * size) full_.insert(id);
    const double weight = node.weight * (size > 0 ? size : MeanVolumeBytes());
    copies_.AddNode(id, weight);
    leads_.AddNode(id, weight);
  }

  // Of those that have told theirs.
  double MeanVolumeBytes() const {
    double bytes = 0;
    double count = 0;
    for (const auto& [id, report] : reports_.nodes) {
      bytes += static_cast<double>(report.volume_bytes);
      count += report.volume_bytes > 0 ? 1 : 0;
    }
    return count > 0 ? bytes / count : 1;
  }

  void LookAt(PartitionId id, const Partition& partition) {
    const auto report = reports_.partitions.find(id);
    // Without a leader nothing can be changed.
    if (report == reports_.partitions.end() || report->second.leader == NodeId()) return;
    const Standing& standing = partitions_.emplace_back(id, partition, report->second);
    load_ += standing.load();
    leads_.Add(standing.now.leader, standing.load());
    for (const NodeId node : partition.copies) {
      copies_.Add(node, standing.load());
      if (!Contains(standing.now.copies, node)) ++arrivals_[node];
    }
  }

  // Active, heard of lately, and not slow.
  bool IsWell(NodeId node) const { return copies_.Has(node); }

  bool HasRoom(NodeId node) const {
    const auto arriving = arrivals_.find(node);
    return IsWell(node) && !full_.contains(node) &&
           (arriving == arrivals_.end() || arriving->second < options_.arrivals_max);
  }

  // All well nodes that should have it do, and nobody else.
  bool IsAtRest(const Standing& that) const {
    return std::ranges::all_of(that.wanted.copies,
                               [&](NodeId node) { return !IsWell(node) || Contains(that.now.copies, node); }) &&
           std::ranges::all_of(that.now.copies, [&](NodeId node) { return Contains(that.wanted.copies, node); });
  }

  // How many different ones.
  std::size_t ZonesOf(const Copies& copies) const {
    std::size_t count = 0;
    for (auto node = copies.begin(); node != copies.end(); ++node) {
      const std::string& zone = map_.nodes.at(*node).zone;
      count += std::none_of(copies.begin(), node, [&](NodeId other) { return map_.nodes.at(other).zone == zone; });
    }
    return count;
  }

  // --- Choosing ---

  // Who takes a copy beside `others`. Zones come first: rather nobody for now than the wrong one for good.
  std::optional<NodeId> TakerBeside(const Copies& others, double load) const {
    std::size_t zones_most = 0;
    for (const NodeId node : lasting_) {
      if (!IsWell(node) || full_.contains(node) || Contains(others, node)) continue;
      zones_most = std::max(zones_most, ZonesOf(With(others, node)));
    }
    std::optional<std::pair<double, NodeId>> best;
    for (const NodeId node : lasting_) {
      if (!HasRoom(node) || Contains(others, node) || ZonesOf(With(others, node)) < zones_most) continue;
      const std::pair candidate(copies_.Fullness(node, load), node);
      if (!best || candidate < *best) best = candidate;
    }
    return best ? std::optional(best->second) : std::nullopt;
  }

  void ForEach(void (Round::*step)(const Standing&)) {
    for (const Standing& that : partitions_) {
      if (!moved_.contains(that.id)) (this->*step)(that);
    }
  }

  void Put(const Standing& that, Copies copies, std::string_view why) {
    for (const NodeId node : copies) {
      if (Contains(that.wanted.copies, node)) continue;
      copies_.Add(node, that.load());
      ++arrivals_[node];
    }
    for (const NodeId node : that.wanted.copies) {
      if (!Contains(copies, node)) copies_.Add(node, -that.load());
    }
    moved_.insert(that.id);
    moves_.push_back({Place{that.id, that.wanted.copies, std::move(copies)}, why});
  }

  void Lead(const Standing& that, NodeId to, std::string_view why) {
    leads_.Add(that.now.leader, -that.load());
    leads_.Add(to, that.load());
    moved_.insert(that.id);
    moves_.push_back({HandOver{that.id, to}, why});
  }

  // --- What must be done ---

  // Also while other copies are on their way: nothing is more urgent.
  void ReplaceLost(const Standing& that) {
    for (const NodeId node : that.wanted.copies) {
      if (!lost_.contains(node)) continue;
      const Copies others = Without(that.wanted.copies, node);
      if (const auto taker = TakerBeside(others, that.load())) {
        return Put(that, With(others, *taker), "a node is lost");
      }
    }
  }

  void AddMissing(const Standing& that) {
    const Copies& copies = that.wanted.copies;
    if (copies.size() >= std::min(Limits::kCopiesMax, lasting_.size()) || !IsAtRest(that)) return;
    if (const auto taker = TakerBeside(copies, that.load())) Put(that, With(copies, *taker), "it lacks a copy");
  }

  // Beside one slow member the other two go on as quickly as ever.
  void PartSlow(const Standing& that) {
    const auto is_slow = [this](NodeId node) { return slow_.contains(node); };
    if (std::ranges::count_if(that.wanted.copies, is_slow) < 2 || !IsAtRest(that)) return;
    const Copies order = LeaderLast(that);
    const Copies others = Without(that.wanted.copies, *std::ranges::find_if(order, is_slow));
    if (const auto taker = TakerBeside(others, that.load())) Put(that, With(others, *taker), "two disks are slow");
  }

  void RelieveLeader(const Standing& that) {
    if (lasting_.contains(that.now.leader) || lost_.contains(that.now.leader)) return;
    std::optional<std::pair<double, NodeId>> heir;
    for (const NodeId node : that.wanted.copies) {
      if (!CanHandOver(that, node)) continue;
      const std::pair candidate(leads_.Fullness(node, that.load()), node);
      if (!heir || candidate < *heir) heir = candidate;
    }
    if (heir) Lead(that, heir->second, "its leader is to leave");
  }

  // A copy on a draining or removed node.
  void LeaveNode(const Standing& that) {
    const Copies& copies = that.wanted.copies;
    if (!IsAtRest(that)) return;
    for (const NodeId node : copies) {
      if (map_.nodes.at(node).state == Node::State::kActive) continue;
      const Copies others = Without(copies, node);
      if (const auto taker = TakerBeside(others, that.load())) {
        // Of fewer than three copies this may be the only one that votes: first there must be three.
        return Put(that, With(copies.size() < Limits::kCopiesMax ? copies : others, *taker), "a node is to leave");
      }
      const bool is_removed = map_.nodes.at(node).state == Node::State::kRemoved;
      const bool all_have_it = std::ranges::all_of(lasting_, [&](NodeId other) { return Contains(copies, other); });
      if (is_removed && all_have_it && !others.empty() && that.now.leader != node) {
        return Put(that, others, "a node was removed, and no other is left");
      }
    }
  }

  void PartZones(const Standing& that) {
    const Copies& copies = that.wanted.copies;
    if (ZonesOf(copies) >= std::min(copies.size(), zones_.size())) return;
    for (const NodeId node : LeaderLast(that)) {
      const Copies others = Without(copies, node);
      const auto taker = TakerBeside(others, that.load());
      if (!taker || !MayMoveCopy(that, node, *taker)) continue;
      const Copies after = With(others, *taker);
      if (ZonesOf(after) > ZonesOf(copies)) return Put(that, after, "two copies are in one zone");
    }
  }

  // Of a queue partition whose own node was drained and is back.
  void ReturnHome(const Standing& that) {
    const NodeId home = that.wanted.home;
    if (home == NodeId() || !HasRoom(home)) return;
    for (const NodeId node : LeaderLast(that)) {
      if (!MayMoveCopy(that, node, home)) continue;
      return Put(that, With(Without(that.wanted.copies, node), home), "a queue partition belongs to its own node");
    }
  }

  void LeadAtHome(const Standing& that) {
    const NodeId home = that.wanted.home;
    if (home == that.now.leader || !CanHandOver(that, home)) return;
    Lead(that, home, "a queue partition belongs to its own node");
  }

  // Its users would have to connect anew.
  static Copies LeaderLast(const Standing& that) {
    Copies order = Without(that.wanted.copies, that.now.leader);
    if (Contains(that.wanted.copies, that.now.leader)) order.push_back(that.now.leader);
    return order;
  }

  // --- What makes it even ---

  struct Shift {
    const Standing* partition = nullptr;
    NodeId from;
    NodeId to;
  };

  // Off the fullest node that can give anything: what leaves both as empty as possible. What the node leads goes last.
  // If its taker cannot have it now (`may_take`), it waits: another taker would have to pass it on.
  std::optional<Shift> BestShift(const Balance& balance, bool (Round::*may_move)(const Standing&, NodeId, NodeId) const,
                                 bool (Round::*may_take)(NodeId) const) const {
    const std::vector<NodeId> nodes = balance.ByFullness();
    for (const NodeId from : nodes) {
      const double fullness = balance.Fullness(from);
      if (fullness < balance.Fullness(nodes.back()) + options_.band) break;
      std::optional<std::pair<std::tuple<bool, double, double>, Shift>> best;
      for (const Standing& that : partitions_) {
        for (const NodeId to : nodes) {
          const double of_taker = balance.Fullness(to, that.load());
          // It stays less full than the giver was: so no move is ever taken back.
          if (of_taker + options_.band > fullness || !(this->*may_move)(that, from, to)) continue;
          const double of_giver = balance.Fullness(from, -that.load());
          const std::tuple after(that.now.leader == from, std::max(of_giver, of_taker), of_taker);
          if (!best || after < best->first) best = {after, Shift{&that, from, to}};
        }
      }
      if (best && (this->*may_take)(best->second.to)) return best->second;
    }
    return std::nullopt;
  }

  bool MayMoveCopy(const Standing& that, NodeId from, NodeId to) const {
    const Copies& copies = that.wanted.copies;
    return Contains(copies, from) && !Contains(copies, to) && !full_.contains(to) &&
           copies.size() == Limits::kCopiesMax && that.wanted.home != from && !that.wanted.is_closing &&
           !moved_.contains(that.id) && IsAtRest(that) && ZonesOf(With(Without(copies, from), to)) >= ZonesOf(copies);
  }

  bool MayMoveLead(const Standing& that, NodeId from, NodeId to) const {
    return that.now.leader == from && to != from && that.wanted.home != from && !moved_.contains(that.id) &&
           CanHandOver(that, to);
  }

  // Of two copies one votes alone, and cannot give that away.
  bool CanHandOver(const Standing& that, NodeId to) const {
    return IsWell(to) && Contains(that.now.copies, to) && that.wanted.copies.size() == Limits::kCopiesMax &&
           IsAtRest(that);
  }

  // --- What is over ---

  void EndEmpty(const Standing& that) {
    if (!that.wanted.is_closing || !that.now.is_empty) return;
    moved_.insert(that.id);
    moves_.push_back({End{that.id}, "it takes no new mail, and is empty"});
  }

  void ForgetRemoved() {
    for (const auto& [id, node] : map_.nodes) {
      const auto has_copy = [&](const auto& row) {
        const auto report = reports_.partitions.find(row.first);
        return Contains(row.second.copies, id) ||
               (report != reports_.partitions.end() && Contains(report->second.copies, id));
      };
      if (node.state != Node::State::kRemoved || std::ranges::any_of(map_.partitions, has_copy)) continue;
      moves_.push_back({Forget{id}, "it was removed, and others have its copies"});
    }
  }

  const UserMap& map_;
  const Reports& reports_;
  const PlannerOptions& options_;
  std::set<NodeId> lost_;
  std::set<NodeId> slow_;
  std::set<NodeId> full_;
  std::set<NodeId> lasting_;  // Active and not lost: they keep what they have.
  std::set<std::string_view> zones_;
  std::vector<Standing> partitions_;  // That somebody leads.
  double load_ = 0;
  Balance copies_;  // Of well nodes.
  Balance leads_;
  std::map<NodeId, std::uint32_t> arrivals_;
  std::set<PartitionId> moved_;
  std::vector<Move> moves_;
};

}  // namespace

std::vector<Move> Plan(const UserMap& map, const Reports& reports, const PlannerOptions& options) {
  return Round(map, reports, options).Run();
}

}  // namespace cluster::map
