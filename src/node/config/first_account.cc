#include "node/config/first_account.h"

#include <utility>

#include "admin/commands/user_commands.h"
#include "node/config/password_file.h"

namespace node {

base::Result<std::string> FirstAddressOf(const NodeConfig& config) {
  const char delimiter = config.recipient_delimiter.empty() ? '+' : config.recipient_delimiter.front();
  auto address = admin::AccountAddress(config.first_account_address, config.domains, delimiter);
  if (!address) return std::move(address).error().In("first_account.address");
  return address;
}

base::Result<FirstAccount> ReadFirstAccount(const NodeConfig& config) {
  // A node that has lost its volume would serve this one account, reject the mail of all others, and could not join.
  if (!config.cluster_listen.empty()) {
    return base::Error(base::Errc::kInvalid,
                       "first_account.address cannot be used with cluster.listen: remove it, and run `posthorn user "
                       "add` once the node is in its cluster");
  }
  ASSIGN_OR_RETURN(std::string address, FirstAddressOf(config));
  const std::string& file = config.first_account_password_file;
  if (file.empty() && config.first_account_password.empty()) {
    return base::Error(base::Errc::kInvalid,
                       "the first account has no password: set first_account.password_file or first_account.password");
  }
  base::Result<std::string> password = config.first_account_password;
  if (!file.empty()) password = ReadPasswordFile(file);
  if (password) password = CheckNewPassword(*std::move(password));
  if (!password) {
    return std::move(password).error().In(file.empty() ? "first_account.password" : "first_account.password_file");
  }
  return FirstAccount{.address = std::move(address), .password = *std::move(password)};
}

}  // namespace node
