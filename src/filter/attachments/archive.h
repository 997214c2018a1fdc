// What lies in an archive, by its first bytes: all that the filter has of a large one.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace filter {

struct ArchivedFile {
  std::string_view name{};  // With its folders, as it is written.
  bool is_encrypted = false;
  bool is_deflated = false;   // ZIP's usual way; else it is stored, or packed in a way that we do not read.
  std::string_view packed{};  // Of ZIP: what is here of its bytes.
};

struct Archive {
  std::vector<ArchivedFile> files{};  // 200 at most.
  bool hides_names = false;           // They are encrypted too.
};

// ZIP and RAR. Nothing: it is no such archive. Views into `bytes`. A pure function of hostile bytes, linear.
std::optional<Archive> ReadArchive(std::string_view bytes);

// The beginning of a file of a ZIP archive: up to a broken or missing end, and at most `bytes_max`.
std::string Unpack(const ArchivedFile& file, std::size_t bytes_max);

}  // namespace filter
