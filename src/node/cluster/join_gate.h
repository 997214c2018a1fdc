// JoinGate: keeps an empty node that is meant for a cluster from acting as a server of its own.
// docs/design/cluster.md, "Replacing a node"
#pragma once

#include <atomic>
#include <functional>
#include <string_view>

#include "async/asio.h"
#include "async/task_group.h"
#include "base/result.h"

namespace node {

inline constexpr std::string_view kAwaitsJoin =
    "this node has no account and is in no cluster, so it defers all mail and logins: run `posthorn cluster join`, or "
    "`posthorn cluster init` on the first node of a new cluster";

// The gate is closed while the node has `cluster.listen`, is in no cluster and has no account. Such a node may have
// lost its disk while the DNS still names it. It would bounce all mail, and mail that it accepted would keep it from
// joining.
//
// Thread: the node's shard, unless a call says otherwise. Stop() before destruction.
class JoinGate {
 public:
  struct World {
    async::Executor executor;
    // It has `cluster.listen` and is in no cluster. Once false, it stays so.
    std::function<bool()> may_join;
    std::function<async::Task<base::Result<bool>>()> has_account;
  };

  explicit JoinGate(World world);

  void Start() { tasks_.Spawn(Watch()); }
  async::Task<void> Stop() { return tasks_.Stop(); }

  // From any thread, without I/O. False: the gate is open. True: it was closed up to a second ago.
  bool MayBeClosed() const { return was_closed_.load(std::memory_order_relaxed); }
  // From any thread. Sees an account as soon as it has been created.
  async::Task<bool> IsClosed();
  // For a health check, which cannot wait for the index.
  bool WasClosed() const { return MayBeClosed() && world_.may_join(); }

 private:
  async::Task<void> Watch();
  async::Task<bool> Refresh();

  const World world_;
  std::atomic<bool> was_closed_;
  async::TaskGroup tasks_;
};

}  // namespace node
