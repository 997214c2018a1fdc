// Whose footer a submitted mail gets.
#include <string>
#include <string_view>
#include <utility>

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "accounts/policy.h"
#include "gateway/send_as.h"
#include "smtp/server/testing.h"

namespace smtp {
namespace {

class SessionFooter : public ::testing::Test {
 protected:
  SessionFooter() {
    using accounts::Setting;
    gateway::Client* const mail = bed_.services().mail;
    const auto id_of = [&](std::string_view address) {
      return bed_.node().Do(mail->FindRecipient(std::string(address))).id;
    };
    accounts::PolicyChain chain;
    chain.site.entries = {{.setting = std::to_underlying(Setting::kFromCheck), .value = 0},
                          {.setting = std::to_underlying(Setting::kFooterText), .value = 1, .text = "By {email}"}};
    auto changes = chain.ChangesToStore(mail->site_table(), accounts::PolicyLevel::kSite);
    const gateway::SendAsRight right{.owner = id_of(kBob), .user = id_of(kAlice)};
    changes.push_back(accounts::PutRow(right.Key(), right));
    bed_.node().Do(mail->ChangeValues(store::kSiteTableAccount, std::move(changes)));
  }

  static TestBedOptions Options() {
    TestBedOptions options;
    options.settings.plaintext_auth_on_loopback = true;
    options.connection = {};
    return options;
  }

  // Returns the last line of a mail that alice submits.
  std::string FooterOf(std::string_view sender, std::string_view author) {
    TestClient& client = bed_.Connect();
    client.Ask("EHLO c");
    EXPECT_THAT(client.Ask("AUTH PLAIN " + kAlicePlain), ::testing::StartsWith("235"));
    client.Ask(fmt::format("MAIL FROM:<{}>", sender));
    client.Ask(fmt::format("RCPT TO:<{}>", kCarol));
    client.Ask("DATA");
    EXPECT_THAT(client.Ask(fmt::format("From: {}\r\n\r\nHi\r\n.", author)), ::testing::StartsWith("250"));
    const std::string mail = bed_.Mails(kCarol).at(sent_++);
    return std::string(mail::Trim(std::string_view(mail).substr(mail.rfind("\r\n\r\n"))));
  }

  TestBed bed_{Options()};
  std::size_t sent_ = 0;
};

TEST_F(SessionFooter, FollowsFromAndNotTheEnvelope) {
  EXPECT_EQ(FooterOf(kAlice, kBob), "By bob@example.test");
  EXPECT_EQ(FooterOf(kBob, kAlice), "By alice@example.test");
}

TEST_F(SessionFooter, IsTheUsersOwnUnlessFromIsOneAddressThatTheUserMayUse) {
  for (const std::string_view author : {"carol@example.test", "pat@far.test", "bob@example.test, carol@example.test"})
    EXPECT_EQ(FooterOf(kAlice, author), "By alice@example.test") << author;
}

}  // namespace
}  // namespace smtp
