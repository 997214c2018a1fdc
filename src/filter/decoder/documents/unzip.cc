#include "filter/decoder/documents/unzip.h"

#include <algorithm>

#include <archive.h>
#include <archive_entry.h>

#include "filter/decoder/archive_reader.h"
#include "filter/decoder/documents/document_format.h"

namespace filter::decoder {
namespace {

TextOutcome UnzipEntry(::archive* reader, std::size_t size_max, std::string* bytes) {
  if (size_max <= kDocumentBeginningBytes) return TextOutcome::kTooLarge;
  if (!ReadBytesOfEntry(reader, kDocumentBeginningBytes, bytes)) return TextOutcome::kUnreadable;
  if (FormatOfDocument(*bytes) == DocumentFormat::kOther) {
    bytes->clear();
    return TextOutcome::kUnreadable;
  }
  if (bytes->size() < kDocumentBeginningBytes) return TextOutcome::kExtracted;
  if (!ReadBytesOfEntry(reader, size_max, bytes)) return TextOutcome::kUnreadable;
  return bytes->size() < size_max ? TextOutcome::kExtracted : TextOutcome::kTooLarge;
}

}  // namespace

UnzippedArchive Unzip(std::string_view zip, std::size_t* bytes_left) {
  const ArchiveReader reader = MakeArchiveReader();
  if (archive_read_open_memory(reader.get(), zip.data(), zip.size()) != ARCHIVE_OK) return {.is_intact = false};
  UnzippedArchive unzipped;
  for (;;) {
    archive_entry* entry = nullptr;
    const int status = archive_read_next_header(reader.get(), &entry);
    if (status == ARCHIVE_EOF) return unzipped;
    if ((status != ARCHIVE_OK && status != ARCHIVE_WARN) || archive_format(reader.get()) != ARCHIVE_FORMAT_ZIP) break;
    if (archive_entry_filetype(entry) == AE_IFDIR) continue;
    UnzippedFile& file = unzipped.files.emplace_back(UnzippedFile{.name = NameOfEntry(entry)});
    std::ranges::replace(file.name, '\\', '/');  // Some libraries for Windows write these.
    // A huge worksheet must leave room for the strings of its cells, which Excel stores behind it.
    const std::size_t size_max = *bytes_left / 4 * 3;
    const bool is_encrypted = archive_entry_is_encrypted(entry) != 0;
    file.outcome = is_encrypted ? TextOutcome::kEncrypted : UnzipEntry(reader.get(), size_max, &file.bytes);
    file.bytes.shrink_to_fit();
    *bytes_left -= file.bytes.size();
  }
  unzipped.is_intact = false;
  return unzipped;
}

}  // namespace filter::decoder
