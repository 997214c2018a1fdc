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
  EXPECT_LE(writes, LineWriter::kCalmLinesAtOnce + 2 +
                        (std::chrono::steady_clock::now() - began) / std::chrono::milliseconds(20));
}

TEST(LineWriter, WritesAFloodTenTimesASecondAtMost) {
  std::counting_semaphore<> written{0};
  LineWriter writer([&](std::string_view text) { written.release(std::ssize(text)); }, 1u << 20);
  const auto write = [&](std::size_t count) {
    for (std::size_t i = 0; i < count; ++i) EXPECT_TRUE(writer.Add("\n"));
    for (std::size_t i = 0; i < count; ++i) written.acquire();
  };
  write(2 * LineWriter::kCalmLinesAtOnce);
  const auto began = std::chrono::steady_clock::now();
  for (int i = 0; i < 10; ++i) write(1000);
  EXPECT_GE(std::chrono::steady_clock::now() - began, 9 * LineWriter::kGatheringMax);
}

TEST(LineWriter, StopsGatheringWhenAQuarterOfItsLimitWaits) {
  std::counting_semaphore<> written{0};
  LineWriter writer([&](std::string_view) { written.release(); }, 4000, std::chrono::hours(1));
  for (std::uint32_t i = 0; i < 2 * LineWriter::kCalmLinesAtOnce; ++i) {
    ASSERT_TRUE(writer.Add(std::string(1000, '\n')));
    ASSERT_TRUE(written.try_acquire_for(std::chrono::minutes(1))) << i;
  }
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
