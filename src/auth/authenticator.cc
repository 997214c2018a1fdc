#include "auth/authenticator.h"

#include <algorithm>
#include <array>
#include <functional>
#include <initializer_list>
#include <memory>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include <openssl/evp.h>
#include <openssl/hmac.h>

#include "async/deadline.h"
#include "auth/guessing_limit.h"
#include "auth/hashing_queue.h"
#include "auth/known_clients.h"
#include "auth/password_hash.h"
#include "auth/prepared_password.h"
#include "auth/scram_exchange.h"
#include "auth/scram_keys.h"
#include "auth/session_recheck.h"
#include "auth/session_registry.h"
#include "base/bounded_table.h"
#include "base/bytes.h"
#include "base/check.h"
#include "base/guarded.h"
#include "base/log.h"
#include "base/random.h"
#include "mail/address.h"

namespace auth {
namespace {

using async::Task;
using base::Errc;
using base::Error;
using base::Result;

// The form that the directory knows. A name that is no address stays as it is: no account has it.
std::string Canonical(const std::string& name, const std::string& domain) {
  const bool is_full = domain.empty() || name.contains('@');
  const auto address = mail::Address::Parse(is_full ? name : name + '@' + domain, {.utf8 = true});
  return address.has_value() ? address->CanonicalKey() : name;
}

constexpr std::size_t kSaltBytes = 16;

std::string RandomBytes(std::size_t size) {
  std::string bytes(size, '\0');
  base::SecureRandom(std::as_writable_bytes(std::span(bytes)));
  return bytes;
}

// The forms of a password that its hash may be of: as typed, which is what hashes of other servers and older ones are
// of, and prepared, as it is set here.
std::vector<std::string> FormsOf(const std::string& password) {
  std::vector<std::string> forms{password};
  if (std::string prepared = PreparedPassword(password); prepared != password) forms.push_back(std::move(prepared));
  return forms;
}

// Of what a password is compared with; 0: there is no account.
std::size_t HashOf(const std::optional<Credentials>& credentials) {
  return credentials.has_value() ? std::hash<std::string>()(credentials->password_hash) : 0;
}

Error Wrong() {
  return Error(Errc::kDenied, "the address or the password is wrong");
}

}  // namespace

struct Authenticator::State {
  struct Verified {
    std::string account;
    base::SteadyTime since;
  };
  struct Refused {
    std::size_t credentials = 0;  // A hash of those that the password did not match.
    base::SteadyTime last;
  };
  struct Memory {
    explicit Memory(const AuthenticatorOptions& options)
        : guessing(options), verified(options.cache_entries_max), refused(options.failures_tracked_max) {}
    GuessingLimit guessing;
    base::BoundedTable<Verified> verified;  // By the keyed hash of account, password and password hash.
    base::BoundedTable<Refused> refused;    // By that of account, network and password.
  };

  State(Directory* from, const base::Clock* with, AuthenticatorOptions by)
      : directory(from),
        clock(with),
        options(std::move(by)),
        rules(options.rules),
        scram_secret(options.scram_secret.empty() ? RandomBytes(kScramHashBytes) : options.scram_secret),
        memory(options),
        sessions(with, options.hostname),
        hashing({.threads = options.hashing_threads,
                 .jobs_max = options.hashing_jobs_max,
                 .jobs_per_network_max = options.hashing_jobs_per_network_max}) {
    base::SecureRandom(key);
    if (!options.known_clients_file.empty()) ReadKnownClients();
  }

  LoginRules Rules() {
    return rules.With([](const LoginRules& now) { return now; });
  }
  std::string ScramSecret() const {
    return scram_secret.With([](const std::string& now) { return now; });
  }
  std::string AccountOf(const std::string& name) { return Canonical(name, Rules().domain); }
  Attempt AttemptOf(const std::string& account, const std::string& client_ip);
  void ReadKnownClients();
  void KeepKnownClient(const Attempt& attempt);
  // A hash that only this process can make.
  std::string KeyedHash(std::initializer_list<std::string_view> texts) const;
  bool IsCached(const std::string& cache_key);
  // Whether the password was refused lately, and would be again.
  Task<bool> IsRefusedAgain(const Attempt* attempt, std::string guess);
  // False: it was already.
  bool Refuse(const std::string& guess, std::size_t of_credentials);
  // Waits for as long as the attempt has to.
  Task<Result<>> WaitForTurn(const Attempt* attempt);
  Result<std::chrono::milliseconds> Reserve(const Attempt& attempt);
  // On all nodes.
  void Count(const Attempt& attempt, bool is_right);
  void CountHere(const Attempt& attempt, bool is_right);
  // Empty: no such account.
  Task<Result<std::optional<Credentials>>> Find(std::string account);
  // The same for a login. `session` may be null.
  Task<Result<std::optional<Credentials>>> FindForLogin(std::string account, UserSession* session);
  Task<Result<bool>> Matches(const Attempt* attempt, std::string password, std::optional<Credentials> credentials);
  Task<void> AddScramKeys(std::string account, Credentials credentials);
  // Those of the account, or made up ones that nobody can prove a password of.
  ScramKeys KeysOf(const std::string& account, const std::optional<Credentials>& credentials) const;

  Directory* directory;
  const base::Clock* clock;
  const AuthenticatorOptions options;  // But for `rules`, which are below.
  base::Guarded<LoginRules> rules;
  mutable base::Guarded<std::string> scram_secret;
  std::array<std::byte, 32> key;  // Of this process only: what a core dump shows of the cache cannot be looked up.
  base::Guarded<Memory> memory;
  SessionRegistry sessions;
  HashingQueue hashing;
  std::optional<KnownClients> known_clients;
  std::optional<OtherNodes> others;
};

Authenticator::Authenticator(Directory* directory, const base::Clock* clock, AuthenticatorOptions options)
    : state_(std::make_unique<State>(directory, clock, std::move(options))) {}

Authenticator::~Authenticator() = default;

Task<Result<std::string>> Authenticator::Verify(std::string address, std::string password, std::string client_ip,
                                                UserSession* session) {
  State& state = *state_;
  const std::string account = state.AccountOf(address);
  const Attempt attempt = state.AttemptOf(account, client_ip);
  const std::string guess = state.KeyedHash({account, attempt.network, password});
  if (co_await state.IsRefusedAgain(&attempt, guess)) co_return Wrong();
  CO_RETURN_IF_ERROR(co_await state.WaitForTurn(&attempt));
  ASSIGN_OR_CO_RETURN(std::optional<Credentials> credentials, co_await state.FindForLogin(account, session));
  const std::size_t compared = HashOf(credentials);
  ASSIGN_OR_CO_RETURN(const bool matches,
                      co_await state.Matches(&attempt, std::move(password), std::move(credentials)));
  // A device tries on several connections at once: its one password is one failure all the same.
  if (matches || state.Refuse(guess, compared)) state.Count(attempt, matches);
  if (!matches) co_return Wrong();
  co_return account;
}

void Authenticator::SetRules(LoginRules rules) {
  state_->rules.With([&](LoginRules& now) { now = rules; });
}

bool Authenticator::OffersScram() const {
  switch (state_->Rules().scram) {
    case ScramOffer::kOff:
      return false;
    case ScramOffer::kOn:
      return true;
    case ScramOffer::kAuto:
      break;
  }
  return state_->directory->AllHaveScramKeys();
}

Task<Result<std::string>> Authenticator::BeginScram(ScramExchange* exchange) {
  const std::string account = state_->AccountOf(exchange->username());
  ASSIGN_OR_CO_RETURN(const std::optional<Credentials> credentials, co_await state_->Find(account));
  co_return exchange->Challenge(state_->KeysOf(account, credentials));
}

Task<Result<Authenticator::ScramOutcome>> Authenticator::FinishScram(const ScramExchange* exchange,
                                                                     std::string client_final, std::string client_ip,
                                                                     UserSession* session) {
  State& state = *state_;
  const std::string account = state.AccountOf(exchange->username());
  const Attempt attempt = state.AttemptOf(account, client_ip);
  CO_RETURN_IF_ERROR(co_await state.WaitForTurn(&attempt));
  // Once more: the password may have been changed, or the account removed, since the challenge.
  ASSIGN_OR_CO_RETURN(const std::optional<Credentials> credentials, co_await state.FindForLogin(account, session));
  auto message = exchange->Finish(client_final, state.KeysOf(account, credentials));
  if (!message.has_value() && message.error().code() == Errc::kInvalid) co_return std::move(message).error();
  state.Count(attempt, message.has_value());
  if (!message.has_value()) co_return Wrong();
  co_return ScramOutcome{.account = account, .message = *std::move(message)};
}

Result<Credentials> Authenticator::MakeCredentials(const std::string& password) const {
  Credentials credentials;
  auto hash = HashPassword(PreparedPassword(password));
  if (!hash) hash = HashPassword(password);  // Preparing it may have made it too long.
  ASSIGN_OR_RETURN(credentials.password_hash, std::move(hash));
  if (state_->Rules().scram != ScramOffer::kOff) {
    credentials.scram_keys =
        DeriveScramKeys(password, RandomBytes(kSaltBytes), state_->options.scram_iterations).ToText();
  }
  return credentials;
}

void Authenticator::Forget(const std::string& address) {
  ForgetHere(address);
  if (state_->others) state_->others->forget(address);
}

void Authenticator::ForgetHere(const std::string& address) {
  const std::string account = state_->AccountOf(address);
  state_->memory.With([&](State::Memory& memory) {
    memory.guessing.Forget(account);
    memory.verified.EraseIf([&](const std::string&, const State::Verified& v) { return v.account == account; });
  });
}

SessionRegistry* Authenticator::sessions() {
  return &state_->sessions;
}

Task<bool> Authenticator::RecheckSessions() {
  return EndStaleSessions(&state_->sessions, state_->directory);
}

void Authenticator::SetOtherNodes(OtherNodes others) {
  state_->others = std::move(others);
}

Result<std::chrono::milliseconds> Authenticator::Reserve(const Attempt& attempt) {
  return state_->Reserve(attempt);
}

void Authenticator::Repeat(const Attempt& attempt, bool is_right) {
  state_->CountHere(attempt, is_right);
}

std::string Authenticator::scram_secret() const {
  return state_->ScramSecret();
}

void Authenticator::SetScramSecret(std::string secret) {
  state_->scram_secret.With([&secret](std::string& now) { now.swap(secret); });
}

Attempt Authenticator::State::AttemptOf(const std::string& account, const std::string& client_ip) {
  Attempt attempt = GuessingLimit::MakeAttempt(account, client_ip);
  const LoginRules now = Rules();
  attempt.is_shared = now.is_shared && now.is_shared(client_ip);
  return attempt;
}

void Authenticator::State::ReadKnownClients() {
  known_clients.emplace(options.known_clients_file, options.failures_tracked_max);
  const auto now = std::chrono::floor<std::chrono::seconds>(clock->WallNow());
  for (const KnownClient& client : known_clients->Read(now - options.known_ttl)) {
    const auto age = std::max(std::chrono::seconds(0), now - client.last);
    memory.With([&](Memory& m) {
      m.guessing.Remember({.account = client.account, .network = client.network}, clock->SteadyNow() - age);
    });
  }
}

void Authenticator::State::KeepKnownClient(const Attempt& attempt) {
  if (!known_clients.has_value()) return;
  known_clients->Keep({.account = attempt.account,
                       .network = attempt.network,
                       .last = std::chrono::floor<std::chrono::seconds>(clock->WallNow())});
}

Task<bool> Authenticator::State::IsRefusedAgain(const Attempt* attempt, std::string guess) {
  const auto find = [&](Memory& m) -> std::optional<std::size_t> {
    const Refused* const refused = m.refused.Find(guess);
    if (refused == nullptr || clock->SteadyNow() - refused->last >= options.failures_ttl) return std::nullopt;
    return refused->credentials;
  };
  const std::optional<std::size_t> compared = memory.With(find);
  if (!compared.has_value()) co_return false;
  const auto credentials = co_await Find(attempt->account);
  // The password may be right by now.
  if (!credentials.has_value() || HashOf(*credentials) != *compared) co_return false;
  Refuse(guess, *compared);
  co_return true;
}

bool Authenticator::State::Refuse(const std::string& guess, std::size_t of_credentials) {
  return memory.With([&](Memory& m) {
    const base::SteadyTime now = clock->SteadyNow();
    const Refused* const before = m.refused.Find(guess);
    const bool is_repeated =
        before != nullptr && before->credentials == of_credentials && now - before->last < options.failures_ttl;
    m.refused.Touch(guess) = {.credentials = of_credentials, .last = now};
    return !is_repeated;
  });
}

Task<Result<>> Authenticator::State::WaitForTurn(const Attempt* attempt) {
  std::optional<Result<std::chrono::milliseconds>> decided;
  if (others) decided = co_await others->reserve(*attempt);
  ASSIGN_OR_CO_RETURN(const std::chrono::milliseconds delay, decided ? *std::move(decided) : Reserve(*attempt));
  if (delay <= std::chrono::milliseconds(0)) co_return Result<>();
  if (options.wait) {
    co_await options.wait(delay);
  } else {
    co_await async::Sleep(delay);
  }
  co_return Result<>();
}

Result<std::chrono::milliseconds> Authenticator::State::Reserve(const Attempt& attempt) {
  return memory.With([&](Memory& m) { return m.guessing.Reserve(attempt, clock->SteadyNow()); });
}

void Authenticator::State::Count(const Attempt& attempt, bool is_right) {
  CountHere(attempt, is_right);
  if (others) others->tell(attempt, is_right);
}

void Authenticator::State::CountHere(const Attempt& attempt, bool is_right) {
  const bool is_news = memory.With([&](Memory& m) {
    if (is_right) return m.guessing.Succeeded(attempt, clock->SteadyNow());
    m.guessing.Failed(attempt, clock->SteadyNow());
    return false;
  });
  if (is_news) KeepKnownClient(attempt);
}

Task<Result<std::optional<Credentials>>> Authenticator::State::Find(std::string account) {
  auto found = co_await directory->Find(std::move(account));
  if (found.has_value()) co_return std::optional(*std::move(found));
  if (found.error().code() == Errc::kNotFound) co_return std::optional<Credentials>();
  co_return std::move(found).error().In("look up the account");
}

Task<Result<std::optional<Credentials>>> Authenticator::State::FindForLogin(std::string account, UserSession* session) {
  // Before the lookup: a change that it does not see ends this login.
  if (session != nullptr) session->BeginLogin(&sessions, account);
  ASSIGN_OR_CO_RETURN(std::optional<Credentials> credentials, co_await Find(std::move(account)));
  if (session != nullptr && credentials.has_value()) session->SetPasswordHash(credentials->password_hash);
  co_return credentials;
}

Task<Result<bool>> Authenticator::State::Matches(const Attempt* attempt, std::string password,
                                                 std::optional<Credentials> credentials) {
  if (!credentials.has_value()) {
    co_return co_await hashing.Run(attempt->network, [password] {
      for (const std::string& form : FormsOf(password)) PretendToMatch(form);
      return false;
    });
  }
  const std::string& hash = credentials->password_hash;
  // The hash is part of the key: after a change of password the old entry matches nothing, whoever forgot to say
  // Forget().
  const std::string cache_key = KeyedHash({attempt->account, password, hash});
  if (IsCached(cache_key)) co_return true;
  const LoginRules now = Rules();
  const bool wants_keys = credentials->scram_keys.empty() && now.scram_upgrade && now.scram != ScramOffer::kOff;
  // Shared with the job, which goes on if this task is given up.
  const auto keys = std::make_shared<std::string>();
  ASSIGN_OR_CO_RETURN(const bool matches,
                      co_await hashing.Run(attempt->network, [password, hash, keys, this, wants_keys] {
                        const auto matches_hash = [&](const std::string& form) { return MatchesHash(form, hash); };
                        if (std::ranges::none_of(FormsOf(password), matches_hash)) return false;
                        if (wants_keys) {
                          *keys = DeriveScramKeys(password, RandomBytes(kSaltBytes), options.scram_iterations).ToText();
                        }
                        return true;
                      }));
  if (!matches) co_return false;
  memory.With(
      [&](Memory& m) { m.verified.Touch(cache_key) = {.account = attempt->account, .since = clock->SteadyNow()}; });
  if (wants_keys) {
    credentials->scram_keys = std::move(*keys);
    co_await AddScramKeys(attempt->account, *std::move(credentials));
  }
  co_return true;
}

// Nobody is kept from logging in by it: it is tried again when the password is no longer cached.
Task<void> Authenticator::State::AddScramKeys(std::string account, Credentials credentials) {
  const auto added = co_await directory->AddScramKeys(account, std::move(credentials));
  if (added.has_value()) {
    base::LogInfo("scram_keys_added", {{"account", account}});
  } else {
    base::LogWarning("scram_keys_not_added", {{"account", account}, {"error", added.error().message()}});
  }
}

ScramKeys Authenticator::State::KeysOf(const std::string& account,
                                       const std::optional<Credentials>& credentials) const {
  const std::string secret = ScramSecret();
  // Made up in any case, so that it takes its time in any case. The salt stays: a name that has another one each time
  // would be known to have no account (RFC 5802 §9).
  ScramKeys keys{.iterations = options.scram_iterations,
                 .salt = std::string(View(ScramHmac(secret, "salt " + account)).substr(0, kSaltBytes)),
                 .stored_key = ScramHmac(View(ScramDigest(secret)), "stored key " + account),
                 .server_key = ScramHmac(View(ScramDigest(secret)), "server key " + account)};
  const auto own = ScramKeys::Parse(credentials.has_value() ? credentials->scram_keys : std::string());
  return own.value_or(std::move(keys));
}

std::string Authenticator::State::KeyedHash(std::initializer_list<std::string_view> texts) const {
  std::string fields;
  base::Encoder encoder(fields);
  for (const std::string_view text : texts) encoder.Text(text);
  unsigned char digest[EVP_MAX_MD_SIZE];
  unsigned int size = 0;
  const auto* bytes = reinterpret_cast<const unsigned char*>(fields.data());
  CHECK(HMAC(EVP_sha256(), key.data(), static_cast<int>(key.size()), bytes, fields.size(), digest, &size) != nullptr);
  OPENSSL_cleanse(fields.data(), fields.size());
  return {reinterpret_cast<const char*>(digest), size};
}

bool Authenticator::State::IsCached(const std::string& cache_key) {
  const std::chrono::seconds ttl = Rules().cache_ttl;
  return memory.With([&](Memory& m) {
    const Verified* const verified = m.verified.Find(cache_key);
    return verified != nullptr && clock->SteadyNow() < verified->since + ttl;
  });
}

Result<PlainCredentials> ParsePlain(std::string_view message) {
  const Error malformed(Errc::kInvalid, "the PLAIN message is not authzid NUL authcid NUL password");
  const std::size_t first = message.find('\0');
  if (first == std::string_view::npos) return Error(malformed);
  const std::size_t second = message.find('\0', first + 1);
  if (second == std::string_view::npos) return Error(malformed);
  const std::string_view authzid = message.substr(0, first);
  const std::string_view authcid = message.substr(first + 1, second - first - 1);
  const std::string_view password = message.substr(second + 1);
  if (authcid.empty() || password.empty() || password.find('\0') != std::string_view::npos) return Error(malformed);
  if (!authzid.empty() && authzid != authcid) {
    return Error(Errc::kInvalid, "logging in as one user on behalf of another is not supported");
  }
  return PlainCredentials{.address = std::string(authcid), .password = std::string(password)};
}

}  // namespace auth
