#include "accounts/legal_hold.h"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "accounts/aliases.h"
#include "accounts/archive/shards.h"
#include "accounts/domain/domain_identity.h"
#include "accounts/lifecycle/removal.h"
#include "accounts/tenure.h"
#include "mail/address/address.h"

namespace accounts {
namespace {

using async::Task;
using base::Result;

// The row is not decoded, so that one which a newer program wrote still counts.
bool HasHoldRow(const store::SiteTable& table, std::string_view key) {
  return table.Find(LegalHold::kName, key).has_value();
}

constexpr std::string_view kHeldRefusal = " is under a legal hold; see `posthorn hold list`";

base::Error HeldError(const std::string& name) {
  return {base::Errc::kDenied, name + std::string(kHeldRefusal)};
}

Task<Result<>> CheckOwnerNotHeld(const Site* site, std::string address, base::WallTime time) {
  CO_RETURN_IF_ERROR(co_await site->mail->AwaitSiteRevision());
  const store::SiteTable& table = site->mail->site_table();
  if (!table.MayHave(LegalHold::kName)) co_return Result<>();
  const std::optional<Tenure> ended = FindEndedTenure(table, *site->clock, address, time);
  if (!ended || ended->account == store::AccountId()) co_return co_await CheckAddressNotHeld(site->mail, address);
  const Result<store::Account> owner = co_await site->mail->FindAccount(ended->account);
  if (IsNotFound(owner)) co_return co_await CheckDomainNotHeld(site->mail, std::string(DomainOf(address)));
  CO_RETURN_IF_ERROR(owner);
  co_return co_await CheckNotHeld(site->mail, *owner);
}

}  // namespace

std::string HoldKeyOf(const store::SiteTable& table, std::string_view domain) {
  return "@" + DomainIdOf(table, domain);
}

std::vector<std::string> FindHoldKeys(const store::SiteTable& table, const store::Account& account) {
  if (!table.MayHave(LegalHold::kName)) return {};
  const store::Account owner = OwnerOfShard(table, account);
  std::vector<std::string> keys = FindRow<HoldOrigins>(table, KeyOf(owner.id)).value_or(HoldOrigins()).keys;
  const std::optional<Removal> removal = FindRow<Removal>(table, KeyOf(owner.id));
  const std::string of_domain = removal ? "@" + removal->domain_id : HoldKeyOf(table, DomainOf(owner.address));
  // During an undelete it may be in another domain already.
  if (removal && removal->step == Removal::Step::kUndeleting) keys.push_back(HoldKeyOf(table, DomainOf(owner.address)));
  // The shards of an archive learn of its new address only at the end of a rename.
  const auto alias = owner.id == account.id ? std::nullopt : FindRow<Alias>(table, AliasKey(owner.address));
  if (alias && alias->use == Alias::Use::kRenaming && !alias->targets.empty())
    keys.push_back(HoldKeyOf(table, DomainOf(alias->targets.front())));
  if (std::ranges::count(keys, of_domain) == 0) keys.push_back(of_domain);
  keys.push_back(KeyOf(owner.id));
  std::erase_if(keys, [&table](const std::string& key) { return !HasHoldRow(table, key); });
  return keys;
}

bool IsHeld(const store::SiteTable& table, const store::Account& account) {
  return !FindHoldKeys(table, account).empty();
}

bool IsRefusalForHold(const base::Error& error) {
  return error.code() == base::Errc::kDenied && error.message().contains(kHeldRefusal);
}

Task<Result<>> CheckNotHeld(gateway::Client* mail, store::Account account) {
  CO_RETURN_IF_ERROR(co_await mail->AwaitSiteRevision());
  if (IsHeld(mail->site_table(), account)) co_return HeldError(OwnAddressOf(mail->site_table(), account));
  co_return Result<>();
}

Task<Result<>> CheckDomainNotHeld(gateway::Client* mail, std::string domain) {
  CO_RETURN_IF_ERROR(co_await mail->AwaitSiteRevision());
  if (HasHoldRow(mail->site_table(), HoldKeyOf(mail->site_table(), domain))) co_return HeldError(domain);
  co_return Result<>();
}

Task<Result<>> CheckAddressNotHeld(gateway::Client* mail, std::string address) {
  CO_RETURN_IF_ERROR(co_await mail->AwaitSiteRevision());
  if (!mail->site_table().MayHave(LegalHold::kName)) co_return Result<>();
  const Result<store::Account> account = co_await mail->FindAccount(CurrentAddress(mail->site_table(), address));
  if (!IsNotFound(account)) CO_RETURN_IF_ERROR(account);
  if (account) co_return co_await CheckNotHeld(mail, *account);
  const Tenures tenures = FindRow<Tenures>(mail->site_table(), address).value_or(Tenures());
  for (const Tenure& tenure : tenures.ended) {
    if (IsHeld(mail->site_table(), {.id = tenure.account, .address = address})) co_return HeldError(address);
  }
  co_return co_await CheckDomainNotHeld(mail, std::string(DomainOf(address)));
}

Task<Result<>> CheckRecipientsNotHeld(const Site* site, queue::QueuedMail mail) {
  for (const queue::RecipientStatus& recipient : mail.recipients) {
    const auto address = mail::Address::Parse(recipient.address, mail::kStoredAddress);
    if (queue::IsOver(recipient.state) || !address) continue;
    std::string account = site->addresses()->AccountOf(*address);
    if (!account.empty()) CO_RETURN_IF_ERROR(co_await CheckOwnerNotHeld(site, std::move(account), mail.queued_at));
  }
  co_return Result<>();
}

Task<Result<>> CarryDomainHolds(const Site* site, store::Account account, std::string to) {
  CO_RETURN_IF_ERROR(co_await site->mail->AwaitSiteRevision());
  const store::SiteTable& table = site->mail->site_table();
  HoldOrigins origins{FindHoldKeys(table, account)};
  std::erase(origins.keys, KeyOf(account.id));
  std::erase(origins.keys, HoldKeyOf(table, DomainOf(to)));
  if (origins.keys.empty()) co_return Result<>();
  co_return co_await Commit(site, {PutRow(KeyOf(account.id), origins)});
}

Task<Result<std::vector<std::string>>> FindDomainsById(gateway::Client* mail, std::string id, std::string former_name) {
  std::vector<std::string> names;
  ASSIGN_OR_CO_RETURN(const auto rows, co_await ListAllRows<DomainIdentity>(mail));
  for (const auto& [name, row] : rows) {
    if (!row.is_vacant && DomainIdOf(mail->site_table(), name) == id) names.push_back(name);
  }
  // A name without a row has the id that follows from the name.
  if (std::ranges::count(names, former_name) == 0 && DomainIdOf(mail->site_table(), former_name) == id)
    names.push_back(std::move(former_name));
  co_return names;
}

Task<Result<>> SiteHolds::AwaitCurrent() const {
  if (!mail_->CurrentSiteRevision()) CO_RETURN_IF_ERROR(co_await mail_->AwaitSiteRevision());
  co_return Result<>();
}

}  // namespace accounts
