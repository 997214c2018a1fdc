#include <gtest/gtest.h>

#include "filter/dnsbl/offers.h"
#include "gateway/account_records_testing.h"

namespace node {
namespace {

TEST(AcceptedOffers, MatchesItsGoldenSample) {
  EXPECT_TRUE(gateway::MatchesGoldenSample(filter::dnsbl::AcceptedOffers{.names = {"surbl"}},
                                           {.samples = "test/golden/records/site", .page = "docs/format/accounts.md"}));
}

}  // namespace
}  // namespace node
