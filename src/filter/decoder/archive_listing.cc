#include "filter/decoder/archive_listing.h"

#include <algorithm>
#include <array>
#include <memory>
#include <optional>
#include <set>
#include <utility>

#include <archive.h>
#include <archive_entry.h>

#include "mail/mime/file_name.h"

namespace filter::decoder {
namespace {

using namespace std::string_view_literals;

constexpr char kEncryptedLine = 'e';
constexpr char kPlainLine = '-';
constexpr std::string_view kHiddenNamesLine = "?";
constexpr int kArchiveDepthMax = 4;

using ArchiveReader = std::unique_ptr<::archive, int (*)(::archive*)>;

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

// A name in a legacy charset has no UTF-8 form, but its ending is still ASCII.
std::string NameOfEntry(archive_entry* entry) {
  const char* name = archive_entry_pathname_utf8(entry);
  if (name == nullptr) name = archive_entry_pathname(entry);
  std::string text = name == nullptr ? "" : name;
  std::ranges::replace(text, '\n', ' ');
  return text.starts_with("./") ? text.substr(2) : text;
}

std::optional<std::string> ReadBytesOfEntry(::archive* reader) {
  constexpr std::size_t kStepBytes = 64u << 10;
  std::string bytes;
  for (;;) {
    const std::size_t size = bytes.size();
    bytes.resize(size + kStepBytes);
    const la_ssize_t added = archive_read_data(reader, bytes.data() + size, kStepBytes);
    if (added < 0) return std::nullopt;
    bytes.resize(size + static_cast<std::size_t>(added));
    if (added == 0) return bytes;
  }
}

// Whether the reader has failed because the archive is cut off within a file. 7z is read from its end.
bool EndsInFile(::archive* reader, std::string_view file) {
  return archive_format(reader) != ARCHIVE_FORMAT_7ZIP && std::cmp_equal(archive_filter_bytes(reader, -1), file.size());
}

// Whether the reader has failed because a ZIP archive is cut off within the header of a file.
bool EndsInZipHeader(::archive* reader, std::string_view file) {
  constexpr la_int64_t kHeaderBytesMax = 256;
  return file.starts_with("PK\x03\x04") && !file.contains("PK\x05\x06") &&
         std::ssize(file) - archive_filter_bytes(reader, -1) < kHeaderBytesMax;
}

// Collects the lines of an archive and of the archives in it.
class ArchiveLister {
 public:
  // `path` is that of an inner archive, and empty for the outermost. Returns whether all names were read.
  bool Add(std::string_view file, const std::string& path, int depth) {
    const ArchiveReader reader = MakeArchiveReader();
    if (archive_read_open_memory(reader.get(), file.data(), file.size()) != ARCHIVE_OK) return false;
    const std::string folder = path.substr(0, path.rfind('/') + 1);
    const std::string stem = path.substr(0, path.rfind('.'));  // What a compressed stream unpacks to.
    bool is_complete = true;
    for (;;) {
      archive_entry* entry = nullptr;
      const int status = archive_read_next_header(reader.get(), &entry);
      if (status == ARCHIVE_EOF) return is_complete;
      if (status < ARCHIVE_WARN || status == ARCHIVE_RETRY) return is_complete && EndsInZipHeader(reader.get(), file);
      const std::string name = NameOfEntry(entry);
      const bool is_stream = archive_format(reader.get()) == ARCHIVE_FORMAT_RAW;
      if (is_stream && !stem.empty()) AddLine(stem, /*is_encrypted=*/false);
      if (is_stream && MayBeUnlistable(stem)) return false;
      if (is_stream && name == "data") return true;  // libarchive's name for a stream that has none.
      if (archive_entry_filetype(entry) == AE_IFDIR) continue;
      AddLine(folder + name, archive_entry_is_encrypted(entry) != 0);
      if (HasArchiveName(name)) is_complete = AddInner(reader.get(), folder + name, depth + 1) && is_complete;
      if (is_stream) return is_complete;
      // A bounce may quote only the beginning of an archive. No file can follow the one in which the bytes end.
      if (archive_read_data_skip(reader.get()) < ARCHIVE_WARN) return is_complete && EndsInFile(reader.get(), file);
    }
  }
  const std::string& lines() const { return lines_; }

 private:
  bool AddInner(::archive* outer, const std::string& path, int depth) {
    const std::optional<std::string> file = depth > kArchiveDepthMax ? std::nullopt : ReadBytesOfEntry(outer);
    return file && !IsUnlistable(path, *file) && Add(*file, path, depth);
  }
  void AddLine(const std::string& name, bool is_encrypted) {
    if (listed_.emplace(mail::FileNameEnding(name), name.contains('/')).second)
      lines_ += (is_encrypted ? kEncryptedLine : kPlainLine) + name + '\n';
  }

  std::string lines_;
  std::set<std::pair<std::string, bool>> listed_;
};

}  // namespace

bool NeedsListing(std::string_view beginning) {
  // 7z, RAR, gzip, bzip2, xz, Zstandard, compress, LHA and tar, with their offsets.
  constexpr auto kMagics = std::to_array<std::pair<std::size_t, std::string_view>>({{0, "7z\xbc\xaf\x27\x1c"sv},
                                                                                    {0, "Rar!\x1a\x07"sv},
                                                                                    {0, "\x1f\x8b\x08"sv},
                                                                                    {0, "BZh"sv},
                                                                                    {0, "\3757zXZ\0"sv},
                                                                                    {0, "\x28\xb5\x2f\xfd"sv},
                                                                                    {0, "\x1f\x9d"sv},
                                                                                    {2, "-lh"sv},
                                                                                    {257, "ustar"sv}});
  return std::ranges::any_of(kMagics, [beginning](const auto& magic) {
    return beginning.size() > magic.first && beginning.substr(magic.first).starts_with(magic.second);
  });
}

bool HasArchiveName(std::string_view name) {
  constexpr auto kEndings =
      std::to_array<std::string_view>({"7z", "ace", "arj", "bz2", "gz", "lha", "lzh", "rar", "tar", "tbz2", "tgz",
                                       "txz", "xz", "z", "zip", "zipx", "zst"});
  return std::ranges::count(kEndings, mail::FileNameEnding(name)) > 0;
}

bool MayBeUnlistable(std::string_view name) {
  const std::string ending = mail::FileNameEnding(name);
  return ending == "ace" || ending == "arj" || ending == "rar";
}

bool IsUnlistable(std::string_view name, std::string_view beginning) {
  return MayBeUnlistable(name) && !beginning.empty() && !beginning.starts_with("PK") && !NeedsListing(beginning);
}

std::string ListArchive(std::string_view file) {
  ArchiveLister lister;
  const bool is_complete = lister.Add(file, {}, 1);
  return is_complete ? lister.lines() : lister.lines() + std::string(kHiddenNamesLine) + '\n';
}

Archive ParseListing(std::string_view lines) {
  Archive listing;
  for (std::size_t end = lines.find('\n'); end != std::string_view::npos; end = lines.find('\n')) {
    if (lines.substr(0, end) == kHiddenNamesLine) listing.hides_names = true;
    if (end > 1)
      listing.files.push_back({.name = lines.substr(1, end - 1), .is_encrypted = lines[0] == kEncryptedLine});
    lines.remove_prefix(end + 1);
  }
  return listing;
}

}  // namespace filter::decoder
