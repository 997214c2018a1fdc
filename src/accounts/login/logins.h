// Logins: all that the authenticator asks about an organisation's accounts. docs/design/accounts.md, "Logins"
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "accounts/audit_log.h"
#include "accounts/identity/directories.h"
#include "accounts/profile.h"
#include "accounts/site.h"
#include "auth/authenticator.h"
#include "auth/login_methods.h"
#include "base/clock.h"
#include "gateway/client.h"
#include "oidc/provider.h"

namespace accounts {

// Thread: any, but for the setters, which are for the engine's. Borrows the parts of its World.
class Logins final : public auth::Directory, public auth::LoginMethods {
 public:
  struct World {
    const Site* site = nullptr;
    Directories* directories = nullptr;
    AuditLog* audit = nullptr;
    // Errors: why nobody can log in yet.
    std::function<async::Task<base::Result<>>()> check_ready;
    // Whether the account's password is still at the old server, and the check of one there.
    std::function<bool(std::string_view address)> is_migrating;
    std::function<async::Task<base::Result<bool>>(std::string address, std::string password)> check_at_old_server;
    // False until an upgrade has looked for users whom the built-in policy would lock out.
    std::function<bool()> is_policy_migrated;
  };

  explicit Logins(World world) : world_(std::move(world)), mail_(world_.site->mail), clock_(world_.site->clock) {}

  // Nothing: no access tokens are accepted.
  void SetProvider(const std::optional<oidc::Settings>& settings);
  // Null: there is none.
  std::shared_ptr<oidc::Provider> provider() const { return provider_; }
  // The address of the account that the provider means. Thread: the engine's. Errors: kDenied; others are temporary.
  async::Task<base::Result<std::string>> FindAddressOf(oidc::VerifiedUser user);
  void SetHasOldServer(bool has_it) { has_old_server_ = has_it; }

  async::Task<base::Result<auth::Credentials>> Find(std::string address) override;
  async::Task<base::Result<>> AddScramKeys(std::string address, auth::Credentials credentials) override;
  async::Task<base::Result<>> SwapCredentials(std::string address, std::string old_hash,
                                              auth::Credentials credentials) override;
  bool AllHaveScramKeys() const override;

  std::string CurrentLoginName(std::string address) const override;
  async::Task<base::Result<std::string>> ResolveLoginName(std::string name, std::string address) override;
  async::Task<base::Result<bool>> CheckRemotely(std::string address, std::string password) override;
  async::Task<base::Result<std::vector<auth::AppPassword>>> ListAppPasswords(std::string address) override;
  async::Task<void> NoteUse(std::string address, auth::AppPassword used, std::string client_ip) override;
  bool TakesTokens() const override { return takes_tokens_; }
  async::Task<base::Result<auth::TokenUser>> VerifyToken(std::string token) override;
  async::Task<base::Result<>> CheckAdministrator(auth::Impersonation impersonation) override;
  async::Task<base::Result<>> AdmitAdministrator(auth::Impersonation impersonation, auth::LoginClient client) override;

 private:
  async::Task<base::Result<>> ApplyPolicy(std::string address, store::Recipient account, auth::Credentials* found);
  async::Task<base::Result<auth::TokenUser>> VerifyTokenHere(std::string token);
  async::Task<base::Result<std::string>> FindAddressByUserName(oidc::VerifiedUser user, std::string address);
  async::Task<base::Result<>> CheckIsNotOfFormerOwner(oidc::VerifiedUser user, std::string address);
  async::Task<base::Result<>> CheckAdministratorHere(auth::Impersonation impersonation);
  async::Task<base::Result<>> AdmitAdministratorHere(auth::Impersonation impersonation, auth::LoginClient client);
  async::Task<base::Result<>> RecordLogin(store::Account user, AdministratorLogin login);

  const World world_;
  gateway::Client* mail_;
  const base::Clock* clock_;
  // Owners: this, and the requests that are under way when a reload replaces it.
  std::shared_ptr<oidc::Provider> provider_;
  std::atomic<bool> takes_tokens_{false};
  std::atomic<bool> has_old_server_{false};
};

}  // namespace accounts
