#include "mail/mime/transfer_decoder.h"

#include <gtest/gtest.h>

#include "base/base64.h"
#include "base/random.h"
#include "base/seed_testing.h"

namespace mail {
namespace {

TEST(TransferDecoder, StopsAtPaddingOrContinuesAfterIt) {
  EXPECT_EQ(TransferDecoder("base64").Add("YQ==\r\nYmM"), "a");
  EXPECT_EQ(TransferDecoder("base64", TransferDecoder::AtPadding::kContinue).Add("YQ==\r\nYmM"), "abc");
}

TEST(TransferDecoder, DecodesBase64HoweverItIsCut) {
  base::Random random(base::SeedOfTest());
  for (int round = 0; round < 1000; ++round) {
    std::string bytes(random.Below(40), '\0');
    for (char& c : bytes) c = static_cast<char>(random.Below(256));
    const std::string encoded = base::EncodeBase64(bytes);
    TransferDecoder decoder("base64");
    std::string decoded;
    for (std::size_t at = 0, size = 0; at < encoded.size(); at += size) {
      size = random.Below(9);
      decoded += decoder.Add(encoded.substr(at, size) + (random.Below(2) == 0 ? "\r\n" : ""));
    }
    ASSERT_EQ(decoded, bytes);
  }
}

}  // namespace
}  // namespace mail
