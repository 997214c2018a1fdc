#include "auth/sealed_text.h"

#include <cstddef>
#include <optional>
#include <string>

#include <gtest/gtest.h>

namespace auth {
namespace {

TEST(SealedText, OpensOnlyWithItsKeyAndPurpose) {
  const std::string sealed = Seal("key", "ann", "old password");
  EXPECT_EQ(Unseal("key", "ann", sealed), "old password");
  EXPECT_EQ(Unseal("another key", "ann", sealed), std::nullopt);
  EXPECT_EQ(Unseal("key", "bob", sealed), std::nullopt);
  EXPECT_FALSE(sealed.contains("old password"));
  EXPECT_NE(Seal("key", "ann", "old password"), sealed);
}

TEST(SealedText, AnyDamageIsNoticed) {
  const std::string sealed = Seal("key", "ann", "old password");
  for (std::size_t at = 0; at < sealed.size(); ++at) {
    std::string damaged = sealed;
    damaged[at] ^= 1;
    EXPECT_EQ(Unseal("key", "ann", damaged), std::nullopt) << at;
    EXPECT_EQ(Unseal("key", "ann", sealed.substr(0, at)), std::nullopt) << at;
  }
}

}  // namespace
}  // namespace auth
