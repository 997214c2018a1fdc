#include "accounts/policy.h"

#include <chrono>
#include <cstdint>
#include <utility>

#include <gtest/gtest.h>

#include "accounts/login/login_state.h"
#include "accounts/login/password_links.h"
#include "gateway/account_records_testing.h"

namespace accounts {
namespace {

PolicyRow RowWith(Setting setting, std::uint64_t value, bool is_exception = false) {
  return {{{std::to_underlying(setting), value, is_exception}}};
}

TEST(PolicyChain, ForbidsDavWhereImapOrSendingIsForbiddenUnlessItIsMentioned) {
  const auto allows_dav = [](const PolicyChain& chain) {
    return (chain.Effective().AllowedServices() & auth::BitOf(auth::Service::kDav)) != 0;
  };
  EXPECT_TRUE(allows_dav({.site = RowWith(Setting::kPop3, 1)}));
  EXPECT_FALSE(allows_dav({.site = RowWith(Setting::kImap, 1)}));
  EXPECT_FALSE(allows_dav({.domain = RowWith(Setting::kSmtp, 1)}));
  EXPECT_FALSE(allows_dav({.site = RowWith(Setting::kDav, 0), .account = RowWith(Setting::kImap, 1)}));
  PolicyRow row = RowWith(Setting::kImap, 1);
  row.entries.push_back({std::to_underlying(Setting::kJmap), 0});
  EXPECT_FALSE(allows_dav({.account = row}));
  row.entries.push_back({std::to_underlying(Setting::kDav), 0});
  EXPECT_TRUE(allows_dav({.account = row}));
}

TEST(PolicyChain, TakesTheMostSpecificValueThatIsNotLooserThanTheSites) {
  using enum PolicyLevel;
  constexpr Setting kLength = Setting::kPasswordLength;
  const struct {
    const char* label;
    PolicyChain chain;
    std::uint64_t value;
    PolicyLevel source;
  } cases[] = {
      {"nothing is set", {}, 10, kConfiguration},
      {"the site relaxes the built-in value", {.site = RowWith(kLength, 0)}, 0, kSite},
      {"a domain cannot", {.domain = RowWith(kLength, 6)}, 10, kConfiguration},
      {"unless by an exception", {.domain = RowWith(kLength, 6, true)}, 6, kDomain},
      {"inherited", {.site = RowWith(kLength, 10)}, 10, kSite},
      {"a domain tightens", {.site = RowWith(kLength, 10), .domain = RowWith(kLength, 12)}, 12, kDomain},
      {"the site has overtaken the domain", {.site = RowWith(kLength, 14), .domain = RowWith(kLength, 12)}, 14, kSite},
      {"an account relaxes its domain's",
       {.site = RowWith(kLength, 10), .domain = RowWith(kLength, 14), .account = RowWith(kLength, 11)},
       11,
       kAccount},
      {"but not the site's",
       {.site = RowWith(kLength, 10), .domain = RowWith(kLength, 14), .account = RowWith(kLength, 6)},
       10,
       kSite},
      {"an exception", {.site = RowWith(kLength, 10), .account = RowWith(kLength, 6, true)}, 6, kAccount},
      {"a domain's exception bounds its accounts",
       {.site = RowWith(kLength, 10), .domain = RowWith(kLength, 8, true), .account = RowWith(kLength, 6)},
       8,
       kDomain},
  };
  for (const auto& one : cases) {
    EXPECT_EQ(one.chain.Resolve(kLength).value, one.value) << one.label;
    EXPECT_EQ(one.chain.Resolve(kLength).source, one.source) << one.label;
  }
}

TEST(PolicyChain, TreatsNoLimitAsTheLoosestLimit) {
  constexpr Setting kMails = Setting::kMailsPerHour;
  PolicyChain chain;
  chain.defaults.values[kMails] = chain.defaults.required[kMails] = 1000;
  for (const auto& [own, effective] : {std::pair(0u, 1000u), std::pair(5000u, 1000u), std::pair(20u, 20u)}) {
    chain.account = RowWith(kMails, own);
    EXPECT_EQ(chain.Effective()[kMails], effective) << own;
  }
  chain.account = RowWith(kMails, 0, true);
  EXPECT_EQ(chain.Effective()[kMails], 0);
}

TEST(PolicyChain, ShowingTheClientNeedsAnExceptionOnlyIfTheSiteHidesIt) {
  constexpr Setting kHide = Setting::kHideClientIp;
  PolicyChain chain;
  chain.defaults.values[kHide] = 1;
  EXPECT_TRUE(chain.Effective().IsOn(kHide));
  chain.account = RowWith(kHide, 0);
  EXPECT_FALSE(chain.Effective().IsOn(kHide));
  chain.site = RowWith(kHide, 1);
  EXPECT_TRUE(chain.Effective().IsOn(kHide));
}

TEST(PolicyChain, OrdersNetworksButNoOtherTexts) {
  const auto resolve = [](Setting setting, const std::string& of_site, const std::string& of_account) {
    const auto row = [setting](const std::string& text) {
      return PolicyRow{{{.setting = std::to_underlying(setting), .value = text.empty() ? 0u : 1u, .text = text}}};
    };
    return PolicyChain{.site = row(of_site), .account = row(of_account)}.Resolve(setting).text;
  };
  EXPECT_EQ(resolve(Setting::kLoginNetworks, "10.0.0.0/8, ::1", "10.1.0.0/16, ::1"), "10.1.0.0/16, ::1");
  EXPECT_EQ(resolve(Setting::kLoginNetworks, "10.1.0.0/16", "10.0.0.0/8"), "10.1.0.0/16");
  EXPECT_EQ(resolve(Setting::kLoginNetworks, "10.0.0.0/8", "10.1.0.0/16, 11.0.0.1"), "10.0.0.0/8");
  EXPECT_EQ(resolve(Setting::kLoginNetworks, "10.0.0.0/8", ""), "10.0.0.0/8");
  EXPECT_EQ(resolve(Setting::kFooterText, "The site's", "Mine"), "Mine");
  EXPECT_EQ(resolve(Setting::kFooterText, "The site's", ""), "");
}

TEST(PolicyChain, IgnoresASettingOfANewerProgram) {
  EXPECT_EQ(PolicyChain{.site = RowWith(static_cast<Setting>(200), 1)}.Effective(), BuiltInPolicy());
}

TEST(PolicyChain, RestrictsNothingWithTheRowForDevelopment) {
  EXPECT_EQ(PolicyChain{.site = UnrestrictedPolicy()}.Effective(), Policy());
}

TEST(PolicyChain, HasTheBuiltInPolicyOnASiteWithoutRows) {
  const store::SiteTable table;
  const Policy policy = PolicyOf(table, "ann@example.test", std::nullopt);
  EXPECT_EQ(policy.second_factor(), SecondFactorRule::kEnrolled);
  EXPECT_EQ(policy.forwarding(), ForwardingRule::kReported);
  for (const Setting setting : {Setting::kGuessablePasswords, Setting::kNotices, Setting::kFromCheck})
    EXPECT_TRUE(policy.IsOn(setting));
}

TEST(LoginState, KeepsATemporaryPasswordUnderALock) {
  const LoginState locked = LoginState::Of("!locked:!temporary:$y$hash");
  EXPECT_TRUE(locked.is_locked && locked.is_temporary && locked.has_password());
  EXPECT_EQ(locked.ToVerified(), "!locked:!temporary:$y$hash");
  EXPECT_EQ(LoginState::Of("!temporary:$y$hash").ToVerified(), "$y$hash");
  EXPECT_EQ((LoginState{.hash = "!directory", .is_temporary = true}).ToStored(), "!directory");
}

TEST(PolicyRecords, MatchTheirGoldenSamples) {
  const gateway::GoldenRecordPlaces of_site{"test/golden/records/site", "docs/format/policies.md"};
  const gateway::GoldenRecordPlaces of_account{.page = of_site.page};
  const PolicyRow row{{{1, 12, false}, {12, 300, true}}};
  EXPECT_TRUE(gateway::MatchesGoldenSample(row, of_site));
  EXPECT_TRUE(gateway::MatchesGoldenSample(AccountPolicyRow{row}, of_site));
  EXPECT_TRUE(gateway::MatchesGoldenSample(PolicyTextsRow{{{20, "192.0.2.0/24"}}}, of_site));
  EXPECT_TRUE(
      gateway::MatchesGoldenSample(RecoveryAddress{"a@b.test", {store::AccountId(3), "id", 4}, true}, of_account));
  EXPECT_TRUE(gateway::MatchesGoldenSample(GrantGeneration{4}, of_account));
  const PasswordLink link{"token",
                          "hash",
                          base::WallTime(std::chrono::microseconds(1)),
                          base::WallTime(std::chrono::microseconds(2)),
                          {store::AccountId(3), "id", 4}};
  EXPECT_TRUE(gateway::MatchesGoldenSample(link, of_account));
}

}  // namespace
}  // namespace accounts
