#include "node/storage/mail_tally.h"

#include <algorithm>
#include <chrono>
#include <string>
#include <utility>
#include <vector>

#include "gateway/host.h"
#include "mail/address/archive_shard.h"
#include "mail/address/removed_address.h"
#include "store/account_admin.h"
#include "store/deleted/deleted_mail.h"

namespace node {
namespace {

constexpr std::chrono::minutes kTallyEvery{1};
constexpr std::chrono::milliseconds kTallyWaitMax{300};
// A count is followed by a pause this many times as long, which bounds its share of the index's thread for scans.
constexpr int kTallyPauseFactor = 100;
constexpr int kTallyPauseFactorOnRequest = 10;
constexpr std::uint32_t kTalliedAtOnce = 1000;

struct UsageSum {
  std::uint64_t bytes = 0;
  std::uint64_t accounts = 0;
};

// The shard of an archive takes space, but does not count as an account.
async::Task<base::Result<UsageSum>> SumUsage(store::MailStore* store, replog::PartitionId partition) {
  const std::vector partitions{partition};
  UsageSum sum;
  for (std::string after;;) {
    ASSIGN_OR_CO_RETURN(const auto listed, co_await store->ListAccountsOf(partitions, after, kTalliedAtOnce));
    for (const store::Account& account : listed) {
      sum.bytes += account.usage.bytes;
      sum.accounts += mail::IsShardAddress(account.address) ? 0 : 1;
    }
    if (listed.size() < kTalliedAtOnce) co_return sum;
    after = listed.back().address;
  }
}

async::Task<base::Result<std::uint64_t>> SumRemovedBytes(store::MailStore* store, replog::PartitionId partition) {
  const std::vector partitions{partition};
  store::AccountQuery query{.limit = kTalliedAtOnce};
  query.domains.emplace_back(mail::kRemovedDomain);
  for (std::uint64_t bytes = 0;;) {
    ASSIGN_OR_CO_RETURN(const auto listed, co_await store->admin()->Search(partitions, query));
    for (const store::ListedAccount& one : listed) bytes += one.account.usage.bytes;
    if (listed.size() < query.limit) co_return bytes;
    query.after = listed.back().account.address;
  }
}

}  // namespace

async::Task<base::Result<std::uint64_t>> CountMailBytes(store::MailStore* store, replog::PartitionId partition) {
  ASSIGN_OR_CO_RETURN(const UsageSum sum, co_await SumUsage(store, partition));
  co_return sum.bytes;
}

MailTally::MailTally(async::Executor executor, const replog::Log* log, store::MailStore* store,
                     const base::Clock* clock)
    : log_(log), store_(store), clock_(clock), counted_(executor) {}

service::Job MailTally::CountJob() {
  return {.name = "count of the mail", .trigger = &wanted_, .run = [this] { return CountAndPlan(); }};
}

async::Task<void> MailTally::Refresh() {
  if (clock_->SteadyNow() - last_ended_ < kTallyPauseFactorOnRequest * last_took_) co_return;
  wanted_.Wake();
  if (last_took_ < kTallyWaitMax) co_await counted_.WaitFor(kTallyWaitMax);
}

async::Task<base::Result<service::NextRun>> MailTally::CountAndPlan() {
  // The cost of a count is real time, whatever the node's clock does meanwhile.
  const base::SteadyTime began = std::chrono::steady_clock::now();
  const base::Result<> counted = co_await CountAll();
  last_took_ = std::chrono::steady_clock::now() - began;
  last_ended_ = clock_->SteadyNow();
  counted_.NotifyAll();
  CO_RETURN_IF_ERROR(counted);
  co_return service::NextRun::After(std::max<service::Duration>(kTallyEvery, kTallyPauseFactor * last_took_));
}

async::Task<base::Result<>> MailTally::CountAll() {
  const std::map<replog::PartitionId, replog::Index> applied = log_->AppliedIndexes();
  std::erase_if(partitions_, [&applied](const auto& row) { return !applied.contains(row.first); });
  Sizes total;
  for (const replog::PartitionId partition : gateway::MailboxPartitions(*log_)) {
    const auto here = applied.find(partition);
    if (here == applied.end()) continue;
    Counted counted = partitions_.contains(partition) ? partitions_.at(partition) : Counted();
    if (counted.applied != here->second) {
      ASSIGN_OR_CO_RETURN(counted, co_await Count(partition));
      counted.applied = here->second;
      partitions_[partition] = counted;
    }
    total.mailbox_bytes += counted.sizes.mailbox_bytes;
    total.deleted_bytes += counted.sizes.deleted_bytes;
  }
  total_ = total;
  co_return base::Result<>();
}

async::Task<base::Result<MailTally::Counted>> MailTally::Count(replog::PartitionId partition) {
  ASSIGN_OR_CO_RETURN(const UsageSum present, co_await SumUsage(store_, partition));
  ASSIGN_OR_CO_RETURN(const std::uint64_t removed_bytes, co_await SumRemovedBytes(store_, partition));
  ASSIGN_OR_CO_RETURN(const store::DeletedSurvey expiring, co_await store_->deleted()->Survey(partition));
  ASSIGN_OR_CO_RETURN(const store::DeletedSurvey held, co_await store_->deleted()->SurveyHeld(partition));
  co_return Counted{.applied = {},
                    .sizes = {.mailbox_bytes = present.bytes,
                              .deleted_bytes = removed_bytes + expiring.total.bytes + held.total.bytes},
                    .accounts = present.accounts};
}

}  // namespace node
