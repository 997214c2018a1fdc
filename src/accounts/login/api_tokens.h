// API tokens: the secrets with which programs call the HTTP API. docs/format/accounts.md
#pragma once

#include <chrono>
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
  // The administrator on whose access it depends. A token that has neither this nor the next flag comes from a release
  // that did not record creators.
  std::optional<store::AccountId> creator{};
  bool is_from_command_line = false;
  std::string parent{};        // The name of the token that has created it, and whose origin it has.
  base::WallTime last_used{};  // The epoch: never. Logins do not record it.
  std::string last_client{};
  bool is_of_console = false;   // A login whose token is a browser's cookie.
  bool is_by_provider = false;  // A login by OpenID Connect.

  static bool MayBeCreatedBy(const Role& role) { return role.level == Level::kAdministrator; }
  bool is_login() const { return !login_digest.empty(); }
  bool IsExpired(base::WallTime now) const { return expires != base::WallTime() && expires <= now; }
  // Whether `now` is within 30 days of the expiry, before or after it, or within a quarter of a shorter lifetime.
  bool IsNearExpiry(base::WallTime now) const;
  friend bool operator==(const ApiToken&, const ApiToken&) = default;
  friend auto Fields(base::Of<ApiToken> auto& v) {
    return std::tie(v.name, v.role, v.digest, v.created, v.expires, v.login_digest, v.creator, v.is_from_command_line,
                    v.parent, v.last_used, v.last_client, v.is_of_console, v.is_by_provider);
  }
};

// What the text of a token says openly: "phn_", the owner, the id, and then 160 random bits.
struct TokenName {
  store::AccountId owner;
  std::string id;

  // Nothing: the text is no token.
  static std::optional<TokenName> Of(std::string_view text);
  // The owner and the id alone, which let nobody in.
  std::string ToText() const { return KeyOf(owner) + id; }
  static std::optional<TokenName> Parse(std::string_view text);
};

// The token of a browser is kept for so long after it has expired, because its push subscriptions last while it exists.
inline constexpr std::chrono::days kBrowserLoginKeptFor{7};

// Stores the token, and returns its text, which is not kept. It removes the owner's expired tokens, and the oldest
// one of a login if there are too many. If the owner has a browser's token with the id `replaced`, the new one takes
// its place and its id. Errors: kExists (the name), kLimit.
async::Task<base::Result<std::string>> AddApiToken(gateway::Client* mail, store::AccountId owner, ApiToken token,
                                                   const base::Clock* clock, std::string replaced = {});
// The token of a browser's login, even if it has expired. Nothing: it has been ended.
async::Task<base::Result<std::optional<ApiToken>>> FindBrowserLogin(gateway::Client* mail, TokenName name);
// Does nothing if there is no such login.
async::Task<base::Result<>> RemoveBrowserLogin(gateway::Client* mail, TokenName name);
// Nothing: it is wrong, revoked or expired.
async::Task<base::Result<std::optional<ApiToken>>> FindApiToken(gateway::Client* mail, std::string text,
                                                                base::WallTime now);

// Records the use of `token`, unless a recent one is recorded. The request goes on if that fails or is slow.
async::Task<void> NoteTokenUse(const Site* site, TokenName name, ApiToken token, std::string client_ip);

// Ends all logins of the account to the API and the console, but for the one whose token has the id `kept`.
async::Task<base::Result<>> RemoveLoginTokens(gateway::Client* mail, store::AccountId owner, std::string kept = {});

std::string DigestOfSecret(std::string_view text);

}  // namespace accounts
