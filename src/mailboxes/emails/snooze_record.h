// Snooze: the account record of an Email that waits in a folder until a time. docs/format/account-values.md
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>

#include "base/clock.h"
#include "base/fields.h"
#include "store/emails/email_ids.h"
#include "store/types.h"

namespace mailboxes {

// The id survives a rename. The path serves when the folder has been made again, by an undelete or a restore.
struct RememberedFolder {
  store::FolderId id{};
  std::string path{};

  friend bool operator==(const RememberedFolder&, const RememberedFolder&) = default;
  friend auto Fields(base::Of<RememberedFolder> auto& v) { return std::tie(v.id, v.path); }
};

// What the user has asked for.
struct SnoozeDetails {
  base::WallTime until{};
  std::optional<RememberedFolder> return_to{};  // Nothing: the INBOX.
  store::Flags add{};                           // At its return.
  store::Flags remove{};

  friend bool operator==(const SnoozeDetails&, const SnoozeDetails&) = default;
  friend auto Fields(base::Of<SnoozeDetails> auto& v) { return std::tie(v.until, v.return_to, v.add, v.remove); }
};

// Its key is the Email's id, and the same key names its due work.
struct Snooze {
  static constexpr std::string_view kName = "snooze/";
  static constexpr std::uint8_t kRecordVersion = 1;
  // Never renumber.
  enum class Stage : std::uint8_t { kWaiting = 0, kReturning = 1, kReturned = 2 };
  friend constexpr auto LastOf(Stage /*any*/) { return Stage::kReturned; }

  SnoozeDetails details{};
  Stage stage = Stage::kWaiting;
  RememberedFolder folder{};
  std::uint32_t uid = 0;         // Of its copy there. 0: it is on its way, and any copy there counts.
  std::uint64_t size_bytes = 0;  // With the date in the key, it finds an Email whose id a restore has changed.

  friend auto Fields(base::Of<Snooze> auto& v) { return std::tie(v.details, v.stage, v.folder, v.uid, v.size_bytes); }
};

}  // namespace mailboxes
