#include "accounts/archive/sent_copies.h"

#include <fmt/format.h>

#include "accounts/lifecycle/tombstone.h"
#include "accounts/policy.h"
#include "mail/address/removed_address.h"

namespace accounts {

async::Task<base::Result<std::string>> FindReceiverOfSentCopies(gateway::Client* mail, store::AccountId receiver) {
  const base::Result<store::Account> account = co_await mail->FindAccount(LatestIdOf(mail->site_table(), receiver));
  if (IsNotFound(account)) co_return std::string();
  CO_RETURN_IF_ERROR(account);
  co_return mail::IsRemovedAddress(account->address) ? std::string() : account->address;
}

async::Task<base::Result<>> WarnOfEndedSentCopies(const Site* site, AccountChange* change) {
  ASSIGN_OR_CO_RETURN(const auto rows, co_await ListAllRows<AccountPolicyRow>(site->mail));
  for (const auto& [key, row] : rows) {
    const PolicyEntry* const copy = row.own.Find(Setting::kSentCopy);
    if (copy == nullptr || LatestIdOf(site->mail->site_table(), store::AccountId(copy->value)) != change->account.id)
      continue;
    const base::Result<store::Account> sender = co_await site->mail->FindAccount(AccountOfKey(key));
    if (!IsNotFound(sender)) CO_RETURN_IF_ERROR(sender);
    if (!sender || mail::IsRemovedAddress(sender->address)) continue;
    // The caller may be the administrator of another domain, who must not learn the address.
    const bool is_named = change->actor.empty() || DomainOf(sender->address) == DomainOf(change->account.address);
    change->Warn(
        fmt::format("nobody gets copies of the mail that {} sends any more; `posthorn policy set --sent-copy` "
                    "names another account",
                    is_named ? sender->address : "an account of another domain"));
  }
  co_return base::Result<>();
}

}  // namespace accounts
