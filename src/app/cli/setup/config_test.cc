#include "app/cli/setup/config.h"

#include <fstream>
#include <iterator>
#include <string>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "app/cli/setup/dns_lists.h"
#include "node/config/config.h"

namespace app {
namespace {

using testing::ElementsAre;

SetupAnswers Answers() {
  return {.account = "alice@example.test", .hostname = "mx.example.test", .volume_bytes = 40ull << 30};
}

TEST(PackagedConfig, IsTheFileOfThePackage) {
  std::ifstream file("packaging/posthorn.toml");
  const std::string text{std::istreambuf_iterator<char>(file), {}};
  EXPECT_EQ(kPackagedConfig, text);
}

TEST(ComposeConfig, ServesTheAccountsDomainToEverybody) {
  const auto config = node::ParseConfig(ComposeConfig(Answers()).value(), "test");
  ASSERT_TRUE(config.has_value()) << config.error().message();
  EXPECT_EQ(config->hostname, "mx.example.test");
  EXPECT_THAT(config->domains, ElementsAre("example.test"));
  EXPECT_EQ(config->postmaster, "alice@example.test");
  EXPECT_EQ(config->volume_size, 40ull << 30);
  EXPECT_THAT(config->smtp_listen, ElementsAre("0.0.0.0:25", "[::]:25"));
  EXPECT_THAT(config->submission_listen_tls, ElementsAre("0.0.0.0:465", "[::]:465"));
  EXPECT_THAT(config->imap_listen_tls, ElementsAre("0.0.0.0:993", "[::]:993"));
}

TEST(ComposeConfig, ShowsColleaguesToEachOtherOnlyIfThatWasAnswered) {
  SetupAnswers answers = Answers();
  for (const bool suggests : {false, true}) {
    answers.suggests_colleagues = suggests;
    EXPECT_EQ(node::ParseConfig(ComposeConfig(answers).value(), "test").value().console_suggest_colleagues, suggests);
    EXPECT_EQ(ReadAnswers(ComposeConfig(answers).value()).value().suggests_colleagues, suggests);
  }
}

TEST(ComposeConfig, NamesNoAddressThatTheMachineLacks) {
  SetupAnswers answers = Answers();
  answers.has_ipv6 = false;
  const auto config = node::ParseConfig(ComposeConfig(answers).value(), "test");
  ASSERT_TRUE(config.has_value()) << config.error().message();
  for (const auto* listen :
       {&config->smtp_listen, &config->submission_listen, &config->submission_listen_tls, &config->imap_listen_tls}) {
    ASSERT_EQ(listen->size(), 1u);
    EXPECT_TRUE(listen->front().starts_with("0.0.0.0:"));
  }
}

TEST(ComposeConfig, SendsThroughASmarthostWithItsLogin) {
  SetupAnswers answers = Answers();
  answers.smarthost = "smtp:relay.test:587";
  answers.smarthost_user = "a\"b\\c";
  answers.smarthost_password_file = "/etc/posthorn/smarthost";
  const auto config = node::ParseConfig(ComposeConfig(answers).value(), "test");
  ASSERT_TRUE(config.has_value()) << config.error().message();
  EXPECT_THAT(config->routes, ElementsAre("* smtp:relay.test:587"));
  ASSERT_EQ(config->next_hops.size(), 1u);
  EXPECT_EQ(config->next_hops.front().username, "a\"b\\c");
  EXPECT_EQ(config->next_hops.front().tls, "required");
}

TEST(ComposeConfig, HasTheDnsListsThatWereChosenAndNoneByDefault) {
  SetupAnswers answers = Answers();
  EXPECT_THAT(node::ParseConfig(ComposeConfig(answers).value(), "test").value().filter_dns_lists, testing::IsEmpty());
  answers.dns_lists = CheckDnsListChoice("dnswl, Spamhaus spamcop").value();
  EXPECT_EQ(answers.dns_lists, "spamhaus,spamcop,dnswl");
  const auto config = node::ParseConfig(ComposeConfig(answers).value(), "test");
  ASSERT_TRUE(config.has_value()) << config.error().message();
  EXPECT_EQ(config->filter_dns_lists.size(), 3u);
  EXPECT_THAT(config->filter_dns_domain_lists, ElementsAre(testing::StartsWith("dbl.spamhaus.org=")));
  EXPECT_FALSE(CheckDnsListChoice("spamhaus,yes").has_value());
}

TEST(ComposeConfig, OpensTheWebPortsWhereImapListens) {
  SetupAnswers answers = Answers();
  answers.opens_https = true;
  auto config = node::ParseConfig(ComposeConfig(answers).value(), "test").value();
  EXPECT_THAT(config.public_listen_tls, ElementsAre("0.0.0.0:443", "[::]:443"));
  EXPECT_THAT(config.public_listen, testing::IsEmpty()) << "certbot needs port 80";
  answers.acme_directory = "https://ca.test/directory";
  answers.has_ipv6 = false;
  config = node::ParseConfig(ComposeConfig(answers).value(), "test").value();
  EXPECT_THAT(config.public_listen_tls, ElementsAre("0.0.0.0:443"));
  EXPECT_THAT(config.public_listen, ElementsAre("0.0.0.0:80"));
}

TEST(ReadAnswers, ReturnsWhatTheConfigurationWasComposedOf) {
  SetupAnswers all = Answers();
  all.certificate = "/etc/posthorn/tls/fullchain.pem";
  all.key = "/etc/posthorn/tls/privkey.pem";
  all.smarthost = "smtp:relay.test:587";
  all.clamav = "/run/clamav/clamd.ctl";
  all.time_zone = "Europe/Berlin";
  all.opens_https = true;
  all.backup = {.target = "/mnt/backup", .key_file = "/etc/posthorn/backup.key", .schedule = "03:30", .prunes = false};
  SetupAnswers with_login = all;
  with_login.smarthost_user = "you";
  with_login.smarthost_password_file = "/etc/posthorn/smarthost";
  with_login.has_ipv6 = false;
  with_login.opens_https = false;
  with_login.dns_lists = CheckDnsListChoice("all").value();
  all.dns_lists = "surbl,sem-fresh";
  for (const SetupAnswers& answers : {Answers(), all, with_login}) {
    const std::string config = ComposeConfig(answers).value();
    EXPECT_EQ(ReadAnswers(config).value(), answers);
    EXPECT_TRUE(HasOnlyAnswers(config + "# A word of mine.\n"));
    EXPECT_FALSE(HasOnlyAnswers(config + "[quota]\nmails = 5\n"));
    EXPECT_EQ(EditConfig(config, answers).value().text, config);
  }
  EXPECT_FALSE(HasOnlyAnswers(kPackagedConfig));
  EXPECT_FALSE(HasOnlyAnswers("nonsense"));
}

TEST(EditConfig, ChangesOnlyTheKeysOfOtherAnswers) {
  const std::string own =
      "# Mine.\r\nhostname = 'MX.example.test'\r\nvolume.size = '1 GB'\r\n[filter]\r\nclamd = 'old:3310' # Ours.";
  SetupAnswers answers = ReadAnswers(own).value();
  answers.clamav = "new:3310";
  const EditedConfig edited = EditConfig(own, answers).value();
  EXPECT_EQ(
      edited.text,
      "# Mine.\r\nhostname = 'MX.example.test'\r\nvolume.size = '1 GB'\r\n[filter]\r\nclamd = \"new:3310\" # Ours.");
  EXPECT_THAT(edited.changes, ElementsAre("filter.clamd = \"new:3310\""));
}

TEST(EditConfig, KeepsTheOperatorsOwnDnsLists) {
  const std::string own = "filter.dns_lists = ['zen.spamhaus.org 1', 'bl.spamcop.net=127.0.0.2 2', 'bl.test 3']\n";
  SetupAnswers answers = ReadAnswers(own).value();
  answers.dns_lists = "spamhaus,dnswl";
  const auto config = node::ParseConfig(EditConfig(own, answers).value().text, "test").value();
  EXPECT_THAT(config.filter_dns_lists,
              ElementsAre("zen.spamhaus.org 1", "bl.test 3", testing::StartsWith("list.dnswl.org=")));
}

TEST(EditConfig, MovesTheSmarthostsLoginUnlessAnotherRouteNeedsIt) {
  const auto changed = [](const std::string& other_hop, const std::string& smarthost) {
    const std::string own = "deliver.routes = ['* smtp:old.test:587', 'b.test " + other_hop +
                            "']\n[[next_hop]]\nhop = 'smtp:old.test:587'\nusername = 'me'\npassword = 'secret'\n";
    SetupAnswers answers = ReadAnswers(own).value();
    answers.smarthost = smarthost;
    answers.smarthost_password_file = "/etc/posthorn/smarthost";
    return node::ParseConfig(EditConfig(own, answers).value().text, "test").value();
  };
  using Hop = node::NextHopConfig;
  const Hop old{.hop = "smtp:old.test:587", .tls = "required", .username = "me", .password = "secret"};
  const Hop moved{
      .hop = "smtp:new.test:587", .tls = "required", .username = "me", .password_file = "/etc/posthorn/smarthost"};
  EXPECT_THAT(changed("smtp:b.test:25", moved.hop).routes, ElementsAre("b.test smtp:b.test:25", "* " + moved.hop));
  EXPECT_THAT(changed("smtp:b.test:25", moved.hop).next_hops, ElementsAre(moved));
  EXPECT_THAT(changed(old.hop, moved.hop).next_hops, ElementsAre(old, moved));
  EXPECT_THAT(changed("smtp:b.test:25", "").next_hops, ElementsAre(Hop{.hop = old.hop, .tls = "required"}));
  EXPECT_THAT(changed(old.hop, "").next_hops, ElementsAre(old));
}

TEST(EditConfig, LeavesNoCredentialOfASmarthostToAnotherHost) {
  using Hop = node::NextHopConfig;
  for (const char* const secret : {"password = 'secret'", "oauth_service_account_file = '/etc/account.json'",
                                   "oauth_tenant = 't'\noauth_client_id = 'i'\noauth_refresh_token_file = '/etc/t'"}) {
    const std::string own =
        "deliver.routes = ['* smtp:old.test:587']\n[[next_hop]]\nhop = 'smtp:old.test:587'\ntls = 'encrypted'\n"
        "ca_file = '/etc/old.pem'\nusername = 'me'\n" +
        std::string(secret) + "\n";
    const auto changed = [&own](const Hop& login) {
      SetupAnswers answers = ReadAnswers(own).value();
      answers.smarthost = login.hop;
      answers.smarthost_user = login.username;
      answers.smarthost_password_file = login.password_file;
      return node::ParseConfig(EditConfig(own, answers).value().text, "test").value().next_hops;
    };
    for (const Hop& other :
         {Hop{.hop = "smtp:new.test:587", .tls = "required", .username = "me"},
          Hop{.hop = "smtp:new.test:587", .tls = "required", .username = "me", .password_file = "/p"},
          Hop{.hop = "smtp:new.test:587", .tls = "encrypted"}}) {
      EXPECT_THAT(changed(other), ElementsAre(other)) << secret;
    }
    Hop other_port = node::ParseConfig(own, "test").value().next_hops.at(0);
    other_port.hop = "smtp:old.test:2525";
    EXPECT_THAT(changed(other_port), ElementsAre(other_port)) << secret;
  }
}

TEST(EditConfig, KeepsTheLoginThatTheNewSmarthostHasAlready) {
  const std::string own = "[[next_hop]]\nhop = 'smtp:new.test:587'\nusername = 'me'\npassword = 'secret'\n";
  SetupAnswers answers = ReadAnswers(own).value();
  answers.smarthost = "smtp:new.test:587";
  EXPECT_THAT(EditConfig(own, answers).value().changes, ElementsAre(testing::StartsWith("deliver.routes = ")));
}

TEST(EditConfig, KeepsTheRetentionOfBackups) {
  const std::string own = "backup.keep_daily = 30\n";
  SetupAnswers answers = ReadAnswers(own).value();
  answers.backup.target = "/mnt/backup";
  EXPECT_THAT(EditConfig(own, answers).value().changes, ElementsAre("backup.target = \"/mnt/backup\""));
}

TEST(WithKeysSet, WritesEachValueInTheTypeOfItsKeyAndKeepsTheComments) {
  const EditedConfig own{.text = "[filter]\nenabled = false # Ours.\n[dns]\nservers = [\n  '::1', # Local.\n]\n"};
  const EditedConfig edited = WithKeysSet(own, {"filter.enabled=yes", "dns.servers=::1,192.0.2.9"}).value();
  EXPECT_EQ(edited.text,
            "[filter]\nenabled = true # Ours.\n[dns]\nservers = [\n  '::1', # Local.\n  \"192.0.2.9\",\n]\n");
  EXPECT_THAT(edited.changes, ElementsAre("filter.enabled = true", testing::StartsWith("dns.servers = [")));
  for (const char* const wrong :
       {"filter.enabled", "filter.enable=true", "filter.enabled=perhaps", "dns.servers=['a]"}) {
    EXPECT_FALSE(WithKeysSet(own, {wrong}).has_value()) << wrong;
  }
}

}  // namespace
}  // namespace app
