// Access: who calls the HTTP API, and what that caller may do. docs/design/accounts.md, "The HTTP API"
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <boost/json.hpp>

#include "accounts/audit_log.h"
#include "accounts/login/api_tokens.h"
#include "accounts/login/logins.h"
#include "accounts/role.h"
#include "accounts/site.h"
#include "admin/control/command_table.h"
#include "auth/authenticator.h"
#include "console/activity.h"

namespace admin::api {

// What the policy makes a login do before anything else.
enum class RequiredStep : std::uint8_t { kNone, kChangePassword, kEnrol };

struct Actor {
  std::string name;     // For the audit log: the account, or "token NAME".
  std::string address;  // Of its account; empty: it has none.
  accounts::Role role;
  std::string client_ip;
  std::optional<accounts::TokenName> login{};        // Its token, if a login has made that.
  bool is_in_console = false;                        // That login was to the console.
  RequiredStep required_step = RequiredStep::kNone;  // Until it is done, the role is `user`.
  std::optional<base::WallTime> enrol_by{};          // From then on adding a second factor is its required step.
};

// As GET /me has it.
boost::json::object ToJson(const Actor& actor);

// As for IMAP, so that the same fail2ban filter finds it.
void LogFailedLogin(std::string_view name, std::string_view client_ip,
                    std::string_view reason = "the address or the password is wrong");

// As auth::Credentials::CheckNetwork(), and it logs a refusal.
base::Result<> CheckNetworkOfLogin(const auth::Credentials& credentials, std::string_view name,
                                   std::string_view client_ip);

// Each request is judged here, at the node that gets it, by what the store says at that moment.
//
// Thread: the node's shard. Borrows the parts of its World.
class Access {
 public:
  struct World {
    const accounts::Site* site = nullptr;
    const CommandTable* table = nullptr;
    auth::Authenticator* authenticator = nullptr;
    accounts::Logins* logins = nullptr;
    accounts::AuditLog* audit = nullptr;
    console::Activity* activity = nullptr;
    const std::string* recipient_delimiter = nullptr;  // As in NodeParts.
    // As in accounts::Logins. While it fails, a token that this node does not know may still be valid.
    std::function<async::Task<base::Result<>>()> check_ready;
  };

  explicit Access(const World& world) : world_(world) {}

  // Wrong tokens are slowed as the passwords of IMAP are. Errors: kDenied; others are temporary.
  async::Task<base::Result<Actor>> Authenticate(std::string token, std::string client_ip) const;
  // The same without slowing, and a login has only the role `user`. Nothing: the token lets nobody in.
  // Errors: kLimit (it is right, but not from this network); others are temporary.
  async::Task<base::Result<std::optional<Actor>>> FindActor(std::string token, std::string client_ip) const;
  // The same for a browser's login, even if its session has expired. Nothing: it has been ended.
  async::Task<base::Result<std::optional<Actor>>> FindActorOfBrowser(accounts::TokenName login) const;
  // Gives a login the role of its account. In a cluster this is an RPC to the coordinator.
  async::Task<base::Result<Actor>> WithRole(Actor actor) const;

  // Runs the operation, if the actor may by this route. Errors: kDenied, and those of the operation.
  Answer Run(const Actor* actor, const op::Operation* operation, const op::Route* route,
             boost::json::object arguments) const;
  // The same by the first route of this command.
  async::Task<base::Result<boost::json::object>> Run(const Actor* actor, std::string_view command,
                                                     boost::json::object arguments) const;

  // Whether the actor may give one of its accounts this user name. Errors: kDenied, kExists; others are temporary.
  async::Task<base::Result<>> PermitUserName(const Actor* actor, std::string name) const;

  gateway::Client* mail() const { return world_.site->mail; }
  const accounts::Site* site() const { return world_.site; }
  const CommandTable* table() const { return world_.table; }

 private:
  async::Task<base::Result<bool>> CheckToken(std::string token, std::string client_ip,
                                             std::optional<Actor>* actor) const;
  // `client_ip` is empty if the token is judged for something that has no client, such as a push subscription.
  async::Task<base::Result<std::optional<Actor>>> ActorOfToken(accounts::TokenName name, accounts::ApiToken token,
                                                               std::string client_ip) const;
  async::Task<base::Result<>> CheckNetworkOfSiteToken(accounts::ApiToken token, std::string client_ip) const;
  // These may change the arguments: to their canonical form, and to narrow a list down.
  async::Task<base::Result<>> Permit(const Actor* actor, const op::Operation* operation, const op::Route* route,
                                     boost::json::object* arguments) const;
  async::Task<base::Result<>> PermitArguments(const Actor* actor, std::vector<op::Argument> declared,
                                              const op::Route* route, boost::json::object* arguments) const;
  // Checks an address, or each one in a list, for the use that its argument declares.
  async::Task<base::Result<>> PermitUse(const Actor* actor, const op::Argument* argument, const op::Route* route,
                                        std::string subject, boost::json::value* value) const;
  async::Task<base::Result<>> PermitAddress(const Actor* actor, const op::Route* route,
                                            boost::json::value* address) const;
  async::Task<base::Result<>> CheckCurrentPassword(const Actor* actor, const op::Route* route, std::string address,
                                                   boost::json::object* arguments) const;

  const World world_;
};

}  // namespace admin::api
