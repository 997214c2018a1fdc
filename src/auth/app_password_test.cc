#include "auth/app_password.h"

#include <optional>
#include <string>

#include <gtest/gtest.h>

namespace auth {
namespace {

TEST(AppPassword, MayBeTypedInAnyCaseAndWithoutHyphens) {
  const std::string password = NewAppPassword();
  ASSERT_TRUE(DigestOfAppPassword(password));
  std::string typed;
  for (const char c : password) {
    if (c != '-') typed += static_cast<char>(c - 'a' + 'A');
  }
  EXPECT_EQ(DigestOfAppPassword(typed), DigestOfAppPassword(password));
  EXPECT_NE(DigestOfAppPassword(NewAppPassword()), DigestOfAppPassword(password));
  EXPECT_EQ(DigestOfAppPassword("an ordinary password"), std::nullopt);
}

}  // namespace
}  // namespace auth
