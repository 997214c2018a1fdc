// The expiry of audit entries and API tokens under a clock that jumps.
#include <gtest/gtest.h>

#include "accounts/audit_log.h"
#include "accounts/legal_hold.h"
#include "accounts/login/api_tokens.h"
#include "base/checked_clock.h"
#include "store/testing.h"

namespace accounts {
namespace {

using std::chrono::days;

class AccountExpiry : public testing::Test {
 protected:
  store::TestNode node_;
  base::CheckedClock clock_{&node_.clock()};
  gateway::Client mail_{{.executor = node_.executor(), .log = &node_.log(), .store = &node_.store(), .queue = nullptr}};
};

TEST_F(AccountExpiry, AJumpOfTheClockRemovesOnlyAuditEntriesThatAreReallyOld) {
  AuditLog audit({.executor = node_.executor(), .mail = &mail_, .clock = &clock_, .may_write = [] { return true; }});
  audit.Start();
  for (const char* const action : {"old", "new"}) {
    EXPECT_TRUE(node_.Run(audit.Add({.action = action}, std::chrono::minutes(1))));
    node_.clock().Advance(days(20));
  }
  node_.clock().JumpWall(days(400));
  node_.Do(audit.RemoveOlderThan(days(30)));
  const auto left = node_.Do(audit.List("", 10));
  node_.Run(audit.Stop());
  ASSERT_EQ(left.size(), 1u);
  EXPECT_EQ(left[0].second.action, "new");
}

TEST_F(AccountExpiry, AuditEntriesAboutAHeldAccountStay) {
  const store::AccountId alice = node_.AddAccount("alice@example.test").id;
  node_.Do(mail_.ChangeValues(store::kSiteTableAccount, {PutRow(KeyOf(alice), LegalHold())}));
  AuditLog audit({.executor = node_.executor(), .mail = &mail_, .clock = &clock_, .may_write = [] { return true; }});
  audit.Start();
  for (const char* const target : {"alice@example.test", "bob@example.test", "example.test", ""})
    EXPECT_TRUE(node_.Run(audit.Add({.target = target}, std::chrono::minutes(1))));
  node_.clock().Advance(days(40));
  node_.Do(audit.RemoveOlderThan(days(30)));
  const auto left = node_.Do(audit.List("", 10));
  node_.Run(audit.Stop());
  ASSERT_EQ(left.size(), 1u);
  EXPECT_EQ(left[0].second.target, "alice@example.test");
}

TEST_F(AccountExpiry, ATokenWorksAgainWhenTheClockHasReturned) {
  const store::AccountId owner = node_.AddAccount("alice@example.test").id;
  const auto add = [&](std::string name) {
    const base::WallTime now = clock_.WallNow();
    return node_.Do(
        AddApiToken(&mail_, owner, {.name = std::move(name), .created = now, .expires = now + days(30)}, &clock_));
  };
  const std::string token = add("first");
  node_.clock().JumpWall(days(400));
  add("second");
  node_.clock().JumpWall(-days(400));
  EXPECT_TRUE(node_.Do(FindApiToken(&mail_, token, clock_.WallNow())).has_value());
}

TEST_F(AccountExpiry, ABrowsersLoginIsKeptForAWeekAfterItsSessionAndGivesWayFirst) {
  const store::AccountId owner = node_.AddAccount("alice@example.test").id;
  const auto log_in = [&](std::chrono::hours lasts) {
    const base::WallTime now = clock_.WallNow();
    const ApiToken token{.created = now, .expires = now + lasts, .login_digest = "d", .is_of_console = true};
    return TokenName::Of(node_.Do(AddApiToken(&mail_, owner, token, &clock_))).value();
  };
  const auto is_kept = [&](const TokenName& name) { return node_.Do(FindBrowserLogin(&mail_, name)).has_value(); };
  const TokenName lasting = log_in(days(30));
  const TokenName first = log_in(days(1));
  node_.clock().Advance(days(7));
  const TokenName second = log_in(days(1));
  EXPECT_TRUE(is_kept(first));
  node_.clock().Advance(days(2));
  log_in(days(1));
  EXPECT_FALSE(is_kept(first));
  EXPECT_TRUE(is_kept(second));
  for (int count = 4; count <= 21; ++count) log_in(days(1));
  EXPECT_FALSE(is_kept(second));
  EXPECT_TRUE(is_kept(lasting));
}

}  // namespace
}  // namespace accounts
