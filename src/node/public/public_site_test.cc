#include "node/public/public_site.h"

#include <string>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "node/public/public_listener.h"

namespace node {
namespace {

using discovery::Endpoint;
using discovery::Protocol;
using testing::ElementsAre;

NodeConfig PublicConfig(const std::string& keys, const std::string& hostname = "mx.a.test") {
  const std::string text = "hostname = '" + hostname + R"('
mail.domains = ["a.test"]
public.listen_tls = ["[::]:443"]
imap.listen = ["[::]:143"]
imap.listen_tls = ["127.0.0.1:1993", "[::]:993"]
pop3.listen_tls = ["127.0.0.1:995"]
submission.listen = ["[::]:587"]
)";
  auto config = ParseConfig(text + keys, "test");
  EXPECT_TRUE(config.has_value()) << config.error().message();
  return config.value_or(NodeConfig());
}

std::vector<std::string> KeysWithSiteWarnings(const NodeConfig& config) {
  std::vector<std::string> keys;
  for (const routing::Problem& warning : SiteWarnings(config)) keys.push_back(warning.where);
  return keys;
}

TEST(PublicSite, HasThePortsThatOtherMachinesReach) {
  EXPECT_THAT(SiteOf(PublicConfig("")).endpoints,
              ElementsAre(Endpoint{Protocol::kImap, 993, true}, Endpoint{Protocol::kImap, 143, false},
                          Endpoint{Protocol::kSubmission, 587, false}));
  EXPECT_THAT(KeysWithSiteWarnings(PublicConfig("")), ElementsAre());
}

TEST(PublicSite, HasOnlyTheNamedPortsBehindALoadBalancer) {
  const discovery::Site site = SiteOf(
      PublicConfig("public.hostname = 'Mail.A.test'\npublic.ports = ['submissions = 465', 'https=8443', 'imaps=99']"));
  EXPECT_THAT(site.endpoints,
              ElementsAre(Endpoint{Protocol::kImap, 99, true}, Endpoint{Protocol::kSubmission, 465, true}));
  EXPECT_EQ(site.HttpsUrl("/"), "https://mail.a.test:8443/");
  EXPECT_THAT(KeysWithSiteWarnings(PublicConfig("public.ports = ['imaps=993']")), ElementsAre("public.ports"));
}

TEST(PublicSite, HasAliasDomainsButNoRelayDomains) {
  const NodeConfig config = PublicConfig(
      "mail.relay_domains = ['r.test']\nmail.domain_aliases = ['B.test = a.test', 's.test = r.test']\n"
      "public.hostname = 'mail.a.test'");
  EXPECT_THAT(SiteOf(config).domains,
              ElementsAre(testing::Pair("a.test", "a.test"), testing::Pair("b.test", "a.test")));
  EXPECT_THAT(PublicHostNames(config),
              ElementsAre("mail.a.test", "autoconfig.a.test", "autodiscover.a.test", "mta-sts.a.test",
                          "autoconfig.b.test", "autodiscover.b.test", "mta-sts.b.test"));
}

TEST(PublicSite, PolicyOnlyTestsByDefaultAndItsIdFollowsEachKey) {
  const auto policy = SiteOf(PublicConfig("")).sts_policy.value();
  EXPECT_EQ(policy.ToString(), "version: STSv1\nmode: testing\nmx: mx.a.test\nmax_age: 604800\n");
  for (const char* key : {"mode = 'enforce'", "mode = 'none'", "max_age = 86400", "mx = ['*.a.test']"}) {
    const auto changed = SiteOf(PublicConfig(std::string("mta_sts.") + key)).sts_policy.value();
    EXPECT_NE(discovery::StsPolicyId(changed), discovery::StsPolicyId(policy)) << key;
    EXPECT_EQ(deliver::tls_policy::StsPolicy::Parse(changed.ToString()), changed) << key;
  }
  EXPECT_EQ(SiteOf(PublicConfig("mta_sts.mode = 'off'")).sts_policy, std::nullopt);
}

TEST(PublicSite, IsTheSameAtAllNodesOfACluster) {
  const std::string shared = "cluster.listen = ['192.0.2.1:7770']\npublic.hostname = 'mail.a.test'\n";
  const NodeConfig first = PublicConfig(shared + "mta_sts.mx = ['n1.a.test', 'n2.a.test']", "n1.a.test");
  const NodeConfig second = PublicConfig(shared + "mta_sts.mx = ['N2.a.test', 'n1.a.test', 'n1.a.test']", "n2.a.test");
  EXPECT_EQ(SiteOf(first), SiteOf(second));
  EXPECT_THAT(KeysWithSiteWarnings(first), ElementsAre());
}

TEST(PublicSite, AClusterNodeNeverPublishesAPolicyWithOnlyItsOwnName) {
  const NodeConfig config = PublicConfig("cluster.listen = ['192.0.2.1:7770']\nmta_sts.mode = 'enforce'");
  EXPECT_EQ(SiteOf(config).sts_policy, std::nullopt);
  EXPECT_THAT(KeysWithSiteWarnings(config), ElementsAre("public.hostname", "mta_sts.mx"));
}

TEST(PublicSite, RejectsInvalidKeysByName) {
  for (const std::string line :
       {"public.ports = ['imaps']", "public.ports = ['993']", "public.ports = ['smtp=25']", "public.ports = ['imap=0']",
        "public.ports = ['imap=65536']", "public.ports = ['imap=1x']", "public.ports = ['imap=1', 'imap=2']",
        "public.hostname = 'a b'", "mta_sts.mx = ['']", "mta_sts.mx = ['*']", "mta_sts.mx = ['mx*.a.test']",
        "mta_sts.mx = ['[192.0.2.1]']", "mta_sts.mx = [\"a.test\\nmode: none\"]", "mta_sts.max_age = 31557601",
        "mta_sts.mode = 'on'"}) {
    const auto config = ParseConfig(line, "test");
    ASSERT_FALSE(config.has_value()) << line;
    EXPECT_THAT(config.error().message(), testing::HasSubstr(line.substr(0, line.find(' ')) + ": ")) << line;
  }
}

}  // namespace
}  // namespace node
