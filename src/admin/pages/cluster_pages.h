// ClusterPages: the cluster in a browser: /cluster, and what it asks for. docs/reference/cluster.md, "Status".
#pragma once

#include <cstdint>
#include <string>
#include <utility>

#include "admin/cluster/cluster_commands.h"
#include "admin/pages/queue_pages.h"
#include "async/asio.h"
#include "base/clock.h"
#include "net/http/router.h"

namespace admin {

// The page works without its script, which fetches it anew each second. Who may see the queue may see it.
//
// Thread: the node's shard, to which its handlers hop. It borrows commands, queue pages and clock, and outlives the
// requests on its routes.
class ClusterPages {
 public:
  ClusterPages(ClusterCommands* commands, const QueuePages* queue, const base::Clock* clock, std::string hostname)
      : commands_(commands), queue_(queue), clock_(clock), hostname_(std::move(hostname)) {}

  void AddTo(net::http::Router* router);

 private:
  async::Task<net::http::Response> Show();

  ClusterCommands* commands_;
  const QueuePages* queue_;
  const base::Clock* clock_;
  const std::string hostname_;
  std::uint32_t answers_ = 0;  // That are being made.
};

}  // namespace admin
