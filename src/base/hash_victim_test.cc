#include "base/hash_victim.h"

#include <string>
#include <unordered_map>

#include <gtest/gtest.h>

namespace base {
namespace {

TEST(HashVictim, IsRarelyWhatCameJustNow) {
  constexpr int kEntries = 10'000;
  constexpr int kMore = 1'000;
  std::unordered_map<std::string, int> table;
  for (int i = 0; i < kEntries; ++i) table[std::to_string(i)] = i;
  HashVictim victim;
  for (int i = kEntries; i < kEntries + kMore; ++i) {
    table.erase(victim.Find(table));
    table[std::to_string(i)] = i;
  }
  EXPECT_EQ(table.size(), static_cast<std::size_t>(kEntries));
  int kept = 0;
  for (int i = kEntries; i < kEntries + kMore; ++i) kept += table.contains(std::to_string(i)) ? 1 : 0;
  EXPECT_GT(kept, kMore * 8 / 10);
}

TEST(HashVictim, IsFoundUntilTheLastOne) {
  std::unordered_map<int, int> table;
  for (int i = 0; i < 100; ++i) table[i] = i;
  HashVictim victim;
  while (!table.empty()) {
    const auto found = victim.Find(table);
    ASSERT_TRUE(found != table.end()) << table.size();
    table.erase(found);
  }
}

}  // namespace
}  // namespace base
