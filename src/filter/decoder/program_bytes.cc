#include "filter/decoder/program_bytes.h"

#include <array>
#include <utility>

#include "filter/decoder/documents/compound_file.h"
#include "mail/ascii.h"

namespace filter::decoder {
namespace {

using namespace std::string_view_literals;

constexpr auto kProgramMagics = std::to_array<std::pair<std::string_view, std::string_view>>({
    {"\177ELF"sv, "is a Linux program"},
    {"\xfe\xed\xfa\xce"sv, "is a macOS program"},
    {"\xfe\xed\xfa\xcf"sv, "is a macOS program"},
    {"\xce\xfa\xed\xfe"sv, "is a macOS program"},
    {"\xcf\xfa\xed\xfe"sv, "is a macOS program"},
    {"\xca\xfe\xba\xbe"sv, "is a Java or macOS program"},
    {"L\0\0\0\x01\x14\x02\0"sv, "is a Windows shortcut"},
    {"#@~^"sv, "is an encoded script"},
    {"ITSF\x03\0\0\0"sv, "is a Windows help file, which may run programs"},
});

bool IsWindowsProgram(std::string_view bytes) {
  // Text may begin with "MZ" too, but its first bytes have no NUL.
  constexpr std::size_t kDosHeaderBytes = 64;
  return bytes.size() >= kDosHeaderBytes && bytes.starts_with("MZ") && bytes.substr(0, kDosHeaderBytes).contains('\0');
}

// [MS-CFB] with the class of Windows Installer's packages: {000C1084-0000-0000-C000-000000000046}.
bool IsInstaller(std::string_view bytes) {
  constexpr std::string_view kClass = "\x84\x10\x0c\0\0\0\0\0\xc0\0\0\0\0\0\0\x46"sv;
  return IsCompoundFile(bytes) && bytes.contains(kClass);
}

}  // namespace

std::string_view DescribeProgram(std::string_view beginning) {
  for (const auto& [magic, words] : kProgramMagics) {
    if (beginning.starts_with(magic)) return words;
  }
  if (IsWindowsProgram(beginning)) return "is a Windows program";
  return IsInstaller(beginning) ? "installs a Windows program" : "";
}

bool IsHtmlApplication(std::string_view beginning) {
  constexpr std::size_t kHeadBytes = 4096;
  return mail::LowerAscii(beginning.substr(0, kHeadBytes)).contains("<hta:application");
}

bool HasProgramBytes(std::string_view beginning) {
  return !DescribeProgram(beginning).empty() || IsHtmlApplication(beginning);
}

}  // namespace filter::decoder
