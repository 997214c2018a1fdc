#include "accounts/legal_hold.h"

#include <string>

namespace accounts {
namespace {

// The row is not decoded, so that one which a newer program wrote still counts.
bool HasHoldRow(const store::SiteTable& table, std::string_view key) {
  return table.Find(LegalHold::kName, key).has_value();
}

base::Error HeldError(const std::string& name) {
  return {base::Errc::kDenied, name + " is under a legal hold; see `posthorn hold list`"};
}

}  // namespace

std::string HoldKeyOf(std::string_view domain) {
  return "@" + std::string(domain);
}

bool IsHeld(const store::SiteTable& table, const store::Account& account) {
  if (!table.MayHave(LegalHold::kName)) return false;
  return HasHoldRow(table, KeyOf(account.id)) || HasHoldRow(table, HoldKeyOf(DomainOf(account.address)));
}

async::Task<base::Result<>> CheckNotHeld(gateway::Client* mail, store::Account account) {
  CO_RETURN_IF_ERROR(co_await mail->AwaitSiteRevision());
  if (IsHeld(mail->site_table(), account)) co_return HeldError(account.address);
  co_return base::Result<>();
}

async::Task<base::Result<>> CheckDomainNotHeld(gateway::Client* mail, std::string domain) {
  CO_RETURN_IF_ERROR(co_await mail->AwaitSiteRevision());
  if (HasHoldRow(mail->site_table(), HoldKeyOf(domain))) co_return HeldError(domain);
  co_return base::Result<>();
}

}  // namespace accounts
