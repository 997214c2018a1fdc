// SiteBackup: takes one run of the whole site. docs/design/backup.md, "A run"
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "admin/control/control_client.h"
#include "app/backup/node_collector.h"
#include "app/cli/progress_bar.h"
#include "backup/cut/cut_source.h"
#include "backup/repository/key.h"
#include "backup/repository/repository.h"
#include "backup/repository/run_writer.h"
#include "backup/run.h"
#include "backup/run_list.h"
#include "backup/take/site_copier.h"
#include "base/clock.h"
#include "base/result.h"

namespace app {

struct SiteBackupReport {
  backup::StoredRun run{};
  backup::Manifest manifest{};
  backup::RunWriterReport written{};
  std::uint64_t bytes_read = 0;        // Of the messages that had to be read from the site.
  std::vector<std::uint32_t> nodes{};  // Those of a cluster that are in the run.
  std::vector<std::string> files_missing{};
  std::vector<std::string> faults{};  // A sentence for each thing that the run lacks.

  std::string rivals{};  // A sentence, if another server backs up the same site.

  // Of the run by itself, before its metadata is compressed.
  std::uint64_t bytes() const;
};

// Thread: one; Take() blocks. Borrows all of World.
class SiteBackup {
 public:
  struct World {
    admin::ControlClient* node = nullptr;
    backup::CutSource* cut = nullptr;
    backup::Repository* repository = nullptr;
    std::optional<backup::Key> key{};  // Of the repository.
    const base::Clock* clock = nullptr;
    ProgressBar* bar = nullptr;
  };

  explicit SiteBackup(World world) : world_(std::move(world)) {}

  // `runs` are those that the target has, with the node as their owner.
  // Errors: those of the node and of the repository. The target then has no new run.
  base::Result<SiteBackupReport> Take(const backup::RunList& runs, std::uint32_t verify_percent);

 private:
  backup::ProgressFunction ProgressOf(const char* step, ProgressUnit unit) const;
  base::Result<> ReadPreviousRun(const backup::RunList& runs);
  void AddDescent(const backup::RunList& runs, backup::ServerIdentity server);
  void DescribeSite(backup::CopiedSite site);
  base::Result<> AddNodes(const backup::Cut& cut);
  base::Result<> AddNode(NodeCollector* collector, const backup::CutNode& node);
  base::Result<> Commit();
  void NameDamagedMail();

  World world_;
  std::unique_ptr<backup::RunWriter> writer_;
  std::optional<backup::Manifest> previous_;
  backup::RunHeader header_;
  SiteBackupReport report_;
  bool has_collections_ = false;
};

}  // namespace app
