#include "mail/digest.h"

#include <gtest/gtest.h>

#include "base/hex.h"

namespace mail {
namespace {

TEST(Digest, IsTheFirstHalfOfSha256AndBeginsAnew) {
  // FIPS 180-2, appendix B.1: SHA-256("abc") = ba7816bf 8f01cfea 414140de 5dae2223 ...
  const std::array<std::uint8_t, 16> abc = {0xba, 0x78, 0x16, 0xbf, 0x8f, 0x01, 0xcf, 0xea,
                                            0x41, 0x41, 0x40, 0xde, 0x5d, 0xae, 0x22, 0x23};
  Digest digest;
  digest.Update("a");
  digest.Update("bc");
  EXPECT_EQ(digest.Finish(), abc);
  digest.Update("abc");
  EXPECT_EQ(digest.Finish(), abc);
  digest.Update("forgotten");
  digest.Begin();
  digest.Update("abc");
  EXPECT_EQ(digest.Finish(), abc);
}

TEST(DigestOf, IsTheFirstHalfOfSha256) {
  const struct {
    std::string_view bytes, hex;
  } rows[] = {
      {"", "e3b0c44298fc1c149afbf4c8996fb924"},
      {"abc", "ba7816bf8f01cfea414140de5dae2223"},
  };
  for (const auto& row : rows) {
    const auto digest = DigestOf(row.bytes);
    EXPECT_EQ(base::ToHex(std::as_bytes(std::span(digest))), row.hex);
  }
}

}  // namespace
}  // namespace mail
