#include "accounts/rights/group_grants.h"

#include <algorithm>
#include <cstddef>
#include <functional>
#include <optional>
#include <set>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "accounts/login/api_tokens.h"
#include "async/side_by_side.h"
#include "gateway/sharing.h"
#include "store/sharing/revocation.h"

namespace accounts {
namespace {

using async::Task;
using base::Result;

// They share the flushes of the disk.
constexpr std::size_t kMembersUpdatedAtOnce = 64;

class GrantUpdate {
 public:
  GrantUpdate(const Site* site, store::Account owner, GroupRights row, WantedGrants wanted)
      : site_(site), mail_(site->mail), owner_(std::move(owner)), row_(std::move(row)), wanted_(std::move(wanted)) {}

  Task<Result<std::string>> Run() {
    ASSIGN_OR_CO_RETURN(list_, co_await gateway::ReadAccessListWithPlaceholders(mail_, owner_.id));
    Plan();
    std::set<std::string> members;
    for (const auto& [user, rights] : wanted_.rights) members.insert(user);
    if (!changes_.empty()) {
      // New members are noted first. After a crash their grants would otherwise pass for ones that a person has made.
      std::set<std::string> both = members;
      both.insert(row_.members.begin(), row_.members.end());
      CO_RETURN_IF_ERROR(co_await Record(std::move(both), ""));
      CO_RETURN_IF_ERROR(co_await ApplyChanges());
    }
    std::string digest = DigestOfDomains();
    if (digest != row_.introduced) CO_RETURN_IF_ERROR(co_await IntroduceDomains());
    CO_RETURN_IF_ERROR(co_await Record(std::move(members), std::move(digest)));
    co_return std::move(wanted_.trouble);
  }

 private:
  using MemberStep = Task<Result<>> (GrantUpdate::*)(std::string user);

  void Plan() {
    wanted_.rights.erase(owner_.address);
    const std::set<std::string> noted(row_.members.begin(), row_.members.end());
    std::map<std::string, store::Rights> added = wanted_.rights;
    for (const store::Grant& grant : list_.GrantsOn(store::kAllMailboxes)) {
      added.erase(grant.user);
      const auto wanted = wanted_.rights.find(grant.user);
      const store::Rights rights = wanted == wanted_.rights.end() ? 0 : wanted->second;
      if (!noted.contains(grant.user)) {
        wanted_.rights.erase(grant.user);
      } else if (rights != grant.rights) {
        changes_[grant.user] = rights;
      }
    }
    const bool has_room = HasRoomFor(added);
    if (!has_room && wanted_.trouble.empty())
      wanted_.trouble = fmt::format("its access list has no room for {} more members of groups", added.size());
    for (const auto& [user, rights] : added) {
      if (has_room) changes_[user] = rights;
      if (!has_room) wanted_.rights.erase(user);
    }
    std::erase_if(wanted_.of_domains, [this](const auto& domain) { return !wanted_.rights.contains(domain.first); });
  }

  bool HasRoomFor(const std::map<std::string, store::Rights>& added) const {
    store::AccessList after = list_;
    for (const auto& [user, rights] : added) after.grants.push_back({user, store::kAllMailboxes, rights});
    return added.empty() || (after.grants.size() <= store::AccessList::kGrantsMax &&
                             base::EncodeRecord(after).size() <= store::kValueBytesMax);
  }

  Task<Result<>> ApplyChanges() {
    std::vector<std::string> granted;
    store::AccessList changed;
    for (const auto& [user, rights] : changes_) {
      if (rights != 0 && !user.starts_with('@')) granted.push_back(user);
      changed.grants.push_back({.user = user});
    }
    CO_RETURN_IF_ERROR(co_await ForEach(std::move(granted), &GrantUpdate::Introduce));
    CO_RETURN_IF_ERROR(co_await gateway::UpdateRecord<store::AccessList>(
        mail_, owner_.id, {}, std::bind_front(&GrantUpdate::EditGrants, this)));
    ASSIGN_OR_CO_RETURN(folders_, co_await mail_->ListMailboxes(owner_.id));
    ASSIGN_OR_CO_RETURN(const std::set<std::string> users, co_await UsersOf(site_, std::move(changed)));
    co_return co_await ForEach({users.begin(), users.end()}, &GrantUpdate::AdjustSubscriptions);
  }

  // A user whom the domain's grant covers from now on keeps the exceptions for single folders.
  Result<> EditGrants(std::optional<store::AccessList>& list) const {
    if (!list) list.emplace();
    const store::AccessList before = *list;
    std::erase_if(list->grants, [&](const store::Grant& grant) {
      const auto change = changes_.find(grant.user);
      if (change == changes_.end() || change->second != 0 || store::OutlivesRevocation(before, grant)) return false;
      return grant.uid_validity == store::kAllMailboxes || !wanted_.rights.contains(DomainGranteeOf(grant.user));
    });
    for (const auto& [user, rights] : changes_) {
      if (rights != 0) RETURN_IF_ERROR(list->Set({user, store::kAllMailboxes, rights}));
    }
    return {};
  }

  std::string DigestOfDomains() const {
    if (wanted_.of_domains.empty()) return {};
    std::string text = owner_.address;
    for (const auto& [domain, accounts] : wanted_.of_domains) text += fmt::format("\n{}", fmt::join(accounts, "\n"));
    return DigestOfSecret(text);
  }

  // The grant to a domain covers a new account at once, but that finds the mailboxes only after an introduction.
  Task<Result<>> IntroduceDomains() {
    ASSIGN_OR_CO_RETURN(folders_, co_await mail_->ListMailboxes(owner_.id));
    for (const auto& [domain, accounts] : wanted_.of_domains)
      CO_RETURN_IF_ERROR(co_await ForEach(accounts, &GrantUpdate::IntroduceIfNew));
    co_return Result<>();
  }

  Task<Result<>> IntroduceIfNew(std::string user) {
    ASSIGN_OR_CO_RETURN(const store::Recipient account, co_await mail_->FindRecipient(user));
    ASSIGN_OR_CO_RETURN(const auto known,
                        co_await gateway::ReadRecord<gateway::SharingAccount>(mail_, account.id, owner_.address));
    if (known) co_return Result<>();
    // The subscriptions come first, because they are not made again once the user is introduced.
    const bool is_subscribed = changes_.contains(DomainGranteeOf(user));
    if (!is_subscribed) CO_RETURN_IF_ERROR(co_await AdjustSubscriptions(user));
    co_return co_await Introduce(std::move(user));
  }

  Task<Result<>> Introduce(std::string user) { return gateway::IntroduceOwner(mail_, owner_.address, std::move(user)); }

  Task<Result<>> AdjustSubscriptions(std::string user) {
    return gateway::AdjustSubscriptions(mail_, owner_, std::move(user), folders_);
  }

  // It leaves out the owner, and accounts that have gone meanwhile.
  Task<Result<>> ForEach(std::vector<std::string> users, MemberStep step) {
    std::erase(users, owner_.address);
    Result<> result;
    std::vector<Task<void>> workers;
    for (std::size_t i = std::min(users.size(), kMembersUpdatedAtOnce); i > 0; --i)
      workers.push_back(Work(&users, step, &result));
    co_await async::SideBySide(std::move(workers));
    co_return result;
  }

  Task<void> Work(std::vector<std::string>* users, MemberStep step, Result<>* result) {
    while (!users->empty() && *result) {
      std::string user = std::move(users->back());
      users->pop_back();
      Result<> done = co_await (this->*step)(std::move(user));
      if (!done && !IsNotFound(done)) *result = std::move(done);
    }
  }

  Task<Result<>> Record(std::set<std::string> members, std::string introduced) {
    co_return co_await gateway::UpdateRecord<GroupRights>(mail_, store::kSiteTableAccount, KeyOf(owner_.id),
                                                          [&](std::optional<GroupRights>& row) {
                                                            if (row)
                                                              row->members.assign(members.begin(), members.end());
                                                            if (row) row->introduced = introduced;
                                                            if (row && row->groups.empty() && members.empty())
                                                              row.reset();
                                                            return Result<>();
                                                          });
  }

  const Site* site_;
  gateway::Client* mail_;
  const store::Account owner_;
  const GroupRights row_;
  WantedGrants wanted_;
  store::AccessList list_;
  std::map<std::string, store::Rights> changes_;  // Rights of 0 remove the grant.
  std::vector<store::Mailbox> folders_;
};

}  // namespace

Task<Result<std::string>> UpdateGroupGrants(const Site* site, store::Account owner, GroupRights row,
                                            WantedGrants wanted) {
  GrantUpdate update(site, std::move(owner), std::move(row), std::move(wanted));
  co_return co_await update.Run();
}

}  // namespace accounts
