// list.owned, list.manage and list.unsubscribe, and the settings of list.add that concern posts.
#include <algorithm>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "accounts/policy.h"
#include "accounts/rights/group_rights.h"
#include "admin/accounts/forward_search.h"
#include "admin/accounts/forwarding.h"
#include "admin/control/json_values.h"
#include "admin/lists/list_commands.h"
#include "admin/lists/list_operations.h"
#include "base/random.h"
#include "gateway/mixed_versions/entry_versions.h"

namespace admin {
namespace {

namespace json = boost::json;
using accounts::MailingList;
using async::Task;
using base::Errc;
using base::Error;
using base::Result;
using Moderation = MailingList::Moderation;

constexpr std::size_t kLinkKeyBytes = 16;

Result<> ReadModeration(const std::optional<std::string>& word, MailingList* list) {
  if (!word) return {};
  for (const Moderation moderation : {Moderation::kNobody, Moderation::kNonMembers, Moderation::kEverybody}) {
    if (*word != accounts::NameOf(moderation)) continue;
    list->moderation = moderation;
    return {};
  }
  return Error(Errc::kInvalid, "the moderation is one of nobody, non-members and everybody");
}

Task<Result<std::vector<std::string>>> FindOwners(const AccountParts* parts, std::vector<op::ScopedAddress> given) {
  std::vector<std::string> owners;
  for (const op::ScopedAddress& one : given) {
    if (one.text() == "none") continue;
    ASSIGN_OR_CO_RETURN(store::Account account, co_await FindPerson(parts, one));
    if (std::ranges::count(owners, account.address) == 0) owners.push_back(std::move(account.address));
  }
  co_return owners;
}

Task<Result<MailingList>> ReadManagedList(const AccountParts* parts, std::string address) {
  ASSIGN_OR_CO_RETURN(std::optional<MailingList> list,
                      co_await accounts::ReadRow<MailingList>(parts->mail(), accounts::AliasKey(address)));
  if (list) co_return *std::move(list);
  co_return Error(Errc::kNotFound, fmt::format("there is no list {}", address));
}

// A node before cluster version 7 would send the posts of such a list to its members at once.
Result<> CheckAllNodesModerate(const AccountParts* parts, const MailingList& list) {
  if (list.moderation == Moderation::kNobody || list.has_list_fields ||
      parts->mail()->AllNodesHaveVersion(gateway::kVersionOfTypedQueue))
    return {};
  return Error(Errc::kInvalid, "until all nodes are upgraded, a moderated list needs `--list-fields`");
}

// An owner would otherwise hand out, or take, what only administrators may.
Task<Result<>> CheckOwnersChooseMembers(const AccountParts* parts, std::string address, const MailingList* list) {
  if (!list->external_id.empty())
    co_return Error(Errc::kDenied,
                    fmt::format("the identity provider chooses the members of {}; change them there", address));
  ASSIGN_OR_CO_RETURN(const auto rows, co_await accounts::ListAllRows<accounts::GroupRights>(parts->mail()));
  std::set<std::string> groups;
  for (const auto& [key, row] : rows) {
    for (const auto& [group, rights] : row.groups) groups.insert(group);
  }
  for (const std::string& group : groups) {
    const Result<accounts::GroupMembership> members = co_await accounts::MembersOf(parts->site, group);
    if (accounts::IsNotFound(members)) continue;
    CO_RETURN_IF_ERROR(members);
    if (members->lists.contains(address)) {
      co_return Error(Errc::kDenied, fmt::format("the members of {} have rights on shared mailboxes, so only an "
                                                 "administrator changes them",
                                                 address));
    }
  }
  co_return Result<>();
}

// One call of list.manage.
class ListChange {
 public:
  ListChange(const AccountParts* parts, const op::ListManage* request) : parts_(parts), request_(*request) {}

  Answer Run() {
    ASSIGN_OR_CO_RETURN(address_, CanonicalAddress(request_.address.text()));
    ASSIGN_OR_CO_RETURN(list_, co_await ReadManagedList(parts_, address_));
    // These checks come before the lock, because a lookup in a directory may need it.
    for (const op::ScopedAddress& one : request_.add) CO_RETURN_IF_ERROR(co_await CheckAdded(one.text()));
    if (!added_.empty() || !request_.remove.empty())
      CO_RETURN_IF_ERROR(co_await CheckOwnersChooseMembers(parts_, address_, &list_));
    ASSIGN_OR_CO_RETURN(const std::optional<store::Account> reported, co_await ApplyForwardingPolicy());
    async::TaskLock::Held held = co_await parts_->site->changes->Take();
    ASSIGN_OR_CO_RETURN(list_, co_await ReadManagedList(parts_, address_));
    CO_RETURN_IF_ERROR(Edit());
    CO_RETURN_IF_ERROR(
        co_await accounts::Commit(parts_->site, {accounts::PutRow(accounts::AliasKey(address_), list_)}));
    held.reset();
    if (reported) co_await parts_->forwarding->ReportListMembers(*reported, address_, outside_);
    json::object answer = ListJson(address_, list_);
    std::erase_if(named_, [this](const std::string& one) { return std::ranges::count(list_.unsubscribed, one) == 0; });
    if (!named_.empty())
      answer["warnings"] =
          json::array{JsonText("these have unsubscribed, and get no posts: " + accounts::NameSome(named_))};
    co_return answer;
  }

 private:
  Task<Result<>> CheckAdded(std::string typed) {
    ASSIGN_OR_CO_RETURN(const std::string member, CanonicalAddress(typed));
    named_.push_back(member);
    if (std::ranges::count(list_.targets, member) + std::ranges::count(added_, member) > 0) co_return Result<>();
    ASSIGN_OR_CO_RETURN(const routing::Expansion expansion, co_await ExpandTarget(parts_->site, member));
    // The restriction of a list does not apply to the posts of another one that has it as a member.
    if (expansion.has_list || member == address_)
      co_return Error(Errc::kDenied, member + " is a list; only an administrator makes one list a member of another");
    if (expansion.destinations.empty())
      co_return Error(Errc::kInvalid, fmt::format("there is no address {} here; check its spelling", member));
    ASSIGN_OR_CO_RETURN(const bool is_outside, co_await LeadsOutside(parts_->site, member));
    if (is_outside) outside_.push_back(member);
    added_.push_back(member);
    co_return Result<>();
  }

  // The stricter one of the policies of the list's domain and of the owner counts. Returns the owner to be reported.
  Task<Result<std::optional<store::Account>>> ApplyForwardingPolicy() const {
    if (outside_.empty()) co_return std::nullopt;
    const store::SiteTable& table = parts_->mail()->site_table();
    accounts::ForwardingRule rule = accounts::PolicyOf(table, address_, std::nullopt).forwarding();
    std::optional<store::Account> caller;
    for (const std::string& owner : list_.owners) {
      if (!IsUserOf(request_.caller(), owner)) continue;
      ASSIGN_OR_CO_RETURN(store::Account account, co_await parts_->mail()->FindAccount(owner));
      rule = std::max(rule, accounts::PolicyOf(table, owner, account.id).forwarding());
      caller = std::move(account);
    }
    if (rule != accounts::ForwardingRule::kForbidden)
      co_return rule == accounts::ForwardingRule::kReported ? caller : std::nullopt;
    co_return Error(Errc::kDenied,
                    fmt::format("the policy forbids forwarding to the outside, so only an administrator adds {}",
                                accounts::NameSome(outside_)));
  }

  Result<> Edit() {
    for (const op::ScopedAddress& one : request_.remove) {
      ASSIGN_OR_RETURN(const std::string member, CanonicalAddressOrDomain(one.text()));
      if (std::erase(list_.targets, member) == 0)
        return Error(Errc::kNotFound, fmt::format("{} is not among the members of {}", member, address_));
    }
    // Nothing else ends an opt-out, so neither a pasted list of members nor a domain or group brings somebody back.
    for (const op::ScopedAddress& one : request_.resubscribe) {
      ASSIGN_OR_RETURN(const std::string member, CanonicalAddress(one.text()));
      if (std::erase(list_.unsubscribed, member) == 0)
        return Error(Errc::kNotFound, fmt::format("{} has not unsubscribed from {}", member, address_));
    }
    for (const std::string& member : added_) {
      if (std::ranges::count(list_.targets, member) == 0) list_.targets.push_back(member);
    }
    if (list_.targets.size() > accounts::kTargetsMax)
      return Error(Errc::kLimit, fmt::format("{} may have at most {} members", address_, accounts::kTargetsMax));
    RETURN_IF_ERROR(ReadModeration(request_.moderation, &list_));
    return CheckAllNodesModerate(parts_, list_);
  }

  const AccountParts* parts_;
  const op::ListManage& request_;
  std::string address_;
  MailingList list_;
  std::vector<std::string> named_;    // To be added.
  std::vector<std::string> added_;    // Those of them that are new.
  std::vector<std::string> outside_;  // Among those.
};

Answer ManageList(const AccountParts* parts, op::ListManage request) {
  ListChange change(parts, &request);
  co_return co_await change.Run();
}

// The member stays one. It may be so through a domain, a group or an identity provider, which would bring it back.
Answer UnsubscribeMember(const AccountParts* parts, op::ListUnsubscribe request) {
  const std::string address = request.address.text();
  const async::TaskLock::Held held = co_await parts->site->changes->Take();
  ASSIGN_OR_CO_RETURN(MailingList list, co_await ReadManagedList(parts, address));
  if (!list.has_list_fields) {
    co_return Error(Errc::kNotFound,
                    fmt::format("{} has no List- fields, and so keeps no opt-outs; remove the member", address));
  }
  if (std::ranges::count(list.unsubscribed, request.member.text()) > 0) co_return json::object();
  list.unsubscribed.push_back(request.member.text());
  CO_RETURN_IF_ERROR(co_await accounts::Commit(parts->site, {accounts::PutRow(accounts::AliasKey(address), list)}));
  co_return json::object();
}

Answer ListOwnedLists(const AccountParts* parts, op::ListOwned request) {
  ASSIGN_OR_CO_RETURN(const std::string address, CanonicalAddress(request.address.text()));
  ASSIGN_OR_CO_RETURN(store::Account account, co_await parts->mail()->FindAccount(address));
  json::array owned;
  if (parts->mail()->site_table().MayHave(MailingList::kName)) {
    ASSIGN_OR_CO_RETURN(const accounts::Memberships found,
                        co_await accounts::FindMemberships(parts->site, std::move(account)));
    for (const auto& [name, list] : found.owned) owned.push_back(ListJson(name, list));
  }
  co_return json::object{{"lists", std::move(owned)}};
}

}  // namespace

void AddListMemberCommands(const AccountParts* parts, CommandTable* table) {
  table->Add<op::ListOwned>(ListOwnedLists, parts);
  table->Add<op::ListManage>(ManageList, parts);
  table->Add<op::ListUnsubscribe>(UnsubscribeMember, parts);
}

json::object ListJson(const std::string& address, const MailingList& list) {
  return {{"address", JsonText(address)},
          {"members", JsonTexts(list.targets)},
          {"members_only", list.is_for_members_only},
          {"senders", JsonTexts(list.senders)},
          {"owner", JsonText(list.owner)},
          {"owners", JsonTexts(list.owners)},
          {"list_fields", list.has_list_fields},
          {"moderation", accounts::NameOf(list.moderation)},
          {"unsubscribed", JsonTexts(list.unsubscribed)},
          {"name", JsonText(list.name)},
          {"external_id", JsonText(list.external_id)}};
}

Task<Result<>> ReadPostSettings(const AccountParts* parts, const op::ListAdd* request, MailingList* list) {
  if (request->owners) {
    ASSIGN_OR_CO_RETURN(list->owners, co_await FindOwners(parts, *request->owners));
  }
  CO_RETURN_IF_ERROR(ReadModeration(request->moderation, list));
  list->has_list_fields = request->list_fields.value_or(list->has_list_fields);
  if (!list->has_list_fields && !list->unsubscribed.empty()) {
    co_return Error(Errc::kInvalid,
                    fmt::format("these have unsubscribed, and would get its mail again: {}; remove them, and "
                                "then use `posthorn list manage --resubscribe`",
                                accounts::NameSome(list->unsubscribed)));
  }
  if (list->has_list_fields && list->link_key.empty()) list->link_key = base::RandomHex(kLinkKeyBytes);
  co_return CheckAllNodesModerate(parts, *list);
}

}  // namespace admin
