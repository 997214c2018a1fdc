#include "base/indexed_map.h"

#include <string>
#include <utility>
#include <vector>

#include <gtest/gtest.h>

namespace base {
namespace {

TEST(IndexedMap, FindsWhatItHasAndGoesThroughItInOrder) {
  IndexedMap<int, std::string> rows;
  for (const int key : {3, 1, 4, 1, 5}) rows[key] += "x";
  rows.Erase(4);
  rows.Erase(9);
  EXPECT_EQ(rows.Find(4), nullptr);
  EXPECT_EQ(*rows.Find(1), "xx");
  using Rows = std::vector<std::pair<int, std::string>>;
  EXPECT_EQ(Rows(rows.begin(), rows.end()), (Rows{{1, "xx"}, {3, "x"}, {5, "x"}}));
  EXPECT_EQ(rows[4], "") << "a new row";
}

TEST(IndexedMap, ARowStaysWhereItIs) {
  IndexedMap<int, int> rows;
  const int* const first = &rows[0];
  for (int key = 1; key < 1000; ++key) rows[key] = key;
  EXPECT_EQ(rows.Find(0), first);
  EXPECT_EQ(&rows.begin()->second, first);
}

}  // namespace
}  // namespace base
