#include "backup/restore/mailbox_state.h"

#include <algorithm>
#include <map>
#include <string>

#include <gtest/gtest.h>

#include "backup/restore/damage_notice.h"
#include "backup/restore/row_keys.h"
#include "replog/merged_queue.h"

namespace backup {
namespace {

using replog::Index;
using replog::PartitionId;
using StateRows = std::map<std::string, std::string>;

constexpr PartitionId QueueNumber(std::uint32_t number) {
  return PartitionId(replog::kFirstQueuePartition.value() + number);
}

SavedPartition QueueWithMail(std::uint32_t number, std::uint64_t index) {
  return {.id = QueueNumber(number), .index = Index(index), .messages = {.height = 1}};
}

std::string DeliveryIdKey(queue::QueueId id) {
  return WithoutPartition(
      store::RowKey({}, store::RowKind::kQueuedId).U32(id.partition.value()).U64(id.index.value()).U32(2));
}

std::string WatermarkKeyOf(std::uint32_t queue) {
  return WithoutPartition(store::RowKey({}, store::RowKind::kWatermark).U32(QueueNumber(queue).value()));
}

StateRows RowsAfterRestore(const StateRows& rows, const QueueMerge& queues) {
  store::PiecePacker packer;
  for (const auto& [key, value] : rows) packer.Add(key, value);
  StateRows copied;
  MailboxState state(Index(9), &queues, [&copied](const std::string& piece) {
    base::Decoder in(std::string_view(piece).substr(1));
    while (in.remaining() > 0) {
      const std::string key(in.Text());
      copied[key] = in.Text();
    }
    return base::Result<>();
  });
  EXPECT_TRUE(state.CopyPiece({.bytes = packer.Take(), .bodies = {}}).has_value());
  EXPECT_TRUE(state.End().has_value());
  return copied;
}

TEST(MailboxState, DeliveryIdsFollowTheirMailAndOnlyQueuesThatGoOnKeepTheirWatermarks) {
  const Manifest manifest{.partitions = {QueueWithMail(1, 50), QueueWithMail(5, 70)}};
  const std::string of_site = DeliveryIdKey({QueueNumber(1), Index(7)});
  const std::string of_node = DeliveryIdKey({QueueNumber(5), Index(7)});
  const StateRows rows{{of_site, ""},
                       {of_node, ""},
                       {DeliveryIdKey({QueueNumber(9), Index(7)}), ""},
                       {WatermarkKeyOf(1), "a"},
                       {WatermarkKeyOf(5), "b"},
                       {WatermarkKeyOf(9), "c"}};

  const std::string merged = DeliveryIdKey({QueueNumber(1), Index(replog::MergedOffsetOf(QueueNumber(5)) + 7)});
  EXPECT_EQ(RowsAfterRestore(rows, QueueMerge(&manifest, true)),
            (StateRows{{of_site, ""}, {merged, ""}, {WatermarkKeyOf(1), "a"}}));
  EXPECT_EQ(RowsAfterRestore(rows, QueueMerge(&manifest, false)),
            (StateRows{{of_site, ""}, {of_node, ""}, {WatermarkKeyOf(1), "a"}, {WatermarkKeyOf(5), "b"}}));
}

TEST(QueueMerge, ASecondMergeGivesIndexesBehindAllOfTheFirst) {
  const Manifest first{.partitions = {QueueWithMail(0, 50), QueueWithMail(4, 70), QueueWithMail(12, 30)}};
  const Index end = QueueMerge(&first, true).EndOf(QueueNumber(0));
  EXPECT_GT(end, QueueMerge(&first, true).Translate({QueueNumber(12), Index(30)}).value_or(queue::QueueId()).index);
  EXPECT_EQ(end.value() / replog::kMergedRangeIndexes % 2, 1u);

  const Manifest second{.partitions = {QueueWithMail(0, end.value() + 5), QueueWithMail(4, 70)}};
  EXPECT_GT(QueueMerge(&second, true).Translate({QueueNumber(4), Index(1)}).value_or(queue::QueueId()).index.value(),
            end.value() + 5);
}

TEST(DamageNotice, HasTheSizeOfWhatItReplacesAndNoBareCarriageReturn) {
  for (const std::uint32_t number : {0u, 1u}) {
    for (std::uint32_t bytes = 1; bytes < 600; ++bytes) {
      const std::string notice = DamageNotice(number, bytes);
      ASSERT_EQ(notice.size(), bytes);
      ASSERT_EQ(std::ranges::count(notice, '\r'), std::ranges::count(notice, '\n')) << bytes;
      ASSERT_TRUE(bytes < 20 || HasDamageNotice(notice)) << bytes;
    }
  }
}

}  // namespace
}  // namespace backup
