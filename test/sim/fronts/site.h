// Site: three nodes, with sessions of SMTP at each, and the faults that may come over them.
#pragma once

#include <array>
#include <chrono>
#include <cstddef>
#include <memory>
#include <set>
#include <utility>

#include "async/deadline.h"
#include "base/check.h"
#include "front/testing.h"

namespace sim {

// The three share one store and one queue: what copies them is `copies_test`'s affair.
class Site {
 public:
  static constexpr std::size_t kNodes = 3;

  Site() {
    for (std::size_t n = 0; n < kNodes; ++n) {
      smtp::Services& services = doors_[n].services = bed().services();
      services.mail = &cluster_.node(n).mail;
      services.far_answers = [this, n] { return cluster_.node(n).peers->answers(); };
    }
  }
  ~Site() { cluster_.Run(sessions_.Stop()); }

  smtp::TestBed& bed() { return cluster_.bed(); }
  bool TakesClients(std::size_t n) { return !doors_[n].is_down && cluster_.node(n).peers->IsListed(); }
  // Not while a link is broken: its nodes may not have noticed yet.
  bool HaveOwners() {
    for (std::size_t from = 0; from < kNodes; ++from) {
      for (std::size_t to = 0; to < kNodes; ++to) {
        if (from != to && Link(from, to)->is_closed) return false;
      }
    }
    return cluster_.HaveOwners();
  }
  // Until no session is left, and the owners have heard all that the nodes have to say.
  bool AwaitCalm() {
    if (!cluster_.Until([&] { return sessions_.size() == 0; })) return false;
    cluster_.AwaitOwners();
    for (std::size_t n = 0; n < kNodes; ++n) cluster_.Run(cluster_.node(n).peers->Flush());
    return true;
  }

  std::shared_ptr<net::Connection> Connect(std::size_t n) {
    auto [server, client] = net::MemoryConnection::MakePair(bed().node().executor(), &bed().sweep());
    std::shared_ptr<net::Connection> shared = std::move(client);
    doors_[n].clients.insert(shared);
    sessions_.Spawn(Serve(&doors_[n], std::move(server), shared));
    return shared;
  }

  // Until that client's session has ended. One that sends a mail again sooner may overtake it, and nobody can tell the
  // two from equal mails. The owner need not have heard of the end yet.
  async::Task<void> AwaitEnd(std::size_t n, std::shared_ptr<net::Connection> client) {
    while (doors_[n].clients.contains(client)) co_await async::Sleep(std::chrono::microseconds(50));
  }

  // ---- Faults ----
  // The conversation that one node has begun with another.
  cluster::member::Pipe* Link(std::size_t from, std::size_t to) { return cluster_.node(from).links.at(to); }
  // Its mails go to the other owners, or come back.
  void ToggleOwner(std::size_t n) { cluster_.node(n).may_own = !cluster_.node(n).may_own; }
  void MoveCoordinator(std::size_t to) { cluster_.MakeCoordinator(coordinator_ = to); }
  // The node is cut off and sends its clients away. It comes back when the others have taken over its mails.
  async::Task<void> Crash(std::size_t n) {
    gateway::Leaders& leaders = cluster_.node(n).router.leaders();
    doors_[n].is_down = true;
    leaders.SetServes(false);
    co_await FallSilent(n);
    cluster_.Isolate(n);
    for (const auto& client : doors_[n].clients) client->Close();
    if (n == coordinator_) MoveCoordinator((n + 1) % kNodes);
    while (!cluster_.HaveOwners()) co_await async::Sleep(std::chrono::milliseconds(1));
    leaders.SetServes(true);
    cluster_.node(n).is_isolated = false;
    while (!cluster_.HaveOwners()) co_await async::Sleep(std::chrono::milliseconds(1));
    doors_[n].is_down = false;
  }

 private:
  struct Door {
    smtp::Services services;
    std::set<std::shared_ptr<net::Connection>> clients;
    bool is_down = false;
  };

  // Until the writes that the node has begun are over. In a real cluster an owner's load waits for those at their
  // leader, or for an election, but here each node leads all partitions of the one log.
  async::Task<void> FallSilent(std::size_t n) {
    for (std::size_t other = 0; other < kNodes; ++other) {
      if (other != n) Link(n, other)->is_held.at(1) = true;
    }
    CHECK((co_await cluster_.node((n + 1) % kNodes).mail.SettledOpenAnswers()).has_value());
  }

  async::Task<void> Serve(Door* door, std::unique_ptr<net::Connection> server,
                          std::shared_ptr<net::Connection> client) {
    smtp::Session session(std::move(server), &bed().settings(), &door->services);
    co_await session.Run();
    door->clients.erase(client);
  }

  front::TestCluster cluster_;
  std::array<Door, kNodes> doors_;
  std::size_t coordinator_ = front::TestCluster::kHome;
  async::TaskGroup sessions_{cluster_.bed().node().executor(), "sessions"};
};

}  // namespace sim
