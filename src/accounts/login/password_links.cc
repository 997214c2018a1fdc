#include "accounts/login/password_links.h"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "accounts/login/api_tokens.h"
#include "accounts/login/created_tokens.h"
#include "accounts/login/login_state.h"
#include "accounts/notices.h"
#include "accounts/policy.h"
#include "accounts/role.h"
#include "base/random.h"
#include "base/utc_time.h"
#include "gateway/sharing.h"

namespace accounts {
namespace {

constexpr std::size_t kLinkOwnerDigits = 16;
constexpr std::size_t kLinkSecretBytes = 20;

std::vector<store::ValueChange> RemovalsOfLinks() {
  return {RemoveRow<PasswordLink>(PasswordLink::kInvitation), RemoveRow<PasswordLink>(PasswordLink::kReset)};
}

// Whoever manages an address of the site could otherwise take over the accounts that it recovers.
bool IsOutsideSite(const Site* site, std::string_view address) {
  return !site->addresses()->IsOwnDomain(DomainOf(address));
}

struct StoredLink {
  ValidLink link;
  std::string url;
};

// Fills in the link's digests, and stores it.
async::Task<base::Result<StoredLink>> StoreLink(const Site* site, store::Account account, std::string purpose,
                                                PasswordLink link) {
  ASSIGN_OR_CO_RETURN(const store::Credentials credentials, co_await site->mail->FindCredentials(account.address));
  const std::string token = KeyOf(account.id) + base::RandomHex(kLinkSecretBytes);
  link.digest = DigestOfSecret(token);
  link.login_digest = DigestOfSecret(credentials.password_hash);
  const auto replace = [&](std::optional<PasswordLink>& stored) -> base::Result<> {
    const bool is_recent = stored && stored->login_digest == link.login_digest && stored->created <= link.created &&
                           link.created - stored->created < kResetLinkPause;
    if (is_recent && purpose == PasswordLink::kReset)
      return base::Error(base::Errc::kLimit, "a link has just been sent");
    stored = link;
    return {};
  };
  CO_RETURN_IF_ERROR(co_await gateway::UpdateRecord<PasswordLink>(site->mail, account.id, purpose, replace));
  // Browsers do not send what follows the '#', so the token reaches no proxy's log.
  co_return StoredLink{{account, purpose, link.digest}, fmt::format("{}#/password/{}", site->console_url(), token)};
}

// A link whose mail fails is removed. Otherwise it would count as sent, and the next attempt would be skipped.
async::Task<base::Result<>> MailLink(const Site* site, ValidLink link, std::string to, std::string subject,
                                     std::string text) {
  const base::Result<> sent = co_await site->notices->Send(std::move(to), std::move(subject), std::move(text));
  if (sent) co_return sent;
  const base::Result<> removed = co_await UseUpPasswordLink(site->mail, std::move(link));
  if (removed || IsNotFound(removed)) co_return sent;
  co_return base::Error(sent.error().code(), sent.error().message() + "; the link was not mailed, but counts as open");
}

// The role `user` if the account has no access now, or its grants have been ended since.
async::Task<base::Result<Role>> RoleOfGrantingAccount(const Site* site, Grantor grantor) {
  const base::Result<Grantor> current = co_await GrantorOfAccount(site->mail, grantor.account);
  if (IsNotFound(current)) co_return Role();
  CO_RETURN_IF_ERROR(current);
  if (*current != grantor) co_return Role();
  co_return co_await ReadRoleInForce(site, grantor.account);
}

// The same for a token that lets nobody in.
async::Task<base::Result<Role>> RoleOfGrantingToken(const Site* site, std::string id) {
  ASSIGN_OR_CO_RETURN(const std::optional<ApiToken> token, co_await ReadRow<ApiToken>(site->mail, std::move(id)));
  if (!token || token->IsExpired(site->clock->WallNow())) co_return Role();
  if (!token->creator) co_return token->role;
  ASSIGN_OR_CO_RETURN(const bool has_access, co_await CreatorHasAccess(site, *token->creator));
  co_return has_access ? token->role : Role();
}

async::Task<base::Result<bool>> MayStillGrant(const Site* site, Grantor grantor, store::Account account) {
  if (grantor == Grantor()) co_return true;
  Role role;
  if (grantor.token.empty()) {
    ASSIGN_OR_CO_RETURN(role, co_await RoleOfGrantingAccount(site, grantor));
  } else {
    ASSIGN_OR_CO_RETURN(role, co_await RoleOfGrantingToken(site, grantor.token));
  }
  co_return co_await MayManage(site, std::move(role), std::move(account));
}

async::Task<base::Result<bool>> IsLinkValid(const Site* site, store::Account account, std::string purpose,
                                            PasswordLink link) {
  ASSIGN_OR_CO_RETURN(const store::Credentials credentials, co_await site->mail->FindCredentials(account.address));
  const bool has_new_password = link.login_digest != DigestOfSecret(credentials.password_hash);
  if (link.expires <= site->clock->WallNow() || (has_new_password && purpose != PasswordLink::kConfirmation))
    co_return false;
  const Policy policy = PolicyOf(site->mail->site_table(), account.address, account.id);
  if (purpose == PasswordLink::kReset && policy.IsOn(Setting::kPasswordReset)) co_return false;
  // The link was mailed to this address, because a change of the address ends all links.
  ASSIGN_OR_CO_RETURN(const auto recovery, co_await gateway::ReadRecord<RecoveryAddress>(site->mail, account.id));
  ASSIGN_OR_CO_RETURN(const bool has_valid_recipient,
                      co_await MayStillGrant(site, recovery.value_or(RecoveryAddress()).setter, account));
  if (!has_valid_recipient) co_return false;
  co_return co_await MayStillGrant(site, link.inviter, std::move(account));
}

}  // namespace

async::Task<base::Result<Grantor>> GrantorOfAccount(gateway::Client* mail, store::AccountId account) {
  ASSIGN_OR_CO_RETURN(const auto stored, co_await gateway::ReadRecord<GrantGeneration>(mail, account));
  co_return Grantor{.account = account, .generation = stored.value_or(GrantGeneration()).number};
}

async::Task<base::Result<>> EndGrantsOf(gateway::Client* mail, store::AccountId account) {
  const auto raise = [](std::optional<GrantGeneration>& stored) {
    stored = GrantGeneration{.number = stored.value_or(GrantGeneration()).number + 1};
    return base::Result<>();
  };
  co_return co_await gateway::UpdateRecord<GrantGeneration>(mail, account, {}, raise);
}

async::Task<base::Result<std::string>> ReadRecoveryAddress(gateway::Client* mail, store::AccountId account) {
  ASSIGN_OR_CO_RETURN(const auto stored, co_await gateway::ReadRecord<RecoveryAddress>(mail, account));
  co_return stored.value_or(RecoveryAddress()).address;
}

async::Task<base::Result<RecoveryAddress>> FindRecipientOfLinks(const Site* site, store::Account account) {
  ASSIGN_OR_CO_RETURN(const auto stored, co_await gateway::ReadRecord<RecoveryAddress>(site->mail, account.id));
  if (!stored || !IsOutsideSite(site, stored->address)) co_return RecoveryAddress();
  ASSIGN_OR_CO_RETURN(const bool counts, co_await MayStillGrant(site, stored->setter, std::move(account)));
  co_return counts ? *stored : RecoveryAddress();
}

async::Task<base::Result<>> SetRecoveryAddress(const Site* site, store::AccountId account, RecoveryAddress recovery) {
  const std::string& address = recovery.address;
  if (!address.empty() && !IsOutsideSite(site, address)) {
    co_return base::Error(base::Errc::kInvalid,
                          fmt::format("{} is an address of this site; give one at another provider", address));
  }
  std::vector<store::ValueChange> changes = RemovalsOfLinks();
  changes.push_back(RemoveRow<PasswordLink>(PasswordLink::kConfirmation));
  changes.push_back(address.empty() ? RemoveRow<RecoveryAddress>({}) : PutRow({}, recovery));
  CO_RETURN_IF_ERROR(co_await site->mail->ChangeValues(account, std::move(changes)));
  co_return base::Result<>();
}

async::Task<base::Result<>> EndPasswordLinks(gateway::Client* mail, store::AccountId account) {
  ASSIGN_OR_CO_RETURN(const auto links, co_await mail->ListValues(account, std::string(PasswordLink::kName)));
  if (!links.values.empty()) CO_RETURN_IF_ERROR(co_await mail->ChangeValues(account, RemovalsOfLinks()));
  co_return base::Result<>();
}

async::Task<base::Result<>> CheckMayGetLink(const Site* site, store::Account account) {
  const auto refuse = [&account](std::string_view why) {
    return base::Error(base::Errc::kInvalid, fmt::format("{} can get no link, because {}", account.address, why));
  };
  if (site->console_url().empty()) co_return refuse("the console is not served; set public.listen_tls");
  ASSIGN_OR_CO_RETURN(const store::Credentials credentials, co_await site->mail->FindCredentials(account.address));
  const LoginState state = LoginState::Of(credentials.password_hash);
  if (state.is_locked) co_return refuse("it is locked");
  if (state.is_in_directory()) co_return refuse("its password is in the directory");
  ASSIGN_OR_CO_RETURN(const store::AccessList list, co_await gateway::ReadAccessList(site->mail, account.id));
  co_return list.is_team ? refuse("it is a team") : base::Result<>();
}

async::Task<base::Result<SentLink>> Invite(const Site* site, store::Account account, Grantor inviter,
                                           std::chrono::days lasts) {
  CO_RETURN_IF_ERROR(co_await CheckMayGetLink(site, account));
  const base::WallTime now = site->clock->WallNow();
  ASSIGN_OR_CO_RETURN(const RecoveryAddress to, co_await FindRecipientOfLinks(site, account));
  // An address that no longer counts would make the new link invalid.
  if (to.address.empty()) CO_RETURN_IF_ERROR(co_await SetRecoveryAddress(site, account.id, {}));
  ASSIGN_OR_CO_RETURN(const StoredLink stored,
                      co_await StoreLink(site, account, std::string(PasswordLink::kInvitation),
                                         {.created = now, .expires = now + lasts, .inviter = inviter}));
  SentLink sent{.url = stored.url, .expires = now + lasts, .sent_to = to.address};
  if (sent.sent_to.empty()) co_return sent;
  CO_RETURN_IF_ERROR(co_await MailLink(
      site, stored.link, sent.sent_to, "Choose a password for " + account.address,
      fmt::format("Your administrator invites you to choose the password of your mail account\r\n{}:\r\n\r\n{}\r\n\r\n"
                  "The link works once, until {}.\r\n",
                  account.address, sent.url,
                  base::FormatUtc(std::chrono::floor<std::chrono::seconds>(sent.expires), "%Y-%m-%d %H:%M UTC"))));
  co_return sent;
}

async::Task<base::Result<>> SendResetLink(const Site* site, store::Account account) {
  ASSIGN_OR_CO_RETURN(const RecoveryAddress to, co_await FindRecipientOfLinks(site, account));
  ASSIGN_OR_CO_RETURN(const store::Credentials credentials, co_await site->mail->FindCredentials(account.address));
  // An account without a password was meant to have none, or waits for its invitation or its migration.
  if (to.address.empty() || !LoginState::Of(credentials.password_hash).has_password() ||
      PolicyOf(site->mail->site_table(), account.address, account.id).IsOn(Setting::kPasswordReset)) {
    co_return base::Error(base::Errc::kInvalid, "it has no recovery address or no password, or its policy forbids it");
  }
  if (!to.is_confirmed) co_return base::Error(base::Errc::kInvalid, "its recovery address is not confirmed");
  CO_RETURN_IF_ERROR(co_await CheckMayGetLink(site, account));
  const base::WallTime now = site->clock->WallNow();
  ASSIGN_OR_CO_RETURN(const StoredLink stored,
                      co_await StoreLink(site, account, std::string(PasswordLink::kReset),
                                         {.created = now, .expires = now + kResetLinkLasts, .inviter = to.setter}));
  co_return co_await MailLink(
      site, stored.link, to.address, "Reset the password of " + account.address,
      fmt::format(
          "Somebody has asked to reset the password of your mail account\r\n{}. If it was you, choose a new "
          "one here:\r\n\r\n{}\r\n\r\nThe link works once, for an hour. If it was not you, ignore this mail:\r\n"
          "your password has not changed.\r\n",
          account.address, stored.url));
}

async::Task<base::Result<>> AskForConfirmation(const Site* site, store::Account account) {
  ASSIGN_OR_CO_RETURN(const RecoveryAddress to, co_await FindRecipientOfLinks(site, account));
  if (to.address.empty() || to.is_confirmed) co_return base::Result<>();
  if (const base::Result<> may = co_await CheckMayGetLink(site, account); !may)
    co_return may.error().code() == base::Errc::kInvalid ? base::Result<>() : may;
  const base::WallTime now = site->clock->WallNow();
  ASSIGN_OR_CO_RETURN(const StoredLink stored,
                      co_await StoreLink(site, account, std::string(PasswordLink::kConfirmation),
                                         {.created = now, .expires = now + kConfirmationLinkLasts}));
  co_return co_await MailLink(
      site, stored.link, to.address, "Confirm the recovery address of " + account.address,
      fmt::format("This address is to get the link if you forget the password of your mail\r\naccount {}. "
                  "Confirm that here, with that password:\r\n\r\n{}\r\n\r\n"
                  "The link works for a week. If that is not your account, ignore this mail.\r\n",
                  account.address, stored.url));
}

async::Task<base::Result<std::optional<ValidLink>>> FindPasswordLink(const Site* site, std::string token) {
  const store::AccountId id = AccountOfKey(std::string_view(token).substr(0, kLinkOwnerDigits));
  if (!site->mail->IsMailboxPartition(store::PartitionOf(id))) co_return std::nullopt;
  const base::Result<store::Account> account = co_await site->mail->FindAccount(id);
  if (IsNotFound(account)) co_return std::nullopt;
  CO_RETURN_IF_ERROR(account);
  ASSIGN_OR_CO_RETURN(const auto links, co_await gateway::ListRecords<PasswordLink>(site->mail, id));
  const std::string digest = DigestOfSecret(token);
  const auto found = std::ranges::find(links, digest, [](const auto& link) { return link.second.digest; });
  if (found == links.end()) co_return std::nullopt;
  ASSIGN_OR_CO_RETURN(const bool is_valid, co_await IsLinkValid(site, *account, found->first, found->second));
  if (!is_valid) co_return std::nullopt;
  co_return ValidLink{.account = *account, .purpose = found->first, .digest = digest};
}

async::Task<base::Result<>> UseUpPasswordLink(gateway::Client* mail, ValidLink link) {
  co_return co_await gateway::UpdateRecord<PasswordLink>(
      mail, link.account.id, link.purpose, [&link](std::optional<PasswordLink>& stored) -> base::Result<> {
        if (!stored || stored->digest != link.digest) return LinkHasEnded();
        stored.reset();
        return {};
      });
}

// A change of the address removes the link, so the address that is read before the link is used up is the link's.
async::Task<base::Result<>> ConfirmRecoveryAddress(gateway::Client* mail, ValidLink link) {
  ASSIGN_OR_CO_RETURN(const std::string address, co_await ReadRecoveryAddress(mail, link.account.id));
  CO_RETURN_IF_ERROR(co_await UseUpPasswordLink(mail, link));
  co_return co_await gateway::UpdateRecord<RecoveryAddress>(
      mail, link.account.id, {}, [&address](std::optional<RecoveryAddress>& stored) -> base::Result<> {
        if (!stored || stored->address != address) return LinkHasEnded();
        stored->is_confirmed = true;
        return {};
      });
}

base::Error LinkHasEnded() {
  return {base::Errc::kNotFound, "this link has expired or was used; ask for a new one"};
}

}  // namespace accounts
