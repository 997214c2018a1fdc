#include "node/health/administrator_mail.h"

#include <utility>
#include <vector>

#include "accounts/notices.h"
#include "accounts/role.h"
#include "accounts/site.h"
#include "node/accounts/account_service.h"
#include "node/config/settings.h"
#include "node/node_parts.h"

namespace node {
namespace {

async::Task<base::Result<std::vector<std::string>>> FindAdministratorAddresses(Node::Parts* parts) {
  ASSIGN_OR_CO_RETURN(const auto roles, co_await accounts::ListAllRows<accounts::Role>(parts->mail.get()));
  std::vector<std::string> addresses;
  for (const auto& [key, role] : roles) {
    if (role.level != accounts::Level::kAdministrator) continue;
    base::Result<store::Account> account = co_await parts->mail->FindAccount(accounts::AccountOfKey(key));
    if (accounts::IsNotFound(account)) continue;
    CO_RETURN_IF_ERROR(account);
    addresses.push_back(std::move(account->address));
  }
  if (addresses.empty()) addresses.push_back(PostmasterOf(parts->config));
  co_return addresses;
}

}  // namespace

async::Task<base::Result<>> MailAdministrators(Node::Parts* parts, std::string subject, std::string text) {
  ASSIGN_OR_CO_RETURN(const std::vector<std::string> addresses, co_await FindAdministratorAddresses(parts));
  base::Result<> all_sent;
  for (const std::string& address : addresses) {
    base::Result<> sent = co_await parts->accounts->site()->notices->Send(address, subject, text);
    if (!sent) all_sent = std::move(sent);
  }
  co_return all_sent;
}

}  // namespace node
