#include "accounts/aliases.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "accounts/actor_role.h"
#include "accounts/domains.h"
#include "accounts/profile.h"
#include "mail/address/address.h"

namespace accounts {
namespace {

bool Names(const Alias& alias, const std::string& address) {
  return alias.use != Alias::Use::kRenaming && std::ranges::count(alias.targets, address) > 0;
}

bool Names(const MailingList& list, const std::string& address) {
  const auto has_it = [&address](const auto& named) { return std::ranges::count(named, address) > 0; };
  return has_it(list.targets) || has_it(list.senders) || has_it(list.owners) || has_it(list.unsubscribed) ||
         list.owner == address;
}

// Calls `visit(key, row)` for each row of this kind that names the address.
template <class Row>
void ForEachNaming(const store::SiteTable& table, const std::string& address, const auto& visit) {
  table.ForEach(Row::kName, [&](std::string_view key, std::string_view bytes) {
    if (!bytes.contains(address)) return;
    auto decoded = base::DecodeRecord<Row>(bytes);
    if (decoded && Names(decoded->record, address)) visit(key, std::move(decoded->record));
  });
}

void ReplaceTarget(std::vector<std::string>* targets, const std::string& from, const std::optional<std::string>& to) {
  if (to && std::ranges::count(*targets, *to) == 0) std::ranges::replace(*targets, from, *to);
  std::erase(*targets, from);
}

std::vector<store::ValueChange> PlanReplacement(const store::SiteTable& table, const std::string& from,
                                                const std::optional<std::string>& to) {
  std::vector<store::ValueChange> changes;
  ForEachNaming<Alias>(table, from, [&](std::string_view key, Alias alias) {
    ReplaceTarget(&alias.targets, from, to);
    changes.push_back(alias.targets.empty() ? RemoveRow<Alias>(key) : PutRow(key, alias));
  });
  ForEachNaming<MailingList>(table, from, [&](std::string_view key, MailingList list) {
    ReplaceTarget(&list.targets, from, to);
    ReplaceTarget(&list.senders, from, to);
    ReplaceTarget(&list.owners, from, to);
    ReplaceTarget(&list.unsubscribed, from, to);
    if (list.owner == from) list.owner = to.value_or("");
    changes.push_back(PutRow(key, list));
  });
  return changes;
}

// The aliases and lists that name each of the accounts.
std::map<std::string, std::set<std::string>> FindMentions(const store::SiteTable& table,
                                                          const std::set<std::string>& accounts) {
  std::map<std::string, std::set<std::string>> mentions;
  const auto note = [&](std::string_view key, const std::vector<std::string>& named) {
    for (const std::string& address : named) {
      if (accounts.contains(address) && AliasKey(address) != key) mentions[address].insert(AddressOfAliasKey(key));
    }
  };
  table.ForEach(Alias::kName, [&](std::string_view key, std::string_view bytes) {
    if (accounts.size() == 1 && !bytes.contains(*accounts.begin())) return;
    if (const auto alias = base::DecodeRecord<Alias>(bytes)) note(key, alias->record.targets);
  });
  table.ForEach(MailingList::kName, [&](std::string_view key, std::string_view bytes) {
    const auto list = base::DecodeRecord<MailingList>(bytes);
    if (!list) return;
    note(key, list->record.targets);
    note(key, list->record.senders);
    note(key, list->record.owners);
    note(key, {list->record.owner});
  });
  return mentions;
}

template <class Row>
void AddMemberships(const store::SiteTable& table, const routing::AddressBook& book,
                    const std::vector<std::string>& addresses, Memberships* found) {
  table.ForEach(Row::kName, [&](std::string_view key, std::string_view bytes) {
    if (!MayNameOneOf(addresses, bytes)) return;
    const auto decoded = base::DecodeRecord<Row>(bytes);
    if (!decoded) return;
    for (const std::string& target : decoded->record.targets) {
      if (NamesOneOf(book, addresses, target)) found->targets[AddressOfAliasKey(key)].push_back(target);
    }
  });
}

}  // namespace

std::string AliasKey(std::string_view address) {
  const std::size_t at = address.rfind('@');
  return fmt::format("{}/{}", address.substr(at + 1), at == 0 ? "@" : address.substr(0, at));
}

std::string AddressOfAliasKey(std::string_view key) {
  const std::size_t slash = key.find('/');
  const std::string_view local = key.substr(slash + 1);
  return fmt::format("{}@{}", local == "@" ? "" : local, key.substr(0, slash));
}

std::string CurrentAddress(const store::SiteTable& table, std::string address) {
  std::optional<Alias> alias = address.contains('@') ? FindRow<Alias>(table, AliasKey(address)) : std::nullopt;
  const bool is_former = alias && alias->use == Alias::Use::kFormerAddress && alias->targets.size() == 1;
  return is_former ? std::move(alias->targets.front()) : std::move(address);
}

base::Result<> CheckIsNotDiverted(const store::SiteTable& table, const std::string& address) {
  const auto refusal = [&address](std::string_view what, std::string_view command) {
    return base::Error(base::Errc::kInvalid,
                       fmt::format("{0} is {1}, so an account there would get no mail; choose another address, or "
                                   "remove it with `posthorn {2} remove {0}`",
                                   address, what, command));
  };
  const std::optional<MailingList> list = FindRow<MailingList>(table, AliasKey(address));
  if (list && std::ranges::count(list->targets, address) == 0) return refusal("a mailing list", "list");
  const std::optional<Alias> alias = FindRow<Alias>(table, AliasKey(address));
  if (!alias || std::ranges::count(alias->targets, address) > 0) return {};
  return refusal(alias->use == Alias::Use::kPlain ? "an alias" : "the former address of a renamed account", "alias");
}

std::string_view NameOf(MailingList::Moderation moderation) {
  constexpr std::array<std::string_view, 3> kModerationNames{"nobody", "non-members", "everybody"};
  return kModerationNames.at(static_cast<std::size_t>(moderation));
}

// The List- fields must name somebody, and copies that are the list's own mail need a sender of ours.
std::string BounceAddressOf(std::string_view address, const MailingList& list) {
  if (!list.has_list_fields || !list.owner.empty()) return list.owner;
  // Whoever manages the list can put any of its owners first, and must not send as another domain's user by that.
  const auto owner = std::ranges::find(list.owners, DomainOf(address), [](auto& one) { return DomainOf(one); });
  return owner == list.owners.end() ? fmt::format("postmaster@{}", DomainOf(address)) : *owner;
}

std::string NameSome(const std::vector<std::string>& addresses) {
  constexpr std::size_t kNamedMax = 10;
  const std::span named = std::span(addresses).first(std::min(addresses.size(), kNamedMax));
  const std::size_t more = addresses.size() - named.size();
  return fmt::format("{}{}", fmt::join(named, ", "), more > 0 ? fmt::format(" and {} more", more) : "");
}

async::Task<base::Result<>> CheckRoomForAliases(gateway::Client* mail, std::string domain, std::uint64_t more) {
  const std::uint64_t most = FindRow<Domain>(mail->site_table(), domain).value_or(Domain()).aliases_max;
  if (most == 0 || more == 0) co_return base::Result<>();
  const store::ValueQuery query{
      .prefix = domain + "/", .limit = static_cast<std::uint32_t>(std::min<std::uint64_t>(most, store::kSiteRowsMax))};
  ASSIGN_OR_CO_RETURN(const auto aliases, co_await ListRows<Alias>(mail, query));
  ASSIGN_OR_CO_RETURN(const auto lists, co_await ListRows<MailingList>(mail, query));
  if (aliases.size() + lists.size() + more <= most) co_return base::Result<>();
  co_return base::Error(
      base::Errc::kLimit,
      fmt::format("{0} may have {1} aliases and lists; `posthorn domain set {0} --aliases-max` changes that", domain,
                  most));
}

async::Task<base::Result<std::vector<std::string>>> FindAliasesOf(const Site* site, std::string account) {
  return site->worker->Run([table = &site->mail->site_table(), account = std::move(account)] {
    std::vector<std::string> addresses;
    const auto add = [&](std::string_view key, const auto& row) {
      if (std::ranges::count(row.targets, account) > 0) addresses.push_back(AddressOfAliasKey(key));
    };
    ForEachNaming<Alias>(*table, account, add);
    ForEachNaming<MailingList>(*table, account, add);
    std::ranges::sort(addresses);
    return addresses;
  });
}

async::Task<base::Result<std::vector<std::string>>> FindAddressesOf(const Site* site, store::Account account) {
  ASSIGN_OR_CO_RETURN(const Profile profile, co_await ReadProfile(site->mail, account));
  std::vector<std::string> addresses{account.address};
  std::ranges::copy_if(profile.former_addresses, std::back_inserter(addresses), [&](const std::string& former) {
    return CurrentAddress(site->mail->site_table(), former) == account.address;
  });
  co_return addresses;
}

bool NamesOneOf(const routing::AddressBook& book, const std::vector<std::string>& addresses,
                const std::string& target) {
  if (std::ranges::count(addresses, target) > 0) return true;
  const auto parsed = mail::Address::Parse(target, mail::kStoredAddress);
  return parsed && std::ranges::count(addresses, book.AccountOf(*parsed)) > 0;
}

bool MayNameOneOf(const std::vector<std::string>& addresses, std::string_view bytes) {
  return std::ranges::any_of(
      addresses, [bytes](std::string_view address) { return bytes.contains(address.substr(0, address.rfind('@'))); });
}

async::Task<base::Result<Memberships>> FindMemberships(const Site* site, store::Account account) {
  ASSIGN_OR_CO_RETURN(const std::vector<std::string> addresses, co_await FindAddressesOf(site, account));
  const auto book = site->addresses();
  const std::string everybody = fmt::format("@{}", DomainOf(account.address));
  co_return co_await site->worker->Run([&] {
    const store::SiteTable& table = site->mail->site_table();
    Memberships found;
    AddMemberships<Alias>(table, *book, addresses, &found);
    AddMemberships<MailingList>(table, *book, addresses, &found);
    ForEachNaming<MailingList>(table, everybody, [&](std::string_view key, const MailingList& list) {
      if (std::ranges::count(list.targets, everybody) > 0) found.lists_of_domain.push_back(AddressOfAliasKey(key));
    });
    ForEachNaming<MailingList>(table, account.address, [&](std::string_view key, MailingList list) {
      if (std::ranges::count(list.owners, account.address) > 0) found.owned[AddressOfAliasKey(key)] = std::move(list);
    });
    return found;
  });
}

async::Task<std::vector<std::string>> WarnOfEarlierMentions(const Site* site, std::set<std::string> accounts,
                                                            std::string actor) {
  constexpr std::size_t kWarningsMax = 20;
  const store::SiteTable& table = site->mail->site_table();
  std::vector<std::string> warnings;
  if (accounts.empty() || (!table.MayHave(Alias::kName) && !table.MayHave(MailingList::kName))) co_return warnings;
  const auto mentions = co_await site->worker->Run([&] { return FindMentions(table, accounts); });
  if (!mentions) co_return std::vector<std::string>{"the aliases and lists cannot be searched for the new address now"};
  if (mentions->empty()) co_return warnings;
  const Role viewer = co_await FindViewerOfWarnings(site->mail, std::move(actor));
  for (const auto& [account, rows] : *mentions) {
    if (warnings.size() == kWarningsMax) {
      warnings.push_back(fmt::format("the same holds for {} more accounts", mentions->size() - kWarningsMax));
      break;
    }
    warnings.push_back(
        fmt::format("{} is in these aliases or lists already: {}; check that they are meant for this person", account,
                    NameSomeTo(viewer, {rows.begin(), rows.end()})));
  }
  co_return warnings;
}

async::Task<base::Result<>> ReplaceInAliases(const Site* site, std::string from, std::optional<std::string> to) {
  ASSIGN_OR_CO_RETURN(std::vector<store::ValueChange> changes,
                      co_await site->worker->Run([&] { return PlanReplacement(site->mail->site_table(), from, to); }));
  co_return co_await Commit(site, std::move(changes));
}

}  // namespace accounts
