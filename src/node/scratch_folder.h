// ScratchFolder: a folder for a command's temporary files.
#pragma once

#include <filesystem>
#include <string>
#include <string_view>
#include <system_error>

#include <sys/stat.h>

#include "base/random.h"

namespace node {

// Names a new folder below `parent` (empty: $TMPDIR or /tmp), which whoever uses it makes; it goes with the object. It
// lies in one that only we may enter: an index has the hashes of all passwords, and its files the rights of the umask.
class ScratchFolder {
 public:
  static constexpr std::string_view kPrefix = "posthorn-check-";

  explicit ScratchFolder(const std::string& parent) {
    std::error_code unset;
    std::filesystem::path base(parent);
    if (parent.empty()) base = std::filesystem::temp_directory_path(unset);
    if (base.empty()) base = "/tmp";
    closed_ = (base / (std::string(kPrefix) + base::RandomHex(8))).string();
    path_ = closed_ + "/index";
    // What fails here fails again, with a sentence, when the folder below is made.
    std::filesystem::create_directories(base, unset);
    (void)::mkdir(closed_.c_str(), 0700);
  }
  ~ScratchFolder() {
    std::error_code ignored;
    std::filesystem::remove_all(closed_, ignored);
  }
  ScratchFolder(const ScratchFolder&) = delete;
  ScratchFolder& operator=(const ScratchFolder&) = delete;
  const std::string& path() const { return path_; }

 private:
  std::string closed_;
  std::string path_;
};

}  // namespace node
