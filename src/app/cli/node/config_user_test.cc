// Needs root, as what it tests does.
#include "app/cli/node/config_user.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/stat.h>
#include <unistd.h>

#include "routing/testing.h"

namespace app {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::SizeIs;

class NodeUserTest : public ::testing::Test {
 protected:
  void SetUp() override {
    if (::geteuid() != 0) GTEST_SKIP() << "only root becomes somebody else";
    ASSERT_EQ(::chmod(key_.c_str(), 0600), 0);
  }
  routing::TableFolder folder_;
  std::string key_ = folder_.Write("privkey.pem", "key");
  std::string certificate_ = folder_.Write("fullchain.pem", "certificate");
};

TEST_F(NodeUserTest, ReadsWhatItsRightsLetItRead) {
  EXPECT_THAT(FilesClosedTo(*FindUser("nobody"), {certificate_, key_, folder_.Path("none")}), ElementsAre(key_));
}

TEST_F(NodeUserTest, IsAskedForBeforeTheNodeIs) {
  node::NodeConfig config;
  config.run_as = "nobody";
  config.tls_certificate = certificate_;
  config.tls_key = key_;
  auto problems = CheckNodeUser(config);
  ASSERT_THAT(problems, SizeIs(1));
  EXPECT_THAT(problems[0].ToString(), HasSubstr("tls.key: the node's user nobody may not read " + key_));
  EXPECT_THAT(problems[0].text, HasSubstr("/usr/share/posthorn/certbot-hook"));
  config.dev = true;  // It stays root.
  EXPECT_THAT(CheckNodeUser(config), IsEmpty());
  config.dev = false;
  config.run_as = "no-such-user";
  problems = CheckNodeUser(config);
  ASSERT_THAT(problems, SizeIs(1));
  EXPECT_THAT(problems[0].ToString(), HasSubstr("run_as: "));
}

}  // namespace
}  // namespace app
