#include "node/backup/carry_over.h"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <functional>
#include <string>
#include <utility>

#include "accounts/legal_hold.h"
#include "accounts/lifecycle/offboarding.h"
#include "accounts/lifecycle/removal.h"
#include "accounts/lifecycle/tombstone.h"
#include "accounts/login/login_state.h"
#include "admin/operations/node.h"
#include "async/deadline.h"
#include "base/log.h"
#include "node/accounts/account_service.h"
#include "node/backup/carried_state.h"
#include "node/cluster/restored_cluster.h"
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
  if (const bool is_of_domain = key.starts_with('@'); !is_of_domain) {
    const Result<store::Account> account = co_await parts->mail->FindAccount(accounts::AccountOfKey(key));
    if (accounts::IsNotFound(account)) {
      base::LogWarning("restore_hold_dropped",
                       {{"account", NameOfHold(key, bytes)},
                        {"do", "the backup lacks this account; keep the replaced volume, which has its mail"}});
    }
    CO_RETURN_IF_ERROR(account);
  }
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

// Errors: kExists.
Result<> CheckIsErasedAccount(const std::string& address, std::uint32_t restored, std::uint32_t erased) {
  if (erased != 0 && restored == erased) return {};
  return base::Error(base::Errc::kExists, address + " has the id of an erased account, but may be another one");
}

// Errors: kNotFound (the backup has nothing of the account), and those by which `user erase` refuses.
Task<Result<>> CarryOverErasure(Node::Parts* parts, store::AccountId id, std::uint32_t inbox_uid_validity) {
  const store::SiteTable& table = parts->mail->site_table();
  const Result<store::Account> account = co_await parts->mail->FindAccount(id);
  if (!accounts::IsNotFound(account)) CO_RETURN_IF_ERROR(account);
  boost::json::object request;
  if (account) {
    ASSIGN_OR_CO_RETURN(const store::Mailbox inbox, co_await parts->mail->FindMailbox(id, std::string(store::kInbox)));
    const std::string address = accounts::OwnAddressOf(table, *account);
    CO_RETURN_IF_ERROR(CheckIsErasedAccount(address, inbox.uid_validity, inbox_uid_validity));
    request["address"] = address;
    if (address != account->address) {
      request["removed"] = true;
      request["id"] = accounts::KeyOf(id);
    }
  } else {
    // The backup still has the traces of an account that was purged before it.
    const auto tombstone = accounts::FindRow<accounts::Tombstone>(table, accounts::KeyOf(id));
    if (!tombstone || tombstone->is_erased) co_return base::Error(account.error());
    CO_RETURN_IF_ERROR(CheckIsErasedAccount(tombstone->address, tombstone->inbox_uid_validity, inbox_uid_validity));
    // Without an id, the command would take a later account that was removed from this address.
    ASSIGN_OR_CO_RETURN(const auto removals, co_await accounts::ListAllRows<accounts::Removal>(parts->mail.get()));
    for (const auto& [key, removal] : removals) {
      if (removal.address == tombstone->address || accounts::AddressToReturnTo(table, removal) == tombstone->address)
        co_return base::Error(base::Errc::kExists, "another removed account has had the address " + tombstone->address);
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
                                                 {"do", "if the account is to be erased, run `posthorn user erase`"}});
  }
  ASSIGN_OR_CO_RETURN(const Result<> removed,
                      co_await parts->file_worker.Run([config = parts->config] { return RemoveCarriedState(config); }));
  co_return removed;
}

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
  for (const store::AccountId id : state->offboarded) {
    const Result<> marked = co_await accounts::MarkAsOffboarded(parts->mail.get(), id);
    if (!marked && !accounts::IsNotFound(marked)) co_return marked;
  }
  co_return Result<>();
}

// Each node knows only the locks of the partitions that its volume had, and a new machine knows none. A node that does
// not answer once the cluster has formed is not awaited.
Task<Result<>> CheckOtherNodesHaveLocked(Node::Parts* parts, const admin::EveryNode* every_node) {
  ASSIGN_OR_CO_RETURN(const bool is_forming, co_await parts->file_worker.Run([config = parts->config] {
    return IsMarkedRestoredWithCluster(config);
  }));
  if (is_forming) co_return base::Error(base::Errc::kBusy, "the restored cluster has not formed yet");
  const auto is_at_work = [](const boost::json::object& report) { return report.at("locking") == true; };
  if (std::ranges::any_of(co_await every_node->Run("node.carry_over", {}), is_at_work))
    co_return base::Error(base::Errc::kBusy, "another node has not placed its locks yet; see its log");
  co_return Result<>();
}

Task<void> RepeatUntilDone(std::function<Task<Result<>>()> step) {
  constexpr std::chrono::milliseconds kRetriedEvery{250};
  constexpr int kTriesUntilWarning = 240;  // A restored cluster may need that long to form.
  for (int tries = 1;; ++tries) {
    const Result<> done = co_await step();
    if (done || accounts::IsNotFound(done)) co_return;
    if (tries == kTriesUntilWarning) {
      base::LogWarning("restore_carry_over_waits",
                       {{"why", done.error().message()},
                        {"do",
                         "remove the cause; deleting `carried-state` in data_folder gives up that node's locks, "
                         "erasures and holds"}});
    }
    co_await async::Sleep(kRetriedEvery);
  }
}

admin::Answer ReportCarryOver(const Node::Parts* parts, admin::op::NodeCarryOver /*request*/) {
  co_return boost::json::object{{"locking", parts->has_locks_to_carry.load()}};
}

}  // namespace

Task<void> BeginCarryOver(Node::Parts* parts) {
  if (parts->replicas == nullptr) {
    const Result<> placed = co_await CarryOverHoldsAndLocks(parts);
    parts->has_locks_to_carry = !placed.has_value();
    co_return;
  }
  parts->has_locks_to_carry = !accounts::IsNotFound(co_await LoadCarriedState(parts));
  parts->awaits_locks_of_others = IsMarkedRestoredWithCluster(parts->config);
}

Task<void> CarryOverAll(Node::Parts* parts, const admin::EveryNode* every_node) {
  if (parts->has_locks_to_carry) co_await RepeatUntilDone(std::bind_front(CarryOverHoldsAndLocks, parts));
  parts->has_locks_to_carry = false;
  // Before the erasures, which a hold from another node's volume may forbid.
  if (parts->awaits_locks_of_others)
    co_await RepeatUntilDone(std::bind_front(CheckOtherNodesHaveLocked, parts, every_node));
  parts->awaits_locks_of_others = false;
  co_await RepeatUntilDone(std::bind_front(CarryOverErasures, parts));
}

Task<Result<>> AwaitCarriedLocks(const Node::Parts* parts) {
  constexpr std::chrono::milliseconds kCheckedEvery{100};
  constexpr int kChecksMax = 100;
  for (int checks = 0; parts->has_locks_to_carry || parts->awaits_locks_of_others; ++checks) {
    if (checks == kChecksMax)
      co_return base::Error(base::Errc::kBusy, "the locks from before the restore are not in force yet");
    co_await async::Sleep(kCheckedEvery);
  }
  co_return Result<>();
}

void AddCarryOverCommand(Node::Parts* parts, admin::CommandTable* table) {
  table->Add<admin::op::NodeCarryOver>(ReportCarryOver, parts);
}

}  // namespace node
