#include "filter/attachments/file_kind.h"

#include <array>
#include <utility>

#include <fmt/format.h>

#include "filter/attachments/office_macros.h"
#include "filter/attachments/program_in_archive.h"
#include "filter/decoder/archive_listing.h"
#include "filter/decoder/program_bytes.h"
#include "mail/mime/file_name.h"

namespace filter {
namespace {

using namespace std::string_view_literals;

// People in companies send each other macros and archives with a password, so these alone make no mail suspect.
constexpr double kDiskImage = 4;
constexpr double kScript = 3.5;
constexpr double kNotebook = 3;
constexpr double kMacros = 3;
constexpr double kPackedAgain = 1.5;

struct Magic {
  std::size_t offset;
  std::string_view bytes;
  std::string_view reason;
  double points;
  std::string_view what;
};
constexpr auto kMagics = std::to_array<Magic>({
    // ECMA-119 §8.1: the first volume descriptor lies behind 16 sectors of 2 KiB. [MS-VHDX] 2.2.1.
    {32769, "CD001"sv, "disk_image_attached", kDiskImage, "is a disk image"},
    {0, "vhdxfile"sv, "disk_image_attached", kDiskImage, "is a disk image"},
    {0, "conectix"sv, "disk_image_attached", kDiskImage, "is a disk image"},
    // [MS-ONESTORE] 2.3.1, guidFileType.
    {0, "\xe4\x52\x5c\x7b\x8c\xd8\xa7\x4d\xae\xb1\x53\x78\xd0\x29\x96\xd3"sv, "onenote_attached", kNotebook,
     "is a OneNote notebook, which may have programs in it"},
});

// Endings of names, with a space on both sides. A double click runs these, or something that they name.
constexpr std::string_view kRunNames =
    " ade adp apk application appref-ms appx appxbundle bat cab chm cmd com cpl diagcab diagcfg diagpkg exe hta ins "
    "isp jar jnlp js jse library-ms lnk mde mjs msc msi msix msixbundle msp mst pif ps1 reg scf scr sct search-ms "
    "searchconnector-ms settingcontent-ms shb url vb vbe vbs ws wsc wsf wsh xll ";
constexpr std::string_view kDiskImageNames = " dmg img iso vhd vhdx ";
constexpr std::string_view kMacroNames = " docm dotm potm ppam ppsm pptm sldm xlam xlsm xltm ";

bool IsAmong(std::string_view names, const std::string& ending) {
  return !ending.empty() && names.contains(' ' + ending + ' ');
}

// No folder exempts a script. A source tree or a saved web page cannot be told from a lure, because the sender chooses
// every name in the archive.
bool IsProgram(const decoder::ArchivedFile& file) {
  const std::string ending = mail::FileNameEnding(file.name);
  const bool is_judged_by_bytes = decoder::MayBeNamedAfterDomain(file.name) && !file.is_encrypted;
  if ((IsAmong(kRunNames, ending) && !is_judged_by_bytes) || IsAmong(kDiskImageNames, ending)) return true;
  constexpr std::size_t kSniffedBytes = 512;
  return !file.is_encrypted && !file.packed.empty() && decoder::HasProgramBytes(decoder::Unpack(file, kSniffedBytes));
}

FileKind KindOfEntry(const decoder::ArchivedFile& file) {
  if (IsProgram(file)) return ProgramInArchive(file.name);
  if (file.is_encrypted) return {"encrypted_archive", kPackedAgain, "has a password"};
  const bool is_in_folder = file.name.find_first_of("/\\") != std::string_view::npos;
  if (!is_in_folder && decoder::HasArchiveName(file.name)) {
    return {"archive_in_archive", kPackedAgain, fmt::format("has \"{}\" in it", file.name)};
  }
  return {};
}

FileKind KindOfArchive(const decoder::Archive& archive) {
  FileKind worst;
  if (archive.hides_names) worst = {"encrypted_archive", kPackedAgain, "has a password"};
  if (HasMacros(archive)) worst = {"macros_attached", kMacros, "has macros"};
  for (const decoder::ArchivedFile& file : archive.files) {
    FileKind kind = KindOfEntry(file);
    if (kind.points > worst.points) worst = std::move(kind);
  }
  return worst;
}

FileKind KindByBytes(std::string_view bytes) {
  if (const std::string_view what = decoder::DescribeProgram(bytes); !what.empty())
    return {"program_attached", kPointsOfProgram, std::string(what), true};
  for (const Magic& magic : kMagics) {
    if (bytes.size() <= magic.offset || !bytes.substr(magic.offset).starts_with(magic.bytes)) continue;
    return {magic.reason, magic.points, std::string(magic.what), /*is_program=*/false, magic.points == kDiskImage};
  }
  if (decoder::IsHtmlApplication(bytes)) return {"script_attached", kScript, "is a page that runs as a program", true};
  if (HasOldMacros(bytes)) return {"macros_attached", kMacros, "has macros"};
  if (const auto archive = decoder::ReadArchive(bytes)) return KindOfArchive(*archive);
  return {};
}

FileKind KindByName(std::string_view name) {
  const std::string ending = mail::FileNameEnding(name);
  if (IsAmong(kRunNames, ending))
    return {"script_attached", kScript, "would run", !decoder::MayBeNamedAfterDomain(name)};
  if (IsAmong(kDiskImageNames, ending)) {
    return {.reason = "disk_image_attached", .points = kDiskImage, .what = "is a disk image", .hides_files = true};
  }
  if (IsAmong(kMacroNames, ending)) return {"macros_attached", kMacros, "has macros"};
  return {};
}

}  // namespace

FileKind KindOfFile(std::string_view name, std::string_view bytes) {
  FileKind by_bytes = KindByBytes(bytes);
  FileKind by_name = KindByName(name);
  by_name.is_program = by_bytes.is_program = by_name.is_program || by_bytes.is_program;
  by_name.hides_files = by_bytes.hides_files =
      by_name.hides_files || by_bytes.hides_files || decoder::IsUnlistable(name, bytes);
  return by_name.points > by_bytes.points ? std::move(by_name) : std::move(by_bytes);
}

std::optional<FileKind> FindProgramIn(const decoder::Archive& archive) {
  for (const decoder::ArchivedFile& file : archive.files) {
    if (FileKind kind = KindOfEntry(file); kind.is_program) return kind;
  }
  return std::nullopt;
}

}  // namespace filter
