#include "sim/network.h"

#include <algorithm>

namespace sim {
namespace {

constexpr Ms kSilence{500};

}  // namespace

bool Network::HaveMet(raft::NodeId a, raft::NodeId b) const {
  const auto met = met_.find(std::minmax(a, b));
  const Link link = std::minmax(a, b);
  return met != met_.end() && met->second == std::pair(nodes_.at(link.first)->life(), nodes_.at(link.second)->life());
}

bool Network::AllHaveMet() const {
  for (const auto& [a, node] : nodes_) {
    for (const auto& [b, other] : nodes_) {
      if (a < b && (!node->is_up() || !other->is_up() || !HaveMet(a, b))) return false;
    }
  }
  return true;
}

void Network::Break(raft::NodeId from, raft::NodeId to) {
  Cut(from, to);
  if (!broken_.insert(std::minmax(from, to)).second) return;
  for (const Link& end : {Link(from, to), Link(to, from)}) {
    world_.time.In(world_.Between(1800, 2600), [this, end] {
      if (!broken_.contains(std::minmax(end.first, end.second))) return;
      Cut(end.first, end.second);
      Cut(end.second, end.first);
      if (Node* const node = nodes_.at(end.first); node->is_up()) node->PeerClosed(end.second);
    });
  }
}

void Network::Heal() {
  cuts_.clear();
  for (const Link& link : std::exchange(broken_, {})) met_.erase(link);
}

void Network::Send(raft::NodeId from, raft::NodeId to, Parcel parcel) {
  const auto target = nodes_.find(to);
  if (target == nodes_.end() || !IsOpen(from, to) || !HaveMet(from, to)) return;
  if (world_.random.Below(1000) < weather_.lost_in_1000) return;
  const int most = static_cast<int>(weather_.delay_max.count());
  const std::uint64_t life = target->second->life();
  if (world_.random.Below(1000) < weather_.doubled_in_1000) {
    Deliver({from, to}, world_.Between(1, 20 * most), life, parcel);
  }
  Deliver({from, to}, world_.Between(1, most), life, parcel);
}

void Network::Deliver(Link link, Ms delay, std::uint64_t life, const Parcel& parcel) {
  world_.time.In(delay, [this, link, life, parcel] {
    Node& node = *nodes_.at(link.second);
    if (!node.is_up() || node.life() != life || !IsOpen(link.first, link.second)) return;
    if (node.IsPaused()) return Deliver(link, Ms(20), life, parcel);
    heard_[{link.second, link.first}] = world_.time.now();
    node.Receive(link.first, parcel);
  });
}

void Network::Tick() {
  for (const auto& [a, node] : nodes_) {
    for (const auto& [b, other] : nodes_) {
      const bool both_ways = IsOpen(a, b) && IsOpen(b, a) && node->is_up() && other->is_up();
      if (a < b && both_ways && !node->IsPaused() && !other->IsPaused() && !HaveMet(a, b)) Introduce(a, b);
      if (a != b && node->is_up() && !node->IsPaused() && !other->IsPaused() && IsOpen(a, b) && HaveMet(a, b)) {
        heard_[{b, a}] = world_.time.now();
        other->Receive(a, {.volume = node->disk().image().id,
                           .written = node->disk().image().written,
                           .packets = {},
                           .payloads = {},
                           .states = {}});
      }
    }
  }
  for (const auto& [id, node] : nodes_) {
    if (node->is_up() && !node->IsPaused()) Listen(id);
  }
}

void Network::Listen(raft::NodeId at) {
  for (const auto& [id, node] : nodes_) {
    if (broken_.contains(std::minmax(at, id))) continue;
    if (id != at && world_.time.now() - heard_[{at, id}] > kSilence) nodes_.at(at)->PeerSilent(id);
  }
}

void Network::Introduce(raft::NodeId a, raft::NodeId b) {
  using Meeting = raft::StartList::Meeting;
  Node& first = *nodes_.at(a);
  Node& second = *nodes_.at(b);
  // A new stream means that the one before it is closed, however soon the process came back.
  first.PeerClosed(b);
  second.PeerClosed(a);
  first.SetBackUnseen(false);
  second.SetBackUnseen(false);
  const raft::Greeting greeting = first.starts().Greet(first.disk().image().written);
  const Meeting of_second = first.starts().Meet(second.starts().Greet(second.disk().image().written));
  const Meeting of_first = second.starts().Meet(greeting);
  const bool second_is_back = of_second == Meeting::kTheyWereSetBack || of_first == Meeting::kWeWereSetBack;
  const bool first_is_back = of_second == Meeting::kWeWereSetBack || of_first == Meeting::kTheyWereSetBack;
  if (world_.plant != Plant::kSetBackVolumeBelieved && (first_is_back || second_is_back)) {
    if (first_is_back) set_back_.push_back(a);
    if (second_is_back) set_back_.push_back(b);
    return;
  }
  first.disk().image().noted = first.starts().noted();
  second.disk().image().noted = second.starts().noted();
  met_[{a, b}] = {first.life(), second.life()};
}

void Network::Close(raft::NodeId dead) {
  for (const auto& [id, node] : nodes_) {
    if (id == dead || !node->is_up() || !IsOpen(dead, id)) continue;
    world_.time.In(world_.Between(1, 5), [node, dead, life = node->life()] {
      if (node->is_up() && node->life() == life && !node->IsPaused()) node->PeerClosed(dead);
    });
  }
}

}  // namespace sim
