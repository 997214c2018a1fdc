#include "base/clock.h"

#include <gtest/gtest.h>

namespace base {
namespace {

TEST(SecondsOf, RoundsDown) {
  const struct {
    std::int64_t micros, seconds;
  } rows[] = {
      {0, 0},
      {999'999, 0},
      {1'000'000, 1},
      {-1, -1},
  };
  for (const auto& row : rows) EXPECT_EQ(SecondsOf(WallTimeOf(row.micros)), row.seconds) << row.micros;
}

}  // namespace
}  // namespace base
