// JoinGate: keeps an empty node from rejecting the mail and logins of a site whose data it lacks.
// docs/design/cluster.md, "Replacing a node"
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "async/asio.h"
#include "base/guarded.h"
#include "base/result.h"
#include "service/finding.h"
#include "service/service.h"

namespace node {

// A node that has lost its disk, or whose disk is not mounted, looks like a new one while the DNS still names it. It
// would bounce valid mail. The gate is closed until something shows that the node is really new.
//
// Thread: the node's shard, unless a call says otherwise.
class JoinGate final : public service::Service {
 public:
  enum class Reason : std::uint8_t {
    // It has `cluster.listen`, no cluster and no account. It defers all mail, which would keep it from joining.
    kNotInCluster,
    // A standalone node with a new volume. It defers logins, and the recipients that it would reject.
    kNoAccount,
    // The same, but it can serve somebody without stored accounts, so it takes logins and is ready.
    kUnconfirmedSite,
  };
  struct World {
    async::Executor executor;
    Reason reason = Reason::kNotInCluster;
    // For kNotInCluster: it has `cluster.listen` and is in no cluster. Once false, it stays so.
    std::function<bool()> may_join;
    // Whether the gate may open.
    std::function<async::Task<base::Result<bool>>()> is_confirmed;
    // Tells the cluster what `is_confirmed` has found. It may wait for a quorum, and may be empty.
    std::function<async::Task<base::Result<>>()> share{};
    // Tells the operator what is deferred, and how to end that.
    std::string why;
  };

  explicit JoinGate(World world);

  std::vector<service::Job> Jobs() override;
  void AddFindings(service::Findings* findings) const override;

  // From any thread, without I/O. False: the gate is open. True: it was closed up to a second ago.
  bool MayBeClosed() const { return was_closed_.load(std::memory_order_relaxed); }
  // From any thread. Sees an account as soon as it has been created.
  async::Task<bool> IsClosed();
  // For a health check, which cannot wait for the index.
  bool WasClosed() const { return MayBeClosed() && Applies(); }
  // IsClosed(), on a node that is meant for a cluster.
  async::Task<bool> AwaitsJoin();

  // From any thread. Why the gate is or was closed.
  Reason reason() const { return reason_.load(); }
  std::string why() const;
  // For `is_confirmed`, when it finds that the gate stays closed for another reason.
  void Change(Reason reason, std::string why);

 private:
  // Once false, it stays so.
  bool Applies() const { return reason() == Reason::kNotInCluster ? may_join_() : MayBeClosed(); }
  async::Task<base::Result<service::NextRun>> RefreshAndShare();
  async::Task<bool> Refresh();

  const async::Executor executor_;
  const std::function<bool()> may_join_;
  const std::function<async::Task<base::Result<bool>>()> is_confirmed_;
  const std::function<async::Task<base::Result<>>()> share_;
  std::atomic<Reason> reason_;
  mutable base::Guarded<std::string> why_;
  std::atomic<bool> was_closed_;
  bool is_logged_ = false;  // The log has said that the gate is closed.
};

}  // namespace node
