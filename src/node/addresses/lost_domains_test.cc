#include "node/addresses/lost_domains.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "async/deadline.h"
#include "store/testing.h"

namespace node {
namespace {

using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::SizeIs;

TEST(LostDomains, AreThoseOfAccountsThatAreNotServed) {
  store::TestNode node;
  for (const char* const address : {"ann@served.test", "ann@lost.test", "ben@lost.test"}) node.AddAccount(address);
  gateway::Client mail({.executor = node.executor(), .log = &node.log(), .store = &node.store()});
  LostDomains domains(node.executor(), &mail);
  domains.Search({"served.test"});
  while (!domains.Contains("lost.test")) node.Run(async::Sleep(std::chrono::milliseconds(1)));
  EXPECT_FALSE(domains.Contains("served.test"));
  auto warnings = node.Run(domains.Warnings());
  ASSERT_THAT(warnings, SizeIs(1));
  EXPECT_THAT(warnings[0].ToString(),
              HasSubstr("mail.domains: lost.test is not served, and there are 2 accounts of it"));

  domains.Search({"served.test", "lost.test"});
  while (domains.Contains("lost.test")) node.Run(async::Sleep(std::chrono::milliseconds(1)));
  EXPECT_THAT(node.Run(domains.Warnings()), IsEmpty());
  node.Run(domains.Stop());
}

TEST(LostDomains, AreNotSearchedAgainAtAFailover) {
  store::TestNode node;
  node.AddAccount("ann@lost.test");
  gateway::Client mail({.executor = node.executor(), .log = &node.log(), .store = &node.store()});
  LostDomains domains(node.executor(), &mail);
  domains.SearchCluster({});
  // Another search would replace the first one, and find nothing.
  domains.SearchCluster({"lost.test"});
  for (int i = 0; i < 10'000 && !domains.Contains("lost.test"); ++i)
    node.Run(async::Sleep(std::chrono::milliseconds(1)));
  EXPECT_TRUE(domains.Contains("lost.test"));
  node.Run(domains.Stop());
}

}  // namespace
}  // namespace node
