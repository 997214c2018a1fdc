#include "oidc/jwt.h"

#include <cstddef>
#include <fstream>
#include <string>
#include <string_view>

#include <gtest/gtest.h>

#include "base/random.h"
#include "base/seed_testing.h"

namespace oidc {
namespace {

class SignedToken : public testing::Test {
 protected:
  SignedToken() {
    std::ifstream sample("test/corpus/jwt/signed");
    std::getline(sample, token_);
    std::getline(sample, keys_);
  }

  static bool IsAccepted(const std::string& token, const std::string& keys) {
    const auto key_set = ParseObject(keys);
    return key_set && VerifySignature(token, *key_set);
  }

  std::string token_;
  std::string keys_;
};

// The last character of base64 has bits that do not count, so it is left alone.
TEST_F(SignedToken, IsRefusedWithAnyCharacterChanged) {
  ASSERT_TRUE(IsAccepted(token_, keys_));
  base::Random random(base::SeedOfTest());
  for (std::size_t at = 0; at + 1 < token_.size(); ++at) {
    for (const char other : {'=', '.', '+', static_cast<char>(random.Below(256))}) {
      std::string changed = token_;
      changed[at] = other;
      EXPECT_EQ(IsAccepted(changed, keys_), changed == token_) << changed;
    }
    EXPECT_FALSE(IsAccepted(token_.substr(0, at), keys_));
  }
}

TEST_F(SignedToken, IsRefusedWithADamagedKey) {
  const std::size_t begin = keys_.find(R"("x":")") + std::string_view(R"("x":")").size();
  for (std::size_t at = begin; at + 1 < keys_.find('"', begin); ++at) {
    std::string changed = keys_;
    changed[at] = '=';
    EXPECT_FALSE(IsAccepted(token_, changed)) << changed;
  }
}

}  // namespace
}  // namespace oidc
