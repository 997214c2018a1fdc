#include "node/sessions/listeners.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace node {
namespace {

using ::testing::HasSubstr;
using ::testing::SizeIs;

TEST(ListenAddress, IsAnIpAddressWithAPort) {
  EXPECT_EQ(ParseListenAddress("[::]:25")->ip, "::");
  EXPECT_EQ(ParseListenAddress("192.0.2.1:25")->port, 25);
  const struct {
    std::string_view text;
    std::string part;
  } rows[] = {{"localhost:25", "write 127.0.0.1:25 and [::1]:25"},
              {"*:25", "write [::]:25 for all addresses"},
              {"mx.example.test:25", "is a name, not an address"},
              {"300.0.2.1:25", "is a name, not an address"},
              {"25", "write it as 127.0.0.1:2525"},
              {"127.0.0.1:smtp", "write it as 127.0.0.1:2525"},
              {":25", "write it as 127.0.0.1:2525"}};
  for (const auto& row : rows) {
    const auto address = ParseListenAddress(row.text);
    ASSERT_FALSE(address) << row.text;
    EXPECT_THAT(address.error().message(), HasSubstr(row.part));
  }
}

TEST(ListenAddress, StandsInOneListOnly) {
  NodeConfig config;
  config.smtp_listen = {"127.0.0.1:25", "[::1]:25"};
  config.submission_listen = {"127.0.0.1:25", "127.0.0.1:0"};
  config.imap_listen = {"127.0.0.1:0", "here"};
  const auto problems = CheckListenAddresses(config);
  ASSERT_THAT(problems, SizeIs(2));
  EXPECT_EQ(problems[0].ToString(), "submission.listen: \"127.0.0.1:25\" is there twice; leave one");
  EXPECT_EQ(problems[1].where, "imap.listen");
}

}  // namespace
}  // namespace node
