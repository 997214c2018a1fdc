#include "node/storage/deleted_limit.h"

#include <algorithm>
#include <chrono>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "admin/readable.h"
#include "gateway/host.h"

namespace node {
namespace {

// Percentages are of the size to which the volume can grow. This allowance spares busy accounts with a small quota.
constexpr std::uint64_t kDeletedAllowedPercent = 10;
// A review of all accounts reads a row of each, so it waits until the volume has filled by this much more.
constexpr std::uint64_t kFillBetweenReviewsPercent = 1;
constexpr std::chrono::seconds kFillCheckedEvery{2};

std::string DescribeExcess(const store::ExcessiveAccount& account) {
  return fmt::format(
      "{0} counts as full and gets no new mail, because its deleted mail ({1}) is over {2} times its quota and {3} % "
      "of the volume. That ends when enough of it has expired; or raise the quota with `posthorn user quota {0}`, or "
      "give up everybody's deleted mail with `posthorn undelete purge --older-than DAYS`",
      account.address, admin::ReadableBytes(account.deleted_bytes), store::kDeletedQuotasMax, kDeletedAllowedPercent);
}

}  // namespace

service::Job DeletedLimit::ReviewJob() {
  return {.name = "limit on deleted mail", .run = [this] { return ReviewWhatIsDue(); }};
}

void DeletedLimit::AddFindings(service::Findings* findings) const {
  for (const auto& [id, account] : excessive_) {
    findings->push_back({.code = service::FindingCode::kDeletedMailExcessive,
                         .subject = account.address,
                         .detail = DescribeExcess(account)});
  }
}

async::Task<base::Result<service::NextRun>> DeletedLimit::ReviewWhatIsDue() {
  const std::uint64_t live_bytes = world_.volume->Status().space.live_bytes;
  const std::uint64_t percent_bytes = world_.growth->Largest().capacity_bytes / 100;
  lowest_since_review_ = std::min(lowest_since_review_, live_bytes);
  const bool are_all_due = live_bytes - lowest_since_review_ >= kFillBetweenReviewsPercent * percent_bytes;
  std::set<replog::PartitionId> due;
  if (are_all_due) {
    for (const replog::PartitionId partition : gateway::MailboxPartitions(*world_.log)) due.insert(partition);
  } else {
    for (const auto& [id, account] : excessive_) due.insert(store::PartitionOf(id));
  }
  CO_RETURN_IF_ERROR(co_await Review(std::move(due), kDeletedAllowedPercent * percent_bytes));
  if (are_all_due) lowest_since_review_ = live_bytes;
  co_return service::NextRun::After(kFillCheckedEvery);
}

async::Task<base::Result<>> DeletedLimit::Review(std::set<replog::PartitionId> partitions,
                                                 std::uint64_t bytes_allowed) {
  base::Result<> reviewed;
  for (const replog::PartitionId partition : partitions) {
    base::Result<std::vector<store::ExcessiveAccount>> found;
    if (world_.has_replica(partition)) found = co_await world_.deleted->FindExcessive(partition, bytes_allowed);
    if (!found) {
      reviewed = std::unexpected(found.error());
      continue;
    }
    std::erase_if(excessive_, [partition](const auto& one) { return store::PartitionOf(one.first) == partition; });
    for (const store::ExcessiveAccount& account : *found) excessive_.emplace(account.id, account);
  }
  std::set<store::AccountId> ids;
  for (const auto& [id, account] : excessive_) ids.insert(id);
  world_.deleted->TreatAsFull(std::move(ids));
  co_return reviewed;
}

}  // namespace node
