// Retention rules: after how many days mail is expunged from a folder. Pure. docs/guide/undelete.md
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "base/clock.h"
#include "base/fields.h"
#include "base/result.h"
#include "store/types.h"

namespace retention {

inline constexpr std::uint64_t kDaysMax = 3650;
// Nothing expires this soon after a start, when the clock may not have been set yet.
inline constexpr std::chrono::minutes kWaitAfterStart{10};

// For a folder and the folders below it. Zero days: their mail stays.
struct FolderRule {
  std::string folder;
  std::chrono::days days{0};
  friend bool operator==(const FolderRule&, const FolderRule&) = default;
};
// "Lists/Announcements=90". Errors: kInvalid.
base::Result<FolderRule> ParseFolderRule(std::string_view text);

struct FolderRules {
  std::chrono::days trash{0};  // For the folder with this special use, whatever its name. Zero: no rule.
  std::chrono::days junk{0};
  std::vector<FolderRule> named{};

  bool empty() const { return trash.count() == 0 && junk.count() == 0 && named.empty(); }
  // The rule of the nearest folder at or above the name; a named one before that of a special use. `mailboxes` are
  // all of the account. Nothing: the folder's mail stays.
  std::optional<FolderRule> RuleFor(std::string_view name, const std::vector<store::Mailbox>& mailboxes) const;
};

// An account record, whose key is a folder's UIDVALIDITY. The age that counts is the time that a message has spent in
// the folder, and not its date: mail from last year must not vanish as soon as it is moved to Trash. The store does not
// keep that time, so the folder's UIDNEXT is noted once a day.
struct FolderAges {
  static constexpr std::string_view kName = "retention/";
  static constexpr std::uint8_t kRecordVersion = 1;

  std::string rule{};         // FolderRule::folder. Under another rule the count begins anew.
  base::WallTime noted_at{};  // When the rule last looked at the folder, to within a day.
  // At each of these times, all messages with a smaller UID were in the folder already. The oldest first.
  std::vector<std::pair<base::WallTime, std::uint32_t>> samples{};

  // Notes `uid_next` if a sample is due, and drops samples that are no longer needed. Returns the UID below which all
  // messages have been in the folder for the rule's days. The time between two calls counts by base::AgeOf(). A time
  // without the rule counts like downtime, as base::kUnmeasuredTimeMax at most.
  std::uint32_t Advance(const base::Clock& clock, std::uint32_t uid_next, const FolderRule& by);

  friend bool operator==(const FolderAges&, const FolderAges&) = default;
  friend auto Fields(base::Of<FolderAges> auto& v) { return std::tie(v.rule, v.noted_at, v.samples); }
};

}  // namespace retention
