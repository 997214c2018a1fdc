// ListMonitor: tests the DNS lists of a node again and again, whether mail comes or not.
#pragma once

#include <chrono>

#include "async/asio.h"
#include "async/notifier.h"
#include "async/task_group.h"
#include "base/metrics.h"
#include "filter/dnsbl/list_set.h"
#include "net/resolver.h"

namespace filter::dnsbl {

struct MonitorIntervals {
  std::chrono::milliseconds usual = std::chrono::minutes(5);
  std::chrono::milliseconds after_no_answer = std::chrono::seconds(30);
};

// Thread: one shard. Start() once, then await Stop() before destruction.
class ListMonitor {
 public:
  explicit ListMonitor(async::Executor executor, MonitorIntervals intervals = {})
      : intervals_(intervals), replaced_(executor), testing_(executor, "DNS lists") {}

  // The registry is rendered on this shard, and no more once the monitor is gone.
  void AddMetrics(base::MetricsRegistry* registry) const;
  // `resolver` is borrowed.
  void Start(net::Resolver* resolver) { testing_.Spawn(TestLoop(resolver)); }
  async::Task<void> Stop() { return testing_.Stop(); }

  // All lists in use: the configured ones, and those of the accepted offers.
  const Lists& lists() const { return lists_; }
  const Lists& configured() const { return configured_; }
  const AcceptedOffers& accepted() const { return accepted_; }
  // The lists are tested at once.
  void SetLists(Lists configured, AcceptedOffers accepted);

 private:
  async::Task<void> TestLoop(net::Resolver* resolver);

  const MonitorIntervals intervals_;
  Lists configured_;
  AcceptedOffers accepted_;
  Lists lists_;
  async::Notifier replaced_;
  async::TaskGroup testing_;
};

}  // namespace filter::dnsbl
