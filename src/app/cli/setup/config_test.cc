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
  const auto config = node::ParseConfig(ComposeConfig(Answers()), "test");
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
    EXPECT_EQ(node::ParseConfig(ComposeConfig(answers), "test").value().console_suggest_colleagues, suggests);
    EXPECT_EQ(ReadAnswers(ComposeConfig(answers)).value().suggests_colleagues, suggests);
  }
}

TEST(ComposeConfig, NamesNoAddressThatTheMachineLacks) {
  SetupAnswers answers = Answers();
  answers.has_ipv6 = false;
  const auto config = node::ParseConfig(ComposeConfig(answers), "test");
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
  const auto config = node::ParseConfig(ComposeConfig(answers), "test");
  ASSERT_TRUE(config.has_value()) << config.error().message();
  EXPECT_THAT(config->routes, ElementsAre("* smtp:relay.test:587"));
  ASSERT_EQ(config->next_hops.size(), 1u);
  EXPECT_EQ(config->next_hops.front().username, "a\"b\\c");
  EXPECT_EQ(config->next_hops.front().tls, "required");
}

TEST(ComposeConfig, HasTheDnsListsThatWereChosenAndNoneByDefault) {
  SetupAnswers answers = Answers();
  EXPECT_THAT(node::ParseConfig(ComposeConfig(answers), "test").value().filter_dns_lists, testing::IsEmpty());
  answers.dns_lists = CheckDnsListChoice("dnswl, Spamhaus spamcop").value();
  EXPECT_EQ(answers.dns_lists, "spamhaus,spamcop,dnswl");
  const auto config = node::ParseConfig(ComposeConfig(answers), "test");
  ASSERT_TRUE(config.has_value()) << config.error().message();
  EXPECT_EQ(config->filter_dns_lists.size(), 3u);
  EXPECT_THAT(config->filter_dns_domain_lists, ElementsAre(testing::StartsWith("dbl.spamhaus.org=")));
  EXPECT_FALSE(CheckDnsListChoice("spamhaus,yes").has_value());
}

TEST(ReadAnswers, KnowsWhatNobodyHasEdited) {
  SetupAnswers all = Answers();
  all.certificate = "/etc/posthorn/tls/fullchain.pem";
  all.key = "/etc/posthorn/tls/privkey.pem";
  all.smarthost = "smtp:relay.test:587";
  SetupAnswers with_login = all;
  with_login.smarthost_user = "you";
  with_login.smarthost_password_file = "/etc/posthorn/smarthost";
  with_login.has_ipv6 = false;
  with_login.dns_lists = CheckDnsListChoice("all").value();
  all.dns_lists = "surbl,sem-fresh";
  for (const SetupAnswers& answers : {Answers(), all, with_login}) {
    const std::string config = ComposeConfig(answers);
    EXPECT_EQ(ReadAnswers(config), answers);
    EXPECT_EQ(ReadAnswers(config + "# A word of mine.\n"), std::nullopt);
  }
  EXPECT_EQ(ReadAnswers(kPackagedConfig), std::nullopt);
  EXPECT_EQ(ReadAnswers("nonsense"), std::nullopt);
  EXPECT_EQ(ReadAnswers("[mail]\npostmaster = \"a@b.test\"\n[deliver]\nroutes = [\"a smtp:b:25\"]\n"), std::nullopt);
}

TEST(FillInCertificate, ChangesNothingElseOfSomebodysOwnConfiguration) {
  const std::string own = "# Mine.\n[tls]\ncertificate = \"\"\nkey = \"\"\n";
  EXPECT_EQ(FillInCertificate(own, "/a.pem", "/b.pem"), "# Mine.\n[tls]\ncertificate = \"/a.pem\"\nkey = \"/b.pem\"\n");
  EXPECT_EQ(FillInCertificate("[tls]\ncertificate = \"/c.pem\"\nkey = \"/d.pem\"\n", "/a.pem", "/b.pem"), std::nullopt);
}

}  // namespace
}  // namespace app
