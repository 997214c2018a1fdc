// QueueRunner: lets this node deliver the mail of the nodes' queues that it leads.
// docs/design/cluster.md, "Node queues"
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <vector>

#include "async/asio.h"
#include "base/clock.h"
#include "cluster/member/copies.h"
#include "cluster/member/member.h"
#include "deliver/remote/next_hop_table.h"
#include "gateway/leaders.h"
#include "gateway/router.h"
#include "queue/mail_queue.h"
#include "service/service.h"

namespace deliver {
class Forwarding;
class KeyRing;
}  // namespace deliver

namespace node {

class Quarantine;
class SharedConfig;

// No mail leaves before the node has what the site's mail needs: its configuration, signing keys, and the secret for
// forwarded senders. The node that serves changes those; the others read them anew each second.
//
// Thread: the node's shard. Borrows the parts of its World.
class QueueRunner final : public service::Service {
 public:
  // These parts hold the site's values in memory.
  struct SiteValues {
    SharedConfig* config = nullptr;
    deliver::KeyRing* signing_keys = nullptr;
    deliver::Forwarding* forwarding = nullptr;
    Quarantine* held_mail = nullptr;
  };
  struct World {
    const base::Clock* clock = nullptr;
    queue::MailQueue* queue = nullptr;
    gateway::Router* router = nullptr;
    const deliver::NextHopTable* next_hops = nullptr;
    // These functions are called only in a cluster, and reach parts that are made later than the runner.
    std::function<raft::NodeId()> own_node;
    std::function<const cluster::member::Member*()> member;  // Returns null until the node takes part.
    std::function<bool()> is_coordinator;
    std::function<bool()> is_taking_over;
    std::function<SiteValues()> site_values;
  };
  explicit QueueRunner(World world);

  std::vector<service::Job> Jobs() override;

  // For the cluster.
  cluster::member::NodeQueues Seam();
  bool RunsAny() const { return !to_run_.empty(); }
  std::vector<replog::PartitionId> Running() const;
  // How many nodes of the cluster have a queue of their own.
  std::uint32_t queue_count() const { return queue_count_; }

 private:
  void Follow(const std::vector<cluster::member::NodeQueues::Lead>& leads, bool is_in_step);
  bool IsOver(replog::PartitionId partition) const;
  async::Task<base::Result<service::NextRun>> RunQueues();
  async::Task<bool> ReadSiteValues();

  const World world_;
  std::set<replog::PartitionId> to_run_;
  std::uint32_t queue_count_ = 0;
  bool has_queues_ = false;  // The cluster.
  bool is_in_step_ = false;  // This node's copy of the site's values. Another one may be half loaded.
  bool is_ready_ = false;
  std::uint32_t tries_ = 0;  // To become so.
  // Couriers wait for the leaders of mailboxes, as clients do.
  std::optional<gateway::Leaders::Readers> couriers_;
  service::Trigger news_;
};

}  // namespace node
