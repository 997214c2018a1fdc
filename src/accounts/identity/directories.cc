#include "accounts/identity/directories.h"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "accounts/aliases.h"
#include "accounts/domains.h"
#include "accounts/footers.h"
#include "accounts/login/api_tokens.h"
#include "accounts/login/login_state.h"
#include "accounts/profile.h"
#include "accounts/tenure.h"
#include "async/given.h"
#include "async/hop.h"
#include "base/log.h"
#include "base/utf8.h"
#include "gateway/sharing.h"
#include "mail/ascii.h"
#include "mail/text/charset.h"
#include "routing/limits.h"
#include "routing/lookup_keys.h"

namespace accounts {

using async::Task;
using base::Result;
using routing::LiveEntry;

namespace {

base::Error Reconfigured() {
  return {base::Errc::kBusy, "the directories have just been reconfigured"};
}

// An alias must fit into one queued mail, and a list need not. In a list "@domain" would mean something else.
bool IsTooLargeForAlias(const std::vector<std::string>& targets) {
  return targets.size() > routing::Limits().recipients_max &&
         std::ranges::none_of(targets, [](const std::string& target) { return target.starts_with('@'); });
}

// Only a client that has proven itself learns a reason. For any other a lockout is a wrong password, which the
// brute-force throttle counts: otherwise passwords could be compared with the last accepted one at full speed.
Result<bool> OutcomeOfBind(const std::string& address, directory::BindResult result,
                           directory::Familiarity familiarity) {
  using enum directory::BindResult;
  const auto refusal = [](const char* text) { return base::Error(base::Errc::kLimit, text); };
  if (result == kMustChange) return refusal("the password must be changed first; log in to Windows to change it");
  if (result == kRestricted) return refusal("the directory allows no login at this time or from this server");
  if (result == kLockedOut && familiarity == directory::Familiarity::kAcceptedBefore)
    return refusal("the directory has locked the account after too many wrong passwords; ask your administrator");
  if (result == kLockedOut || result == kWithheld) {
    base::LogWarning("directory_lockout", {{"account", address},
                                           {"state", result == kLockedOut ? "locked out" : "close to lockout"},
                                           {"do", "the password was not checked; unlock the user in the directory"}});
  }
  return result == kAccepted;
}

// Only footers and signatures need these fields, so other sites are spared a read at each login.
Task<Result<>> CopyPersonFields(gateway::Client* mail, store::Account account, directory::User user) {
  const Policy policy = PolicyOf(mail->site_table(), account.address, account.id);
  const auto is_on = [&policy](Setting setting) { return policy.IsOn(setting); };
  if (std::ranges::none_of(kTemplateSettings, is_on)) co_return Result<>();
  const auto copy = [&user](Profile* profile) {
    for (const auto& [name, member] : kPersonFields) {
      if (const auto found = user.fields.find(name); found != user.fields.end())
        profile->*member = base::CutText(mail::ToUtf8(found->second, {}), Profile::kTextBytesMax);
    }
  };
  ASSIGN_OR_CO_RETURN(const Profile stored, co_await ReadProfile(mail, account));
  Profile copied = stored;
  copy(&copied);
  co_return copied == stored ? Result<>() : co_await EditProfile(mail, account.id, copy);
}

}  // namespace

void Directories::Set(const std::vector<directory::Settings>& all) {
  std::erase_if(retired_, [](const Server& server) { return server.use_count() == 1; });
  std::map<std::string, Server, std::less<>> servers;
  for (const directory::Settings& settings : all) {
    Server server = ServerOf(settings.domains.front());
    if (server == nullptr || server->settings() != settings)
      server = std::make_shared<directory::Client>(settings, clock_);
    for (const std::string& domain : settings.domains) servers.emplace(domain, server);
  }
  state_.With([&](State& state) {
    state.servers.swap(servers);
    state.cache.EraseIf([](const std::string&, const Cached&) { return true; });
  });
  is_empty_.store(all.empty(), std::memory_order_release);
  for (const auto& [domain, old] : servers) {
    if (old != ServerOf(domain) && std::ranges::count(retired_, old) == 0) retired_.push_back(old);
  }
}

routing::SharedEntry Directories::FindCached(std::string_view key) const {
  const base::SteadyTime now = clock_->SteadyNow();
  const std::uint64_t stamp = IdentityStamp();
  return state_.With([&](State& state) {
    const Cached* const cached = state.cache.Find(key);
    return cached != nullptr && now < cached->until && cached->stamp == stamp ? cached->entry : nullptr;
  });
}

Task<Result<routing::SharedEntry>> Directories::Ask(std::string key) {
  return async::WaitOn(mail_->home(), [this, key = std::move(key)] { return AskHere(key); });
}

Task<Result<routing::SharedEntry>> Directories::CheckAlias(std::string address) {
  return async::WaitOn(mail_->home(), [this, address = std::move(address)] { return CheckAliasHere(address); });
}

Task<Result<std::optional<directory::User>>> Directories::FindUser(std::string address) {
  return async::WaitOn(mail_->home(), [this, address = std::move(address)] { return FindUserHere(address); });
}

Task<Result<bool>> Directories::CheckPassword(std::string address, std::string password) {
  return async::WaitOn(mail_->home(), [this, address = std::move(address), password = std::move(password)] {
    return CheckPasswordHere(address, password);
  });
}

Task<Result<std::string>> Directories::ResolveLoginName(std::string name, std::string address) {
  if (ServersForLogin(name).empty()) return async::Given<Result<std::string>>(std::move(address));
  return async::WaitOn(mail_->home(), [this, name = std::move(name), address = std::move(address)] {
    return ResolveLoginNameHere(name, address);
  });
}

Task<Result<std::optional<directory::User>>> Directories::PeekUser(std::string address) {
  ASSIGN_OR_CO_RETURN(directory::Entry entry,
                      co_await Peek(ServerOf(DomainOf(address)), address, directory::Wanted::kUser));
  co_return std::move(entry.user);
}

Task<Result<Standing>> Directories::Examine(std::string address, directory::UserId id) {
  const Server server = ServerOf(DomainOf(address));
  if (server == nullptr) co_return Reconfigured();
  co_return co_await ExamineAddress(mail_, server->settings().domains, std::move(address), std::move(id));
}

Task<Result<std::optional<std::string>>> Directories::FindNewAddress(std::string address, directory::UserId id,
                                                                     std::string guess) {
  const Server server = ServerOf(DomainOf(address));
  if (server == nullptr) co_return Reconfigured();
  if (id.value.empty()) co_return std::nullopt;
  ASSIGN_OR_CO_RETURN(const std::optional<std::string> found, co_await server->FindAddress(id));
  const std::string other = found.value_or(std::move(guess));
  if (other.empty() || other == address || ServerOf(DomainOf(other)) != server) co_return std::nullopt;
  // The entry may no longer match the filter for users.
  ASSIGN_OR_CO_RETURN(const std::optional<directory::User> user, co_await PeekUser(other));
  co_return user && user->id == id ? std::optional(other) : std::nullopt;
}

directory::Settings Directories::SettingsOf(std::string_view domain) const {
  const Server server = ServerOf(domain);
  return server == nullptr ? directory::Settings() : server->settings();
}

std::vector<std::string> Directories::Failures() const {
  return state_.With([](const State& state) {
    std::set<std::string> failures;
    for (const auto& [domain, server] : state.servers) failures.insert(server->failure());
    failures.erase(std::string());
    return std::vector(failures.begin(), failures.end());
  });
}

std::chrono::seconds Directories::ShortestCacheTime() const {
  return state_.With([](const State& state) {
    std::chrono::seconds shortest = std::chrono::minutes(1);
    for (const auto& [domain, server] : state.servers)
      shortest = std::min(shortest, std::chrono::seconds(server->settings().cache_seconds));
    return shortest;
  });
}

Directories::Server Directories::ServerOf(std::string_view domain) const {
  if (is_empty()) return nullptr;
  return state_.With([domain](const State& state) {
    const auto found = state.servers.find(domain);
    return found == state.servers.end() ? nullptr : found->second;
  });
}

std::uint64_t Directories::IdentityStamp() const {
  return FindRow<DomainStamp>(mail_->site_table(), kIdentityStampKey).value_or(DomainStamp()).random;
}

// Among disabled users with one address the account stays with its own, so that it is not set aside for a twin.
Task<Result<directory::Entry>> Directories::Peek(Server server, std::string key, directory::Wanted wanted) {
  if (server == nullptr) co_return Reconfigured();
  ASSIGN_OR_CO_RETURN(directory::Entry entry, co_await server->Find(key, wanted));
  if (entry.disabled_twins.empty()) co_return entry;
  const Result<store::Account> account = co_await mail_->FindAccount(std::move(key));
  if (IsNotFound(account)) co_return entry;
  const Result<Binding> binding = account ? co_await ReadBinding(mail_, *account) : base::Error(account.error());
  if (!binding) co_return base::Error(base::Errc::kBusy, binding.error().message());
  const auto own = std::ranges::find(entry.disabled_twins, binding->id, &directory::User::id);
  if (own != entry.disabled_twins.end()) entry.user = *own;
  co_return entry;
}

Task<Result<directory::Entry>> Directories::Find(Server server, std::string key, directory::Wanted wanted) {
  ASSIGN_OR_CO_RETURN(directory::Entry entry, co_await Peek(std::move(server), key, wanted));
  if (key.starts_with('@')) entry.user.reset();
  if (key.starts_with('@') || entry.is_suspended) co_return entry;
  if (entry.user) {
    const Result<> provisioned = co_await Provision(std::move(key), *entry.user);
    if (!provisioned) co_return base::Error(base::Errc::kBusy, provisioned.error().message());
    co_return entry;
  }
  const Result<std::optional<std::string>> moved = co_await TraceFormerUser(key);
  if (!moved) co_return base::Error(base::Errc::kBusy, moved.error().message());
  // The lookup of the new address then renames the account, which leaves just this alias.
  if (*moved && !entry.is_group && (entry.targets.empty() || entry.targets == std::vector{key}))
    entry.targets = {**moved};
  co_return entry;
}

Task<Result<routing::SharedEntry>> Directories::AskHere(std::string key) {
  const Server server = ServerOf(DomainOf(key));
  const std::uint64_t stamp = IdentityStamp();
  ASSIGN_OR_CO_RETURN(directory::Entry found, co_await Find(server, key, directory::Wanted::kAll));
  // PostfixAdmin gives each mailbox an alias to itself.
  if (found.targets == std::vector{key}) found.targets.clear();
  LiveEntry entry{.kind = LiveEntry::Kind::kAccount, .key = key, .targets = std::move(found.targets)};
  if (found.is_group) {
    entry.kind = LiveEntry::Kind::kList;
    entry.is_for_members_only = server->settings().group_senders == "members";
  } else if (!entry.targets.empty()) {
    entry.kind = IsTooLargeForAlias(entry.targets) ? LiveEntry::Kind::kList : LiveEntry::Kind::kAlias;
  } else if (!found.user && !key.starts_with('@')) {
    const Result<store::Credentials> own = co_await mail_->FindCredentials(key);
    if (!own && !IsNotFound(own)) co_return base::Error(base::Errc::kBusy, own.error().message());
    if (!own || LoginState::Of(own->password_hash).is_in_directory()) {
      entry.kind = own ? LiveEntry::Kind::kGone : LiveEntry::Kind::kAbsent;
      if (std::string current = CurrentAddress(mail_->site_table(), key); !own && current != key)
        entry = {.kind = LiveEntry::Kind::kAlias, .key = key, .targets = {std::move(current)}};
      co_return std::make_shared<const LiveEntry>(std::move(entry));
    }
  }
  co_return Remember(server, std::move(entry), stamp);
}

Task<Result<routing::SharedEntry>> Directories::CheckAliasHere(std::string address) {
  const Server server = ServerOf(DomainOf(address));
  if (server == nullptr) co_return Reconfigured();
  const std::uint64_t stamp = IdentityStamp();
  LiveEntry checked{.key = routing::AliasCheckKey(address)};
  const Result<store::Credentials> own = co_await mail_->FindCredentials(address);
  if (!own && !IsNotFound(own)) co_return base::Error(base::Errc::kBusy, own.error().message());
  if (own || mail_->site_table().Find(Tenures::kName, address)) {
    ASSIGN_OR_CO_RETURN(const std::optional<directory::User> user, co_await FindUserHere(address));
    // A leaver's address is not cached, so that the newcomer's very first mail waits.
    const bool is_left = !user && (!own || LoginState::Of(own->password_hash).is_in_directory());
    if (is_left) co_return std::make_shared<const LiveEntry>(std::move(checked));
  }
  co_return Remember(server, std::move(checked), stamp);
}

routing::SharedEntry Directories::Remember(const Server& server, LiveEntry entry, std::uint64_t stamp) {
  const Cached cached{.entry = std::make_shared<const LiveEntry>(std::move(entry)),
                      .until = clock_->SteadyNow() + std::chrono::seconds(server->settings().cache_seconds),
                      .stamp = stamp};
  state_.With([&](State& state) { state.cache.Touch(cached.entry->key) = cached; });
  return cached.entry;
}

Task<Result<std::optional<directory::User>>> Directories::FindUserHere(std::string address) {
  ASSIGN_OR_CO_RETURN(directory::Entry entry,
                      co_await Find(ServerOf(DomainOf(address)), address, directory::Wanted::kUser));
  co_return std::move(entry.user);
}

Task<Result<bool>> Directories::CheckPasswordHere(std::string address, std::string password) {
  const Server server = ServerOf(DomainOf(address));
  ASSIGN_OR_CO_RETURN(directory::Entry entry, co_await Find(server, address, directory::Wanted::kUser));
  if (!entry.user || entry.user->is_disabled) co_return false;
  const directory::User& user = *entry.user;
  const directory::PasswordTrial trial{
      .account = address,
      .digest = DigestOfSecret(fmt::format("{}\n{}\n{}\n{}", secret_(), user.dn, user.password_version, password))};
  const directory::Familiarity familiarity = lockout_guard_.FamiliarityOf(trial);
  if (familiarity == directory::Familiarity::kNew) {
    const std::chrono::seconds bind_lasts(server->settings().timeout_seconds + 1);
    ASSIGN_OR_CO_RETURN(const bool may_bind, co_await lockout_guard_.AwaitTurn(trial, bind_lasts));
    if (!may_bind) co_return false;
  }
  const Result<directory::BindResult> result = co_await server->CheckPassword(user, std::move(password), familiarity);
  if (result == directory::BindResult::kAccepted) lockout_guard_.NoteAccepted(trial);
  lockout_guard_.EndTurn(trial, result == directory::BindResult::kWrong ? user.refusal_lasts : std::chrono::seconds(0));
  CO_RETURN_IF_ERROR(result);
  co_return OutcomeOfBind(address, *result, familiarity);
}

// A name that is somebody's address always means that account, whoever has it as a login name.
Task<Result<std::string>> Directories::ResolveLoginNameHere(std::string name, std::string address) {
  const Result<store::Credentials> own = co_await mail_->FindCredentials(address);
  if (!IsNotFound(own)) CO_RETURN_IF_ERROR(own);
  if (own && !LoginState::Of(own->password_hash).is_in_directory()) co_return address;
  if (address.contains('@') && Has(DomainOf(address))) {
    ASSIGN_OR_CO_RETURN(const std::optional<directory::User> user, co_await PeekUser(address));
    if (user) co_return address;
  }
  std::vector<std::string> found;
  for (const Server& server : ServersForLogin(name)) {
    ASSIGN_OR_CO_RETURN(std::optional<std::string> account, co_await server->FindLogin(name));
    if (account && ServerOf(DomainOf(*account)) == server) found.push_back(*std::move(account));
  }
  co_return found.size() == 1 ? found.front() : address;
}

std::set<Directories::Server> Directories::ServersForLogin(std::string_view name) const {
  std::set<Server> servers;
  if (is_empty()) return servers;
  const Server of_domain = name.contains('@') ? ServerOf(mail::LowerAscii(DomainOf(name))) : nullptr;
  state_.With([&](const State& state) {
    for (const auto& [domain, server] : state.servers) {
      if (server->settings().IsActiveDirectory() && (of_domain == nullptr || of_domain == server))
        servers.insert(server);
    }
  });
  return servers;
}

Task<Result<>> Directories::Provision(std::string address, directory::User user) {
  ASSIGN_OR_CO_RETURN(Standing standing, co_await ExamineAndSettle(address, user.id));
  const store::OwnQuota quota{.bytes = user.quota_bytes, .mails = {}};
  if (!standing.holder) {
    const Result<store::Account> made = co_await CreateAccount(
        mail_, address, {.password_hash = std::string(kDirectoryPassword), .scram_keys = {}}, quota);
    if (made) base::LogInfo("account_created", {{"account", address}});
    if (!made && made.error().code() != base::Errc::kExists) co_return base::Error(made.error());
    ASSIGN_OR_CO_RETURN(standing, co_await ExamineAndSettle(address, user.id));
    if (!standing.holder) co_return base::Error(base::Errc::kBusy, "the account has just been removed");
  }
  const store::Account& account = *standing.holder;
  if (quota.bytes && account.own_quota.bytes != quota.bytes)
    CO_RETURN_IF_ERROR(co_await mail_->SetQuota(address, {.bytes = quota.bytes, .mails = account.own_quota.mails}));
  if (standing.is_team) co_return Result<>();
  // A later lookup tries again, and an outdated phone number must not prevent a login.
  if (MayHaveMailPolicies(mail_->site_table())) base::Ignore(co_await CopyPersonFields(mail_, account, user));
  // A later lookup binds it. Users have to log in to delete mail from a full volume.
  const Result<> bound = co_await Bind(mail_, account.id, standing.binding, std::move(user.id));
  if (!bound && bound.error().code() != base::Errc::kNoSpace) co_return bound;
  CO_RETURN_IF_ERROR(co_await ClearDoubt(mail_, address));
  co_return co_await TakeOver(std::move(address));
}

// The verdict of the result is kOwn or kNew.
Task<Result<Standing>> Directories::ExamineAndSettle(std::string address, directory::UserId id) {
  using enum Standing::Verdict;
  ASSIGN_OR_CO_RETURN(Standing standing, co_await Examine(address, id));
  if (standing.verdict == kChange) {
    CO_RETURN_IF_ERROR(co_await settle_(address));
    ASSIGN_OR_CO_RETURN(standing, co_await Examine(address, std::move(id)));
  }
  if (standing.verdict == kOwn || standing.verdict == kNew) co_return standing;
  if (standing.verdict == kDoubt) CO_RETURN_IF_ERROR(co_await NoteDoubt(site_, address, standing.doubt));
  co_return base::Error(base::Errc::kBusy, "it is not yet known whose address " + address + " is");
}

// A password that the account had before must not come back to life when the directory drops its user.
Task<Result<>> Directories::TakeOver(std::string address) {
  ASSIGN_OR_CO_RETURN(const store::Credentials stored, co_await mail_->FindCredentials(address));
  if (LoginState::Of(stored.password_hash).is_in_directory()) co_return Result<>();
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await mail_->FindAccount(address));
  ASSIGN_OR_CO_RETURN(const store::AccessList list, co_await gateway::ReadAccessList(mail_, account.id));
  if (list.is_team) co_return Result<>();
  base::LogInfo("account_taken_over", {{"account", address}, {"by", "directory"}});
  CO_RETURN_IF_ERROR(co_await EditLogin(mail_, std::move(address), [](LoginState* state, std::string* scram_keys) {
    state->hash = kDirectoryPassword;
    scram_keys->clear();
    return Result<>();
  }));
  co_return Result<>();
}

Task<Result<std::optional<std::string>>> Directories::TraceFormerUser(std::string address) {
  const store::SiteTable& table = mail_->site_table();
  const bool has_waiting_alias =
      table.Find(IdentityDoubt::kName, address) && table.Find(Alias::kName, AliasKey(address));
  CO_RETURN_IF_ERROR(co_await ClearDoubt(mail_, address));
  // The lookup has skipped that alias, and its mail would bounce.
  if (has_waiting_alias) co_return base::Error(base::Errc::kBusy, "the alias " + address + " applies again; try again");
  const Result<store::Account> account = co_await mail_->FindAccount(address);
  if (IsNotFound(account)) co_return std::nullopt;
  CO_RETURN_IF_ERROR(account);
  ASSIGN_OR_CO_RETURN(const Binding binding, co_await ReadBinding(mail_, *account));
  ASSIGN_OR_CO_RETURN(std::optional<std::string> moved, co_await FindNewAddress(address, binding.id, {}));
  if (moved) co_return moved;
  if (address == ParkingAddressOf(*account)) co_return base::Error(base::Errc::kBusy, "the account is being moved");
  if (binding.was_gone) co_return std::nullopt;
  ASSIGN_OR_CO_RETURN(const store::Credentials stored, co_await mail_->FindCredentials(address));
  if (!LoginState::Of(stored.password_hash).is_in_directory()) co_return std::nullopt;
  // The user and the account may both have been created since the directory has answered.
  ASSIGN_OR_CO_RETURN(const std::optional<directory::User> user, co_await PeekUser(address));
  if (user) co_return base::Error(base::Errc::kBusy, "the user has just been created");
  CO_RETURN_IF_ERROR(co_await NoteGone(mail_, account->id));
  co_return std::nullopt;
}

}  // namespace accounts
