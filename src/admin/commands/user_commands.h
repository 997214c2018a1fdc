// UserCommands: user.add, user.passwd, user.remove, user.quota, user.list, user.sessions, user.kick.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include <boost/json/object.hpp>

#include "admin/commands/site_sessions.h"
#include "admin/control/command_table.h"
#include "async/worker_pool.h"
#include "auth/authenticator.h"
#include "base/result.h"
#include "gateway/client.h"

namespace admin {

// Thread: the node's shard; hashes on the worker pool. Errors: sentences for the operator; the store's errors as they
// are.
class UserCommands {
 public:
  using FindAliases = std::function<async::Task<base::Result<std::vector<std::string>>>(std::string account)>;
  // As in NodeParts.
  struct Parts {
    gateway::Client* mail;
    auth::Authenticator* authenticator;
    async::WorkerPool* hashing;
    const std::vector<std::string>* domains;
    const std::string* recipient_delimiter;
    std::function<bool(const std::string& account)> is_bypassed;
    FindAliases aliases_of;
    auth::RemoteSessions* remote_sessions;
  };
  explicit UserCommands(const Parts& parts)
      : parts_(parts), sessions_(parts.authenticator->sessions(), parts.remote_sessions) {}

  void AddTo(CommandTable* table);

  // The account that the argument "address" names. Errors: kInvalid, kNotFound.
  async::Task<base::Result<store::Account>> FindNamedAccount(Arguments arguments) const;
  // The canonical address of an account that is meant to exist. Its domain may have been taken out of the configuration
  // since.
  async::Task<base::Result<std::string>> NameOf(std::string text) const;
  // Makes an account that nobody can log in to. With `may_exist`, an existing one loses its password and its sessions.
  async::Task<base::Result<store::Account>> AddWithoutPassword(std::string text, bool may_exist);

 private:
  using Answer = async::Task<base::Result<boost::json::object>>;
  Answer Add(Arguments arguments);
  // Makes the account with the credentials that a backup has of it, unless it exists.
  Answer Restore(Arguments arguments);
  Answer SetPassword(Arguments arguments);
  Answer Remove(Arguments arguments);
  Answer Quota(Arguments arguments);
  Answer List(Arguments arguments);
  Answer Sessions(Arguments arguments);
  Answer Kick(Arguments arguments);

  Answer SetPasswordKeepingSessions(std::string address, store::Credentials credentials);
  // After an attempt to change or remove the account, whose outcome is `changed`.
  Answer EndSessions(std::string address, base::Result<> changed, auth::EndReason reason);
  // Errors: kNotFound, with a sentence for the operator.
  async::Task<base::Result<store::Account>> FindAccount(std::string address) const;

  boost::json::object ToJson(const store::Account& account) const;

  async::Task<base::Result<store::Credentials>> MakeCredentials(std::string password);

  Parts parts_;
  SiteSessions sessions_;
};

// The canonical form of a new account's address as an operator wrote it. Errors: kInvalid (no address, a foreign
// domain, a sub-address).
base::Result<std::string> AccountAddress(std::string_view text, const std::vector<std::string>& domains,
                                         char recipient_delimiter);

}  // namespace admin
