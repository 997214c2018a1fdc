// Owner: what a node keeps for the sessions of all nodes: its share of the deduplication table, and the state of the
// accounts that it leads. docs/design/cluster.md, "Owners"
#pragma once

#include <cstdint>
#include <functional>
#include <list>
#include <memory>
#include <utility>
#include <vector>

#include "async/asio.h"
#include "async/notifier.h"
#include "async/task_group.h"
#include "cluster/member/peer_links.h"
#include "front/owners/far_mails.h"
#include "front/owners/owner_list.h"
#include "front/parts.h"
#include "front/talk.h"
#include "smtp/intake/open_answers.h"

namespace front {

// Thread: the engine's. Borrows all that the world names. Stop() before destruction.
class Owner {
 public:
  struct World {
    const Parts* parts = nullptr;
    smtp::OpenAnswers* answers = nullptr;
    OwnerList* list = nullptr;
    // A node has begun or ended a conversation with this one.
    std::function<void()> on_nodes_changed;
  };
  explicit Owner(World world);

  void Start() { loading_.Spawn(KeepLoading()); }
  async::Task<void> Stop();
  // A conversation that a node has begun. Returns when it is over.
  async::Task<void> Serve(std::shared_ptr<cluster::member::PeerSession> session);
  void NoteNewList();
  // Now and then, so that no question waits for ever.
  void TakeWaiting();

  // ---- For the coordinator ----
  // Those that have a conversation with this node, ascending.
  std::vector<std::uint32_t> Nodes() const;
  // To the other nodes that have not confirmed it.
  void Tell(const word::Owners& list);

 private:
  struct Served {
    Served(std::shared_ptr<Talk> by, const World& world)
        : talk(std::move(by)), mails(talk, world.answers, world.list) {}
    const std::shared_ptr<Talk> talk;
    FarMails mails;
    word::Synced synced;  // Node 0: it has not said yet who it is, or has gone.
  };

  async::Task<void> Listen(Served* served);
  async::Task<void> KeepLoading();
  async::Task<base::Result<>> Load();
  bool HaveAllSynced() const;

  const World world_;
  std::list<Served> served_;
  std::uint64_t round_ = 0;  // Of loading. What was read in an earlier one may lack mails.
  async::Notifier changed_;
  async::TaskGroup loading_;
};

}  // namespace front
