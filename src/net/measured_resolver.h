// MeasuredResolver: counts and times what another resolver is asked.
#pragma once

#include <memory>
#include <utility>

#include "base/clock.h"
#include "base/guarded.h"
#include "base/metrics.h"
#include "net/resolver.h"

namespace net {

struct ResolverMetrics {
  base::Counter* answered;  // Also by "there is none".
  base::Counter* failed;    // Timeouts, SERVFAIL, too many at once.
  base::Histogram* seconds;
};

// As the resolver that it owns. A question that was cancelled is not counted. Borrows the clock and the metrics.
// Thread: as the resolver's.
class MeasuredResolver final : public Resolver {
 public:
  MeasuredResolver(std::unique_ptr<Resolver> inner, const base::Clock* clock, ResolverMetrics metrics)
      : inner_(std::move(inner)), clock_(clock), metrics_(metrics) {}

  async::Task<base::Result<DnsAnswer>> LookUp(std::string name, DnsType type) override;
  // For questions from now on; those that were asked before end with the old one.
  void Replace(std::shared_ptr<Resolver> inner) {
    inner_.With([&inner](std::shared_ptr<Resolver>& own) { own.swap(inner); });
  }

 private:
  base::Guarded<std::shared_ptr<Resolver>> inner_;  // Owners: this, and the questions that it was asked.
  const base::Clock* clock_;
  ResolverMetrics metrics_;
};

}  // namespace net
