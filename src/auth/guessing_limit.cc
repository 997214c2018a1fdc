#include "auth/guessing_limit.h"

#include <algorithm>

#include "net/network.h"

namespace auth {

namespace {
constexpr std::size_t kNameBytesMax = 256;
}  // namespace

using std::chrono::milliseconds;

GuessingLimit::GuessingLimit(const AuthenticatorOptions& options)
    : failures_free_(options.failures_free),
      delay_min_(options.delay_min),
      delay_max_(options.delay_max),
      ttl_(options.failures_ttl),
      known_ttl_(options.known_ttl),
      networks_(options.failures_tracked_max),
      accounts_(options.failures_tracked_max),
      pairs_(options.failures_tracked_max),
      known_(options.failures_tracked_max) {}

Attempt GuessingLimit::MakeAttempt(std::string account, const std::string& client_ip) {
  // No account has a longer name, so what is remembered of one is enough; else strangers would choose how much memory
  // each of their failures takes.
  account.resize(std::min(account.size(), kNameBytesMax));
  return {.account = std::move(account), .network = net::ClientNetwork(client_ip, {.v4 = 24, .v6 = 64})};
}

base::Result<milliseconds> GuessingLimit::Reserve(const Attempt& attempt, base::SteadyTime now) {
  Failures* const known = Known(attempt, now);
  Failures* const row = known != nullptr ? known : Live(pairs_, PairKey(attempt), now);
  milliseconds delay{0};
  if (row != nullptr && row->count >= failures_free_) {
    if (row->next_start > now + delay_max_) {
      return base::Error(base::Errc::kBusy,
                         "too many failed logins to this account from your network, try again later");
    }
    delay = NextPlace(*row, now);
  }
  if (known != nullptr) return delay;
  if (!attempt.is_shared) delay = std::max(delay, DelayFrom(networks_, attempt.network, now));
  return std::max(delay, DelayFrom(accounts_, attempt.account, now));
}

void GuessingLimit::Failed(const Attempt& attempt, base::SteadyTime now) {
  if (Failures* const known = Known(attempt, now)) {
    known->count += 1;
    known->last = now;
    return;
  }
  const bool is_first = Live(pairs_, PairKey(attempt), now) == nullptr;
  Count(pairs_, PairKey(attempt), now);
  if (is_first && !attempt.is_shared) Count(networks_, attempt.network, now);
  Count(accounts_, attempt.account, now);
}

bool GuessingLimit::Succeeded(const Attempt& attempt, base::SteadyTime now) {
  // The network's and the account's failures stay: else a guesser who owns one account would wipe them with it.
  const KnownPair* const known = Known(attempt, now);
  const bool is_news = known == nullptr || now - known->reported >= std::chrono::days(1);
  const base::SteadyTime reported = is_news ? now : known->reported;
  KnownPair& pair = known_.Touch(PairKey(attempt));
  pair = {};
  pair.last = now;
  pair.reported = reported;
  return is_news;
}

void GuessingLimit::Remember(const Attempt& attempt, base::SteadyTime last) {
  KnownPair& pair = known_.Touch(PairKey(attempt));
  pair.last = last;
  pair.reported = last;
}

void GuessingLimit::Forget(const std::string& account) {
  accounts_.EraseIf([&](const std::string& key, const Failures&) { return key == account; });
  const std::string prefix = PairKey({.account = account, .network = ""});
  pairs_.EraseIf([&](const std::string& key, const Failures&) { return key.starts_with(prefix); });
  known_.EraseIf([&](const std::string& key, KnownPair& pair) {
    if (key.starts_with(prefix)) {
      pair.count = 0;
      pair.next_start = {};
    }
    return false;
  });
}

std::string GuessingLimit::PairKey(const Attempt& attempt) {
  return attempt.account + '\0' + attempt.network;
}

GuessingLimit::Failures* GuessingLimit::Live(base::BoundedTable<Failures>& table, const std::string& key,
                                             base::SteadyTime now) {
  Failures* const failures = table.Find(key);
  return failures != nullptr && now - failures->last < ttl_ ? failures : nullptr;
}

GuessingLimit::KnownPair* GuessingLimit::Known(const Attempt& attempt, base::SteadyTime now) {
  KnownPair* const known = known_.Find(PairKey(attempt));
  if (known == nullptr || now - known->last >= known_ttl_) return nullptr;
  if (now - known->last >= ttl_) known->count = 0;
  return known;
}

milliseconds GuessingLimit::DelayFrom(base::BoundedTable<Failures>& table, const std::string& key,
                                      base::SteadyTime now) {
  const Failures* const failures = Live(table, key, now);
  return failures != nullptr && failures->count >= failures_free_ ? DelayOf(failures->count) : milliseconds(0);
}

void GuessingLimit::Count(base::BoundedTable<Failures>& table, const std::string& key, base::SteadyTime now) {
  const bool is_forgiven = Live(table, key, now) == nullptr;
  Failures& failures = table.Touch(key);
  if (is_forgiven) failures = {};
  failures.count += 1;
  failures.last = now;
}

milliseconds GuessingLimit::DelayOf(std::uint32_t failures) const {
  const std::uint32_t doublings = std::min(failures - failures_free_, 20u);
  return std::min(delay_max_, delay_min_ * (1u << doublings));
}

milliseconds GuessingLimit::NextPlace(Failures& failures, base::SteadyTime now) const {
  failures.next_start = std::max(failures.next_start, now) + DelayOf(failures.count);
  return std::chrono::ceil<milliseconds>(failures.next_start - now);
}

}  // namespace auth
