// Mesh: the conversations that this node's sessions have with each node of the cluster, this one included.
#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <utility>
#include <vector>

#include "async/asio.h"
#include "async/task_group.h"
#include "base/result.h"
#include "cluster/member/passing.h"
#include "front/talk.h"
#include "gateway/leaders.h"

namespace front {

// Thread: the engine's. Stop() before destruction.
class Mesh {
 public:
  struct World {
    async::Executor executor;
    // With which there is to be a conversation; gateway::kThisNode among them. One that is open stays so.
    std::function<std::vector<gateway::NodeNumber>()> nodes;
    std::function<async::Task<base::Result<cluster::member::Reached>>(gateway::NodeNumber node)> reach;
    std::function<void(Talk* talk)> on_opened;
    std::function<void()> on_closed;
    std::function<void(const std::shared_ptr<Talk>& talk, const Talk::Heard& heard)> on_word;
    std::chrono::milliseconds retry_every{};
  };
  explicit Mesh(World world) : world_(std::move(world)), tasks_(world_.executor, "mesh") {}

  void Start() { tasks_.Spawn(KeepConnecting()); }
  async::Task<void> Stop();

  // Null: there is none now.
  std::shared_ptr<Talk> TalkTo(gateway::NodeNumber node) const;
  void SayToAll(const Word& word);
  // Returns when all nodes have heard what was said so far, or after `most`.
  async::Task<void> Flush(std::chrono::milliseconds most);

 private:
  async::Task<void> KeepConnecting();
  async::Task<void> Connect(gateway::NodeNumber node);

  const World world_;
  std::map<gateway::NodeNumber, std::shared_ptr<Talk>> talks_;  // Null while it is being opened.
  async::TaskGroup tasks_;
};

}  // namespace front
