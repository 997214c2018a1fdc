#include "accounts/lifecycle/rename.h"

#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "accounts/aliases.h"
#include "accounts/legal_hold.h"
#include "accounts/lifecycle/handlers.h"
#include "accounts/lifecycle/placement_check.h"
#include "accounts/rights/anyone_rights.h"
#include "accounts/rights/group_rights.h"
#include "accounts/tenure.h"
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
  Renaming(const Site* site, std::string from, std::string to, AccountChange* change)
      : site_(site), mail_(site->mail), from_(std::move(from)), to_(std::move(to)), change_(change) {}

  Task<Result<>> Run() {
    change_->old_address = from_;
    const Result<store::Account> old = co_await mail_->FindAccount(from_);
    if (old) {
      CO_RETURN_IF_ERROR(co_await CheckIsFree());
      change_->account = {.id = old->id, .address = to_};
      CO_RETURN_IF_ERROR(co_await site_->events->Check(Event::kRename, change_));
    } else {
      ASSIGN_OR_CO_RETURN(const std::optional<Alias> alias, co_await ReadRow<Alias>(mail_, AliasKey(from_)));
      if (!IsNotFound(old) || alias != Alias{.targets = {to_}, .use = Alias::Use::kRenaming})
        co_return Error(old.error());
    }
    Result<> renamed = co_await TakeSteps(old ? &*old : nullptr);
    if (renamed) co_return renamed;
    // kNotFound would tell the caller that there was nothing to rename.
    co_return Error(IsNotFound(renamed) ? Errc::kBusy : renamed.error().code(),
                    renamed.error().message() + "; the rename is not complete, so run the same command again");
  }

 private:
  // `old` is null if the account has its new address already.
  Task<Result<>> TakeSteps(const store::Account* old) {
    if (old != nullptr) {
      CO_RETURN_IF_ERROR(co_await CarryDomainHolds(site_, *old, to_));
      CO_RETURN_IF_ERROR(co_await TakeNewAddress(old->id));
      CO_RETURN_IF_ERROR(co_await Prepare(*old));
      CO_RETURN_IF_ERROR(co_await EndTenure(site_, old->id, from_));
      CO_RETURN_IF_ERROR(co_await mail_->RenameAccount(*old, to_));
    }
    ASSIGN_OR_CO_RETURN(change_->account, co_await mail_->FindAccount(to_));
    CO_RETURN_IF_ERROR(co_await site_->events->Run(Event::kRename, change_));
    CO_RETURN_IF_ERROR(co_await EndTenure(site_, change_->account.id, from_));
    co_return co_await Commit(site_,
                              {RemoveRow<store::Placement>(from_), RemoveRow<Alias>(AliasKey(to_)),
                               PutRow(AliasKey(from_), Alias{.targets = {to_}, .use = Alias::Use::kFormerAddress})});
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

  // From here on the address without the account leads to the other.
  Task<Result<>> TakeNewAddress(store::AccountId id) {
    CO_RETURN_IF_ERROR(
        co_await Commit(site_, {PutRow(to_, store::Placement{id}),
                                PutRow(AliasKey(from_), Alias{.targets = {to_}, .use = Alias::Use::kRenaming}),
                                PutRow(AliasKey(to_), Alias{.targets = {from_}, .use = Alias::Use::kRenaming})}));
    co_return co_await CheckNothingIsHidden(site_, to_, id,
                                            {RemoveRow<Alias>(AliasKey(from_)), RemoveRow<Alias>(AliasKey(to_))});
  }

  // From here on both addresses have all rights.
  Task<Result<>> Prepare(store::Account account) {
    ASSIGN_OR_CO_RETURN(const auto owners, co_await gateway::ListSharingAccounts(mail_, account.id));
    for (const store::Account& owner : owners) CO_RETURN_IF_ERROR(co_await CopyGrants(owner.id));
    CO_RETURN_IF_ERROR(co_await CarryGrantsToAnyone(site_, change_));
    ASSIGN_OR_CO_RETURN(const store::AccessList list, co_await gateway::ReadAccessList(mail_, account.id));
    ASSIGN_OR_CO_RETURN(const std::set<std::string> users, co_await UsersOf(site_, list));
    for (const std::string& user : users) {
      const Result<> introduced = co_await gateway::IntroduceOwner(mail_, to_, user);
      if (user != to_ && !IsNotFound(introduced)) CO_RETURN_IF_ERROR(introduced);
    }
    co_return Result<>();
  }

  Task<Result<>> CopyGrants(store::AccountId owner) {
    return gateway::UpdateRecord<store::AccessList>(
        mail_, owner, {}, [this](std::optional<store::AccessList>& list) -> Result<> {
          if (!list) return {};
          for (const store::Grant& grant : std::vector(list->grants)) {
            if (grant.user == from_) RETURN_IF_ERROR(list->Put({to_, grant.uid_validity, grant.rights}));
          }
          return {};
        });
  }

  const Site* site_;
  gateway::Client* mail_;
  const std::string from_;
  const std::string to_;
  AccountChange* change_;
};

}  // namespace

Task<Result<>> RenameAccount(const Site* site, std::string from, std::string to, AccountChange* change) {
  Renaming renaming(site, std::move(from), std::move(to), change);
  co_return co_await renaming.Run();
}

}  // namespace accounts
