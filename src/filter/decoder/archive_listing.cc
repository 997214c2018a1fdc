#include "filter/decoder/archive_listing.h"

#include <algorithm>
#include <array>
#include <memory>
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

using ArchiveReader = std::unique_ptr<::archive, int (*)(::archive*)>;

// archive_read_support_filter_all() would start external programs for some streams.
ArchiveReader MakeArchiveReader() {
  ArchiveReader reader(archive_read_new(), archive_read_free);
  for (const auto enable :
       {archive_read_support_filter_gzip, archive_read_support_filter_bzip2, archive_read_support_filter_xz,
        archive_read_support_filter_zstd, archive_read_support_filter_compress, archive_read_support_format_7zip,
        archive_read_support_format_rar, archive_read_support_format_rar5, archive_read_support_format_tar,
        archive_read_support_format_lha, archive_read_support_format_zip, archive_read_support_format_raw})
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

std::optional<std::string> ListArchive(std::string_view file) {
  const ArchiveReader reader = MakeArchiveReader();
  if (archive_read_open_memory(reader.get(), file.data(), file.size()) != ARCHIVE_OK) return std::nullopt;
  std::string lines;
  std::set<std::pair<std::string, bool>> listed;
  for (;;) {
    archive_entry* entry = nullptr;
    const int status = archive_read_next_header(reader.get(), &entry);
    if (status == ARCHIVE_EOF) return lines;
    if (status < ARCHIVE_WARN || status == ARCHIVE_RETRY) return lines.empty() ? std::nullopt : std::optional(lines);
    const std::string name = NameOfEntry(entry);
    const bool is_stream = archive_format(reader.get()) == ARCHIVE_FORMAT_RAW;
    if (is_stream && name == "data") return lines;  // libarchive's name for a stream that has none.
    if (archive_entry_filetype(entry) == AE_IFDIR) continue;
    if (listed.emplace(mail::FileNameEnding(name), name.contains('/')).second)
      lines += (archive_entry_is_encrypted(entry) != 0 ? kEncryptedLine : kPlainLine) + name + '\n';
    if (is_stream) return lines;
  }
}

Archive ParseListing(std::string_view lines) {
  Archive listing;
  for (std::size_t end = lines.find('\n'); end != std::string_view::npos; end = lines.find('\n')) {
    if (end > 1)
      listing.files.push_back({.name = lines.substr(1, end - 1), .is_encrypted = lines[0] == kEncryptedLine});
    lines.remove_prefix(end + 1);
  }
  return listing;
}

}  // namespace filter::decoder
