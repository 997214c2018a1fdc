// AccountAdmin: the calls of the store by which accounts are searched, renamed and erased.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "async/asio.h"
#include "base/result.h"
#include "store/mail_store.h"

namespace store {

// One page of accounts, in the order of their addresses.
struct AccountQuery {
  std::string after{};
  std::uint32_t limit = 0;
  std::vector<std::string> domains{};  // Only accounts of these. Empty: of all.
  std::string text{};                  // Only accounts whose address contains this.

  bool Matches(std::string_view address) const;
  friend auto Fields(base::Of<AccountQuery> auto& v) { return std::tie(v.after, v.limit, v.domains, v.text); }
};

struct ListedAccount {
  Account account;
  std::string password_hash{};

  friend auto Fields(base::Of<ListedAccount> auto& v) { return std::tie(v.account, v.password_hash); }
};

// One page of an account's values, in the order of their names.
struct ValueQuery {
  std::string prefix{};
  std::string after{};  // A whole name.
  std::uint32_t limit = 0;

  friend auto Fields(base::Of<ValueQuery> auto& v) { return std::tie(v.prefix, v.after, v.limit); }
};

// Thread and errors: as MailStore, which owns it.
class AccountAdmin {
 public:
  explicit AccountAdmin(MailStore::Engine* engine) : engine_(engine) {}

  async::Task<base::Result<std::vector<ListedAccount>>> Search(std::vector<replog::PartitionId> partitions,
                                                               AccountQuery query);
  // A page ends early when it has kBatchBytesMax, so only an empty one is the end. Errors: kNotFound.
  async::Task<base::Result<ValueListing>> ListValuePage(AccountId account, ValueQuery query);

  // Sets the credentials if the account still has `old_hash`, or has the new hash already. Errors: kNotFound, kExists.
  async::Task<base::Result<>> SwapCredentials(std::string address, std::string old_hash, Credentials credentials);
  // The account keeps its id and all that it has. The site table must place `to` in its partition. Errors: kNotFound,
  // kExists, kBusy (this node does not know that placement yet).
  async::Task<base::Result<>> Rename(AccountId account, std::string to);
  // Removes the last row that names an address whose account is gone. Errors: kBusy (the partition still has mail of
  // removed accounts or mailboxes to purge).
  async::Task<base::Result<>> ForgetAddress(std::string address);

  // The accounts that have a value below kDuePrefix. It takes one seek for each account that has any values.
  async::Task<base::Result<std::vector<AccountId>>> FindAccountsWithDueWork(replog::PartitionId partition);
  // `watcher` hears of each account in which such a value has changed, and of the account 0 of a partition whose rows
  // were all replaced. Null: nobody does.
  void WatchDueWork(std::function<void(AccountId)> watcher);

  // Rewrites the files of this node's index, so that none of them has a deleted row of the partition.
  async::Task<base::Result<>> CompactIndex(replog::PartitionId partition);

 private:
  MailStore::Engine* engine_;
};

}  // namespace store
