#include "node/backup/set_aside_volumes.h"

#include <filesystem>
#include <set>
#include <system_error>

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace node {

std::optional<std::string> DescribeSetAsideVolumes(const std::string& volume_path) {
  namespace fs = std::filesystem;
  std::error_code failed;
  const fs::path volume = fs::absolute(volume_path, failed);
  std::set<std::string> found;
  for (fs::directory_iterator at(volume.parent_path(), failed), end; !failed && at != end; at.increment(failed)) {
    const std::string path = at->path().string();
    if (!path.starts_with(volume.string())) continue;
    const std::string_view rest = std::string_view(path).substr(volume.string().size());
    if (rest.starts_with(kSetAsideInfix) || rest == kRestoringSuffix) found.insert(path);
  }
  if (found.empty()) return std::nullopt;
  return fmt::format(
      "a restore has left a copy of the mail in {}, and no erasure ends while that is there; save what you need with "
      "`posthorn mffs rescue`, and delete it",
      fmt::join(found, ", "));
}

}  // namespace node
