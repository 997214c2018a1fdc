// API tokens: the secrets with which programs call the HTTP API. docs/format/accounts.md
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>

#include "accounts/role.h"
#include "accounts/site.h"
#include "base/fields.h"

namespace accounts {

// A record of the account that the token acts as, or of the site table. Its key is the token's id.
struct ApiToken {
  static constexpr std::string_view kName = "secret/api-tokens/";
  static constexpr std::uint8_t kRecordVersion = 1;

  std::string name{};
  Role role{};
  std::string digest{};  // SHA-256 of the token's text.
  base::WallTime created{};
  base::WallTime expires{};  // The epoch: never.
  // Not empty: a login has made it. It has the role that its account has at each request, and it ends when the
  // account's password hash no longer has this digest.
  std::string login_digest{};

  bool IsExpired(base::WallTime now) const { return expires != base::WallTime() && expires <= now; }
  friend bool operator==(const ApiToken&, const ApiToken&) = default;
  friend auto Fields(base::Of<ApiToken> auto& v) {
    return std::tie(v.name, v.role, v.digest, v.created, v.expires, v.login_digest);
  }
};

// What the text of a token says openly: "phn_", the owner, the id, and then 160 random bits.
struct TokenName {
  store::AccountId owner;
  std::string id;

  // Nothing: the text is no token.
  static std::optional<TokenName> Of(std::string_view text);
};

// Stores the token, and returns its text, which is not kept. It removes the owner's expired tokens, and the oldest
// one of a login if there are too many. Errors: kExists (the name), kLimit.
async::Task<base::Result<std::string>> AddApiToken(gateway::Client* mail, store::AccountId owner, ApiToken token,
                                                   const base::Clock* clock);
// Nothing: it is wrong, revoked or expired.
async::Task<base::Result<std::optional<ApiToken>>> FindApiToken(gateway::Client* mail, std::string text,
                                                                base::WallTime now);

// Ends all logins of the account to the API and the console, but for the one whose token has the id `kept`.
async::Task<base::Result<>> RemoveLoginTokens(gateway::Client* mail, store::AccountId owner, std::string kept = {});

std::string DigestOfSecret(std::string_view text);

}  // namespace accounts
