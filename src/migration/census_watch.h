// CensusWatch: keeps the metrics of the site's migrations current, and words the warning of `posthorn status`.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "accounts/site.h"
#include "async/asio.h"
#include "base/metrics.h"
#include "base/result.h"

namespace migration {

// Every node has one, and counts the whole site. Thread: the engine's. Borrows the site and the registry.
class CensusWatch {
 public:
  CensusWatch(const accounts::Site* site, base::MetricsRegistry* metrics);

  // Counts again if the site table has changed.
  async::Task<base::Result<>> Update(bool has_server);
  // A sentence if the last count has found a migration that is stuck, and else an empty text.
  const std::string& warning() const { return warning_; }

 private:
  const accounts::Site* site_;
  std::vector<base::Gauge*> accounts_by_state_;
  base::Gauge* stuck_;
  base::Gauge* missing_mails_;
  std::optional<std::pair<std::uint64_t, bool>> counted_;  // The revision and `has_server` that `warning_` describes.
  std::string warning_;
};

}  // namespace migration
