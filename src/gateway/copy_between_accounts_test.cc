#include "gateway/copy_between_accounts.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "async/side_by_side.h"
#include "gateway/account_records.h"
#include "gateway/testing.h"
#include "store/inbox_testing.h"

namespace gateway {
namespace {

using ::testing::IsEmpty;

async::Task<void> NoteSuccess(async::Task<base::Result<store::Copied>> move, std::optional<bool>* is_moved) {
  *is_moved = (co_await std::move(move)).has_value();
}

// A move would wait for ever for a disk without power.
async::Task<void> FailWritesAfterCut(mffs::SimDevice* device, const std::optional<bool>* is_moved) {
  while (!is_moved->has_value() && !device->PowerWasCut()) co_await async::Sleep(std::chrono::milliseconds(1));
  if (device->PowerWasCut()) device->FailWhatWasCut();
}

// Bob moves his mail into Alice's INBOX, or takes hers.
class CopyBetweenTwoAccounts : public testing::Test {
 protected:
  static constexpr const char* kAlice = "alice@example.test";
  static constexpr const char* kBob = "bob@example.test";

  CopyBetweenTwoAccounts() {
    const store::AccessList list{.grants = {{kBob, store::kAllMailboxes, store::right::kAll}}};
    node_.Do(node_.store().ChangeValues(alice_, node_.store().NewValueBatch({{"acl", base::EncodeRecord(list)}})));
    for (const std::string& mail : mails_) node_.Do(node_.store().Append(InboxOf(bob_), {}, {}, node_.MakeBody(mail)));
  }
  static store::MailboxId InboxOf(store::AccountId account) { return store::MailboxId(account.value()); }
  MailboxAccess Open(Client* client, store::AccountId account) const {
    return {{client, account, account == bob_ ? "" : kBob}, InboxOf(account), store::right::kAll};
  }
  base::Result<store::Copied> Move(Client* client, store::AccountId from, store::AccountId to) {
    return node_.Run(CopyBetweenAccounts(Open(client, from), Open(client, to), {1, 2, 3, 9}, true));
  }

  const std::vector<std::string> mails_{"first", std::string(700'000, 'x'), "last"};
  store::TestNode node_;
  store::AccountId alice_ = node_.AddAccount(kAlice).id;
  store::AccountId bob_ = node_.AddAccount(kBob).id;
};

TEST_F(CopyBetweenTwoAccounts, MailMovesToAnotherNodeAndBack) {
  ASSERT_NE(store::PartitionOf(alice_), store::PartitionOf(bob_));
  FarPartition far(&node_, nullptr, kAlice);
  EXPECT_EQ(Move(far.client(), bob_, alice_)->uids.size(), 3u);
  EXPECT_EQ(store::MailsOfInbox(node_, alice_), mails_);
  EXPECT_EQ(Move(far.client(), alice_, bob_)->uids, (decltype(store::Copied::uids){{1, 4}, {2, 5}, {3, 6}}));
  EXPECT_EQ(store::MailsOfInbox(node_, bob_), mails_);
  EXPECT_THAT(store::MailsOfInbox(node_, alice_), IsEmpty());
}

TEST_F(CopyBetweenTwoAccounts, APowerCutAtAnyWriteLeavesAllMailInOneMailboxOrInBoth) {
  node_.Restart();
  const mffs::SimImage image = node_.device().Snapshot();
  const std::string notes = node_.Notes();
  for (std::uint64_t writes = 0;; ++writes) {
    SCOPED_TRACE(writes);
    node_.SetNotes(notes);
    node_.RestartOn(image);
    node_.device().CutPowerAfter(writes);
    Client client({.executor = node_.executor(), .log = &node_.log(), .store = &node_.store(), .queue = nullptr});
    std::optional<bool> outcome;
    std::vector<async::Task<void>> both;
    both.push_back(
        NoteSuccess(CopyBetweenAccounts(Open(&client, bob_), Open(&client, alice_), {1, 2, 3}, true), &outcome));
    both.push_back(FailWritesAfterCut(&node_.device(), &outcome));
    node_.Run(async::SideBySide(std::move(both)));
    const bool is_moved = outcome.value();
    node_.Crash(writes);
    const std::vector<std::string> at_source = store::MailsOfInbox(node_, bob_);
    const std::vector<std::string> at_target = store::MailsOfInbox(node_, alice_);
    EXPECT_TRUE(at_target == mails_ || (at_target.empty() && !is_moved));
    EXPECT_TRUE(at_source.empty() ? at_target == mails_ : at_source == mails_ && !is_moved);
    if (!is_moved) continue;
    EXPECT_GE(writes, 3u) << "staging, the commit and the expunge each write";
    break;
  }
}

}  // namespace
}  // namespace gateway
