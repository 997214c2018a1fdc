#include "auth/session_registry.h"

#include <list>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "auth/login_testing.h"
#include "auth/session_testing.h"

namespace auth {
namespace {

class Sessions : public LoginTest {
 protected:
  static constexpr const char* kAccount = "alice@example.test";

  SessionRegistry& registry() { return *authenticator_->sessions(); }
  // Its password has matched, and it has not been opened.
  TestSession& Verified(const std::string& account = kAccount) {
    TestSession& session = sessions_.emplace_back(context_.get_executor(), &clock_);
    EXPECT_TRUE(async::RunTask(
        context_, authenticator_->Verify(account, "secret", {.ip = "192.0.2.7", .session = &session.user})));
    return session;
  }
  TestSession& LoggedIn(const std::string& account = kAccount) {
    TestSession& session = Verified(account);
    EXPECT_TRUE(session.Open());
    return session;
  }
  bool Recheck() { return async::RunTask(context_, authenticator_->RecheckSessions()); }
  void RunPosted() {
    context_.restart();
    context_.poll();
  }

  std::list<TestSession> sessions_;
};

TEST_F(Sessions, EndAtOnceAndAreDisconnectedOnceByTheirOwnThread) {
  directory_.accounts["alice@example.test.org"] = directory_.accounts[kAccount];
  TestSession& phone = LoggedIn();
  TestSession& other = LoggedIn("alice@example.test.org");
  EXPECT_EQ(registry().End(kAccount, EndReason::kPasswordChanged), 1u);
  EXPECT_EQ(registry().End(kAccount, EndReason::kKicked), 0u);
  EXPECT_EQ(phone.user.reason(), "the password was changed");
  EXPECT_EQ(phone.disconnects, 0);
  RunPosted();
  EXPECT_EQ(phone.disconnects, 1);
  EXPECT_FALSE(other.user.is_ended());
  EXPECT_FALSE(LoggedIn().user.is_ended());
}

TEST_F(Sessions, OneThatHasLeftMeanwhileIsNotDisconnected) {
  TestSession& phone = LoggedIn();
  registry().End(kAccount, EndReason::kKicked);
  phone.user.Leave();
  RunPosted();
  EXPECT_EQ(phone.disconnects, 0);
}

TEST_F(Sessions, ALoginThatHasSeenTheOldPasswordFailsTemporarily) {
  TestSession& late = Verified();
  EXPECT_EQ(registry().End(kAccount, EndReason::kPasswordChanged), 0u);
  EXPECT_EQ(late.Open().error().code(), base::Errc::kBusy);
  EXPECT_FALSE(late.user.is_ended());  // The connection may log in again.
}

TEST_F(Sessions, AreListedInPagesOnceTheyHaveLoggedIn) {
  directory_.accounts["bob@example.test"] = directory_.accounts[kAccount];
  LoggedIn("bob@example.test");
  LoggedIn();
  LoggedIn();
  Verified();
  const auto first = registry().List({.account = "", .after = "", .limit = 2});
  ASSERT_EQ(first.size(), 2u);
  EXPECT_EQ(first[1].account, kAccount);
  EXPECT_EQ(first[1].client_ip, "192.0.2.7");
  EXPECT_THAT(registry().List({.account = "", .after = first[1].key, .limit = 2}),
              testing::ElementsAre(testing::Field(&SessionFacts::account, "bob@example.test")));
  EXPECT_EQ(registry().List({.account = kAccount, .after = "", .limit = 9}).size(), 2u);
  sessions_.clear();
  EXPECT_TRUE(registry().List({.account = "", .after = "", .limit = 9}).empty());
}

TEST_F(Sessions, ARecheckEndsThoseOfAnAccountThatWasAddedAgainButNotItsNewOnes) {
  TestSession& before = LoggedIn();
  directory_.Add(kAccount, "secret");  // The same password, with another salt.
  TestSession& after = LoggedIn();
  EXPECT_TRUE(Recheck());
  EXPECT_TRUE(before.user.is_ended());
  EXPECT_FALSE(after.user.is_ended());
  directory_.accounts.clear();
  EXPECT_TRUE(Recheck());
  EXPECT_EQ(after.user.reason(), "the account was removed");
}

TEST_F(Sessions, ARecheckEndsNoneForNewScramKeysAKeptPasswordOrAFailingStore) {
  directory_.Add(kAccount, "secret");
  TestSession& phone = LoggedIn();
  EXPECT_EQ(directory_.keys_added, 1);
  EXPECT_TRUE(Recheck());
  const SessionCredentials old{.account = kAccount, .password_hash = directory_.accounts[kAccount].password_hash};
  directory_.Add(kAccount, "another");
  registry().Keep(old, directory_.accounts[kAccount].password_hash);
  EXPECT_TRUE(Recheck());
  directory_.failure = base::Errc::kBusy;
  EXPECT_FALSE(Recheck());
  EXPECT_FALSE(phone.user.is_ended());
}

}  // namespace
}  // namespace auth
