// Site: a node that serves and two fronts, with sessions of SMTP at each, and the faults that may come over them.
#pragma once

#include <array>
#include <chrono>
#include <cstddef>
#include <memory>
#include <set>
#include <utility>

#include "async/deadline.h"
#include "front/testing.h"

namespace sim {

// The three share one store and one queue: what copies them is `copies_test`'s affair.
class Site {
 public:
  static constexpr std::size_t kNodes = 3;
  static constexpr std::size_t kHome = front::TestCluster::kHome;

  Site() {
    for (std::size_t n = 0; n < kNodes; ++n) {
      cluster_.Follow(n);
      smtp::Services& services = doors_[n].services = bed().services();
      services.mail = &cluster_.node(n).mail;
      if (n != kHome) services.far_answers = [this, n] { return cluster_.front(n).answers(); };
      cluster_.node(n).on_sessions_ended = [this, n] { HangUp(n); };
    }
  }
  ~Site() { cluster_.Run(sessions_.Stop()); }

  smtp::TestBed& bed() { return cluster_.bed(); }
  bool TakesClients(std::size_t n) { return cluster_.serves && (n == kHome || cluster_.front(n).takes_clients()); }
  // Until no session is left, and the node that serves has heard all that the fronts have to say.
  bool AwaitCalm() {
    const auto is_calm = [this](std::size_t n) { return TakesClients(n) && pipe(n).unread[1].empty(); };
    return cluster_.Until([&] { return sessions_.size() == 0 && is_calm(1) && is_calm(2); });
  }

  std::shared_ptr<net::Connection> Connect(std::size_t n) {
    auto [server, client] = net::MemoryConnection::MakePair(bed().node().executor(), &bed().sweep());
    std::shared_ptr<net::Connection> shared = std::move(client);
    sessions_.Spawn(Serve(&doors_[n], std::move(server), shared));
    return shared;
  }

  // Until the node that serves knows of the mails that have come to that one. A client that sends one again sooner
  // overtakes it, and nobody can tell the two from equal mails.
  async::Task<void> AwaitHeard(std::size_t n) {
    constexpr int kTurnsOfAWord = 20;
    for (int turns = 0; turns < kTurnsOfAWord; ++turns) {
      if (n != kHome && pipe(n).is_held[1] && !pipe(n).is_closed) turns = 0;
      co_await asio::post(bed().node().executor(), async::use_task);
    }
  }

  // ---- Faults ----
  // What goes to one side of a front's conversation waits, or goes on.
  void Hold(std::size_t front, std::size_t side, bool holds) {
    pipe(front).is_held[side] = holds;
    pipe(front).changed.NotifyAll();
  }
  void Break(std::size_t front) { pipe(front).Break(); }
  // Another node comes to serve, and knows only what the log has. As node::EndAllSessions() and TakeOver() do it.
  async::Task<void> MoveService(bool is_planned) {
    gateway::Leaders& leaders = cluster_.node(kHome).router.leaders();
    cluster_.serves = false;
    leaders.SetServes(false);
    HangUp(kHome);
    if (is_planned) co_await cluster_.home().Dismiss(std::chrono::seconds(60));
    for (const std::size_t n : {1U, 2U}) Break(n);
    while (sessions_.size() > 0 || cluster_.home().fronts() > 0) co_await async::Sleep(std::chrono::milliseconds(1));
    leaders.SetServes(true);
    if (is_planned) co_await cluster_.answers().Flush(std::chrono::seconds(60));
    CHECK((co_await cluster_.answers().Load()).has_value());
    cluster_.serves = true;
  }

 private:
  struct Door {
    smtp::Services services;
    std::set<std::shared_ptr<net::Connection>> clients;
  };

  cluster::member::Pipe& pipe(std::size_t front) { return *cluster_.node(front).pipe; }
  // What a client has read by then it has, and no more.
  void HangUp(std::size_t n) {
    for (const auto& client : doors_[n].clients) client->Close();
  }
  async::Task<void> Serve(Door* door, std::unique_ptr<net::Connection> server,
                          std::shared_ptr<net::Connection> client) {
    door->clients.insert(client);
    smtp::Session session(std::move(server), &bed().settings(), &door->services);
    co_await session.Run();
    door->clients.erase(client);
  }

  front::TestCluster cluster_;
  std::array<Door, kNodes> doors_;
  async::TaskGroup sessions_{cluster_.bed().node().executor(), "sessions"};
};

}  // namespace sim
