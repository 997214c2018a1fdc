// The store on a volume that mail and changes have filled.
#include <gtest/gtest.h>

#include "store/emails/emails_testing.h"
#include "store/full_volume_testing.h"
#include "store/raised_threshold.h"
#include "store/site_table.h"
#include "store/testing.h"

namespace store {
namespace {

TEST(FullVolume, TakesEveryWayOfRemovingMailAndNoOtherChange) {
  TestNode node({.device_bytes = 18u << 20});
  MailStore& store = node.store();
  const AccountId alice = node.AddAccount("alice@example.test").id;
  for (int n = 0; n < 4; ++n) node.Deliver("alice@example.test", "Subject: one\r\n\r\nhello\r\n");
  node.Do(store.CreateMailbox(alice, "Old"));
  const MailboxId inbox = node.Do(store.FindMailbox(alice, "INBOX")).id;
  const MailboxId old = node.Do(store.FindMailbox(alice, "Old")).id;
  node.Do(store.ChangeValues(alice, store.NewValueBatch({{"old", "bytes"}})));
  ASSERT_NO_FATAL_FAILURE(FillReserves(node));

  const auto copied = node.Run(store.Copy(inbox, {4}, old));
  ASSERT_FALSE(copied.has_value());
  EXPECT_EQ(copied.error().code(), base::Errc::kNoSpace);
  const Flags deleted{.system = Flags::kDeleted, .keywords = {}};
  EXPECT_TRUE(node.Run(store.StoreFlags(inbox, {1}, FlagsChange::kAdd, deleted)).has_value());
  EXPECT_TRUE(node.Run(store.StoreFlagsIf(inbox, {2}, FlagsChange::kReplace, deleted, INT64_MAX)).has_value());
  EXPECT_EQ(node.Do(store.Expunge(inbox, {}, true)), (std::vector<std::uint32_t>{1, 2}));
  EXPECT_TRUE(node.Run(store.Move(inbox, {3}, old)).has_value());
  EXPECT_TRUE(node.Run(store.DeleteMailbox(alice, "Old")).has_value());
  EXPECT_FALSE(node.Run(store.ChangeValues(alice, store.NewValueBatch({{"new", "bytes"}, {"old"}}))).has_value());
  EXPECT_TRUE(node.Run(store.ChangeValues(alice, store.NewValueBatch({{"old"}}))).has_value());
  const auto takes_row = [&](AccountId account, std::string_view kind) {
    const std::string name = std::string(kind) + "alice@example.test";
    return node.Run(store.ChangeValues(account, store.NewValueBatch({{name, "bytes"}}))).has_value();
  };
  EXPECT_TRUE(takes_row(kSiteTableAccount, kTenureRows));
  EXPECT_TRUE(takes_row(kSiteTableAccount, kFilterNameRows));
  EXPECT_FALSE(takes_row(kSiteTableAccount, "alias/"));
  EXPECT_FALSE(takes_row(alice, kTenureRows));
  EXPECT_TRUE(node.Run(store.PutSiteValue(std::string(kRaisedThresholdName), std::string(2048, 'x'))).has_value());
  EXPECT_FALSE(node.Run(store.PutSiteValue("filter/proven", "bytes")).has_value());
  EXPECT_TRUE(node.Run(store.RemoveAccount("alice@example.test")).has_value());
}

TEST(FullVolume, StillIndexesAnAccountSoThatItsMailCanBeFoundAndRemoved) {
  TestNode node({.device_bytes = 18u << 20});
  const AccountId alice = node.AddAccount("alice@example.test").id;
  node.Deliver("alice@example.test", "Subject: one\r\n\r\nhello\r\n");
  ASSERT_NO_FATAL_FAILURE(FillReserves(node));
  LogReader reader;
  EXPECT_EQ(reader.Refresh(node, alice), 1u);
  EXPECT_TRUE(node.Run(node.store().emails()->Advance(alice, {.expected = reader.cursor.state}, 1)).has_value());
}

}  // namespace
}  // namespace store
