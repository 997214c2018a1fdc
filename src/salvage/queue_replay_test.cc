#include "salvage/queue_replay.h"

#include <gtest/gtest.h>

#include "queue/ticket.h"

namespace salvage {
namespace {

TEST(QueueReplay, TakesAMailWithAnUnknownTicketOnlyBehindAGapAndSaysSo) {
  QueueReplay replay;
  const auto enqueue = [&replay](std::uint64_t index) {
    queue::EnqueueEntry entry;
    entry.envelope.recipients.push_back({.address = "bea@b.test"});
    entry.mark = queue::TicketMark{.kind = queue::TicketMark::Kind::kMail, .ticket = index, .mail = 5}.Encode();
    const std::string meta = entry.Encode();
    replog::EntryView view;
    view.partition = queue::kTicketPartition;
    view.index = replog::Index(index);
    view.type = static_cast<std::uint8_t>(queue::EntryType::kEnqueue);
    view.meta = meta;
    return replay.Apply(view);
  };
  EXPECT_TRUE(enqueue(1).has_value());
  EXPECT_FALSE(replay.Next({}, {}).has_value());
  replay.BeginGap(queue::kTicketPartition);
  EXPECT_FALSE(enqueue(3).has_value());
  EXPECT_TRUE(replay.Next({}, {}).has_value());
}

}  // namespace
}  // namespace salvage
