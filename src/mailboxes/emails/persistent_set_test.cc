#include "mailboxes/emails/persistent_set.h"

#include <map>
#include <utility>
#include <vector>

#include <gtest/gtest.h>

#include "base/seed_testing.h"

namespace mailboxes {
namespace {

using Item = std::pair<std::uint64_t, std::uint64_t>;
struct FirstOfItem {
  std::uint64_t operator()(const Item& item) const { return item.first; }
};
using ItemSet = PersistentSet<Item, FirstOfItem>;
using ItemModel = std::map<std::uint64_t, std::uint64_t>;

void ExpectSameItems(const ItemSet& set, const ItemModel& model, std::uint64_t from) {
  ASSERT_EQ(set.size(), model.size());
  std::size_t index = 0;
  for (const auto& [key, value] : model) {
    ASSERT_EQ(set.At(index), Item(key, value));
    ASSERT_EQ(set.Find(key), &set.At(index));
    ASSERT_EQ(set.CountBelow(key), index++);
  }
  std::vector<Item> visited;
  set.VisitFrom(from, [&visited](const Item& item) {
    visited.push_back(item);
    return true;
  });
  EXPECT_EQ(visited, std::vector<Item>(model.lower_bound(from), model.end()));
  EXPECT_EQ(set.Find(from) != nullptr, model.contains(from));
}

TEST(PersistentSet, ChangesOfACopyLeaveTheOriginalsAsTheyWere) {
  constexpr std::uint64_t kKeys = 6000;  // Enough for three levels.
  base::Random random(base::SeedOfTest());
  std::vector<std::pair<ItemSet, ItemModel>> versions(1);
  for (const std::uint64_t put_percent : {100u, 90u, 50u, 10u, 0u, 0u, 0u, 0u, 0u, 0u, 70u}) {
    auto [set, model] = versions.back();
    for (std::uint64_t step = 0; step < 2 * kKeys; ++step) {
      const Item item(random.Next() % kKeys, step);
      if (random.Next() % 100 < put_percent) {
        set.Put(item);
        model[item.first] = item.second;
      } else {
        set.Erase(item.first);
        model.erase(item.first);
      }
    }
    versions.emplace_back(std::move(set), std::move(model));
  }
  for (const auto& [set, model] : versions) ExpectSameItems(set, model, random.Next() % kKeys);
}

}  // namespace
}  // namespace mailboxes
