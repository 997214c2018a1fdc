#include "admin/queue/queue_keys.h"

#include <optional>
#include <string>

#include <gtest/gtest.h>

namespace admin {
namespace {

using namespace std::chrono_literals;

class QueueKeysTest : public testing::Test {
 protected:
  base::SimClock clock_;
  QueueKeys keys_{&clock_, {.lifetime = 2h, .keys_max = 2}};
};

TEST_F(QueueKeysTest, AKeyIsTradedOnceAndThenBothAreNeeded) {
  const std::string key = keys_.Make({.user_id = 7});
  EXPECT_EQ(key.size(), 64u);
  EXPECT_FALSE(keys_.Find("", key).has_value()) << "not traded yet: there is no cookie, and an empty one is none";
  const std::optional<std::string> cookie = keys_.Trade(key);
  ASSERT_TRUE(cookie.has_value());
  EXPECT_NE(*cookie, key);
  EXPECT_FALSE(keys_.Trade(key).has_value());
  ASSERT_TRUE(keys_.Find(*cookie, key).has_value());
  EXPECT_EQ(keys_.Find(*cookie, key)->owner.user_id, 7u);
  EXPECT_EQ(keys_.Find(*cookie)->left, 2h);
  EXPECT_FALSE(keys_.Find(*cookie, *cookie).has_value());
  EXPECT_FALSE(keys_.Find(key, key).has_value());
  EXPECT_FALSE(keys_.Find(*cookie, "").has_value());
}

TEST_F(QueueKeysTest, WhatIsNoKeyOpensNothing) {
  const std::string key = keys_.Make({});
  for (const std::string& wrong : {std::string(), key.substr(1), key + "0", std::string(64, '0')}) {
    EXPECT_FALSE(keys_.Trade(wrong).has_value()) << wrong;
  }
  EXPECT_TRUE(keys_.Trade(key).has_value());
}

TEST_F(QueueKeysTest, AKeyEndsWhetherItWasTradedOrNot) {
  const std::string traded = keys_.Make({});
  const std::string kept = keys_.Make({});
  const std::string cookie = keys_.Trade(traded).value();
  clock_.Advance(2h - 1s);
  EXPECT_TRUE(keys_.Find(cookie, traded).has_value());
  clock_.Advance(1s);
  EXPECT_FALSE(keys_.Find(cookie, traded).has_value());
  EXPECT_FALSE(keys_.Find(cookie).has_value());
  EXPECT_FALSE(keys_.Trade(kept).has_value());
}

TEST_F(QueueKeysTest, OneTooManyEndsTheOldest) {
  const std::string first = keys_.Make({});
  const std::string second = keys_.Make({});
  const std::string third = keys_.Make({});
  EXPECT_FALSE(keys_.Trade(first).has_value());
  EXPECT_TRUE(keys_.Trade(second).has_value());
  EXPECT_TRUE(keys_.Trade(third).has_value());
}

}  // namespace
}  // namespace admin
