// RestoredFiles: brings a node's files back from a run. docs/design/backup.md, "A node's files and history"
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "backup/repository/repository.h"
#include "backup/restore/run_damage.h"
#include "backup/saved_node.h"
#include "base/result.h"
#include "node/config/config.h"

namespace app {

// A path in the backup never decides where a file goes. The configuration goes where the command looks for it, and the
// other files where the configuration in force names them. None of these is overwritten, and none is executable.
//
// Thread: that of the repository; calls block. Borrows all that it is given.
class RestoredFiles {
 public:
  RestoredFiles(backup::Repository* repository, const backup::SavedNode* node, backup::RunDamage* damage)
      : repository_(repository), node_(node), damage_(damage) {}

  // The configuration and the files that it names, as far as they are missing.
  base::Result<> RestoreConfiguration(const std::string& config_path);
  // After that, for a node that leaves its cluster: a configuration that came from the backup gets the values that the
  // cluster shared. Returns the keys in which one that was here already differs from those.
  base::Result<std::vector<std::string>> AdoptSharedKeys(const std::string& config_path);

  // The files of the data folder are read before the volume is built, and written when it is in place.
  base::Result<> ReadDataFiles();
  base::Result<> RestoreDataFiles(const node::NodeConfig& config);

  const std::vector<std::string>& written() const { return written_; }
  // A sentence for each file of the backup that is not in place afterwards, and is not damaged.
  std::vector<std::string> DescribeSkipped() const;

 private:
  struct DataFile {
    std::string_view name;
    bool replaces_existing = false;
    bool is_rewritten = false;
    std::string bytes;
  };

  base::Result<> RestoreNamedFiles(const node::NodeConfig& config);
  // `file` may be null.
  base::Result<> RestoreIfMissing(const backup::SavedFile* file, const std::string& path);
  // Nothing: it is damaged, which has been noted.
  base::Result<std::optional<std::string>> Read(const backup::SavedFile& file);
  base::Result<> Write(const std::string& path, std::string_view bytes, std::uint32_t mode);

  backup::Repository* const repository_;
  const backup::SavedNode* const node_;
  backup::RunDamage* const damage_;
  std::vector<DataFile> data_files_;
  std::vector<std::string> written_;
  std::set<const backup::SavedFile*> placed_;  // Those for which the configuration has a path.
  std::set<std::string> differing_;            // The paths at which another file was left alone.
};

}  // namespace app
