#include "base/byte_queue.h"

#include <string>

#include <gtest/gtest.h>

namespace base {
namespace {

TEST(ByteQueue, GivesWhatWasAddedInOrder) {
  ByteQueue queue;
  EXPECT_EQ(queue.Take(1), "");
  queue.Add("abc");
  queue.Add("def");
  EXPECT_EQ(queue.Take(2), "ab");
  queue.Add("g");
  EXPECT_EQ(queue.view(), "cdefg");
  EXPECT_EQ(queue.Take(4), "cdef");
  queue.Add("h");
  EXPECT_EQ(queue.size(), 2u);
  EXPECT_EQ(queue.Take(9), "gh");
  EXPECT_TRUE(queue.empty());
}

TEST(ByteQueue, UsesItsMemoryAgainThoughItIsNeverEmpty) {
  ByteQueue queue;
  queue.Add(std::string(1000, 'x'));
  queue.Take(1000);
  queue.Add(std::string(400, 'x'));
  const char* const memory = queue.view().data();
  for (int i = 0; i < 100; ++i) {
    queue.Take(100);
    queue.Add(std::string(100, 'x'));
    ASSERT_TRUE(queue.view().data() >= memory && queue.view().data() <= memory + 400);
  }
}

}  // namespace
}  // namespace base
