// BackupImage: the newest run in a backup folder, for the tools that read volumes. docs/reference/storage.md
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "app/cli/invocation.h"
#include "app/mffs/image.h"
#include "backup/restore/run_damage.h"
#include "backup/run.h"
#include "backup/run_list.h"
#include "backup/target/target.h"
#include "base/result.h"
#include "mffs/finding.h"
#include "node/scratch_folder.h"
#include "salvage/check.h"

namespace app {

// Thread: one; calls block. Borrows the invocation.
class BackupImage {
 public:
  // `path` is a backup folder, or FOLDER/nodes/NUMBER. Null: it is neither, or its newest run has the segment format.
  static base::Result<std::unique_ptr<BackupImage>> Open(const Invocation& invocation, const std::string& path);

  // Reads all of the repository. Damage that has cost this run nothing is a warning.
  base::Result<salvage::MailCheck> Check(bool is_quiet, mffs::Findings* findings);

  // Restores the run into a temporary volume that lives as long as this object, and returns its path. Damaged messages
  // have gaps in it.
  base::Result<std::string> Unpack(mffs::Findings* findings);

 private:
  explicit BackupImage(const Invocation* invocation) : invocation_(invocation) {}

  const Invocation* const invocation_;
  std::unique_ptr<backup::Target> target_;
  std::optional<backup::RunList> list_;
  const backup::ListedRun* run_ = nullptr;
  backup::Manifest manifest_;
  std::optional<node::ScratchFolder> scratch_;
};

// Like WithImage, and also for a backup in a repository, whose damage goes to `findings`.
template <class T, class F>
base::Result<T> WithImageOrRun(const Invocation& invocation, std::string path, mffs::Findings* findings, F make) {
  ASSIGN_OR_RETURN(const std::unique_ptr<BackupImage> image, BackupImage::Open(invocation, path));
  if (image != nullptr) {
    ASSIGN_OR_RETURN(path, image->Unpack(findings));
  }
  return WithImage<T>(path, std::move(make));
}

}  // namespace app
