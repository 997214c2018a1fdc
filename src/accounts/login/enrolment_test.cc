#include "accounts/login/enrolment.h"

#include <set>
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "accounts/notices.h"
#include "accounts/role.h"
#include "gateway/account_records_testing.h"
#include "store/testing.h"

namespace accounts {
namespace {

using std::chrono::days;
using enum SecondFactorRule;

class Enrolment : public testing::Test {
 protected:
  void SetPolicy(SecondFactorRule rule, std::uint64_t period_days) {
    const PolicyRow row{{{.setting = std::to_underlying(Setting::kSecondFactor), .value = std::to_underlying(rule)},
                         {.setting = std::to_underlying(Setting::kEnrolmentDays), .value = period_days}}};
    node_.Do(Commit(&site_, {PutRow(PolicyRow::kSiteKey, row)}));
    Sweep();
  }
  void Sweep() { node_.Do(watch_.Sweep()); }
  void Wait(days time) {
    node_.clock().Advance(time);
    Sweep();
  }
  FactorDuty DutyOf(const store::Account& account) const { return FactorDuty::Of(site_, account); }
  std::uint64_t MailsOf(const store::Account& account) { return node_.Do(mail_.FindAccount(account.id)).usage.mails; }

  static async::Task<void> Nothing() { co_return; }
  async::Task<base::Result<bool>> HasFactor(store::AccountId id) const {
    if (id == unreachable_) co_return base::Error(base::Errc::kBusy, "no leader");
    co_return enrolled_.contains(id);
  }

  store::TestNode node_;
  gateway::Client mail_{{.executor = node_.executor(), .log = &node_.log(), .store = &node_.store(), .queue = nullptr}};
  Notices notices_{{.executor = node_.executor(), .mail = &mail_, .clock = &node_.clock(), .sender = [] {
                      return Notices::Sender{"postmaster@example.test", "mx.example.test"};
                    }}};
  Site site_{.mail = &mail_,
             .clock = &node_.clock(),
             .spread = [](std::uint64_t) { return Nothing(); },
             .notices = &notices_,
             .console_url = [] { return std::string("https://mx.example.test/console/"); },
             .has_second_factor = std::bind_front(&Enrolment::HasFactor, this)};
  std::set<store::AccountId> enrolled_;
  store::AccountId unreachable_{};
  int rechecks_ = 0;
  EnrolmentWatch watch_{{.site = &site_, .recheck_sessions = [this] {
                           rechecks_ += 1;
                           return Nothing();
                         }}};
  const store::Account alice_ = node_.AddAccount("alice@example.test");
  const base::WallTime start_ = node_.clock().WallNow();
};

TEST_F(Enrolment, WithoutAPeriodTheFactorIsEnforcedAtOnce) {
  SetPolicy(kEverybody, 0);
  EXPECT_TRUE(DutyOf(alice_).RequiresAppPasswords(false));
  EXPECT_EQ(MailsOf(alice_), 0u);
}

TEST_F(Enrolment, ThePasswordWorksUntilTheDeadlineAndThenItsSessionsEnd) {
  SetPolicy(kEverybody, 14);
  Wait(days(13));
  EXPECT_EQ(DutyOf(alice_).EnrolBy(false), start_ + days(14));
  EXPECT_FALSE(DutyOf(alice_).RequiresAppPasswords(false));
  EXPECT_TRUE(DutyOf(alice_).RequiresAppPasswords(true));
  EXPECT_EQ(rechecks_, 0);
  Wait(days(1));
  EXPECT_TRUE(DutyOf(alice_).RequiresAppPasswords(false));
  Wait(days(1));
  EXPECT_EQ(rechecks_, 1);
}

TEST_F(Enrolment, OnlyUsersWithoutAFactorAreToldAndOnlyOnce) {
  const store::Account bob = node_.AddAccount("bob@example.test");
  node_.Do(mail_.ChangeValues(bob.id, {{.name = "site/any", .bytes = "value"}}));
  enrolled_.insert(bob.id);
  SetPolicy(kEverybody, 14);
  Wait(days(1));
  EXPECT_EQ(MailsOf(alice_), 1u);
  EXPECT_EQ(MailsOf(bob), 0u);
  // Removing the factor gives no new period.
  enrolled_.clear();
  Wait(days(1));
  EXPECT_EQ(DutyOf(bob).deadline, start_ + days(14));
}

TEST_F(Enrolment, TheJobRestsWithoutAPolicyAndReturnsTheErrorOfASweep) {
  const service::Job job = watch_.SweepJob();
  EXPECT_FALSE(node_.Do(job.run()).pause.has_value());
  const std::uint64_t watched = job.watches();
  SetPolicy(kEverybody, 14);
  node_.Do(Commit(&site_, {PutRow(PolicyRow::kSiteKey, PolicyTextsRow())}));
  EXPECT_NE(job.watches(), watched);
  const store::Account bob = node_.AddAccount("bob@example.test");
  node_.Do(mail_.ChangeValues(bob.id, {{.name = "site/any", .bytes = "value"}}));
  unreachable_ = bob.id;
  EXPECT_FALSE(node_.Run(job.run()).has_value());
  unreachable_ = {};
  EXPECT_TRUE(node_.Do(job.run()).pause.has_value());
  EXPECT_EQ(MailsOf(bob), 1u);
}

TEST_F(Enrolment, ThePeriodOfAUserWhoCannotBeToldBeginsLater) {
  SetPolicy(kEverybody, 14);
  const store::Account bob = node_.AddAccount("bob@example.test");
  const store::Account carol = node_.AddAccount("carol@example.test");
  node_.Do(mail_.ChangeValues(bob.id, {{.name = "site/any", .bytes = "value"}}));
  unreachable_ = bob.id;
  EXPECT_FALSE(node_.Run(watch_.Sweep()));
  unreachable_ = {};
  Wait(days(3));
  EXPECT_EQ(MailsOf(bob), 1u);
  EXPECT_EQ(DutyOf(bob).deadline, start_ + days(17));
  EXPECT_EQ(DutyOf(carol).deadline, start_ + days(14));
}

TEST_F(Enrolment, AnAccountThatIsCreatedLaterHasAPeriodOfItsOwn) {
  SetPolicy(kEverybody, 14);
  Wait(days(20));
  const store::Account bob = node_.AddAccount("bob@example.test");
  EXPECT_FALSE(DutyOf(bob).is_enforced);
  Sweep();
  Wait(days(5));
  EXPECT_EQ(DutyOf(bob).deadline, start_ + days(34));
}

TEST_F(Enrolment, ThePeriodOfAnAdministratorBeginsWithTheRole) {
  SetPolicy(kAdministrators, 14);
  Wait(days(20));
  node_.Do(Commit(&site_, {PutRow(KeyOf(alice_.id), Role{.level = Level::kAdministrator})}));
  Sweep();
  Wait(days(5));
  EXPECT_EQ(DutyOf(alice_).deadline, start_ + days(34));
}

TEST_F(Enrolment, TogglingThePolicyDoesNotExtendIt) {
  SetPolicy(kEverybody, 14);
  Wait(days(10));
  SetPolicy(kNobody, 0);
  SetPolicy(kEverybody, 14);
  EXPECT_EQ(DutyOf(alice_).deadline, start_ + days(14));
}

TEST(EnrolmentStart, MatchesItsGoldenSample) {
  EXPECT_TRUE(gateway::MatchesGoldenSample(EnrolmentStart{base::WallTime(std::chrono::microseconds(1))},
                                           {"test/golden/records/site", "docs/format/policies.md"}));
}

}  // namespace
}  // namespace accounts
