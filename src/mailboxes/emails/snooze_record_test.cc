#include "mailboxes/emails/snooze_record.h"

#include <gtest/gtest.h>

#include "gateway/account_records_testing.h"

namespace mailboxes {
namespace {

TEST(Snooze, MatchesItsGoldenSample) {
  const SnoozeDetails details{.until = base::WallTimeOf(1'000'000),
                              .return_to = RememberedFolder{{store::MailboxId(2), 3}, "Work"},
                              .add = {store::Flags::kFlagged, {"$new"}},
                              .remove = {store::Flags::kSeen, {"later"}}};
  EXPECT_TRUE(gateway::MatchesGoldenSample(Snooze{.details = details,
                                                  .stage = Snooze::Stage::kReturned,
                                                  .folder = {{store::MailboxId(5), 6}, "Snoozed"},
                                                  .uid = 7,
                                                  .size_bytes = 8}));
}

}  // namespace
}  // namespace mailboxes
