#include "filter/attachments/office_macros.h"

#include <algorithm>
#include <cstdint>
#include <string>

#include <zlib.h>

#include "mail/ascii.h"

namespace filter {
namespace {

using namespace std::string_view_literals;

// A list of types takes some KiB; more is no honest one.
constexpr std::size_t kTypesBytesMax = 64u << 10;

// The beginning of what deflate made the bytes of, up to a broken or missing end.
std::string Inflate(std::string_view packed) {
  std::string out(kTypesBytesMax, '\0');
  z_stream stream{};
  constexpr int kNoHeader = -MAX_WBITS;
  if (::inflateInit2(&stream, kNoHeader) != Z_OK) return {};
  stream.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(packed.data()));
  stream.avail_in = static_cast<uInt>(packed.size());
  stream.next_out = reinterpret_cast<Bytef*>(out.data());
  stream.avail_out = static_cast<uInt>(out.size());
  ::inflate(&stream, Z_SYNC_FLUSH);
  out.resize(stream.total_out);
  ::inflateEnd(&stream);
  return out;
}

}  // namespace

bool HasMacros(const Archive& archive) {
  return std::ranges::any_of(archive.files, [](const ArchivedFile& file) {
    const std::string name = mail::LowerAscii(file.name);
    if (name.ends_with("vbaproject.bin") || name.contains("xl/macrosheets/")) return true;
    if (name != "[content_types].xml") return false;
    // The macros themselves may lie behind what there is of the file.
    const std::string types = mail::LowerAscii(file.is_deflated ? Inflate(file.packed) : std::string(file.packed));
    return types.contains("macroenabled") || types.contains("vbaproject");
  });
}

bool HasOldMacros(std::string_view bytes) {
  // [MS-CFB] 2.2, and what such a file has inside: the name of the folder of macros in UTF-16, or the first words of
  // each module, "Attribute VB_Name", as the compression of [MS-OVBA] 2.4.1 writes them.
  constexpr std::string_view kCompoundFile = "\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1"sv;
  constexpr std::string_view kFolder = "_\0V\0B\0A\0_\0P\0R\0O\0J\0E\0C\0T\0"sv;
  constexpr std::string_view kModule = "\0Attribut\0e "sv;
  return bytes.starts_with(kCompoundFile) && (bytes.contains(kFolder) || bytes.contains(kModule));
}

}  // namespace filter
