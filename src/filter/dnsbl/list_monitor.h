// ListMonitor: tests the DNS lists of a node again and again, whether mail comes or not.
#pragma once

#include <chrono>
#include <functional>
#include <utility>
#include <vector>

#include "async/asio.h"
#include "base/metrics.h"
#include "filter/dnsbl/list_set.h"
#include "net/resolver.h"
#include "service/finding.h"
#include "service/service.h"

namespace filter::dnsbl {

struct MonitorIntervals {
  std::chrono::milliseconds usual = std::chrono::minutes(5);
  std::chrono::milliseconds after_no_answer = std::chrono::seconds(30);
};

// Thread: one shard.
class ListMonitor final : public service::Service {
 public:
  // `resolver` is first called by the job.
  explicit ListMonitor(std::function<net::Resolver*()> resolver, MonitorIntervals intervals = {})
      : resolver_(std::move(resolver)), intervals_(intervals) {}

  // The registry is rendered on this shard, and no more once the monitor is gone.
  void AddMetrics(base::MetricsRegistry* registry) const;
  std::vector<service::Job> Jobs() override;
  void AddFindings(service::Findings* findings) const override;

  // All lists in use: the configured ones, and those of the accepted offers.
  const Lists& lists() const { return lists_; }
  const Lists& configured() const { return configured_; }
  const AcceptedOffers& accepted() const { return accepted_; }
  // The lists are tested at once.
  void SetLists(Lists configured, AcceptedOffers accepted);

 private:
  async::Task<base::Result<service::NextRun>> TestAll();

  const std::function<net::Resolver*()> resolver_;
  const MonitorIntervals intervals_;
  Lists configured_;
  AcceptedOffers accepted_;
  Lists lists_;
  service::Trigger replaced_;
};

}  // namespace filter::dnsbl
