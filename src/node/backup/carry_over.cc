#include "node/backup/carry_over.h"

#include <chrono>
#include <cstdint>
#include <string>
#include <utility>

#include "accounts/legal_hold.h"
#include "accounts/lifecycle/removal.h"
#include "accounts/lifecycle/tombstone.h"
#include "accounts/login/login_state.h"
#include "async/deadline.h"
#include "base/log.h"
#include "node/accounts/account_service.h"
#include "node/backup/carried_state.h"
#include "node/node_parts.h"
#include "store/names.h"

namespace node {
namespace {

using async::Task;
using base::Result;

Task<Result<CarriedState>> LoadCarriedState(Node::Parts* parts) {
  ASSIGN_OR_CO_RETURN(Result<CarriedState> state,
                      co_await parts->file_worker.Run([config = parts->config] { return ReadCarriedState(config); }));
  co_return state;
}

// Errors: kNotFound (the backup does not have the account).
Task<Result<>> CarryOverHold(Node::Parts* parts, std::string key, std::string bytes) {
  const bool is_of_domain = key.starts_with('@');
  if (!is_of_domain) CO_RETURN_IF_ERROR(co_await parts->mail->FindAccount(accounts::AccountOfKey(key)));
  store::ValueChange row{.name = std::string(accounts::LegalHold::kName) + key, .bytes = std::move(bytes)};
  co_return co_await accounts::Commit(parts->accounts->site(), {std::move(row)});
}

// Errors: the same.
Task<Result<>> CarryOverLock(Node::Parts* parts, store::AccountId id) {
  const accounts::Site* const site = parts->accounts->site();
  const async::TaskLock::Held held = co_await site->changes->Take();
  accounts::AccountChange change;
  ASSIGN_OR_CO_RETURN(change.account, co_await site->mail->FindAccount(id));
  const std::string address = change.account.address;
  ASSIGN_OR_CO_RETURN(const store::Credentials credentials, co_await site->mail->FindCredentials(address));
  if (accounts::LoginState::Of(credentials.password_hash).is_locked) co_return Result<>();
  base::LogInfo("restore_lock_carried_over", {{"account", address}});
  co_return co_await site->events->RunAfter(co_await accounts::SetLockOf(site, address, true), accounts::Event::kLock,
                                            &change);
}

// Errors: the same, and those by which `user erase` refuses.
Task<Result<>> CarryOverErasure(Node::Parts* parts, store::AccountId id, std::uint32_t inbox_uid_validity) {
  const store::SiteTable& table = parts->mail->site_table();
  const Result<store::Account> account = co_await parts->mail->FindAccount(id);
  if (!accounts::IsNotFound(account)) CO_RETURN_IF_ERROR(account);
  boost::json::object request;
  if (account) {
    // Two restores of one backup give the same ids to the accounts that are created after them.
    ASSIGN_OR_CO_RETURN(const store::Mailbox inbox, co_await parts->mail->FindMailbox(id, std::string(store::kInbox)));
    if (inbox_uid_validity != 0 && inbox.uid_validity != inbox_uid_validity)
      co_return base::Error(base::Errc::kExists, account->address + " has its id, but may be another account");
    request["address"] = accounts::OwnAddressOf(table, *account);
    if (request["address"].as_string() != account->address) {
      request["removed"] = true;
      request["id"] = accounts::KeyOf(id);
    }
  } else {
    // The backup still has the traces of an account that was purged before it.
    const auto tombstone = accounts::FindRow<accounts::Tombstone>(table, accounts::KeyOf(id));
    if (!tombstone || tombstone->is_erased) co_return base::Error(account.error());
    // Without an id, the command would take a later account that was removed from this address.
    ASSIGN_OR_CO_RETURN(const auto removals, co_await accounts::ListAllRows<accounts::Removal>(parts->mail.get()));
    for (const auto& [key, removal] : removals) {
      if (removal.address == tombstone->address || accounts::AddressToReturnTo(table, removal) == tombstone->address)
        co_return base::Error(base::Errc::kExists, "another removed account has had its address");
    }
    request = {{"address", tombstone->address}, {"removed", true}};
  }
  CO_RETURN_IF_ERROR(co_await parts->commands->table()->Run("user.erase", std::move(request), {}));
  co_return Result<>();
}

Task<Result<>> CarryOverErasures(Node::Parts* parts) {
  ASSIGN_OR_CO_RETURN(const CarriedState state, co_await LoadCarriedState(parts));
  for (const auto& [id, inbox_uid_validity] : state.erased) {
    const Result<> begun = co_await CarryOverErasure(parts, id, inbox_uid_validity);
    if (begun || accounts::IsNotFound(begun)) continue;
    // A refusal is final: lifting a hold, perhaps years later, must not erase anybody.
    const base::Errc code = begun.error().code();
    if (code != base::Errc::kDenied && code != base::Errc::kExists && code != base::Errc::kInvalid) co_return begun;
    base::LogWarning("restore_erasure_refused", {{"account", accounts::KeyOf(id)},
                                                 {"why", begun.error().message()},
                                                 {"do", "remove the cause, and run `posthorn user erase`"}});
  }
  ASSIGN_OR_CO_RETURN(const Result<> removed,
                      co_await parts->file_worker.Run([config = parts->config] { return RemoveCarriedState(config); }));
  co_return removed;
}

}  // namespace

Task<Result<>> CarryOverHoldsAndLocks(Node::Parts* parts) {
  const Result<CarriedState> state = co_await LoadCarriedState(parts);
  if (accounts::IsNotFound(state)) co_return Result<>();
  CO_RETURN_IF_ERROR(state);
  for (const auto& [key, bytes] : state->holds) {
    if (const Result<> placed = co_await CarryOverHold(parts, key, bytes); !placed && !accounts::IsNotFound(placed))
      co_return placed;
  }
  for (const store::AccountId id : state->locked) {
    if (const Result<> locked = co_await CarryOverLock(parts, id); !locked && !accounts::IsNotFound(locked))
      co_return locked;
  }
  co_return Result<>();
}

Task<void> CarryOverAll(Node::Parts* parts) {
  constexpr std::chrono::milliseconds kRetriedEvery{250};
  constexpr int kTriesUntilWarning = 240;  // A restored cluster may need that long to form.
  for (const auto step : {CarryOverHoldsAndLocks, CarryOverErasures}) {
    for (int tries = 1;; ++tries) {
      const Result<> done = co_await step(parts);
      if (done || accounts::IsNotFound(done)) break;
      if (tries == kTriesUntilWarning) base::LogWarning("restore_carry_over_waits", {{"why", done.error().message()}});
      co_await async::Sleep(kRetriedEvery);
    }
  }
}

}  // namespace node
