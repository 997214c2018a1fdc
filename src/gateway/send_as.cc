#include "gateway/send_as.h"

#include <utility>

#include <fmt/format.h>

#include "gateway/sharing.h"

namespace gateway {

std::string SendAsRight::PrefixOf(store::AccountId owner) {
  return fmt::format("{:016x}/", owner.value());
}

std::string SendAsRight::Key() const {
  return fmt::format("{}{:016x}", PrefixOf(owner), user.value());
}

async::Task<base::Result<bool>> HasSendAsRight(Client* client, std::string owner, std::string user) {
  if (!client->site_table().MayHave(SendAsRight::kName)) co_return false;
  SendAsRight right;
  for (const auto& [address, id] : {std::pair(&owner, &right.owner), std::pair(&user, &right.user)}) {
    base::Result<store::Recipient> account = co_await client->FindRecipient(*address);
    if (!account && account.error().code() == base::Errc::kNotFound) co_return false;
    CO_RETURN_IF_ERROR(account);
    *id = account->id;
  }
  co_return client->site_table().Find(SendAsRight::kName, right.Key()).has_value();
}

async::Task<base::Result<bool>> IsPersonalAccount(Client* client, std::string address) {
  const base::Result<store::Recipient> account = co_await client->FindRecipient(std::move(address));
  if (!account && account.error().code() == base::Errc::kNotFound) co_return false;
  CO_RETURN_IF_ERROR(account);
  ASSIGN_OR_CO_RETURN(const store::AccessList list, co_await ReadAccessList(client, account->id));
  co_return !list.is_team;
}

}  // namespace gateway
