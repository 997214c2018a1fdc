#include "mailboxes/change_feed.h"

#include <gtest/gtest.h>

#include "async/deadline.h"
#include "gateway/router.h"
#include "store/testing.h"

namespace mailboxes {
namespace {

async::Task<base::Result<>> ConfirmFromAfar(replog::PartitionId /*partition*/) {
  co_await async::Sleep(2 * ChangeFeed::kPatience);
  co_return base::Result<>();
}

// Else a client that asks every five minutes would hear of its mail five minutes late.
TEST(ChangeFeed, WaitsForAnAnswerThatNeedsOtherNodes) {
  store::TestNode node;
  const store::MailboxId inbox = node.Do(node.store().FindMailbox(node.AddAccount("ann@example.test").id, "INBOX")).id;
  gateway::Router router({node.executor(), &node.log(), &node.store(), &node.clock(), nullptr});
  router.leaders().SetConfirming({.ask = ConfirmFromAfar});
  gateway::Client client({.executor = node.executor(), .log = &node.log(), .store = &node.store(), .router = &router});
  ChangeFeed feed(node.executor(), {.client = &client});
  EXPECT_TRUE(node.Run(feed.Ask(inbox, 0)).has_value());
  node.Run(feed.Stop());
  node.Run(router.Stop());
}

}  // namespace
}  // namespace mailboxes
