#include "node/backup/set_aside_volumes.h"

#include <filesystem>
#include <set>
#include <system_error>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "node/scratch_folder.h"

namespace node {
namespace {

namespace fs = std::filesystem;

// Adds the files whose path begins with `prefix`. For a symbolic link it adds the target, which has the mail.
void AddFilesBeginning(const std::string& prefix, std::set<std::string>* found) {
  std::error_code failed;
  const fs::path start = fs::absolute(prefix, failed);
  for (fs::directory_iterator at(start.parent_path(), failed), end; !failed && at != end; at.increment(failed)) {
    if (!at->path().filename().string().starts_with(start.filename().string())) continue;
    std::error_code unknown;
    const fs::path file = at->is_symlink(unknown) ? fs::canonical(at->path(), unknown) : at->path();
    if (unknown != std::errc::no_such_file_or_directory) found->insert((unknown ? at->path() : file).string());
  }
}

}  // namespace

std::optional<std::string> DescribeSetAsideVolumes(const NodeConfig& config) {
  std::set<std::string> copies;
  AddFilesBeginning(config.VolumePath() + std::string(kSetAsideInfix), &copies);
  AddFilesBeginning(config.VolumePath() + std::string(kRestoringSuffix), &copies);
  // A restore that was killed leaves its temporary index, which has addresses and subjects.
  AddFilesBeginning(config.data_folder + "/" + std::string(ScratchFolder::kPrefix), &copies);
  std::vector<std::string> sentences;
  if (!copies.empty()) {
    sentences.push_back(fmt::format(
        "a restore has left a copy of the mail in {}, and no erasure ends while that is there; save what you need with "
        "`posthorn mffs rescue`, and delete it",
        fmt::join(copies, ", ")));
  }
  std::error_code unknown;
  if (const std::string note = config.VolumePath() + std::string(kMovedSuffix); fs::exists(note, unknown)) {
    sentences.push_back(fmt::format(
        "the volume that a restore has replaced was moved away; if you still have that copy of the mail, delete it, and "
        "then delete {}, or no erasure ends",
        note));
  }
  if (sentences.empty()) return std::nullopt;
  return fmt::format("{}", fmt::join(sentences, "; "));
}

}  // namespace node
