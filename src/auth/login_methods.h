// LoginMethods: the ways to log in beside an account's own password. docs/design/accounts.md, "Logins"
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "async/asio.h"
#include "auth/app_password.h"
#include "base/clock.h"
#include "base/result.h"

namespace auth {

class UserSession;

// Who logs in.
struct LoginClient {
  std::string ip;
  Service service = Service::kImap;
  // Its login begins in the authenticator, and its owner completes it with UserSession::Open(). May be null.
  UserSession* session = nullptr;
};

// An administrator in another user's account.
struct Impersonation {
  std::string administrator;
  std::string user;
  bool is_by_app_password = false;
};

// Whom an OAuth 2.0 access token is for.
struct TokenUser {
  std::string account;
  std::string claim{};  // The one that names the user, and its value.
  std::string name{};
  std::optional<base::WallTime> expires{};
};

// Addresses are canonical. Thread: any shard. Each call may be slow. Errors that are not named are temporary failures.
class LoginMethods {
 public:
  virtual ~LoginMethods() = default;

  // The address that a client means by this one, which differs after its domain was renamed. Never slow.
  virtual std::string CurrentLoginName(std::string address) const { return address; }
  // The account of a client that calls itself `name`, which may be a login name of a directory. `address` is the name
  // read as an address, and is the result unless a directory knows better.
  virtual async::Task<base::Result<std::string>> ResolveLoginName(std::string /*name*/, std::string address) {
    co_return address;
  }

  // Asks the server that has the account's password: its directory, or the IMAP server that it moves from.
  // Errors: also kLimit (the password is right, but the server allows no login with it; the message is for its user).
  virtual async::Task<base::Result<bool>> CheckRemotely(std::string address, std::string password) = 0;

  virtual async::Task<base::Result<std::vector<AppPassword>>> ListAppPasswords(std::string address) = 0;
  virtual async::Task<void> NoteUse(std::string address, AppPassword used, std::string client_ip) = 0;

  // Asked for at every greeting.
  virtual bool TakesTokens() const = 0;
  // Errors: also kDenied.
  virtual async::Task<base::Result<TokenUser>> VerifyToken(std::string token) = 0;

  // Whether it is allowed now. Errors: also kDenied, and kLimit (only with an app password).
  virtual async::Task<base::Result<>> CheckAdministrator(Impersonation impersonation) = 0;
  // The same for a login, which succeeds once it is recorded and the user is told.
  virtual async::Task<base::Result<>> AdmitAdministrator(Impersonation impersonation, LoginClient client) = 0;
};

}  // namespace auth
