#include "store/cache/mailbox_memory.h"

#include <atomic>
#include <latch>
#include <memory>
#include <thread>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "store/testing.h"

namespace store {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;

const std::string kAlice = "alice@example.test";

std::unique_ptr<LiveMailbox> MailboxOf(MailboxId id, std::uint32_t messages) {
  MailboxRow row;
  row.highest_modseq = messages + 1;
  row.messages = messages;
  auto live = std::make_unique<LiveMailbox>(id, row, 1, std::vector<std::string>());
  for (std::uint32_t uid = 1; uid <= messages; ++uid) EXPECT_TRUE(live->Add(uid, MessageRow{.modseq = uid + 1}));
  return live;
}

void BringIn(MailboxMemory& memory, MailboxId id, std::uint32_t messages) {
  MailboxMemory::Reading reading(&memory, id);
  ASSERT_TRUE(reading.is_needed());
  reading.Finish(MailboxOf(id, messages));
}

TEST(MailboxMemory, ForgetsWhatWasNotUsedForLongest) {
  constexpr std::uint32_t kMessages = 10'000;
  const std::uint64_t one = MailboxOf(MailboxId(1), kMessages)->size_bytes();
  MailboxMemory memory(2 * one + one / 2);
  BringIn(memory, MailboxId(1), kMessages);
  BringIn(memory, MailboxId(2), kMessages);
  EXPECT_EQ(memory.bytes(), 2 * one);
  EXPECT_NE(memory.Find(MailboxId(1)), nullptr);
  BringIn(memory, MailboxId(3), kMessages);
  EXPECT_TRUE(memory.Contains(MailboxId(1)));
  EXPECT_FALSE(memory.Contains(MailboxId(2)));
  EXPECT_TRUE(memory.Contains(MailboxId(3)));
  EXPECT_EQ(memory.bytes(), 2 * one);
  memory.Forget(MailboxId(1));
  memory.Forget(MailboxId(3));
  EXPECT_EQ(memory.bytes(), 0u);
}

TEST(MailboxMemory, KeepsWhatOtherThreadsUse) {
  constexpr std::uint32_t kMessages = 10'000;
  const std::uint64_t one = MailboxOf(MailboxId(1), kMessages)->size_bytes();
  MailboxMemory memory(2 * one + one / 2);
  BringIn(memory, MailboxId(1), kMessages);
  BringIn(memory, MailboxId(2), kMessages);
  memory.FindShared(MailboxId(1));
  BringIn(memory, MailboxId(3), kMessages);
  EXPECT_TRUE(memory.Contains(MailboxId(1)));
  EXPECT_FALSE(memory.Contains(MailboxId(2)));
  memory.FindState(MailboxId(3));
  BringIn(memory, MailboxId(4), kMessages);
  EXPECT_FALSE(memory.Contains(MailboxId(1))) << "that was long ago";
  EXPECT_TRUE(memory.Contains(MailboxId(3)));
}

TEST(MailboxMemory, TakesNoMailboxThatWouldPushOutAllOthers) {
  const MailboxMemory memory(10u << 20);
  EXPECT_TRUE(memory.HasRoomFor(100'000));
  EXPECT_FALSE(memory.HasRoomFor(200'000));
  EXPECT_FALSE(MailboxMemory(0).HasRoomFor(1));
}

TEST(MailboxMemory, AReadingThatIsGivenUpLeavesNothing) {
  MailboxMemory memory(1u << 20);
  {
    MailboxMemory::Reading reading(&memory, MailboxId(1));
    EXPECT_TRUE(reading.is_needed());
    EXPECT_FALSE(MailboxMemory::Reading(&memory, MailboxId(1)).is_needed()) << "one at a time";
  }
  {
    MailboxMemory::Reading reading(&memory, MailboxId(1));
    memory.Forget(MailboxId(1));  // Deleted meanwhile.
    reading.Finish(MailboxOf(MailboxId(1), 3));
  }
  EXPECT_FALSE(memory.Contains(MailboxId(1)));
  EXPECT_EQ(memory.bytes(), 0u);
  BringIn(memory, MailboxId(1), 3);
  EXPECT_TRUE(memory.Contains(MailboxId(1)));
}

// Another thread may have been told of a change that came while the mailbox was read: it must not hear that there is
// none.
TEST(MailboxMemory, OtherThreadsFindAMailboxOnlyWithWhatItMissed) {
  constexpr MailboxId kId(1);
  constexpr std::uint64_t kNewest = 50'000;
  MailboxMemory memory(100u << 20);
  MailboxMemory::Reading reading(&memory, kId);
  auto read = MailboxOf(kId, 1);
  MailboxNews missed;
  for (std::uint64_t modseq = 3; modseq <= kNewest; ++modseq) {
    missed.Add(MailboxNews::Message{.mailbox = kId, .modseq = modseq, .uid = static_cast<std::uint32_t>(modseq)});
  }
  MailboxRow row = read->row();
  for (const std::uint64_t modseq : {kNewest / 2, kNewest}) {
    row.highest_modseq = modseq;
    missed.Add(MailboxNews::Row{kId, row, modseq});
  }
  memory.Visible(std::move(missed));
  std::optional<MailboxMemory::State> found;
  std::latch looks(1);
  std::thread other([&] {
    looks.count_down();
    while (!found.has_value()) found = memory.FindState(kId);
  });
  looks.wait();
  reading.Finish(std::move(read));
  other.join();
  EXPECT_EQ(found->highest_modseq, kNewest);
}

// They look as often as they can, while the shard takes over one change after the other.
TEST(MailboxMemory, OtherThreadsFindAMailboxAsItWasAtOneMoment) {
  constexpr MailboxId kId(1);
  constexpr std::uint32_t kLast = 5'000;
  MailboxMemory memory(100u << 20);
  BringIn(memory, kId, 1);
  std::atomic<bool> is_over = false;
  std::atomic<int> wrong = 0;
  const auto look = [&] {
    for (std::uint64_t newest = 0; !is_over;) {
      const std::shared_ptr<const LiveMailbox> found = memory.FindShared(kId);
      if (found == nullptr) continue;
      const std::uint32_t messages = found->row().messages;
      const UidList uids = found->uids().ShareAgain();
      const bool is_whole = uids.size() == messages && uids.back() == messages &&
                            found->List(1, UINT32_MAX, UINT32_MAX).size() == messages &&
                            found->unseen().size() == messages;
      if (!is_whole || found->row().highest_modseq < newest) wrong += 1;
      newest = found->row().highest_modseq;
    }
  };
  std::vector<std::thread> others;
  for (int i = 0; i < 3; ++i) others.emplace_back(look);
  MailboxRow row = memory.Find(kId)->row();
  for (std::uint32_t uid = 2; uid <= kLast; ++uid) {
    MailboxNews news;
    news.Add(MailboxNews::Message{.mailbox = kId, .modseq = uid + 1, .uid = uid});
    row.messages = uid;
    row.highest_modseq = uid + 1;
    news.Add(MailboxNews::Row{kId, row, uid});
    memory.Visible(std::move(news));
    memory.Find(kId);  // For one who asks.
  }
  is_over = true;
  for (std::thread& other : others) other.join();
  EXPECT_EQ(wrong, 0);
  memory.Forget(kId);
  EXPECT_EQ(memory.FindShared(kId), nullptr);
}

TEST(LiveMailbox, SendsWhoAsksFromLongAgoToTheIndex) {
  const auto live = MailboxOf(MailboxId(1), 1);
  EXPECT_TRUE(live->ChangesSince(2).has_value());
  EXPECT_FALSE(live->ChangesSince(1).has_value()) << "it was read after that";
  constexpr std::uint64_t kChanges = 20'000;
  for (std::uint64_t modseq = 3; modseq < 3 + kChanges; ++modseq) {
    EXPECT_TRUE(live->Take(MailboxNews::Message{.mailbox = MailboxId(1), .modseq = modseq, .uid = 1}));
  }
  MailboxRow row = live->row();
  row.highest_modseq = 2 + kChanges;
  live->Take(MailboxNews::Row{MailboxId(1), row, 2});
  EXPECT_FALSE(live->ChangesSince(3).has_value());
  const auto changes = live->ChangesSince(kChanges - 1000);
  ASSERT_TRUE(changes.has_value());
  EXPECT_EQ(changes->changed.size(), 1u);
  EXPECT_LT(live->size_bytes(), 200'000u);
}

// ---- In the store ----

class StoreMemory : public ::testing::Test {
 protected:
  StoreMemory() { alice_ = node_.AddAccount(kAlice).id; }
  Mailbox Open(const std::string& name = "INBOX") {
    return node_.Do(node_.store().FindMailboxWithUids(alice_, name)).mailbox;
  }
  template <class Messages>
  static std::vector<std::uint32_t> UidsOf(const Messages& messages) {
    std::vector<std::uint32_t> uids;
    for (const MessageState& message : messages) uids.push_back(message.uid);
    return uids;
  }

  TestNode node_;
  AccountId alice_;
};

TEST_F(StoreMemory, AnswersForAnOpenMailboxWhileTheIndexStandsStill) {
  for (int i = 0; i < 3; ++i) node_.Deliver(kAlice, "Subject: x\r\n\r\nx\r\n");
  MailStore& store = node_.store();
  const Mailbox inbox = Open();
  EXPECT_GT(store.mailbox_memory_bytes(), 0u);
  node_.Do(store.StoreFlags(inbox.id, {2}, FlagsChange::kAdd, {.system = Flags::kDeleted | Flags::kSeen}));
  store.HoldWorkers(true);
  const MailboxListing listing = node_.Do(store.FindMailboxWithUids(alice_, "inbox"));
  EXPECT_THAT(listing.uids.All(), ElementsAre(1, 2, 3));
  EXPECT_EQ(listing.first_unseen, 1u);
  EXPECT_EQ(listing.mailbox.unseen, 2u);
  EXPECT_THAT(UidsOf(node_.Do(store.ListStates(inbox.id, 2, UINT32_MAX, 10))), ElementsAre(2, 3));
  EXPECT_EQ(node_.Do(store.ListStates(inbox.id, 2, 2, 10)).front().flags.system, Flags::kDeleted | Flags::kSeen);
  EXPECT_EQ(node_.Do(store.FindMailbox(alice_, "INBOX")).messages, 3u);
  EXPECT_EQ(node_.Do(store.CountFrom(inbox.id, 2)), 2u);
  EXPECT_EQ(node_.Do(store.DeletedUsage(inbox.id)).mails, 1u);
  EXPECT_THAT(UidsOf(node_.Do(store.ChangesSince(inbox.id, inbox.highest_modseq)).changed), ElementsAre(2));
  EXPECT_TRUE(node_.Run(store.ChangesAtHand(inbox.id, inbox.highest_modseq)).has_value());
  store.HoldWorkers(false);
}

TEST_F(StoreMemory, NothingThatWasAcknowledgedIsMissingFromAnAnswer) {
  const Mailbox inbox = Open();
  for (std::uint32_t count = 1; count <= 40; ++count) {
    node_.Deliver(kAlice, "x\r\n");  // Acknowledged when it is committed, before its apply.
    EXPECT_EQ(node_.Do(node_.store().ListStates(inbox.id, 1, UINT32_MAX, 100)).size(), count);
  }
  node_.Deliver(kAlice, "x\r\n");
  EXPECT_EQ(node_.Do(node_.store().FindMailbox(alice_, "INBOX")).messages, 41u);
}

TEST_F(StoreMemory, KnowsNamesAndSubscriptionsAsTheyAreNow) {
  MailStore& store = node_.store();
  node_.Do(store.CreateMailbox(alice_, "a/b"));
  const Mailbox before = Open("a/b");
  EXPECT_FALSE(before.subscribed);
  node_.Do(store.Subscribe(alice_, "a/b", true));
  EXPECT_TRUE(Open("a/b").subscribed);
  node_.Do(store.RenameMailbox(alice_, "a", "c"));
  EXPECT_EQ(node_.Run(store.FindMailboxWithUids(alice_, "a/b")).error().code(), base::Errc::kNotFound);
  EXPECT_EQ(Open("c/b").id, before.id);
  EXPECT_EQ(Open("c/b").name, "c/b");
  node_.Do(store.DeleteMailbox(alice_, "c/b"));
  EXPECT_EQ(node_.Run(store.FindMailbox(alice_, "c/b")).error().code(), base::Errc::kNotFound);
  EXPECT_TRUE(node_.Do(store.ChangesSince(before.id, 1)).mailbox_gone);
  node_.Do(store.CreateMailbox(alice_, "c/b"));
  EXPECT_NE(Open("c/b").id, before.id);
}

TEST_F(StoreMemory, AMailThatIsReadAgainComesFromMemoryWhileItIsThere) {
  for (int i = 0; i < 2; ++i) node_.Deliver(kAlice, "Subject: x\r\n\r\n" + std::string(3000, 'x') + "\r\n");
  MailStore& store = node_.store();
  const Mailbox inbox = Open();
  const std::string whole = node_.Do(store.ReadMessage(inbox.id, 1, 0, 1u << 20));
  store.HoldWorkers(true);
  const std::uint64_t reads = node_.device().counters().reads;
  EXPECT_EQ(node_.Do(store.ReadMessage(inbox.id, 1, 0, 1u << 20)), whole);
  EXPECT_EQ(node_.Do(store.ReadMessage(inbox.id, 1, 100, 50)), whole.substr(100, 50));
  EXPECT_EQ(node_.Do(store.ReadMessage(inbox.id, 1, whole.size(), 50)), "");
  EXPECT_EQ(node_.device().counters().reads, reads);
  store.HoldWorkers(false);
  node_.Do(store.Expunge(inbox.id, {1}, false));
  EXPECT_EQ(node_.Run(store.ReadMessage(inbox.id, 1, 0, 10)).error().code(), base::Errc::kNotFound);
}

TEST_F(StoreMemory, WithoutMemoryTheIndexAnswers) {
  node_.options().store.mailbox_memory_bytes = 0;
  node_.Restart();
  node_.Deliver(kAlice, "x\r\n");
  const MailboxListing listing = node_.Do(node_.store().FindMailboxWithUids(alice_, "INBOX"));
  EXPECT_THAT(listing.uids.All(), ElementsAre(1));
  EXPECT_EQ(listing.first_unseen, std::nullopt);
  EXPECT_EQ(node_.store().mailbox_memory_bytes(), 0u);
  EXPECT_THAT(UidsOf(node_.Do(node_.store().ListStates(listing.mailbox.id, 1, UINT32_MAX, 10))), ElementsAre(1));
  EXPECT_THAT(node_.Do(node_.store().Expunge(listing.mailbox.id, {}, true)), IsEmpty());
}

}  // namespace
}  // namespace store
