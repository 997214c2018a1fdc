// user.recovery, user.set_recovery and user.invite; and the notices that operations declare.
#include <chrono>
#include <functional>
#include <string>
#include <utility>

#include "accounts/account_events.h"
#include "accounts/login/created_tokens.h"
#include "accounts/login/password_links.h"
#include "accounts/notices.h"
#include "admin/accounts/policy_commands.h"
#include "admin/control/json_values.h"
#include "admin/operations/policies.h"

namespace admin {
namespace {

namespace json = boost::json;
using accounts::PasswordLink;
using base::Result;

Answer ShowRecovery(const AccountParts* parts, op::OfAccount request) {
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await parts->users->FindNamedAccount(request.address));
  ASSIGN_OR_CO_RETURN(const accounts::RecoveryAddress recovery,
                      co_await accounts::FindRecipientOfLinks(parts->site, account));
  ASSIGN_OR_CO_RETURN(const auto invitation, co_await gateway::ReadRecord<PasswordLink>(
                                                 parts->mail(), account.id, std::string(PasswordLink::kInvitation)));
  json::object answer{{"address", JsonText(account.address)}, {"recovery_address", JsonText(recovery.address)}};
  answer["confirmed"] = recovery.is_confirmed;
  if (invitation && invitation->expires > parts->site->clock->WallNow())
    answer["invitation_expires"] = JsonTime(invitation->expires);
  co_return answer;
}

// `address` is that of the account which the caller changes.
async::Task<Result<accounts::Grantor>> FindGrantor(gateway::Client* mail, Caller caller, std::string address) {
  if (caller.actor.empty() || caller.actor == address) co_return accounts::Grantor();
  if (!caller.is_token()) {
    ASSIGN_OR_CO_RETURN(const store::Account own, co_await mail->FindAccount(caller.actor));
    co_return co_await accounts::GrantorOfAccount(mail, own.id);
  }
  ASSIGN_OR_CO_RETURN(const auto token,
                      co_await accounts::FindSiteToken(mail, caller.actor.substr(Caller::kTokenPrefix.size())));
  if (token) co_return accounts::Grantor{.token = token->name.id};
  // A token with the role user, whose caller has given the account's password.
  if (IsUserOf(caller, address)) co_return accounts::Grantor();
  co_return base::Error(base::Errc::kDenied, "the caller's own access has ended meanwhile");
}

async::Task<Result<>> ChangeRecovery(const accounts::Site* site, store::Account account, std::string typed,
                                     Caller caller) {
  std::string address;
  if (!typed.empty()) {
    ASSIGN_OR_CO_RETURN(address, CanonicalAddress(typed));
  }
  ASSIGN_OR_CO_RETURN(accounts::RecoveryAddress former, co_await accounts::FindRecipientOfLinks(site, account));
  ASSIGN_OR_CO_RETURN(accounts::Grantor setter, co_await FindGrantor(site->mail, caller, account.address));
  // The user's own address does not come to depend on a help desk that sends it back.
  if (address == former.address && former.setter == accounts::Grantor()) setter = {};
  const bool is_confirmed = address == former.address && former.is_confirmed;
  CO_RETURN_IF_ERROR(
      co_await accounts::SetRecoveryAddress(site, account.id, {address, std::move(setter), is_confirmed}));
  if (address == former.address) co_return Result<>();
  // The copy goes to the former address, which is the owner's if a thief has made the change.
  co_await site->notices->Report(account.address, {.what = address.empty() ? "The recovery address was removed"
                                                                           : "The recovery address is now " + address,
                                                   .by = NameOf(caller),
                                                   .client_ip = caller.client_ip,
                                                   .copy_to = std::move(former.address)});
  co_return Result<>();
}

Answer SetRecovery(const AccountParts* parts, op::UserSetRecovery request) {
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await parts->users->FindNamedAccount(request.address));
  CO_RETURN_IF_ERROR(co_await ChangeRecovery(parts->site, account, request.recovery_address.text(), request.caller()));
  CO_RETURN_IF_ERROR(co_await accounts::AskForConfirmation(parts->site, account));
  co_return co_await ShowRecovery(parts, request);
}

Answer InviteUser(const AccountParts* parts, op::UserInvite request) {
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await parts->users->FindNamedAccount(request.address));
  CO_RETURN_IF_ERROR(co_await accounts::CheckMayGetLink(parts->site, account));
  ASSIGN_OR_CO_RETURN(const accounts::Grantor inviter,
                      co_await FindGrantor(parts->mail(), request.caller(), account.address));
  if (!request.to.text().empty())
    CO_RETURN_IF_ERROR(co_await ChangeRecovery(parts->site, account, request.to.text(), request.caller()));
  ASSIGN_OR_CO_RETURN(const accounts::SentLink link,
                      co_await accounts::Invite(parts->site, account, inviter, std::chrono::days(request.days)));
  json::object answer{{"address", JsonText(account.address)}, {"link", link.url}, {"expires", JsonTime(link.expires)}};
  if (!link.sent_to.empty()) answer["sent_to"] = JsonText(link.sent_to);
  co_return answer;
}

async::Task<void> SendDeclaredNotice(const accounts::Site* site, CommandNotice notice) {
  const Result<std::string> address = CanonicalAddress(notice.account);
  if (!address) co_return;  // The command was about no account, as one for a token of the site is.
  co_await site->notices->Report(*address, {.what = std::move(notice.text),
                                            .by = NameOf(notice.caller),
                                            .client_ip = notice.caller.client_ip,
                                            .is_about_logins = notice.is_about_logins});
}

async::Task<Result<>> EndLinksAfter(gateway::Client* mail, accounts::AccountChange* change) {
  return accounts::EndPasswordLinks(mail, change->account.id);
}

}  // namespace

void AddRecoveryCommands(const AccountParts* parts, CommandTable* table) {
  table->Add<op::UserRecovery>(ShowRecovery, parts);
  table->Add<op::UserSetRecovery>(SetRecovery, parts);
  table->Add<op::UserInvite>(InviteUser, parts);
  for (const accounts::Event event : {accounts::Event::kLock, accounts::Event::kNewPassword, accounts::Event::kRemoval})
    parts->site->events->On("password links", event, std::bind_front(EndLinksAfter, parts->mail()));
  table->SetNotifier(std::bind_front(SendDeclaredNotice, parts->site));
}

}  // namespace admin
