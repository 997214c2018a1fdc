#include "admin/queue/queue_keys.h"

#include <algorithm>
#include <utility>

#include <openssl/crypto.h>

#include "base/random.h"

namespace admin {
namespace {

constexpr std::size_t kSecretBytes = 32;

// The time it takes tells nothing of a secret, whose length everybody knows.
bool IsSecret(std::string_view text, std::string_view secret) {
  return text.size() == secret.size() && ::CRYPTO_memcmp(text.data(), secret.data(), secret.size()) == 0;
}

}  // namespace

std::string QueueKeys::Make(const Caller& owner) {
  std::erase_if(keys_, [this](const Key& key) { return HasEnded(key); });
  if (keys_.size() >= options_.keys_max) keys_.erase(keys_.begin());
  keys_.push_back(
      {.owner = owner, .ends = clock_->SteadyNow() + options_.lifetime, .key = base::RandomHex(kSecretBytes)});
  return keys_.back().key;
}

std::optional<std::string> QueueKeys::Trade(std::string_view key) {
  const auto found = std::ranges::find_if(
      keys_, [&](const Key& k) { return IsSecret(key, k.key) && k.cookie.empty() && !HasEnded(k); });
  if (found == keys_.end()) return std::nullopt;
  found->cookie = base::RandomHex(kSecretBytes);
  return found->cookie;
}

std::optional<QueueKeys::Access> QueueKeys::Find(std::string_view cookie) const {
  const Key* const found = FindKey(cookie);
  return found == nullptr ? std::nullopt : std::optional(AccessBy(*found));
}

std::optional<QueueKeys::Access> QueueKeys::Find(std::string_view cookie, std::string_view key) const {
  const Key* const found = FindKey(cookie);
  return found == nullptr || !IsSecret(key, found->key) ? std::nullopt : std::optional(AccessBy(*found));
}

QueueKeys::Access QueueKeys::AccessBy(const Key& key) const {
  return {.owner = key.owner, .left = std::chrono::duration_cast<std::chrono::seconds>(key.ends - clock_->SteadyNow())};
}

const QueueKeys::Key* QueueKeys::FindKey(std::string_view cookie) const {
  const auto found = std::ranges::find_if(
      keys_, [&](const Key& k) { return !k.cookie.empty() && IsSecret(cookie, k.cookie) && !HasEnded(k); });
  return found == keys_.end() ? nullptr : &*found;
}

}  // namespace admin
