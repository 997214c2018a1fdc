#include "backup/cut/cut_nodes.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "backup/cut/cut_host.h"
#include "cluster/member/cluster_testing.h"
#include "store/testing.h"

namespace backup {
namespace {

class CutNodesTest : public cluster::member::ClusterTest {
 protected:
  // Begins a backup at node 1.
  base::Result<> ConnectAll() {
    CutHost host(CutWorld{.executor = context_.get_executor(),
                          .log = &mail_.log(),
                          .cluster = &nodes_[0]->cluster(),
                          .replicas = {},
                          .omitted_setting = {}});
    CutNodes nodes(&host);
    return async::RunTask(context_, nodes.Connect());
  }

  store::TestNode mail_;
};

// No node of this fixture serves the protocol of backups.
TEST_F(CutNodesTest, ALinkedNodeThatRefusesFailsTheBackupAndIsNamed) {
  Form(2);
  WaitUntil([&] { return nodes_[1]->cluster().PassesOn() && nodes_[0]->member().IsLinkedTo(raft::NodeId(2)); });
  const base::Result<> connected = ConnectAll();
  ASSERT_FALSE(connected.has_value());
  EXPECT_THAT(connected.error().message(), testing::StartsWith("node 2 refuses to take part in the backup"));
}

TEST_F(CutNodesTest, ANodeThatIsDownFailsNoBackup) {
  Form(2);
  nodes_[1]->Stop();
  WaitUntil([&] { return !nodes_[0]->member().IsLinkedTo(raft::NodeId(2)); });
  EXPECT_TRUE(ConnectAll().has_value());
}

}  // namespace
}  // namespace backup
