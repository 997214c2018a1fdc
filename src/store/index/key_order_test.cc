#include "store/index/key_order.h"

#include <compare>
#include <string>

#include <gtest/gtest.h>
#include <rocksdb/db.h>
#include <rocksdb/env.h>

#include "base/bytes.h"
#include "base/random.h"
#include "base/seed_testing.h"

namespace store {
namespace {

// Tells by which order the library would keep its rows.
class OrderSpy final : public rocksdb::SkipListFactory {
 public:
  using SkipListFactory::CreateMemTableRep;
  rocksdb::MemTableRep* CreateMemTableRep(const rocksdb::MemTableRep::KeyComparator& order,
                                          rocksdb::Allocator* allocator, const rocksdb::SliceTransform* prefixes,
                                          rocksdb::Logger* log) override {
    seen = &order;
    return SkipListFactory::CreateMemTableRep(order, allocator, prefixes, log);
  }

  const rocksdb::MemTableRep::KeyComparator* seen = nullptr;
};

// Few different bytes behind a common beginning, so that many keys are equal or begin with another.
std::string RowBeginningWith(std::string key, base::Random& random) {
  for (std::uint64_t left = random.Below(4); left > 0; --left) key += "\x00\x01\x7f\x80\xff"[random.Below(5)];
  base::Encoder(key).U64(random.Below(3) << (8 * (1 + random.Below(7))) | random.Below(2));
  std::string row;
  base::Encoder(row).Text(key);
  return row;
}

TEST(KeyOrder, IsThatOfTheLibrary) {
  const std::uint64_t seed = base::SeedOfTest();
  SCOPED_TRACE("POSTHORN_SEED=" + std::to_string(seed));
  base::Random random(seed);
  const std::unique_ptr<rocksdb::Env> memory(rocksdb::NewMemEnv(rocksdb::Env::Default()));
  const auto spy = std::make_shared<OrderSpy>();
  rocksdb::Options options;
  options.create_if_missing = true;
  options.env = memory.get();
  options.memtable_factory = spy;
  rocksdb::DB* opened = nullptr;
  ASSERT_TRUE(rocksdb::DB::Open(options, "/index", &opened).ok());
  const std::unique_ptr<rocksdb::DB> db(opened);
  ASSERT_NE(spy->seen, nullptr);

  const KeyOrder ours;
  for (int i = 0; i < 100'000; ++i) {
    std::string beginning(random.Below(random.OneIn(10) ? 300 : 20), '\x80');
    const std::string a = RowBeginningWith(beginning, random);
    if (!beginning.empty() && random.OneIn(3)) beginning[random.Below(beginning.size())] = "\x7f\x81"[random.Below(2)];
    const std::string b = RowBeginningWith(beginning, random);
    const auto expected = (*spy->seen)(a.data(), b.data()) <=> 0;
    ASSERT_TRUE((ours(a.data(), b.data()) <=> 0) == expected);
    ASSERT_TRUE((ours(a.data(), ours.decode_key(b.data())) <=> 0) == expected);
  }
}

}  // namespace
}  // namespace store
