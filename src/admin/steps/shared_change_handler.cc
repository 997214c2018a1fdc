// What securing does about the changes that a thief may have made outside the account: in lists, teams and other
// accounts. docs/design/access.md, "Guided steps"
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "accounts/aliases.h"
#include "accounts/audit_log.h"
#include "accounts/domain/rename.h"
#include "accounts/rights/group_rights.h"
#include "accounts/tenure.h"
#include "admin/accounts/audited_change.h"
#include "admin/accounts/forward_search.h"
#include "admin/control/json_values.h"
#include "admin/steps/guided_step.h"
#include "collections/view.h"
#include "gateway/sharing.h"

namespace admin {
namespace {

using async::Task;
using base::Result;

// What the account has lately done to one list, team or other account.
struct SharedChanges {
  std::vector<std::string> described{};  // The newest first.
  std::set<std::string> added_as_owner{};
  bool may_have_added_more = false;  // A request was too long for the audit log.
};
using ChangesBySubject = std::map<std::string, SharedChanges>;

// An address may have been another account's at the time of the entry, and the account may have been renamed since.
bool WasAddressOfAccount(const GuidedStep& step, const std::string& address, base::WallTime time) {
  const auto ended = accounts::FindEndedTenure(step.site()->mail->site_table(), *step.site()->clock, address, time);
  return ended ? ended->account == step.account().id : address == step.account().address;
}

void NoteSharedChange(const GuidedStep& step, const accounts::AuditEntry& entry, ChangesBySubject* all) {
  const std::string actor = entry.actor.substr(entry.actor.rfind(' ') + 1);
  if (!entry.error.empty() || !IsUserOf({.actor = entry.actor}, actor) ||
      !WasAddressOfAccount(step, actor, entry.time) || !step.HasOperation(entry.action))
    return;
  const AuditedChange change = AuditedChange::Of(entry);
  const Result<std::string> subject = CanonicalAddress(change.subject);
  if (!subject || WasAddressOfAccount(step, *subject, entry.time)) return;
  const store::SiteTable& table = step.site()->mail->site_table();
  SharedChanges& changes = (*all)[accounts::CurrentAddress(table, accounts::AddressAfterDomainRename(table, *subject))];
  const std::string members = change.Describe();
  std::string text = members.empty() ? entry.action : fmt::format("{} ({})", entry.action, members);
  if (std::ranges::count(changes.described, text) == 0) changes.described.push_back(std::move(text));
  if (entry.action != "list.manage") return;
  changes.may_have_added_more = changes.may_have_added_more || change.is_cut_off;
  for (const std::string& member : change.added) changes.added_as_owner.insert(CanonicalAddress(member).value_or(""));
}

Task<Result<ChangesBySubject>> ReadSharedChanges(const AccountParts* parts, const GuidedStep* step) {
  constexpr std::uint32_t kEntriesPerRead = 1000;
  const base::WallTime since = parts->site->clock->WallNow() - step->choices().suspect_days;
  ChangesBySubject all;
  for (std::string after;;) {
    ASSIGN_OR_CO_RETURN(const auto page, co_await parts->audit->List(after, kEntriesPerRead));
    if (page.empty()) co_return all;
    for (const auto& [key, entry] : page) {
      if (entry.time < since) co_return all;
      NoteSharedChange(*step, entry, &all);
    }
    after = page.back().first;
  }
}

// An account with a role may have changed thousands.
void NameSharedChanges(const ChangesBySubject& all, GuidedStep* step) {
  constexpr std::size_t kSubjectsNamedMax = 20;
  std::size_t count = 0;
  for (const auto& [subject, changes] : all) {
    if (!step->MayWarnOf(subject) || ++count > kSubjectsNamedMax) continue;
    step->Warn(fmt::format("it has lately changed {}; have its user check this: {}", subject,
                           accounts::NameSome(changes.described)));
  }
  if (count > kSubjectsNamedMax)
    step->Warn(fmt::format("it has lately changed {} more; the audit log names them", count - kSubjectsNamedMax));
}

// Returns the outside members of a list that the account has added, or may have.
Task<Result<std::vector<std::string>>> FindSuspectMembers(const accounts::Site* site, std::string address,
                                                          const SharedChanges* changes) {
  std::vector<std::string> suspects;
  ASSIGN_OR_CO_RETURN(const auto list,
                      co_await accounts::ReadRow<accounts::MailingList>(site->mail, accounts::AliasKey(address)));
  if (!list) co_return suspects;
  for (const std::string& member : list->targets) {
    if (member.starts_with('@') || (!changes->may_have_added_more && !changes->added_as_owner.contains(member)))
      continue;
    ASSIGN_OR_CO_RETURN(const bool is_outside, co_await LeadsOutside(site, member));
    if (is_outside) suspects.push_back(member);
  }
  co_return suspects;
}

// An outside member gets the posts without any login here. A colleague is only named, since most additions are the
// user's.
Task<Result<>> RemoveOutsideMembers(const ChangesBySubject* all, GuidedStep* step) {
  GuidedStep::Action removed{"list_members"};
  std::vector<GuidedStep::Call> calls;
  for (const auto& [address, changes] : *all) {
    if (changes.added_as_owner.empty() && !changes.may_have_added_more) continue;
    ASSIGN_OR_CO_RETURN(const auto suspects, co_await FindSuspectMembers(step->site(), address, &changes));
    std::vector<std::string> kept;
    for (const std::string& member : suspects) {
      if (step->choices().keeps_sharing || !changes.added_as_owner.contains(member)) {
        kept.push_back(member);
        continue;
      }
      if (step->MayName(address)) removed.items.push_back(fmt::format("{} ({})", member, address));
      calls.push_back({"list.remove", {{"address", address}, {"members", JsonTexts({member})}}});
    }
    if (!kept.empty() && step->MayWarnOf(address))
      step->Warn(fmt::format("check these outside members of {}: {}", address, fmt::join(kept, ", ")));
  }
  co_await step->TakeAway(std::move(removed), std::move(calls));
  co_return Result<>();
}

bool LetsUserShare(const store::Grant& grant, const std::string& user) {
  if (grant.user != user && grant.user != accounts::DomainGranteeOf(user) && grant.user != store::kAnyone) return false;
  return store::HasAll(grant.rights, store::right::kAdminister) ||
         collections::LevelOf(grant) >= collections::Level::kAdminister;
}

// A grant that a mail or calendar client has made has no audit entry and no date, so all that could be one are named.
Task<Result<>> NameGrantsItCouldMake(GuidedStep* step) {
  gateway::Client* const mail = step->site()->mail;
  const std::string& user = step->account().address;
  ASSIGN_OR_CO_RETURN(const auto owners, co_await gateway::ListSharingAccounts(mail, step->account().id));
  for (const store::Account& owner : owners) {
    ASSIGN_OR_CO_RETURN(const store::AccessList list, co_await gateway::ReadAccessList(mail, owner.id));
    std::set<std::string> others;
    bool may_share = false;
    for (const store::Grant& grant : list.grants) {
      may_share = may_share || LetsUserShare(grant, user);
      if (grant.user != user && grant.rights != 0) others.insert(grant.user);
    }
    if (!may_share || others.empty() || !step->MayWarnOf(owner.address)) continue;
    step->Warn(
        fmt::format("it can share the folders or calendars of {}; check that these are meant to have rights there: {}",
                    owner.address, fmt::join(others, ", ")));
  }
  co_return Result<>();
}

Task<Result<>> ReviewSharedChanges(const AccountParts* parts, GuidedStep* step) {
  ASSIGN_OR_CO_RETURN(const ChangesBySubject all, co_await ReadSharedChanges(parts, step));
  NameSharedChanges(all, step);
  CO_RETURN_IF_ERROR(co_await RemoveOutsideMembers(&all, step));
  co_return co_await NameGrantsItCouldMake(step);
}

}  // namespace

void AddSharedChangeHandler(const AccountParts* parts) {
  OnStep(parts->site, "shared changes", {accounts::Event::kSecuring}, "list_members",
         std::bind_front(ReviewSharedChanges, parts));
}

}  // namespace admin
