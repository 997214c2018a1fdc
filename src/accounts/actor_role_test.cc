#include "accounts/actor_role.h"

#include <gtest/gtest.h>

namespace accounts {
namespace {

TEST(NameSomeTo, OnlyCountsTheAddressesOutsideTheViewersDomains) {
  const std::vector<std::string> addresses{"info@a.test", "board@b.test", "@b.test"};
  EXPECT_EQ(NameSomeTo({.level = Level::kAdministrator}, addresses), "info@a.test, board@b.test, @b.test");
  EXPECT_EQ(NameSomeTo({Level::kHelpDesk, {"a.test"}}, addresses), "info@a.test and 2 hidden addresses");
  EXPECT_EQ(NameSomeTo({Level::kDomainAdministrator, {"b.test"}}, addresses),
            "board@b.test, @b.test and 1 hidden address");
  EXPECT_EQ(NameSomeTo(Role(), addresses), "3 hidden addresses");
}

}  // namespace
}  // namespace accounts
