// What it costs to give back the room of mail that is deleted while its entry lies above its partition's snapshot.
#include <cstdio>
#include <cstdlib>
#include <numeric>

#include <gtest/gtest.h>

#include "base/log.h"
#include "store/testing.h"

namespace store {
namespace {

constexpr std::uint32_t kCostPartitions = 16;
constexpr std::size_t kYoungMailBytes = 16'000;

struct Site {
  std::uint32_t accounts = 0;
  std::uint32_t mails = 0;  // Of each.
  std::uint64_t volume_bytes = 0;

  Site TenTimes() const { return {10 * accounts, mails, 10 * volume_bytes}; }
};

std::string AddressOfUser(std::uint32_t number) {
  return "user" + std::to_string(number) + "@example.test";
}

MailboxId AddFullInbox(TestNode* node, const std::string& address, std::uint32_t mails) {
  const MailboxId inbox = node->Do(node->store().FindMailbox(node->AddAccount(address).id, "INBOX")).id;
  node->Deliver(address, "Subject: kept\r\n\r\nhello\r\n");
  for (std::uint32_t has = 1; has < mails;) {
    std::vector<std::uint32_t> uids(std::min(has, mails - has));
    std::iota(uids.begin(), uids.end(), 1);
    has += static_cast<std::uint32_t>(uids.size());
    node->Do(node->store().Copy(inbox, std::move(uids), inbox));
  }
  return inbox;
}

// Bytes of snapshots for each byte of mail that comes to the accounts in turn and is deleted at once.
double CostOfYoungMail(const Site& site, std::uint64_t young_bytes) {
  TestNodeOptions options{.device_bytes = site.volume_bytes, .mailbox_partitions = kCostPartitions};
  options.log.releasable_bytes_max = 1u << 20;  // As on real volumes, their size decides.
  TestNode node(options);
  std::vector<MailboxId> inboxes;
  for (std::uint32_t i = 0; i < site.accounts; ++i)
    inboxes.push_back(AddFullInbox(&node, AddressOfUser(i), site.mails));
  for (std::uint32_t i = 0; i < kCostPartitions; ++i) node.Do(node.log().SnapshotNow(replog::PartitionId(i)));
  const replog::LogStatus before = node.log().Status();
  const auto mails = static_cast<std::uint32_t>(young_bytes / kYoungMailBytes);
  for (std::uint32_t n = 0; n < mails; ++n) {
    const std::uint32_t user = n % site.accounts;
    node.Deliver(AddressOfUser(user), "Subject: young\r\n\r\n" + std::string(kYoungMailBytes, 'm'));
    node.Do(node.store().Expunge(inboxes[user], {site.mails + 1 + n / site.accounts}, false));
  }
  const replog::LogStatus after = node.log().Status();
  EXPECT_GT(after.snapshots_written - before.snapshots_written, kCostPartitions);
  return static_cast<double>(after.snapshot_bytes_written - before.snapshot_bytes_written) /
         static_cast<double>(mails * kYoungMailBytes);
}

// bench/storage/size.py runs it in full size.
TEST(SnapshotCost, OfMailDeletedYoungDoesNotGrowWithTheAccounts) {
  const bool is_full = std::getenv("POSTHORN_FULL_SIZE") != nullptr;
  const Site site = is_full ? Site{1000, 1000, 512u << 20} : Site{100, 50, 64u << 20};
  base::SetLogSink([](std::string_view) {});
  // The same for both, and enough for more snapshots than there are partitions.
  const std::uint64_t young_bytes = site.TenTimes().volume_bytes / 8;
  const double small = CostOfYoungMail(site, young_bytes);
  const double large = CostOfYoungMail(site.TenTimes(), young_bytes);
  base::SetLogSink(nullptr);
  std::printf("MEASURED %.3f %.3f\n", small, large);
  EXPECT_LE(large, 1.2 * small);
}

}  // namespace
}  // namespace store
