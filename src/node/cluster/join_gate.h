// JoinGate: keeps an empty node from rejecting the mail and logins of a site whose data it lacks.
// docs/design/cluster.md, "Replacing a node"
#pragma once

#include <atomic>
#include <functional>
#include <string>

#include "async/asio.h"
#include "async/task_group.h"
#include "base/result.h"

namespace node {

// The gate is closed while the node has `cluster.listen`, is in no cluster and has no account. Such a node may have
// lost its disk while the DNS still names it. It would bounce all mail, and mail that it accepted would keep it from
// joining.
//
// It is also closed on a standalone node from the creation of its volume until its first account, because a disk that
// is not mounted looks like a new site. That node accepts commands, and defers only the recipients that it would
// reject. The account of `[first_account]` does not open it, because that is created on every new volume.
//
// Thread: the node's shard, unless a call says otherwise. Stop() before destruction.
class JoinGate {
 public:
  struct World {
    async::Executor executor;
    // It has `cluster.listen` and is in no cluster. Once false, it stays so.
    std::function<bool()> may_join;
    std::function<async::Task<base::Result<bool>>()> has_account;
    // Of a standalone node with a new volume: the file that says so. Otherwise empty.
    std::string new_volume_mark;
    bool has_first_account = false;
  };

  explicit JoinGate(World world);

  void Start() { tasks_.Spawn(Watch()); }
  async::Task<void> Stop() { return tasks_.Stop(); }

  // From any thread, without I/O. False: the gate is open. True: it was closed up to a second ago.
  bool MayBeClosed() const { return was_closed_.load(std::memory_order_relaxed); }
  // From any thread. Sees an account as soon as it has been created.
  async::Task<bool> IsClosed();
  // For a health check, which cannot wait for the index.
  bool WasClosed() const { return MayBeClosed() && Applies(); }
  // IsClosed(), on a node that is meant for a cluster.
  async::Task<bool> AwaitsJoin();

  // From any thread. The reason for which the gate is or was closed.
  bool is_for_new_volume() const { return !world_.new_volume_mark.empty(); }
  // From any thread. Whether the node takes logins and is ready even while the gate is closed.
  bool serves_first_account() const { return is_for_new_volume() && world_.has_first_account; }
  std::string Why() const;

 private:
  // Once false, it stays so.
  bool Applies() const { return is_for_new_volume() ? MayBeClosed() : world_.may_join(); }
  async::Task<void> Watch();
  async::Task<bool> Refresh();

  const World world_;
  std::atomic<bool> was_closed_;
  async::TaskGroup tasks_;
};

}  // namespace node
