// VolumeGrowth: makes the volume of a running node larger, by command or by itself. docs/design/storage.md, "Growing"
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "admin/control/command_table.h"
#include "admin/operations/node.h"
#include "async/asio.h"
#include "async/task_lock.h"
#include "async/worker_pool.h"
#include "base/clock.h"
#include "base/metrics.h"
#include "node/storage/growth_plan.h"
#include "node/storage/volume_file.h"
#include "service/finding.h"
#include "service/service.h"

namespace node {

// A step makes the file longer and then has the volume take the new space. After a power cut between the two the volume
// has its old size, and the next step takes that space.
//
// Thread: the engine's. Borrows what the world names, and registers its metric.
class VolumeGrowth final : public service::Service {
 public:
  struct World {
    async::Executor executor;
    const base::Clock* clock = nullptr;
    mffs::Volume* volume = nullptr;
    mffs::BlockDevice* device = nullptr;
    OpenedVolumeFile* file = nullptr;
    async::WorkerPool* worker = nullptr;
    base::MetricsRegistry* metrics = nullptr;
  };

  VolumeGrowth(World world, std::uint64_t size_max);

  // Adds `volume.grow`.
  void AddTo(admin::CommandTable* table);
  // Of the file. 0: it grows only by command, as a block device always does.
  void SetSizeMax(std::uint64_t bytes);
  // Returns when Largest() is known.
  async::Task<void> InspectFile();

  std::vector<service::Job> Jobs() override;
  void AddFindings(service::Findings* findings) const override;

  // The volume as it would be after all the growth that it can do by itself.
  mffs::SpaceStatus Largest() const { return Plan().largest; }
  // Returns the step that lets the volume become larger than Largest(), as advice for an operator.
  std::string HowToEnlarge() const;

 private:
  admin::Answer GrowByCommand(admin::op::VolumeGrow request);
  GrowthPlan Plan() const;
  async::Task<base::Result<service::NextRun>> Tend();
  async::Task<base::Result<>> GrowIfDue();
  // Without a size the file or device is long enough already. The caller holds `lock_`.
  async::Task<base::Result<>> GrowTo(std::optional<std::uint64_t> file_bytes);
  void LogFailure(const base::Error& error) const;

  const World world_;
  std::uint64_t size_max_;
  std::optional<VolumeSpace> file_;  // As last seen. Nothing: it is no file, or it does not grow by itself.
  base::SteadyTime next_inspection_{};
  std::optional<std::string> trouble_;  // Why the volume has not grown although it should.
  async::TaskLock lock_;
  service::Trigger size_max_set_;
};

}  // namespace node
