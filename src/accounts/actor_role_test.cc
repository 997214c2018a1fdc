#include "accounts/actor_role.h"

#include <gtest/gtest.h>

namespace accounts {
namespace {

TEST(NameSomeTo, NeitherNamesNorCountsTheAddressesOutsideTheViewersDomains) {
  const std::vector<std::string> addresses{"info@a.test", "board@b.test", "@b.test"};
  EXPECT_EQ(NameSomeTo({.level = Level::kAdministrator}, addresses), "info@a.test, board@b.test, @b.test");
  EXPECT_EQ(NameSomeTo({Level::kHelpDesk, {"a.test"}}, addresses),
            "info@a.test, and addresses that your role may not see");
  EXPECT_EQ(NameSomeTo({Level::kDomainAdministrator, {"b.test"}}, addresses),
            "board@b.test, @b.test, and addresses that your role may not see");
  EXPECT_EQ(NameSomeTo(Role(), addresses), "addresses that your role may not see");
}

}  // namespace
}  // namespace accounts
