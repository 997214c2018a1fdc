#include "store/refusal_counters.h"

#include <gtest/gtest.h>

namespace store {
namespace {

TEST(RefusalCounters, CountEachErrorWhereItBelongs) {
  using base::Errc;
  base::Counter no_space, read_only, busy, over_quota, failed;
  const RefusalCounters counters{&no_space, &read_only, &busy, &over_quota, &failed};
  const std::pair<Errc, base::Counter*> rows[] = {{Errc::kNoSpace, &no_space}, {Errc::kReadOnly, &read_only},
                                                  {Errc::kBusy, &busy},        {Errc::kOverQuota, &over_quota},
                                                  {Errc::kIo, &failed},        {Errc::kTimeout, &failed},
                                                  {Errc::kClosed, &failed}};
  for (const auto& [code, counter] : rows) {
    const std::uint64_t before = counter->value();
    counters.Count(base::Error(code, "refused"));
    EXPECT_EQ(counter->value(), before + 1) << ToString(code);
  }
  const auto sum = [&] {
    return no_space.value() + read_only.value() + busy.value() + over_quota.value() + failed.value();
  };
  EXPECT_EQ(sum(), std::size(rows));
  for (const Errc code : {Errc::kInvalid, Errc::kNotFound, Errc::kLimit, Errc::kDenied})
    counters.Count(base::Error(code, "wrong"));
  EXPECT_EQ(sum(), std::size(rows));
}

TEST(RefusalCounters, MayBeNobodys) {
  base::Counter failed;
  RefusalCounters counters{};
  counters.failed = &failed;
  counters.Count(base::Error(base::Errc::kBusy, "refused"));
  EXPECT_EQ(failed.value(), 0u);
}

}  // namespace
}  // namespace store
