#include "node/accounts/removal_expiry.h"

#include <chrono>
#include <cstdint>
#include <string>
#include <utility>

#include "accounts/legal_hold.h"
#include "base/checked_clock.h"
#include "base/log.h"

namespace node {

using accounts::Removal;
using async::Task;
using base::Result;

void RemovalExpiry::AddTo(admin::CommandTable* table) {
  table_ = table;
  table->Add<admin::op::UndeletePurge>(&RemovalExpiry::PurgeEarly, this);
}

service::Job RemovalExpiry::ExpiryJob() {
  return {.name = "expiry of removed accounts",
          .where = service::Where::kCoordinator,
          .trigger = &carried_over_,
          .watches = [this] { return site_->mail->site_table().revision() + config_->undelete_keep_days; },
          .run = [this] { return Expire(); }};
}

void RemovalExpiry::NoteCarriedOver() {
  is_carried_over_ = true;
  carried_over_.Wake();
}

Task<Result<service::NextRun>> RemovalExpiry::Expire() {
  if (!is_carried_over_) co_return service::NextRun::WhenWoken();
  const admin::Caller caller{.actor = "posthorn", .client_ip = config_->HostName()};
  ASSIGN_OR_CO_RETURN(const Rows rows, co_await accounts::ListAllRows<Removal>(site_->mail));
  Result<> all_done;
  for (const auto& [key, row] : rows) {
    Result<> done;
    if (row.step != Removal::Step::kRemoved) {
      const auto from_leaders = site_->mail->ReadFromLeaders();
      const async::TaskLock::Held held = co_await site_->changes->Take();
      done = co_await accounts::ResumeRemoval(site_, accounts::AccountOfKey(key));
    } else if (MayPurge(key, row, site_->keep_removed())) {
      done = co_await Purge(key, caller);
    }
    if (done || accounts::IsNotFound(done)) continue;
    base::LogWarning("removed_account_stuck", {{"account", row.address},
                                               {"error", done.error().message()},
                                               {"do", "remove the cause; it is tried again each minute"}});
    all_done = std::move(done).error().In(row.address);
  }
  CO_RETURN_IF_ERROR(all_done);
  co_return service::NextRun::After(std::chrono::minutes(1));
}

// One call does a limited amount, so that its client gets an answer in time.
admin::Answer RemovalExpiry::PurgeEarly(admin::op::UndeletePurge request) {
  constexpr std::uint64_t kAccountsPerCall = 100;
  constexpr std::uint64_t kBytesPerCall = 1u << 30;
  const std::chrono::days age(request.older_than_days);
  ASSIGN_OR_CO_RETURN(const Rows rows, co_await accounts::ListAllRows<Removal>(site_->mail));
  std::uint64_t purged = 0;
  Result<> all_purged;
  for (const auto& [key, row] : rows) {
    if (purged == kAccountsPerCall) break;
    if (!MayPurge(key, row, age)) continue;
    if (Result<> done = co_await Purge(key, request.caller()); !done) {
      if (!accounts::IsNotFound(done)) all_purged = std::move(done);
      continue;
    }
    base::LogInfo("removed_account_purged_early", {{"account", row.address}});
    purged += 1;
  }
  ASSIGN_OR_CO_RETURN(const store::Usage mail, co_await deleted_->Purge(age, kBytesPerCall));
  const bool has_more = purged == kAccountsPerCall || mail.bytes >= kBytesPerCall;
  // An account that cannot be purged must not keep the rest from making room.
  if (!has_more) CO_RETURN_IF_ERROR(all_purged);
  co_return boost::json::object{{"accounts", purged}, {"mails", mail.mails}, {"more", has_more}};
}

// The purge checks for a legal hold itself. This only keeps its refusals out of the audit log.
bool RemovalExpiry::MayPurge(const std::string& key, const Removal& row, std::chrono::days age) const {
  return row.step == Removal::Step::kRemoved && !row.is_replaced && base::AgeOf(*site_->clock, row.removed_at) >= age &&
         !accounts::IsHeld(site_->mail->site_table(), {.id = accounts::AccountOfKey(key), .address = row.address});
}

// As a command, so that it runs on the coordinator and is audited.
Task<Result<>> RemovalExpiry::Purge(std::string key, admin::Caller caller) const {
  CO_RETURN_IF_ERROR(co_await table_->Run("user.purge", {{"account", key}}, std::move(caller)));
  co_return Result<>();
}

}  // namespace node
