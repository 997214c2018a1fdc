#include "node/accounts/removal_expiry.h"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <string>
#include <utility>

#include "accounts/legal_hold.h"
#include "async/deadline.h"
#include "base/checked_clock.h"
#include "base/log.h"
#include "node/accounts/account_service.h"
#include "node/node_parts.h"
#include "store/deleted/deleted_mail.h"

namespace node {

using accounts::Removal;
using async::Task;
using base::Result;

Task<void> RemovalExpiry::Run() {
  // Deleted mail yields first, and the space of a purged account takes a moment to come free.
  constexpr int kSecondsShortMin = 5;
  constexpr int kSecondsBetweenExpiries = 60;
  int seconds_short = 0;
  int seconds_to_expiry = 0;
  // It grows, because just after a failover the partition of an interrupted removal may have no leader yet.
  int seconds_between = 1;
  for (std::uint64_t keep_days = 0;; co_await async::Sleep(std::chrono::seconds(1))) {
    if (!site_->mail->site_table().MayHave(Removal::kName)) continue;
    const std::uint64_t bytes = node_->store->deleted()->BytesToFree();
    seconds_short = bytes > 0 ? seconds_short + 1 : 0;
    if (seconds_short >= kSecondsShortMin) {
      co_await MakeRoom(bytes);
      seconds_short = 0;
    }
    const bool is_reloaded = keep_days != node_->config.undelete_keep_days;
    keep_days = node_->config.undelete_keep_days;
    if (!node_->accounts->IsCoordinator()) {
      seconds_to_expiry = 0;
      seconds_between = 1;
    } else if (--seconds_to_expiry < 0 || is_reloaded) {
      co_await Expire();
      seconds_to_expiry = seconds_between;
      seconds_between = std::min(2 * seconds_between, kSecondsBetweenExpiries);
    }
  }
}

Task<void> RemovalExpiry::Expire() {
  for (const auto& [key, row] : co_await ListRemovals()) {
    Result<> done;
    if (row.step != Removal::Step::kRemoved) {
      const auto from_leaders = site_->mail->ReadFromLeaders();
      const async::TaskLock::Held held = co_await site_->changes->Take();
      done = co_await accounts::ResumeRemoval(site_, accounts::AccountOfKey(key));
    } else if (MayExpire(key, row) &&
               base::AgeOf(*site_->clock, row.removed_at) >= std::chrono::days(node_->config.undelete_keep_days)) {
      done = co_await Purge(key);
    }
    if (done || accounts::IsNotFound(done)) continue;
    base::LogWarning("removed_account_stuck", {{"account", row.address},
                                               {"error", done.error().message()},
                                               {"do", "remove the cause; it is tried again each minute"}});
  }
}

Task<void> RemovalExpiry::MakeRoom(std::uint64_t bytes) {
  for (const auto& [key, row] : co_await ListRemovals()) {
    const store::AccountId id = accounts::AccountOfKey(key);
    if (!MayExpire(key, row) || !site_->mail->HasReplica(store::PartitionOf(id))) continue;
    // What fails now, as during a failover, is due again in the next round.
    const Result<store::Account> account = co_await site_->mail->FindAccount(id);
    if (!account || account->usage.bytes == 0 || !co_await Purge(key)) continue;
    base::LogWarning("removed_account_purged_early",
                     {{"account", row.address},
                      {"bytes", account->usage.bytes},
                      {"do", "grow the volume to keep removed accounts for all of undelete.keep_days"}});
    if (account->usage.bytes >= bytes) co_return;
    bytes -= account->usage.bytes;
  }
}

Task<RemovalExpiry::Rows> RemovalExpiry::ListRemovals() const {
  Rows rows = (co_await accounts::ListAllRows<Removal>(site_->mail)).value_or(Rows());
  std::ranges::sort(rows, {}, [](const auto& one) { return one.second.removed_at; });
  co_return rows;
}

// The purge checks for a legal hold itself. This only keeps its refusals out of the audit log.
bool RemovalExpiry::MayExpire(const std::string& key, const Removal& row) const {
  return row.step == Removal::Step::kRemoved && !row.is_replaced &&
         !accounts::IsHeld(site_->mail->site_table(), {.id = accounts::AccountOfKey(key), .address = row.address});
}

// As a command, so that it runs on the coordinator and is audited.
Task<Result<>> RemovalExpiry::Purge(std::string key) const {
  const admin::Caller caller{.actor = "posthorn", .client_ip = node_->config.HostName()};
  CO_RETURN_IF_ERROR(co_await node_->commands->table()->Run("user.purge", {{"account", key}}, caller));
  co_return Result<>();
}

}  // namespace node
