#include "mailboxes/folder_references.h"

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string_view>
#include <utility>

#include "base/log.h"
#include "gateway/sharing.h"
#include "store/names.h"

namespace mailboxes {
namespace {

using async::Task;
using base::Errc;
using base::Result;
using gateway::AccountAccess;

// The store has checked the length of each name that gets here.
constexpr std::uint32_t kAnyNameBytes = UINT32_MAX;

bool IsAtOrBelow(std::string_view name, std::string_view root) {
  return name == root || store::IsBelow(name, root);
}

void LogIfNotFollowed(const Result<>& followed, std::string_view user) {
  if (!followed)
    base::LogWarning("folder_change_not_followed", {{"user", user}, {"reason", followed.error().message()}});
}

// An account whose folder has changed, and the users who have rights in it.
struct FolderOwner {
  store::Account account;
  store::AccessList list;
  std::vector<store::Account> users{};

  std::string shared_prefix() const { return gateway::PrefixOfShared(account.address, list); }
};

// Of the users who have rights only as store::kAnyone, just the acting one is found.
Task<Result<FolderOwner>> ReadFolderOwner(const AccountAccess* access, store::AccessList list) {
  ASSIGN_OR_CO_RETURN(store::Account account, co_await access->client()->FindAccount(access->id()));
  std::set<std::string> addresses{access->user()};
  for (const store::Grant& grant : list.grants) {
    if (!grant.IsOnCollection()) addresses.insert(grant.user);
  }
  FolderOwner owner{.account = std::move(account), .list = std::move(list)};
  for (const std::string& address : addresses) {
    if (!address.contains('@') || address.starts_with('@')) continue;
    Result<store::Account> user = co_await access->client()->FindAccount(address);
    if (!user && user.error().code() != Errc::kNotFound) co_return std::move(user).error();
    if (user) owner.users.push_back(*std::move(user));
  }
  co_return owner;
}

// Only members are subscribed: an undelete may yet take back the right that somebody else has inherited from a parent.
Task<Result<>> SubscribeMembers(const AccountAccess* access, std::string name) {
  gateway::Client* const client = access->client();
  ASSIGN_OR_CO_RETURN(store::AccessList list, co_await gateway::ReadAccessList(client, access->id()));
  if (!list.is_team) co_return Result<>();
  ASSIGN_OR_CO_RETURN(const FolderOwner team, co_await ReadFolderOwner(access, std::move(list)));
  ASSIGN_OR_CO_RETURN(const store::Mailbox folder, co_await client->FindMailbox(access->id(), std::move(name)));
  for (const store::Account& user : team.users) {
    if (store::HasAll(team.list.RightsOf(user.address, store::kAllMailboxes), store::right::kLookup) &&
        store::HasAll(team.list.RightsOf(user.address, folder.uid_validity), store::right::kLookup))
      LogIfNotFollowed(co_await client->Subscribe(user.id, team.shared_prefix() + folder.name, true), user.address);
  }
  co_return Result<>();
}

// Subscriptions count towards a member's limit of folders, so they must not pile up.
Task<Result<>> UnsubscribeMembers(const AccountAccess* access, std::string name) {
  gateway::Client* const client = access->client();
  ASSIGN_OR_CO_RETURN(store::AccessList list, co_await gateway::ReadAccessList(client, access->id()));
  if (!list.is_team) co_return Result<>();
  ASSIGN_OR_CO_RETURN(const FolderOwner team, co_await ReadFolderOwner(access, std::move(list)));
  ASSIGN_OR_CO_RETURN(name, store::CanonicalMailboxName(name, kAnyNameBytes));
  for (const store::Account& user : team.users)
    LogIfNotFollowed(co_await client->Subscribe(user.id, team.shared_prefix() + name, false), user.address);
  co_return Result<>();
}

// A rename as the owner or one other user sees it.
struct SeenRename {
  AccountAccess access;  // As that user.
  std::string prefix;    // Of the owner's folders, in the user's names.
  std::string from;
  std::string to;

  // Takes a name at or below the old one. Returns nothing if the user must not learn the new name.
  Task<Result<std::optional<std::string>>> FindNewName(std::string old_name) const {
    const std::string name = to + old_name.substr(prefix.size() + from.size());
    if (access.is_owner()) co_return name;
    const Result<store::SharedMailbox> found = co_await access.Find(name, store::MailboxDetail::kName);
    if (!found && found.error().code() != Errc::kNotFound) co_return base::Error(found.error());
    if (!found || !store::HasAll(found->rights, store::right::kLookup)) co_return std::nullopt;
    co_return prefix + name;
  }
};

Task<Result<>> MoveRules(const SeenRename* rename, const RuleEditor* edit_rules, store::Account user) {
  ASSIGN_OR_CO_RETURN(const auto rules, co_await ListRulesInto(edit_rules, user, rename->prefix + rename->from));
  std::map<std::string, std::string> new_names;
  for (const FilingRule& rule : rules) {
    ASSIGN_OR_CO_RETURN(const auto name, co_await rename->FindNewName(rule.folder));
    if (name) new_names.emplace(rule.folder, *name);
  }
  if (new_names.empty()) co_return Result<>();
  co_return co_await (*edit_rules)(std::move(user), [&new_names](std::vector<FilingRule>* current) {
    for (FilingRule& rule : *current) {
      if (new_names.contains(rule.folder)) rule.folder = new_names.at(rule.folder);
    }
  });
}

Task<Result<>> MoveSubscriptions(const SeenRename* rename, store::AccountId user) {
  gateway::Client* const client = rename->access.client();
  ASSIGN_OR_CO_RETURN(const std::vector<store::Mailbox> names, co_await client->ListMailboxes(user));
  for (const store::Mailbox& old : names) {
    if (!old.subscribed || old.exists || !IsAtOrBelow(old.name, rename->prefix + rename->from)) continue;
    ASSIGN_OR_CO_RETURN(const auto name, co_await rename->FindNewName(old.name));
    if (name) CO_RETURN_IF_ERROR(co_await client->Subscribe(user, *name, true));
    CO_RETURN_IF_ERROR(co_await client->Subscribe(user, old.name, false));
  }
  co_return Result<>();
}

Task<Result<bool>> IsMoveIntoTrash(const SeenRename* rename) {
  for (const std::string_view parent : store::ParentNames(rename->to)) {
    if (store::IsBelow(rename->from, parent)) continue;
    const auto found = co_await rename->access.client()->FindMailbox(rename->access.id(), std::string(parent));
    if (!found && found.error().code() != Errc::kNotFound) co_return base::Error(found.error());
    if (found && found->use == store::SpecialUse::kTrash) co_return true;
  }
  co_return false;
}

Task<Result<>> MoveReferences(const AccountAccess* access, const RuleEditor* edit_rules, std::string from,
                              std::string to) {
  gateway::Client* const client = access->client();
  ASSIGN_OR_CO_RETURN(from, store::CanonicalMailboxName(from, kAnyNameBytes));
  ASSIGN_OR_CO_RETURN(to, store::CanonicalMailboxName(to, kAnyNameBytes));
  // RFC 3501 §6.3.5: the INBOX stays, and its messages move into a new folder.
  if (from == store::kInbox) co_return co_await SubscribeMembers(access, std::move(to));
  ASSIGN_OR_CO_RETURN(store::AccessList list, co_await gateway::ReadAccessList(client, access->id()));
  ASSIGN_OR_CO_RETURN(const FolderOwner owner, co_await ReadFolderOwner(access, std::move(list)));
  const SeenRename own{{client, access->id()}, {}, from, to};
  ASSIGN_OR_CO_RETURN(const bool is_trashed, co_await IsMoveIntoTrash(&own));
  if (!is_trashed) LogIfNotFollowed(co_await MoveRules(&own, edit_rules, owner.account), owner.account.address);
  for (const store::Account& user : owner.users) {
    const SeenRename shared{{client, access->id(), user.address}, owner.shared_prefix(), from, to};
    if (!is_trashed) LogIfNotFollowed(co_await MoveRules(&shared, edit_rules, user), user.address);
    if (owner.list.is_team) LogIfNotFollowed(co_await MoveSubscriptions(&shared, user.id), user.address);
  }
  co_return Result<>();
}

}  // namespace

Task<void> FollowCreation(AccountAccess account, std::string name) {
  LogIfNotFollowed(co_await SubscribeMembers(&account, std::move(name)), account.user());
}

Task<void> FollowDeletion(AccountAccess account, std::string name) {
  LogIfNotFollowed(co_await UnsubscribeMembers(&account, std::move(name)), account.user());
}

Task<void> FollowRename(AccountAccess account, const RuleEditor* edit_rules, std::string from, std::string to) {
  LogIfNotFollowed(co_await MoveReferences(&account, edit_rules, std::move(from), std::move(to)), account.user());
}

Task<Result<std::vector<FilingRule>>> ListRulesInto(const RuleEditor* edit_rules, store::Account account,
                                                    std::string name) {
  std::vector<FilingRule> rules;
  if (!*edit_rules) co_return rules;
  ASSIGN_OR_CO_RETURN(name, store::CanonicalMailboxName(name, kAnyNameBytes));
  const auto copy = [&rules](const std::vector<FilingRule>* all) { rules = *all; };
  CO_RETURN_IF_ERROR(co_await (*edit_rules)(std::move(account), copy));
  std::erase_if(rules, [&name](const FilingRule& rule) { return !IsAtOrBelow(rule.folder, name); });
  co_return rules;
}

}  // namespace mailboxes
