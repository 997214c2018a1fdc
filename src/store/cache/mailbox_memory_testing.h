// MemoryFollower: a MailboxMemory beside an IndexRig, and whether the two agree.
#pragma once

#include <deque>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include <gtest/gtest.h>

#include "base/random.h"
#include "store/cache/mailbox_memory.h"
#include "store/log/apply_testing.h"

namespace store {

// Plays the shard: it reads mailboxes from the index while that goes on, and hears of what was applied later. Borrows
// the rig.
class MemoryFollower {
 public:
  MemoryFollower(IndexRig* rig, std::uint64_t seed) : rig_(rig), random_(seed) { Restart(); }

  void Hear(MailboxNews news) { unheard_.push_back(std::move(news)); }
  // With the rig: nothing is in memory then.
  void Restart() {
    reading_.reset();
    read_.reset();
    unheard_.clear();
    memory_ = std::make_unique<MailboxMemory>(64u << 20);
  }

  // Something of what may go on between two entries.
  void Step(const std::vector<MailboxId>& mailboxes) {
    rig_->Flush();
    for (std::uint64_t count = random_.Below(unheard_.size() + 1); count > 0; --count) HearNext();
    if (random_.OneIn(20)) memory_->Forget(mailboxes[random_.Below(mailboxes.size())]);
    if (reading_ == nullptr) {
      mailbox_ = mailboxes[random_.Below(mailboxes.size())];
      reading_ = std::make_unique<MailboxMemory::Reading>(memory_.get(), mailbox_);
      if (!reading_->is_needed()) reading_.reset();
    } else if (read_ == nullptr) {
      auto read = rig_->Ask([&](const ReadView& view) { return QueryLiveMailbox(view, mailbox_); });
      ASSERT_TRUE(read.has_value());
      read_ = *std::move(read);
    } else {
      reading_->Finish(std::move(read_));
      reading_.reset();
    }
  }

  // Hears of everything first.
  void Compare(const std::vector<MailboxId>& mailboxes) {
    rig_->Flush();
    while (!unheard_.empty()) HearNext();
    for (const MailboxId mailbox : mailboxes) {
      // What others have goes first: it was shared by an earlier Find(), and nothing has changed since.
      if (const auto shared = memory_->FindShared(mailbox); shared != nullptr) CompareMailbox(mailbox, *shared);
      if (const LiveMailbox* const live = memory_->Find(mailbox); live != nullptr) CompareMailbox(mailbox, *live);
    }
  }
  std::uint64_t compared() const { return compared_; }

 private:
  void HearNext() {
    memory_->Visible(std::move(unheard_.front()));
    unheard_.pop_front();
  }

  void CompareMailbox(MailboxId id, const LiveMailbox& live) {
    compared_ += 1;
    const auto wanted = rig_->Ask([&](const ReadView& v) { return QueryMailbox(v, id); });
    ASSERT_TRUE(wanted.has_value());
    const Mailbox state = live.Describe({});
    EXPECT_EQ(state.name, wanted->name);
    EXPECT_EQ(state.uid_validity, wanted->uid_validity);
    EXPECT_EQ(state.uid_next, wanted->uid_next);
    EXPECT_EQ(state.highest_modseq, wanted->highest_modseq);
    EXPECT_EQ(state.messages, wanted->messages);
    EXPECT_EQ(state.unseen, wanted->unseen);
    EXPECT_EQ(state.bytes, wanted->bytes);
    EXPECT_EQ(state.keywords, wanted->keywords);
    EXPECT_EQ(live.unseen().size(), wanted->unseen);
    CompareMessages(id, live);
    CompareDeleted(id, live);
    CompareChanges(id, live, wanted->highest_modseq);
  }

  void CompareMessages(MailboxId id, const LiveMailbox& live) {
    const auto wanted = rig_->Ask([&](const ReadView& v) { return QueryMessages(v, id, 1, UINT32_MAX, 10'000); });
    const std::vector<MessageState> messages = live.List(1, UINT32_MAX, 10'000);
    ASSERT_EQ(messages.size(), wanted->size());
    std::vector<std::uint32_t> uids;
    for (std::size_t i = 0; i < messages.size(); ++i) {
      uids.push_back(messages[i].uid);
      EXPECT_EQ(messages[i].uid, (*wanted)[i].uid);
      EXPECT_EQ(messages[i].modseq, (*wanted)[i].modseq);
      EXPECT_EQ(messages[i].flags, (*wanted)[i].flags);
      EXPECT_EQ(messages[i].internal_date, (*wanted)[i].internal_date);
      EXPECT_EQ(messages[i].size_bytes, (*wanted)[i].size_bytes);
    }
    EXPECT_EQ(live.uids().All(), uids);
  }

  void CompareDeleted(MailboxId id, const LiveMailbox& live) {
    EXPECT_EQ(live.deleted().All(), *rig_->Ask([&](const ReadView& v) { return QueryDeletedUids(v, id, {}); }));
    EXPECT_EQ(live.deleted_usage().bytes,
              rig_->Ask([&](const ReadView& v) { return QueryDeletedUsage(v, id); })->bytes);
  }

  void CompareChanges(MailboxId id, const LiveMailbox& live, std::uint64_t highest_modseq) {
    const std::uint64_t since = highest_modseq - std::min(highest_modseq, random_.Below(12));
    const auto changes = live.ChangesSince(since);
    if (!changes.has_value()) return;
    const auto wanted = rig_->Ask([&](const ReadView& v) { return QueryChanges(v, id, since); });
    EXPECT_EQ(changes->highest_modseq, wanted->highest_modseq);
    EXPECT_EQ(changes->uid_next, wanted->uid_next);
    EXPECT_EQ(changes->expunged, wanted->expunged);
    ASSERT_EQ(changes->changed.size(), wanted->changed.size()) << "since " << since;
    for (std::size_t i = 0; i < changes->changed.size(); ++i) {
      EXPECT_EQ(changes->changed[i].uid, wanted->changed[i].uid);
      EXPECT_EQ(changes->changed[i].modseq, wanted->changed[i].modseq);
      EXPECT_EQ(changes->changed[i].flags, wanted->changed[i].flags);
    }
  }

  IndexRig* rig_;
  base::Random random_;
  std::unique_ptr<MailboxMemory> memory_;
  std::deque<MailboxNews> unheard_;
  MailboxId mailbox_;  // That is being read.
  std::unique_ptr<MailboxMemory::Reading> reading_;
  std::unique_ptr<LiveMailbox> read_;
  std::uint64_t compared_ = 0;
};

}  // namespace store
