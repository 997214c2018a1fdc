#include "mail/long_line_watch.h"

#include <string>

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "base/random.h"
#include "base/seed_testing.h"

namespace mail {
namespace {

TEST(LongLineWatch, FindsALongLineHoweverTheTextIsCut) {
  const std::uint64_t seed = base::SeedOfTest();
  SCOPED_TRACE(fmt::format("seed {}", seed));
  base::Random random(seed);
  for (int round = 0; round < 2000; ++round) {
    std::string text;
    bool is_long = false;
    for (std::uint64_t lines = random.Below(6); lines > 0; --lines) {
      const std::uint64_t size = random.OneIn(2) ? 990 + random.Below(20) : random.Below(990);
      is_long = is_long || size > kLineBytesMax;
      text += std::string(size, 'x') + "\r\n";
    }
    LongLineWatch watch;
    for (std::size_t at = 0; at < text.size();) {
      const std::size_t piece = 1 + random.Below(1500);
      watch.Add(std::string_view(text).substr(at, piece));
      at += piece;
    }
    ASSERT_EQ(watch.found(), is_long) << text.size();
  }
}

}  // namespace
}  // namespace mail
