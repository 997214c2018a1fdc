// ClockWatch: keeps the node's CheckedClock across restarts, and reports jumps and skew. docs/design/clock.md
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "async/asio.h"
#include "async/worker_pool.h"
#include "base/checked_clock.h"
#include "base/metrics.h"
#include "service/finding.h"
#include "service/service.h"

namespace cluster::member {
class Member;
}

namespace node {

// A file that cannot be read or written is logged, and only delays expiry.
//
// Thread: the engine's. Made before anything that expires, because it reads the file. Borrows what the world names.
class ClockWatch final : public service::Service {
 public:
  struct World {
    base::CheckedClock* clock = nullptr;
    async::WorkerPool* worker = nullptr;
    base::MetricsRegistry* metrics = nullptr;
    std::string path;
    std::function<const cluster::member::Member*()> member;  // Returns null without a cluster.
  };

  explicit ClockWatch(World world);

  // Returns when the file has this start.
  async::Task<void> NoteStart();

  std::vector<service::Job> Jobs() override;
  void AddFindings(service::Findings* findings) const override;
  async::Task<void> Stop() override;

 private:
  std::uint64_t CountNews();
  async::Task<base::Result<service::NextRun>> SaveAndLogJump();
  void LogFailure(const base::Error& error) const;

  const World world_;
  bool is_started_ = false;
  bool has_saved_start_ = false;
  std::uint64_t news_ = 0;
  std::optional<base::CheckedClock::Jump> logged_;
};

}  // namespace node
