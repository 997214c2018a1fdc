// UserCommands: user.add, user.passwd, user.remove, user.quota, user.list, user.sessions, user.kick.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include <boost/json/object.hpp>

#include "accounts/account_events.h"
#include "accounts/login/password_rules.h"
#include "accounts/site.h"
#include "admin/commands/site_sessions.h"
#include "admin/control/command_table.h"
#include "admin/operations/access.h"
#include "admin/operations/accounts.h"
#include "async/worker_pool.h"
#include "auth/authenticator.h"
#include "base/result.h"
#include "gateway/client.h"
#include "store/account_admin.h"

namespace admin {

class Forwarding;

// Thread: the node's shard; hashes on the worker pool. Errors: sentences for the operator; the store's errors as they
// are.
class UserCommands {
 public:
  using FindAliases = std::function<async::Task<base::Result<std::vector<std::string>>>(std::string account)>;
  // As in NodeParts.
  struct Parts {
    gateway::Client* mail;
    auth::Authenticator* authenticator;
    const accounts::Site* site;
    const std::vector<std::string>* domains;
    const std::string* recipient_delimiter;
    std::function<bool(const std::string& account)> is_bypassed;
    FindAliases aliases_of;
    auth::RemoteSessions* remote_sessions;
    Forwarding* forwarding = nullptr;
  };
  explicit UserCommands(const Parts& parts)
      : parts_(parts), sessions_(parts.authenticator->sessions(), parts.remote_sessions) {}

  // Also registers the handlers that end sessions.
  void AddTo(CommandTable* table);

  // Errors: kInvalid, kNotFound.
  async::Task<base::Result<store::Account>> FindNamedAccount(op::ScopedAddress given) const;
  // The canonical address of an account that is meant to exist. Its domain may have been taken out of the configuration
  // since.
  async::Task<base::Result<std::string>> NameOf(op::ScopedAddress given) const;
  // Makes an account that nobody can log in to. With `may_exist`, an existing one loses its password and its sessions.
  async::Task<base::Result<store::Account>> AddWithoutPassword(op::ScopedAddress given, bool may_exist,
                                                               std::string actor = {});

  // ---- For the other commands about accounts. Addresses are canonical. ----
  // As AccountAddress(), with the domains that commands manage.
  base::Result<std::string> NewAddress(const op::ScopedAddress& given) const;
  // Errors: kNotFound, with a sentence for the operator.
  async::Task<base::Result<store::Account>> FindAccount(std::string address) const;
  // Checks the password against the policy of that address.
  async::Task<base::Result<store::Credentials>> MakeFirstCredentials(accounts::PasswordOwner owner,
                                                                     std::string password, bool is_temporary) const;
  // Whether mail to the address goes to others alone.
  bool IsBypassed(const std::string& address) const { return parts_.is_bypassed && parts_.is_bypassed(address); }
  // After an attempt to change or remove the account, whose outcome is `changed`.
  Answer EndSessions(std::string address, base::Result<> changed, auth::EndReason reason);
  boost::json::object ToJson(const store::Account& account) const;
  // Returns the account as op::kListedAccount.
  Answer Describe(store::ListedAccount listed) const;

 private:
  Answer Add(op::UserAdd request);
  // Makes the account with the credentials that a backup has of it, unless it exists.
  Answer Restore(op::UserRestore request);
  // An account keeps its id when it is renamed.
  Answer AddressOfId(op::UserAddress request);
  Answer SetPassword(op::UserPasswd request);
  Answer ReplacePassword(op::UserPasswd request);
  Answer Remove(op::UserRemove request);
  Answer Quota(op::UserQuota request);
  Answer List(op::UserList request);
  Answer Sessions(op::UserSessions request);
  Answer Kick(op::UserKick request);

  async::Task<base::Result<store::Credentials>> MakeCredentials(std::string password, std::string old_scram_keys) const;
  async::Task<base::Result<>> TakeLoginsAway(accounts::AccountChange* change);
  async::Task<base::Result<>> RemoveUnderLock(bool purges, accounts::AccountChange* change) const;
  async::Task<base::Result<>> EndSessionsAfter(auth::EndReason reason, accounts::AccountChange* change);
  async::Task<base::Result<store::Account>> Create(std::string address, store::Credentials credentials) const;

  Parts parts_;
  SiteSessions sessions_;
};

// The address, the counts and the warnings of an event, as the result of its command.
boost::json::object ResultOf(const accounts::AccountChange& change);

// A limit as an operator gives it: "default", "none" (0 means the same) or a number; empty text leaves it as it is.
base::Result<> ReadQuotaLimit(std::string_view name, std::string_view text, std::optional<std::uint64_t>* limit);

// The canonical form of a new account's address as an operator wrote it. Errors: kInvalid (no address, a foreign
// domain, a sub-address).
// `table` has further domains, and may be null.
base::Result<std::string> AccountAddress(std::string_view text, const std::vector<std::string>& domains,
                                         char recipient_delimiter, const store::SiteTable* table = nullptr);

}  // namespace admin
