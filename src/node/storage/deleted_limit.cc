#include "node/storage/deleted_limit.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include <fmt/format.h>

#include "admin/readable.h"
#include "async/deadline.h"
#include "gateway/host.h"
#include "gateway/router.h"
#include "node/health/administrator_mail.h"
#include "node/node_parts.h"
#include "node/storage/volume_growth.h"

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

DeletedLimit::DeletedLimit(Node::Parts* parts) : parts_(parts), task_(parts->executor(), "deleted limit") {}

std::vector<std::string> DeletedLimit::Warnings() const {
  std::vector<std::string> warnings;
  warnings.reserve(excessive_.size());
  for (const auto& [id, account] : excessive_) warnings.push_back(DescribeExcess(account));
  return warnings;
}

async::Task<void> DeletedLimit::Run() {
  for (std::uint64_t lowest_since_review = 0;; co_await async::Sleep(kFillCheckedEvery)) {
    const std::uint64_t live_bytes = parts_->volume->Status().space.live_bytes;
    const std::uint64_t percent_bytes = parts_->volume_growth->Largest().capacity_bytes / 100;
    lowest_since_review = std::min(lowest_since_review, live_bytes);
    std::set<replog::PartitionId> due;
    if (live_bytes - lowest_since_review >= kFillBetweenReviewsPercent * percent_bytes) {
      for (const replog::PartitionId partition : gateway::MailboxPartitions(*parts_->log)) due.insert(partition);
      lowest_since_review = live_bytes;
    } else {
      for (const auto& [id, account] : excessive_) due.insert(store::PartitionOf(id));
    }
    co_await Review(std::move(due), kDeletedAllowedPercent * percent_bytes);
    co_await MailWhatIsDue();
  }
}

async::Task<void> DeletedLimit::Review(std::set<replog::PartitionId> partitions, std::uint64_t bytes_allowed) {
  store::DeletedMail* const deleted = parts_->store->deleted();
  for (const replog::PartitionId partition : partitions) {
    // A failure of the index is logged where it happens.
    base::Result<std::vector<store::ExcessiveAccount>> found;
    if (parts_->replicas == nullptr || parts_->router->leaders().HasCopy(partition))
      found = co_await deleted->FindExcessive(partition, bytes_allowed);
    if (!found) continue;
    std::erase_if(excessive_, [partition](const auto& one) { return store::PartitionOf(one.first) == partition; });
    for (const store::ExcessiveAccount& account : *found) excessive_.emplace(account.id, account);
  }
  std::set<store::AccountId> ids;
  for (const auto& [id, account] : excessive_) ids.insert(id);
  deleted->TreatAsFull(std::move(ids));
}

// Only Run() changes `excessive_`, so the loop may wait. A mail that fails is due again in the next round.
async::Task<void> DeletedLimit::MailWhatIsDue() {
  const base::SteadyTime now = parts_->world.clock->SteadyNow();
  std::erase_if(mailed_at_, [now](const auto& one) { return now - one.second >= std::chrono::days(1); });
  for (const auto& [id, account] : excessive_) {
    if (mailed_at_.contains(id) || !parts_->log->Leads(store::PartitionOf(id))) continue;
    if (co_await MailAdministrators(parts_, "Mail for " + account.address + " is deferred",
                                    DescribeExcess(account) + ".\n\nIts senders give up after a few days.\n"))
      mailed_at_.emplace(id, now);
  }
}

}  // namespace node
