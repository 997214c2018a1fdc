// Team mailboxes, and the rights on any account's folders. docs/guide/shared-mailboxes.md
#include <algorithm>
#include <map>
#include <utility>
#include <vector>

#include <boost/json/array.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "accounts/rights/group_rights.h"
#include "accounts/rights/team_member.h"
#include "admin/commands.h"
#include "admin/control/json_values.h"
#include "admin/operations/mail.h"
#include "admin/steps/guided_step.h"
#include "gateway/account_records.h"
#include "gateway/sharing.h"
#include "mail/address/address_domain.h"
#include "store/names.h"
#include "store/sharing/access_list.h"

namespace admin {

namespace json = boost::json;
using base::Errc;
using base::Error;
using base::Result;

namespace {

constexpr std::string_view kAdviceOnAnyone = "revoke those, or name a folder to shut only this user out of it";

// Whose rights on what a command is about.
struct Subject {
  store::Account owner;
  std::string user;
  std::string folder;                   // Empty: all folders, also future ones.
  std::vector<store::Mailbox> folders;  // That one and those below it, or all.

  bool is_anyone() const { return user == store::kAnyone; }
};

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

async::Task<Result<Subject>> FindSubject(const NodeParts* parts, op::OfGrant request) {
  Subject subject;
  ASSIGN_OR_CO_RETURN(subject.owner, co_await parts->users->FindNamedAccount(request.address));
  subject.user = request.user.text();
  if (!subject.is_anyone()) {
    ASSIGN_OR_CO_RETURN(subject.user, co_await parts->users->NameOf(request.user));
  }
  if (!request.folder.empty()) {
    ASSIGN_OR_CO_RETURN(subject.folder, store::CanonicalMailboxName(request.folder, kArgumentBytesMax));
  }
  ASSIGN_OR_CO_RETURN(subject.folders, co_await parts->mail->ListMailboxes(subject.owner.id));
  std::erase_if(subject.folders, [&top = subject.folder](const store::Mailbox& one) {
    return !one.exists || !(top.empty() || one.name == top || store::IsBelow(one.name, top));
  });
  if (subject.folders.empty()) {
    co_return Error(Errc::kNotFound, fmt::format("{} has no folder {}", subject.owner.address, request.folder));
  }
  co_return subject;
}

Result<> SetRightsIn(const Subject& subject, store::Rights rights, store::AccessList* list) {
  if (subject.folder.empty() && rights == 0) list->Revoke(subject.user);
  if (subject.folder.empty()) return list->Set({subject.user, store::kAllMailboxes, rights});
  for (const store::Mailbox& folder : subject.folders)
    RETURN_IF_ERROR(list->Set({subject.user, folder.uid_validity, rights}));
  return {};
}

// No rights on all folders: the user's grants are removed.
async::Task<Result<>> SetRights(const NodeParts* parts, const Subject* subject, store::Rights rights) {
  async::Task<Result<>> change = gateway::UpdateRecord<store::AccessList>(
      parts->mail, subject->owner.id, {}, [subject, rights](std::optional<store::AccessList>& list) {
        if (!list) list.emplace();
        return SetRightsIn(*subject, rights, &*list);
      });
  if (!subject->is_anyone()) return change;
  return gateway::ChangeRightsOfAnyone(parts->mail, subject->owner, rights != 0, std::move(change));
}

// A grant to anyone does nothing in the accounts of the users.
async::Task<Result<>> IntroduceOwner(const NodeParts* parts, const Subject* subject) {
  if (subject->is_anyone()) co_return Result<>();
  co_return co_await gateway::IntroduceOwner(parts->mail, subject->owner.address, subject->user);
}
async::Task<Result<>> AdjustSubscriptions(const NodeParts* parts, const Subject* subject) {
  if (subject->is_anyone()) co_return Result<>();
  co_return co_await gateway::AdjustSubscriptions(parts->mail, subject->owner, subject->user, subject->folders);
}

bool IsCoveredByAnyone(const store::AccessList& list, const Subject& subject) {
  const auto is_open = [&list](const store::Mailbox& folder) {
    return list.RightsOf(store::kAnyone, folder.uid_validity) != 0;
  };
  return !subject.is_anyone() && mail::DomainOf(subject.user) == mail::DomainOf(subject.owner.address) &&
         std::ranges::any_of(subject.folders, is_open);
}

// The groups that have rights on an account, by the users who are in them.
struct GroupMembers {
  accounts::GroupRights row;
  std::map<std::string, std::vector<std::string>> groups_of{};

  // Empty: the user's rights on all folders were granted in person.
  std::vector<std::string> SourcesOfGrant(const store::AccessList& list, const std::string& user) const {
    const auto is_own = [&user](const store::Grant& grant) {
      return grant.user == user && grant.uid_validity == store::kAllMailboxes;
    };
    const std::string grantee = std::ranges::any_of(list.grants, is_own) ? user : accounts::DomainGranteeOf(user);
    const bool is_from_groups = std::ranges::count(row.members, grantee) > 0 && groups_of.contains(grantee);
    return is_from_groups ? groups_of.at(grantee) : std::vector<std::string>();
  }
};

async::Task<GroupMembers> FindGroupMembers(const NodeParts* parts, store::AccountId owner) {
  GroupMembers members{accounts::FindRow<accounts::GroupRights>(parts->mail->site_table(), accounts::KeyOf(owner))
                           .value_or(accounts::GroupRights())};
  if (auto groups_of = co_await accounts::GroupsByMember(parts->site, members.row)) {
    members.groups_of = *std::move(groups_of);
    co_return members;
  }
  // While a directory is down, any of the groups may be the source.
  for (const std::string& user : members.row.members) {
    for (const auto& [group, rights] : members.row.groups) members.groups_of[user].push_back(group);
  }
  co_return members;
}

// The next synchronisation of the groups would undo the change.
Result<> CheckIsNotFromGroup(const GroupMembers& members, const store::AccessList& list, const Subject& subject) {
  const std::vector<std::string> groups = members.SourcesOfGrant(list, subject.user);
  if (groups.empty() || !subject.folder.empty()) return {};
  return Error(
      Errc::kInvalid,
      fmt::format("{} has these rights as a member of {}; remove the user there, or change the rights of that group",
                  subject.user, fmt::join(groups, " and ")));
}

async::Task<Result<>> MarkAsTeam(const NodeParts* parts, store::AccountId account) {
  return gateway::UpdateRecord<store::AccessList>(parts->mail, account, {}, [](std::optional<store::AccessList>& list) {
    list = {.is_team = true, .grants = list.value_or(store::AccessList()).grants};
    return Result<>();
  });
}

// The mark comes last, so that a conversion which has failed can be repeated, and a finished one spares the team's
// rules.
Answer ConvertToTeam(const NodeParts* parts, const CommandTable* table, store::Account account, op::TeamAdd request) {
  ASSIGN_OR_CO_RETURN(const store::AccessList list, co_await gateway::ReadAccessList(parts->mail, account.id));
  GuidedStep step(parts->site, table, account, request.caller(), request.dry_run);
  CO_RETURN_IF_ERROR(co_await step.ReadBefore());
  if (!request.dry_run)
    CO_RETURN_IF_ERROR(co_await parts->users->AddWithoutPassword(request.address, true, request.caller().actor));
  if (!list.is_team) {
    step.Report({"convert"});
    CO_RETURN_IF_ERROR(co_await step.RunHandlers(accounts::Event::kConversion, {}));
  }
  json::object report = step.Finish();
  report.erase("failed");
  for (const json::value& action : ListIn(report, "actions")) {
    if (const std::string error = StringIn(action.as_object(), "error"); !error.empty()) {
      co_return Error(Errc::kBusy, fmt::format("{} is no team yet ({}: {}); run the command again", account.address,
                                               StringIn(action.as_object(), "action"), error));
    }
  }
  if (!request.dry_run) CO_RETURN_IF_ERROR(co_await MarkAsTeam(parts, account.id));
  co_return report;
}

Answer AddTeam(const NodeParts* parts, const CommandTable* table, op::TeamAdd request) {
  if (request.dry_run && !request.convert) co_return Error(Errc::kInvalid, "only a conversion has a preview");
  if (request.convert) {
    Result<store::Account> existing = co_await parts->users->FindNamedAccount(request.address);
    if (existing) co_return co_await ConvertToTeam(parts, table, *std::move(existing), request);
    if (request.dry_run || !accounts::IsNotFound(existing)) co_return std::move(existing).error();
  }
  const Result<store::Account> account = co_await parts->users->AddWithoutPassword(request.address, false);
  if (!account && account.error().code() == Errc::kExists) {
    co_return Error(Errc::kExists,
                    fmt::format("the account {} exists; --convert makes it a team and removes its password, and "
                                "`posthorn acl grant` adds a member to a team",
                                request.address.text()));
  }
  CO_RETURN_IF_ERROR(account);
  CO_RETURN_IF_ERROR(co_await MarkAsTeam(parts, account->id));
  json::object answer{{"address", JsonText(account->address)}};
  co_return answer;
}

// A page has the teams among `limit` accounts, so it may be empty although more follow.
Answer ListTeams(const NodeParts* parts, op::TeamList request) {
  const store::AccountQuery query{.after = request.after, .limit = request.limit, .domains = request.domains};
  ASSIGN_OR_CO_RETURN(const std::vector<store::ListedAccount> page, co_await parts->mail->SearchAccounts(query));
  json::array teams;
  for (const auto& [account, password_hash] : page) {
    if (account.values_revision == store::kNoRevision) continue;
    ASSIGN_OR_CO_RETURN(const store::AccessList list, co_await gateway::ReadAccessList(parts->mail, account.id));
    if (!list.is_team) continue;
    json::array members;
    for (const store::Grant& grant : list.GrantsOn(store::kAllMailboxes)) {
      if (grant.user != store::kAnyone) members.push_back(JsonText(grant.user));
    }
    teams.push_back(json::object{{"address", JsonText(account.address)},
                                 {"mails", account.usage.mails},
                                 {"bytes", account.usage.bytes},
                                 {"members", std::move(members)}});
  }
  json::object answer{{"teams", std::move(teams)}};
  if (page.size() == query.limit) answer["next"] = JsonText(page.back().account.address);
  co_return answer;
}

Answer ListMemberships(const NodeParts* parts, op::TeamMemberships request) {
  ASSIGN_OR_CO_RETURN(const store::Account user, co_await parts->users->FindNamedAccount(request.address));
  ASSIGN_OR_CO_RETURN(const auto owners, co_await gateway::ListSharingAccounts(parts->mail, user.id));
  json::array teams;
  for (const store::Account& owner : owners) {
    ASSIGN_OR_CO_RETURN(const store::AccessList list, co_await gateway::ReadAccessList(parts->mail, owner.id));
    if (!list.is_team || list.RightsOf(user.address, store::kAllMailboxes) == 0) continue;
    const auto member = accounts::TeamMember::Of(list, user.address);
    teams.push_back(
        json::object{{"team", JsonText(owner.address)}, {"may_search", member.reads_all}, {"may_send", member.sends}});
  }
  co_return json::object{{"teams", std::move(teams)}};
}

Answer ListGrants(const NodeParts* parts, op::AclList request) {
  ASSIGN_OR_CO_RETURN(const store::Account owner, co_await parts->users->FindNamedAccount(request.address));
  ASSIGN_OR_CO_RETURN(const store::AccessList list, co_await gateway::ReadAccessList(parts->mail, owner.id));
  ASSIGN_OR_CO_RETURN(const std::vector<store::Mailbox> folders, co_await parts->mail->ListMailboxes(owner.id));
  const GroupMembers members = co_await FindGroupMembers(parts, owner.id);
  json::array grants;
  for (const store::Grant& grant : list.grants) {
    json::object row{{"user", JsonText(grant.user)}, {"rights", store::FormatRights(grant.rights)}};
    if (grant.uid_validity != store::kAllMailboxes) {
      const auto folder = std::ranges::find(folders, grant.uid_validity, &store::Mailbox::uid_validity);
      if (folder == folders.end()) continue;
      row["folder"] = JsonText(folder->name);
      const auto differs = [&](const store::Mailbox& other) {
        return other.exists && store::IsBelow(other.name, folder->name) &&
               list.RightsOf(grant.user, other.uid_validity) != grant.rights;
      };
      // Otherwise a client that sends this row back would give these rights on those folders too.
      if (std::ranges::any_of(folders, differs)) row["folder_only"] = true;
    } else if (const auto groups = members.SourcesOfGrant(list, grant.user); !groups.empty()) {
      row["groups"] = JsonTexts(groups);
    }
    grants.push_back(std::move(row));
  }
  json::object answer{{"address", JsonText(owner.address)}, {"team", list.is_team}, {"grants", std::move(grants)}};
  if (const auto row = accounts::FindRow<accounts::GroupRights>(parts->mail->site_table(), accounts::KeyOf(owner.id))) {
    json::array& groups = answer["groups"].emplace_array();
    for (const auto& [group, rights] : row->groups) {
      groups.push_back(json::object{{"group", JsonText(group)}, {"rights", store::FormatRights(rights)}});
    }
  }
  co_return answer;
}

Answer GrantRights(const NodeParts* parts, op::AclGrant request) {
  // acl.list shows a folder that is excepted from a grant on all folders as a row without rights.
  const bool is_exception = request.rights.empty() && !request.folder.empty();
  ASSIGN_OR_CO_RETURN(const store::Rights rights, is_exception ? Result<store::Rights>(0) : ReadRights(request.rights));
  ASSIGN_OR_CO_RETURN(Subject subject, co_await FindSubject(parts, request));
  if (request.folder_only && !subject.folder.empty())
    std::erase_if(subject.folders, [&subject](const store::Mailbox& one) { return one.name != subject.folder; });
  ASSIGN_OR_CO_RETURN(const store::AccessList before, co_await gateway::ReadAccessList(parts->mail, subject.owner.id));
  if (before.RightsOf(subject.user, store::kAllMailboxes) != rights)
    CO_RETURN_IF_ERROR(CheckIsNotFromGroup(co_await FindGroupMembers(parts, subject.owner.id), before, subject));
  CO_RETURN_IF_ERROR(co_await IntroduceOwner(parts, &subject));
  CO_RETURN_IF_ERROR(co_await SetRights(parts, &subject, rights));
  CO_RETURN_IF_ERROR(co_await AdjustSubscriptions(parts, &subject));
  ASSIGN_OR_CO_RETURN(const store::AccessList list, co_await gateway::ReadAccessList(parts->mail, subject.owner.id));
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

Answer RevokeRights(const NodeParts* parts, op::AclRevoke request) {
  ASSIGN_OR_CO_RETURN(const Subject subject, co_await FindSubject(parts, request));
  ASSIGN_OR_CO_RETURN(const store::AccessList list, co_await gateway::ReadAccessList(parts->mail, subject.owner.id));
  const bool is_covered = IsCoveredByAnyone(list, subject);
  const bool makes_exception = is_covered && !subject.folder.empty();
  // Else a mistyped address would look like a success, and the rights would stay.
  if (std::ranges::count(list.grants, subject.user, &store::Grant::user) == 0 &&
      list.RightsOf(subject.user, store::kAllMailboxes) == 0 && !makes_exception) {
    if (is_covered)
      co_return Error(Errc::kInvalid,
                      fmt::format("{} has only the rights of anyone; {}", subject.user, kAdviceOnAnyone));
    co_return Error(Errc::kNotFound, fmt::format("{0} has no rights on {1}; `posthorn acl list {1}` shows who has",
                                                 subject.user, subject.owner.address));
  }
  const GroupMembers members = co_await FindGroupMembers(parts, subject.owner.id);
  CO_RETURN_IF_ERROR(CheckIsNotFromGroup(members, list, subject));
  // The introduction is how an exception follows a rename of the user.
  if (makes_exception) CO_RETURN_IF_ERROR(co_await IntroduceOwner(parts, &subject));
  CO_RETURN_IF_ERROR(co_await SetRights(parts, &subject, 0));
  if (!subject.folder.empty()) {
    // A subfolder that was created since the first listing had no exception to inherit.
    ASSIGN_OR_CO_RETURN(const Subject later, co_await FindSubject(parts, request));
    CO_RETURN_IF_ERROR(co_await SetRights(parts, &later, 0));
  }
  const Result<> adjusted = co_await AdjustSubscriptions(parts, &subject);
  if (!adjusted && adjusted.error().code() != Errc::kNotFound) co_return Error(adjusted.error());
  json::object answer{{"user", JsonText(subject.user)}};
  if (is_covered && !makes_exception) {
    answer["warnings"] = JsonTexts({fmt::format("the personal rights of {} are revoked, but those of anyone remain; {}",
                                                subject.user, kAdviceOnAnyone)});
  }
  auto groups = members.groups_of.find(subject.user);
  if (groups == members.groups_of.end()) groups = members.groups_of.find(accounts::DomainGranteeOf(subject.user));
  if (!subject.folder.empty() || groups == members.groups_of.end()) co_return answer;
  base::Ignore(co_await accounts::SyncGroupRights(parts->site));  // The coordinator tries again.
  answer["warnings"] =
      JsonTexts({fmt::format("the personal rights of {} are revoked, but those as a member of {} remain", subject.user,
                             fmt::join(groups->second, " and "))});
  co_return answer;
}

// Without `rights_text` it takes the rights away.
Answer SetGroupRights(const NodeParts* parts, op::OfGroupGrant request, std::optional<std::string> rights_text) {
  using accounts::GroupRights;
  ASSIGN_OR_CO_RETURN(const store::Account owner, co_await parts->users->FindNamedAccount(request.address));
  const bool grants = rights_text.has_value();
  ASSIGN_OR_CO_RETURN(const std::string group, co_await parts->users->NameOf(request.group));
  json::object answer{{"group", JsonText(group)}};
  store::Rights rights = 0;
  std::vector<std::string> warnings;
  if (grants) {
    ASSIGN_OR_CO_RETURN(rights, ReadRights(*rights_text));
    ASSIGN_OR_CO_RETURN(const accounts::GroupMembership members, co_await accounts::MembersOf(parts->site, group));
    CO_RETURN_IF_ERROR(members.CheckSize(group));
    for (const std::string& list : members.foreign_lists)
      warnings.push_back(list + " is in another domain, so its members get no rights; grant them to that list too");
    answer["rights"] = store::FormatRights(rights);
    answer["members"] = members.size();
  }
  CO_RETURN_IF_ERROR(co_await accounts::UpdateRow<GroupRights>(
      parts->site, accounts::KeyOf(owner.id), [&](std::optional<GroupRights>& row) -> Result<> {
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
  ASSIGN_OR_CO_RETURN(const accounts::OverfullGroups overfull, co_await accounts::SyncGroupRights(parts->site));
  if (overfull.contains(owner.address)) warnings.push_back("members are left out: " + overfull.at(owner.address));
  if (!warnings.empty()) answer["warnings"] = JsonTexts(warnings);
  co_return answer;
}

Answer GrantGroupRights(const NodeParts* parts, const op::AclGrantGroup& request) {
  return SetGroupRights(parts, request, request.rights);
}

Answer RevokeGroupRights(const NodeParts* parts, const op::AclRevokeGroup& request) {
  return SetGroupRights(parts, request, std::nullopt);
}

}  // namespace

void AddSharingCommands(const NodeParts* parts, CommandTable* table) {
  table->Add<op::TeamAdd>(AddTeam, parts, table);
  table->Add<op::TeamList>(ListTeams, parts);
  table->Add<op::TeamMemberships>(ListMemberships, parts);
  table->Add<op::AclList>(ListGrants, parts);
  table->Add<op::AclGrant>(GrantRights, parts);
  table->Add<op::AclRevoke>(RevokeRights, parts);
  table->Add<op::AclGrantGroup>(GrantGroupRights, parts);
  table->Add<op::AclRevokeGroup>(RevokeGroupRights, parts);
}

}  // namespace admin
