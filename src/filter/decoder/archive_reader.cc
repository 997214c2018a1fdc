#include "filter/decoder/archive_reader.h"

#include <algorithm>

#include <archive.h>
#include <archive_entry.h>

namespace filter::decoder {

// archive_read_support_filter_all() would start external programs for some streams.
ArchiveReader MakeArchiveReader() {
  ArchiveReader reader(archive_read_new(), archive_read_free);
  for (const auto enable :
       {archive_read_support_filter_gzip, archive_read_support_filter_bzip2, archive_read_support_filter_xz,
        archive_read_support_filter_zstd, archive_read_support_filter_compress, archive_read_support_format_7zip,
        archive_read_support_format_rar, archive_read_support_format_rar5, archive_read_support_format_tar,
        archive_read_support_format_lha, archive_read_support_format_zip, archive_read_support_format_raw,
        archive_read_support_format_empty})
    enable(reader.get());
  return reader;
}

std::string NameOfEntry(archive_entry* entry) {
  const char* name = archive_entry_pathname_utf8(entry);
  if (name == nullptr) name = archive_entry_pathname(entry);
  const std::string text = name == nullptr ? "" : name;
  return text.starts_with("./") ? text.substr(2) : text;
}

bool ReadBytesOfEntry(::archive* reader, std::size_t size_max, std::string* bytes) {
  constexpr std::size_t kStepBytes = 64u << 10;
  while (bytes->size() < size_max) {
    const std::size_t size = bytes->size();
    bytes->resize(std::min(size + kStepBytes, size_max));
    const la_ssize_t added = archive_read_data(reader, bytes->data() + size, bytes->size() - size);
    bytes->resize(size + static_cast<std::size_t>(std::max<la_ssize_t>(added, 0)));
    if (added <= 0) return added == 0;
  }
  return true;
}

int VersionOfLibarchive() {
  return archive_version_number();
}

}  // namespace filter::decoder
