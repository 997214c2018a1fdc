#include "admin/accounts/person_commands.h"

#include <string>
#include <utility>

#include "accounts/aliases.h"
#include "accounts/archive/shards.h"
#include "accounts/domains.h"
#include "accounts/identity/user_name.h"
#include "accounts/lifecycle/rename.h"
#include "accounts/login/api_tokens.h"
#include "accounts/login/login_state.h"
#include "accounts/profile.h"
#include "accounts/rights/handover.h"
#include "accounts/role.h"
#include "admin/accounts/forwarding.h"
#include "admin/accounts/policy_text.h"
#include "admin/control/json_values.h"
#include "admin/operations/accounts.h"
#include "admin/operations/common.h"
#include "base/log.h"
#include "mail/shared_names.h"
#include "store/names.h"

namespace admin {
namespace {

namespace json = boost::json;
using accounts::Profile;
using base::Errc;
using base::Error;
using base::Result;

Answer ShowPerson(const AccountParts* parts, op::OfAccount request) {
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await parts->users->FindNamedAccount(request.address));
  ASSIGN_OR_CO_RETURN(const store::Credentials credentials, co_await parts->mail()->FindCredentials(account.address));
  ASSIGN_OR_CO_RETURN(const Profile profile, co_await accounts::ReadProfile(parts->mail(), account));
  ASSIGN_OR_CO_RETURN(const accounts::Role role, co_await accounts::ReadRole(parts->mail(), account.id));
  ASSIGN_OR_CO_RETURN(json::object answer, co_await parts->users->Describe({account, credentials.password_hash}));
  ASSIGN_OR_CO_RETURN(const auto shards, co_await accounts::ListShards(parts->mail(), account.id));
  store::Usage usage = account.usage;
  for (const store::Account& shard : shards) usage += shard.usage;
  answer["mails"] = usage.mails;
  answer["bytes"] = usage.bytes;
  answer["id"] = accounts::KeyOf(account.id);
  for (const auto& [name, member] : accounts::kPersonFields) answer[name] = JsonText(profile.*member);
  answer["external_id"] = JsonText(profile.external_id);
  answer["user_name"] = JsonText(profile.user_name);
  answer["deprovisioned"] = profile.is_deprovisioned;
  answer["role"] = role.name();
  answer["domains"] = JsonTexts(role.domains);
  answer["former_addresses"] = JsonTexts(profile.former_addresses);
  co_await parts->forwarding->Mention(account, /*warns=*/false, &answer);
  json::array& logins = answer["administrator_logins"].emplace_array();
  for (const accounts::AdministratorLogin& login : profile.administrator_logins) {
    logins.push_back(json::object{{"time", JsonTime(login.time)},
                                  {"administrator", JsonText(login.administrator)},
                                  {"protocol", login.service},
                                  {"client", login.client_ip}});
  }
  co_return answer;
}

Answer SetPerson(const AccountParts* parts, op::UserSet request) {
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await parts->users->FindNamedAccount(request.address));
  if (request.user_name) CO_RETURN_IF_ERROR(co_await accounts::SetUserName(parts->site, account, *request.user_name));
  CO_RETURN_IF_ERROR(co_await accounts::EditProfile(parts->mail(), account.id, [&request](Profile* profile) {
    profile->name = request.name.value_or(profile->name);
    profile->given_name = request.given_name.value_or(profile->given_name);
    profile->family_name = request.family_name.value_or(profile->family_name);
    profile->title = request.title.value_or(profile->title);
    profile->department = request.department.value_or(profile->department);
    profile->company = request.company.value_or(profile->company);
    profile->phone = request.phone.value_or(profile->phone);
    profile->mobile = request.mobile.value_or(profile->mobile);
    profile->external_id = request.external_id.value_or(profile->external_id);
    profile->is_deprovisioned = request.deprovisioned.value_or(profile->is_deprovisioned);
  }));
  co_return co_await ShowPerson(parts, request);
}

async::Task<Result<>> NoteWhoLocks(const AccountParts* parts, store::AccountId account, bool is_provider) {
  return accounts::EditProfile(parts->mail(), account, [is_provider](Profile* profile) {
    profile->is_locked_by_provider = is_provider;
    profile->is_offboarded = false;
    profile->is_offboarding_unfinished = false;
  });
}

// Mail is still delivered to a locked account, and its password is kept.
Answer SetLocked(const AccountParts* parts, bool is_locked, bool is_by_provider, op::OfAccount request) {
  accounts::AccountChange change{.actor = request.caller().actor};
  ASSIGN_OR_CO_RETURN(change.account, co_await parts->users->FindNamedAccount(request.address));
  async::TaskLock::Held held = co_await parts->site->changes->Take();
  ASSIGN_OR_CO_RETURN(const store::Credentials stored, co_await parts->mail()->FindCredentials(change.account.address));
  const bool was_locked = accounts::LoginState::Of(stored.password_hash).is_locked;
  if (is_locked) CO_RETURN_IF_ERROR(co_await parts->site->events->Check(accounts::Event::kLock, &change));
  bool was_offboarded = false;
  if (was_locked) {
    ASSIGN_OR_CO_RETURN(const auto profile, co_await gateway::ReadRecord<Profile>(parts->mail(), change.account.id));
    const bool is_providers = profile && profile->is_locked_by_provider;
    was_offboarded = profile && profile->is_offboarded;
    if (is_by_provider && !is_locked && !is_providers) {
      base::LogInfo("scim_lock_kept", {{"account", change.account.address}});
      co_return json::object{{"address", JsonText(change.account.address)}, {"locked", true}};
    }
    if (!is_by_provider && is_providers) CO_RETURN_IF_ERROR(co_await NoteWhoLocks(parts, change.account.id, false));
    // A login that was under way at the lock has outlived it, and so have all if an older release has locked it.
    if (!is_locked) CO_RETURN_IF_ERROR(co_await accounts::RemoveLoginTokens(parts->mail(), change.account.id));
  } else if (is_locked) {
    // A full volume must not keep the account open. Without the note the lock counts as an administrator's.
    base::Ignore(co_await NoteWhoLocks(parts, change.account.id, is_by_provider));
  }
  const Result<std::string> before = co_await accounts::EditLogin(
      parts->mail(), change.account.address, [is_locked](accounts::LoginState* state, std::string*) {
        state->is_locked = is_locked;
        return Result<>();
      });
  Result<> changed = before ? Result<>() : Error(before.error());
  if (is_locked) changed = co_await parts->site->events->RunAfter(std::move(changed), accounts::Event::kLock, &change);
  CO_RETURN_IF_ERROR(changed);
  if (!is_locked && is_by_provider) CO_RETURN_IF_ERROR(co_await NoteWhoLocks(parts, change.account.id, false));
  // The next lock clears the mark too, but not at an older node. A stale one would spare the user's new rules.
  if (!is_locked && was_offboarded) base::Ignore(co_await NoteWhoLocks(parts, change.account.id, false));
  held.reset();
  json::object answer = ResultOf(change);
  if (is_locked) co_await parts->forwarding->Mention(change.account, /*warns=*/true, &answer);
  answer["locked"] = is_locked;
  co_return answer;
}

Answer LockPerson(const AccountParts* parts, op::UserLock request) {
  co_return co_await SetLocked(parts, true, request.by_provider, request);
}

Answer UnlockPerson(const AccountParts* parts, op::UserUnlock request) {
  co_return co_await SetLocked(parts, false, request.by_provider, request);
}

Answer RenamePerson(const AccountParts* parts, op::UserRename request) {
  const auto from_leaders = parts->mail()->ReadFromLeaders();
  ASSIGN_OR_CO_RETURN(const std::string from, co_await parts->users->NameOf(request.address));
  ASSIGN_OR_CO_RETURN(const std::string to, parts->users->NewAddress(request.to));
  if (from == to) co_return Error(Errc::kInvalid, "the two addresses are the same");
  const async::TaskLock::Held held = co_await parts->site->changes->Take();
  if (const Result<store::Account> account = co_await parts->mail()->FindAccount(from);
      account && accounts::DomainOf(from) != accounts::DomainOf(to)) {
    CO_RETURN_IF_ERROR(co_await accounts::CheckRoomForAccounts(parts->mail(), std::string(accounts::DomainOf(to)), 1));
    CO_RETURN_IF_ERROR(accounts::CheckQuota(*parts->mail(), accounts::DomainOf(to), account->own_quota));
  }
  accounts::AccountChange change{.actor = request.caller().actor};
  if (const Result<> renamed = co_await accounts::RenameAccount(parts->site, from, to, &change); !renamed) {
    // No session may go on under an address that its account no longer has.
    const Result<store::Account> old = co_await parts->users->FindAccount(from);
    if (accounts::IsNotFound(old))
      CO_RETURN_IF_ERROR(co_await parts->users->EndSessions(from, {}, auth::EndReason::kKicked));
    co_return Error(accounts::IsNotFound(renamed) && !old ? old.error() : renamed.error());
  }
  WarnOfOtherDomainPolicy(parts->mail()->site_table(), from, &change);
  json::object answer = ResultOf(change);
  answer["former_address"] = JsonText(from);
  co_return answer;
}

Answer HandOverMail(const AccountParts* parts, op::UserHandover request) {
  const auto from_leaders = parts->mail()->ReadFromLeaders();
  ASSIGN_OR_CO_RETURN(const store::Account from, co_await parts->users->FindNamedAccount(request.address));
  ASSIGN_OR_CO_RETURN(const store::Account to, co_await parts->users->FindNamedAccount(request.to));
  if (from.id == to.id) co_return Error(Errc::kInvalid, "the two accounts are the same");
  if (parts->mail()->site_table().Find(accounts::ArchiveShards::kName, accounts::KeyOf(from.id)))
    co_return Error(Errc::kInvalid, from.address + " is a spread archive; `posthorn export` copies all its mail");
  accounts::Handover handover{.from = from.id, .to = to.id, .folder = {}, .after = request.after};
  ASSIGN_OR_CO_RETURN(handover.folder, store::CanonicalMailboxName(
                                           request.folder.empty() ? from.address : request.folder, kArgumentBytesMax));
  ASSIGN_OR_CO_RETURN(const accounts::HandoverStep step, co_await accounts::HandOver(parts->site, handover));
  json::object answer{{"address", JsonText(from.address)},
                      {"to", JsonText(to.address)},
                      {"folder", JsonText(mail::PersonalFolderName(handover.folder))},
                      {"mails", step.mails},
                      {"copied", step.mails_copied},
                      {"total", from.usage.mails}};
  answer["over_quota"] =
      !store::HasRoom(to.usage, {}, store::LimitsOf(to.own_quota, parts->mail()->quota_rule().limits));
  if (!step.next.empty()) answer["next"] = JsonText(step.next);
  co_return answer;
}

}  // namespace

void AddPersonCommands(const AccountParts* parts, CommandTable* table) {
  table->Add<op::UserShow>(ShowPerson, parts);
  table->Add<op::UserSet>(SetPerson, parts);
  table->Add<op::UserLock>(LockPerson, parts);
  table->Add<op::UserUnlock>(UnlockPerson, parts);
  table->Add<op::UserRename>(RenamePerson, parts);
  table->Add<op::UserHandover>(HandOverMail, parts);
}

}  // namespace admin
