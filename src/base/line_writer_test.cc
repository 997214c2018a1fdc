#include "base/line_writer.h"

#include <chrono>
#include <semaphore>
#include <string>

#include <gtest/gtest.h>

namespace base {
namespace {

TEST(LineWriter, WritesALineWithoutWaitingForMore) {
  std::binary_semaphore has_written{0};
  std::string written;
  LineWriter writer(
      [&](std::string_view lines) {
        written = lines;
        has_written.release();
      },
      1024);
  for (const std::string line : {"one\n", "two\n"}) {
    ASSERT_TRUE(writer.Add(line));
    has_written.acquire();
    EXPECT_EQ(written, line);
  }
}

TEST(LineWriter, WritesAllInOrderAndManyLinesInFewWrites) {
  std::string added;
  std::string written;
  std::int64_t writes = 0;
  const auto began = std::chrono::steady_clock::now();
  {
    LineWriter writer(
        [&](std::string_view lines) {
          written += lines;
          writes += 1;
        },
        16u << 20);
    for (int i = 0; i < 200'000; ++i) {
      const std::string line = std::to_string(i) + "\n";
      added += line;
      ASSERT_TRUE(writer.Add(line));
    }
  }
  EXPECT_TRUE(written == added);
  EXPECT_LE(writes, 52 + (std::chrono::steady_clock::now() - began) / std::chrono::milliseconds(20));
}

TEST(LineWriter, WritesAFloodFiftyTimesASecond) {
  std::counting_semaphore<> has_written{0};
  LineWriter writer([&](std::string_view) { has_written.release(); }, 1u << 20);
  const auto time_of = [&](int writes) {
    const auto began = std::chrono::steady_clock::now();
    for (int i = 0; i < writes; ++i) {
      EXPECT_TRUE(writer.Add("x\n"));
      has_written.acquire();
    }
    return std::chrono::steady_clock::now() - began;
  };
  while (time_of(1) < std::chrono::milliseconds(15) || time_of(1) < std::chrono::milliseconds(15)) {
  }
  EXPECT_GE(time_of(11), std::chrono::milliseconds(200));
}

TEST(LineWriter, TakesNoMoreThanItsLimitWhileNobodyReadsAndGoesOnAfterwards) {
  std::counting_semaphore<> has_begun{0};
  std::counting_semaphore<> may_end{0};
  std::string written;
  {
    LineWriter writer(
        [&](std::string_view lines) {
          has_begun.release();
          may_end.acquire();
          written += lines;
        },
        4);
    EXPECT_TRUE(writer.Add("a\n"));
    has_begun.acquire();
    EXPECT_TRUE(writer.Add("b\n"));
    EXPECT_TRUE(writer.Add("c\n"));
    EXPECT_FALSE(writer.Add("d\n"));
    may_end.release(3);
    has_begun.acquire();
    EXPECT_TRUE(writer.Add("e\n"));
  }
  EXPECT_EQ(written, "a\nb\nc\ne\n");
}

}  // namespace
}  // namespace base
