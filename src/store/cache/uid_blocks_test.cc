#include "store/cache/uid_blocks.h"

#include <set>

#include <gtest/gtest.h>

#include "base/random.h"
#include "base/sample_testing.h"

namespace store {
namespace {

void ExpectEqual(const UidList& list, const std::set<std::uint32_t>& wanted, base::Random& random) {
  ASSERT_EQ(list.size(), wanted.size());
  ASSERT_EQ(list.empty(), wanted.empty());
  ASSERT_EQ(list.All(), (std::vector<std::uint32_t>{wanted.begin(), wanted.end()}));
  if (wanted.empty()) return;
  EXPECT_EQ(list.front(), *wanted.begin());
  EXPECT_EQ(list.back(), *wanted.rbegin());
  for (int i = 0; i < 20; ++i) {
    const std::size_t position = random.Below(wanted.size());
    const std::uint32_t there = *std::next(wanted.begin(), static_cast<std::ptrdiff_t>(position));
    EXPECT_EQ(list[position], there);
    EXPECT_EQ(list.CountBefore(there), position);
    EXPECT_EQ(list.CountUpTo(there), position + 1);
    const auto uid = static_cast<std::uint32_t>(random.Below(30'000));
    EXPECT_EQ(list.Find(uid) != nullptr, wanted.contains(uid)) << uid;
    EXPECT_EQ(list.CountBefore(uid), static_cast<std::size_t>(std::distance(wanted.begin(), wanted.lower_bound(uid))));
    std::vector<std::uint32_t> visited;
    list.VisitFrom(position, [&](std::uint32_t next) {
      visited.push_back(next);
      return visited.size() < 3;
    });
    const auto end = std::min(wanted.size(), position + 3);
    EXPECT_EQ(visited, (std::vector<std::uint32_t>{std::next(wanted.begin(), static_cast<std::ptrdiff_t>(position)),
                                                   std::next(wanted.begin(), static_cast<std::ptrdiff_t>(end))}));
  }
}

TEST(UidBlocks, WhatWasSharedCanBeSharedAgainAndStaysAsItWas) {
  UidList list;
  for (std::uint32_t uid = 1; uid <= 3000; ++uid) list.Put(uid);
  const UidList shared = list.Share();
  UidList again = shared.ShareAgain();
  EXPECT_TRUE(again.Erase(7));
  EXPECT_TRUE(list.Erase(8));
  list.Put(4000);
  EXPECT_EQ(again.size(), 2999u);
  EXPECT_EQ(shared.size(), 3000u);
  EXPECT_NE(shared.Find(7), nullptr);
  EXPECT_NE(shared.Find(8), nullptr);
}

TEST(UidBlocks, AgreesWithASetWhateverComesAndGoes) {
  for (std::uint64_t seed = 1; seed <= base::SampleOrWhole(2U, 6U); ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    base::Random random(seed);
    UidList list;
    std::set<std::uint32_t> wanted;
    UidList other;  // What a session has taken over: it stays as it was.
    std::set<std::uint32_t> other_wanted;
    for (int round = 0; round < 30; ++round) {
      const bool grows = random.OneIn(2);
      const std::uint64_t from = random.Below(20'000);
      for (int i = 0; i < 600; ++i) {
        const auto uid = static_cast<std::uint32_t>(1 + (random.OneIn(4) ? random.Below(20'000) : from + i));
        if (grows) {
          list.Put(uid);
          wanted.insert(uid);
        } else {
          EXPECT_EQ(list.Erase(uid), wanted.erase(uid) == 1);
        }
      }
      ExpectEqual(list, wanted, random);
      ExpectEqual(other, other_wanted, random);
      if (random.OneIn(3)) {
        other = list.Share();
        other_wanted = wanted;
      } else if (random.OneIn(3) && !other_wanted.empty()) {
        EXPECT_TRUE(other.Erase(*other_wanted.begin()));
        other_wanted.erase(other_wanted.begin());
      }
      if (HasFailure()) return;
    }
    for (const std::uint32_t uid : wanted) EXPECT_TRUE(list.Erase(uid));
    EXPECT_TRUE(list.empty());
    ExpectEqual(other, other_wanted, random);
  }
}

TEST(UidBlocks, CountsUpToTheGreatestNumber) {
  const std::vector<std::uint32_t> uids{3, UINT32_MAX};
  const UidList list(uids);
  EXPECT_EQ(list.CountUpTo(UINT32_MAX), 2u);
  EXPECT_EQ(list.CountUpTo(UINT32_MAX - 1), 1u);
  EXPECT_EQ(UidList().CountUpTo(UINT32_MAX), 0u);
}

}  // namespace
}  // namespace store
