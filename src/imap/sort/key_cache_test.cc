#include "imap/sort/key_cache.h"

#include <string>

#include <gtest/gtest.h>

namespace imap {
namespace {

std::shared_ptr<const KeyColumn> ColumnOf(std::size_t bytes) {
  auto column = std::make_shared<KeyColumn>();
  column->Add(1, std::string(bytes, 'x'));
  return column;
}

KeyCache::Name SubjectsOf(std::uint64_t mailbox) {
  return {.mailbox = mailbox, .kind = SortField::kSubject};
}

TEST(KeyCache, EvictsTheLeastRecentlyUsedColumn) {
  KeyCache cache(25'000);
  for (const std::uint64_t mailbox : {1u, 2u, 2u}) cache.Put(SubjectsOf(mailbox), ColumnOf(10'000));
  EXPECT_NE(cache.Find(SubjectsOf(1)), nullptr);
  EXPECT_EQ(cache.Find({.mailbox = 1, .kind = std::nullopt}), nullptr);
  cache.Put(SubjectsOf(3), ColumnOf(10'000));
  EXPECT_EQ(cache.Find(SubjectsOf(2)), nullptr);
  cache.Put(SubjectsOf(4), ColumnOf(30'000));
  EXPECT_EQ(cache.Find(SubjectsOf(4)), nullptr);
  EXPECT_NE(cache.Find(SubjectsOf(1)), nullptr);
  EXPECT_NE(cache.Find(SubjectsOf(3)), nullptr);
}

}  // namespace
}  // namespace imap
