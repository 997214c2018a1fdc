// Applies of entries about accounts.
#include <algorithm>
#include <utility>

#include <rocksdb/db.h>

#include "store/blobs/blob_rows.h"
#include "store/emails/email_rows.h"
#include "store/index/account_rows.h"
#include "store/index/account_values.h"
#include "store/index/quota_rows.h"
#include "store/log/apply.h"
#include "store/log/results.h"

namespace store {

namespace {

std::int64_t CountKeyless(const AccountRow& account) {
  return LacksScramKeys(account.password_hash, account.scram_keys) ? 1 : 0;
}

base::Result<std::string> Create(Changeset& changes, replog::PartitionId partition, const CredentialsEntry& entry) {
  if (FindAccountNumber(changes, partition, entry.address).has_value()) {
    return base::Error(base::Errc::kExists, "the account " + std::string(entry.address) + " exists already");
  }
  PartitionRow& state = changes.ChangePartition(partition);
  const std::uint32_t number = state.id_next++;
  AccountRow account;
  account.address = entry.address;
  account.password_hash = entry.password_hash;
  account.scram_keys = entry.scram_keys;
  // Above all that an earlier account may have used: the address may have been another account before.
  account.uid_validity_next = std::max(state.uid_validity_floor + 1, entry.uid_validity);
  // Entries of older programs name none: then the account begins with a small one, and takes only greater ones along.
  if (entry.uid_validity != 0) {
    const RowKey key = RowKey(partition, RowKind::kUidValidity).Text(entry.address);
    auto used = changes.GetRow<UidValidityRow>(key).value_or(UidValidityRow());
    used.own_first = account.uid_validity_next;
    changes.PutRow(key, used);
  }
  NameTree tree(&changes, partition, number, account);
  // The INBOX has the number of its account, so that a delivery finds it without a row between.
  tree.AddMailbox(kInbox, number);
  tree.Write();
  changes.ChangeQuota(partition, number);
  std::string value;
  base::Encoder(value).U32(number);
  changes.Put(RowKey(partition, RowKind::kAddress).Text(entry.address), value);
  changes.effects().accounts.push_back({partition, account.address, number});
  changes.effects().without_scram_keys += CountKeyless(account);
  return EncodeAccountResult(number);
}

base::Result<std::string> Replace(Changeset& changes, replog::PartitionId partition, const CredentialsEntry& entry) {
  const auto number = FindAccountNumber(changes, partition, entry.address);
  if (!number.has_value()) return NoAccount();
  const RowKey key = RowKey(partition, RowKind::kAccount).U32(*number);
  auto account = changes.GetRow<AccountRow>(key);
  if (!account.has_value()) return NoAccount();
  // The keys were made of a password that fitted the hash: another one may have been set since.
  const bool is_late = account->password_hash != entry.password_hash || !account->scram_keys.empty();
  if (entry.change == CredentialsChange::kAddKeys && is_late) return std::string();
  changes.effects().without_scram_keys -= CountKeyless(*account);
  account->password_hash = entry.password_hash;
  account->scram_keys = entry.scram_keys;
  changes.effects().without_scram_keys += CountKeyless(*account);
  changes.PutRow(key, *account);
  return std::string();
}

}  // namespace

base::Result<std::string> Apply(Changeset& changes, replog::PartitionId partition, const CreateAccountEntry& entry) {
  return Create(changes, partition,
                {.change = CredentialsChange::kCreateAccount,
                 .address = entry.address,
                 .password_hash = entry.password_hash,
                 .scram_keys = {}});
}

base::Result<std::string> Apply(Changeset& changes, replog::PartitionId partition, const SetPasswordEntry& entry) {
  return Replace(changes, partition,
                 {.change = CredentialsChange::kReplace,
                  .address = entry.address,
                  .password_hash = entry.password_hash,
                  .scram_keys = {}});
}

base::Result<std::string> Apply(Changeset& changes, replog::PartitionId partition, const CredentialsEntry& entry) {
  return entry.change == CredentialsChange::kCreateAccount ? Create(changes, partition, entry)
                                                           : Replace(changes, partition, entry);
}

base::Result<std::string> Apply(Changeset& changes, replog::PartitionId partition, const SwapCredentialsEntry& entry) {
  const auto number = FindAccountNumber(changes, partition, entry.address);
  const auto account = changes.GetRow<AccountRow>(RowKey(partition, RowKind::kAccount).U32(number.value_or(0)));
  if (!account.has_value()) return NoAccount();
  // With the new hash it is a retry of this entry.
  if (account->password_hash != entry.old_hash && account->password_hash != entry.password_hash) {
    return base::Error(base::Errc::kExists, "the account's password or lock has changed meanwhile; try again");
  }
  return Replace(changes, partition,
                 {.change = CredentialsChange::kReplace,
                  .address = entry.address,
                  .password_hash = entry.password_hash,
                  .scram_keys = entry.scram_keys});
}

base::Result<std::string> Apply(Changeset& changes, replog::PartitionId partition, const RenameAccountEntry& entry) {
  const RowKey key = RowKey(partition, RowKind::kAccount).U32(entry.account);
  auto account = changes.GetRow<AccountRow>(key);
  if (!account.has_value()) return NoAccount();
  if (account->address == entry.to) return std::string();
  if (FindAccountNumber(changes, partition, entry.to).has_value()) {
    return base::Error(base::Errc::kExists, "the account " + std::string(entry.to) + " exists already");
  }
  const std::string from = std::exchange(account->address, std::string(entry.to));
  changes.PutRow(key, *account);
  for (const RowKind kind : {RowKind::kAddress, RowKind::kUidValidity}) {
    const RowKey old_key = RowKey(partition, kind).Text(from);
    if (const std::optional<std::string> row = changes.Get(old_key)) {
      changes.Put(RowKey(partition, kind).Text(entry.to), *row);
      changes.Delete(old_key);
    }
  }
  // As after a removal: the old address may become another account.
  PartitionRow& state = changes.ChangePartition(partition);
  state.uid_validity_floor = std::max(state.uid_validity_floor, account->uid_validity_next - 1);
  changes.effects().accounts.push_back({partition, from, 0});
  changes.effects().accounts.push_back({partition, account->address, entry.account});
  return std::string();
}

base::Result<std::string> Apply(Changeset& changes, replog::PartitionId partition, const ForgetAddressEntry& entry) {
  if (!FindAccountNumber(changes, partition, entry.address).has_value()) {
    changes.Delete(RowKey(partition, RowKind::kUidValidity).Text(entry.address));
  }
  return std::string();
}

base::Result<std::string> Apply(Changeset& changes, replog::PartitionId partition, const RemoveAccountEntry& entry) {
  const auto number = FindAccountNumber(changes, partition, entry.address);
  if (!number.has_value()) return NoAccount();
  auto tree = NameTree::Open(&changes, partition, *number);
  if (!tree.has_value()) return NoAccount();
  for (const auto& [name, row] : tree->ReadAll()) {
    if (row.mailbox != 0) changes.DropMailbox(partition, row.mailbox);
  }
  changes.DeletePrefix(RowKey(partition, RowKind::kName).U32(*number));
  changes.DeletePrefix(ValuesKey(partition, *number));
  DropBlobs(changes, partition, *number);
  if (changes.Quota(partition, *number).emails.is_enabled)
    changes.DeletePrefix(LogKey(MakeId<AccountId>(partition, *number)));
  changes.Delete(RowKey(partition, RowKind::kAccount).U32(*number));
  changes.Delete(RowKey(partition, RowKind::kAddress).Text(entry.address));
  changes.Delete(WarningKey(partition, *number));
  changes.DropQuota(partition, *number);
  PartitionRow& state = changes.ChangePartition(partition);
  state.uid_validity_floor = std::max(state.uid_validity_floor, tree->account().uid_validity_next - 1);
  changes.effects().accounts.push_back({partition, std::string(entry.address), 0});
  changes.effects().without_scram_keys -= CountKeyless(tree->account());
  return std::string();
}

base::Result<std::string> Apply(Changeset& changes, replog::PartitionId partition, const SetQuotaEntry& entry) {
  const auto number = FindAccountNumber(changes, partition, entry.address);
  if (!number.has_value()) return NoAccount();
  changes.ChangeQuota(partition, *number).own = entry.own;
  return std::string();
}

}  // namespace store
