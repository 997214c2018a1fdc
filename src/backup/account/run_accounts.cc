#include "backup/account/run_accounts.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "accounts/lifecycle/removal.h"
#include "backup/partition_reader.h"
#include "mail/address/removed_address.h"
#include "replog/slot_map.h"
#include "store/index/account_values.h"
#include "store/index/site_values.h"

namespace backup {

using base::Errc;
using base::Error;
using base::Result;
using store::RowKind;

namespace {

std::string KeyInRun(const store::RowKey& key) {
  return key.text().substr(store::kKindOffset);
}

std::string KeyOfNamedRow(RowKind kind, std::string_view name) {
  return KeyInRun(store::RowKey(store::kSitePartition, kind).Text(name));
}

Error DamagedRows(replog::PartitionId partition) {
  return Error(Errc::kCorrupt, fmt::format("metadata of partition {} is damaged in the backup", partition.value()));
}

}  // namespace

std::string KeyOfRow(RowKind kind, std::uint32_t number) {
  return KeyInRun(store::RowKey(store::kSitePartition, kind).U32(number));
}

Result<std::unique_ptr<RunAccounts>> RunAccounts::Open(Repository* repository, const StoredRun& run,
                                                       base::WallTime now) {
  auto accounts = std::unique_ptr<RunAccounts>(new RunAccounts(repository, run, now));
  ASSIGN_OR_RETURN(accounts->manifest_, ReadManifest(repository, run));
  if (accounts->manifest_.mailbox_partitions == 0) return Error(Errc::kCorrupt, "the backup has no mailbox partitions");
  return accounts;
}

RunAccounts::~RunAccounts() {
  // The credentials of a restore may only allow reading.
  base::Ignore(repository_->RecordDamage());
}

Result<std::optional<std::string>> RunAccounts::ReadRow(replog::PartitionId partition, std::string key) {
  if (std::ranges::count(manifest_.partitions_missing, partition) > 0) {
    return Error(Errc::kCorrupt,
                 fmt::format("the backup lacks partition {}, whose nodes were all down", partition.value()));
  }
  const SavedPartition* const saved = manifest_.FindPartition(partition);
  if (saved == nullptr) return std::nullopt;
  PartitionReader reader(repository_, *saved);
  ASSIGN_OR_RETURN(auto rows, reader.FindOtherRows({std::move(key)}));
  if (!rows.empty()) return std::move(rows.begin()->second);
  if (!reader.lost().empty()) return DamagedRows(partition);
  return std::nullopt;
}

template <class Record>
Result<std::optional<Record>> RunAccounts::ReadSiteRow(std::string_view key) {
  const std::string name = KeyOfRow(RowKind::kAccountValue, 0).append(Record::kName).append(key);
  ASSIGN_OR_RETURN(const std::optional<std::string> bytes, ReadRow(store::kSitePartition, name));
  if (!bytes) return std::nullopt;
  store::ValueRow row;
  if (!row.DecodeFrom(*bytes)) return DamagedRows(store::kSitePartition);
  ASSIGN_OR_RETURN(auto decoded, base::DecodeRecord<Record>(row.bytes));
  return std::move(decoded.record);
}

Result<store::AccountId> RunAccounts::Find(const std::string& address) {
  // Most accounts need no placement, so a damaged site table must not hide them.
  const auto placement = ReadSiteRow<store::Placement>(address);
  if (!placement && placement.error().code() != Errc::kCorrupt) return Error(placement.error());
  const replog::PartitionId partition =
      placement && *placement ? store::PartitionOf((*placement)->account)
                              : replog::MailboxPartitionOfSlot(replog::SlotOf(address), manifest_.mailbox_partitions);
  ASSIGN_OR_RETURN(const auto number, ReadRow(partition, KeyOfNamedRow(RowKind::kAddress, address)));
  if (number && number->size() == sizeof(std::uint32_t))
    return store::MakeId<store::AccountId>(partition, base::LoadLe<std::uint32_t>(number->data()));
  RETURN_IF_ERROR(placement);
  return Error(Errc::kNotFound, "there is no account " + address);
}

Result<RunAccountList> RunAccounts::List() {
  RunAccountList list{.accounts = {}, .is_complete = manifest_.partitions_missing.empty()};
  const std::string prefix = KeyOfNamedRow(RowKind::kAccount, {});
  for (const SavedPartition& partition : manifest_.partitions) {
    if (partition.is_queue() || partition.sizes.accounts == 0) continue;
    PartitionReader reader(repository_, partition);
    RETURN_IF_ERROR(reader.VisitOtherRows(prefix, [&](const Row& row) {
      store::AccountRow account;
      if (row.key.size() != prefix.size() + sizeof(std::uint32_t) || !account.DecodeFrom(row.value)) return Result<>();
      list.accounts.push_back({.id = store::MakeId<store::AccountId>(partition.id, store::KeyU32(row.key, 1)),
                               .address = std::move(account.address)});
      return Result<>();
    }));
    if (!reader.lost().empty()) list.is_complete = false;
  }
  for (RunAccount& account : list.accounts) {
    const Result<> undone = UndoRemoval(&account);
    if (!undone && undone.error().code() != Errc::kCorrupt) return Error(undone.error());
  }
  return list;
}

Result<> RunAccounts::Describe(RunAccount* account) {
  ASSIGN_OR_RETURN(const SavedPartition* const partition, PartitionOfAccount(account->id));
  const std::string own = KeyOfRow(RowKind::kAccount, store::NumberOf(account->id));
  const std::string inbox = KeyOfRow(RowKind::kMailbox, store::NumberOf(account->id));
  const std::string quota = KeyInRun(store::QuotaKey(partition->id, store::NumberOf(account->id)));
  PartitionReader reader(repository_, *partition);
  ASSIGN_OR_RETURN(auto rows, reader.FindOtherRows({own, inbox, quota}));
  store::AccountRow row;
  if (!rows.contains(own) || !row.DecodeFrom(rows[own])) {
    if (!reader.lost().empty()) return DamagedRows(partition->id);
    return Error(Errc::kNotFound, "there is no account with the id " + accounts::KeyOf(account->id));
  }
  account->address = row.address;
  account->stored_address = row.address;
  account->credentials = {std::move(row.password_hash), std::move(row.scram_keys)};
  if (store::MailboxRow mailbox; mailbox.DecodeFrom(rows[inbox])) account->inbox_uid_validity = mailbox.uid_validity;
  if (store::QuotaRow found; found.DecodeFrom(rows[quota])) account->quota = found;
  return UndoRemoval(account);
}

Result<> RunAccounts::UndoRemoval(RunAccount* account) {
  if (!mail::IsRemovedAddress(account->address)) return {};
  ASSIGN_OR_RETURN(const auto removal, ReadSiteRow<accounts::Removal>(accounts::KeyOf(account->id)));
  if (!removal) return {};
  account->address = removal->address;
  account->quota.own = {.bytes = removal->quota_bytes, .mails = removal->quota_mails};
  return {};
}

Result<const SavedPartition*> RunAccounts::PartitionOfAccount(store::AccountId id) const {
  const SavedPartition* const partition = manifest_.FindPartition(store::PartitionOf(id));
  if (partition != nullptr && !partition->is_queue()) return partition;
  if (std::ranges::count(manifest_.partitions_missing, store::PartitionOf(id)) > 0)
    return Error(Errc::kCorrupt, "the backup lacks this account's partition, whose nodes were all down");
  return Error(Errc::kNotFound, "there is no account with the id " + accounts::KeyOf(id));
}

Result<bool> RunAccounts::HasGiven(replog::PartitionId partition, std::uint32_t number) {
  ASSIGN_OR_RETURN(const auto bytes, ReadRow(partition, KeyOfNamedRow(RowKind::kPartition, {})));
  store::PartitionRow row;
  return bytes && row.DecodeFrom(*bytes) && number < row.id_next;
}

Result<std::vector<store::AccountValue>> RunAccounts::ReadSiteRows(const salvage::SiteRowFilter& filter) {
  const std::string prefix = KeyOfRow(RowKind::kAccountValue, 0);
  RETURN_IF_ERROR(ReadRow(store::kSitePartition, prefix));
  std::vector<store::AccountValue> rows;
  const SavedPartition* const partition = manifest_.FindPartition(store::kSitePartition);
  if (partition == nullptr) return rows;
  PartitionReader reader(repository_, *partition);
  store::ValueRow value;
  RETURN_IF_ERROR(reader.VisitOtherRows(prefix, [&](const Row& row) {
    const std::string_view name = row.key.substr(prefix.size());
    if (!name.empty() && value.DecodeFrom(row.value) && filter.Selects(name, value.bytes))
      rows.push_back({std::string(name), value.revision, value.bytes});
    return Result<>();
  }));
  if (!reader.lost().empty()) return DamagedRows(store::kSitePartition);
  return rows;
}

Result<std::string> RunAccounts::ReadSiteValue(std::string_view name) {
  ASSIGN_OR_RETURN(const auto bytes, ReadRow(store::kSitePartition, KeyOfNamedRow(RowKind::kSiteValue, name)));
  store::SiteValueRow row;
  std::string value;
  if (!bytes) return value;
  if (!row.DecodeFrom(*bytes)) return DamagedRows(store::kSitePartition);
  for (std::uint32_t number = 0; number < row.pieces; ++number) {
    const auto key = store::RowKey(store::kSitePartition, RowKind::kSitePiece).U64(row.put).U32(number);
    ASSIGN_OR_RETURN(const auto piece, ReadRow(store::kSitePartition, KeyInRun(key)));
    if (!piece) return DamagedRows(store::kSitePartition);
    value += *piece;
  }
  return value;
}

}  // namespace backup
