// The routes of the node's private HTTP port: metrics, health checks, the queue and the cluster.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "async/asio.h"
#include "base/metrics.h"
#include "net/http/router.h"

namespace admin {

class ClusterPages;
class QueuePages;

// All of them are used on `node_shard` only, and outlive the router.
struct HttpPages {
  async::Executor node_shard;
  const base::MetricsRegistry* metrics;
  // Gives nothing when the node accepts mail and serves mailboxes, and otherwise one line for each reason.
  std::function<std::optional<std::string>()> why_not_ready;
  QueuePages* queue = nullptr;      // Null: there are no such pages.
  ClusterPages* cluster = nullptr;  // Likewise.
};

// The router may be used on any thread.
net::http::Router RoutesOf(const HttpPages& pages);

}  // namespace admin
