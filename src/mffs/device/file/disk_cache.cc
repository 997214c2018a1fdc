#include "mffs/device/file/disk_cache.h"

#include <filesystem>
#include <fstream>
#include <optional>
#include <vector>

namespace mffs {
namespace {

namespace fs = std::filesystem;

constexpr int kLayersMax = 8;  // Of disks on disks.

std::string FirstLine(const fs::path& file) {
  std::string line;
  std::getline(std::ifstream(file), line);
  return line;
}

// A partition has no queue of its own; its disk is the folder above.
std::optional<fs::path> DiskOf(const fs::path& folder) {
  std::error_code unknown;
  const fs::path real = fs::canonical(folder, unknown);
  if (unknown) return std::nullopt;
  for (const fs::path& disk : {real, real.parent_path()}) {
    if (fs::exists(disk / "queue" / "write_cache", unknown)) return disk;
  }
  return std::nullopt;
}

std::vector<fs::path> DisksBelow(const fs::path& disk) {
  std::vector<fs::path> below;
  std::error_code unknown;
  for (fs::directory_iterator at(disk / "slaves", unknown), end; !unknown && at != end; at.increment(unknown)) {
    below.push_back(at->path());
  }
  return below;
}

bool SyncsCheaply(const fs::path& folder, int layers_left) {
  const std::optional<fs::path> disk = DiskOf(folder);
  if (!disk.has_value() || layers_left == 0) return false;
  const bool claims_it =
      FirstLine(*disk / "queue" / "write_cache") == "write through" || FirstLine(*disk / "queue" / "fua") == "1";
  if (!claims_it) return false;
  const std::vector<fs::path> below = DisksBelow(*disk);
  // Older kernels do not tell what DRBD lies on.
  if (below.empty()) return !disk->filename().string().starts_with("drbd");
  for (const fs::path& member : below) {
    if (!SyncsCheaply(member, layers_left - 1)) return false;
  }
  return true;
}

}  // namespace

bool SyncsCheaply(const std::string& folder) {
  return SyncsCheaply(fs::path(folder), kLayersMax);
}

}  // namespace mffs
