// SpaceMeter: how much mail a node holds, what that takes on its volume, and when the volume will be full.
// docs/reference/storage.md
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include <boost/json/object.hpp>

#include "async/asio.h"
#include "async/worker_pool.h"
#include "base/clock.h"
#include "base/metrics.h"
#include "node/storage/mail_tally.h"
#include "node/storage/usage_trend.h"
#include "node/storage/volume_growth.h"
#include "queue/mail_queue.h"
#include "service/finding.h"
#include "service/service.h"

namespace node {

// The measured usage is saved every ten minutes and at the end. If its file is lost, only the forecast has to start
// again.
//
// Thread: the engine's. Borrows what the world names. Its constructor reads the file and registers the metrics.
class SpaceMeter final : public service::Service {
 public:
  struct World {
    async::Executor executor;
    const base::Clock* clock = nullptr;
    const mffs::Volume* volume = nullptr;
    const replog::Log* log = nullptr;
    store::MailStore* store = nullptr;
    const queue::MailQueue* queue = nullptr;
    const VolumeGrowth* growth = nullptr;
    async::WorkerPool* worker = nullptr;
    base::MetricsRegistry* metrics = nullptr;
    std::string path;
  };

  explicit SpaceMeter(World world);

  void Start() override;
  std::vector<service::Job> Jobs() override;
  void AddFindings(service::Findings* findings) const override;
  async::Task<void> Stop() override;

  // As admin::op::kSpace. It waits for a fraction of a second at most.
  async::Task<boost::json::object> Report();
  MailTally& tally() { return tally_; }

 private:
  // Each of these three returns the text of its finding, or nothing if the node does not have that finding.
  std::optional<std::string> WhyMailIsDeferred() const;
  std::optional<std::string> WhySpaceIsLow() const;
  std::optional<std::string> WhenVolumeIsFull() const;
  std::string HowToMakeRoom() const;

  void AddMetrics();
  std::uint64_t UsedBytes() const;
  std::uint64_t SavedBytes() const;
  std::uint64_t RoomBytes() const;
  std::optional<std::chrono::seconds> TimeUntilFull() const;

  void Measure();
  async::Task<base::Result<service::NextRun>> MeasureAndSave();
  void LogUnsaved(const base::Error& error) const;

  const World world_;
  MailTally tally_;
  UsageTrend trend_;
  std::optional<base::SteadyTime> measured_until_;  // Nothing: it has not been started.
};

}  // namespace node
