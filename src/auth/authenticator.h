// Authenticator: who a client is. Verifies passwords against crypt(5) hashes without ever blocking a shard.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "async/asio.h"
#include "auth/login_methods.h"
#include "base/clock.h"
#include "base/result.h"

namespace auth {

class ScramExchange;
class SessionRegistry;

// What an account's password is checked against.
struct Credentials {
  std::string password_hash;        // crypt(5), or as ParseForeignPassword() gives it.
  std::string scram_keys;           // ScramKeys::ToText(); empty: none.
  bool is_locked = false;           // Nothing lets its user in.
  bool is_remote = false;           // LoginMethods::CheckRemotely() knows the password.
  bool is_kept_here = true;         // A password that was found right may replace the hash. Not so in a directory.
  bool needs_app_password = false;  // The account's own password counts only for Service::kApi.
  // The account's own password is refused, with that reason, except for Service::kApi, where it can be changed.
  bool must_change_password = false;
  // BitOf() each mail service that the account may use, however it logs in.
  std::uint8_t services = kAllMailServices;
  std::uint64_t account_id = 0;  // Tells the account from an earlier one with the same address.
  // Whether the account may be used from this IP address, however it logs in. Null: from any.
  std::function<bool(std::string_view ip)> is_in_networks = nullptr;

  bool Allows(Service service) const { return service == Service::kApi || (services & BitOf(service)) != 0; }
  // Errors of both: kLimit, with a reason that only a client that has proven itself may learn.
  base::Result<> CheckNetwork(std::string_view client_ip) const;
  base::Result<> CheckServiceAndNetwork(const LoginClient& client) const;
};

// What the authenticator needs of the accounts; implemented above (src/node) over store::MailStore.
// Thread: any shard. Fault model: may be slow, may fail (kIo: the client gets a temporary failure, never "wrong
// password").
class Directory {
 public:
  virtual ~Directory() = default;
  // What the account with this address has. Errors: kNotFound, kIo, kBusy.
  virtual async::Task<base::Result<Credentials>> Find(std::string address) = 0;
  // Keeps the keys if the account has this hash still, and no keys. Errors: kNotFound, kIo, kBusy.
  virtual async::Task<base::Result<>> AddScramKeys(std::string address, Credentials credentials) = 0;
  // Sets them if the account has `old_hash` still. Errors: kExists (it has not), kNotFound, kIo, kBusy.
  virtual async::Task<base::Result<>> SwapCredentials(std::string address, std::string old_hash,
                                                      Credentials credentials) = 0;
  // Whether everybody who can log in with a password can with SCRAM too. Asked for at every greeting.
  virtual bool AllHaveScramKeys() const = 0;
};

// To log in.
struct Attempt {
  std::string account;
  std::string network;
  bool is_shared = false;  // The operator says so of the network: its own failures are not counted.
};

// The other nodes of a cluster, with which an authenticator counts guesses as one. Called on any shard.
struct OtherNodes {
  // What Authenticator::Reserve() says at the node that decides. Nothing: that is this one.
  std::function<async::Task<std::optional<base::Result<std::chrono::milliseconds>>>(Attempt attempt)> reserve;
  // For their Authenticator::Repeat(). Unless it `is_news`, only the node that decides needs it.
  std::function<void(const Attempt& attempt, bool is_right, bool is_news)> tell;
  // For their Authenticator::ForgetHere().
  std::function<void(const std::string& address)> forget;
};

enum class LoginOutcome : std::uint8_t { kSucceeded, kFailed };
using LoginWatcher = std::function<void(const std::string& account, const LoginClient&, LoginOutcome)>;

// Which accounts something is done for. Null: all.
using AccountChoice = std::function<bool(const std::string& account)>;

enum class ScramOffer : std::uint8_t {
  kAuto,  // While all accounts have keys: a client that prefers SCRAM would be refused where an account has none.
  kOn,
  kOff,  // And no keys are made.
};

// What SetRules() changes while clients log in.
struct LoginRules {
  std::chrono::seconds cache_ttl{600};  // Of verified passwords.
  ScramOffer scram = ScramOffer::kAuto;
  bool scram_upgrade = true;  // An account without keys gets them when its password is verified.
  std::string domain{};       // Of names without one: "alice" is alice@DOMAIN. Empty: no account has such a name.
  // Whether many people share the client's network, as behind a web mail. Its failures are counted by account alone.
  std::function<bool(const std::string& client_ip)> is_shared = nullptr;
};

struct AuthenticatorOptions {
  std::uint32_t hashing_threads = 1;
  std::uint32_t hashing_jobs_max = 4096;             // Waiting to be verified. Past it: kBusy, a temporary failure.
  std::uint32_t hashing_jobs_per_network_max = 256;  // Those of one client network, past which it alone gets kBusy.
  std::uint32_t cache_entries_max = 2'000'000;       // Verified passwords, as keyed hashes in memory only.
  LoginRules rules{};
  std::uint32_t failures_free = 3;               // By network, by account, by both: before answers are slowed.
  std::chrono::milliseconds delay_min{500};      // Doubles with each failure ...
  std::chrono::milliseconds delay_max{15'000};   // ... up to this.
  std::chrono::seconds failures_ttl{900};        // Forgiven after so long without another one.
  std::chrono::hours known_ttl{24 * 30};         // A network that an account logged in from is known for so long.
  std::uint32_t failures_tracked_max = 100'000;  // Networks and accounts remembered; the oldest are forgotten first.
  std::string known_clients_file;                // Keeps the known networks over restarts; empty: they are forgotten.
  std::uint32_t scram_iterations = 15'000;       // RFC 7677 §4. Of keys that are made from now on.
  // Makes up the salts of names that no account has. Kept by the node, so that they stay as those of accounts do;
  // empty: of this process.
  std::string scram_secret;
  std::string hostname{};  // Of this node, for lists of sessions.
  // How an answer is made late; empty: async::Sleep. Tests record instead of sleeping.
  std::function<async::Task<void>(std::chrono::milliseconds)> wait = nullptr;
};

// Who fails is slowed before the password is even looked at, so that a fast answer never says "wrong" early. How long
// an attempt waits is the longest of three, each doubling with the failures counted for it up to delay_max:
//   its network (IPv4 /24, IPv6 /64), its account: a wait, however many others wait as well;
//   its account from its network: a row. One attempt after the other, and kBusy when the row reaches past delay_max.
// A client that logged in lately to this account from this network is judged by the row of that alone: guessing by
// others does not hold it up.
//
// The same wrong password again, from the same network, is no guess: it is what a device does that has the old one. It
// is refused at once, and not counted. (With SCRAM nobody can tell: there the account's own row alone gets longer by
// it.)
//
// So a right password is let in after delay_max at most (15 s), also from a network that guesses at other accounts;
// from one that guesses at this very account it takes its place in the row (at most 2 x delay_max) or gets kBusy. In
// return a network may guess at as many accounts side by side as it has connections (net::ConnectionLimitOptions), each
// account on its own at one guess per delay_max.
//
// SCRAM-SHA-256 (docs/decisions/0026-scram.md) costs no hash and waits in no row of hashes, only for its guesses.
//
// Passwords that are not cached are hashed in turns by network (HashingQueue): whoever floods one network's row, with
// guesses or with right passwords, holds up a login from another by the hash that is being computed.
//
// A name without a domain is of the first domain of this node (LoginRules::domain), whatever the protocol.
//
// Thread: one instance a shard or shared by all; every call may come from any shard (state is behind a short lock,
// never held across a wait). Must outlive the tasks that called it.
class Authenticator {
 public:
  // `directory` and `clock` are borrowed and outlive this. Reads known_clients_file.
  Authenticator(Directory* directory, const base::Clock* clock, AuthenticatorOptions options);
  ~Authenticator();

  // Verifies, and returns the account's address in its canonical form (mail::Address::CanonicalKey, as the directory is
  // asked for it). A wrong password and an unknown account take the same time.
  // An app password counts for its services. "user@domain*administrator@domain" as the name means VerifyAs().
  // Errors: kDenied (wrong); kLimit (right, but the account may not log in this way; the message is for its user);
  // kBusy (one of the limits above) and kIo, which both mean try again later.
  async::Task<base::Result<std::string>> Verify(std::string address, std::string password, LoginClient client);
  // That canonical form of any name, whether or not an account has it.
  std::string AccountOf(const std::string& name) const;
  // The account of a name that a login has just tried, or "unknown" if none was found. A typed name is never logged
  // itself, because it may be a password in the wrong field.
  std::string NameForLog(std::string_view typed) const;
  // As Verify(), for an administrator who logs in as `user`, with the administrator's own password or an app
  // password that opens other accounts. The session is registered under both accounts.
  async::Task<base::Result<std::string>> VerifyAs(std::string user, std::string administrator, std::string password,
                                                  LoginClient client);
  // The same for an OAuth 2.0 access token. `address` may be empty, else the token must be that account's.
  bool TakesTokens() const;
  async::Task<base::Result<std::string>> VerifyToken(std::string address, std::string token, LoginClient client);
  // Runs `check` for any other secret of `name`, which is slowed and counted as a password is. Errors: kDenied (it
  // said false), kBusy, and its own.
  async::Task<base::Result<>> Throttle(std::string name, std::string client_ip,
                                       std::function<async::Task<base::Result<bool>>()> check);

  // Before the first login. Borrowed. Without them only an account's own password counts.
  void SetMethods(LoginMethods* methods);
  // Likewise. It hears of each login of a mail client, and of each failed login to an account that exists, on that
  // session's thread.
  void SetLoginWatcher(LoginWatcher watcher);
  // For logins from now on, and for what is cached already.
  void SetRules(LoginRules rules);

  bool OffersScram() const;
  // The two halves of a SCRAM-SHA-256 login, for SaslLogin. A name that no account has, and an account without keys,
  // are asked to prove a password all the same, and take the same time; guesses are counted and slowed as those of
  // Verify() are. No password is hashed here. Errors: as SaslLogin::Step.
  struct ScramOutcome {
    std::string account;  // Canonical, as from Verify().
    std::string message;  // The server-final-message.
  };
  async::Task<base::Result<std::string>> BeginScram(ScramExchange* exchange);
  async::Task<base::Result<ScramOutcome>> FinishScram(const ScramExchange* exchange, std::string client_final,
                                                      LoginClient client);

  // A new password's hash, and its keys unless SCRAM is off. Slow: call it on a worker. The keys have the salt of
  // `old_scram_keys`, if there are any. Errors: as HashPassword.
  base::Result<Credentials> MakeCredentials(const std::string& password, std::string_view old_scram_keys = {}) const;

  // Forgets what is cached for an account whose password or existence changed.
  void Forget(const std::string& address);
  // Forgets the networks that an erased account has logged in from, on this node. Errors: those of the file.
  async::Task<base::Result<>> EraseKnownClients(std::string account);

  // Those that have logged in here.
  SessionRegistry* sessions();

  // As EndStaleSessions(), on the engine's thread. An administrator's session as another user is chosen by either.
  async::Task<bool> RecheckSessions(AccountChoice is_chosen = nullptr);
  // The same for only those sessions. It costs nothing while there are none.
  async::Task<bool> RecheckAdministratorSessions();

  // ---- In a cluster ----
  // Before the first login.
  void SetOtherNodes(OtherNodes others);
  // How long the attempt has to wait. Errors: kBusy.
  base::Result<std::chrono::milliseconds> Reserve(const Attempt& attempt);
  // It was made at another node.
  void Repeat(const Attempt& attempt, bool is_right);
  // Forget() was called at another node.
  void ForgetHere(const std::string& address);
  // All nodes need the same, or the salts that they give would tell which names have no account.
  std::string scram_secret() const;
  void SetScramSecret(std::string secret);

 private:
  struct State;
  std::unique_ptr<State> state_;
};

// A new yescrypt hash (crypt_gensalt of libcrypt, default cost). Slow: call it on a worker.
base::Result<std::string> HashPassword(const std::string& password);

}  // namespace auth
