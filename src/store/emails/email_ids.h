// The ids of Emails, threads and folders, and their text for JMAP (RFC 8620 §1.2) and IMAP (RFC 8474).
// docs/design/storage.md, "Emails and the change log"
#pragma once

#include <compare>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>

#include "base/clock.h"
#include "base/fields.h"
#include "base/id.h"
#include "store/types.h"

namespace store {

// The same for all copies of a message in an account: COPY, MOVE and undelete keep it. Ids sort by date.
struct EmailId {
  base::WallTime received{};  // The internal date.
  std::uint64_t digest = 0;

  friend auto operator<=>(const EmailId&, const EmailId&) = default;
  friend auto Fields(base::Of<EmailId> auto& v) { return std::tie(v.received, v.digest); }
};

using ThreadId = base::Id<struct ThreadIdTag>;

// A rename keeps it. The UIDVALIDITY is part of it because a mailbox's number alone could be given again after a
// restore. For a Mailbox that exists it is {mailbox.id, mailbox.uid_validity}.
struct FolderId {
  MailboxId mailbox{};  // Its number is 0 for a name that is only a parent of others (\Noselect).
  std::uint32_t uid_validity = 0;

  bool is_selectable() const { return NumberOf(mailbox) != 0; }
  friend auto operator<=>(const FolderId&, const FolderId&) = default;
  friend auto Fields(base::Of<FolderId> auto& v) { return std::tie(v.mailbox, v.uid_validity); }
};

// A capital letter for the kind (M, T, F), and a fixed number of lowercase hexadecimal digits.
std::string FormatId(const EmailId& id);
std::string FormatId(ThreadId id);
std::string FormatId(const FolderId& id);

// Nothing: FormatId() never gives this text.
std::optional<EmailId> ParseEmailId(std::string_view text);
std::optional<ThreadId> ParseThreadId(std::string_view text);
std::optional<FolderId> ParseFolderId(std::string_view text);

}  // namespace store

template <>
struct std::hash<store::EmailId> {
  std::size_t operator()(const store::EmailId& id) const noexcept { return id.digest; }
};
