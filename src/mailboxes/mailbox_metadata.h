// The annotations of a mailbox or of the server, as an account record. docs/format/account-values.md, "Records"
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "base/record.h"

namespace mailboxes {

// Its key is the mailbox's UIDVALIDITY, which no other mailbox of the account has, and which survives a rename and a
// restore. The server's key is 0.
struct MailboxMetadata {
  static constexpr std::string_view kName = "imap/metadata/";
  static constexpr std::uint8_t kRecordVersion = 1;

  std::vector<std::pair<std::string, std::string>> entries;  // Names and values, sorted by name.

  friend auto Fields(base::Of<MailboxMetadata> auto& v) { return std::tie(v.entries); }
};

}  // namespace mailboxes
