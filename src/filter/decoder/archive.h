// The files in an archive. Pure functions of hostile bytes.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace filter::decoder {

struct ArchivedFile {
  std::string_view name{};  // With its folders, as it is written.
  bool is_encrypted = false;
  bool is_deflated = false;   // ZIP's usual way; else it is stored, or packed in a way that we do not read.
  std::string_view packed{};  // Of ZIP: what is here of its bytes.
};

struct Archive {
  std::vector<ArchivedFile> files{};
  bool hides_names = false;  // The archive may have more files, whose names are encrypted or could not be read.
};

// The first 200 files of a ZIP or RAR archive, read from its beginning, which is all that the filter has of a large
// one. Nothing: it is no such archive. Views into `bytes`. Linear. libarchive cannot replace this for RAR: it refuses
// solid archives of RAR 4, and does not tell that a file of RAR 5 has a password.
std::optional<Archive> ReadArchive(std::string_view bytes);

// All files of a whole ZIP archive, by the directory at its end. Nothing: that is missing or damaged. Views into
// `bytes`, which may overlap. Linear.
std::optional<Archive> ReadZipDirectory(std::string_view bytes);

// The files that the last bytes of a ZIP archive list, without their `packed` bytes. Of a directory that is longer than
// `ending`, these are the last ones, and `hides_names` is set, as it is without a directory. Views into `ending`.
// Linear.
Archive ReadZipEnding(std::string_view ending);

// The beginning of a file of a ZIP archive: up to a broken or missing end, and at most `bytes_max`.
std::string Unpack(const ArchivedFile& file, std::size_t bytes_max);

}  // namespace filter::decoder
