#include "replog/part_bodies.h"

#include <map>
#include <random>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "base/seed_testing.h"

namespace replog {
namespace {

TEST(PartBodies, AreToldByPartitionUpToAnEntry) {
  PartBodies bodies;
  bodies.Put(BodyId(10), {PartitionId(1), Index(1)});
  bodies.Put(BodyId(11), {PartitionId(1), Index(2)});
  bodies.Put(BodyId(12), {PartitionId(2), Index(1)});
  EXPECT_THAT(bodies.Of(PartitionId(1), Index(1)), testing::ElementsAre(BodyId(10)));
  EXPECT_THAT(bodies.Of(PartitionId(1), Index(2)), testing::UnorderedElementsAre(BodyId(10), BodyId(11)));
  EXPECT_THAT(bodies.Of(PartitionId(3), Index(9)), testing::IsEmpty());
}

TEST(PartBodies, AgreeWithAMapWhateverIsPutAndErased) {
  const auto seed = base::SeedOfTest();
  SCOPED_TRACE(seed);
  std::mt19937 random(seed);
  PartBodies bodies;
  std::map<BodyId, PartBody> model;
  for (int step = 0; step < 5'000; ++step) {
    const BodyId body(random() % 100);
    if (random() % 3 == 0) {
      bodies.Erase(body);
      model.erase(body);
    } else {
      const PartBody owner{PartitionId(random() % 4), Index(1 + random() % 50)};
      bodies.Put(body, owner);
      model[body] = owner;
    }
    const auto found = bodies.Find(body);
    const auto expected = model.find(body);
    ASSERT_EQ(found.has_value(), expected != model.end());
    if (found.has_value()) {
      ASSERT_EQ(found->partition, expected->second.partition);
      ASSERT_EQ(found->index, expected->second.index);
    }
  }
  for (std::uint32_t partition = 0; partition < 4; ++partition) {
    std::vector<BodyId> expected;
    for (const auto& [body, owner] : model) {
      if (owner.partition == PartitionId(partition) && owner.index <= Index(25)) expected.push_back(body);
    }
    EXPECT_THAT(bodies.Of(PartitionId(partition), Index(25)), testing::UnorderedElementsAreArray(expected));
  }
}

}  // namespace
}  // namespace replog
