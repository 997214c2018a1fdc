// Site: the parts that work on an organisation's accounts needs, and typed access to the rows of the site table.
// docs/design/accounts.md, "The site table"
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "async/asio.h"
#include "async/task_lock.h"
#include "async/worker_pool.h"
#include "base/clock.h"
#include "base/result.h"
#include "gateway/account_records.h"
#include "gateway/client.h"
#include "mail/address/address_domain.h"
#include "routing/address_book.h"
#include "store/site_table.h"

namespace accounts {

class AccountEvents;
class Logins;
class Notices;

// All borrowed. Thread: the engine's.
struct Site {
  gateway::Client* mail = nullptr;
  const base::Clock* clock = nullptr;
  async::WorkerPool* worker = nullptr;
  // Those in force.
  std::function<std::shared_ptr<const routing::AddressBook>()> addresses{};
  // Returns when no node decides by an older revision of the table any more.
  std::function<async::Task<void>(std::uint64_t revision)> spread{};
  // Held by a command that checks something and then changes it. Commands run on one node, the coordinator.
  async::TaskLock* changes = nullptr;
  async::TaskLock* group_sync = nullptr;
  Notices* notices = nullptr;
  Logins* logins = nullptr;
  // How far the fastest clock of another node is ahead of this one's. May be empty.
  std::function<std::chrono::milliseconds()> clock_lead{};
  // By the configuration, and never by a request. Empty: the console is not served.
  std::function<std::string()> console_url{};
  AccountEvents* events = nullptr;
  // From any thread.
  std::function<async::Task<base::Result<bool>>(store::AccountId account)> has_second_factor{};
  // How long a removed account can be undeleted.
  std::function<std::chrono::days()> keep_removed = [] { return std::chrono::days(0); };
};

using mail::DomainOf;

// An account's id as the key of a row.
std::string KeyOf(store::AccountId account);
store::AccountId AccountOfKey(std::string_view key);

template <class T>
bool IsNotFound(const base::Result<T>& result) {
  return !result && result.error().code() == base::Errc::kNotFound;
}

// By this node's replica, at once and from any thread. A row that a newer program wrote counts as missing.
template <store::AccountRecord T>
std::optional<T> FindRow(const store::SiteTable& table, std::string_view key) {
  const std::optional<std::string> bytes = table.Find(T::kName, key);
  if (!bytes) return std::nullopt;
  auto decoded = base::DecodeRecord<T>(*bytes);
  return decoded ? std::optional(std::move(decoded->record)) : std::nullopt;
}

// By the table's leader.
template <store::AccountRecord T>
async::Task<base::Result<std::optional<T>>> ReadRow(gateway::Client* mail, std::string key) {
  return gateway::ReadRecord<T>(mail, store::kSiteTableAccount, std::move(key));
}

// The same for up to `query.limit` rows in the order of their keys. `query` has keys, without T::kName.
template <store::AccountRecord T>
async::Task<base::Result<std::vector<std::pair<std::string, T>>>> ListRows(
    gateway::Client* mail, store::ValueQuery query, store::AccountId account = store::kSiteTableAccount) {
  std::vector<std::pair<std::string, T>> rows;
  query.prefix.insert(0, T::kName);
  if (!query.after.empty()) query.after.insert(0, T::kName);
  while (query.limit > 0) {
    ASSIGN_OR_CO_RETURN(const store::ValueListing page, co_await mail->ListValuePage(account, query));
    if (page.values.empty()) break;
    for (const store::AccountValue& value : page.values) {
      ASSIGN_OR_CO_RETURN(auto decoded, store::DecodeValue<T>(value));
      rows.emplace_back(value.name.substr(T::kName.size()), std::move(decoded.record));
    }
    query.after = page.values.back().name;
    query.limit -= static_cast<std::uint32_t>(page.values.size());
  }
  co_return rows;
}

// For kinds that have few rows. It asks nobody if this node's replica has none.
template <store::AccountRecord T>
async::Task<base::Result<std::vector<std::pair<std::string, T>>>> ListAllRows(gateway::Client* mail) {
  return ListRows<T>(mail, {.limit = mail->site_table().MayHave(T::kName) ? store::kSiteRowsMax : 0});
}

template <store::AccountRecord T>
store::ValueChange PutRow(std::string_view key, const T& row) {
  return {.name = std::string(T::kName) + std::string(key), .bytes = base::EncodeRecord(row)};
}

template <store::AccountRecord T>
store::ValueChange RemoveRow(std::string_view key) {
  return {.name = std::string(T::kName) + std::string(key)};
}

// Changes any number of an account's values. Returns the last revision, or store::kNoRevision without a change.
async::Task<base::Result<std::uint64_t>> ChangeInBatches(gateway::Client* mail, store::AccountId account,
                                                         std::vector<store::ValueChange> changes);

// Makes the changes, and returns when they are in force on all nodes. As many as fit into one batch take
// effect together; more are cut into several.
async::Task<base::Result<>> Commit(const Site* site, std::vector<store::ValueChange> changes);

// Read-modify-write of one row, which is in force like that afterwards.
template <store::AccountRecord T>
async::Task<base::Result<>> UpdateRow(const Site* site, std::string key, store::RecordEdit<T> edit) {
  CO_RETURN_IF_ERROR(
      co_await gateway::UpdateRecord<T>(site->mail, store::kSiteTableAccount, std::move(key), std::move(edit)));
  ASSIGN_OR_CO_RETURN(const store::ValueListing now, co_await site->mail->ListValuePage(store::kSiteTableAccount, {}));
  co_await site->spread(now.revision);
  co_return base::Result<>();
}

}  // namespace accounts
