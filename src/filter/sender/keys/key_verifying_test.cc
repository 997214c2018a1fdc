#include "filter/sender/keys/key_verifying.h"

#include <array>

#include <gtest/gtest.h>

#include "filter/sender/dkim/signature_testing.h"
#include "filter/sender/keys/key_record.h"
#include "filter/sender/keys/key_rsa_numbers.h"

namespace filter::sender {
namespace {

std::string Element(char tag, const std::string& content) {
  std::string element(1, tag);
  if (content.size() >= 0x80) {
    element += '\x82';
    element += static_cast<char>(content.size() >> 8);
  }
  return element + static_cast<char>(content.size()) + content;
}

std::string RsaKey(const std::string& modulus, const std::string& exponent) {
  return Element(0x30, Element(0x02, modulus) + Element(0x02, exponent));
}

const std::string kExponent("\x01\x00\x01", 3);

TEST(VerifyingKey, TakesBothFormsOfAnRsaKey) {
  const std::string info = KeyRecord::Parse(TestRsaKey().RecordText())->bytes;
  const auto numbers = RsaNumbers::Parse(info);
  ASSERT_TRUE(numbers.has_value());
  EXPECT_EQ(BitsOf(numbers->modulus), 2048);
  EXPECT_EQ(numbers->exponent, kExponent);
  const std::string plain = RsaKey(std::string(1, '\0') + std::string(numbers->modulus), kExponent);
  const Sha256Value digest{'x'};
  const std::string signature = TestRsaKey().Sign(digest);
  for (const std::string& bytes : {info, plain}) {
    auto key = VerifyingKey::Make(KeyType::kRsa, bytes);
    ASSERT_TRUE(key.has_value()) << key.error().message();
    EXPECT_EQ(key->bits(), 2048);
    for (int i = 0; i < 2; ++i) {
      EXPECT_TRUE(key->Verify(digest, signature));
      EXPECT_FALSE(key->Verify({'y'}, signature));
      EXPECT_FALSE(key->Verify(digest, signature.substr(1)));
      EXPECT_FALSE(key->Verify(digest, ""));
    }
  }
}

TEST(VerifyingKey, VerifiesEd25519AgainAndAgain) {
  auto key = VerifyingKey::Make(KeyType::kEd25519, KeyRecord::Parse(TestEd25519Key().RecordText())->bytes);
  ASSERT_TRUE(key.has_value()) << key.error().message();
  const std::string signature = TestEd25519Key().Sign({'x'});
  for (int i = 0; i < 2; ++i) {
    EXPECT_TRUE(key->Verify({'x'}, signature));
    EXPECT_FALSE(key->Verify({'y'}, signature));
    EXPECT_FALSE(key->Verify({'x'}, "short"));
  }
}

// A signature with it would cost a stranger nothing, and this node much.
TEST(VerifyingKey, TakesNoneThatIsDearToCheck) {
  const std::string modulus = std::string(1, '\0') + std::string(256, '\xff');
  for (const std::string& bytes :
       {RsaKey(std::string(1, '\0') + std::string(513, '\xff'), kExponent), RsaKey(modulus, modulus)}) {
    const auto key = VerifyingKey::Make(KeyType::kRsa, bytes);
    ASSERT_FALSE(key.has_value());
    EXPECT_EQ(key.error().code(), base::Errc::kUnsupported);
  }
}

TEST(RsaNumbers, AreNotReadFromAnythingElse) {
  const std::string good = RsaKey("\x05", "\x03");
  ASSERT_TRUE(RsaNumbers::Parse(good).has_value());
  for (std::size_t size = 0; size < good.size(); ++size) EXPECT_FALSE(RsaNumbers::Parse(good.substr(0, size)));
  const std::string other_algorithm = Element(0x30, Element(0x06, "\x2b\x65\x70"));
  for (const std::string& bytes :
       {RsaKey("", "\x03"), RsaKey(std::string(1, '\0'), "\x03"), RsaKey("\x85", "\x03"), RsaKey("\x05", ""),
        std::string("\x30\x80\x02\x01\x05\x02\x01\x03", 8), std::string("\x30\x84\xff\xff\xff\xff", 6),
        Element(0x30, other_algorithm + Element(0x03, std::string(1, '\0') + good))}) {
    EXPECT_FALSE(RsaNumbers::Parse(bytes).has_value());
  }
}

}  // namespace
}  // namespace filter::sender
