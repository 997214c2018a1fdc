#include "accounts/login/api_tokens.h"

#include <chrono>

#include <gtest/gtest.h>

namespace accounts {
namespace {

TEST(ApiToken, IsNearItsExpiryForAMonthOrAQuarterOfItsLifetime) {
  using std::chrono::days;
  const base::WallTime created{days(20'000)};
  const struct {
    int lifetime_days;
    int age_days;
    bool is_near;
  } cases[] = {{365, 334, false}, {365, 336, true}, {365, 394, true}, {365, 396, false},
               {8, 0, false},     {8, 7, true},     {8, 11, false}};
  for (const auto& one : cases) {
    const ApiToken token{.created = created, .expires = created + days(one.lifetime_days)};
    EXPECT_EQ(token.IsNearExpiry(created + days(one.age_days)), one.is_near) << one.age_days;
  }
  EXPECT_FALSE(ApiToken{.created = created}.IsNearExpiry(created));
}

}  // namespace
}  // namespace accounts
