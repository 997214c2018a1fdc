#include "accounts/api_tokens.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "auth/scram_keys.h"
#include "base/checked_clock.h"
#include "base/random.h"

namespace accounts {
namespace {

constexpr std::string_view kTokenPrefix = "phn_";
constexpr std::size_t kOwnerDigits = 16;
constexpr std::size_t kTokenIdBytes = 6;
constexpr std::size_t kTokenSecretBytes = 20;
constexpr std::size_t kNamedTokensMax = 200;
constexpr std::size_t kLoginTokensMax = 20;

}  // namespace

std::optional<TokenName> TokenName::Of(std::string_view text) {
  if (!text.starts_with(kTokenPrefix)) return std::nullopt;
  text.remove_prefix(kTokenPrefix.size());
  if (text.size() != kOwnerDigits + 2 * (kTokenIdBytes + kTokenSecretBytes)) return std::nullopt;
  if (text.find_first_not_of("0123456789abcdef") != std::string_view::npos) return std::nullopt;
  return TokenName{.owner = AccountOfKey(text.substr(0, kOwnerDigits)),
                   .id = std::string(text.substr(kOwnerDigits, 2 * kTokenIdBytes))};
}

async::Task<base::Result<std::string>> AddApiToken(gateway::Client* mail, store::AccountId owner, ApiToken token,
                                                   const base::Clock* clock) {
  ASSIGN_OR_CO_RETURN(const auto stored, co_await gateway::ListRecords<ApiToken>(mail, owner));
  std::vector<store::ValueChange> changes;
  std::vector<std::pair<base::WallTime, std::string>> logins;
  std::size_t named = 0;
  for (const auto& [id, other] : stored) {
    if (other.IsExpired(token.created) && other.IsExpired(other.created + base::AgeOf(*clock, other.created))) {
      changes.push_back(RemoveRow<ApiToken>(id));
    } else if (!other.login_digest.empty()) {
      logins.emplace_back(other.created, id);
    } else if (token.login_digest.empty() && other.name == token.name) {
      co_return base::Error(base::Errc::kExists, fmt::format("there is a token named \"{}\" already", token.name));
    } else {
      named += 1;
    }
  }
  if (token.login_digest.empty() && named >= kNamedTokensMax) {
    co_return base::Error(base::Errc::kLimit, fmt::format("there are {} tokens already; revoke one", kNamedTokensMax));
  }
  if (logins.size() >= kLoginTokensMax) changes.push_back(RemoveRow<ApiToken>(std::ranges::min(logins).second));
  const std::string id = base::RandomHex(kTokenIdBytes);
  std::string text = fmt::format("{}{}{}{}", kTokenPrefix, KeyOf(owner), id, base::RandomHex(kTokenSecretBytes));
  token.digest = DigestOfSecret(text);
  changes.push_back(PutRow(id, token));
  CO_RETURN_IF_ERROR(co_await mail->ChangeValues(owner, std::move(changes)));
  co_return text;
}

async::Task<base::Result<std::optional<ApiToken>>> FindApiToken(gateway::Client* mail, std::string text,
                                                                base::WallTime now) {
  const std::optional<TokenName> name = TokenName::Of(text);
  if (!name || !mail->IsMailboxPartition(store::PartitionOf(name->owner))) co_return std::nullopt;
  base::Result<std::optional<ApiToken>> token = co_await gateway::ReadRecord<ApiToken>(mail, name->owner, name->id);
  if (IsNotFound(token)) co_return std::nullopt;
  // Digests are compared, so the time that it takes says nothing about the secret.
  if (token && *token && ((*token)->digest != DigestOfSecret(text) || (*token)->IsExpired(now))) co_return std::nullopt;
  co_return token;
}

async::Task<base::Result<>> RemoveLoginTokens(gateway::Client* mail, store::AccountId owner, std::string kept) {
  ASSIGN_OR_CO_RETURN(const auto stored, co_await gateway::ListRecords<ApiToken>(mail, owner));
  std::vector<store::ValueChange> removals;
  for (const auto& [id, token] : stored) {
    if (!token.login_digest.empty() && id != kept) removals.push_back(RemoveRow<ApiToken>(id));
  }
  if (!removals.empty()) CO_RETURN_IF_ERROR(co_await mail->ChangeValues(owner, std::move(removals)));
  co_return base::Result<>();
}

std::string DigestOfSecret(std::string_view text) {
  return std::string(auth::View(auth::ScramDigest(text)));
}

}  // namespace accounts
