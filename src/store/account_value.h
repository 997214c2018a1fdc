// Account values: small named values that belong to one account, such as its settings. They are replicated, backed up
// and removed with the account. docs/format/account-values.md
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.h"

namespace store {

inline constexpr std::size_t kValueNameBytesMax = 512;
inline constexpr std::size_t kValueBytesMax = 128u << 10;
// Of one batch, which must fit into one log entry. Names count as bytes too, here and below.
inline constexpr std::size_t kBatchChangesMax = 1000;
inline constexpr std::size_t kBatchBytesMax = 192u << 10;
// Of one account.
inline constexpr std::uint32_t kAccountValuesMax = 10'000;
inline constexpr std::uint64_t kAccountValueBytesMax = 4u << 20;

// Each batch that is applied gives its account a greater revision, and the values that it sets get that revision. A
// value that does not exist has this one, and so has an account whose values were never changed.
inline constexpr std::uint64_t kNoRevision = 0;

struct AccountValue {
  std::string name;
  std::uint64_t revision = kNoRevision;
  std::string bytes;
};

struct ValueListing {
  std::uint64_t revision = kNoRevision;  // Of the account, at the moment of the listing.
  std::vector<AccountValue> values;      // In the order of their names.
};

struct ValueChange {
  std::string name;                    // Printable UTF-8. Levels are separated by '/', as in "sieve/scripts/main".
  std::optional<std::string> bytes{};  // Nothing: the value is removed, if it exists.
  // The batch is refused unless the value has this revision. Nothing: any revision will do.
  std::optional<std::uint64_t> expected_revision{};
};

// Changes that take effect together or not at all. MailStore::NewValueBatch makes one.
struct ValueBatch {
  std::uint64_t id = 0;  // Random. It tells a retry of this batch from an equal batch of another writer.
  base::WallTime created;
  std::vector<ValueChange> changes;
};

// Sieve scripts are the values below this prefix. While the second one exists, the account's mail has to go through its
// script: MailStore::Deliver refuses it, and MailStore::File takes it.
inline constexpr std::string_view kScriptPrefix = "sieve/";
inline constexpr std::string_view kActiveScript = "sieve/active";
// Work that is due at a time (gateway::DueWork). The store tells AccountAdmin's watcher when such a value changes.
inline constexpr std::string_view kDuePrefix = "due/";
// The value that holds the account's AccessList (sharing/access_list.h).
inline constexpr std::string_view kAccessListName = "acl";

// The bytes of such a value are never shown or logged, and never taken from a log that has lost entries.
inline bool IsSecretName(std::string_view name) {
  return name.starts_with("secret/");
}

}  // namespace store
