// The routes of the node's private HTTP port: metrics and health checks.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "async/asio.h"
#include "base/metrics.h"
#include "net/http/router.h"

namespace admin {

enum class ReadyFor : std::uint8_t {
  kAll,      // Accepting mail and serving mailboxes.
  kReading,  // Serving mailboxes.
};

// All of them are used on `node_shard` only, and outlive the router.
struct HttpPages {
  async::Executor node_shard;
  const base::MetricsRegistry* metrics;
  // Gives nothing when the node is ready, and otherwise one line for each reason.
  std::function<std::optional<std::string>(ReadyFor)> why_not_ready;
};

// The router may be used on any thread.
net::http::Router RoutesOf(const HttpPages& pages);

}  // namespace admin
