#include "base/size.h"

#include <cstdint>
#include <string>

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "base/random.h"
#include "base/seed_testing.h"

namespace base {
namespace {

TEST(ParseSize, TakesTheUsualSpellingsOfAUnit) {
  for (const char* text : {"1GiB", "1 GB", "1G", "1gb", "1024 mb", "1048576K", "1073741824", "1073741824 B"}) {
    EXPECT_EQ(ParseSize(text).value_or(0), 1u << 30) << text;
  }
}

TEST(ParseSize, TakesAFractionWithAPointOrAComma) {
  for (const char* text : {"1.5G", "1,5 GB", "1.50GiB"}) EXPECT_EQ(ParseSize(text).value_or(0), 3u << 29) << text;
  EXPECT_EQ(ParseSize(".25M").value_or(0), 1u << 18);
  EXPECT_EQ(ParseSize("0.01k").value_or(0), 10u);
}

TEST(ParseSize, RefusesWhatIsAmbiguousOrTooLarge) {
  for (const char* text : {"", "GB", ".G", "1 Gbit", "-1G", "1e3", "1.5", "1.5B", "1,024 MB", "1.2.3G", "1 024",
                           "16777216TB", "18446744073709551616"}) {
    EXPECT_FALSE(ParseSize(text)) << text;
  }
}

TEST(ParseSize, AFractionLiesBetweenItsWholeNumbers) {
  Random random(SeedOfTest());
  for (int round = 0; round < 10'000; ++round) {
    const std::uint64_t whole = random.Below(1u << 24);
    const std::uint64_t power = random.Below(4);
    const std::string text = fmt::format("{}.{:02}{}", whole, random.Below(100), "KMGT"[power]);
    ASSERT_EQ(ParseSize(text).value_or(UINT64_MAX) >> (10 * (power + 1)), whole) << text;
  }
}

}  // namespace
}  // namespace base
