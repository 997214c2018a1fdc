#include "store/account_admin.h"

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <rocksdb/db.h>

#include "mail/address/address_domain.h"
#include "mail/address/archive_shard.h"
#include "mail/address/removed_address.h"
#include "store/engine/engine.h"
#include "store/index/account_values.h"
#include "store/index/queries.h"

namespace store {

bool AccountQuery::Matches(std::string_view address) const {
  const std::string_view domain = mail::DomainOf(address);
  if (domain == mail::kShardDomain) return false;
  // A removed account is found only by a query that names its reserved domain.
  return address.contains(text) &&
         (domains.empty() ? domain != mail::kRemovedDomain : std::ranges::find(domains, domain) != domains.end());
}

async::Task<base::Result<std::vector<ListedAccount>>> AccountAdmin::Search(std::vector<replog::PartitionId> partitions,
                                                                           AccountQuery query) {
  return engine_->ScanAll([partitions = std::move(partitions), query = std::move(query)](const ReadView& view) {
    return SearchAccounts(view, partitions, query);
  });
}

async::Task<base::Result<ValueListing>> AccountAdmin::ListValuePage(AccountId account, ValueQuery query) {
  return engine_->Read(PartitionOf(account), [account, query = std::move(query)](const ReadView& view) {
    return QueryValuePage(view, account, query);
  });
}

async::Task<base::Result<>> AccountAdmin::SwapCredentials(std::string address, std::string old_hash,
                                                          Credentials credentials) {
  if (credentials.scram_keys.size() > kScramKeysBytesMax) {
    co_return base::Error(base::Errc::kInvalid, "the keys for SCRAM are too long");
  }
  const SwapCredentialsEntry entry{.address = address,
                                   .old_hash = old_hash,
                                   .password_hash = credentials.password_hash,
                                   .scram_keys = credentials.scram_keys};
  CO_RETURN_IF_ERROR(
      co_await engine_->Propose(engine_->PartitionOfAddress(address), EntryType::kSwapCredentials, entry));
  co_return base::Result<>();
}

async::Task<base::Result<>> AccountAdmin::Rename(AccountId account, std::string to) {
  if (engine_->PartitionOfAddress(to) != PartitionOf(account)) {
    co_return base::Error(base::Errc::kBusy, "the leader of this account has not heard of the new address yet");
  }
  const RenameAccountEntry entry{.account = NumberOf(account), .to = to};
  CO_RETURN_IF_ERROR(co_await engine_->Propose(PartitionOf(account), EntryType::kRenameAccount, entry));
  co_return base::Result<>();
}

async::Task<base::Result<>> AccountAdmin::ForgetAddress(std::string address) {
  const replog::PartitionId partition = engine_->PartitionOfAddress(address);
  ASSIGN_OR_CO_RETURN(const std::vector<MailboxId> garbage,
                      co_await engine_->ScanAll([](const ReadView& view) { return QueryGarbage(view); }));
  if (std::ranges::any_of(garbage, [partition](MailboxId mailbox) { return PartitionOf(mailbox) == partition; })) {
    co_return base::Error(base::Errc::kBusy, "its mail is still being removed");
  }
  CO_RETURN_IF_ERROR(co_await engine_->Propose(partition, EntryType::kForgetAddress, ForgetAddressEntry{address}));
  co_return base::Result<>();
}

async::Task<base::Result<std::vector<AccountId>>> AccountAdmin::FindAccountsWithDueWork(replog::PartitionId partition) {
  return engine_->Scan(partition,
                       [partition](const ReadView& view) { return QueryAccountsWithDueWork(view, partition); });
}

void AccountAdmin::WatchDueWork(std::function<void(AccountId)> watcher) {
  engine_->WatchDueWork(std::move(watcher));
}

async::Task<base::Result<>> AccountAdmin::CompactIndex(replog::PartitionId partition) {
  return engine_->CompactIndex(partition);
}

}  // namespace store
