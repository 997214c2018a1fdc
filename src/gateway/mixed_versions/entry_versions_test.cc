#include "gateway/mixed_versions/entry_versions.h"

#include <string>
#include <utility>

#include <gtest/gtest.h>

#include "cluster/map/user_map.h"
#include "queue/entry.h"
#include "queue/ticket.h"
#include "store/log/entries.h"

namespace gateway {
namespace {

// Else a cluster would refuse it for ever.
TEST(EntryVersions, TheNewestVersionKnowsEachEntryOfTheQueueInItsNewestForm) {
  using queue::EntryType;
  const std::pair<EntryType, std::string> entries[] = {
      {EntryType::kEnqueue,
       queue::EnqueueEntry{.queued_at = {}, .envelope = {}, .mark = queue::TicketMark().Encode()}.Encode()},
      {EntryType::kOutcome, queue::OutcomeEntry().Encode()},
      {EntryType::kControl,
       queue::ControlEntry{.mail = {}, .operation = queue::Operation::kReplaceArchive, .now = {}}.Encode()},
      {EntryType::kOutcomeWithNotice, queue::OutcomeWithNoticeEntry().Encode()},
      {EntryType::kCloseAnswers, queue::CloseAnswersEntry().Encode()},
      {EntryType::kDigest, queue::DigestEntry().Encode()},
      {EntryType::kFollowUp, queue::FollowUpEntry().Encode()},
  };
  for (auto [kind, meta] : entries) {
    const auto type = static_cast<std::uint8_t>(kind);
    EXPECT_LE(VersionOfEntry(replog::kFirstQueuePartition, type, meta), cluster::map::kNewestVersion) << +type;
    meta[0] += 1;
    EXPECT_GT(VersionOfEntry(replog::kFirstQueuePartition, type, meta), cluster::map::kNewestVersion) << +type;
  }
  EXPECT_GT(VersionOfEntry(replog::kFirstQueuePartition, std::size(entries) + 1, "\1"), cluster::map::kNewestVersion);
}

TEST(EntryVersions, NoVersionKnowsAnEntryOfMailboxesThatIsNewerThanThisProgram) {
  const auto is_known = [](int type, int version) {
    const std::string meta(1, static_cast<char>(version));
    return VersionOfEntry(replog::PartitionId(0), static_cast<std::uint8_t>(type), meta) <=
           cluster::map::kNewestVersion;
  };
  const int newest = static_cast<int>(store::kNewestEntryType);
  EXPECT_TRUE(is_known(newest, store::kEntryVersion));
  EXPECT_FALSE(is_known(newest + 1, 1));
  EXPECT_FALSE(is_known(1, store::kEntryVersion + 1));
}

TEST(EntryVersions, AccountValuesAreWrittenOnlyWhenAllNodesHaveVersion4) {
  const auto version_of = [](store::EntryType type) {
    return VersionOfEntry(replog::PartitionId(0), static_cast<std::uint8_t>(type), "\1");
  };
  EXPECT_EQ(version_of(store::EntryType::kSiteValue), 1U);
  EXPECT_EQ(version_of(store::EntryType::kChangeValues), 4U);
}

}  // namespace
}  // namespace gateway
