// domain.add, domain.set, domain.remove, domain.show, domain.list.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "accounts/aliases.h"
#include "accounts/domain/domain_identity.h"
#include "accounts/domain/removal.h"
#include "accounts/domain/rename.h"
#include "accounts/domains.h"
#include "accounts/legal_hold.h"
#include "accounts/rights/group_rights.h"
#include "accounts/role.h"
#include "admin/accounts/parts.h"
#include "admin/control/json_values.h"
#include "admin/identity/domain_upkeep.h"
#include "admin/operations/addresses.h"
#include "admin/queue/queue_walk.h"
#include "base/random.h"
#include "deliver/signing/key_ring.h"

namespace admin {
namespace {

namespace json = boost::json;
using accounts::Domain;
using base::Errc;
using base::Error;
using base::Result;

bool IsConfigured(const AccountParts* parts, const std::string& name) {
  return std::ranges::count(*parts->configured_domains, name) > 0;
}

json::object DomainJson(const AccountParts* parts, const std::string& name, const Domain& domain) {
  json::object out{{"domain", name}, {"source", IsConfigured(parts, name) ? "configuration" : "command"}};
  const store::SiteTable& table = parts->mail()->site_table();
  out["id"] = accounts::DomainIdOf(table, name);
  if (domain.is_former_name) out["renamed_to"] = domain.alias_of;
  if (const auto rename = accounts::FindRow<accounts::DomainRename>(table, name)) out["renamed_to"] = rename->to;
  out["directory"] = parts->site->addresses()->live()->HasDirectory(name);
  if (!domain.alias_of.empty()) out["alias_of"] = domain.alias_of;
  if (!domain.archive.empty()) out["archive"] = JsonText(domain.archive);
  out["quota_bytes"] = domain.quota_bytes;
  out["quota_mails"] = domain.quota_mails;
  out["quota_bytes_max"] = domain.quota_bytes_max;
  out["accounts_max"] = domain.accounts_max;
  out["aliases_max"] = domain.aliases_max;
  return out;
}

Result<> ReadDomainSettings(const op::DomainSettings& request, Domain* domain) {
  domain->quota_bytes = request.quota_bytes.value_or(domain->quota_bytes);
  domain->quota_mails = request.quota_mails.value_or(domain->quota_mails);
  domain->quota_bytes_max = request.quota_bytes_max.value_or(domain->quota_bytes_max);
  domain->accounts_max = request.accounts_max.value_or(domain->accounts_max);
  domain->aliases_max = request.aliases_max.value_or(domain->aliases_max);
  if (request.archive) {
    const std::string& text = request.archive->text();
    ASSIGN_OR_RETURN(domain->archive, text.empty() || text == "none" ? std::string() : CanonicalAddress(text));
  }
  if (domain->quota_bytes_max != 0 && domain->quota_bytes > domain->quota_bytes_max) {
    return Error(Errc::kInvalid, "the default quota is greater than the domain's maximum");
  }
  if (!domain->alias_of.empty() &&
      *domain != Domain{.is_served = true, .alias_of = domain->alias_of, .is_former_name = domain->is_former_name}) {
    return Error(Errc::kInvalid, "an alias domain has no settings of its own; set them for " + domain->alias_of);
  }
  return {};
}

// Copies for an address that has no mailbox could not be delivered.
async::Task<Result<>> PrepareArchive(const AccountParts* parts, std::string archive) {
  const auto address = mail::Address::Parse(archive, mail::kStoredAddress);
  const std::string account = address ? parts->site->addresses()->AccountOf(*address) : std::string();
  if (account.empty()) co_return Result<>();
  ASSIGN_OR_CO_RETURN(const store::Account found, co_await parts->users->FindAccount(account));
  CO_RETURN_IF_ERROR(co_await parts->mail()->ChangeValues(found.id, {accounts::PutRow({}, accounts::ArchiveMark())}));
  co_return Result<>();
}

async::Task<Result<Domain>> FindDomain(const AccountParts* parts, std::string name) {
  ASSIGN_OR_CO_RETURN(const std::optional<Domain> row, co_await accounts::ReadRow<Domain>(parts->mail(), name));
  if (IsConfigured(parts, name) || (row && row->is_served)) co_return row.value_or(Domain());
  co_return Error(Errc::kNotFound, fmt::format("there is no domain {}; `posthorn domain list` shows all", name));
}

Result<> CheckIsNotBeingRenamed(const AccountParts* parts, const std::string& name) {
  if (accounts::NamesOfDomain(parts->mail()->site_table(), name).size() == 1) return {};
  return Error(Errc::kBusy, name + " is being renamed; wait until that is done");
}

// A name that still has accounts or a hold is a domain that moves here from the configuration, and keeps its id.
// Any other starts afresh, also if an earlier release has left it in roles and tokens.
async::Task<Result<std::vector<store::ValueChange>>> PlanIdentity(const AccountParts* parts, std::string name) {
  ASSIGN_OR_CO_RETURN(const std::uint64_t count, co_await accounts::CountAccounts(parts->mail(), name, 1));
  const Result<> unheld = co_await accounts::CheckDomainNotHeld(parts->mail(), name);
  if (count > 0 || (!unheld && unheld.error().code() == Errc::kDenied)) co_return std::vector<store::ValueChange>();
  CO_RETURN_IF_ERROR(unheld);
  CO_RETURN_IF_ERROR(co_await ForgetDomainStatistics(parts, name));
  ASSIGN_OR_CO_RETURN(accounts::ScopeChanges plan, co_await accounts::PlanDisowning(parts->site, name));
  plan.changes.push_back(accounts::PutRow(
      name, accounts::DomainIdentity{.id = base::SecureRandom64(), .since = parts->site->clock->WallNow()}));
  co_return std::move(plan.changes);
}

bool WaitsForDomain(const std::string& name, const queue::QueuedMail& mail) {
  for (std::size_t i = 0; i < mail.recipients.size(); ++i) {
    if (!queue::IsOver(mail.recipients[i].state) && accounts::DomainOf(mail.envelope.recipients[i].address) == name)
      return true;
  }
  return false;
}

Answer AddDomain(const AccountParts* parts, op::DomainAdd request) {
  ASSIGN_OR_CO_RETURN(const std::string name, NewDomainName(request.domain));
  async::TaskLock::Held held = co_await parts->site->changes->Take();
  CO_RETURN_IF_ERROR(CheckIsNotBeingRenamed(parts, name));
  const std::shared_ptr<const routing::AddressBook> book = parts->site->addresses();
  if (book->IsOwnDomain(name) || book->IsRelayDomain(book->TargetOf(name))) {
    co_return Error(Errc::kExists, fmt::format("{} is a domain of this server already", name));
  }
  Domain domain{.is_served = true};
  if (!request.alias_of.empty()) {
    ASSIGN_OR_CO_RETURN(domain.alias_of, CanonicalDomainName(request.alias_of));
    if (!book->IsLocalDomain(domain.alias_of))
      co_return Error(Errc::kNotFound, domain.alias_of + " is no domain with accounts here");
  }
  CO_RETURN_IF_ERROR(ReadDomainSettings(request, &domain));
  CO_RETURN_IF_ERROR(co_await PrepareArchive(parts, domain.archive));
  ASSIGN_OR_CO_RETURN(std::vector<store::ValueChange> changes, co_await PlanIdentity(parts, name));
  changes.insert(changes.end(), {accounts::NewStamp(accounts::DomainStamp::kKey), accounts::PutRow(name, domain)});
  CO_RETURN_IF_ERROR(co_await accounts::Commit(parts->site, std::move(changes)));
  held.reset();
  // The domain is served also without a key, and dkim.list names it then.
  base::Ignore(co_await parts->signing_keys->AddFirstKey(name));
  co_return DomainJson(parts, name, domain);
}

Answer SetDomain(const AccountParts* parts, op::DomainSet request) {
  ASSIGN_OR_CO_RETURN(const std::string name, CanonicalDomainName(request.domain));
  const async::TaskLock::Held held = co_await parts->site->changes->Take();
  CO_RETURN_IF_ERROR(CheckIsNotBeingRenamed(parts, name));
  ASSIGN_OR_CO_RETURN(Domain domain, co_await FindDomain(parts, name));
  const std::string old_archive = domain.archive;
  CO_RETURN_IF_ERROR(ReadDomainSettings(request, &domain));
  if (request.archive) {
    // An archive whose account was removed may be sent back unchanged. `status` reports it.
    const Result<> prepared = co_await PrepareArchive(parts, domain.archive);
    if (!prepared && (prepared.error().code() != Errc::kNotFound || domain.archive != old_archive))
      co_return Error(prepared.error());
  }
  CO_RETURN_IF_ERROR(co_await accounts::Commit(parts->site, {accounts::PutRow(name, domain)}));
  co_return DomainJson(parts, name, domain);
}

// Once the domain is gone, such mail would be sent to its MX.
async::Task<Result<>> CheckNoMailNeedsFormerName(const AccountParts* parts, std::string name) {
  constexpr std::uint64_t kMailsAtOnce = 100;
  if (!accounts::IsFormerDomain(parts->mail()->site_table(), name)) co_return Result<>();
  QueueWalk walk(parts->mail()->queues(), {});
  for (auto mails = co_await walk.Next(kMailsAtOnce); !mails.empty(); mails = co_await walk.Next(kMailsAtOnce)) {
    const auto found = std::ranges::find_if(mails, std::bind_front(WaitsForDomain, std::cref(name)));
    if (found == mails.end()) continue;
    co_return Error(Errc::kBusy,
                    fmt::format("mail from before the rename still waits for {}, such as {}; see `posthorn queue list`",
                                name, found->id.ToString()));
  }
  co_return walk.missing() == 0 ? Result<>() : Error(Errc::kBusy, "a part of the queue cannot be read now");
}

Answer RemoveDomain(const AccountParts* parts, op::DomainRemove request) {
  ASSIGN_OR_CO_RETURN(const std::string name, CanonicalDomainName(request.domain));
  async::TaskLock::Held held = co_await parts->site->changes->Take();
  CO_RETURN_IF_ERROR(co_await FindDomain(parts, name));
  if (IsConfigured(parts, name))
    co_return Error(Errc::kInvalid, name + " is in mail.domains; remove it there, and reload");
  CO_RETURN_IF_ERROR(CheckIsNotBeingRenamed(parts, name));
  ASSIGN_OR_CO_RETURN(const std::string use, co_await accounts::FindUseOfDomain(parts->site, name));
  if (!use.empty()) co_return Error(Errc::kExists, fmt::format("{} still has {}; remove that first", name, use));
  CO_RETURN_IF_ERROR(co_await CheckNoMailNeedsFormerName(parts, name));
  const bool is_former = accounts::IsFormerDomain(parts->mail()->site_table(), name);
  ASSIGN_OR_CO_RETURN(const accounts::ScopeChanges ended, co_await accounts::EndDomain(parts->site, name));
  base::Ignore(co_await ForgetDomainStatistics(parts, name));  // They expire, and domain.add does it again.
  // Any other key stays, because a server can send for a domain that it does not receive for.
  if (const auto unused = parts->signing_keys->ProvisionalKeyOf(name))
    base::Ignore(co_await parts->signing_keys->Remove(name, unused->key.selector));
  held.reset();
  // A grant to "@name" must not wait for the next domain of that name. The coordinator tries again.
  base::Ignore(co_await accounts::SyncGroupRights(parts->site));
  json::array warnings;
  if (ended.roles + ended.tokens > 0) {
    warnings.push_back(JsonText(
        fmt::format("{} was taken out of roles ({}) and tokens ({}); those that had no other domain are removed", name,
                    ended.roles, ended.tokens)));
  }
  if (is_former) {
    warnings.push_back(JsonText(fmt::format(
        "rules that still forward to {} keep the mail instead; `posthorn forwarding list` shows them as reassigned",
        name)));
  }
  co_return json::object{{"domain", name}, {"warnings", std::move(warnings)}};
}

Answer ShowDomain(const AccountParts* parts, op::DomainShow request) {
  ASSIGN_OR_CO_RETURN(const std::string name, CanonicalDomainName(request.domain));
  ASSIGN_OR_CO_RETURN(const Domain domain, co_await FindDomain(parts, name));
  json::object answer = DomainJson(parts, name, domain);
  ASSIGN_OR_CO_RETURN(answer["accounts"], co_await accounts::CountAccounts(parts->mail(), name, UINT64_MAX));
  co_return answer;
}

Answer ListDomains(const AccountParts* parts, op::DomainList request) {
  const store::ValueQuery page{.after = request.after, .limit = request.limit};
  std::map<std::string, Domain> found;
  if (request.domains.empty()) {
    // Rows that have only settings are left out of the page, and there are no more of them than domains were
    // configured.
    for (store::ValueQuery query = page; found.size() < page.limit;) {
      ASSIGN_OR_CO_RETURN(const auto rows, co_await accounts::ListRows<Domain>(parts->mail(), query));
      std::ranges::copy_if(rows, std::inserter(found, found.end()),
                           [](const auto& row) { return row.second.is_served; });
      if (rows.size() < query.limit) break;
      query.after = rows.back().first;
    }
  }
  for (const std::string& name : request.domains.empty() ? *parts->configured_domains : request.domains) {
    const Domain domain = accounts::FindRow<Domain>(parts->mail()->site_table(), name).value_or(Domain());
    if (name > page.after && (domain.is_served || IsConfigured(parts, name))) found.emplace(name, domain);
  }
  std::vector<std::pair<std::string, Domain>> rows(found.begin(), found.end());
  rows.resize(std::min<std::size_t>(rows.size(), page.limit));
  const std::string text = SearchText(request.text);
  const auto lacks_text = [&text](const auto& row) { return !row.first.contains(text); };
  co_return PageOfMatches("domains", std::move(rows), page.limit, lacks_text, std::bind_front(DomainJson, parts));
}

}  // namespace

void AddDomainCommands(const AccountParts* parts, CommandTable* table) {
  table->Add<op::DomainAdd>(AddDomain, parts);
  table->Add<op::DomainSet>(SetDomain, parts);
  table->Add<op::DomainRemove>(RemoveDomain, parts);
  table->Add<op::DomainShow>(ShowDomain, parts);
  table->Add<op::DomainList>(ListDomains, parts);
}

}  // namespace admin
