#include "front/owners/owner_list.h"

#include <cstdint>

#include <gtest/gtest.h>

#include "base/bytes.h"

namespace front {
namespace {

OwnerList::Digest DigestNumber(std::uint64_t number) {
  OwnerList::Digest digest{};
  base::StoreLe(digest.data(), number * 0x9e3779b97f4a7c15);
  return digest;
}

// Of a thousand digests.
template <class Test>
int CountDigests(Test test) {
  int count = 0;
  for (std::uint64_t number = 0; number < 1000; ++number) count += test(DigestNumber(number)) ? 1 : 0;
  return count;
}

TEST(OwnerList, GivesEachNodeItsShare) {
  OwnerList list;
  list.Adopt({.id = 1, .owners = {1, 2, 5, 9}}, 1);
  for (const std::uint32_t node : {1U, 2U, 5U, 9U})
    EXPECT_NEAR(CountDigests([&](const auto& digest) { return list.OwnerOf(digest) == node; }), 250, 50) << node;
}

TEST(OwnerList, LoadsOnlyWhatAnotherNodeHasOwnedMeanwhile) {
  OwnerList list;
  const auto awaiting = [&] { return CountDigests([&](const auto& digest) { return list.AwaitsLoad(digest); }); };
  const auto mine = [&] { return CountDigests([&](const auto& digest) { return list.IsMine(digest); }); };
  EXPECT_FALSE(list.Adopt({.id = 1, .owners = {1, 2}}, 1));
  EXPECT_EQ(awaiting(), mine());
  list.SetLoaded();
  const int of_two = mine();

  EXPECT_TRUE(list.Adopt({.id = 2, .previous = 1, .owners = {1, 2, 3}}, 1));
  EXPECT_FALSE(list.NeedsLoad());
  const int of_three = mine();
  EXPECT_TRUE(list.Adopt({.id = 3, .previous = 2, .owners = {1, 2}}, 1));
  EXPECT_EQ(awaiting(), of_two - of_three);
  list.SetLoaded();
  EXPECT_EQ(awaiting(), 0);

  EXPECT_FALSE(list.Adopt({.id = 5, .previous = 4, .owners = {1, 2}}, 1));
  EXPECT_EQ(awaiting(), of_two);
  list.SetLoaded();
  list.Adopt({.id = 6, .previous = 5, .owners = {2}}, 1);
  EXPECT_FALSE(list.NeedsLoad());
  list.Adopt({.id = 7, .previous = 6, .owners = {1, 2}}, 1);
  EXPECT_EQ(awaiting(), of_two);
}

}  // namespace
}  // namespace front
