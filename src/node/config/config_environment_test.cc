#include "node/config/config_environment.h"

#include <set>

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "base/random.h"
#include "base/seed_testing.h"
#include "node/config/config_page.h"
#include "node/config/reloader.h"

namespace node {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

NodeConfig ConfigWithVariables(const std::vector<std::string>& variables, std::string_view file = "") {
  auto config = ParseConfig(file, "posthorn.toml", variables);
  EXPECT_TRUE(config.has_value()) << config.error().message();
  return config.value_or(NodeConfig());
}

std::string ErrorWithVariable(const std::string& variable) {
  const auto config = ParseConfig("", "posthorn.toml", std::vector{variable});
  return config ? "" : config.error().message();
}

TEST(ConfigEnvironment, EveryKeyHasAVariableOfItsOwnThatTakesItsDefault) {
  std::set<std::string> names;
  for (const ConfigKey& key : ConfigKeys()) {
    EXPECT_TRUE(names.insert(VariableOfKey(key.name)).second) << key.name;
    const std::vector variables{fmt::format("{}={}", VariableOfKey(key.name), DefaultOf(key))};
    routing::Problems problems;
    EXPECT_EQ(ReadEnvironment(variables, &problems).size(), 1u) << variables.front();
    if (key.name == "first_account.password") continue;  // Quotes belong to a password.
    if (key.name == "filter.suspect_at") continue;       // Any value of the operator's ends the earned threshold.
    const ConfigChanges changes = CompareConfigs(NodeConfig(), ConfigWithVariables(variables));
    EXPECT_TRUE(changes.applied.empty() && changes.need_restart.empty()) << variables.front();
  }
}

TEST(ConfigEnvironment, OverridesTheFileKeyByKey) {
  const NodeConfig config = ConfigWithVariables(
      {"POSTHORN_HOSTNAME=MX.example.org", "POSTHORN_VOLUME__SIZE=2 GB", "POSTHORN_DMARC__ENFORCE=Yes",
       "POSTHORN_QUOTA__WARN_AT=90,50", "POSTHORN_QUEUE__RETRY_MIN=30", "POSTHORN_LMTP__SOCKET_MODE=0600",
       "POSTHORN_SMTP__LISTEN=", R"(POSTHORN_NEXT_HOP=[{hop = "smtp:b.test", password_file = "/run/secrets/b"}])"},
      "hostname = 'old.test'\nsmtp.listen = ['0.0.0.0:25']\nmail.domains = ['a.test']\n[[next_hop]]\nhop = 'smtp:a'");
  EXPECT_EQ(config.hostname, "mx.example.org");
  EXPECT_EQ(config.volume_size, 2ull << 30);
  EXPECT_TRUE(config.dmarc_enforce);
  EXPECT_THAT(config.quota_warn_at, ElementsAre(50, 90));
  EXPECT_EQ(config.retry_min.count(), 30);
  EXPECT_EQ(config.lmtp_socket_mode, "0600");
  EXPECT_THAT(config.smtp_listen, IsEmpty());
  EXPECT_THAT(config.domains, ElementsAre("a.test"));
  ASSERT_EQ(config.next_hops.size(), 1u);
  EXPECT_EQ(config.next_hops.front().password_file, "/run/secrets/b");
}

TEST(ConfigEnvironment, TakesAListHoweverItIsWritten) {
  for (const std::string list :
       {"[::]:25,0.0.0.0:25", " [::]:25 , 0.0.0.0:25,\r", "[::]:25\n0.0.0.0:25\n", R"("[::]:25, 0.0.0.0:25")",
        R"("[::]:25", "0.0.0.0:25")", R"(["[::]:25", "0.0.0.0:25"])", R"('["[::]:25", "0.0.0.0:25"]')"}) {
    EXPECT_THAT(ConfigWithVariables({"POSTHORN_SMTP__LISTEN=" + list}).smtp_listen,
                ElementsAre("[::]:25", "0.0.0.0:25"))
        << list;
  }
}

TEST(ConfigEnvironment, AnErrorNamesTheVariable) {
  const std::pair<std::string, std::string> rows[] = {
      {"POSTHORN_MAIL_DOMAINS=a.test", "POSTHORN_MAIL_DOMAINS: there is no such key; it is POSTHORN_MAIL__DOMAINS"},
      {"POSTHORN_MAIL__DOMAIN=a.test", "it is POSTHORN_MAIL__DOMAINS"},
      {"POSTHORN_MAIL__COLOUR=red", "POSTHORN_MAIL__COLOUR: there is no such key"},
      {"POSTHORN_NEXT_HOP__HOP=smtp:a", "write POSTHORN_NEXT_HOP='[{hop = "},
      {"POSTHORN_NEXT_HOP=smtp:a", "POSTHORN_NEXT_HOP: "},
      {"POSTHORN_DEV=perhaps", "POSTHORN_DEV: must be true or false"},
      {"POSTHORN_QUEUE__RETRY_MIN=5m", "POSTHORN_QUEUE__RETRY_MIN: must be a whole number of seconds"},
      {"POSTHORN_LOG__LEVEL=loud", "POSTHORN_LOG__LEVEL: configuration key log.level"},
      {"POSTHORN_MAIL__DOMAINS=a..test", "POSTHORN_MAIL__DOMAINS: configuration key mail.domains"},
  };
  for (const auto& [variable, error] : rows) EXPECT_THAT(ErrorWithVariable(variable), HasSubstr(error));
}

TEST(ConfigEnvironment, IgnoresVariablesThatAreNotMeantAsKeys) {
  for (const std::string variable : {"POSTHORN_SOCKET=/run/s", "POSTHORN_SERVICE_HOST=192.0.2.1",
                                     "POSTHORN_PORT_25_TCP=tcp://a", "POSTHORN_PUBLIC_PORT=tcp://a"}) {
    EXPECT_EQ(ErrorWithVariable(variable), "");
  }
}

TEST(ConfigEnvironment, TheFirstAccountIsThePostmasterUnlessAnotherIsNamed) {
  const std::vector<std::string> variables = {"POSTHORN_FIRST_ACCOUNT__ADDRESS=Alice@A.test",
                                              "POSTHORN_MAIL__DOMAINS=a.test"};
  EXPECT_EQ(ConfigWithVariables(variables).postmaster, "alice@a.test");
  EXPECT_EQ(ConfigWithVariables(variables, "mail.postmaster = 'bob@a.test'").postmaster, "bob@a.test");
  // Its domain may be given up later.
  EXPECT_EQ(ConfigWithVariables({variables.front()}).postmaster, "");
}

TEST(ConfigEnvironment, APasswordArrivesUnchangedAndNoValueSetsAnotherKey) {
  constexpr std::string_view kParts[] = {"\"", "'", "\\", "\n", "dev = true", "#", " ", "[", "]", ",", "\xc3\xa4", "a"};
  base::Random random(base::SeedOfTest());
  for (int round = 0; round < 300; ++round) {
    std::string value;
    for (std::uint64_t count = random.Below(8); count > 0; --count) value += kParts[random.Below(std::size(kParts))];
    EXPECT_EQ(ConfigWithVariables({"POSTHORN_FIRST_ACCOUNT__PASSWORD=" + value}).first_account_password, value);
    const auto config = ParseConfig("", "", std::vector{"POSTHORN_MAIL__ALIAS_FILES=" + value});
    EXPECT_FALSE(config && config->dev) << value;
  }
  EXPECT_THAT(ErrorWithVariable("POSTHORN_MAIL__ALIAS_FILES=[]\ndev = true\nsmtp.listen = []"), HasSubstr("one value"));
}

}  // namespace
}  // namespace node
