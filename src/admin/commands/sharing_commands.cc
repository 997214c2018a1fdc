#include "admin/commands/sharing_commands.h"

#include <algorithm>
#include <functional>
#include <utility>
#include <vector>

#include <boost/json/array.hpp>
#include <fmt/format.h>

#include "accounts/group_rights.h"
#include "admin/control/json_values.h"
#include "gateway/account_records.h"
#include "gateway/sharing.h"
#include "store/names.h"

namespace admin {

namespace json = boost::json;
using base::Errc;
using base::Error;
using base::Result;

namespace {

constexpr std::size_t kSharingTextBytesMax = 1024;
constexpr std::uint32_t kAccountsScannedMax = 1000;

// A word for a common set of rights, or the letters of RFC 4314.
Result<store::Rights> ReadRights(std::string_view text) {
  using store::right::kAll;
  if (text == "read") return store::right::kLookup | store::right::kRead | store::right::kSeen;
  if (text == "write") return kAll & ~store::right::kAdminister;
  if (text == "admin") return kAll;
  Result<store::Rights> rights = store::ParseRights(text);
  if (rights && *rights != 0) return rights;
  return Error(Errc::kInvalid, fmt::format("the rights must be read, write, admin, or some of the letters {}",
                                           store::FormatRights(kAll)));
}

}  // namespace

void SharingCommands::AddTo(CommandTable* table) {
  table->Add("team.add", {.effect = Effect::kChanges,
                          .arguments = {"address", "convert"},
                          .handler = std::bind_front(&SharingCommands::AddTeam, this)});
  table->Add("team.list", {.effect = Effect::kReads,
                           .arguments = {"domains", "after", "limit"},
                           .handler = std::bind_front(&SharingCommands::ListTeams, this)});
  table->Add(
      "acl.list",
      {.effect = Effect::kReads, .arguments = {"address"}, .handler = std::bind_front(&SharingCommands::List, this)});
  table->Add("acl.grant", {.effect = Effect::kChanges,
                           .arguments = {"address", "user", "folder", "rights"},
                           .handler = std::bind_front(&SharingCommands::Grant, this),
                           .target = TargetFrom({"address", "user", "folder", "rights"})});
  table->Add("acl.revoke", {.effect = Effect::kChanges,
                            .arguments = {"address", "user", "folder"},
                            .handler = std::bind_front(&SharingCommands::Revoke, this),
                            .target = TargetFrom({"address", "user", "folder", "rights"})});
  table->Add("acl.grant_group", {.effect = Effect::kChanges,
                                 .arguments = {"address", "group", "rights"},
                                 .handler = std::bind_front(&SharingCommands::SetGroupRights, this, true)});
  table->Add("acl.revoke_group", {.effect = Effect::kChanges,
                                  .arguments = {"address", "group"},
                                  .handler = std::bind_front(&SharingCommands::SetGroupRights, this, false)});
}

SharingCommands::Answer SharingCommands::AddTeam(Arguments arguments) {
  ASSIGN_OR_CO_RETURN(const std::string text, arguments.Text("address", kSharingTextBytesMax));
  ASSIGN_OR_CO_RETURN(const bool converts, arguments.Flag("convert"));
  const Result<store::Account> account = co_await users_->AddWithoutPassword(text, converts);
  if (!account && account.error().code() == Errc::kExists) {
    co_return Error(Errc::kExists,
                    fmt::format("the account {} exists; --convert makes it a team and removes its password, and "
                                "`posthorn acl grant` adds a member to a team",
                                text));
  }
  CO_RETURN_IF_ERROR(account);
  CO_RETURN_IF_ERROR(co_await gateway::UpdateRecord<store::AccessList>(
      mail_, account->id, {}, [](std::optional<store::AccessList>& list) {
        list = {.is_team = true, .grants = list.value_or(store::AccessList()).grants};
        return Result<>();
      }));
  json::object answer{{"address", JsonText(account->address)}};
  co_return answer;
}

// A page has the teams among `limit` accounts, so it may be empty although more follow.
SharingCommands::Answer SharingCommands::ListTeams(Arguments arguments) {
  store::AccountQuery query;
  ASSIGN_OR_CO_RETURN(query.after, arguments.OptionalText("after", kSharingTextBytesMax));
  ASSIGN_OR_CO_RETURN(query.limit, arguments.Count("limit", kAccountsScannedMax, kAccountsScannedMax));
  ASSIGN_OR_CO_RETURN(query.domains, DomainsIn(arguments));
  ASSIGN_OR_CO_RETURN(const std::vector<store::ListedAccount> page, co_await mail_->SearchAccounts(query));
  json::array teams;
  for (const auto& [account, password_hash] : page) {
    if (account.values_revision == store::kNoRevision) continue;
    ASSIGN_OR_CO_RETURN(const store::AccessList list, co_await gateway::ReadAccessList(mail_, account.id));
    if (!list.is_team) continue;
    json::array members;
    for (const store::Grant& grant : list.GrantsOn(store::kAllMailboxes)) members.push_back(JsonText(grant.user));
    teams.push_back(json::object{{"address", JsonText(account.address)},
                                 {"mails", account.usage.mails},
                                 {"bytes", account.usage.bytes},
                                 {"members", std::move(members)}});
  }
  json::object answer{{"teams", std::move(teams)}};
  if (page.size() == query.limit) answer["next"] = JsonText(page.back().account.address);
  co_return answer;
}

SharingCommands::Answer SharingCommands::List(Arguments arguments) {
  ASSIGN_OR_CO_RETURN(const store::Account owner, co_await users_->FindNamedAccount(arguments));
  ASSIGN_OR_CO_RETURN(const store::AccessList list, co_await gateway::ReadAccessList(mail_, owner.id));
  ASSIGN_OR_CO_RETURN(const std::vector<store::Mailbox> folders, co_await mail_->ListMailboxes(owner.id));
  json::array grants;
  for (const store::Grant& grant : list.grants) {
    json::object row{{"user", JsonText(grant.user)}, {"rights", store::FormatRights(grant.rights)}};
    if (grant.uid_validity != store::kAllMailboxes) {
      const auto folder = std::ranges::find(folders, grant.uid_validity, &store::Mailbox::uid_validity);
      if (folder == folders.end()) continue;
      row["folder"] = JsonText(folder->name);
    }
    grants.push_back(std::move(row));
  }
  json::object answer{{"address", JsonText(owner.address)}, {"team", list.is_team}, {"grants", std::move(grants)}};
  if (const auto row = accounts::FindRow<accounts::GroupRights>(mail_->site_table(), accounts::KeyOf(owner.id))) {
    json::array& groups = answer["groups"].emplace_array();
    for (const auto& [group, rights] : row->groups) {
      groups.push_back(json::object{{"group", JsonText(group)}, {"rights", store::FormatRights(rights)}});
    }
  }
  co_return answer;
}

SharingCommands::Answer SharingCommands::Grant(Arguments arguments) {
  ASSIGN_OR_CO_RETURN(const std::string text, arguments.Text("rights", kSharingTextBytesMax));
  ASSIGN_OR_CO_RETURN(const store::Rights rights, ReadRights(text));
  ASSIGN_OR_CO_RETURN(const Subject subject, co_await FindSubject(arguments));
  CO_RETURN_IF_ERROR(co_await gateway::IntroduceOwner(mail_, subject.owner.address, subject.user));
  CO_RETURN_IF_ERROR(co_await SetRights(&subject, rights));
  CO_RETURN_IF_ERROR(co_await AdjustSubscriptions(&subject));
  ASSIGN_OR_CO_RETURN(const store::AccessList list, co_await gateway::ReadAccessList(mail_, subject.owner.id));
  json::array exceptions;
  for (const store::Mailbox& folder : subject.folders) {
    if (list.RightsOf(subject.user, folder.uid_validity) != rights) exceptions.push_back(JsonText(folder.name));
  }
  json::object answer{{"user", JsonText(subject.user)},
                      {"rights", store::FormatRights(rights)},
                      {"except", std::move(exceptions)},
                      {"shown_as", JsonText(gateway::PrefixOfShared(subject.owner.address, list) + subject.folder)}};
  co_return answer;
}

SharingCommands::Answer SharingCommands::Revoke(Arguments arguments) {
  ASSIGN_OR_CO_RETURN(const Subject subject, co_await FindSubject(arguments));
  ASSIGN_OR_CO_RETURN(const store::AccessList list, co_await gateway::ReadAccessList(mail_, subject.owner.id));
  // Else a mistyped address would look like a success, and the rights would stay.
  if (std::ranges::find(list.grants, subject.user, &store::Grant::user) == list.grants.end()) {
    co_return Error(Errc::kNotFound, fmt::format("{0} has no rights on {1}; `posthorn acl list {1}` shows who has",
                                                 subject.user, subject.owner.address));
  }
  CO_RETURN_IF_ERROR(co_await (subject.folder.empty() ? gateway::RevokeRights(mail_, subject.owner.id, subject.user)
                                                      : SetRights(&subject, 0)));
  const Result<> adjusted = co_await AdjustSubscriptions(&subject);
  if (!adjusted && adjusted.error().code() != Errc::kNotFound) co_return Error(adjusted.error());
  json::object answer{{"user", JsonText(subject.user)}};
  co_return answer;
}

SharingCommands::Answer SharingCommands::SetGroupRights(bool grants, Arguments arguments) {
  using accounts::GroupRights;
  ASSIGN_OR_CO_RETURN(const store::Account owner, co_await users_->FindNamedAccount(arguments));
  ASSIGN_OR_CO_RETURN(std::string text, arguments.Text("group", kSharingTextBytesMax));
  ASSIGN_OR_CO_RETURN(const std::string group, co_await users_->NameOf(std::move(text)));
  json::object answer{{"group", JsonText(group)}};
  store::Rights rights = 0;
  if (grants) {
    ASSIGN_OR_CO_RETURN(text, arguments.Text("rights", kSharingTextBytesMax));
    ASSIGN_OR_CO_RETURN(rights, ReadRights(text));
    ASSIGN_OR_CO_RETURN(const std::set<std::string> members, co_await accounts::MembersOf(site_, group));
    answer["rights"] = store::FormatRights(rights);
    answer["members"] = members.size();
  }
  CO_RETURN_IF_ERROR(co_await accounts::UpdateRow<GroupRights>(
      site_, accounts::KeyOf(owner.id), [&](std::optional<GroupRights>& row) -> Result<> {
        if (!row) row = GroupRights{.owner = owner.id};
        const bool had_rights =
            std::erase_if(row->groups, [&group](const auto& one) { return one.first == group; }) > 0;
        if (!grants && !had_rights)
          return Error(Errc::kNotFound, fmt::format("the group {} has no rights on {}", group, owner.address));
        if (grants) row->groups.emplace_back(group, rights);
        if (row->groups.size() <= GroupRights::kGroupsMax) return {};
        return Error(Errc::kLimit,
                     fmt::format("at most {} groups can have rights on an account", GroupRights::kGroupsMax));
      }));
  CO_RETURN_IF_ERROR(co_await accounts::SyncGroupRights(site_));
  co_return answer;
}

async::Task<Result<SharingCommands::Subject>> SharingCommands::FindSubject(Arguments arguments) {
  ASSIGN_OR_CO_RETURN(std::string user, arguments.Text("user", kSharingTextBytesMax));
  ASSIGN_OR_CO_RETURN(const std::string folder, arguments.OptionalText("folder", kSharingTextBytesMax));
  Subject subject;
  ASSIGN_OR_CO_RETURN(subject.owner, co_await users_->FindNamedAccount(arguments));
  ASSIGN_OR_CO_RETURN(subject.user, co_await users_->NameOf(std::move(user)));
  if (!folder.empty()) {
    ASSIGN_OR_CO_RETURN(subject.folder, store::CanonicalMailboxName(folder, kSharingTextBytesMax));
  }
  ASSIGN_OR_CO_RETURN(subject.folders, co_await mail_->ListMailboxes(subject.owner.id));
  std::erase_if(subject.folders, [&top = subject.folder](const store::Mailbox& one) {
    return !one.exists || !(top.empty() || one.name == top || store::IsBelow(one.name, top));
  });
  if (subject.folders.empty()) {
    co_return Error(Errc::kNotFound, fmt::format("{} has no folder {}", subject.owner.address, folder));
  }
  co_return subject;
}

async::Task<Result<>> SharingCommands::SetRights(const Subject* subject, store::Rights rights) {
  return gateway::UpdateRecord<store::AccessList>(
      mail_, subject->owner.id, {}, [subject, rights](std::optional<store::AccessList>& list) -> Result<> {
        if (!list) list.emplace();
        if (subject->folder.empty()) return list->Set({subject->user, store::kAllMailboxes, rights});
        for (const store::Mailbox& folder : subject->folders) {
          RETURN_IF_ERROR(list->Set({subject->user, folder.uid_validity, rights}));
        }
        return {};
      });
}

async::Task<Result<>> SharingCommands::AdjustSubscriptions(const Subject* subject) {
  return gateway::AdjustSubscriptions(mail_, subject->owner, subject->user, subject->folders);
}

}  // namespace admin
