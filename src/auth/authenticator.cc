#include "auth/authenticator.h"

#include <algorithm>
#include <functional>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "async/deadline.h"
#include "auth/guessing_limit.h"
#include "auth/known_clients.h"
#include "auth/password_verifier.h"
#include "auth/scram_exchange.h"
#include "auth/scram_keys.h"
#include "auth/session_recheck.h"
#include "auth/session_registry.h"
#include "base/bounded_table.h"
#include "base/checked_clock.h"
#include "base/guarded.h"
#include "base/log.h"
#include "base/random.h"
#include "mail/address/address.h"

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

// Of what a password from this client is compared with; 0: there is no account.
std::size_t HashOf(const std::optional<Credentials>& credentials, std::string_view client_ip) {
  if (!credentials) return 0;
  return std::hash<std::string>()(credentials->password_hash) + (credentials->needs_app_password ? 1 : 0) +
         (credentials->CheckNetwork(client_ip) ? 0 : 2);
}

// A client outside the account's networks must not be able to test passwords, so only the log has this cause.
bool MayTryOwnPassword(const std::string& account, const Credentials& credentials, const LoginClient& client) {
  if (client.service != Service::kApi && credentials.needs_app_password) return false;
  if (credentials.CheckNetwork(client.ip)) return true;
  base::LogInfo("login_network_refused", {{"account", account}, {"client", client.ip}});
  return false;
}

Error Wrong() {
  return Error(Errc::kDenied, "the address or the password is wrong");
}

// What a client has proven itself with.
enum class Proof : std::uint8_t { kPassword, kAppPassword, kToken };
// Whose account an app password has to open.
enum class Opening : std::uint8_t { kOwnAccount, kOtherAccount };

// Only a client that has proven itself may learn these reasons.
Result<> CheckMayLogIn(const Credentials& credentials, const LoginClient& client, Proof proof) {
  RETURN_IF_ERROR(credentials.CheckServiceAndNetwork(client));
  if (credentials.must_change_password && proof == Proof::kPassword && client.service != Service::kApi)
    return Error(Errc::kLimit, "the password must be changed first; log in to the web console to change it");
  return {};
}

}  // namespace

Result<> Credentials::CheckNetwork(std::string_view client_ip) const {
  if (!is_in_networks || is_in_networks(client_ip)) return {};
  return Error(Errc::kLimit,
               fmt::format("this account may not log in from the network of {}; ask your administrator", client_ip));
}

Result<> Credentials::CheckServiceAndNetwork(const LoginClient& client) const {
  if (Allows(client.service)) return CheckNetwork(client.ip);
  return Error(Errc::kLimit,
               fmt::format("this account may not use {}; ask your administrator", ToString(client.service)));
}

struct Authenticator::State {
  struct Refused {
    std::size_t credentials = 0;  // A hash of those that the password did not match.
    base::SteadyTime last;
  };
  struct Memory {
    explicit Memory(const AuthenticatorOptions& options)
        : guessing(options), refused(options.failures_tracked_max), found(options.failures_tracked_max) {}
    GuessingLimit guessing;
    base::BoundedTable<Refused> refused;  // By the keyed hash of account, network and password.
    base::BoundedTable<bool> found;       // The accounts that recent logins have found to exist.
  };

  State(Directory* from, const base::Clock* with, AuthenticatorOptions by)
      : directory(from),
        clock(with),
        options(std::move(by)),
        rules(options.rules),
        scram_secret(options.scram_secret.empty() ? base::RandomHex(kScramHashBytes) : options.scram_secret),
        memory(options),
        sessions(with, options.hostname),
        passwords(from, &sessions, with, &options) {
    if (!options.known_clients_file.empty()) ReadKnownClients();
  }

  LoginRules Rules() {
    return rules.With([](const LoginRules& now) { return now; });
  }
  std::string ScramSecret() const {
    return scram_secret.With([](const std::string& now) { return now; });
  }
  std::string AccountOf(const std::string& name) {
    std::string address = Canonical(name, Rules().domain);
    if (methods == nullptr) return address;
    return methods->CurrentLoginName(std::move(address));
  }
  // The same for a login, where the name may be one that only a directory knows.
  Task<Result<std::string>> AccountOfLogin(std::string name) {
    std::string address = AccountOf(name);
    if (methods == nullptr) co_return address;
    co_return co_await methods->ResolveLoginName(std::move(name), std::move(address));
  }
  Attempt AttemptOf(const std::string& account, const std::string& client_ip);
  void ReadKnownClients();
  void KeepKnownClient(const Attempt& attempt);
  // Whether the password was refused lately, and would be again.
  Task<bool> IsRefusedAgain(const Attempt* attempt, std::string guess, std::string client_ip);
  // False: it was already.
  bool Refuse(const std::string& guess, std::size_t of_credentials);
  // Waits for as long as the attempt has to.
  Task<Result<>> WaitForTurn(const Attempt* attempt);
  Result<std::chrono::milliseconds> Reserve(const Attempt& attempt);
  // On all nodes.
  void Count(const Attempt& attempt, bool is_right);
  // True: it is a failure, or the first success of the day from that network.
  bool CountHere(const Attempt& attempt, bool is_right);
  // The last step of a login whose client has proven itself.
  Result<> Admit(const std::string& account, const Credentials& credentials, const LoginClient& client,
                 Proof proof) const;
  void NoteFailure(const std::string& account, const LoginClient& client) const {
    if (watcher) watcher(account, client, LoginOutcome::kFailed);
  }
  // Empty: no such account.
  Task<Result<std::optional<Credentials>>> Find(std::string account);
  // The same for a login, which begins with it.
  Task<Result<std::optional<Credentials>>> FindForLogin(std::string account, const LoginClient* client);
  // The same for a login that has begun. `session` may be null.
  Task<Result<std::optional<Credentials>>> FindForSession(std::string account, UserSession* session);
  // One guess, with the waiting before it and the counting after it.
  Task<Result<Proof>> CheckPassword(std::string account, std::string password, LoginClient client, Opening opening);
  Task<Result<bool>> MatchesOwnPassword(const Attempt* attempt, std::string password,
                                        std::optional<Credentials> credentials);
  // Lets the client in with the first app password of its service that passes the test.
  Task<Result<bool>> UseAppPassword(std::string account, LoginClient client,
                                    std::function<bool(const AppPassword&)> is_it);
  // The account that the token lets in. `claimed` may be empty.
  Task<Result<std::string>> AccountOfToken(std::string claimed, std::string token, LoginClient client);
  // Those of the account, or made up ones that nobody can prove a password of.
  ScramKeys KeysOf(const std::string& account, const std::optional<Credentials>& credentials) const;

  Directory* directory;
  LoginMethods* methods = nullptr;
  LoginWatcher watcher;
  const base::Clock* clock;
  const AuthenticatorOptions options;  // But for `rules`, which are below.
  base::Guarded<LoginRules> rules;
  mutable base::Guarded<std::string> scram_secret;
  base::Guarded<Memory> memory;
  SessionRegistry sessions;
  PasswordVerifier passwords;
  std::optional<KnownClients> known_clients;
  std::optional<OtherNodes> others;
};

Authenticator::Authenticator(Directory* directory, const base::Clock* clock, AuthenticatorOptions options)
    : state_(std::make_unique<State>(directory, clock, std::move(options))) {}

Authenticator::~Authenticator() = default;

Task<Result<std::string>> Authenticator::Verify(std::string address, std::string password, LoginClient client) {
  // Dovecot's form for clients without an authzid. No address has two at signs outside of quotes.
  const std::size_t star = address.starts_with('"') ? std::string::npos : address.find('*', address.find('@'));
  if (star != std::string::npos && address.find('@', star) != std::string::npos) {
    co_return co_await VerifyAs(address.substr(0, star), address.substr(star + 1), std::move(password),
                                std::move(client));
  }
  ASSIGN_OR_CO_RETURN(std::string account, co_await state_->AccountOfLogin(std::move(address)));
  CO_RETURN_IF_ERROR(
      co_await state_->CheckPassword(account, std::move(password), std::move(client), Opening::kOwnAccount));
  co_return account;
}

std::string Authenticator::AccountOf(const std::string& name) const {
  return state_->AccountOf(name);
}

std::string Authenticator::NameForLog(std::string_view typed) const {
  const std::string account = state_->AccountOf(std::string(typed));
  const bool exists = state_->memory.With([&](State::Memory& memory) { return memory.found.Find(account) != nullptr; });
  return exists ? account : "unknown";
}

Task<Result<std::string>> Authenticator::VerifyAs(std::string user, std::string administrator, std::string password,
                                                  LoginClient client) {
  State& state = *state_;
  ASSIGN_OR_CO_RETURN(user, co_await state.AccountOfLogin(user));
  ASSIGN_OR_CO_RETURN(administrator, co_await state.AccountOfLogin(administrator));
  const bool is_self = user == administrator;
  ASSIGN_OR_CO_RETURN(const Proof proof,
                      co_await state.CheckPassword(administrator, std::move(password), client,
                                                   is_self ? Opening::kOwnAccount : Opening::kOtherAccount));
  if (is_self) co_return user;
  if (state.methods == nullptr || client.service == Service::kApi) co_return Wrong();
  if (client.session != nullptr) client.session->ContinueAs(user);
  ASSIGN_OR_CO_RETURN(const std::optional<Credentials> credentials,
                      co_await state.FindForSession(user, client.session));
  if (!credentials) co_return Wrong();
  Impersonation impersonation{
      .administrator = std::move(administrator), .user = user, .is_by_app_password = proof == Proof::kAppPassword};
  if (const Result<> in_networks = credentials->CheckNetwork(client.ip); !in_networks) {
    // Whoever is no administrator must not learn that the account exists.
    CO_RETURN_IF_ERROR(co_await state.methods->CheckAdministrator(std::move(impersonation)));
    co_return Error(in_networks.error());
  }
  CO_RETURN_IF_ERROR(co_await state.methods->AdmitAdministrator(std::move(impersonation), std::move(client)));
  co_return user;
}

bool Authenticator::TakesTokens() const {
  return state_->methods != nullptr && state_->methods->TakesTokens();
}

Task<Result<std::string>> Authenticator::VerifyToken(std::string address, std::string token, LoginClient client) {
  State& state = *state_;
  if (!TakesTokens()) co_return Wrong();
  std::string claimed;
  if (!address.empty()) {
    ASSIGN_OR_CO_RETURN(claimed, co_await state.AccountOfLogin(std::move(address)));
  }
  // Apart from passwords: a client whose token has expired must not slow down the account's other logins.
  const Attempt attempt = state.AttemptOf("oauth:" + claimed, client.ip);
  const std::string guess = state.passwords.KeyedHash({attempt.account, attempt.network, token});
  CO_RETURN_IF_ERROR(co_await state.WaitForTurn(&attempt));
  Result<std::string> account = co_await state.AccountOfToken(claimed, std::move(token), client);
  if (account || (account.error().code() == Errc::kDenied && state.Refuse(guess, 0)))
    state.Count(attempt, account.has_value());
  co_return account;
}

Task<Result<>> Authenticator::Throttle(std::string name, std::string client_ip,
                                       std::function<Task<Result<bool>>()> check) {
  const Attempt attempt = state_->AttemptOf(name, client_ip);
  CO_RETURN_IF_ERROR(co_await state_->WaitForTurn(&attempt));
  ASSIGN_OR_CO_RETURN(const bool is_right, co_await check());
  state_->Count(attempt, is_right);
  if (!is_right) co_return Wrong();
  co_return Result<>();
}

void Authenticator::SetMethods(LoginMethods* methods) {
  state_->methods = methods;
}

void Authenticator::SetLoginWatcher(LoginWatcher watcher) {
  state_->watcher = std::move(watcher);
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
                                                                     std::string client_final, LoginClient client) {
  State& state = *state_;
  const std::string account = state.AccountOf(exchange->username());
  const Attempt attempt = state.AttemptOf(account, client.ip);
  CO_RETURN_IF_ERROR(co_await state.WaitForTurn(&attempt));
  // Once more: the password may have been changed, or the account removed, since the challenge.
  ASSIGN_OR_CO_RETURN(std::optional<Credentials> credentials, co_await state.FindForLogin(account, &client));
  const bool exists = credentials.has_value();
  if (credentials && credentials->is_locked) credentials.reset();
  auto message = exchange->Finish(client_final, state.KeysOf(account, credentials));
  if (!message.has_value() && message.error().code() == Errc::kInvalid) co_return std::move(message).error();
  if (credentials && !MayTryOwnPassword(account, *credentials, client)) message = Wrong();
  const Proof proof = message.has_value() ? Proof::kPassword : Proof::kAppPassword;
  if (!message.has_value() && credentials) {
    CO_RETURN_IF_ERROR(co_await state.UseAppPassword(account, client, [&](const AppPassword& password) {
      if (const auto keys = ScramKeys::Parse(password.scram_keys)) message = exchange->Finish(client_final, *keys);
      return message.has_value();
    }));
  }
  state.Count(attempt, message.has_value());
  if (!message.has_value() || !credentials) {
    if (exists) state.NoteFailure(account, client);
    co_return Wrong();
  }
  CO_RETURN_IF_ERROR(state.Admit(account, *credentials, client, proof));
  co_return ScramOutcome{.account = account, .message = *std::move(message)};
}

Result<Credentials> Authenticator::MakeCredentials(const std::string& password, std::string_view old_scram_keys) const {
  return state_->passwords.MakeCredentials(password, state_->Rules(), old_scram_keys);
}

void Authenticator::Forget(const std::string& address) {
  ForgetHere(address);
  if (state_->others) state_->others->forget(address);
}

void Authenticator::ForgetHere(const std::string& address) {
  const std::string account = state_->AccountOf(address);
  state_->memory.With([&](State::Memory& memory) { memory.guessing.Forget(account); });
  state_->passwords.Forget(account);
}

Task<Result<>> Authenticator::EraseKnownClients(std::string account) {
  if (!state_->known_clients) co_return Result<>();
  co_return co_await state_->known_clients->Remove(std::move(account));
}

SessionRegistry* Authenticator::sessions() {
  return &state_->sessions;
}

Task<bool> Authenticator::RecheckSessions(AccountChoice is_chosen) {
  return EndStaleSessions({&state_->sessions, state_->directory, state_->methods},
                          [is_chosen = std::move(is_chosen)](const SessionLogin& login) {
                            return !is_chosen || is_chosen(login.user.credentials.account) ||
                                   (login.administrator && is_chosen(login.administrator->credentials.account));
                          });
}

Task<bool> Authenticator::RecheckAdministratorSessions() {
  if (!state_->sessions.has_administrator_sessions()) co_return true;
  co_return co_await EndStaleSessions({&state_->sessions, state_->directory, state_->methods},
                                      [](const SessionLogin& login) { return login.administrator.has_value(); });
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
  const auto now = std::chrono::floor<std::chrono::seconds>(base::EarliestPossibleNow(*clock));
  for (const KnownClient& client : known_clients->Read(now - options.known_ttl)) {
    const auto age =
        std::max(std::chrono::seconds(0), std::chrono::floor<std::chrono::seconds>(base::AgeOf(*clock, client.last)));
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

Task<bool> Authenticator::State::IsRefusedAgain(const Attempt* attempt, std::string guess, std::string client_ip) {
  const auto find = [&](Memory& m) -> std::optional<std::size_t> {
    const Refused* const refused = m.refused.Find(guess);
    if (refused == nullptr || clock->SteadyNow() - refused->last >= options.failures_ttl) return std::nullopt;
    return refused->credentials;
  };
  const std::optional<std::size_t> compared = memory.With(find);
  if (!compared.has_value()) co_return false;
  const auto credentials = co_await Find(attempt->account);
  // The password may be right by now.
  if (!credentials.has_value() || HashOf(*credentials, client_ip) != *compared) co_return false;
  if (const std::optional<Credentials>& found = *credentials; found && found->is_remote) co_return false;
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
  const bool is_news = CountHere(attempt, is_right);
  if (others) others->tell(attempt, is_right, is_news);
}

bool Authenticator::State::CountHere(const Attempt& attempt, bool is_right) {
  const bool is_news = memory.With([&](Memory& m) {
    if (is_right) return m.guessing.Succeeded(attempt, clock->SteadyNow());
    m.guessing.Failed(attempt, clock->SteadyNow());
    return false;
  });
  if (is_news) KeepKnownClient(attempt);
  return is_news || !is_right;
}

Task<Result<std::optional<Credentials>>> Authenticator::State::Find(std::string account) {
  auto found = co_await directory->Find(account);
  if (found.has_value()) {
    memory.With([&](Memory& m) { m.found.Touch(account) = true; });
    co_return std::optional(*std::move(found));
  }
  if (found.error().code() == Errc::kNotFound) co_return std::optional<Credentials>();
  co_return std::move(found).error().In("look up the account");
}

Task<Result<std::optional<Credentials>>> Authenticator::State::FindForLogin(std::string account,
                                                                            const LoginClient* client) {
  // Before the lookup: a change that it does not see ends this login.
  if (client->session != nullptr) client->session->BeginLogin(&sessions, account, *client);
  return FindForSession(std::move(account), client->session);
}

Task<Result<std::optional<Credentials>>> Authenticator::State::FindForSession(std::string account,
                                                                              UserSession* session) {
  ASSIGN_OR_CO_RETURN(std::optional<Credentials> credentials, co_await Find(std::move(account)));
  if (session != nullptr && credentials) session->SetCredentials(credentials->account_id, credentials->password_hash);
  co_return credentials;
}

Result<> Authenticator::State::Admit(const std::string& account, const Credentials& credentials,
                                     const LoginClient& client, Proof proof) const {
  Result<> allowed = CheckMayLogIn(credentials, client, proof);
  if (!allowed) {
    NoteFailure(account, client);
  } else if (watcher && client.service != Service::kApi) {
    watcher(account, client, LoginOutcome::kSucceeded);
  }
  return allowed;
}

Task<Result<Proof>> Authenticator::State::CheckPassword(std::string account, std::string password, LoginClient client,
                                                        Opening opening) {
  const Attempt attempt = AttemptOf(account, client.ip);
  const std::optional<std::string> digest = DigestOfAppPassword(password);
  const bool is_for_api = client.service == Service::kApi;
  const bool is_for_other = opening == Opening::kOtherAccount;
  // A password that is refused here may be right for another service, or for the own account.
  const std::string_view scope = is_for_api || digest ? ToString(client.service) : "";
  const std::string guess =
      passwords.KeyedHash({account, attempt.network, password, scope, digest && is_for_other ? "*" : ""});
  if (co_await IsRefusedAgain(&attempt, guess, client.ip)) co_return Wrong();
  CO_RETURN_IF_ERROR(co_await WaitForTurn(&attempt));
  ASSIGN_OR_CO_RETURN(const std::optional<Credentials> credentials, co_await FindForLogin(account, &client));
  const bool is_open = credentials && !credentials->is_locked;
  bool matches = false;
  if (digest && is_open) {
    const auto is_it = [&](const AppPassword& one) {
      return one.digest == digest && (!is_for_other || one.opens_other_accounts());
    };
    ASSIGN_OR_CO_RETURN(matches, co_await UseAppPassword(account, client, is_it));
  }
  const Proof proof = matches ? Proof::kAppPassword : Proof::kPassword;
  if (!matches) {
    // A device with a revoked app password would get its user locked out of the directory.
    const bool counts =
        is_open && !(digest && credentials->is_remote) && MayTryOwnPassword(account, *credentials, client);
    ASSIGN_OR_CO_RETURN(
        matches, co_await MatchesOwnPassword(&attempt, std::move(password), counts ? credentials : std::nullopt));
  }
  // A device tries on several connections at once: its one password is one failure all the same.
  if (matches || Refuse(guess, HashOf(credentials, client.ip))) Count(attempt, matches);
  if (!credentials) co_return Wrong();
  if (!matches) {
    NoteFailure(account, client);
    co_return Wrong();
  }
  CO_RETURN_IF_ERROR(Admit(account, *credentials, client, proof));
  co_return proof;
}

Task<Result<bool>> Authenticator::State::MatchesOwnPassword(const Attempt* attempt, std::string password,
                                                            std::optional<Credentials> credentials) {
  if (!credentials || !credentials->is_remote) {
    co_return co_await passwords.Matches(*attempt, std::move(password), std::move(credentials), Rules());
  }
  // RFC 4513 §5.1.2: a directory takes a bind with an empty password for an anonymous one, and says yes.
  if (methods == nullptr || password.empty() || password.contains('\0')) co_return false;
  ASSIGN_OR_CO_RETURN(const bool matches, co_await methods->CheckRemotely(attempt->account, password));
  if (matches) co_await passwords.Update(*attempt, std::move(password), *std::move(credentials), Rules());
  co_return matches;
}

Task<Result<bool>> Authenticator::State::UseAppPassword(std::string account, LoginClient client,
                                                        std::function<bool(const AppPassword&)> is_it) {
  if (methods == nullptr) co_return false;
  ASSIGN_OR_CO_RETURN(const std::vector<AppPassword> all, co_await methods->ListAppPasswords(account));
  const auto used =
      std::ranges::find_if(all, [&](const AppPassword& one) { return one.Allows(client.service) && is_it(one); });
  if (used == all.end()) co_return false;
  if (client.session != nullptr) {
    client.session->SetAppPassword(*used);
    // A revocation since the first read has not seen this session's key, and so has not ended it.
    ASSIGN_OR_CO_RETURN(const std::vector<AppPassword> now, co_await methods->ListAppPasswords(account));
    if (std::ranges::find(now, used->digest, &AppPassword::digest) == now.end()) co_return Wrong();
  }
  co_await methods->NoteUse(std::move(account), *used, std::move(client.ip));
  co_return true;
}

Task<Result<std::string>> Authenticator::State::AccountOfToken(std::string claimed, std::string token,
                                                               LoginClient client) {
  ASSIGN_OR_CO_RETURN(const TokenUser user, co_await methods->VerifyToken(std::move(token)));
  const auto refuse = [&user](std::string_view why) {
    base::LogInfo("token_refused",
                  {{"why", fmt::format("its claim {} is \"{}\", but {}", user.claim, user.name, why)}});
    return Wrong();
  };
  std::string account = AccountOf(user.account);
  if (!claimed.empty() && claimed != account && claimed != AccountOf(user.name))
    co_return refuse("the client logs in as " + claimed);
  ASSIGN_OR_CO_RETURN(const std::optional<Credentials> credentials, co_await FindForLogin(account, &client));
  if (!credentials || credentials->is_locked)
    co_return refuse(credentials ? "the account is locked" : "there is no such account");
  if (client.session != nullptr) client.session->SetIsByToken(user.expires);
  CO_RETURN_IF_ERROR(Admit(account, *credentials, client, Proof::kToken));
  co_return account;
}

ScramKeys Authenticator::State::KeysOf(const std::string& account,
                                       const std::optional<Credentials>& credentials) const {
  const std::string secret = ScramSecret();
  // Made up in any case, so that it takes its time in any case. The salt stays: a name that has another one each time
  // would be known to have no account (RFC 5802 §9).
  ScramKeys keys{.iterations = options.scram_iterations,
                 .salt = std::string(View(ScramHmac(secret, "salt " + account)).substr(0, kScramSaltBytes)),
                 .stored_key = ScramHmac(View(ScramDigest(secret)), "stored key " + account),
                 .server_key = ScramHmac(View(ScramDigest(secret)), "server key " + account)};
  const auto own = ScramKeys::Parse(credentials.has_value() ? credentials->scram_keys : std::string());
  return own.value_or(std::move(keys));
}

}  // namespace auth
