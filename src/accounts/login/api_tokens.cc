#include "accounts/login/api_tokens.h"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "async/deadline.h"
#include "auth/scram_keys.h"
#include "base/checked_clock.h"
#include "base/random.h"

namespace accounts {
namespace {

constexpr std::string_view kTokenPrefix = "phn_";
constexpr std::size_t kOwnerDigits = 16;
constexpr std::size_t kTokenIdBytes = 6;
constexpr std::size_t kTokenNameDigits = kOwnerDigits + 2 * kTokenIdBytes;
constexpr std::size_t kTokenSecretBytes = 20;
constexpr std::size_t kNamedTokensMax = 200;
constexpr std::size_t kLoginTokensMax = 20;
// The tokens of the site are rows of the site table, and each change of that concerns all nodes.
constexpr std::chrono::minutes kTokenUseNotedEvery{10};
constexpr std::chrono::seconds kTokenUseAwaitedMax{1};

bool IsLowerHex(std::string_view text) {
  return text.find_first_not_of("0123456789abcdef") == std::string_view::npos;
}

// Both `now` and the checked clock must say so.
bool MayBeDropped(const ApiToken& token, base::WallTime now, const base::Clock& clock) {
  const base::WallTime earliest = std::min<base::WallTime>(now, token.created + base::AgeOf(clock, token.created));
  return token.IsExpired(token.is_of_console ? earliest - kBrowserLoginKeptFor : earliest);
}

// The name comes from a client, and may be of no account.
async::Task<base::Result<std::optional<ApiToken>>> ReadTokenRecord(gateway::Client* mail, TokenName name) {
  if (!mail->IsMailboxPartition(store::PartitionOf(name.owner))) co_return std::nullopt;
  base::Result<std::optional<ApiToken>> token = co_await gateway::ReadRecord<ApiToken>(mail, name.owner, name.id);
  if (IsNotFound(token)) co_return std::nullopt;
  co_return token;
}

}  // namespace

std::optional<TokenName> TokenName::Of(std::string_view text) {
  if (!text.starts_with(kTokenPrefix)) return std::nullopt;
  text.remove_prefix(kTokenPrefix.size());
  if (text.size() != kTokenNameDigits + 2 * kTokenSecretBytes) return std::nullopt;
  return IsLowerHex(text) ? Parse(text.substr(0, kTokenNameDigits)) : std::nullopt;
}

std::optional<TokenName> TokenName::Parse(std::string_view text) {
  if (text.size() != kTokenNameDigits || !IsLowerHex(text)) return std::nullopt;
  return TokenName{.owner = AccountOfKey(text.substr(0, kOwnerDigits)), .id = std::string(text.substr(kOwnerDigits))};
}

bool ApiToken::IsNearExpiry(base::WallTime now) const {
  constexpr base::WallTime::duration kMarginMax = std::chrono::days(30);
  return expires != base::WallTime() && std::chrono::abs(expires - now) < std::min(kMarginMax, (expires - created) / 4);
}

async::Task<base::Result<std::string>> AddApiToken(gateway::Client* mail, store::AccountId owner, ApiToken token,
                                                   const base::Clock* clock, std::string replaced) {
  ASSIGN_OR_CO_RETURN(const auto stored, co_await gateway::ListRecords<ApiToken>(mail, owner));
  std::vector<store::ValueChange> changes;
  std::vector<std::tuple<bool, base::WallTime, std::string>> logins;  // Those that have expired sort first.
  std::string id = base::RandomHex(kTokenIdBytes);
  std::size_t named = 0;
  for (const auto& [other_id, other] : stored) {
    if (other.is_of_console && other_id == replaced) {
      id = other_id;
    } else if (MayBeDropped(other, token.created, *clock)) {
      changes.push_back(RemoveRow<ApiToken>(other_id));
    } else if (other.is_login()) {
      logins.emplace_back(!other.IsExpired(token.created), other.created, other_id);
    } else if (!token.is_login() && other.name == token.name) {
      co_return base::Error(base::Errc::kExists, fmt::format("there is a token named \"{}\" already", token.name));
    } else {
      named += 1;
    }
  }
  if (!token.is_login() && named >= kNamedTokensMax) {
    co_return base::Error(base::Errc::kLimit, fmt::format("there are {} tokens already; revoke one", kNamedTokensMax));
  }
  if (logins.size() >= kLoginTokensMax)
    changes.push_back(RemoveRow<ApiToken>(std::get<std::string>(std::ranges::min(logins))));
  std::string text = fmt::format("{}{}{}{}", kTokenPrefix, KeyOf(owner), id, base::RandomHex(kTokenSecretBytes));
  token.digest = DigestOfSecret(text);
  changes.push_back(PutRow(id, token));
  CO_RETURN_IF_ERROR(co_await mail->ChangeValues(owner, std::move(changes)));
  co_return text;
}

async::Task<base::Result<std::optional<ApiToken>>> FindApiToken(gateway::Client* mail, std::string text,
                                                                base::WallTime now) {
  const std::optional<TokenName> name = TokenName::Of(text);
  if (!name) co_return std::nullopt;
  base::Result<std::optional<ApiToken>> token = co_await ReadTokenRecord(mail, *name);
  // Digests are compared, so the time that it takes says nothing about the secret.
  if (token && *token && ((*token)->digest != DigestOfSecret(text) || (*token)->IsExpired(now))) co_return std::nullopt;
  co_return token;
}

async::Task<base::Result<std::optional<ApiToken>>> FindBrowserLogin(gateway::Client* mail, TokenName name) {
  ASSIGN_OR_CO_RETURN(std::optional<ApiToken> token, co_await ReadTokenRecord(mail, std::move(name)));
  if (token && !token->is_of_console) token.reset();
  co_return token;
}

async::Task<base::Result<>> RemoveBrowserLogin(gateway::Client* mail, TokenName name) {
  ASSIGN_OR_CO_RETURN(const std::optional<ApiToken> token, co_await FindBrowserLogin(mail, name));
  if (token) CO_RETURN_IF_ERROR(co_await mail->ChangeValues(name.owner, {RemoveRow<ApiToken>(name.id)}));
  co_return base::Result<>();
}

async::Task<void> NoteTokenUse(const Site* site, TokenName name, ApiToken token, std::string client_ip) {
  const base::WallTime now = site->clock->WallNow();
  if (token.is_login() || std::chrono::abs(now - token.last_used) < kTokenUseNotedEvery) co_return;
  const auto note = [now, client_ip = std::move(client_ip)](std::optional<ApiToken>& stored) {
    if (stored) std::tie(stored->last_used, stored->last_client) = std::tie(now, client_ip);
    return base::Result<>();
  };
  base::Ignore(co_await async::WithDeadline(gateway::UpdateRecord<ApiToken>(site->mail, name.owner, name.id, note),
                                            kTokenUseAwaitedMax));
}

async::Task<base::Result<>> RemoveLoginTokens(gateway::Client* mail, store::AccountId owner, std::string kept) {
  ASSIGN_OR_CO_RETURN(const auto stored, co_await gateway::ListRecords<ApiToken>(mail, owner));
  std::vector<store::ValueChange> removals;
  for (const auto& [id, token] : stored) {
    if (token.is_login() && id != kept) removals.push_back(RemoveRow<ApiToken>(id));
  }
  if (!removals.empty()) CO_RETURN_IF_ERROR(co_await mail->ChangeValues(owner, std::move(removals)));
  co_return base::Result<>();
}

std::string DigestOfSecret(std::string_view text) {
  return std::string(auth::View(auth::ScramDigest(text)));
}

}  // namespace accounts
