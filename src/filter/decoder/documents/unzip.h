// The files of a ZIP archive, from libarchive. Only a confined process calls this.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "filter/decoder/documents/document_decoder.h"

namespace filter::decoder {

// Of all files in an archive and in the archives that it contains.
inline constexpr std::size_t kUnzippedBytesMax = 128u << 20;

struct UnzippedFile {
  std::string name;                               // With its folders, which '/' separates.
  std::string bytes{};                            // Empty if their format has no text.
  TextOutcome outcome = TextOutcome::kExtracted;  // Any other value says why `bytes` is not the whole file.
};

struct UnzippedArchive {
  std::vector<UnzippedFile> files{};
  bool is_intact = true;  // Otherwise the archive is truncated or damaged, and may have more files.
};

// Unpacks the files that can have text, and subtracts their size from `bytes_left`. Folders are left out.
UnzippedArchive Unzip(std::string_view zip, std::size_t* bytes_left);

}  // namespace filter::decoder
