#include "auth/session_recheck.h"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <utility>
#include <vector>

#include "async/deadline.h"
#include "async/side_by_side.h"

namespace auth {
namespace {

// A partition without a leader must not hold up the accounts of the others for long.
constexpr std::size_t kRechecksAtOnce = 64;
constexpr std::chrono::seconds kRecheckTakesMax{1};

async::Task<void> Recheck(SessionRegistry* sessions, Directory* directory, SessionCredentials used, bool* has_all) {
  const auto answer = co_await async::WithDeadline(directory->Find(used.account), kRecheckTakesMax);
  if (answer && *answer) {
    if ((*answer)->password_hash != used.password_hash) sessions->End(used, EndReason::kPasswordChanged);
  } else if (answer && answer->error().code() == base::Errc::kNotFound) {
    sessions->End(used, EndReason::kAccountRemoved);
  } else {
    *has_all = false;
  }
}

}  // namespace

async::Task<bool> EndStaleSessions(SessionRegistry* sessions, Directory* directory) {
  // Taken before the lookups: a session that logs in meanwhile may have newer credentials than they find.
  std::vector<SessionCredentials> left = sessions->CredentialsInUse();
  bool has_all = true;
  while (!left.empty()) {
    std::vector<async::Task<void>> batch;
    for (; !left.empty() && batch.size() < kRechecksAtOnce; left.pop_back()) {
      batch.push_back(Recheck(sessions, directory, std::move(left.back()), &has_all));
    }
    co_await async::SideBySide(std::move(batch));
  }
  co_return has_all;
}

}  // namespace auth
