#include "imap/proto/mailbox_name.h"

#include <cstdint>

#include <unicode/unistr.h>

#include "imap/proto/flags.h"
#include "mail/text/charset.h"

namespace imap {
namespace {

using base::Errc;
using base::Error;
using base::Result;

constexpr const char* kModifiedUtf7 = "IMAP-mailbox-name";  // ICU's name of the converter.

}  // namespace

Result<std::string> DecodeMailboxName(std::string_view wire, NameEncoding encoding) {
  if (wire.size() > kMailboxNameBytesMax) return Error(Errc::kInvalid, "the mailbox name is longer than 1000 bytes");
  if (EqualsIgnoreCase(wire, "INBOX")) return std::string("INBOX");
  if (encoding == NameEncoding::kUtf8) {
    if (!mail::IsValidUtf8(wire)) return Error(Errc::kInvalid, "the mailbox name is not valid UTF-8");
    return std::string(wire);
  }
  std::string name;
  icu::UnicodeString(wire.data(), static_cast<std::int32_t>(wire.size()), kModifiedUtf7).toUTF8String(name);
  // ICU replaces what it cannot read, so malformed names fail the comparison too.
  if (name.contains('\0') || EncodeMailboxName(name) != wire) {
    return Error(Errc::kInvalid, "the mailbox name is not valid modified UTF-7 (RFC 3501 section 5.1.3)");
  }
  return name;
}

std::string EncodeMailboxName(std::string_view name) {
  constexpr std::size_t kBytesPerUnitMax = 5;  // "&APw-".
  const auto units = icu::UnicodeString::fromUTF8(name);
  std::string wire(kBytesPerUnitMax * static_cast<std::size_t>(units.length()), '\0');
  const auto size =
      units.extract(0, units.length(), wire.data(), static_cast<std::uint32_t>(wire.size()), kModifiedUtf7);
  wire.resize(static_cast<std::size_t>(size));
  return wire;
}

Result<> CheckMailboxName(std::string_view name) {
  if (name.empty()) return Error(Errc::kInvalid, "a mailbox name must not be empty");
  if (name.size() > kMailboxNameBytesMax) return Error(Errc::kInvalid, "the mailbox name is longer than 1000 bytes");
  for (const char c : name) {
    if (static_cast<unsigned char>(c) < 0x20 || c == 0x7f) {
      return Error(Errc::kInvalid, "a mailbox name must not have control characters");
    }
  }
  if (name.starts_with(kHierarchyDelimiter) || name.ends_with(kHierarchyDelimiter) ||
      name.find("//") != std::string_view::npos) {
    return Error(Errc::kInvalid, "a mailbox name must not have an empty level between its slashes");
  }
  return {};
}

}  // namespace imap
