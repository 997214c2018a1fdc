// Snapshots of mailbox partitions write what has changed, and give the whole state back.
#include <gtest/gtest.h>

#include "store/snapshot/piece_cutter.h"
#include "store/testing.h"

namespace store {
namespace {

constexpr replog::PartitionId kPartition{0};

TestNodeOptions OnePartition() {
  TestNodeOptions options;
  options.mailbox_partitions = 1;
  return options;
}

std::uint32_t DigestOf(TestNode& node) {
  StateDigest digest;
  node.Do(node.store().WriteSnapshot(kPartition, &digest));
  return digest.value();
}

// The bytes that a snapshot writes now.
std::uint64_t SnapshotBytes(TestNode& node) {
  const std::uint64_t before = node.log().Status().snapshot_bytes_written;
  node.Do(node.log().SnapshotNow(kPartition));
  return node.log().Status().snapshot_bytes_written - before;
}

void CopyAll(TestNode& node, const Account& from, const Account& to, int times) {
  const Mailbox source = node.Do(node.store().FindMailbox(from.id, "INBOX"));
  const Mailbox target = node.Do(node.store().FindMailbox(to.id, "INBOX"));
  std::vector<std::uint32_t> uids;
  for (const Message& message : node.Do(node.store().ListMessages(source.id, 1, UINT32_MAX, 1000))) {
    uids.push_back(message.uid);
  }
  for (int i = 0; i < times; ++i) node.Do(node.store().Copy(source.id, uids, target.id));
}

TEST(SnapshotOfMailboxes, KeepsThePiecesThatHaveNotChanged) {
  TestNode node(OnePartition());
  const Account sender = node.AddAccount("sender@example.test");
  for (int i = 0; i < 100; ++i) node.Deliver("sender@example.test", "Subject: s\r\n\r\nhello\r\n");
  for (int i = 0; i < 30; ++i) {
    CopyAll(node, sender, node.AddAccount("user" + std::to_string(i) + "@example.test"), 10);
  }
  // What the first one after a start can keep is not known.
  node.Restart(TestIndex::kDeleted);
  node.Deliver("user7@example.test", "Subject: one more\r\n\r\nhello\r\n");
  const std::uint64_t all = SnapshotBytes(node);
  ASSERT_GT(all, 1u << 20);
  node.Deliver("user7@example.test", "Subject: one more\r\n\r\nhello\r\n");
  EXPECT_LT(SnapshotBytes(node), all);
  node.Deliver("user7@example.test", "Subject: one more\r\n\r\nhello\r\n");
  EXPECT_LT(SnapshotBytes(node), all / 4);

  const std::uint32_t digest = DigestOf(node);
  node.Restart(TestIndex::kDeleted);
  EXPECT_EQ(DigestOf(node), digest);
  node.Deliver("user7@example.test", "Subject: one more\r\n\r\nhello\r\n");
  EXPECT_GT(SnapshotBytes(node), all / 2);
  EXPECT_LT(SnapshotBytes(node), all / 4);
}

TEST(SnapshotOfMailboxes, WritesNoMessagesAgainForMailThatCameAndWent) {
  TestNode node(OnePartition());
  const Account sender = node.AddAccount("sender@example.test");
  for (int i = 0; i < 100; ++i) node.Deliver("sender@example.test", "Subject: s\r\n\r\nhello\r\n");
  std::vector<Account> users;
  for (int i = 0; i < 30; ++i) {
    users.push_back(node.AddAccount("user" + std::to_string(i) + "@example.test"));
    CopyAll(node, sender, users.back(), 10);
  }
  SnapshotBytes(node);
  for (const Account& user : users) {
    node.Deliver(user.address, "Subject: young\r\n\r\nhello\r\n");
    node.Do(node.store().Expunge(node.Do(node.store().FindMailbox(user.id, "INBOX")).id, {1001}, false));
  }
  // The piece in which the messages end, and the other rows.
  EXPECT_LT(SnapshotBytes(node), kSnapshotPieceBytes + PieceCutter::kKeptBytesMin);
}

TEST(SnapshotOfMailboxes, ComesBackAfterManyThatKeptPieces) {
  TestNode node(OnePartition());
  for (int i = 0; i < 6; ++i) node.AddAccount("user" + std::to_string(i) + "@example.test");
  for (int round = 0; round < 30; ++round) {
    for (int i = 0; i < 30; ++i) {
      node.Deliver("user" + std::to_string((round + i) % 3) + "@example.test", "Subject: s\r\n\r\nhello\r\n");
    }
    const Account account = node.Do(node.store().FindAccount("user" + std::to_string(round % 3) + "@example.test"));
    const Mailbox inbox = node.Do(node.store().FindMailbox(account.id, "INBOX"));
    const auto messages = node.Do(node.store().ListMessages(inbox.id, 1, UINT32_MAX, 10));
    std::vector<std::uint32_t> uids;
    for (const Message& message : messages) uids.push_back(message.uid);
    node.Do(node.store().Expunge(inbox.id, uids, false));
    node.Do(node.log().SnapshotNow(kPartition));
  }
  const std::uint32_t digest = DigestOf(node);
  node.Crash(1, TestIndex::kDeleted);
  EXPECT_EQ(DigestOf(node), digest);
}

// A COPY of a whole mailbox is one small entry, and thousands of rows to write again.
TEST(SnapshotOfMailboxes, ComesSoonWhenManyMessagesWereCopied) {
  TestNodeOptions options = OnePartition();
  options.log.replay_entries_max = 2'000;
  TestNode node(options);
  const Account alice = node.AddAccount("alice@example.test");
  for (int i = 0; i < 100; ++i) node.Deliver("alice@example.test", "Subject: s\r\n\r\nhello\r\n");
  ASSERT_EQ(node.log().Status().snapshots_written, 0u);
  CopyAll(node, alice, node.AddAccount("bob@example.test"), 40);
  for (int i = 0; i < 1'000 && node.log().Status().snapshots_written == 0; ++i) {
    node.Do(node.store().FindAccount("bob@example.test"));
  }
  EXPECT_GT(node.log().Status().snapshots_written, 0u);
}

// So large that most rows come into the index as ready files.
TEST(SnapshotOfMailboxes, ALargeOneComesBackWithoutTheIndexAndOverAnOlderOne) {
  TestNode node(OnePartition());
  const Account alice = node.AddAccount("alice@example.test");
  for (int i = 0; i < 200; ++i) node.Deliver("alice@example.test", "Subject: s\r\n\r\nhello\r\n");
  for (int i = 0; i < 20; ++i) {
    CopyAll(node, alice, node.AddAccount("user" + std::to_string(i) + "@example.test"), 10);
  }
  SnapshotBytes(node);
  ASSERT_GT(node.log().Status().snapshot_bytes_written, 4u << 20);
  const std::uint32_t digest = DigestOf(node);
  node.Restart(TestIndex::kDeleted);
  EXPECT_EQ(DigestOf(node), digest);
  node.Deliver("user7@example.test", "Subject: one more\r\n\r\nhello\r\n");
  const std::uint32_t later = DigestOf(node);
  SnapshotBytes(node);
  node.Crash(1);
  EXPECT_EQ(DigestOf(node), later);
}

}  // namespace
}  // namespace store
