#include "lists/post_watch.h"

#include <chrono>
#include <string>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "lists/moderation.h"
#include "queue/testing.h"
#include "store/testing.h"

namespace lists {
namespace {

using std::chrono::days;
using ::testing::HasSubstr;

class PostWatchTest : public ::testing::Test {
 protected:
  PostWatchTest() { SetOwners({"own@a.test"}); }

  static store::TestNodeOptions Options(queue::MailQueue** queue) {
    store::TestNodeOptions options;
    options.make_queue = queue::MakeQueueInto(queue);
    return options;
  }
  PostWatch::World WorldWith(base::MetricsRegistry* metrics) {
    return {.queue = queue_,
            .table = &table_,
            .clock = &node_.clock(),
            .metrics = metrics,
            .console_url = [] { return ""; },
            .node_queues = [] { return std::vector<replog::PartitionId>(); }};
  }
  void SetOwners(std::vector<std::string> owners) {
    table_.Put("list/a.test/team",
               base::EncodeRecord(accounts::MailingList{.has_list_fields = true, .owners = std::move(owners)}));
  }
  queue::QueueId Enqueue(mail::Class cls) {
    const mail::Envelope envelope{.recipients = {{.address = "team@a.test", .role = mail::Role::kListPost}},
                                  .cls = cls};
    return node_.Do(queue::EnqueueText(queue_, envelope, "Subject: s\r\n\r\n"));
  }
  queue::QueueId Hold(queue::Cause reason) {
    const queue::QueueId id = Enqueue(mail::Class::kNormal);
    node_.Do(queue_->Record(node_.Run(queue_->NextClaim()), {OutcomeOfWaiting(0, reason)}));
    return id;
  }
  // How many mails the owner gets from a search after this time.
  int MailsAfter(std::chrono::seconds time) {
    node_.clock().Advance(time);
    node_.Do(watch_.Run());
    int mails = 0;
    for (const queue::QueuedMail& mail : queue_->List({}, 100)) {
      if (mail.recipients.front().address != "own@a.test") continue;
      node_.Do(queue_->Remove(mail.id));
      mails += 1;
    }
    return mails;
  }
  // Returns the text of the finding, or an empty one.
  std::string Warning() const {
    service::Findings findings;
    watch_.AddFindings(&findings);
    return findings.empty() ? "" : findings.front().detail;
  }

  queue::MailQueue* queue_ = nullptr;
  store::TestNode node_{Options(&queue_)};
  store::SiteTable table_;
  base::MetricsRegistry metrics_;
  PostWatch watch_{WorldWith(&metrics_)};
};

TEST_F(PostWatchTest, OwnersHearOfNewPostsAtMostEveryTenMinutes) {
  Hold(queue::Cause::kNonMember);
  EXPECT_EQ(MailsAfter({}), 1);
  Hold(queue::Cause::kNonMember);
  Hold(queue::Cause::kModeratedList);
  EXPECT_EQ(MailsAfter({}), 0);
  EXPECT_EQ(MailsAfter(PostWatch::kBetweenMails), 1);
  EXPECT_EQ(MailsAfter(PostWatch::kBetweenMails), 0);
}

TEST_F(PostWatchTest, ANodeThatTakesOverTellsOnlyOfNewPosts) {
  Hold(queue::Cause::kNonMember);
  base::MetricsRegistry metrics;
  PostWatch before(WorldWith(&metrics));
  node_.Do(before.Run());
  EXPECT_EQ(MailsAfter(PostWatch::kBetweenMails), 1);
  Hold(queue::Cause::kNonMember);
  EXPECT_EQ(MailsAfter({}), 1);
}

TEST_F(PostWatchTest, APostIsRecalledDailyAndNeverExpires) {
  const queue::QueueId id = Hold(queue::Cause::kAutomaticPost);
  EXPECT_EQ(MailsAfter({}), 0);
  for (int day = 1; day <= 60; ++day) {
    EXPECT_EQ(MailsAfter(days(1)), 1);
    EXPECT_EQ(MailsAfter(PostWatch::kBetweenMails), 0);
    EXPECT_EQ(!Warning().empty(), day >= 3);
  }
  node_.Do(queue_->Drop(id, {0}));
  EXPECT_EQ(MailsAfter(days(1)), 0);
  EXPECT_EQ(Warning(), "");
}

TEST_F(PostWatchTest, TheOperatorHearsAtOnceOfAListWithoutOwners) {
  SetOwners({});
  Hold(queue::Cause::kNonMember);
  EXPECT_EQ(MailsAfter({}), 0);
  EXPECT_THAT(Warning(), HasSubstr("team@a.test"));
}

TEST_F(PostWatchTest, AListIsFullWhileTooManyPostsWait) {
  for (std::uint64_t i = 1; i < PostWatch::kWaitingPostsMax; ++i) Hold(queue::Cause::kSpamPost);
  node_.Do(watch_.Run());
  EXPECT_FALSE(watch_.IsFull("team@a.test"));
  const queue::QueueId last = Hold(queue::Cause::kSpamPost);
  node_.Do(watch_.Run());
  EXPECT_TRUE(watch_.IsFull("team@a.test"));
  EXPECT_THAT(Warning(), HasSubstr("team@a.test"));
  node_.Do(queue_->Drop(last, {0}));
  node_.Do(watch_.Run());
  EXPECT_FALSE(watch_.IsFull("team@a.test"));
}

TEST_F(PostWatchTest, AQuarantinedPostGoesToItsListWithoutBeingApproved) {
  const queue::QueueId id = Enqueue(mail::Class::kHeld);
  MailsAfter({});
  EXPECT_EQ(node_.Run(queue_->NextClaim()).cls, mail::Class::kHeld);
  EXPECT_FALSE(IsApproved(queue_->Show(id).value_or(queue::QueuedMail()).recipients.at(0)));
}

}  // namespace
}  // namespace lists
