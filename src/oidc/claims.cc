#include "oidc/claims.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>
#include <initializer_list>
#include <string_view>

#include <boost/json/serialize.hpp>
#include <fmt/format.h>

#include "base/text.h"
#include "base/utf8.h"
#include "mail/ascii.h"

namespace oidc {
namespace {

namespace json = boost::json;
using base::Errc;
using base::Error;
using base::Result;

constexpr double kClockSkewSeconds = 30;

Error Refusal(const json::object& claims, std::string_view name, std::string_view why) {
  constexpr std::size_t kValueBytesMax = 300;
  const json::value* const value = claims.if_contains(name);
  const std::string seen = value == nullptr ? "missing" : json::serialize(*value);
  return {Errc::kDenied, fmt::format("its claim {} is {}, {}", name, base::CutText(seen, kValueBytesMax), why)};
}

// The first of these that the token has. Empty: none.
std::string_view FirstClaimOf(const json::object& claims, std::initializer_list<std::string_view> names) {
  const auto* const found =
      std::ranges::find_if(names, [&claims](std::string_view name) { return claims.contains(name); });
  return found == names.end() ? std::string_view() : *found;
}

// The claim is one string, or a list of them.
bool ClaimNames(const json::object& claims, std::string_view name, std::string_view wanted) {
  const json::value* const value = claims.if_contains(name);
  const auto is_wanted = [wanted](const json::value& one) { return one.is_string() && one.get_string() == wanted; };
  return value != nullptr &&
         (value->is_array() ? std::ranges::any_of(value->get_array(), is_wanted) : is_wanted(*value));
}

bool ClaimNamesOneOf(const json::object& claims, std::string_view name, const std::vector<std::string>& wanted) {
  return std::ranges::any_of(wanted, [&](const std::string& one) { return ClaimNames(claims, name, one); });
}

// Microsoft and Okta call it "scp".
bool HasScope(const json::object& claims, const std::string& scope) {
  return fmt::format(" {} {} ", TextIn(claims, "scope"), TextIn(claims, "scp")).contains(' ' + scope + ' ') ||
         ClaimNames(claims, "scp", scope);
}

std::optional<double> SecondsIn(const json::object& claims, std::string_view name) {
  const json::value* const value = claims.if_contains(name);
  return value != nullptr && value->is_number() ? std::optional(value->to_number<double>()) : std::nullopt;
}

std::optional<base::WallTime> TimeIn(const json::object& claims, std::string_view name) {
  const std::optional<double> seconds = SecondsIn(claims, name);
  if (!seconds || *seconds < 0 || *seconds > UINT32_MAX) return std::nullopt;
  return base::WallTime(std::chrono::seconds(static_cast<std::int64_t>(*seconds)));
}

Result<> CheckAudience(const json::object& claims, ClaimSource source, const ClaimRules& rules) {
  // A token without an audience is for the client that it was issued to.
  const bool is_of_client = source == ClaimSource::kIntrospection && !claims.contains("aud");
  const std::string_view audience = is_of_client ? "client_id" : "aud";
  if (!ClaimNamesOneOf(claims, audience, rules.audiences))
    return Refusal(claims, audience, "which is not in oidc.audiences");
  // The last two are those of Okta, and of version 1 of Microsoft's tokens.
  const std::string_view client = FirstClaimOf(claims, {"client_id", "azp", "cid", "appid"});
  if (!rules.clients.empty() && (client.empty() || !ClaimNamesOneOf(claims, client, rules.clients)))
    return Refusal(claims, client.empty() ? "azp" : client, "which is not in oidc.allowed_clients");
  if (!rules.scope.empty() && !HasScope(claims, rules.scope))
    return Refusal(claims, claims.contains("scp") ? "scp" : "scope", "which lacks oidc.scope");
  return {};
}

// Many providers let users enter any address.
Result<> CheckIsVerified(const json::object& claims, std::string_view user_claim) {
  constexpr std::string_view kWhy = "so the provider does not vouch for the address; see oidc.trust_unverified_email";
  for (const std::string_view name : {"email_verified", "xms_edov"}) {
    const json::value* const value = claims.if_contains(name);
    if (user_claim == "email" && value != nullptr && *value != true && *value != "true" && *value != "1")
      return Refusal(claims, name, kWhy);
  }
  // Microsoft Entra ID takes these claims of a guest from the guest's own tenant.
  const bool is_guest = claims.contains("ver") && claims.contains("tid") && claims.contains("idp") &&
                        !TextIn(claims, "idp").contains(TextIn(claims, "tid"));
  if (is_guest && (user_claim == "email" || user_claim == "preferred_username" || user_claim == "unique_name"))
    return Refusal(claims, "idp", kWhy);
  return {};
}

}  // namespace

bool VerifiedUser::IsUserName() const {
  return claim == "upn" || claim == "preferred_username" || claim == "username" || claim == "sub";
}

Result<> CheckValidity(const json::object& claims, ClaimSource source, const ClaimRules& rules, base::WallTime now) {
  const bool is_token = source == ClaimSource::kToken;
  const json::value* const active = claims.if_contains("active");
  if (!is_token && (active == nullptr || *active != true))
    return Refusal(claims, "active", "so the provider does not know it, or it has expired or was revoked");
  if ((is_token || claims.contains("iss")) && TextIn(claims, "iss") != rules.issuer)
    return Refusal(claims, "iss", "which is not oidc.issuer");
  RETURN_IF_ERROR(CheckAudience(claims, source, rules));
  const double seconds = std::chrono::duration<double>(now.time_since_epoch()).count();
  if (SecondsIn(claims, "exp").value_or(is_token ? 0 : seconds) + kClockSkewSeconds <= seconds)
    return Refusal(claims, "exp", fmt::format("so it has expired; the time is {:.0f}", seconds));
  if (SecondsIn(claims, "nbf").value_or(0) - kClockSkewSeconds > seconds)
    return Refusal(claims, "nbf", fmt::format("so it is not valid yet; the time is {:.0f}", seconds));
  return {};
}

Result<> CheckIsAccessToken(const Jwt& token, ClaimSource source) {
  constexpr std::array<std::string_view, 7> kOtherKinds{"id",      "id_token", "refresh",      "refresh_token",
                                                        "offline", "logout",   "serialized-id"};
  const json::object& claims = token.claims;
  for (const std::string_view name : {"typ", "token_use", "token_type"}) {
    if (std::ranges::count(kOtherKinds, mail::LowerAscii(TextIn(claims, name))) > 0)
      return Refusal(claims, name, "so it is no access token");
  }
  // RFC 9068 §2.1, and the scopes that no ID token has. Older releases of authentik add only "azp" and "uid" to the
  // claims of the ID token.
  const bool is_marked = mail::LowerAscii(token.type).ends_with("at+jwt") || TextIn(claims, "typ") == "Bearer" ||
                         !FirstClaimOf(claims, {"scope", "scp"}).empty() ||
                         (claims.contains("azp") && claims.contains("uid"));
  if (is_marked || source == ClaimSource::kIntrospection) return {};
  // Microsoft's ID tokens may have none of these but "tid".
  const std::string_view sign =
      FirstClaimOf(claims, {"auth_time", "tid", "nonce", "at_hash", "c_hash", "sid", "events"});
  if (sign.empty()) return {};
  return Refusal(claims, sign, "and it has no scope, so it is an ID token; the client must send its access token");
}

Result<VerifiedUser> UserOf(const json::object& claims, const ClaimRules& rules) {
  if (!rules.hosted_domains.empty() && !ClaimNamesOneOf(claims, "hd", rules.hosted_domains))
    return Refusal(claims, "hd", "which is not in oidc.hosted_domains");
  VerifiedUser user{.claim = rules.user_claim, .name = std::string(TextIn(claims, rules.user_claim))};
  if (user.name.empty()) return Refusal(claims, user.claim, "so it names no user; see oidc.user_claim");
  if (!rules.trusts_unverified_email) RETURN_IF_ERROR(CheckIsVerified(claims, user.claim));
  user.issued = TimeIn(claims, "iat");
  user.expires = TimeIn(claims, "exp");
  if (user.expires) *user.expires += std::chrono::seconds(static_cast<int>(kClockSkewSeconds));
  return user;
}

// Its numbers are strings. It does not say when the token was issued, but Google's tokens for users last an hour.
json::object IntrospectionOfTokenInfo(json::object info) {
  constexpr std::int64_t kLifetimeSeconds = 3600;
  const std::int64_t expiry = base::ParseNumber<std::uint32_t>(TextIn(info, "exp")).value_or(0);
  info["active"] = true;
  info["exp"] = expiry;
  info["iat"] = expiry - kLifetimeSeconds;
  return info;
}

}  // namespace oidc
