// What the events of an account do to the aliases and lists that name it.
#include <algorithm>
#include <functional>
#include <iterator>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "accounts/actor_role.h"
#include "accounts/aliases.h"
#include "accounts/domain/rename.h"
#include "accounts/domains.h"
#include "accounts/lifecycle/detached.h"
#include "accounts/lifecycle/handlers.h"
#include "accounts/lifecycle/removal.h"
#include "mail/address/address.h"

namespace accounts {
namespace {

using async::Task;
using base::Result;

// Finds the account in all aliases and lists, also by a sub-address, an alias domain or a former address.
class AliasDetachment {
 public:
  AliasDetachment(std::shared_ptr<const routing::AddressBook> book, std::vector<std::string> addresses)
      : book_(std::move(book)), addresses_(std::move(addresses)) {}

  // It reads the whole table, so it runs on the worker.
  void Plan(const store::SiteTable& table) {
    table.ForEach(Alias::kName, std::bind_front(&AliasDetachment::VisitAlias, this));
    table.ForEach(MailingList::kName, std::bind_front(&AliasDetachment::VisitList, this));
    std::ranges::sort(emptied);
    // Until the former addresses are gone, a repeated run can still tell what they mean.
    std::ranges::move(former_, std::back_inserter(changes));
  }

  std::vector<store::ValueChange> detached;
  std::vector<store::ValueChange> changes;
  std::vector<std::string> emptied;  // Aliases that had no other target.

 private:
  bool MayName(std::string_view bytes) const { return MayNameOneOf(addresses_, bytes); }
  bool Names(const std::string& target) const { return NamesOneOf(*book_, addresses_, target); }

  // Returns the targets that it has taken out.
  std::vector<std::string> Take(std::vector<std::string>* targets) const {
    const auto names = std::bind_front(&AliasDetachment::Names, this);
    std::vector<std::string> taken;
    std::ranges::copy_if(*targets, std::back_inserter(taken), names);
    std::erase_if(*targets, names);
    return taken;
  }

  // An undelete creates an alias again only if it is the removal that has deleted it.
  void VisitAlias(std::string_view key, std::string_view bytes) {
    if (!MayName(bytes)) return;
    auto decoded = base::DecodeRecord<Alias>(bytes);
    if (!decoded) return;
    Alias& alias = decoded->record;
    const Alias taken{.targets = Take(&alias.targets), .use = alias.use, .is_pattern = alias.is_pattern};
    if (taken.targets.empty()) return;
    if (!alias.targets.empty()) {
      detached.push_back(PutDetached(fmt::format("shared/{}", key), taken));
      changes.push_back(PutRow(key, alias));
      return;
    }
    if (alias.use != Alias::Use::kRenaming) detached.push_back(PutDetached(fmt::format("own/{}", key), taken));
    if (alias.use == Alias::Use::kPlain) emptied.push_back(AddressOfAliasKey(key));
    (alias.use == Alias::Use::kPlain ? changes : former_).push_back(RemoveRow<Alias>(key));
  }

  void VisitList(std::string_view key, std::string_view bytes) {
    if (!MayName(bytes)) return;
    auto decoded = base::DecodeRecord<MailingList>(bytes);
    if (!decoded) return;
    MailingList& list = decoded->record;
    MailingList taken{.targets = Take(&list.targets),
                      .senders = Take(&list.senders),
                      .owners = Take(&list.owners),
                      .unsubscribed = Take(&list.unsubscribed)};
    if (Names(list.owner)) taken.owner = std::exchange(list.owner, {});
    if (taken == MailingList()) return;
    detached.push_back(PutDetached(key, taken));
    changes.push_back(PutRow(key, list));
  }

  const std::shared_ptr<const routing::AddressBook> book_;
  const std::vector<std::string> addresses_;
  std::vector<store::ValueChange> former_;
};

Task<Result<>> DetachFromAliases(const Site* site, AccountChange* change) {
  const store::SiteTable& table = site->mail->site_table();
  if (!table.MayHave(Alias::kName) && !table.MayHave(MailingList::kName)) co_return Result<>();
  ASSIGN_OR_CO_RETURN(const std::vector<std::string> addresses, co_await FindAddressesOf(site, change->account));
  const std::shared_ptr<const routing::AddressBook> book = site->addresses();
  ASSIGN_OR_CO_RETURN(AliasDetachment plan, co_await site->worker->Run([&] {
    AliasDetachment detachment(book, addresses);
    detachment.Plan(table);
    return detachment;
  }));
  CO_RETURN_IF_ERROR(co_await KeepForUndelete(site, change, std::move(plan.detached)));
  const Result<> committed = co_await Commit(site, std::move(plan.changes));
  if (!committed && committed.error().code() == base::Errc::kNoSpace && !change->is_undoable) {
    change->Warn("the volume is full, so it stays in aliases and lists; take it out before its address is used again");
    co_return Result<>();
  }
  CO_RETURN_IF_ERROR(committed);
  if (plan.emptied.empty()) co_return Result<>();
  const Role viewer = co_await FindViewerOfWarnings(site->mail, change->actor);
  change->Warn(fmt::format("these aliases led only to it, and are removed too: {}", NameSomeTo(viewer, plan.emptied)));
  co_return Result<>();
}

// Puts the account back where it was, unless the alias or the list has become something else.
class AliasReturn {
 public:
  AliasReturn(const Site* site, AccountChange* change) : site_(site), change_(change), account_(change->account) {}

  Task<Result<>> Run() {
    ASSIGN_OR_CO_RETURN(const auto own, co_await ListDetached<Alias>(site_, change_, "own/"));
    for (const auto& [key, alias] : own) CO_RETURN_IF_ERROR(co_await Recreate(AddressOfAliasKey(key), &alias));
    ASSIGN_OR_CO_RETURN(const auto shared, co_await ListDetached<Alias>(site_, change_, "shared/"));
    for (const auto& [key, taken] : shared) CO_RETURN_IF_ERROR(co_await Rejoin(key, &taken));
    ASSIGN_OR_CO_RETURN(const auto lists, co_await ListDetached<MailingList>(site_, change_));
    for (const auto& [key, taken] : lists) CO_RETURN_IF_ERROR(co_await Rejoin(key, &taken));
    if (!lost_.empty()) {
      const Role viewer = co_await FindViewerOfWarnings(site_->mail, change_->actor);
      change_->Warn("these aliases or lists have changed or gone, and do not lead to it again: " +
                    NameSomeTo(viewer, lost_));
    }
    co_return co_await Commit(site_, std::move(changes_));
  }

 private:
  // A former address among the targets may be somebody else's by now, so only a sub-address is kept as it was.
  void Add(const std::vector<std::string>& taken, std::vector<std::string>* targets) const {
    for (const std::string& earlier : taken) {
      const std::string target = AddressAfterDomainRename(site_->mail->site_table(), earlier);
      const auto parsed = mail::Address::Parse(target, mail::kStoredAddress);
      const bool is_valid = parsed && site_->addresses()->AccountOf(*parsed) == account_.address;
      const std::string& address = is_valid ? target : account_.address;
      if (std::ranges::count(*targets, address) == 0) targets->push_back(address);
    }
  }

  template <class Row>
  void Put(const std::string& key, const std::optional<Row>& row) {
    if (row && row->targets.size() <= kTargetsMax) return changes_.push_back(PutRow(key, *row));
    lost_.push_back(AddressOfAliasKey(key));
  }

  // A rename of the domain moves its aliases, and leaves the former addresses of accounts under the old name too.
  Task<Result<>> Recreate(std::string address, const Alias* taken) {
    // A domain with this name may be new, and its mail is not the undeleted account's.
    if (!IsSameDomain(address)) {
      if (address != account_.address) lost_.push_back(std::move(address));
      co_return Result<>();
    }
    const store::SiteTable& table = site_->mail->site_table();
    if (!IsFormerDomain(table, DomainOf(address))) co_return co_await RecreateAt(std::move(address), taken);
    const std::string moved = AddressAfterDomainRename(table, address);
    const auto is_moved = [&](const std::string& target) { return AddressAfterDomainRename(table, target) == moved; };
    const bool was_its_address = std::ranges::any_of(taken->targets, is_moved);
    if (!was_its_address) CO_RETURN_IF_ERROR(co_await RecreateAt(moved, taken));
    if (taken->use == Alias::Use::kFormerAddress && (moved == account_.address || recreated_.contains(moved)))
      CO_RETURN_IF_ERROR(co_await RecreateAt(std::move(address), taken));
    co_return Result<>();
  }

  Task<Result<>> RecreateAt(std::string address, const Alias* taken) {
    if (address == account_.address || recreated_.contains(address) || std::ranges::count(lost_, address) > 0)
      co_return Result<>();
    const std::string key = AliasKey(address);
    Alias alias{.use = taken->use, .is_pattern = taken->is_pattern};
    Add(taken->targets, &alias.targets);
    ASSIGN_OR_CO_RETURN(const std::optional<Alias> present, co_await ReadRow<Alias>(site_->mail, key));
    ASSIGN_OR_CO_RETURN(const std::optional<MailingList> list, co_await ReadRow<MailingList>(site_->mail, key));
    const Result<store::Account> other = co_await site_->mail->FindAccount(address);
    if (!IsNotFound(other)) CO_RETURN_IF_ERROR(other);
    const bool is_free = (!present || present == alias) && !list && !other;
    Put(key, is_free ? std::optional(std::move(alias)) : std::nullopt);
    if (is_free) recreated_.insert(std::move(address));
    co_return Result<>();
  }

  Task<Result<>> Rejoin(std::string key, const Alias* taken) {
    ASSIGN_OR_CO_RETURN(std::optional<Alias> alias, co_await ReadRow<Alias>(site_->mail, key));
    if (alias && (alias->use != Alias::Use::kPlain || !IsSameGroup(key, *taken))) alias.reset();
    if (alias) Add(taken->targets, &alias->targets);
    Put(key, alias);
    co_return Result<>();
  }

  Task<Result<>> Rejoin(std::string key, const MailingList* taken) {
    ASSIGN_OR_CO_RETURN(std::optional<MailingList> list, co_await ReadRow<MailingList>(site_->mail, key));
    if (!IsSameGroup(key, *taken)) list.reset();
    if (list) {
      Add(taken->targets, &list->targets);
      Add(taken->senders, &list->senders);
      Add(taken->owners, &list->owners);
      Add(taken->unsubscribed, &list->unsubscribed);
      if (!taken->owner.empty() && list->owner.empty()) list->owner = account_.address;
    }
    Put(key, list);
    co_return Result<>();
  }

  // EndDetachedGroups() leaves an empty record.
  template <class Row>
  bool IsSameGroup(std::string_view key, const Row& taken) const {
    return taken != Row() && IsSameDomain(AddressOfAliasKey(key));
  }

  bool IsSameDomain(std::string_view address) const { return IsDomainAsAtRemoval(site_, *change_, DomainOf(address)); }

  const Site* site_;
  AccountChange* change_;
  const store::Account account_;
  std::vector<store::ValueChange> changes_;
  std::set<std::string> recreated_;
  std::vector<std::string> lost_;
};

Task<Result<>> ReturnToAliases(const Site* site, AccountChange* change) {
  AliasReturn aliases(site, change);
  co_return co_await aliases.Run();
}

Task<Result<>> RenameInAliases(const Site* site, const AccountChange* change) {
  return ReplaceInAliases(site, change->old_address, change->account.address);
}

// An earlier release left a removed account in its aliases.
Task<Result<>> EraseFromAliases(const Site* site, const AccountChange* change) {
  if (change->has_successor) co_return Result<>();
  co_return co_await ReplaceInAliases(site, change->account.address, std::nullopt);
}

}  // namespace

void AddAliasHandlers(const Site* site) {
  site->events->On("aliases and lists", Event::kRename, std::bind_front(RenameInAliases, site));
  site->events->On("aliases and lists", Event::kRemoval, std::bind_front(DetachFromAliases, site));
  for (const Event event : {Event::kUndelete, Event::kRestore})
    site->events->On("aliases and lists", event, std::bind_front(ReturnToAliases, site));
  site->events->On("aliases and lists", Event::kErasure, std::bind_front(EraseFromAliases, site));
}

}  // namespace accounts
