// LoginMethods: the ways to log in beside an account's own password. docs/design/accounts.md, "Logins"
#pragma once

#include <string>
#include <vector>

#include "async/asio.h"
#include "auth/app_password.h"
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

// Addresses are canonical. Thread: any shard. Each call may be slow. Any error but kDenied is a temporary failure.
class LoginMethods {
 public:
  virtual ~LoginMethods() = default;

  // Asks the server that has the account's password: its directory, or the IMAP server that it moves from.
  virtual async::Task<base::Result<bool>> CheckRemotely(std::string address, std::string password) = 0;

  virtual async::Task<base::Result<std::vector<AppPassword>>> ListAppPasswords(std::string address) = 0;
  virtual async::Task<void> NoteUse(std::string address, AppPassword used, std::string client_ip) = 0;

  // Asked for at every greeting.
  virtual bool TakesTokens() const = 0;
  // The name that an OAuth 2.0 access token is for. Errors: also kDenied.
  virtual async::Task<base::Result<std::string>> VerifyToken(std::string token) = 0;

  // Succeeds if `administrator` may log in as `user`, once that is recorded and the user is told. Errors: also kDenied.
  virtual async::Task<base::Result<>> AdmitAdministrator(std::string administrator, std::string user,
                                                         LoginClient client) = 0;
};

}  // namespace auth
