#include "app/cli/setup/certbot.h"

#include <gtest/gtest.h>

namespace app {
namespace {

TEST(WithKeyReuse, SetsTheOptionOnceAndOutsideSubsections) {
  const std::string head = "version = 2.1.0\n[renewalparams]\n";
  const std::string tail = "[[webroot_map]]\nmx.a.test = /var/www\n";
  const std::string expected = head + "reuse_key = True\nauthenticator = webroot\n" + tail;
  EXPECT_EQ(WithKeyReuse(head + "authenticator = webroot\n" + tail).value(), expected);
  EXPECT_EQ(WithKeyReuse(head + "authenticator = webroot\nreuse_key=False\n" + tail).value(), expected);
  EXPECT_EQ(WithKeyReuse(expected).value(), expected);
  EXPECT_FALSE(WithKeyReuse("version = 2.1.0\n").has_value());
}

}  // namespace
}  // namespace app
