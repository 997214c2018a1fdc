#include "accounts/listed_senders.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "accounts/domain/domain_identity.h"
#include "mail/address/removed_address.h"

namespace accounts {

using async::Task;
using base::Errc;
using base::Error;
using base::Result;
using filter::known::ListedRow;
using filter::known::SenderLists;

namespace {

store::ValueChange PutRowOf(const ListedSenders::Entry& entry) {
  return PutRow(ListedRow::KeyOf(entry.user, entry.sender), ListedRow::Of(entry));
}

store::ValueChange RemoveRowOf(std::string_view user, std::string_view sender) {
  return RemoveRow<ListedRow>(ListedRow::KeyOf(user, sender));
}

bool Has(const std::vector<ListedSenders::Entry>& entries, const std::string& sender) {
  return std::ranges::find(entries, sender, &ListedSenders::Entry::sender) != entries.end();
}

std::optional<filter::known::Opinion> FindExactRow(const store::SiteTable& table, std::string_view account,
                                                   std::string_view sender) {
  const std::optional<ListedRow> row = FindRow<ListedRow>(table, ListedRow::KeyOf(account, sender));
  return row && row->account_bytes == account.size() ? std::optional(row->opinion()) : std::nullopt;
}

// Rewriting all accounts' entries when a domain is renamed would take a scan for each of its accounts.
bool IsBlockedUnderFormerDomain(const store::SiteTable& table, std::string_view account, std::string_view sender) {
  constexpr int kRenamesFollowedMax = 8;
  if (!table.MayHave(DomainIdentity::kName)) return false;
  const std::size_t domain_start = sender.rfind('@') + 1;  // 0 if the entry is a domain.
  const auto is_blocked_at = [&](const std::string& domain) {
    return !domain.empty() && FindExactRow(table, account, std::string(sender.substr(0, domain_start)) + domain) ==
                                  filter::known::Opinion::kBad;
  };
  std::string domain(sender.substr(domain_start));
  for (int i = 0; i < kRenamesFollowedMax && !domain.empty(); ++i) {
    const std::optional<DomainIdentity> identity = FindRow<DomainIdentity>(table, domain);
    if (!identity) return false;
    if (is_blocked_at(identity->other_name) || is_blocked_at(identity->former_name)) return true;
    domain = identity->former_name;
  }
  return false;
}

}  // namespace

std::optional<filter::known::Opinion> FindListedRow(const store::SiteTable& table, std::string_view account,
                                                    std::string_view sender) {
  if (!table.MayHave(ListedRow::kName)) return std::nullopt;
  if (const auto opinion = FindExactRow(table, account, sender)) return opinion;
  return IsBlockedUnderFormerDomain(table, account, sender) ? std::optional(filter::known::Opinion::kBad)
                                                            : std::nullopt;
}

Task<Result<std::vector<ListedSenders::Entry>>> ListedSenders::ListFromRows(std::optional<std::string> user) const {
  std::vector<Entry> entries;
  gateway::Client* const mail = world_.site->mail;
  if (user == "" || !mail->site_table().MayHave(ListedRow::kName)) co_return entries;
  store::ValueQuery query{.limit = static_cast<std::uint32_t>(kListedMax + 1)};
  if (user) query.prefix = ListedRow::KeyOf(*user, "");
  ASSIGN_OR_CO_RETURN(const auto rows, co_await ListRows<ListedRow>(mail, std::move(query)));
  if (rows.size() > kListedMax) {
    co_return Error(Errc::kLimit,
                    fmt::format("more than {} senders are listed; ask for those of one account", kListedMax));
  }
  for (const auto& [key, row] : rows) {
    Entry entry = row.ToEntry(key);
    if (!user || entry.user == *user) entries.push_back(std::move(entry));
  }
  co_return entries;
}

Task<Result<std::vector<ListedSenders::Entry>>> ListedSenders::List(std::optional<std::string> user) const {
  ASSIGN_OR_CO_RETURN(std::vector<Entry> entries, co_await ListFromRows(user));
  for (Entry& entry : world_.senders->lists().List(user)) {
    // A crash in Put() can leave an entry in both places. Its row counts.
    if (!FindExactRow(world_.site->mail->site_table(), entry.user, entry.sender)) entries.push_back(std::move(entry));
  }
  if (!user) std::erase_if(entries, [](const Entry& entry) { return mail::IsRemovedAddress(entry.user); });
  std::ranges::sort(entries, {}, [](const Entry& entry) { return std::tie(entry.user, entry.sender); });
  co_return entries;
}

Task<Result<>> ListedSenders::Put(Entry entry) {
  const async::TaskLock::Held held = co_await changing_.Take();
  if (entry.user.empty()) co_return co_await world_.keeper->PutListed(std::move(entry));
  ASSIGN_OR_CO_RETURN(const std::vector<Entry> entries, co_await List(entry.user));
  if (entries.size() >= SenderLists::kOfOneMax && !Has(entries, entry.sender)) co_return SenderLists::Full();
  CO_RETURN_IF_ERROR(co_await Commit(world_.site, std::vector(1, PutRowOf(entry))));
  if (!Has(world_.senders->lists().List(entry.user), entry.sender)) co_return Result<>();
  co_return co_await world_.keeper->RemoveListed(entry.user, entry.sender);
}

Task<Result<>> ListedSenders::Remove(std::string user, std::string sender) {
  const async::TaskLock::Held held = co_await changing_.Take();
  std::optional<ListedRow> row;
  if (!user.empty() && world_.site->mail->site_table().MayHave(ListedRow::kName)) {
    ASSIGN_OR_CO_RETURN(row, co_await ReadRow<ListedRow>(world_.site->mail, ListedRow::KeyOf(user, sender)));
  }
  const bool has_row = row && row->account_bytes == user.size();
  if (!has_row || Has(world_.senders->lists().List(user), sender))
    CO_RETURN_IF_ERROR(co_await world_.keeper->RemoveListed(user, sender));
  if (!has_row) co_return Result<>();
  co_return co_await Commit(world_.site, std::vector(1, RemoveRowOf(user, sender)));
}

Task<Result<>> ListedSenders::Move(std::string from, std::optional<std::string> to) {
  const async::TaskLock::Held held = co_await changing_.Take();
  for (const Entry& entry : world_.senders->lists().List(from)) {
    if (to) {
      Entry moved{.user = *to, .sender = entry.sender, .opinion = entry.opinion};
      CO_RETURN_IF_ERROR(co_await world_.keeper->PutListed(std::move(moved)));
    }
    CO_RETURN_IF_ERROR(co_await world_.keeper->RemoveListed(from, entry.sender));
  }
  ASSIGN_OR_CO_RETURN(const std::vector<Entry> rows, co_await ListFromRows(from));
  std::vector<store::ValueChange> changes;
  for (const Entry& entry : rows) {
    if (to) changes.push_back(PutRowOf({.user = *to, .sender = entry.sender, .opinion = entry.opinion}));
    changes.push_back(RemoveRowOf(from, entry.sender));
  }
  co_return co_await Commit(world_.site, std::move(changes));
}

}  // namespace accounts
