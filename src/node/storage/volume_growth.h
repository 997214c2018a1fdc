// VolumeGrowth: makes the volume of a running node larger, by command or by itself. docs/design/storage.md, "Growing"
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "admin/control/command_table.h"
#include "admin/operations/node.h"
#include "async/asio.h"
#include "async/notifier.h"
#include "async/task_group.h"
#include "async/task_lock.h"
#include "node/node.h"
#include "node/storage/growth_plan.h"

namespace node {

// A step makes the file longer and then has the volume take the new space. After a power cut between the two the volume
// has its old size, and the next step takes that space.
//
// Thread: the engine's. Made after the volume; it registers its metric. Await Stop() before the volume is closed.
class VolumeGrowth {
 public:
  explicit VolumeGrowth(Node::Parts* parts);

  // Adds `volume.grow`.
  void AddTo(admin::CommandTable* table);
  // Of the file. 0: it grows only by command, as a block device always does.
  void SetSizeMax(std::uint64_t bytes);
  // Returns when Largest() is known.
  async::Task<void> Start();
  async::Task<void> Stop() { return task_.Stop(); }

  // The volume as it would be after all the growth that it can do by itself.
  mffs::SpaceStatus Largest() const { return Plan().largest; }
  // For `status`: why it has not grown although it should. Nothing: there is no such trouble.
  const std::optional<std::string>& trouble() const { return trouble_; }
  // Returns the step that lets the volume become larger than Largest(), as advice for an operator.
  std::string HowToEnlarge() const;

 private:
  admin::Answer GrowByCommand(admin::op::VolumeGrow request);
  GrowthPlan Plan() const;
  async::Task<void> Run();
  async::Task<void> InspectFile();
  async::Task<base::Result<>> GrowIfDue();
  // Without a size the file or device is long enough already. The caller holds `lock_`.
  async::Task<base::Result<>> GrowTo(std::optional<std::uint64_t> file_bytes);
  void NoteOutcome(const base::Result<>& outcome);

  Node::Parts* parts_;
  std::uint64_t size_max_;
  std::optional<VolumeSpace> file_;  // As last seen. Nothing: it is no file, or it does not grow by itself.
  base::SteadyTime next_inspection_{};
  std::optional<std::string> trouble_;
  async::TaskLock lock_;
  async::Notifier size_max_set_;
  async::TaskGroup task_;
};

}  // namespace node
