#include "admin/api/mail_viewer.h"

#include <algorithm>
#include <string_view>

#include "accounts/domain/domain_identity.h"
#include "accounts/tenure.h"
#include "mail/address/address.h"

namespace admin::api {

async::Task<base::Result<bool>> MailViewer::SeesOwner(std::string address, base::WallTime time) {
  ASSIGN_OR_CO_RETURN(accounts::Owner owner, co_await accounts::FindOwner(site_->mail, site_->clock, address, time));
  if (!own_address_.empty() && owner.address == own_address_) co_return true;
  const std::string_view domain = accounts::DomainOf(address);
  const bool has_moved = !owner.address.empty() && owner.address != address;
  if (!has_moved && time < accounts::IdentityOfDomain(site_->mail->site_table(), domain).since) co_return false;
  if (owner.address.empty()) co_return !owner.was_privileged && role_.HasDomain(domain);
  co_return co_await SeesAccount(std::move(owner.address));
}

async::Task<base::Result<bool>> MailViewer::SeesAddress(std::string text, base::WallTime time) {
  std::string account = AccountAddressOf(text, time);
  if (account.empty()) co_return false;
  co_return co_await SeesOwner(std::move(account), time);
}

std::string MailViewer::AccountAddressOf(const std::string& text, base::WallTime time) const {
  const auto address = mail::Address::Parse(text, mail::kStoredAddress);
  if (!address) return {};
  std::string account = site_->addresses()->AccountOf(*address);
  // The domain may have been renamed since, and be an alias of its new name or no longer ours.
  std::string then =
      account.empty() ? address->CanonicalKey() : account.substr(0, account.rfind('@') + 1) + address->domain;
  if (then != account && accounts::FindEndedTenure(site_->mail->site_table(), *site_->clock, then, time)) return then;
  return account;
}

async::Task<base::Result<bool>> MailViewer::SeesAccount(std::string address) {
  if (!own_address_.empty() && address == own_address_) co_return true;
  if (!role_.HasDomain(accounts::DomainOf(address))) co_return false;
  if (const auto known = may_manage_.find(address); known != may_manage_.end()) co_return known->second;
  const base::Result<store::Account> account = co_await site_->mail->FindAccount(address);
  // The copies for an archive that has no account are in the history too.
  bool may = std::ranges::count(site_->addresses()->ArchivesOf({}), address) == 0;
  if (!accounts::IsNotFound(account)) {
    CO_RETURN_IF_ERROR(account);
    ASSIGN_OR_CO_RETURN(may, co_await accounts::MayManage(site_, role_, *account));
  }
  may_manage_.emplace(std::move(address), may);
  co_return may;
}

bool MailViewer::IsOtherDomain(std::string_view domain) const {
  const std::string target = site_->addresses()->TargetOf(domain);
  return site_->addresses()->IsLocalDomain(target) && !role_.HasDomain(domain) && !role_.HasDomain(target) &&
         target != accounts::DomainOf(own_address_);
}

}  // namespace admin::api
