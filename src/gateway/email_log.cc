#include "gateway/email_log.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "base/random.h"
#include "gateway/client_ask.h"

namespace gateway {
namespace {

// Less than the time after which common clients and proxies give a request up.
constexpr std::chrono::seconds kIndexingWaitMax{20};

}  // namespace

async::Task<base::Result<store::LogPage>> EmailLog::Read(store::LogCursor cursor, store::LogDetail detail) const {
  const auto end = std::chrono::steady_clock::now() + kIndexingWaitMax;
  for (bool has_caught_up = false;; has_caught_up = true) {
    ASSIGN_OR_CO_RETURN(std::optional<store::LogPage> page,
                        co_await client_->Ask<call::ReadEmailLog>(account_, cursor, detail, has_caught_up));
    if (page.has_value()) co_return *std::move(page);
    CO_RETURN_IF_ERROR(co_await CatchUp(end));
  }
}

async::Task<base::Result<std::uint64_t>> EmailLog::Era() const {
  co_return co_await client_->Ask<call::OpenEmailLog>(account_);
}

async::Task<base::Result<>> EmailLog::Advance(store::LogAdvance advance) const {
  co_return co_await client_->Ask<call::AdvanceEmailLog>(account_, std::move(advance), base::SecureRandom64());
}

async::Task<base::Result<std::vector<store::MessageIds>>> EmailLog::FindIds(store::MailboxId mailbox, std::string user,
                                                                            std::vector<std::uint32_t> uids,
                                                                            bool wants_threads) const {
  const auto end = std::chrono::steady_clock::now() + kIndexingWaitMax;
  const auto lacks_thread = [](const store::MessageIds& ids) { return !ids.thread.has_value(); };
  std::vector<store::MessageIds> all;
  bool has_caught_up = false;
  for (auto next = uids.begin(); next != uids.end();) {
    const auto last = next + std::min<std::ptrdiff_t>(uids.end() - next, store::EmailIndex::kIdsAtOnce);
    std::vector<std::uint32_t> some(next, last);
    ASSIGN_OR_CO_RETURN(const std::vector<store::MessageIds> found,
                        co_await client_->Ask<call::FindEmailIds>(mailbox, user, std::move(some), wants_threads));
    if (wants_threads && !has_caught_up && std::ranges::any_of(found, lacks_thread)) {
      CO_RETURN_IF_ERROR(co_await CatchUp(end));
      has_caught_up = true;
      continue;
    }
    all.insert(all.end(), found.begin(), found.end());
    next = last;
  }
  co_return all;
}

async::Task<base::Result<>> EmailLog::CatchUp(std::chrono::steady_clock::time_point end) const {
  while (std::chrono::steady_clock::now() < end) {
    ASSIGN_OR_CO_RETURN(const bool is_done, co_await client_->Ask<call::CatchUpEmailLog>(account_));
    if (is_done) co_return base::Result<>();
  }
  co_return base::Error(base::Errc::kBusy, "the mail of this account is still being indexed; try again shortly");
}

}  // namespace gateway
