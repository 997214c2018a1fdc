#include "store/engine/quota_warnings.h"

#include <utility>

#include "async/deadline.h"
#include "base/log.h"

namespace store {

void QuotaWarnings::Start(AccountId account) {
  waiting_.push_back(account);
  if (is_running_ || group_->stopping()) return;
  is_running_ = true;
  group_->Spawn(Run());
}

async::Task<void> QuotaWarnings::Run() {
  while (!waiting_.empty()) {
    const AccountId account = waiting_.back();
    waiting_.pop_back();
    const auto delivered = co_await deliver_(account);
    if (delivered.has_value()) continue;
    const base::Errc code = delivered.error().code();
    if (code == base::Errc::kBusy || code == base::Errc::kNoSpace) {
      StartLater(account);
      continue;
    }
    base::LogWarning("quota_warning_failed", {{"account", account.value()},
                                              {"error", delivered.error().message()},
                                              {"note", "it is delivered after the next start"}});
  }
  is_running_ = false;
}

void QuotaWarnings::StartLater(AccountId account) {
  if (put_off_.empty()) group_->Spawn(Retry());
  put_off_.push_back(account);
}

async::Task<void> QuotaWarnings::Retry() {
  co_await async::Sleep(retry_after_);
  for (const AccountId account : std::exchange(put_off_, {})) Start(account);
}

}  // namespace store
