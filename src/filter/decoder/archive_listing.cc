#include "filter/decoder/archive_listing.h"

#include <algorithm>
#include <array>
#include <memory>
#include <set>
#include <utility>
#include <vector>

#include <archive.h>
#include <archive_entry.h>

#include "filter/decoder/program_bytes.h"
#include "mail/mime/file_name.h"
#include "mail/wrappers/unpacking_visitor.h"

namespace filter::decoder {
namespace {

using namespace std::string_view_literals;

constexpr char kEncryptedLine = 'e';
constexpr char kPlainLine = '-';
constexpr char kProgramLine = '!';
constexpr std::string_view kHiddenNamesLine = "?";
constexpr int kArchiveDepthMax = 4;
constexpr std::size_t kEntryBeginningBytes = 8u << 10;
constexpr std::string_view kMagicOf7z = "7z\xbc\xaf\x27\x1c";
// The first bytes of a file in a 7z archive cost unpacking all files before it, at about 10 MB a second.
constexpr std::size_t kSniffed7zBytesMax = 8u << 20;
constexpr auto kUnlistableEndings = std::to_array<std::string_view>({"ace", "arj", "cpio", "rar", "swm", "wim", "xar"});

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
  const std::string text = name == nullptr ? "" : name;
  return text.starts_with("./") ? text.substr(2) : text;
}

std::string FolderOf(const std::string& path) {
  return path.substr(0, path.rfind('/') + 1);
}

// Appends bytes of the present entry until that ends or `bytes` has `size_max`. Returns false if they are unreadable.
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

bool HasArchiveBytes(std::string_view beginning) {
  return beginning.starts_with("PK") || NeedsListing(beginning);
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

// Collects the parts of a saved mail, each with its name and its decoded body.
class SavedMailFiles final : public mail::PartVisitor {
 public:
  struct File {
    std::string name;
    std::string bytes{};
  };

  void OnPart(const mail::EntityWalk::Entity& entity, const mail::MimePart& fields) override {
    if (!entity.has_parts) all_.push_back({.name = mail::DecodeFileName(fields)});
  }
  bool WantsBody() const override { return true; }
  void OnBody(std::string_view bytes) override { all_.back().bytes += bytes; }
  const std::vector<File>& all() const { return all_; }

 private:
  std::vector<File> all_;
};

// Collects the lines of an archive or a saved mail, and of those in it. The private functions return whether all files
// were checked. Their `path` is that of an inner file, and empty for the outermost.
class ArchiveLister {
 public:
  // libarchive lists more than it can unpack, and may lose the remaining names when it tries. A program under a
  // harmless name does not run at a double click, so a second pass does without the bytes of such files.
  std::string List(std::string_view file) {
    const bool is_slow_to_sniff = file.starts_with(kMagicOf7z) && file.size() > kSniffed7zBytesMax;
    if (!is_slow_to_sniff && Add(file, {}, 1)) return lines_;
    sniffs_all_files_ = false;
    return Add(file, {}, 1) ? lines_ : lines_ + std::string(kHiddenNamesLine) + '\n';
  }

 private:
  bool Add(std::string_view file, const std::string& path, int depth) {
    if (depth > kArchiveDepthMax) return false;
    // A mail has no magic number, and the same bytes can be a ZIP archive too, which is read from its end.
    const bool is_mail_complete = HasArchiveBytes(file) || AddSavedMail(file, path, depth);
    return AddArchive(file, path, depth) && is_mail_complete;
  }

  bool AddSavedMail(std::string_view file, const std::string& path, int depth) {
    SavedMailFiles files;
    mail::WrapperOpener opener;
    mail::UnpackingVisitor unpacker(&files, &opener);
    mail::PartStream stream(mail::kWrappedLimits.depth_max);
    stream.Add(file, &unpacker);
    stream.Finish(&unpacker);
    unpacker.EndPart();
    bool is_complete = stream.is_exact() && unpacker.is_exact();
    for (const auto& [name, bytes] : files.all()) {
      const std::string inner_path = FolderOf(path) + name;
      if (!name.empty()) AddName(inner_path, /*is_encrypted=*/false);
      AddIfProgram(inner_path, bytes);
      if (IsContainer(name, bytes)) is_complete = AddInner(bytes, inner_path, depth) && is_complete;
    }
    return is_complete;
  }

  bool AddArchive(std::string_view file, const std::string& path, int depth) {
    const ArchiveReader reader = MakeArchiveReader();
    if (archive_read_open_memory(reader.get(), file.data(), file.size()) != ARCHIVE_OK) return false;
    bool is_complete = true;
    for (;;) {
      archive_entry* entry = nullptr;
      const int status = archive_read_next_header(reader.get(), &entry);
      if (status == ARCHIVE_EOF) return is_complete;
      if (status < ARCHIVE_WARN || status == ARCHIVE_RETRY) return is_complete && EndsInZipHeader(reader.get(), file);
      const std::string name = NameOfEntry(entry);
      if (archive_format(reader.get()) == ARCHIVE_FORMAT_RAW) return AddStream(reader.get(), name, path, depth);
      if (archive_entry_filetype(entry) == AE_IFDIR) continue;
      AddName(FolderOf(path) + name, archive_entry_is_encrypted(entry) != 0);
      is_complete = AddContent(reader.get(), FolderOf(path) + name, depth) && is_complete;
      // A bounce may quote only the beginning of an archive. No file can follow the one in which the bytes end.
      if (archive_read_data_skip(reader.get()) < ARCHIVE_WARN) return is_complete && EndsInFile(reader.get(), file);
    }
  }

  bool AddStream(::archive* reader, const std::string& name, const std::string& path, int depth) {
    if (archive_filter_code(reader, 0) == ARCHIVE_FILTER_NONE) return true;  // The file is not compressed at all.
    const std::string stem = path.substr(0, path.rfind('.'));                // What the stream unpacks to.
    if (!stem.empty()) AddName(stem, /*is_encrypted=*/false);
    if (MayBeUnlistable(stem)) return false;
    if (name == "data") return AddContent(reader, stem, depth);  // libarchive's name for a stream that has none.
    AddName(FolderOf(path) + name, /*is_encrypted=*/false);
    return AddContent(reader, FolderOf(path) + name, depth);
  }

  // Checks the bytes of the reader's present entry.
  bool AddContent(::archive* reader, const std::string& path, int depth) {
    if (!sniffs_all_files_ && !HasContainerName(path) && !MayBeNamedAfterDomain(path)) return true;
    std::string bytes;
    if (!ReadBytesOfEntry(reader, kEntryBeginningBytes, &bytes)) return false;
    AddIfProgram(path, bytes);
    if (!IsContainer(path, bytes)) return true;
    const bool is_read = bytes.size() < kEntryBeginningBytes || ReadBytesOfEntry(reader, bytes.max_size(), &bytes);
    return is_read && AddInner(bytes, path, depth);
  }

  bool AddInner(std::string_view file, const std::string& path, int outer_depth) {
    return !IsUnlistable(path, file) && Add(file, path, outer_depth + 1);
  }
  bool IsContainer(std::string_view name, std::string_view beginning) const {
    return HasContainerName(name) || (sniffs_all_files_ && HasArchiveBytes(beginning));
  }
  void AddName(const std::string& name, bool is_encrypted) {
    if (endings_.insert(mail::FileNameEnding(name)).second) AddLine(is_encrypted ? kEncryptedLine : kPlainLine, name);
  }
  void AddIfProgram(const std::string& name, std::string_view beginning) {
    if (has_program_ || !HasProgramBytes(beginning)) return;
    has_program_ = true;
    AddLine(kProgramLine, name);
  }
  void AddLine(char kind, std::string name) {
    std::ranges::replace(name, '\n', ' ');
    lines_ += kind + name + '\n';
  }

  std::string lines_;
  std::set<std::string> endings_;
  bool has_program_ = false;
  bool sniffs_all_files_ = true;
};

}  // namespace

bool NeedsListing(std::string_view beginning) {
  // 7z, RAR, gzip, bzip2, xz, Zstandard, compress, LHA and tar, with their offsets.
  constexpr auto kMagics = std::to_array<std::pair<std::size_t, std::string_view>>({{0, kMagicOf7z},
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
  constexpr auto kEndings = std::to_array<std::string_view>(
      {"7z", "bz2", "gz", "lha", "lzh", "tar", "tbz2", "tgz", "txz", "xz", "z", "zip", "zipx", "zst"});
  const std::string ending = mail::FileNameEnding(name);
  return std::ranges::count(kEndings, ending) > 0 || std::ranges::count(kUnlistableEndings, ending) > 0;
}

bool HasSavedMailName(std::string_view name) {
  return mail::FileNameEnding(name) == "eml";
}

bool HasContainerName(std::string_view name) {
  return HasArchiveName(name) || HasSavedMailName(name);
}

bool MayBeNamedAfterDomain(std::string_view name) {
  return mail::FileNameEnding(name) == "com";
}

bool MayBeUnlistable(std::string_view name) {
  return HasSavedMailName(name) || std::ranges::count(kUnlistableEndings, mail::FileNameEnding(name)) > 0;
}

bool IsUnlistable(std::string_view name, std::string_view beginning) {
  if (HasSavedMailName(name)) return HasArchiveBytes(beginning);
  return MayBeUnlistable(name) && !beginning.empty() && !HasArchiveBytes(beginning);
}

std::string ListArchive(std::string_view file) {
  return ArchiveLister().List(file);
}

Listing ParseListing(std::string_view lines) {
  Listing listing;
  for (std::size_t end = lines.find('\n'); end != std::string_view::npos; end = lines.find('\n')) {
    if (lines.substr(0, end) == kHiddenNamesLine) listing.hides_names = true;
    if (lines[0] == kProgramLine) {
      listing.program = lines.substr(1, end - 1);
    } else if (end > 1) {
      listing.files.push_back({.name = lines.substr(1, end - 1), .is_encrypted = lines[0] == kEncryptedLine});
    }
    lines.remove_prefix(end + 1);
  }
  return listing;
}

}  // namespace filter::decoder
