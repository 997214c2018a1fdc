#include "salvage/segments/backup_io.h"

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>
#include <vector>

#include <fcntl.h>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/file.h>
#include <unistd.h>

#include "base/write_all.h"

namespace salvage {

namespace fs = std::filesystem;
using base::Errc;
using base::Error;
using base::Result;

Error BackupError(const std::string& doing, int errno_value) {
  if (errno_value == ENOSPC || errno_value == EDQUOT) {
    return Error(Errc::kNoSpace, doing + ": the disk of the backup is full; free up space there, then run it again");
  }
  return base::ErrnoError(doing, errno_value);
}

Result<> WriteDurableFile(const std::string& path, std::string_view text) {
  const base::Descriptor file(::open(path.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC | O_NOFOLLOW, 0600));
  if (file.get() < 0) return BackupError("write " + path, errno);
  if (const int error = base::WriteAll(file.get(), text); error != 0) return BackupError("write " + path, error);
  if (::fdatasync(file.get()) != 0) return BackupError("write " + path, errno);
  return {};
}

Result<std::string> ReadWholeFile(const std::string& path) {
  std::ifstream file(path, std::ios::binary);
  if (!file.is_open()) return base::ErrnoError("read " + path, errno);
  std::ostringstream text;
  text << file.rdbuf();
  return std::move(text).str();
}

Result<base::Descriptor> LockBackupFolder(const std::string& path) {
  base::Descriptor folder(::open(path.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (folder.get() < 0) return BackupError("open " + path, errno);
  if (::flock(folder.get(), LOCK_EX | LOCK_NB) != 0) {
    return Error(Errc::kBusy, "another backup into " + path + " is running; wait for its end");
  }
  return folder;
}

Result<std::vector<std::string>> ListNamesEndingWith(const std::string& folder, std::string_view ending) {
  std::vector<std::string> names;
  std::error_code failed;
  for (const auto& entry : fs::directory_iterator(folder, failed)) {
    const std::string name = entry.path().filename().string();
    if (name.ends_with(ending)) names.push_back(name.substr(0, name.size() - ending.size()));
  }
  if (failed) return BackupError("look into " + folder, failed.value());
  std::ranges::sort(names);
  return names;
}

std::string WithoutListedTime(const std::string& name) {
  return name.substr(0, name.find('@'));
}

Result<std::string> ChooseRun(const std::string& folder, const std::vector<std::string>& runs,
                              const std::string& name) {
  if (name.empty() && !runs.empty()) return runs.back();
  if (const auto run = std::ranges::find(runs, WithoutListedTime(name)); run != runs.end()) return *run;
  return Error(Errc::kNotFound, fmt::format("{} has no backup \"{}\"; it has {}", folder, name, fmt::join(runs, ", ")));
}

}  // namespace salvage
