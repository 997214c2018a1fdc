#include "salvage/segments/segment_store.h"

#include <cerrno>
#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <memory>
#include <set>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include "salvage/segments/backup_io.h"

namespace salvage {
namespace {

namespace fs = std::filesystem;
using base::Result;

class SegmentFiles final : public SegmentStore {
 public:
  explicit SegmentFiles(std::string folder) : folder_(std::move(folder)) {}

  Result<> Read(const SegmentName& name, std::uint64_t offset, base::MutableByteSpan into) override {
    if (reading_.get() < 0 || name != read_last_) {
      reading_ = base::Descriptor(::open(PathOf(name).c_str(), O_RDONLY | O_CLOEXEC | O_NOFOLLOW));
      if (reading_.get() < 0) return BackupError("read " + PathOf(name), errno);
      read_last_ = name;
    }
    while (!into.empty()) {
      const ssize_t got = ::pread(reading_.get(), into.data(), into.size(), static_cast<off_t>(offset));
      if (got < 0 && errno == EINTR) continue;
      if (got < 0) return base::ErrnoError("read " + PathOf(name), errno);
      if (got == 0) return base::Error(base::Errc::kIo, PathOf(name) + " was cut short");
      into = into.subspan(static_cast<std::size_t>(got));
      offset += static_cast<std::uint64_t>(got);
    }
    return {};
  }

  Result<> RemoveAllBut(const std::set<std::string>& needed) override {
    std::error_code failed;
    std::vector<fs::path> unneeded;
    for (const auto& entry : fs::recursive_directory_iterator(folder_, failed)) {
      const fs::path name = entry.path().parent_path().filename() / entry.path().filename();
      if (entry.is_regular_file(failed) && !needed.contains(name.string())) unneeded.push_back(entry.path());
    }
    for (const fs::path& path : unneeded) fs::remove(path, failed);
    return {};
  }

 private:
  std::string PathOf(const SegmentName& name) const { return folder_ + "/" + name.ToString(); }

  const std::string folder_;
  base::Descriptor reading_{-1};
  SegmentName read_last_;
};

}  // namespace

std::string SegmentName::ToString() const {
  const std::string suffix = variant == 0 ? "" : fmt::format("-{}", variant);
  return fmt::format("{}/{:06}-{:010}{}.segment", mffs::ToString(volume), segment, generation, suffix);
}

std::unique_ptr<SegmentStore> MakeSegmentFiles(std::string folder) {
  return std::make_unique<SegmentFiles>(std::move(folder));
}

}  // namespace salvage
