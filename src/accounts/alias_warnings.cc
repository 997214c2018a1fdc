#include "accounts/alias_warnings.h"

#include <algorithm>
#include <cstddef>
#include <memory>
#include <optional>
#include <set>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "accounts/domain/row_scan.h"
#include "base/shell_word.h"
#include "routing/lookup.h"

namespace accounts {
namespace {

using SharedBook = std::shared_ptr<const routing::AddressBook>;

// The domains and managed aliases of a book, with the aliases of a dry run in front of them.
class PlannedAliases final : public routing::LiveEntries {
 public:
  PlannedAliases(SharedBook book, const std::map<std::string, Alias>& aliases) : book_(std::move(book)) {
    for (const auto& [key, alias] : aliases) {
      const std::string address = AddressOfAliasKey(key);
      planned_[address] =
          std::make_shared<const routing::LiveEntry>(routing::LiveEntry{.key = address, .targets = alias.targets});
    }
  }

  std::optional<routing::LiveDomain> FindDomain(std::string_view domain) const override {
    if (!book_->IsOwnDomain(domain)) return std::nullopt;
    return routing::LiveDomain{.alias_of = book_->IsLocalDomain(domain) ? "" : book_->TargetOf(domain)};
  }
  routing::SharedEntry FindManaged(std::string_view key) const override {
    const auto found = planned_.find(key);
    return found == planned_.end() ? book_->live()->FindManaged(key) : found->second;
  }
  bool HasDirectory(std::string_view /*domain*/) const override { return false; }
  routing::SharedEntry FindCached(std::string_view key) const override { return book_->live()->FindCached(key); }
  async::Task<base::Result<routing::SharedEntry>> AskDirectory(std::string key) const override {
    return book_->live()->AskDirectory(std::move(key));
  }

 private:
  SharedBook book_;
  std::map<std::string, routing::SharedEntry, std::less<>> planned_;
};

// The reason names entries on the way, and a domain's administrator must not learn those of another domain.
async::Task<std::string> WarnOfDeferral(SharedBook book, mail::Address address) {
  const auto own = co_await routing::LookUp(std::move(book), address, routing::LookupOf::kOwnDomain);
  if (own && !own->reason.empty()) co_return "mail for it is deferred: " + own->reason;
  co_return fmt::format(
      "mail for it is deferred by an alias or a list of another domain; see `posthorn config resolve {}`",
      address.CanonicalKey());
}

async::Task<std::vector<std::string>> WarningsOfRoute(const Site* site, SharedBook book, std::string address) {
  std::vector<std::string> warnings;
  if (site->addresses()->IsInFiles(address))
    warnings.emplace_back("an alias file has this address too, and the file wins");
  const auto parsed = mail::Address::Parse(address, mail::kStoredAddress);
  if (!parsed) co_return warnings;
  const routing::Expansion expansion = (co_await routing::LookUp(book, *parsed)).value_or(routing::Expansion());
  if (!expansion.reason.empty()) warnings.push_back(co_await WarnOfDeferral(book, *parsed));
  const bool is_reached = std::ranges::count(expansion.destinations, address, &routing::Destination::account) > 0;
  if (!is_reached && co_await site->mail->FindAccount(address))
    warnings.emplace_back("the account of this address gets no more mail; name it as a target too, to keep a copy");
  co_return warnings;
}

async::Task<bool> IsUnknownTarget(const Site* site, std::string target) {
  const SharedBook book = site->addresses();
  const auto parsed = mail::Address::Parse(target, mail::kStoredAddress);
  if (!parsed || !book->IsOwnDomain(parsed->domain)) co_return false;
  const base::Result<routing::Expansion> expansion = co_await routing::LookUp(book, *parsed);
  if (!expansion || expansion->is_alias) co_return false;
  co_return IsNotFound(co_await site->mail->FindAccount(book->AccountOf(*parsed)));
}

bool ChoosesPosters(const MailingList& list) {
  return list.is_for_members_only || list.moderation == MailingList::Moderation::kNonMembers;
}

// Returns nothing if the list takes posts from somebody in the domain, which shows that this has been thought of.
std::optional<std::string> StepToAdmit(const std::string& address, const MailingList& list, std::string_view domain) {
  const auto is_in_domain = [domain](const std::string& sender) { return DomainOf(sender) == domain; };
  if (!ChoosesPosters(list) || std::ranges::any_of(list.senders, is_in_domain)) return std::nullopt;
  std::string step = "`posthorn list add " + base::ShellWord(address);
  for (const std::string& sender : list.senders) step += " --sender " + base::ShellWord(sender);
  return fmt::format("{} --sender @{}`", step, domain);
}

void AddNotesOnMembers(const store::SiteTable& table, const std::string& address, const MailingList& outer,
                       std::vector<std::string>* notes) {
  for (const std::string& member : outer.targets) {
    if (member.starts_with('@') || DomainOf(member) == DomainOf(address)) continue;
    const std::optional<MailingList> inner = FindRow<MailingList>(table, AliasKey(member));
    if (!inner) continue;
    if (const auto step = StepToAdmit(address, outer, DomainOf(member))) {
      notes->push_back(fmt::format(
          "the members of {} do not count as members of {}, which is another domain's list; {} lets their domain post",
          member, address, *step));
    }
    if (const auto step = StepToAdmit(member, *inner, DomainOf(address))) {
      notes->push_back(fmt::format("{} takes a post to {} only from its own members; {} lets that list's domain post",
                                   member, address, *step));
    }
  }
}

}  // namespace

base::Result<> CheckIsNoPattern(std::string_view address) {
  const std::string_view local = address.substr(0, address.rfind('@'));
  const std::string_view bare = local.substr(local.starts_with('"') ? 1 : 0);
  if (bare.find_first_of("*%?") == std::string_view::npos && !bare.starts_with('/') && !bare.starts_with('^'))
    return {};
  return base::Error(
      base::Errc::kInvalid,
      fmt::format("{0} looks like a pattern; only an alias can be one, with --pattern (for an import --patterns) and "
                  "one * at the start or the end of the name, as in shop-*@{1}; @{1} is the catch-all",
                  address, DomainOf(address)));
}

async::Task<std::vector<std::string>> WarningsOfAlias(const Site* site, std::string address,
                                                      std::vector<std::string> added) {
  constexpr std::size_t kTargetsCheckedMax = 50;
  std::vector<std::string> warnings = co_await WarningsOfRoute(site, site->addresses(), std::move(address));
  added.resize(std::min(added.size(), kTargetsCheckedMax));
  for (const std::string& target : added) {
    if (co_await IsUnknownTarget(site, target)) warnings.push_back("there is no account " + target);
  }
  co_return warnings;
}

async::Task<base::Result<std::vector<std::string>>> NotesOnNestedLists(const Site* site) {
  const store::SiteTable& table = site->mail->site_table();
  if (!table.MayHave(MailingList::kName)) co_return std::vector<std::string>();
  co_return co_await site->worker->Run([&table] {
    std::vector<std::string> notes;
    ForEachRow<MailingList>(table, "", [&](std::string_view key, const MailingList& list) {
      AddNotesOnMembers(table, AddressOfAliasKey(key), list, &notes);
    });
    std::ranges::sort(notes);
    return notes;
  });
}

async::Task<ImportWarnings> WarningsOfImport(const Site* site, std::map<std::string, Alias> aliases, bool are_stored) {
  SharedBook book = site->addresses();
  if (!are_stored) {
    routing::Sources sources{};  // Without files, so loading does not block.
    sources.live = std::make_shared<const PlannedAliases>(book, aliases);
    book = routing::AddressBook::Load(sources).value_or(book);
  }
  ImportWarnings warnings;
  std::set<std::string> targets;
  for (const auto& [key, alias] : aliases) {
    const std::string address = AddressOfAliasKey(key);
    for (const std::string& warning : co_await WarningsOfRoute(site, book, address))
      warnings.sentences.push_back(fmt::format("{}: {}", address, warning));
    targets.insert(alias.targets.begin(), alias.targets.end());
  }
  for (const std::string& target : targets) {
    if (!aliases.contains(AliasKey(target)) && co_await IsUnknownTarget(site, target))
      warnings.unknown_targets.push_back(target);
  }
  co_return warnings;
}

}  // namespace accounts
