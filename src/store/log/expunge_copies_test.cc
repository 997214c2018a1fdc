#include <gtest/gtest.h>

#include "store/log/apply_testing.h"

namespace store {
namespace {

TEST(ExpungeCopies, OfTwoRemovalsThatCountOnEachOthersCopyOnlyTheFirstIsMade) {
  IndexRig rig;
  const AccountId alice = rig.AddAccount("alice@x");
  rig.DeliverTo(alice);
  ASSERT_TRUE(rig.CreateMailbox(alice, "Work"));
  const std::uint32_t inbox = NumberOf(alice);
  const std::uint32_t work = NumberOf(rig.MailboxOf(alice, "Work").id);
  ASSERT_TRUE(rig.Propose(EntryType::kCopy, CopyEntry{.from = inbox, .to = work, .uids = {1}}));
  ASSERT_TRUE(rig.Propose(EntryType::kExpungeCopies, ExpungeCopiesEntry{inbox, {1}, work, {1}}));
  ASSERT_TRUE(rig.Propose(EntryType::kExpungeCopies, ExpungeCopiesEntry{work, {1}, inbox, {1}}));
  EXPECT_EQ(rig.MailboxOf(alice, "INBOX").messages, 0u);
  EXPECT_EQ(rig.MailboxOf(alice, "Work").messages, 1u);
}

}  // namespace
}  // namespace store
