#include "admin/cluster/cluster_warnings.h"

#include <string>
#include <string_view>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "base/log.h"
#include "cluster/member/cluster_testing.h"

namespace admin {
namespace {

using ClusterWarnings = cluster::member::ClusterTest;

TEST_F(ClusterWarnings, ANodeThatIsTooOldIsLoggedOnceAndNamedUntilItIsUpgraded) {
  version_ = cluster::map::kOldestVersion - 1;
  Form(2);
  nodes_[1]->Stop();
  const cluster::member::Member& member = nodes_[0]->member();
  const std::string remedy = "stop all nodes, and start each with the new release";

  static std::vector<std::string> lines;
  lines.clear();
  base::SetLogSink([](std::string_view line) { lines.emplace_back(line); });
  for (int attempt = 0; attempt < 2; ++attempt) RefusalOfStream(cluster::peer::kStreamVersionOfCluster6 - 1);
  base::SetLogSink(nullptr);
  EXPECT_THAT(lines, testing::Contains(testing::HasSubstr("cluster_node_too_old node=2 do=\"" + remedy)).Times(1));
  const service::Findings findings = FindingsOfSilentNodes(member);
  ASSERT_EQ(findings.size(), 1u);
  EXPECT_EQ(findings.front().subject, "node 2");
  EXPECT_EQ(findings.front().detail, "node 2 runs a release that is too old for this node; " + remedy);

  EXPECT_EQ(RefusalOfStream(cluster::peer::kStreamVersion), "");
  for (const service::Finding& finding : FindingsOfSilentNodes(member))
    EXPECT_NE(finding.code, service::FindingCode::kNodeTooOld);
}

}  // namespace
}  // namespace admin
