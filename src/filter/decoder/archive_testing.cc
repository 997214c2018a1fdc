#include "filter/decoder/archive_testing.h"

#include <archive.h>
#include <archive_entry.h>

#include "base/check.h"

namespace filter::decoder {

std::string PackFiles(int format, int filter, const std::vector<PackedFile>& files, const char* options) {
  std::string bytes(1u << 20, '\0');
  std::size_t size = 0;
  ::archive* const writer = archive_write_new();
  archive_write_set_format(writer, format);
  archive_write_add_filter(writer, filter);
  CHECK(archive_write_set_options(writer, options) == ARCHIVE_OK);
  archive_write_set_passphrase(writer, "secret");
  archive_write_set_bytes_in_last_block(writer, 1);
  archive_write_open_memory(writer, bytes.data(), bytes.size(), &size);
  for (const PackedFile& file : files) {
    archive_entry* const entry = archive_entry_new();
    archive_entry_set_pathname(entry, file.name.c_str());
    archive_entry_set_filetype(entry, AE_IFREG);
    archive_entry_set_size(entry, static_cast<la_int64_t>(file.bytes.size()));
    archive_write_header(writer, entry);
    archive_write_data(writer, file.bytes.data(), file.bytes.size());
    archive_entry_free(entry);
  }
  archive_write_free(writer);
  return bytes.substr(0, size);
}

std::string ZipFiles(const std::vector<PackedFile>& files, const char* options) {
  return PackFiles(ARCHIVE_FORMAT_ZIP, ARCHIVE_FILTER_NONE, files, options);
}

}  // namespace filter::decoder
