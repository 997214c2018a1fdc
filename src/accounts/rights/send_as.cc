#include "accounts/rights/send_as.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "gateway/send_as.h"
#include "mail/address/removed_address.h"

namespace accounts {

using gateway::SendAsRight;

async::Task<base::Result<std::vector<NamedSendAsRight>>> ListSendAsRights(gateway::Client* mail,
                                                                          std::optional<store::AccountId> account) {
  ASSIGN_OR_CO_RETURN(const auto rows, co_await ListAllRows<SendAsRight>(mail));
  std::vector<NamedSendAsRight> rights;
  for (const auto& [key, right] : rows) {
    if (account && right.owner != *account && right.user != *account) continue;
    base::Result<store::Account> owner = co_await mail->FindAccount(right.owner);
    base::Result<store::Account> user = co_await mail->FindAccount(right.user);
    if (IsNotFound(owner) || IsNotFound(user)) continue;
    CO_RETURN_IF_ERROR(owner);
    CO_RETURN_IF_ERROR(user);
    // The row stays until the purge, for an undelete.
    if (mail::IsRemovedAddress(owner->address) || mail::IsRemovedAddress(user->address)) continue;
    rights.push_back({std::move(owner->address), std::move(user->address)});
  }
  std::ranges::sort(rights, {}, [](const NamedSendAsRight& one) { return std::tie(one.owner, one.user); });
  co_return rights;
}

async::Task<base::Result<>> RemoveSendAsRights(const Site* site, store::AccountId account) {
  ASSIGN_OR_CO_RETURN(const auto rows, co_await ListAllRows<SendAsRight>(site->mail));
  std::vector<store::ValueChange> removals;
  for (const auto& [key, right] : rows) {
    if (right.owner == account || right.user == account) removals.push_back(RemoveRow<SendAsRight>(key));
  }
  co_return co_await Commit(site, std::move(removals));
}

}  // namespace accounts
