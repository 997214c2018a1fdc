// The file `carried-state`, by which a full restore hands the node the locks, leavers, erasures and legal holds of the
// volume that it has replaced. docs/design/backup.md, "The replaced volume"
#pragma once

#include <cstdint>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "base/clock.h"
#include "base/fields.h"
#include "base/result.h"
#include "node/config/config.h"
#include "store/account_value.h"
#include "store/types.h"

namespace node {

struct CarriedState {
  static constexpr std::uint8_t kRecordVersion = 1;

  std::string site{};                                        // As SiteId, or the id of a segment backup's volume.
  std::vector<store::AccountId> locked{};                    // Also the removed, purged and erased accounts.
  std::vector<std::pair<std::string, std::string>> holds{};  // The key and the bytes of each accounts::LegalHold.
  // Also those whose erasure was under way. Each has the UIDVALIDITY of its INBOX, or 0 if its id is in doubt.
  std::vector<std::pair<store::AccountId, std::uint32_t>> erased{};
  std::vector<store::AccountId> offboarded{};  // The leavers among `locked`.
  base::WallTime backup_time{};                // Identifies the backup for which the ids in `erased` have been judged.

  // Takes what a row of the replaced volume's site table says.
  void AddRow(const store::AccountValue& row);
  // Takes a locked account of that volume, with its values.
  void AddLocked(store::AccountId account, const std::vector<store::AccountValue>& values);

  friend bool operator==(const CarriedState&, const CarriedState&) = default;
  friend auto Fields(base::Of<CarriedState> auto& v) {
    return std::tie(v.site, v.locked, v.erased, v.holds, v.offboarded, v.backup_time);
  }
};

// Returns the account or domain that an element of CarriedState::holds names.
std::string NameOfHold(const std::string& key, const std::string& bytes);

// All of these block. Errors of the first: kNotFound (nothing waits), kCorrupt.
base::Result<CarriedState> ReadCarriedState(const NodeConfig& config);
base::Result<> WriteCarriedState(const NodeConfig& config, const CarriedState& state);
base::Result<> RemoveCarriedState(const NodeConfig& config);

}  // namespace node
