// Peers: a node's part in what the sessions of all nodes share without the coordinator. It joins the side that asks
// (FarAnswers, FarUsers) and the side that answers (Owner). docs/design/cluster.md, "Owners"
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <utility>
#include <vector>

#include "async/asio.h"
#include "async/task_group.h"
#include "base/result.h"
#include "cluster/member/passing.h"
#include "front/owners/far_answers.h"
#include "front/owners/far_users.h"
#include "front/owners/mesh.h"
#include "front/owners/owner.h"
#include "front/owners/owner_list.h"
#include "front/parts.h"
#include "gateway/leaders.h"
#include "service/service.h"
#include "smtp/intake/open_answers.h"

namespace front {

// Thread: the engine's, but where said. Stop() before destruction: when no session is left, and while their threads
// run.
class Peers final : public service::Service {
 public:
  struct World {
    Parts parts;
    smtp::OpenAnswers* answers = nullptr;  // Borrowed.
    // The other nodes with which a conversation can be opened now.
    std::function<std::vector<gateway::NodeNumber>()> other_nodes;
    std::function<async::Task<base::Result<cluster::member::Reached>>(gateway::NodeNumber node)> reach;
    // Whether it is to stay in the cluster, and all nodes reach it quickly. If none may, the coordinator owns all
    // mails.
    std::function<bool(std::uint32_t node)> may_own;
    std::function<void()> on_lost_link;
    std::chrono::milliseconds look_every{100};
  };
  explicit Peers(World world);

  void Start() override;
  async::Task<void> Stop() override;
  // A conversation that another node has begun. Returns when it is over.
  async::Task<void> Serve(std::shared_ptr<cluster::member::PeerSession> session) {
    return owner_.Serve(std::move(session));
  }
  // Returns when the owners know what has become of this node's mails, and this node has closed the answers that it
  // owns; or after a few seconds. Whoever loads them next takes each answer that is still open for lost.
  async::Task<void> Flush();

  // The coordinator's only part: it tells all nodes who the owners are.
  void BeginCoordinating();
  void EndCoordinating() { is_coordinating_ = false; }

  // On any thread. False: the node has not been in a cluster yet, and keeps all state itself.
  bool has_list() const { return has_list_.load(std::memory_order_relaxed); }
  FarAnswers* answers() { return &answers_; }
  // Whether the owners will wait for this node's word before they load.
  bool IsListed() const;
  FarUsers& users() { return users_; }
  const OwnerList& list() const { return list_; }

 private:
  std::vector<gateway::NodeNumber> NodesToReach() const;
  async::Task<base::Result<cluster::member::Reached>> Reach(gateway::NodeNumber node);
  std::shared_ptr<Talk> TalkToOwner(const smtp::MailMark::Digest& digest) const;
  void Greet(Talk* talk);
  void Take(const std::shared_ptr<Talk>& talk, const Talk::Heard& heard);
  async::Task<void> TellReceipt(std::shared_ptr<Talk> talk, std::uint64_t mail, std::uint64_t question);
  async::Task<void> Watch();
  void Publish();
  void Adopt(const word::Owners& next);

  const World world_;
  OwnerList list_;
  std::atomic<bool> has_list_{false};
  Mesh mesh_;
  FarAnswers answers_;
  FarUsers users_;
  Owner owner_;
  bool is_coordinating_ = false;
  word::Owners published_;
  async::TaskGroup tasks_;
};

}  // namespace front
