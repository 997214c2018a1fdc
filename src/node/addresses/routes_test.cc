#include "node/addresses/routes.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace node {
namespace {

TEST(Routes, AreReadInPostfixsNotationToo) {
  for (const char* const route :
       {"far.test smtp:relay.test:25", "far.test\tSMTP:Relay.test:25", "  far.test   [relay.test]:25 ",
        "far.test [relay.test]", "far.test smtp:[relay.test]:25"}) {
    NodeConfig config;
    config.routes = {route};
    const auto table = ReadRoutes(config);
    ASSERT_TRUE(table) << route << ": " << table.error().message();
    EXPECT_EQ(table->DestinationOf("x@far.test"), "smtp:relay.test:25") << route;
  }
}

TEST(Routes, SayWhatANextHopLacks) {
  NodeConfig config;
  config.routes = {"far.test relay.test"};
  EXPECT_THAT(ReadRoutes(config).error().message(), ::testing::HasSubstr("write smtp:HOST:PORT or lmtp:HOST:PORT"));
}

}  // namespace
}  // namespace node
