#include "replog/following_read.h"

#include <algorithm>
#include <cstdint>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "async/testing.h"
#include "base/result.h"

namespace replog {
namespace {

using ::testing::ElementsAre;

class FollowingReadTest : public testing::Test {
 protected:
  static constexpr std::uint32_t kReadable = 9;

  static mffs::Location In(std::uint32_t segment) {
    return {.segment = segment, .generation = 1, .offset = 0, .size = 100};
  }
  // Of a record that comes to the next of these places during each read.
  bool Read(std::vector<mffs::Location> places) {
    const auto where = [&] { return places[std::min(tried_.size(), places.size() - 1)]; };
    const auto read = [this](mffs::Location place) { return ReadAt(place); };
    return async::RunTask(context_, FollowingRead(where, read)).has_value();
  }
  async::Task<base::Result<>> ReadAt(mffs::Location place) {
    tried_.push_back(place.segment);
    if (place.segment == kReadable) co_return base::Result<>();
    co_return base::Error(base::Errc::kNotFound, "the segment was freed");
  }

  asio::io_context context_;
  std::vector<std::uint32_t> tried_;
};

TEST_F(FollowingReadTest, GoesAfterEachMoveUntilItHasTheRecord) {
  EXPECT_TRUE(Read({In(1), In(2), In(kReadable), In(3)}));
  EXPECT_THAT(tried_, ElementsAre(1, 2, kReadable));
}

TEST_F(FollowingReadTest, FailsWhereTheRecordStays) {
  EXPECT_FALSE(Read({In(1), In(2)}));
  EXPECT_THAT(tried_, ElementsAre(1, 2));
}

TEST_F(FollowingReadTest, FailsWhenTheRecordIsGone) {
  EXPECT_FALSE(Read({In(1), mffs::Location()}));
  EXPECT_THAT(tried_, ElementsAre(1));
}

}  // namespace
}  // namespace replog
