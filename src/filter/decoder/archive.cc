#include "filter/decoder/archive.h"

#include <algorithm>
#include <cstdint>

#include <zlib.h>

#include "base/bytes.h"

namespace filter::decoder {
namespace {

using namespace std::string_view_literals;

constexpr std::size_t kFilesMax = 200;
constexpr std::string_view kZipFile = "PK\x03\x04"sv;
constexpr std::string_view kZipDirectoryEntry = "PK\x01\x02"sv;
constexpr std::string_view kZipEnd = "PK\x05\x06"sv;
constexpr std::string_view kRar4 = "Rar!\x1a\x07\0"sv;
constexpr std::string_view kRar5 = "Rar!\x1a\x07\x01\0"sv;

ArchivedFile ZippedFile(std::string_view name, std::uint16_t flags, std::uint16_t method) {
  constexpr std::uint16_t kIsEncrypted = 1;
  constexpr std::uint16_t kDeflate = 8;
  return {.name = name, .is_encrypted = (flags & kIsEncrypted) != 0, .is_deflated = method == kDeflate};
}

struct DirectoryEntry {
  ArchivedFile file;
  std::uint32_t offset = 0;  // Of its local header.
  std::uint32_t packed_bytes = 0;
};

// APPNOTE.TXT 4.3.12, "Central directory structure".
std::optional<DirectoryEntry> TakeDirectoryEntry(base::Decoder* in) {
  if (in->Raw(4) != kZipDirectoryEntry) return std::nullopt;
  in->Raw(4);  // Versions.
  const std::uint16_t flags = in->U16();
  const std::uint16_t method = in->U16();
  in->Raw(8);  // Time and checksum.
  const std::uint32_t packed_bytes = in->U32();
  in->U32();
  const std::uint16_t name_bytes = in->U16();
  const std::uint16_t extra_bytes = in->U16();
  const std::uint16_t comment_bytes = in->U16();
  in->Raw(8);  // Disk and attributes.
  const std::uint32_t offset = in->U32();
  const ArchivedFile file = ZippedFile(in->Raw(name_bytes), flags, method);
  in->Raw(extra_bytes + comment_bytes);
  if (!in->ok()) return std::nullopt;
  return DirectoryEntry{.file = file, .offset = offset, .packed_bytes = packed_bytes};
}

std::optional<ArchivedFile> FindFileOfEntry(const DirectoryEntry& entry, std::string_view archive) {
  base::Decoder local(archive);
  local.Raw(entry.offset);
  if (!local.Raw(26).starts_with(kZipFile)) return std::nullopt;
  const std::uint16_t local_name_bytes = local.U16();
  local.Raw(local_name_bytes + local.U16());
  ArchivedFile file = entry.file;
  // ZIP64 has 0xffffffff for the size here, but deflated data marks its own end.
  file.packed = local.Rest().substr(0, entry.packed_bytes);
  return local.ok() ? std::optional(file) : std::nullopt;
}

// APPNOTE.TXT 4.3.7, "Local file header".
void ReadZip(std::string_view bytes, Archive* archive) {
  constexpr std::uint16_t kSizeFollows = 8;
  while (bytes.starts_with(kZipFile) && archive->files.size() < kFilesMax) {
    base::Decoder in(bytes.substr(kZipFile.size()));
    in.U16();  // Version.
    const std::uint16_t flags = in.U16();
    const std::uint16_t method = in.U16();
    in.Raw(8);  // Time and checksum.
    const std::uint32_t packed_bytes = in.U32();
    in.U32();
    const std::uint16_t name_bytes = in.U16();
    const std::uint16_t extra_bytes = in.U16();
    ArchivedFile file = ZippedFile(in.Raw(name_bytes), flags, method);
    if (!in.ok()) return;
    in.Raw(extra_bytes);
    const std::size_t data = bytes.size() - in.remaining();
    // Where the size only follows the bytes, the next file tells it.
    const bool is_sized = packed_bytes > 0 || (flags & kSizeFollows) == 0;
    const std::size_t end = std::min(is_sized ? data + packed_bytes : bytes.find(kZipFile, data), bytes.size());
    file.packed = bytes.substr(data, end - data);
    archive->files.push_back(file);
    bytes.remove_prefix(end);
  }
}

// technote.txt of RAR 3: blocks with a header each, behind which ADD_SIZE bytes may lie.
void ReadRar4(std::string_view bytes, Archive* archive) {
  constexpr std::uint8_t kArchiveHeader = 0x73;
  constexpr std::uint8_t kFileHeader = 0x74;
  constexpr std::uint16_t kNamesAreEncrypted = 0x80;
  constexpr std::uint16_t kIsEncrypted = 4;
  constexpr std::uint16_t kHasLargeSizes = 0x100;
  constexpr std::uint16_t kHasMore = 0x8000;
  constexpr std::size_t kBlockBytesMin = 7;
  while (archive->files.size() < kFilesMax) {
    base::Decoder in(bytes);
    in.U16();  // Checksum.
    const std::uint8_t type = in.U8();
    const std::uint16_t flags = in.U16();
    const std::uint16_t header_bytes = in.U16();
    const std::uint64_t more_bytes = (flags & kHasMore) != 0 || type == kFileHeader ? in.U32() : 0;
    if (type == kArchiveHeader && (flags & kNamesAreEncrypted) != 0) archive->hides_names = true;
    if (type == kFileHeader) {
      in.Raw(15);  // Size, system, checksum, time, version, method.
      const std::uint16_t name_bytes = in.U16();
      in.Raw((flags & kHasLargeSizes) != 0 ? 12 : 4);
      const std::string_view name = in.Raw(name_bytes);
      // Behind a NUL it stands again, in Unicode.
      if (in.ok()) {
        archive->files.push_back(
            {.name = name.substr(0, name.find('\0')), .is_encrypted = (flags & kIsEncrypted) != 0});
      }
    }
    const std::uint64_t size = header_bytes + more_bytes;
    if (!in.ok() || archive->hides_names || header_bytes < kBlockBytesMin || size >= bytes.size()) return;
    bytes.remove_prefix(size);
  }
}

// Whether one of a file's extra records is that of its encryption.
bool HasEncryption(std::string_view extra) {
  constexpr std::uint64_t kEncryption = 1;
  while (!extra.empty()) {
    base::Decoder in(extra);
    const std::uint64_t size = in.Varint();
    const std::size_t begin = extra.size() - in.remaining();
    if (in.Varint() == kEncryption && in.ok()) return true;
    if (!in.ok() || size >= extra.size() - begin) return false;
    extra.remove_prefix(begin + size);
  }
  return false;
}

// "RAR 5.0 archive format": blocks again, with numbers of variable length.
void ReadRar5(std::string_view bytes, Archive* archive) {
  constexpr std::uint64_t kFileHeader = 2;
  constexpr std::uint64_t kEncryptionHeader = 4;
  while (archive->files.size() < kFilesMax) {
    base::Decoder block(bytes);
    block.U32();  // Checksum.
    const std::string_view header = block.Text();
    base::Decoder in(header);
    const std::uint64_t type = in.Varint();
    const std::uint64_t flags = in.Varint();
    const std::uint64_t extra_bytes = (flags & 1) != 0 ? in.Varint() : 0;
    const std::uint64_t data_bytes = (flags & 2) != 0 ? in.Varint() : 0;
    if (type == kEncryptionHeader) archive->hides_names = true;
    if (type == kFileHeader) {
      const std::uint64_t file_flags = in.Varint();
      in.Varint();                                                                // Size.
      in.Varint();                                                                // Attributes.
      in.Raw(((file_flags & 2) != 0 ? 4 : 0) + ((file_flags & 4) != 0 ? 4 : 0));  // Time, checksum.
      in.Varint();                                                                // Method.
      in.Varint();                                                                // System.
      const std::string_view name = in.Text();
      if (in.ok() && extra_bytes <= header.size()) {
        archive->files.push_back(
            {.name = name, .is_encrypted = HasEncryption(header.substr(header.size() - extra_bytes))});
      }
    }
    if (!in.ok() || !block.ok() || archive->hides_names || data_bytes >= block.remaining()) return;
    bytes.remove_prefix(bytes.size() - block.remaining() + data_bytes);
  }
}

}  // namespace

std::optional<Archive> ReadArchive(std::string_view bytes) {
  Archive archive;
  if (bytes.starts_with(kZipFile)) {
    ReadZip(bytes, &archive);
  } else if (bytes.starts_with(kRar5)) {
    ReadRar5(bytes.substr(kRar5.size()), &archive);
  } else if (bytes.starts_with(kRar4)) {
    ReadRar4(bytes.substr(kRar4.size()), &archive);
  } else {
    return std::nullopt;
  }
  return archive;
}

// APPNOTE.TXT 4.3.16, "End of central directory record".
std::optional<Archive> ReadZipDirectory(std::string_view bytes) {
  const std::size_t end = bytes.rfind(kZipEnd);
  if (end == std::string_view::npos) return std::nullopt;
  base::Decoder record(bytes.substr(end));
  record.Raw(10);  // Signature and disks.
  const std::uint16_t count = record.U16();
  record.U32();  // Size.
  base::Decoder directory(bytes);
  directory.Raw(record.U32());
  if (!record.ok()) return std::nullopt;
  Archive archive;
  while (archive.files.size() < count) {
    const std::optional<DirectoryEntry> entry = TakeDirectoryEntry(&directory);
    const std::optional<ArchivedFile> file = entry ? FindFileOfEntry(*entry, bytes) : std::nullopt;
    if (!file) return std::nullopt;
    archive.files.push_back(*file);
  }
  return archive;
}

Archive ReadZipEnding(std::string_view ending) {
  // APPNOTE.TXT 4.3.14 and 4.3.15: the two records of ZIP64 lie between the directory and the last record.
  constexpr std::size_t kZip64Bytes = 56 + 20;
  Archive archive{.hides_names = true};
  std::size_t end = ending.rfind(kZipEnd);
  if (end == std::string_view::npos) return archive;
  base::Decoder record(ending.substr(end));
  record.Raw(12);  // Signature, disks and counts.
  const std::size_t directory_bytes = record.U32();
  if (end >= kZip64Bytes && ending.substr(end - kZip64Bytes).starts_with("PK\x06\x06")) end -= kZip64Bytes;
  // The bytes before the directory may be those of a stored archive, whose entries are not ours.
  const std::size_t begin = ending.find(kZipDirectoryEntry, end - std::min(end, directory_bytes));
  if (begin >= end) return archive;
  base::Decoder directory(ending.substr(begin, end - begin));
  while (directory.remaining() > 0) {
    const std::optional<DirectoryEntry> entry = TakeDirectoryEntry(&directory);
    if (!entry) return archive;
    archive.files.push_back(entry->file);
  }
  archive.hides_names = end - begin != directory_bytes;
  return archive;
}

std::string Unpack(const ArchivedFile& file, std::size_t bytes_max) {
  if (!file.is_deflated) return std::string(file.packed.substr(0, bytes_max));
  z_stream stream{};
  constexpr int kNoHeader = -MAX_WBITS;
  if (::inflateInit2(&stream, kNoHeader) != Z_OK) return {};
  // zlib's interface takes no pointer to const; it only reads.
  stream.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(file.packed.data()));  // NOLINT(*-const-cast)
  stream.avail_in = static_cast<uInt>(file.packed.size());
  constexpr std::size_t kStepBytes = 64u << 10;
  std::string out;
  for (int status = Z_OK; status == Z_OK && out.size() < bytes_max; out.resize(stream.total_out)) {
    out.resize(std::min(out.size() + kStepBytes, bytes_max));
    stream.next_out = reinterpret_cast<Bytef*>(out.data() + stream.total_out);
    stream.avail_out = static_cast<uInt>(out.size() - stream.total_out);
    status = ::inflate(&stream, Z_SYNC_FLUSH);
  }
  ::inflateEnd(&stream);
  return out;
}

}  // namespace filter::decoder
