#include "auth/session_recheck.h"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <optional>
#include <utility>
#include <vector>

#include "async/deadline.h"
#include "async/side_by_side.h"

namespace auth {
namespace {

// A partition without a leader must not hold up the accounts of the others for long.
constexpr std::size_t kRechecksAtOnce = 64;
constexpr std::chrono::seconds kRecheckTakesMax{1};

// Nothing: the sessions may stay.
async::Task<base::Result<std::optional<EndReason>>> FindReason(const RecheckParts* parts, SessionCredentials used) {
  const base::Result<Credentials> found = co_await parts->directory->Find(used.account);
  if (!found && found.error().code() == base::Errc::kNotFound) co_return EndReason::kAccountRemoved;
  CO_RETURN_IF_ERROR(found);
  // An administrator may have logged in as a user who is locked.
  if (found->password_hash == used.password_hash) co_return std::nullopt;
  if (found->is_locked) co_return EndReason::kKicked;
  if (!IsSessionKeyOfAppPassword(used.password_hash)) co_return EndReason::kPasswordChanged;
  ASSIGN_OR_CO_RETURN(const auto passwords, co_await parts->methods->ListAppPasswords(used.account));
  if (std::ranges::find(passwords, used.password_hash, &AppPassword::SessionKey) != passwords.end())
    co_return std::nullopt;
  co_return EndReason::kPasswordChanged;
}

async::Task<void> Recheck(const RecheckParts* parts, SessionCredentials used, bool* has_all) {
  const auto answer = co_await async::WithDeadline(FindReason(parts, used), kRecheckTakesMax);
  if (!answer || !*answer) {
    *has_all = false;
  } else if (const std::optional<EndReason> reason = **answer) {
    parts->sessions->End(used, *reason);
  }
}

}  // namespace

async::Task<bool> EndStaleSessions(RecheckParts parts, AccountChoice is_chosen) {
  // Taken before the lookups: a session that logs in meanwhile may have newer credentials than they find.
  std::vector<SessionCredentials> left = parts.sessions->CredentialsInUse();
  if (is_chosen) std::erase_if(left, [&](const SessionCredentials& used) { return !is_chosen(used.account); });
  bool has_all = true;
  while (!left.empty()) {
    std::vector<async::Task<void>> batch;
    for (; !left.empty() && batch.size() < kRechecksAtOnce; left.pop_back()) {
      batch.push_back(Recheck(&parts, std::move(left.back()), &has_all));
    }
    co_await async::SideBySide(std::move(batch));
  }
  co_return has_all;
}

}  // namespace auth
