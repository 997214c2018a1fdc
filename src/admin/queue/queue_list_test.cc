#include "admin/queue/queue_list.h"

#include <chrono>
#include <optional>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "async/testing.h"
#include "queue/queue_rig.h"
#include "queue/testing.h"

namespace admin {
namespace {

class QueueListTest : public testing::Test {
 protected:
  ~QueueListTest() override { rig_.Shut(false); }

  // Returns their ids, the oldest first.
  std::vector<queue::QueueId> AddMails(int count) {
    std::vector<queue::QueueId> ids;
    for (int i = 0; i < count; ++i) {
      auto adding = queue::EnqueueText(rig_.queue.get(), queue::EnvelopeTo({"a@x.test"}), "text");
      ids.push_back(async::RunTask(rig_.context, std::move(adding)).value());
      clock_.Advance(std::chrono::seconds(1));
    }
    return ids;
  }

  // Reads pages of two mails, with each cursor passed as text.
  std::vector<queue::QueueId> ListAll(std::uint64_t window_mails) {
    std::vector<queue::QueueId> seen;
    std::optional<ListCursor> next = ListCursor{};
    for (int pages = 0; next && pages < 20; ++pages) {
      EXPECT_EQ(ListCursor::Parse(next->ToString()), next);
      const ListRequest request{.cursor = *next, .now = clock_.WallNow(), .mails_max = 2, .window_mails = window_mails};
      const ListPage page =
          async::RunTask(rig_.context, ReadListPage(gateway::Queues(rig_.queue.get(), nullptr), request));
      EXPECT_LE(page.examined, window_mails);
      EXPECT_LE(page.mails.size(), 2u);
      for (const queue::QueuedMail& mail : page.mails) seen.push_back(mail.id);
      next = page.next;
    }
    return seen;
  }

  base::SimClock clock_;
  queue::QueueRig rig_{&clock_, std::nullopt, {}};
};

TEST_F(QueueListTest, TheOldestMailComesFirstAndAPageGoesOnWhereTheLastEnded) {
  const std::vector<queue::QueueId> ids = AddMails(7);
  EXPECT_EQ(ListAll(100), ids);
}

TEST_F(QueueListTest, AQueueLongerThanAWindowIsListedWholeAndOnce) {
  const std::vector<queue::QueueId> ids = AddMails(12);
  EXPECT_THAT(ListAll(5), testing::UnorderedElementsAreArray(ids));
}

}  // namespace
}  // namespace admin
