#include "accounts/rename.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "accounts/aliases.h"
#include "accounts/group_rights.h"
#include "accounts/migration_row.h"
#include "accounts/profile.h"
#include "gateway/mail_access.h"
#include "gateway/sharing.h"
#include "store/sharing/access_list.h"

namespace accounts {
namespace {

using async::Task;
using base::Errc;
using base::Error;
using base::Result;

// The steps of one rename. Each of them may be repeated.
class Renaming {
 public:
  Renaming(const Site* site, std::string from, std::string to)
      : site_(site), mail_(site->mail), from_(std::move(from)), to_(std::move(to)) {}

  Task<Result<store::Account>> Run() {
    const Result<store::Account> old = co_await mail_->FindAccount(from_);
    if (old) {
      CO_RETURN_IF_ERROR(co_await CheckIsFree());
    } else {
      ASSIGN_OR_CO_RETURN(const std::optional<Alias> alias, co_await ReadRow<Alias>(mail_, AliasKey(from_)));
      if (!IsNotFound(old) || alias != Alias{.targets = {to_}, .use = Alias::Use::kRenaming}) co_return old;
    }
    Result<store::Account> renamed = co_await TakeSteps(old ? &*old : nullptr);
    if (renamed) co_return renamed;
    // kNotFound would tell the caller that there was nothing to rename.
    co_return Error(IsNotFound(renamed) ? Errc::kBusy : renamed.error().code(),
                    renamed.error().message() + "; the rename is not complete, so run the same command again");
  }

 private:
  // `old` is null if the account has its new address already.
  Task<Result<store::Account>> TakeSteps(const store::Account* old) {
    if (old != nullptr) {
      CO_RETURN_IF_ERROR(co_await Prepare(*old));
      CO_RETURN_IF_ERROR(co_await mail_->RenameAccount(*old, to_));
    }
    ASSIGN_OR_CO_RETURN(store::Account account, co_await mail_->FindAccount(to_));
    CO_RETURN_IF_ERROR(co_await Finish(account));
    co_return account;
  }

  Task<Result<>> CheckIsFree() {
    const Result<store::Account> other = co_await mail_->FindAccount(to_);
    if (other)
      co_return Error(Errc::kExists,
                      fmt::format("the account {} exists; `posthorn user handover` copies mail into it", to_));
    if (!IsNotFound(other)) co_return Error(other.error());
    for (const std::string* const address : {&from_, &to_}) {
      if (!site_->addresses()->IsInFiles(*address)) continue;
      co_return Error(Errc::kExists,
                      fmt::format("an alias file has an entry for {}; remove it and reload first", *address));
    }
    ASSIGN_OR_CO_RETURN(const std::optional<Alias> alias, co_await ReadRow<Alias>(mail_, AliasKey(to_)));
    ASSIGN_OR_CO_RETURN(const std::optional<MailingList> list, co_await ReadRow<MailingList>(mail_, AliasKey(to_)));
    if (list || (alias && alias->targets != std::vector{from_})) {
      co_return Error(Errc::kExists, to_ + " is an alias or a list that leads to others; remove it first");
    }
    ASSIGN_OR_CO_RETURN(const std::optional<Alias> forward, co_await ReadRow<Alias>(mail_, AliasKey(from_)));
    if (forward && forward->use != Alias::Use::kRenaming) {
      co_return Error(Errc::kExists,
                      fmt::format("{0} is also an alias; `posthorn alias remove {0}` removes that", from_));
    }
    co_return Result<>();
  }

  // From here on both addresses have all rights, and the one without the account leads to the other.
  Task<Result<>> Prepare(store::Account account) {
    CO_RETURN_IF_ERROR(
        co_await Commit(site_, {PutRow(to_, store::Placement{account.id}),
                                PutRow(AliasKey(from_), Alias{.targets = {to_}, .use = Alias::Use::kRenaming}),
                                PutRow(AliasKey(to_), Alias{.targets = {from_}, .use = Alias::Use::kRenaming})}));
    ASSIGN_OR_CO_RETURN(const auto owners, co_await gateway::ListSharingAccounts(mail_, account.id));
    for (const store::Account& owner : owners) CO_RETURN_IF_ERROR(co_await CopyGrants(owner.id));
    ASSIGN_OR_CO_RETURN(const std::set<std::string> users, co_await UsersOf(account.id));
    for (const std::string& user : users) {
      const Result<> introduced = co_await gateway::IntroduceOwner(mail_, to_, user);
      if (user != to_ && !IsNotFound(introduced)) CO_RETURN_IF_ERROR(introduced);
    }
    co_return Result<>();
  }

  Task<Result<>> Finish(store::Account account) {
    CO_RETURN_IF_ERROR(co_await EditProfile(mail_, account.id, [this](Profile* profile) {
      std::erase(profile->former_addresses, to_);
      if (std::ranges::count(profile->former_addresses, from_) == 0) profile->former_addresses.push_back(from_);
    }));
    ASSIGN_OR_CO_RETURN(const auto owners, co_await gateway::ListSharingAccounts(mail_, account.id));
    for (const store::Account& owner : owners) {
      CO_RETURN_IF_ERROR(co_await CopySeenMarks(owner.id));
      CO_RETURN_IF_ERROR(co_await gateway::RevokeRights(mail_, owner.id, from_));
    }
    ASSIGN_OR_CO_RETURN(const std::set<std::string> users, co_await UsersOf(account.id));
    for (const std::string& user : users) {
      const Result<> moved = co_await MoveSubscriptions(account.id, user);
      if (!IsNotFound(moved)) CO_RETURN_IF_ERROR(moved);
    }
    CO_RETURN_IF_ERROR(co_await ReplaceInAliases(site_, from_, to_));
    ASSIGN_OR_CO_RETURN(std::vector<store::ValueChange> changes, co_await ChangesOfOtherRows());
    changes.push_back(RemoveRow<store::Placement>(from_));
    changes.push_back(RemoveRow<Alias>(AliasKey(to_)));
    changes.push_back(PutRow(AliasKey(from_), Alias{.targets = {to_}, .use = Alias::Use::kFormerAddress}));
    co_return co_await Commit(site_, std::move(changes));
  }

  Task<Result<std::set<std::string>>> UsersOf(store::AccountId owner) {
    ASSIGN_OR_CO_RETURN(const store::AccessList list, co_await gateway::ReadAccessList(mail_, owner));
    std::set<std::string> users;
    for (const store::Grant& grant : list.grants) users.insert(grant.user);
    co_return users;
  }

  Task<Result<>> CopyGrants(store::AccountId owner) {
    return gateway::UpdateRecord<store::AccessList>(
        mail_, owner, {}, [this](std::optional<store::AccessList>& list) -> Result<> {
          if (!list) return {};
          for (const store::Grant& grant : std::vector(list->grants)) {
            if (grant.user == from_) RETURN_IF_ERROR(list->Set({to_, grant.uid_validity, grant.rights}));
          }
          return {};
        });
  }

  // What a user has read in a shared mailbox is marked by the user's address.
  Task<Result<>> CopySeenMarks(store::AccountId owner) {
    const gateway::AccountAccess before(mail_, owner, from_);
    const gateway::AccountAccess after(mail_, owner, to_);
    ASSIGN_OR_CO_RETURN(const store::SharedMailboxes shared, co_await before.List());
    for (const store::SharedMailbox& one : shared.mailboxes) {
      if (!one.listing.mailbox.exists || !store::HasAll(one.rights, store::right::kRead | store::right::kSeen))
        continue;
      const store::MailboxId id = one.listing.mailbox.id;
      CO_RETURN_IF_ERROR(co_await CopySeenMarks({before, id, one.rights}, {after, id, one.rights}));
    }
    co_return Result<>();
  }

  static Task<Result<>> CopySeenMarks(gateway::MailboxAccess before, gateway::MailboxAccess after) {
    constexpr std::uint32_t kMarkedAtOnce = 1000;
    for (std::uint32_t first = 1;;) {
      ASSIGN_OR_CO_RETURN(const auto states, co_await before.ListStates(first, UINT32_MAX, kMarkedAtOnce));
      if (states.empty()) co_return Result<>();
      std::vector<std::uint32_t> seen;
      for (const store::MessageState& state : states) {
        if ((state.flags.system & store::Flags::kSeen) != 0) seen.push_back(state.uid);
      }
      const store::FlagsUpdate update{.flags = {.system = store::Flags::kSeen, .keywords = {}}};
      if (!seen.empty()) CO_RETURN_IF_ERROR(co_await after.StoreFlags(std::move(seen), update));
      first = states.back().uid + 1;
    }
  }

  // Those of another user to this account's mailboxes, whose names have its address.
  Task<Result<>> MoveSubscriptions(store::AccountId owner, std::string user) {
    ASSIGN_OR_CO_RETURN(const store::Account account, co_await mail_->FindAccount(std::move(user)));
    ASSIGN_OR_CO_RETURN(const store::AccessList list, co_await gateway::ReadAccessList(mail_, owner));
    ASSIGN_OR_CO_RETURN(const std::vector<store::Mailbox> names, co_await mail_->ListMailboxes(account.id));
    const std::string prefix = gateway::PrefixOfShared(from_, list);
    for (const store::Mailbox& one : names) {
      if (!one.subscribed || one.exists || !one.name.starts_with(prefix)) continue;
      CO_RETURN_IF_ERROR(co_await mail_->Subscribe(
          account.id, gateway::PrefixOfShared(to_, list) + one.name.substr(prefix.size()), true));
      CO_RETURN_IF_ERROR(co_await mail_->Subscribe(account.id, one.name, false));
    }
    CO_RETURN_IF_ERROR(co_await mail_->ChangeValues(account.id, {RemoveRow<gateway::SharingAccount>(from_)}));
    co_return Result<>();
  }

  Task<Result<std::vector<store::ValueChange>>> ChangesOfOtherRows() {
    std::vector<store::ValueChange> changes;
    ASSIGN_OR_CO_RETURN(auto rights, co_await ListAllRows<GroupRights>(mail_));
    for (auto& [key, row] : rights) {
      if (std::ranges::count(row.members, from_) == 0) continue;
      std::ranges::replace(row.members, from_, to_);
      changes.push_back(PutRow(key, row));
    }
    ASSIGN_OR_CO_RETURN(const std::optional<Migration> migration, co_await ReadRow<Migration>(mail_, from_));
    if (migration) changes.insert(changes.end(), {PutRow(to_, *migration), RemoveRow<Migration>(from_)});
    co_return changes;
  }

  const Site* site_;
  gateway::Client* mail_;
  const std::string from_;
  const std::string to_;
};

}  // namespace

Task<Result<store::Account>> RenameAccount(const Site* site, std::string from, std::string to) {
  Renaming renaming(site, std::move(from), std::move(to));
  co_return co_await renaming.Run();
}

}  // namespace accounts
