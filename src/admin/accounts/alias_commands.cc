// The commands alias.* and list.*.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "accounts/alias_patterns.h"
#include "accounts/alias_warnings.h"
#include "accounts/aliases.h"
#include "accounts/domain/domain_members.h"
#include "accounts/lifecycle/detached_groups.h"
#include "accounts/lifecycle/handlers.h"
#include "accounts/rights/group_rights.h"
#include "admin/accounts/forwarding.h"
#include "admin/accounts/parts.h"
#include "admin/control/json_values.h"
#include "admin/lists/list_commands.h"
#include "admin/operations/addresses.h"
#include "admin/queue/queue_walk.h"

namespace admin {
namespace {

namespace json = boost::json;
using accounts::Alias;
using accounts::AliasKey;
using accounts::MailingList;
using base::Errc;
using base::Error;
using base::Result;

// What differs between the two kinds of rows.
template <class Row>
struct AliasKind;
template <>
struct AliasKind<Alias> {
  using Other = MailingList;
  using Add = op::AliasAdd;
  using Remove = op::AliasRemove;
  using Show = op::AliasShow;
  static constexpr std::string_view kWord = "alias";
  static constexpr std::string_view kPlural = "aliases";
  static constexpr std::string_view kTargets = "targets";
};
template <>
struct AliasKind<MailingList> {
  using Other = Alias;
  using Add = op::ListAdd;
  using Remove = op::ListRemove;
  using Show = op::ListShow;
  static constexpr std::string_view kWord = "list";
  static constexpr std::string_view kPlural = "lists";
  static constexpr std::string_view kTargets = "members";
};

json::object AliasJson(const std::string& key, const Alias& alias) {
  const std::string address = accounts::AddressOfAliasKey(key);
  json::object row{{"address", JsonText(address)}, {"targets", JsonTexts(alias.targets)}};
  if (accounts::HasPatternForm(address)) row["pattern"] = alias.is_pattern;
  return row;
}

json::object AliasJson(const std::string& key, const MailingList& list) {
  return ListJson(accounts::AddressOfAliasKey(key), list);
}

Result<> CheckIsOwnAlias(const AccountParts* parts, const std::string& address) {
  const std::string_view domain = accounts::DomainOf(address);
  const std::shared_ptr<const routing::AddressBook> book = parts->site->addresses();
  if (address.starts_with('@') ? book->IsLocalDomain(domain) : book->IsOwnDomain(domain)) return {};
  return Error(Errc::kInvalid,
               fmt::format("{0} is no domain with accounts here; `posthorn domain add {0}` adds it", domain));
}

// Regular expressions and stars in the domain fail as addresses, before the form of a pattern is checked.
Result<std::string> CanonicalAliasAddress(const std::string& typed) {
  Result<std::string> address = CanonicalAddressOrDomain(typed);
  if (address || !typed.contains('*')) return address;
  return Error(Errc::kInvalid, fmt::format("{}; a pattern has one *, at the start or the end of the name, and is no "
                                           "regular expression",
                                           address.error().message()));
}

Result<std::vector<std::string>> CanonicalAddresses(const std::vector<op::ScopedAddress>& given, bool takes_domains) {
  std::vector<std::string> addresses;
  for (const op::ScopedAddress& one : given) {
    ASSIGN_OR_RETURN(std::string address,
                     takes_domains ? CanonicalAddressOrDomain(one.text()) : CanonicalAddress(one.text()));
    if (std::ranges::count(addresses, address) == 0) addresses.push_back(std::move(address));
  }
  return addresses;
}

Result<> ReadAliasSettings(const op::AliasEntry& request, Alias* alias) {
  alias->use = Alias::Use::kPlain;
  alias->is_pattern = alias->is_pattern || request.pattern;
  if (alias->targets.empty()) return Error(Errc::kInvalid, "an alias needs at least one target");
  return {};
}

Result<> ReadAliasSettings(const op::ListAdd& request, MailingList* list) {
  list->is_for_members_only = request.members_only.value_or(list->is_for_members_only);
  list->name = request.name.value_or(list->name);
  list->external_id = request.external_id.value_or(list->external_id);
  if (request.senders) {
    ASSIGN_OR_RETURN(list->senders, CanonicalAddresses(*request.senders, true));
  }
  if (request.owner) {
    const std::string& text = request.owner->text();
    ASSIGN_OR_RETURN(list->owner, text.empty() || text == "none" ? std::string() : CanonicalAddress(text));
  }
  return {};
}

// A directory that is down must not fail the change of a list. The coordinator tries again.
async::Task<Result<>> CommitAlias(const AccountParts* parts, store::ValueChange change, async::TaskLock::Held held) {
  CO_RETURN_IF_ERROR(co_await accounts::Commit(parts->site, {std::move(change)}));
  held.reset();
  base::Ignore(co_await accounts::SyncGroupRights(parts->site));
  co_return Result<>();
}

// Before aliases or lists are created. An earlier alias may have gone with its last target, and without a command.
async::Task<Result<>> EndEarlierGroups(const AccountParts* parts, std::set<std::string> addresses) {
  const std::shared_ptr<const routing::AddressBook> book = parts->site->addresses();
  for (const std::string& address : addresses) {
    // In a directory's domain the rights may be those of the directory's group.
    if (address.starts_with('@') || book->live()->HasDirectory(accounts::DomainOf(address))) continue;
    CO_RETURN_IF_ERROR(co_await accounts::EndGroupRights(parts->site, address));
  }
  co_return co_await accounts::EndDetachedGroups(parts->site, std::move(addresses));
}

template <class Row>
async::Task<Result<Row>> FindAlias(const AccountParts* parts, std::string address) {
  ASSIGN_OR_CO_RETURN(std::optional<Row> row, co_await accounts::ReadRow<Row>(parts->mail(), AliasKey(address)));
  if (row) co_return *std::move(row);
  co_return Error(Errc::kNotFound,
                  fmt::format("there is no {0} {1}; `posthorn {0} list` shows those that commands have made",
                              AliasKind<Row>::kWord, address));
}

template <class Row>
Result<> CheckIsNotOtherKind(const AccountParts* parts, const std::string& address) {
  using Other = typename AliasKind<Row>::Other;
  if (!parts->mail()->site_table().Find(Other::kName, AliasKey(address))) return {};
  return Error(Errc::kExists,
               fmt::format("{0} is in use; `posthorn {1} remove {0}` frees it", address, AliasKind<Other>::kWord));
}

template <class Row>
Result<> AddTargets(const std::string& address, const std::vector<std::string>& added, Row* row) {
  std::ranges::copy_if(added, std::back_inserter(row->targets),
                       [row](const std::string& one) { return std::ranges::count(row->targets, one) == 0; });
  if (row->targets.size() <= accounts::kTargetsMax) return {};
  return Error(Errc::kLimit,
               fmt::format("{} may have at most {} {}", address, accounts::kTargetsMax, AliasKind<Row>::kTargets));
}

// A member that the list has already may be sent back, although its domain has grown too large since.
async::Task<Result<>> CheckDomainMembers(const AccountParts* parts, std::vector<std::string> added,
                                         std::vector<std::string> present) {
  const std::shared_ptr<const routing::AddressBook> book = parts->site->addresses();
  for (const std::string& member : added) {
    if (!member.starts_with('@') || std::ranges::count(present, member) > 0) continue;
    if (!book->IsLocalDomain(member.substr(1)))
      co_return Error(Errc::kInvalid, member + " cannot be a member, because that is no domain with accounts here");
    CO_RETURN_IF_ERROR(co_await accounts::ExpandDomainMembers(book->live(), {member}));
  }
  co_return Result<>();
}

bool WaitsForAccount(const queue::QueuedMail& mail, const routing::AddressBook& book, const std::string& account) {
  for (std::size_t i = 0; i < mail.recipients.size(); ++i) {
    if (queue::IsOver(mail.recipients[i].state)) continue;
    const auto recipient = mail::Address::Parse(mail.envelope.recipients[i].address, mail::kStoredAddress);
    if (recipient && book.AccountOf(*recipient) == account) return true;
  }
  return false;
}

// Queued mail may find its account only through the alias of the former address: an archive's copy, or on a node of an
// earlier release any mail from before the rename.
async::Task<Result<>> CheckNoMailNeedsFormerAddress(const AccountParts* parts, std::string address) {
  constexpr std::uint64_t kMailsAtOnce = 100;
  const auto book = parts->site->addresses();
  if (!book->OtherAddressOf(address)) co_return Result<>();
  CO_RETURN_IF_ERROR(accounts::CheckIsNotFormerAddressOfArchive(parts->site, address));
  QueueWalk walk(parts->mail()->queues(), {});
  for (auto mails = co_await walk.Next(kMailsAtOnce); !mails.empty(); mails = co_await walk.Next(kMailsAtOnce)) {
    for (const queue::QueuedMail& mail : mails) {
      if (!WaitsForAccount(mail, *book, address)) continue;
      co_return Error(
          Errc::kBusy,
          fmt::format(
              "mail from before the rename still needs the alias {}, such as {}; release or remove it first, see `posthorn queue list`",
              address, mail.id.ToString()));
    }
  }
  if (walk.missing() > 0)
    co_return Error(Errc::kBusy, "a part of the queue cannot be read now, and may have mail for " + address);
  co_return Result<>();
}

// An earlier release took a star literally, so only a request that asks for a pattern gets one. A literal alias with a
// star can still be changed, and be created to forward the mail of an account that has such an address.
async::Task<Result<>> CheckStars(const AccountParts* parts, std::string address, bool exists, bool asks_for_pattern) {
  if (asks_for_pattern) co_return co_await accounts::CheckNewPattern(parts->site, std::move(address));
  Result<> is_plain = accounts::CheckIsNoPattern(address);
  if (exists || is_plain || co_await parts->mail()->FindAccount(address)) co_return Result<>();
  co_return is_plain;
}

template <class Row>
Answer AddAlias(const AccountParts* parts, typename AliasKind<Row>::Add request) {
  constexpr bool kIsAlias = std::is_same_v<Row, Alias>;
  ASSIGN_OR_CO_RETURN(const std::string address, CanonicalAliasAddress(request.address.text()));
  ASSIGN_OR_CO_RETURN(const std::vector<std::string> added, CanonicalAddresses(request.targets, true));
  ASSIGN_OR_CO_RETURN(const std::vector<std::string> removed, CanonicalAddresses(request.without, true));
  if (!kIsAlias && address.starts_with('@')) co_return Error(Errc::kInvalid, "a list needs an address: name@domain");
  async::TaskLock::Held held = co_await parts->site->changes->Take();
  CO_RETURN_IF_ERROR(CheckIsOwnAlias(parts, address));
  CO_RETURN_IF_ERROR(CheckIsNotOtherKind<Row>(parts, address));
  const std::string key = AliasKey(address);
  ASSIGN_OR_CO_RETURN(const std::optional<Row> old, co_await accounts::ReadRow<Row>(parts->mail(), key));
  if (old && request.only_if_new)
    co_return Error(Errc::kExists, fmt::format("the {} {} exists already", AliasKind<Row>::kWord, address));
  bool asks_for_pattern = false;
  if constexpr (kIsAlias) asks_for_pattern = request.pattern;
  CO_RETURN_IF_ERROR(co_await CheckStars(parts, address, old.has_value(), asks_for_pattern));
  if (!old)
    CO_RETURN_IF_ERROR(
        co_await accounts::CheckRoomForAliases(parts->mail(), std::string(accounts::DomainOf(address)), 1));
  CO_RETURN_IF_ERROR(co_await CheckNoMailNeedsFormerAddress(parts, address));
  Row row = old.value_or(Row());
  if (!kIsAlias) CO_RETURN_IF_ERROR(co_await CheckDomainMembers(parts, added, row.targets));
  if (request.replace) row.targets.clear();
  for (const std::string& target : removed) std::erase(row.targets, target);
  CO_RETURN_IF_ERROR(AddTargets(address, added, &row));
  CO_RETURN_IF_ERROR(ReadAliasSettings(request, &row));
  if constexpr (!kIsAlias) CO_RETURN_IF_ERROR(co_await ReadPostSettings(parts, &request, &row));
  if (!old) CO_RETURN_IF_ERROR(co_await EndEarlierGroups(parts, {address}));
  CO_RETURN_IF_ERROR(co_await CommitAlias(parts, accounts::PutRow(key, row), std::move(held)));
  if (!old || old->targets != row.targets) co_await parts->forwarding->ReportAlias(address, request.caller());
  json::object answer = AliasJson(key, row);
  answer["warnings"] = JsonTexts(co_await accounts::WarningsOfAlias(parts->site, address, added));
  co_return answer;
}

Answer ConvertAlias(const AccountParts* parts, op::AliasConvert request) {
  ASSIGN_OR_CO_RETURN(const std::string address, CanonicalAddressOrDomain(request.address.text()));
  async::TaskLock::Held held = co_await parts->site->changes->Take();
  ASSIGN_OR_CO_RETURN(const Alias literal, co_await FindAlias<Alias>(parts, address));
  CO_RETURN_IF_ERROR(co_await accounts::CheckNewPattern(parts->site, address));
  CO_RETURN_IF_ERROR(co_await CheckNoMailNeedsFormerAddress(parts, address));
  const Alias pattern{.targets = literal.targets, .is_pattern = true};
  CO_RETURN_IF_ERROR(co_await CommitAlias(parts, accounts::PutRow(AliasKey(address), pattern), std::move(held)));
  co_return AliasJson(AliasKey(address), pattern);
}

// Without targets it removes the whole. An alias goes with its last target, whereas a list may be empty.
template <class Row>
Answer RemoveAlias(const AccountParts* parts, typename AliasKind<Row>::Remove request) {
  ASSIGN_OR_CO_RETURN(const std::string address, CanonicalAddressOrDomain(request.address.text()));
  ASSIGN_OR_CO_RETURN(const std::vector<std::string> targets,
                      CanonicalAddresses(request.targets.value_or(std::vector<op::ScopedAddress>()), true));
  async::TaskLock::Held held = co_await parts->site->changes->Take();
  ASSIGN_OR_CO_RETURN(Row row, co_await FindAlias<Row>(parts, address));
  for (const std::string& target : targets) {
    if (std::erase(row.targets, target) == 0)
      co_return Error(Errc::kNotFound,
                      fmt::format("{} is not among the {} of {}", target, AliasKind<Row>::kTargets, address));
  }
  CO_RETURN_IF_ERROR(co_await CheckNoMailNeedsFormerAddress(parts, address));
  const bool is_removed = !request.targets || (std::is_same_v<Row, Alias> && row.targets.empty());
  const std::string key = AliasKey(address);
  if constexpr (std::is_same_v<Row, MailingList>) {
    if (is_removed) CO_RETURN_IF_ERROR(co_await CheckNoPostWaits(parts, address));
  }
  if (is_removed) CO_RETURN_IF_ERROR(co_await accounts::EndDetachedGroups(parts->site, {address}));
  std::size_t shared_count = 0;
  // A catch-all is no group.
  if (is_removed && !address.starts_with('@')) {
    ASSIGN_OR_CO_RETURN(shared_count, co_await accounts::EndGroupRights(parts->site, address));
  }
  CO_RETURN_IF_ERROR(co_await CommitAlias(
      parts, is_removed ? accounts::RemoveRow<Row>(key) : accounts::PutRow(key, row), std::move(held)));
  co_await parts->forwarding->ReportAlias(address, request.caller());
  json::object answer = AliasJson(key, row);
  answer["removed"] = is_removed;
  if (shared_count > 0)
    answer["warnings"] = json::array{fmt::format("its rights on shared mailboxes ({}) have ended too", shared_count)};
  co_return answer;
}

template <class Row>
Answer ShowAlias(const AccountParts* parts, typename AliasKind<Row>::Show request) {
  ASSIGN_OR_CO_RETURN(const std::string address, CanonicalAddressOrDomain(request.address.text()));
  ASSIGN_OR_CO_RETURN(const Row row, co_await FindAlias<Row>(parts, address));
  co_return AliasJson(AliasKey(address), row);
}

// A page has the matches among `limit` rows, so it may be empty although more follow.
template <class Row>
Answer ListAliases(const AccountParts* parts, op::AliasSearch request) {
  const std::string text = SearchText(request.text);
  const store::ValueQuery page{.after = request.after, .limit = request.limit};
  std::vector<std::string> prefixes = request.domains;
  for (std::string& prefix : prefixes) prefix += '/';
  std::ranges::sort(prefixes);
  if (prefixes.empty()) prefixes.emplace_back();
  std::vector<std::pair<std::string, Row>> rows;
  for (const std::string& prefix : prefixes) {
    const store::ValueQuery query{
        .prefix = prefix, .after = page.after, .limit = static_cast<std::uint32_t>(page.limit - rows.size())};
    ASSIGN_OR_CO_RETURN(auto more, co_await accounts::ListRows<Row>(parts->mail(), query));
    std::ranges::move(more, std::back_inserter(rows));
  }
  const auto lacks_text = [&text](const std::pair<std::string, Row>& row) {
    return !fmt::format("{} {}", accounts::AddressOfAliasKey(row.first), fmt::join(row.second.targets, " "))
                .contains(text);
  };
  co_return PageOfMatches(AliasKind<Row>::kPlural, std::move(rows), page.limit, lacks_text,
                          [](const std::string& key, const Row& row) { return AliasJson(key, row); });
}

// With the targets that earlier entries, in `rows`, have for the same address.
Result<std::pair<std::string, Alias>> ReadImportedAlias(const AccountParts* parts, const Arguments& given,
                                                        const std::map<std::string, Alias>& rows) {
  ASSIGN_OR_RETURN(const op::AliasEntry entry, op::Parse<op::AliasEntry>(given));
  ASSIGN_OR_RETURN(std::string address, CanonicalAliasAddress(entry.address.text()));
  RETURN_IF_ERROR(CheckIsOwnAlias(parts, address));
  RETURN_IF_ERROR(CheckIsNotOtherKind<Alias>(parts, address));
  const std::optional<Alias> stored = accounts::FindRow<Alias>(parts->mail()->site_table(), AliasKey(address));
  if (!stored && !entry.pattern) RETURN_IF_ERROR(accounts::CheckIsNoPattern(address));
  const auto earlier = rows.find(AliasKey(address));
  Alias alias = earlier == rows.end() ? Alias{.is_pattern = stored && stored->is_pattern} : earlier->second;
  ASSIGN_OR_RETURN(const std::vector<std::string> added, CanonicalAddresses(entry.targets, true));
  RETURN_IF_ERROR(AddTargets(address, added, &alias));
  RETURN_IF_ERROR(ReadAliasSettings(entry, &alias));
  return std::pair(std::move(address), std::move(alias));
}

// The entries of an address together replace its alias. If any is wrong, none is stored.
Answer ImportAliases(const AccountParts* parts, op::AliasImport request) {
  async::TaskLock::Held held = co_await parts->site->changes->Take();
  std::map<std::string, Alias> rows;
  std::set<std::string> created;
  std::set<std::string> existing;
  std::map<std::string, std::uint64_t> new_by_domain;
  json::array errors;
  for (std::size_t i = 0; i < request.aliases.size(); ++i) {
    Result<std::pair<std::string, Alias>> read = ReadImportedAlias(parts, request.aliases[i], rows);
    if (read) CO_RETURN_IF_ERROR(co_await CheckNoMailNeedsFormerAddress(parts, read->first));
    if (read && read->second.is_pattern) {
      const Result<> is_valid = co_await accounts::CheckNewPattern(parts->site, read->first);
      if (!is_valid && is_valid.error().code() != Errc::kInvalid) co_return Error(is_valid.error());
      if (!is_valid) read = Error(is_valid.error());
    }
    if (!read) {
      errors.push_back(json::object{{"index", i}, {"error", JsonText(read.error().message())}});
      continue;
    }
    std::string key = AliasKey(read->first);
    const bool exists = static_cast<bool>(parts->mail()->site_table().Find(Alias::kName, key));
    if ((exists ? existing : created).insert(read->first).second && !exists)
      new_by_domain[std::string(accounts::DomainOf(read->first))] += 1;
    if (!exists || !request.keep_existing) rows[std::move(key)] = std::move(read->second);
  }
  for (const auto& [domain, count] : new_by_domain)
    CO_RETURN_IF_ERROR(co_await accounts::CheckRoomForAliases(parts->mail(), domain, count));
  std::vector<store::ValueChange> changes;
  std::vector<std::string> changed;
  for (const auto& [key, alias] : rows) {
    changes.push_back(accounts::PutRow(key, alias));
    if (accounts::FindRow<Alias>(parts->mail()->site_table(), key) != alias)
      changed.push_back(accounts::AddressOfAliasKey(key));
  }
  if (!errors.empty()) co_return json::object{{"created", 0}, {"existing", 0}, {"errors", std::move(errors)}};
  if (!request.dry_run && !changes.empty()) {
    CO_RETURN_IF_ERROR(co_await EndEarlierGroups(parts, created));
    CO_RETURN_IF_ERROR(co_await accounts::Commit(parts->site, std::move(changes)));
  }
  held.reset();  // A lookup in a directory may need the lock.
  if (!request.dry_run) {
    for (const std::string& address : changed) co_await parts->forwarding->ReportAlias(address, request.caller());
  }
  const accounts::ImportWarnings warnings =
      co_await accounts::WarningsOfImport(parts->site, std::move(rows), !request.dry_run);
  co_return json::object{{"created", created.size()},
                         {"existing", existing.size()},
                         {"errors", json::array()},
                         {"warnings", JsonTexts(warnings.sentences)},
                         {"unknown_targets", JsonTexts(warnings.unknown_targets)}};
}

}  // namespace

void AddAliasCommands(const AccountParts* parts, CommandTable* table) {
  table->Add<op::AliasAdd>(AddAlias<Alias>, parts);
  table->Add<op::AliasConvert>(ConvertAlias, parts);
  table->Add<op::AliasRemove>(RemoveAlias<Alias>, parts);
  table->Add<op::AliasShow>(ShowAlias<Alias>, parts);
  table->Add<op::AliasList>(ListAliases<Alias>, parts);
  table->Add<op::AliasImport>(ImportAliases, parts);
  table->Add<op::ListAdd>(AddAlias<MailingList>, parts);
  table->Add<op::ListRemove>(RemoveAlias<MailingList>, parts);
  table->Add<op::ListShow>(ShowAlias<MailingList>, parts);
  table->Add<op::ListList>(ListAliases<MailingList>, parts);
  AddListMemberCommands(parts, table);
  AddListPostCommands(parts, table);
}

}  // namespace admin
