#include "node/backup/carried_state.h"

#include <filesystem>
#include <fstream>
#include <optional>
#include <sstream>
#include <system_error>

#include "accounts/legal_hold.h"
#include "accounts/lifecycle/tombstone.h"
#include "accounts/profile.h"
#include "admin/accounts/access_digests.h"
#include "base/record.h"
#include "base/replace_file.h"
#include "node/accounts/erasure.h"
#include "node/backup/site_id.h"

namespace node {
namespace {

std::string CarriedStatePath(const NodeConfig& config) {
  return config.data_folder + "/carried-state";
}

// Returns nothing if the row is of another kind.
template <class Row>
std::optional<Row> DecodeRowOfKind(const store::AccountValue& row) {
  if (!row.name.starts_with(Row::kName)) return std::nullopt;
  auto decoded = base::DecodeRecord<Row>(row.bytes);
  return decoded ? std::optional(std::move(decoded->record)) : std::nullopt;
}

}  // namespace

void CarriedState::AddRow(const store::AccountValue& row) {
  using accounts::LegalHold;
  using accounts::Tombstone;
  if (const auto id = DecodeRowOfKind<SiteId>(row)) site = id->id;
  if (DecodeRowOfKind<LegalHold>(row)) holds.emplace_back(row.name.substr(LegalHold::kName.size()), row.bytes);
  if (const auto tombstone = DecodeRowOfKind<Tombstone>(row)) {
    locked.push_back(accounts::AccountOfKey(row.name.substr(Tombstone::kName.size())));
    if (tombstone->was_locked && admin::WasOffboarded(tombstone->access_digests)) offboarded.push_back(locked.back());
    if (tombstone->is_erased) erased.emplace_back(locked.back(), tombstone->inbox_uid_validity);
  }
  // An erasure that has removed its account has left a tombstone, which says more.
  const auto erasure = DecodeRowOfKind<ErasureRow>(row);
  if (erasure && !erasure->is_removed() && erasure->account != store::AccountId()) {
    locked.push_back(erasure->account);
    erased.emplace_back(erasure->account, 0);
  }
}

void CarriedState::AddLocked(store::AccountId account, const std::vector<store::AccountValue>& values) {
  locked.push_back(account);
  for (const store::AccountValue& value : values) {
    const auto profile = DecodeRowOfKind<accounts::Profile>(value);
    if (profile && profile->is_offboarded) offboarded.push_back(account);
  }
}

base::Result<CarriedState> ReadCarriedState(const NodeConfig& config) {
  const std::string path = CarriedStatePath(config);
  const std::ifstream file(path, std::ios::binary);
  if (!file) return base::ErrnoError("read " + path, errno);
  std::ostringstream bytes;
  bytes << file.rdbuf();
  auto decoded = base::DecodeRecord<CarriedState>(bytes.view());
  if (!decoded) return std::move(decoded).error().In(path);
  return std::move(decoded->record);
}

std::string NameOfHold(const std::string& key, const std::string& bytes) {
  const auto hold = base::DecodeRecord<accounts::LegalHold>(bytes);
  return hold ? hold->record.name : key;
}

base::Result<> WriteCarriedState(const NodeConfig& config, const CarriedState& state) {
  return base::ReplaceFile(CarriedStatePath(config), base::EncodeRecord(state));
}

base::Result<> RemoveCarriedState(const NodeConfig& config) {
  std::error_code failed;
  std::filesystem::remove(CarriedStatePath(config), failed);
  if (failed) return base::ErrnoError("remove " + CarriedStatePath(config), failed.value());
  return {};
}

}  // namespace node
