#include "salvage/queue_replay.h"

#include <gtest/gtest.h>

#include "queue/ticket.h"
#include "salvage/repair_rig.h"

namespace salvage {
namespace {

using queue::TicketMark;

TEST(QueueReplay, AMailWhoseTicketIsDestroyedIsHeldAfterARepair) {
  MailRig rig;
  rig.node.AddAccount("alice@example.test");
  const auto change = [&rig](TicketMark::Kind kind) {
    const TicketMark ticket{.kind = kind, .ticket = 77, .mail = 5};
    rig.node.Do(rig.mail_queue->CloseAnswers(queue::kTicketPartition, ticket.ToChange(rig.node.clock().WallNow())));
  };
  change(TicketMark::Kind::kOpen);
  const std::string text = MailText("scheduled", 2'000);
  const TicketMark mark{.kind = TicketMark::Kind::kMail, .ticket = 77, .mail = 5, .recipients = {1}};
  const queue::QueueId id = rig.node.Do(
      rig.mail_queue->Enqueue({.recipients = {{.address = "bea@b.test"}}}, rig.node.MakeBody(text), mark.Encode()));
  change(TicketMark::Kind::kVoid);

  const mffs::SimImage image = rig.Image();
  const std::vector<LogRecord> entries = LogRecordsOf(image, {replog::RecordType::kEntry});
  const auto opening = std::ranges::find_if(entries, [&id](const LogRecord& entry) {
    return entry.key.partition == id.partition.value() && entry.key.index == id.index.value() - 1;
  });
  ASSERT_NE(opening, entries.end());
  const mffs::SimImage rotten = WithRot(image, *opening);
  const Repaired repaired = RepairImage(rotten);
  ASSERT_NO_FATAL_FAILURE(ExpectSaved(rig, rotten, repaired));
  EXPECT_EQ(RescueImage(repaired.image).WholeBytes().size(), 1u);

  const std::vector<queue::QueuedMail> queued = rig.mail_queue->List({}, 2);
  ASSERT_EQ(queued.size(), 1u);
  EXPECT_EQ(queued[0].recipients.at(0).state, queue::RecipientState::kHeld);
  EXPECT_EQ(rig.node.Do(rig.mail_queue->ReadBody(id, 0, text.size())), text);
  rig.node.Do(rig.mail_queue->Release(id));
  EXPECT_EQ(rig.mail_queue->List({}, 1).at(0).recipients.at(0).state, queue::RecipientState::kWaiting);
}

}  // namespace
}  // namespace salvage
