// BackupDevice: a run of a backup as the device that it was taken of, so that whatever reads volumes reads backups.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "async/asio.h"
#include "async/worker_pool.h"
#include "mffs/device/block_device.h"
#include "salvage/segments/backup_folder.h"

namespace salvage {

// What the backup has not reads as zeroes, as space that was never used.
//
// Thread: one shard, that of the executor; a worker reads the files. Writes and flushes end with kReadOnly.
// Destroyed with nothing in flight.
class BackupDevice final : public mffs::BlockDevice {
 public:
  BackupDevice(async::Executor executor, BackupFolder folder, BackupRun run);

  std::uint64_t size_bytes() const override { return geometry().end; }
  const std::string& name() const override { return name_; }
  void Write(std::uint64_t offset, base::ByteSpan data, mffs::Sync sync, mffs::IoDone done) override;
  void Read(std::uint64_t offset, base::MutableByteSpan into, mffs::IoDone done) override;
  void Flush(mffs::IoDone done) override;
  void Submit() override {}
  void RegisterBuffers(base::MutableByteSpan) override {}

  const BackupRun& run() const { return run_; }
  bool LacksOwnCheckpoint() const { return folder_.LacksOwnCheckpoint(run_); }
  const mffs::Geometry& geometry() const { return run_.volume.superblock.geometry; }

 private:
  void Refuse(mffs::IoDone done);
  base::Result<> ReadRange(std::uint64_t offset, base::MutableByteSpan into);
  base::Result<> ReadSegment(const CopiedSegment& segment, std::uint64_t offset, base::MutableByteSpan into);

  async::Executor executor_;
  BackupFolder folder_;  // The worker reads from it.
  BackupRun run_;
  std::string name_;
  std::map<std::uint32_t, CopiedSegment> segments_;
  async::WorkerPool worker_{{.name = "backup"}};  // Last: it is gone before what its thread uses.
};

// The newest run of a backup, or the one of that name. Errors: those of BackupFolder; kNotFound names the runs that
// there are.
base::Result<std::unique_ptr<BackupDevice>> OpenBackup(async::Executor executor, const std::string& path,
                                                       const std::string& run = {});

}  // namespace salvage
