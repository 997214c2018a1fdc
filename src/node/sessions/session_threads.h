// SessionThreads: the shards that sessions run on, so that protocols, TLS and parsers take all cores. The engine
// (volume, log, queue, store) keeps the node's. docs/design/mail-flow.md, "Threads"
#pragma once

#include <chrono>
#include <cstddef>
#include <memory>
#include <optional>
#include <vector>

#include "async/shard.h"
#include "base/random.h"
#include "node/config/config.h"
#include "node/sessions/session_world.h"

namespace node {

// How many the configuration wants; 0: sessions run on the node's shard. "auto" leaves one core to the engine, and
// makes none where there are two at most.
std::size_t SessionThreadsOf(const NodeConfig& config, unsigned cores);

// Life: construct, Start(), Stop() when the last session has ended.
//
// Thread: the node's shard, but for Here(). Borrows the node's own world.
class SessionThreads {
 public:
  // `longest_step`: see Shard::WatchSteps.
  SessionThreads(std::size_t count, const SessionWorld* own, std::chrono::milliseconds longest_step = {});

  std::vector<async::Executor> executors() const;
  std::size_t size() const { return threads_.size(); }

  // Before Start(): whom the sessions of a thread ask, in place of the node's own judge. By its place in executors().
  void SetJudge(std::size_t thread, filter::Judge* judge) { threads_.at(thread)->judge = judge; }
  // Copies the node's world and begins to run.
  void Start();
  // After a reload: returns when it is in force for all sessions.
  async::Task<void> Update();
  void Stop();

  // Of the thread that asks, for the sessions there. Stays where it is.
  const SessionWorld& Here() const {
    for (const auto& thread : threads_) {
      if (thread->shard.IsCurrent()) return thread->world;
    }
    return *own_;
  }

 private:
  struct Thread {
    Thread(std::size_t number, std::uint64_t seed);
    void Take(const SessionWorld& own);

    async::Shard shard;
    base::Random random;
    std::optional<smtp::MailBatcher> batcher;
    filter::Judge* judge = nullptr;
    SessionWorld world;
  };
  static async::Task<void> Give(Thread* thread, SessionWorld own);

  const SessionWorld* own_;
  std::vector<std::unique_ptr<Thread>> threads_;
};

}  // namespace node
