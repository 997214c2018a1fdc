#include "transfer/uid_set.h"

#include <set>
#include <string>

#include <gtest/gtest.h>

#include "base/random.h"

namespace transfer {
namespace {

TEST(UidSet, HasWhatWasAddedAlsoAfterItWasStored) {
  for (std::uint64_t seed = 1; seed <= 100; ++seed) {
    SCOPED_TRACE(seed);
    base::Random random(seed);
    UidSet added;
    std::set<std::uint32_t> model;
    for (int i = 0; i < 30; ++i) {
      const auto first = static_cast<std::uint32_t>(random.Below(100));
      const auto end = static_cast<std::uint32_t>(first + random.Below(6));
      added.Add(first, end);
      for (std::uint32_t uid = first; uid < end; ++uid) model.insert(uid);
    }
    model.erase(0);
    std::string bytes;
    base::FieldWriter(bytes).Put(added);
    UidSet read;
    base::FieldReader in(bytes);
    in.Get(read);
    EXPECT_TRUE(in.AtEnd());
    EXPECT_TRUE(read == added);
    for (std::uint32_t uid = 0; uid < 110; ++uid) {
      EXPECT_EQ(read.Contains(uid), model.contains(uid)) << uid;
      EXPECT_FALSE(model.contains(read.FirstAbsentFrom(uid))) << uid;
    }
  }
}

TEST(UidSet, ForgetsItsLowestRanges) {
  UidSet set;
  set.Add(7);
  set.Add(10, 20);
  const UidSet highest = set;
  set.Add(3, 5);
  EXPECT_FALSE(set.CutTo(3));
  EXPECT_TRUE(set.CutTo(2));
  EXPECT_TRUE(set == highest);
}

TEST(UidSet, FillsItsShortestGaps) {
  UidSet set;
  for (const std::uint32_t uid : {3u, 5u, 20u, 23u}) set.Add(uid);
  UidSet joined = set;
  set.JoinTo(4);
  EXPECT_TRUE(set == joined);
  joined.Add(3, 6);
  joined.Add(20, 24);
  set.JoinTo(2);
  EXPECT_TRUE(set == joined);
  joined.Add(3, 24);
  set.JoinTo(0);
  EXPECT_TRUE(set == joined);
}

}  // namespace
}  // namespace transfer
