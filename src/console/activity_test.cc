#include "console/activity.h"

#include <gtest/gtest.h>

#include "async/task_group.h"
#include "gateway/testing.h"

namespace console {
namespace {

TEST(Activity, ShowsALoginWhileItIsBeingWritten) {
  store::TestNode node;
  const store::Account ann = node.AddAccount("ann@example.test");
  gateway::FarPartition leader(&node, nullptr, ann.address);
  Activity activity(leader.client(), &node.clock());
  activity.NoteLogin(ann.address, auth::Service::kImap, "192.0.2.1");

  async::TaskGroup writer(node.executor(), "activity");
  leader.SetStalls(true);
  writer.Spawn(activity.KeepWriting());
  leader.AwaitStalled(1);
  leader.SetStalls(false);

  EXPECT_EQ(node.Do(activity.Read(ann)).logins.size(), 1U);
  node.Run(writer.Stop());
}

}  // namespace
}  // namespace console
