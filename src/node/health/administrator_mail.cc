#include "node/health/administrator_mail.h"

#include <utility>
#include <vector>

#include "accounts/notices.h"
#include "accounts/role.h"

namespace node {
namespace {

async::Task<base::Result<std::vector<std::string>>> FindAdministratorAddresses(gateway::Client* mail) {
  ASSIGN_OR_CO_RETURN(const auto roles, co_await accounts::ListAllRows<accounts::Role>(mail));
  std::vector<std::string> addresses;
  for (const auto& [key, role] : roles) {
    if (role.level != accounts::Level::kAdministrator) continue;
    base::Result<store::Account> account = co_await mail->FindAccount(accounts::AccountOfKey(key));
    if (accounts::IsNotFound(account)) continue;
    CO_RETURN_IF_ERROR(account);
    addresses.push_back(std::move(account->address));
  }
  co_return addresses;
}

}  // namespace

async::Task<base::Result<>> MailAdministrators(const accounts::Site* site, std::string postmaster, std::string subject,
                                               std::string text) {
  ASSIGN_OR_CO_RETURN(std::vector<std::string> addresses, co_await FindAdministratorAddresses(site->mail));
  if (addresses.empty()) addresses.push_back(std::move(postmaster));
  co_return co_await site->notices->SendToAll(std::move(addresses), std::move(subject), std::move(text));
}

}  // namespace node
