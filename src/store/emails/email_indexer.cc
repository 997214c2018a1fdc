#include "store/emails/email_indexer.h"

#include <algorithm>
#include <string>

#include "base/checked_clock.h"
#include "base/random.h"
#include "store/emails/email_queries.h"
#include "store/engine/engine.h"

namespace store {
namespace {

// A hand-over of the partition waits for the calls that are running.
constexpr std::chrono::seconds kCatchUpWait{1};
constexpr std::chrono::days kBetweenLogMarks{1};
constexpr std::size_t kHeadersAtOnce = 250;
constexpr std::size_t kFewHeaders = 16;
constexpr std::uint64_t kThreadHeaderBytesMax = 128u << 10;

}  // namespace

IndexEmailsEntry EmailIndexer::NewEntry(AccountId account) {
  return {.account = NumberOf(account), .era = std::max<std::uint64_t>(base::SecureRandom64(), 1)};
}

async::Task<base::Result<bool>> EmailIndexer::CatchUp(AccountId account) {
  const auto [found, is_new] = runs_.try_emplace(account);
  if (is_new) found->second = std::make_shared<Run>(executor_);
  const std::shared_ptr<Run> run = found->second;
  const std::uint64_t wanted = run->wanted = run->begun + 1;
  if (is_new) engine_->background().Spawn(Work(account, run));
  // Only a step that completes or fails ends the wait, and the step at work may be too early for this call.
  for (int wait = 0; wait < 2 && run->completed < wanted && !run->error.has_value(); ++wait) {
    co_await run->progress.WaitFor(std::chrono::milliseconds(kCatchUpWait) / 2);
  }
  if (run->completed < wanted && run->error.has_value()) co_return base::Error(*run->error);
  co_return run->completed >= wanted;
}

async::Task<void> EmailIndexer::Work(AccountId account, std::shared_ptr<Run> run) {
  base::Result<> worked = co_await WorkUntilDone(account, run.get());
  // The next call tries again.
  if (!worked.has_value()) run->error = std::move(worked).error();
  runs_.erase(account);
  run->progress.NotifyAll();
}

async::Task<base::Result<>> EmailIndexer::WorkUntilDone(AccountId account, Run* run) {
  for (bool may_expire = true; may_expire || run->completed < run->wanted;) {
    if (run->completed >= run->wanted) {
      ASSIGN_OR_CO_RETURN(may_expire, co_await ExpiryStep(account));
      continue;
    }
    const std::uint64_t step = ++run->begun;
    ASSIGN_OR_CO_RETURN(const bool has_more, co_await IndexStep(account, run));
    if (has_more) continue;
    run->completed = step;
    run->progress.NotifyAll();
  }
  co_return base::Result<>();
}

async::Task<base::Result<bool>> EmailIndexer::IndexStep(AccountId account, Run* run) {
  const replog::PartitionId partition = PartitionOf(account);
  ASSIGN_OR_CO_RETURN(IndexPlan plan, co_await engine_->Read(partition, [account](const ReadView& view) {
    return QueryIndexPlan(view, account);
  }));
  if (!plan.is_needed) co_return false;
  IndexEmailsEntry entry = NewEntry(account);
  entry.ranges = std::move(plan.ranges);
  for (IndexEmailsEntry::Range& range : entry.ranges) {
    for (std::span rest(range.messages); !rest.empty(); rest = rest.subspan(std::min(rest.size(), kHeadersAtOnce))) {
      CO_RETURN_IF_ERROR(co_await AddThreadKeys(MakeId<MailboxId>(partition, range.mailbox),
                                                rest.first(std::min(rest.size(), kHeadersAtOnce))));
    }
  }
  if (!plan.deleted_mailboxes.empty()) {
    const auto query = [account, mailboxes = plan.deleted_mailboxes, after = run->orphans_after](const ReadView& view) {
      return QueryOrphans(view, account, mailboxes, after);
    };
    ASSIGN_OR_CO_RETURN(Orphans orphans, co_await engine_->Scan(partition, query));
    // Rows that contradict each other must not keep this task proposing for ever.
    if (std::exchange(run->orphans_after, orphans.last) == 0 && orphans.ids.empty())
      co_return ReadView::UnreadableRow();
    entry.orphans = std::move(orphans.ids);
  }
  ASSIGN_OR_CO_RETURN(const std::string missed, co_await engine_->Propose(partition, EntryType::kIndexEmails, entry));
  co_return plan.has_more_mail || !plan.deleted_mailboxes.empty() || !missed.empty();
}

async::Task<base::Result<>> EmailIndexer::AddThreadKeys(MailboxId mailbox,
                                                        std::span<IndexEmailsEntry::Message> messages) {
  async::TaskLock::Held held;
  if (messages.size() > kFewHeaders) held = co_await large_read_.Take();
  std::vector<std::uint32_t> uids;
  for (const IndexEmailsEntry::Message& message : messages) uids.push_back(message.uid);
  ASSIGN_OR_CO_RETURN(std::vector<std::optional<std::string>> headers,
                      co_await store_->ReadMany(mailbox, uids, MailPart::kHeader));
  for (std::size_t i = 0; i < uids.size(); ++i) {
    if (headers[i].has_value()) continue;
    base::Result<std::string> start = co_await store_->ReadMessage(mailbox, uids[i], 0, kThreadHeaderBytesMax);
    // A thread is for good, so it is not chosen without the header while that may still be read. A message that is
    // damaged gets a thread of its own.
    const bool may_pass = !start.has_value() &&
                          (start.error().code() == base::Errc::kBusy || start.error().code() == base::Errc::kTimeout);
    if (may_pass) co_return std::move(start).error();
    headers[i] = std::move(start).value_or(std::string());
  }
  co_return co_await engine_->readers().Run([&] {
    for (std::size_t i = 0; i < messages.size(); ++i) messages[i].thread_keys = ThreadKeysOf(headers[i].value_or(""));
  });
}

async::Task<base::Result<bool>> EmailIndexer::ExpiryStep(AccountId account) {
  ASSIGN_OR_CO_RETURN(const LogRow log, co_await engine_->Read(PartitionOf(account), [account](const ReadView& view) {
    return QueryLogRow(view, account);
  }));
  const base::Clock& clock = engine_->clock();
  ExpireEmailsEntry entry{.account = NumberOf(account)};
  for (const LogRow::Mark& mark : log.marks) {
    if (base::AgeOf(clock, mark.time) < kTombstoneLifetime) break;
    entry.up_to = mark.number;
  }
  const bool has_recent_mark = !log.marks.empty() && base::AgeOf(clock, log.marks.back().time) < kBetweenLogMarks;
  if (!has_recent_mark && log.state.number > log.expired) entry.now = clock.WallNow();
  if (!entry.now.has_value() && entry.up_to <= log.expired) co_return false;
  CO_RETURN_IF_ERROR(co_await engine_->Propose(PartitionOf(account), EntryType::kExpireEmails, entry));
  co_return entry.up_to > log.expired;
}

}  // namespace store
