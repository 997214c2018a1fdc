#include "accounts/identity/settlement.h"

#include <chrono>
#include <deque>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "accounts/aliases.h"
#include "accounts/domains.h"
#include "accounts/identity/binding.h"
#include "accounts/identity/move.h"
#include "accounts/lifecycle/handlers.h"
#include "accounts/lifecycle/removal.h"
#include "accounts/profile.h"
#include "base/log.h"
#include "mail/address/removed_address.h"

namespace accounts {
namespace {

using async::Task;
using base::Errc;
using base::Result;

constexpr const char* kDirectoryActor = "directory";

// One address, and then the new addresses of those who were in its way.
class Settlement {
 public:
  explicit Settlement(IdentityParts parts) : parts_(parts), site_(parts.site), mail_(parts.site->mail) {}

  // What is left after that many is settled when its address is looked up.
  Task<Result<>> Run(std::string address) {
    constexpr int kChainMax = 100;
    CO_RETURN_IF_ERROR(co_await ResumeMoves(site_));
    Result<> first = co_await PlaceOrRecord(std::move(address));
    for (int step = 0; step < kChainMax && !next_.empty(); ++step) {
      std::string next = std::move(next_.front());
      next_.pop_front();
      base::Ignore(co_await PlaceOrRecord(std::move(next)));  // A lookup of that address tries again.
    }
    co_return first;
  }

 private:
  Task<Result<>> PlaceOrRecord(std::string address) {
    Result<> placed = co_await Place(address);
    if (!IsRefusedMove(placed)) co_return placed;
    CO_RETURN_IF_ERROR(co_await NoteDoubt(
        site_, std::move(address), {.reason = IdentityDoubt::Reason::kBlocked, .detail = placed.error().message()}));
    co_return placed;
  }

  Task<Result<>> Place(std::string address) {
    if (const Result<store::Account> holder = co_await mail_->FindAccount(address))
      CO_RETURN_IF_ERROR(co_await ResumeRemoval(site_, holder->id));
    ASSIGN_OR_CO_RETURN(const std::optional<directory::User> user, co_await parts_.directories->PeekUser(address));
    if (!user) co_return Result<>();
    ASSIGN_OR_CO_RETURN(const Standing standing, co_await parts_.directories->Examine(address, user->id));
    if (standing.verdict == Standing::Verdict::kDoubt) co_return co_await NoteDoubt(site_, address, standing.doubt);
    if (standing.verdict != Standing::Verdict::kChange) co_return Result<>();
    // A doubt has emptied the caches already, and nothing is cached for its address while it lasts.
    if (!mail_->site_table().Find(IdentityDoubt::kName, address))
      CO_RETURN_IF_ERROR(co_await Commit(site_, {NewStamp(kIdentityStampKey)}));
    if (standing.holder) CO_RETURN_IF_ERROR(co_await Vacate(standing));
    if (standing.own) {
      CO_RETURN_IF_ERROR(co_await Bring(*standing.own, address));
    } else {
      CO_RETURN_IF_ERROR(co_await DropFormerAddress(site_, address));
    }
    co_return co_await ClearDoubt(mail_, std::move(address));
  }

  // The holder waits at a parking address if its new one is not free yet, as in a swap.
  Task<Result<>> Vacate(Standing standing) {
    const store::Account& holder = *standing.holder;
    const std::string guess = standing.own ? standing.own->address : std::string();
    ASSIGN_OR_CO_RETURN(const std::optional<std::string> to,
                        co_await parts_.directories->FindNewAddress(holder.address, standing.binding.id, guess));
    if (!to) co_return co_await Replace(holder);
    const Result<store::Account> other = co_await mail_->FindAccount(*to);
    if (IsNotFound(other)) co_return co_await Bring(holder, *to);
    CO_RETURN_IF_ERROR(other);
    next_.push_back(*to);
    CO_RETURN_IF_ERROR(co_await MoveAccount(site_, holder, ParkingAddressOf(holder)));
    co_await Audit("directory.rename", holder.address + " " + ParkingAddressOf(holder));
    co_return Result<>();
  }

  Task<Result<>> Replace(store::Account holder) {
    AccountChange change{.account = holder, .actor = kDirectoryActor};
    CO_RETURN_IF_ERROR(co_await ReplaceAccount(site_, &change));
    co_await Audit("directory.replace", holder.address);
    co_return Result<>();
  }

  Task<Result<>> Bring(store::Account own, std::string address) {
    // A rename takes over an alias that leads to the account itself.
    if (FindRow<Alias>(mail_->site_table(), AliasKey(address)).value_or(Alias()).targets != std::vector{own.address})
      CO_RETURN_IF_ERROR(co_await DropFormerAddress(site_, address));
    if (mail::IsRemovedAddress(own.address)) {
      AccountChange change{.actor = kDirectoryActor};
      CO_RETURN_IF_ERROR(co_await UndeleteAccount(site_, own.id, address, &change));
      co_await Audit("directory.undelete", std::move(address));
      co_return Result<>();
    }
    CO_RETURN_IF_ERROR(co_await MoveAccount(site_, own, address));
    base::LogInfo("account_renamed", {{"account", own.address}, {"to", address}, {"by", kDirectoryActor}});
    co_await Audit("directory.rename", own.address + " " + address);
    if (own.address != ParkingAddressOf(own)) co_return Result<>();
    CO_RETURN_IF_ERROR(co_await DropFormerAddress(site_, own.address));
    co_return co_await EditProfile(mail_, own.id,
                                   [&own](Profile* profile) { std::erase(profile->former_addresses, own.address); });
  }

  Task<void> Audit(std::string action, std::string target) {
    AuditEntry entry{
        .actor = kDirectoryActor, .source = kDirectoryActor, .action = std::move(action), .target = std::move(target)};
    co_await parts_.audit->Add(std::move(entry), std::chrono::seconds(1));
  }

  const IdentityParts parts_;
  const Site* site_;
  gateway::Client* mail_;
  std::deque<std::string> next_;
};

// The account keeps its directory id. That its old address was gone says nothing about the new one.
Task<Result<>> KeepBindingOnRename(const Site* site, AccountChange* change) {
  CO_RETURN_IF_ERROR(co_await ClearDoubt(site->mail, change->old_address));
  ASSIGN_OR_CO_RETURN(const Binding binding, co_await ReadBinding(site->mail, change->account));
  if (!binding.was_gone) co_return Result<>();
  co_return co_await Bind(site->mail, change->account.id, binding, binding.id);
}

// A cached answer would lead to an address without an account, and so to a bounce.
Task<Result<>> ReleaseAddress(IdentityParts parts, AccountChange* change) {
  CO_RETURN_IF_ERROR(co_await ClearDoubt(parts.site->mail, change->account.address));
  if (!change->is_replaced || !parts.directories->Has(DomainOf(change->account.address))) co_return Result<>();
  co_return co_await Commit(parts.site, {NewStamp(kIdentityStampKey)});
}

// Whoever undeletes an account gives it to the user who has the address now.
Task<Result<>> BindUndeleted(IdentityParts parts, AccountChange* change) {
  gateway::Client* const mail = parts.site->mail;
  const store::Account& account = change->account;
  if (!parts.directories->Has(DomainOf(account.address))) co_return Result<>();
  ASSIGN_OR_CO_RETURN(const std::optional<directory::User> user, co_await parts.directories->PeekUser(account.address));
  if (!user) co_return Result<>();
  ASSIGN_OR_CO_RETURN(const Standing standing, co_await parts.directories->Examine(account.address, user->id));
  if (standing.own) CO_RETURN_IF_ERROR(co_await Unbind(mail, standing.own->id));
  if (standing.is_team) co_return Result<>();
  co_return co_await Bind(mail, account.id, standing.binding, user->id);
}

Task<Result<>> UnbindAccount(const Site* site, const AccountChange* change) {
  return Unbind(site->mail, change->account.id);
}

}  // namespace

Task<Result<>> SettleAddress(IdentityParts parts, std::string address) {
  const auto from_leaders = parts.site->mail->ReadFromLeaders();
  CO_RETURN_IF_ERROR(co_await parts.site->mail->AwaitSiteRevision());
  Settlement settlement(parts);
  co_return co_await settlement.Run(std::move(address));
}

Task<Result<>> ReplaceAccount(const Site* site, AccountChange* change) {
  const std::string address = change->account.address;
  change->is_replaced = true;
  // An operator would only be warned. But the next person with an archive's address would get everybody's mail.
  AccountChange strict{.account = change->account, .actor = kDirectoryActor};
  CO_RETURN_IF_ERROR(co_await CheckIsNoArchive(site, &strict));
  // It would stay, and send the next person's mail to those who have got the leaver's.
  const store::SiteTable& table = site->mail->site_table();
  const std::optional<Alias> alias = FindRow<Alias>(table, AliasKey(address));
  if ((alias && alias->use == Alias::Use::kPlain) || table.Find(MailingList::kName, AliasKey(address)))
    co_return base::Error(Errc::kExists, "an alias or a list forwards the mail for " + address + "; remove it first");
  CO_RETURN_IF_ERROR(co_await SetAccountAside(site, change));
  base::LogWarning("account_replaced", {{"account", address},
                                        {"id", KeyOf(change->account.id)},
                                        {"do", "its mail is kept; see `posthorn user removed`"}});
  co_return Result<>();
}

Task<Result<>> DropFormerAddress(const Site* site, std::string address) {
  ASSIGN_OR_CO_RETURN(const std::optional<Alias> alias, co_await ReadRow<Alias>(site->mail, AliasKey(address)));
  if (!alias || alias->use == Alias::Use::kPlain) co_return Result<>();
  CO_RETURN_IF_ERROR(CheckIsNotFormerAddressOfArchive(site, address));
  if (alias->use == Alias::Use::kFormerAddress) co_return co_await Commit(site, {RemoveRow<Alias>(AliasKey(address))});
  co_return base::Error(Errc::kExists, "a rename of " + address + " is not complete; run `posthorn user rename` again");
}

void AddBindingHandlers(IdentityParts parts) {
  const Site* const site = parts.site;
  site->events->On("directory id", Event::kRename, std::bind_front(KeepBindingOnRename, site));
  site->events->On("directory id", Event::kRemoval, std::bind_front(ReleaseAddress, parts));
  site->events->On("directory id", Event::kUndelete, std::bind_front(BindUndeleted, parts));
  site->events->On("directory id", Event::kPurge, std::bind_front(UnbindAccount, site));
}

}  // namespace accounts
