// How an account's scripts and the console's rules lie in its account values. Pure functions.
// docs/format/account-values.md, and docs/design/sieve.md, "The console's rules"
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "base/fields.h"
#include "base/result.h"
#include "sieve/script_set.h"
#include "store/account_value.h"
#include "store/types.h"

namespace sieve {

// What `trace` calls the script of the console's rules.
inline constexpr char kConsoleScript[] = "console";

// The out-of-office reply, forwarding and filing rules that the console and the API edit. Mail clients do not see them.
struct ConsoleRules {
  std::string settings{};                            // As JSON. Empty: they were never saved.
  std::string script{};                              // Generated from the settings. Empty: they do nothing.
  std::vector<std::string> administrator_targets{};  // The forwarding that somebody other than the user has set.

  friend bool operator==(const ConsoleRules&, const ConsoleRules&) = default;
};

// The account that had the address of a forwarding target when the scripts first named it.
struct FormerOwner {
  std::string target;
  store::AccountId account{};  // 0: it is not known.
  friend auto Fields(base::Of<FormerOwner> auto& v) { return std::tie(v.target, v.account); }
};

struct ScriptListing {
  ScriptTexts texts;
  std::string active;  // Empty: none is.
  ConsoleRules rules{};
  std::vector<FormerOwner> former_owners{};
  // This describes what was read, and is not stored.
  std::uint64_t revision = 0;  // That of the last change, if anything is active. A restore is no change.
};

struct StoredScript {
  static constexpr std::string_view kName = "sieve/scripts/";
  static constexpr std::uint8_t kRecordVersion = 1;
  std::string text;
  friend auto Fields(base::Of<StoredScript> auto& v) { return std::tie(v.text); }
};

// Exists only while a script or the console's rules are active: the store goes by that.
struct ActiveScript {
  static constexpr std::string_view kName = store::kActiveScript;
  static constexpr std::uint8_t kRecordVersion = 1;
  std::string name;
  bool is_migrated = false;  // False: it may name a script in which an older release has stored the console's rules.
  std::vector<FormerOwner> former_owners{};
  std::uint64_t saved_revision = 0;  // Set by a restore: the revision that this value had in the backup.
  friend auto Fields(base::Of<ActiveScript> auto& v) {
    return std::tie(v.name, v.is_migrated, v.former_owners, v.saved_revision);
  }
};

// No client can use the name of this record, which has a '/'.
struct StoredRules {
  static constexpr std::string_view kName = "sieve/scripts//console";
  static constexpr std::uint8_t kRecordVersion = 1;
  std::string text;  // Its first `script_bytes` are ConsoleRules::script. Older releases stored more behind them.
  std::uint64_t script_bytes = 0;
  std::string settings{};
  std::vector<std::string> administrator_targets{};
  std::string client_script{};  // The active one, while ActiveScript names this record.
  friend auto Fields(base::Of<StoredRules> auto& v) {
    return std::tie(v.text, v.script_bytes, v.settings, v.administrator_targets, v.client_script);
  }
};

// `values` are those below store::kScriptPrefix. Errors: those of base::DecodeRecord.
base::Result<ScriptListing> DecodeListing(const store::ValueListing& values);
// The batch that makes `stored` hold `listing`; empty if it does. It fails if another writer comes first.
std::vector<store::ValueChange> ChangesToStore(const store::ValueListing& stored, const ScriptListing& listing);

// The bytes with which the value ActiveScript of a backup is restored. Errors: those of base::DecodeRecord.
base::Result<std::string> ActiveScriptToRestore(const store::AccountValue& saved);

// Up to release fc27dab5 the console stored its rules as an ordinary script.
struct LegacyRules {
  ConsoleRules rules;
  std::string included;  // The user's own script. May be empty.
};
// Nothing: a person or another program has written or changed this script. Takes hostile bytes.
std::optional<LegacyRules> ReadLegacyRules(std::string_view text);

}  // namespace sieve
