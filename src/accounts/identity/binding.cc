#include "accounts/identity/binding.h"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "accounts/aliases.h"
#include "accounts/domain/domain_identity.h"
#include "accounts/domains.h"
#include "accounts/lifecycle/removal.h"
#include "accounts/login/api_tokens.h"
#include "accounts/tenure.h"
#include "base/hex.h"
#include "base/log.h"
#include "gateway/sharing.h"
#include "mail/address/removed_address.h"

namespace accounts {
namespace {

using async::Task;
using base::Result;

// An id may be long and have any bytes.
std::string IndexPrefixOf(const directory::UserId& id) {
  constexpr std::size_t kDigestBytes = 16;
  return base::ToHex(base::AsBytes(DigestOfSecret(id.source + " " + id.value).substr(0, kDigestBytes))) + "/";
}

std::string IndexKeyOf(const directory::UserId& id, store::AccountId account) {
  return IndexPrefixOf(id) + KeyOf(account);
}

// An account that an administrator has removed stays removed, also if its user comes back.
bool MayBeOwn(const store::SiteTable& table, const std::vector<std::string>& domains, const store::Account& account) {
  if (!mail::IsRemovedAddress(account.address)) return std::ranges::count(domains, DomainOf(account.address)) > 0;
  const std::optional<Removal> removal = FindRow<Removal>(table, KeyOf(account.id));
  const auto is_its_domain = [&](const std::string& domain) { return DomainIdOf(table, domain) == removal->domain_id; };
  return removal && removal->is_replaced && std::ranges::any_of(domains, is_its_domain);
}

Task<Result<std::optional<store::Account>>> FindBoundAccount(gateway::Client* mail, std::vector<std::string> domains,
                                                             directory::UserId id) {
  constexpr std::uint32_t kCandidatesMax = 100;
  if (id.value.empty()) co_return std::nullopt;
  const std::string prefix = IndexPrefixOf(id);
  ASSIGN_OR_CO_RETURN(const auto rows,
                      co_await ListRows<BindingIndex>(mail, {.prefix = prefix, .limit = kCandidatesMax}));
  for (const auto& [key, row] : rows) {
    const Result<store::Account> account = co_await mail->FindAccount(AccountOfKey(key.substr(prefix.size())));
    if (IsNotFound(account)) continue;
    CO_RETURN_IF_ERROR(account);
    ASSIGN_OR_CO_RETURN(const Binding binding, co_await ReadBinding(mail, *account));
    if (binding.id == id && MayBeOwn(mail->site_table(), domains, *account)) co_return *account;
  }
  co_return std::nullopt;
}

// Ids of another attribute say nothing: the operator has changed `id_attribute`.
bool IsComparable(const Binding& binding, const directory::UserId& id) {
  return !binding.id.value.empty() && binding.id.source == id.source;
}

void JudgeHolder(const directory::UserId& id, Standing* standing) {
  using Reason = IdentityDoubt::Reason;
  standing->verdict = Standing::Verdict::kDoubt;
  if (IsComparable(standing->binding, id)) {
    standing->doubt.reason = Reason::kIdMissing;
    if (!id.value.empty()) standing->verdict = Standing::Verdict::kChange;
  } else if (standing->own) {
    standing->doubt = {.reason = Reason::kTwoAccounts, .detail = standing->own->address};
  } else if (standing->binding.was_gone) {
    standing->doubt.reason = Reason::kReappeared;
  } else {
    standing->verdict = Standing::Verdict::kOwn;
  }
}

// An alias that was prepared for a user has the address among its targets, or is at one that no account has had.
bool HasAliasOfLeaver(const store::SiteTable& table, const std::string& address) {
  const std::optional<Alias> alias = FindRow<Alias>(table, AliasKey(address));
  const std::optional<MailingList> list = FindRow<MailingList>(table, AliasKey(address));
  if (!list && !(alias && alias->use == Alias::Use::kPlain)) return false;
  return std::ranges::count(list ? list->targets : alias->targets, address) == 0 && table.Find(Tenures::kName, address);
}

Task<Result<>> ChangeSiteRows(gateway::Client* mail, std::vector<store::ValueChange> changes) {
  CO_RETURN_IF_ERROR(co_await mail->ChangeValues(store::kSiteTableAccount, std::move(changes)));
  co_return Result<>();
}

Task<Result<Standing>> CompareBindings(gateway::Client* mail, std::vector<std::string> domains, std::string address,
                                       directory::UserId id) {
  Standing standing{.verdict = Standing::Verdict::kOwn};
  Result<store::Account> holder = co_await mail->FindAccount(address);
  if (!IsNotFound(holder)) CO_RETURN_IF_ERROR(holder);
  if (holder) {
    standing.holder = *holder;
    ASSIGN_OR_CO_RETURN(standing.binding, co_await ReadBinding(mail, *holder));
    if (!id.value.empty() && standing.binding.id == id) co_return standing;
    ASSIGN_OR_CO_RETURN(const store::AccessList list, co_await gateway::ReadAccessList(mail, holder->id));
    standing.is_team = list.is_team;
    if (standing.is_team) co_return standing;
  }
  ASSIGN_OR_CO_RETURN(standing.own, co_await FindBoundAccount(mail, std::move(domains), id));
  // Another lookup may have created or bound it a moment ago.
  if (standing.own && standing.own->address == address) {
    standing.holder = std::exchange(standing.own, std::nullopt);
    standing.binding = {.id = std::move(id)};
  } else if (holder) {
    JudgeHolder(id, &standing);
  } else if (!standing.own && HasAliasOfLeaver(mail->site_table(), address)) {
    standing.verdict = Standing::Verdict::kDoubt;
    standing.doubt = {.reason = IdentityDoubt::Reason::kBlocked,
                      .detail = "an alias or a list forwards the mail for " + address + "; remove it first"};
  } else {
    const std::optional<Alias> alias = FindRow<Alias>(mail->site_table(), AliasKey(address));
    standing.verdict = standing.own || (alias && alias->use != Alias::Use::kPlain) ? Standing::Verdict::kChange
                                                                                   : Standing::Verdict::kNew;
  }
  co_return standing;
}

}  // namespace

std::string ParkingAddressOf(const store::Account& account) {
  return "moving" + KeyOf(account.id) + "@" + std::string(DomainOf(account.address));
}

Task<Result<Standing>> ExamineAddress(gateway::Client* mail, std::vector<std::string> domains, std::string address,
                                      directory::UserId id) {
  Result<Standing> standing = co_await CompareBindings(mail, std::move(domains), std::move(address), std::move(id));
  // The coordinator is halfway through a removal or an undelete, and the lookup has to wait for its end.
  if (standing && standing->holder && mail->site_table().Find(Removal::kName, KeyOf(standing->holder->id)))
    standing->verdict = Standing::Verdict::kChange;
  co_return standing;
}

Task<Result<Binding>> ReadBinding(gateway::Client* mail, store::Account account) {
  if (account.values_revision == store::kNoRevision) co_return Binding();
  ASSIGN_OR_CO_RETURN(const std::optional<Binding> binding, co_await gateway::ReadRecord<Binding>(mail, account.id));
  co_return binding.value_or(Binding());
}

Task<Result<>> Bind(gateway::Client* mail, store::AccountId account, Binding old, directory::UserId id) {
  if (id.value.empty()) id = {};
  // A restore from a backup brings the binding without its index.
  if (!id.value.empty() && !mail->site_table().Find(BindingIndex::kName, IndexKeyOf(id, account)))
    CO_RETURN_IF_ERROR(co_await ChangeSiteRows(mail, {PutRow(IndexKeyOf(id, account), BindingIndex())}));
  const Binding wanted{.id = std::move(id)};
  if (old == wanted) co_return Result<>();
  CO_RETURN_IF_ERROR(co_await gateway::UpdateRecord<Binding>(mail, account, {}, [&](std::optional<Binding>& stored) {
    const Binding now = stored.value_or(Binding());
    stored = wanted;
    if (now == old || now == wanted) return Result<>();
    return Result<>(base::Error(base::Errc::kBusy, "another lookup has just found another user at this address"));
  }));
  if (old.id.value.empty() || old.id == wanted.id) co_return Result<>();
  co_return co_await ChangeSiteRows(mail, {RemoveRow<BindingIndex>(IndexKeyOf(old.id, account))});
}

Task<Result<>> Unbind(gateway::Client* mail, store::AccountId account) {
  ASSIGN_OR_CO_RETURN(const std::optional<Binding> old, co_await gateway::ReadRecord<Binding>(mail, account));
  if (old) CO_RETURN_IF_ERROR(co_await mail->ChangeValues(account, {RemoveRow<Binding>({})}));
  if (!old || old->id.value.empty()) co_return Result<>();
  co_return co_await ChangeSiteRows(mail, {RemoveRow<BindingIndex>(IndexKeyOf(old->id, account))});
}

Task<Result<>> NoteGone(gateway::Client* mail, store::AccountId account) {
  return gateway::UpdateRecord<Binding>(mail, account, {}, [](std::optional<Binding>& binding) {
    (binding ? *binding : binding.emplace()).was_gone = true;
    return Result<>();
  });
}

Task<Result<>> NoteDoubt(const Site* site, std::string address, IdentityDoubt doubt) {
  const std::optional<IdentityDoubt> known = FindRow<IdentityDoubt>(site->mail->site_table(), address);
  if (known && known->reason == doubt.reason && known->detail == doubt.detail) co_return Result<>();
  doubt.since = known ? known->since : site->clock->WallNow();
  base::LogWarning("identity_in_doubt",
                   {{"account", address}, {"do", "its mail and logins are deferred; see `posthorn user waiting`"}});
  co_return co_await Commit(site, {PutRow(address, doubt), NewStamp(kIdentityStampKey)});
}

Task<Result<>> ClearDoubt(gateway::Client* mail, std::string address) {
  if (!mail->site_table().Find(IdentityDoubt::kName, address)) co_return Result<>();
  co_return co_await ChangeSiteRows(mail, {RemoveRow<IdentityDoubt>(address)});
}

}  // namespace accounts
