#include "mail/envelope/class.h"

#include <gtest/gtest.h>

namespace mail {
namespace {

TEST(Class, IsKnownByItsReleasedNameAndNumber) {
  const std::pair<int, std::string_view> kReleased[] = {{0, "normal"},  {1, "known"}, {2, "bulk"},
                                                        {3, "suspect"}, {4, "held"},  {5, "unjudged"}};
  for (const auto& [number, name] : kReleased) {
    EXPECT_EQ(ToString(static_cast<Class>(number)), name);
    EXPECT_EQ(ParseClass(name), static_cast<Class>(number));
    EXPECT_TRUE(IsClass(static_cast<std::uint8_t>(number)));
  }
  EXPECT_EQ(ParseClass("Known"), std::nullopt);
  EXPECT_EQ(ParseClass("unknown"), std::nullopt);
  EXPECT_FALSE(IsClass(kClassCount));
  EXPECT_FALSE(IsClass(255));
}

TEST(Class, OfANewerProgramHasANameAndWaits) {
  const auto newer = static_cast<Class>(200);
  EXPECT_EQ(ToString(newer), "unknown");
  EXPECT_EQ(RuleOf(newer).rank, RuleOf(Class::kSuspect).rank);
  EXPECT_FALSE(IsParked(newer));
}

TEST(Class, ListsAreInTheOrderInWhichMailGoes) {
  EXPECT_TRUE(std::ranges::is_sorted(kClassRules, {}, &ClassRule::rank));
}

}  // namespace
}  // namespace mail
