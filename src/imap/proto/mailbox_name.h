// Mailbox names: UTF-8 inside, by default modified UTF-7 on the wire (RFC 3501 §5.1.3), '/' between the levels.
#pragma once

#include <string>
#include <string_view>

#include "base/result.h"

namespace imap {

inline constexpr char kHierarchyDelimiter = '/';
inline constexpr std::size_t kMailboxNameBytesMax = 1000;

// On the wire. A client asks for UTF-8 by enabling UTF8=ACCEPT or IMAP4rev2.
enum class NameEncoding : bool { kUtf7, kUtf8 };

// The wire name as UTF-8. Only the one canonical encoding of a name is accepted, so two wire names never mean one
// mailbox. Any case of INBOX becomes "INBOX"; "%" and "*" pass, since the patterns of LIST are decoded here too.
// Errors: kInvalid.
base::Result<std::string> DecodeMailboxName(std::string_view wire, NameEncoding encoding = NameEncoding::kUtf7);

// The UTF-8 name as modified UTF-7. Bytes that are no UTF-8 become U+FFFD.
std::string EncodeMailboxName(std::string_view name);

// Whether a mailbox of this name can be made: not empty, no empty level, no control characters, not too long. "%" and
// "*" may stand in it (RFC 3501 §5.1), and match themselves in a pattern. Errors: kInvalid with the sentence for the
// client.
base::Result<> CheckMailboxName(std::string_view name);

}  // namespace imap
