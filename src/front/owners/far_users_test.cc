// To users all nodes are one server, wherever their sessions run.
#include "front/owners/far_users.h"

#include <list>
#include <string>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "auth/session_testing.h"
#include "front/testing.h"

namespace front {
namespace {

using namespace std::chrono_literals;
using ::testing::ElementsAre;

const std::string kAnn = "ann@example.test";

class UsersAtFronts : public ::testing::Test {
 protected:
  void SetUp() override {
    cluster_.Follow(1);
    cluster_.Follow(2);
    Lead(kLeader);
  }

  static constexpr std::size_t kLeader = 2;  // Of Ann's partition.
  void Lead(std::size_t leader) {
    for (const std::size_t n : {0U, 1U, 2U}) {
      const gateway::NodeNumber number(cluster_.node(leader).number);
      cluster_.node(n).router.leaders().Set(partition_, n == leader ? gateway::kThisNode : number, true);
    }
  }
  FarUsers& At(std::size_t node) { return cluster_.node(node).peers->users(); }
  // Words keep their order: with a reply the other node has heard all before it, and this one too.
  void Settle(std::size_t node) {
    cluster_.Run(cluster_.node(node).peers->Flush());
    for (const std::size_t one : {node, std::size_t{1}, std::size_t{2}}) {
      if (one != TestCluster::kHome)
        base::Ignore(cluster_.Run(cluster_.front(one).CheckRelease({"any", "example.test"})));
    }
  }
  void Guess(std::size_t node) {
    auto verified = cluster_.node(node).authenticator.Verify(kAnn, std::to_string(guesses_++), {.ip = "192.0.2.1"});
    EXPECT_EQ(cluster_.Run(std::move(verified)).error().code(), base::Errc::kDenied);
    Settle(node);
  }
  void Break(std::size_t node) {
    cluster_.serves = false;
    cluster::member::PipeEnd(cluster_.node(node).pipe, 0).Close();
    ASSERT_TRUE(cluster_.Until([&] { return !cluster_.front(node).follows() && cluster_.home().fronts() == 1; }));
  }
  auth::UserSession& LogIn(std::size_t node) {
    TestNode& at = cluster_.node(node);
    at.directory.accounts[kAnn].password_hash = "old";
    auth::TestSession& session = sessions_.emplace_back(at.mail.home(), at.clock);
    session.LogIn(at.authenticator.sessions(), {.account = kAnn, .password_hash = "old"});
    return session.user;
  }

  TestCluster cluster_;
  const replog::PartitionId partition_ = cluster_.node(0).mail.PartitionOf(kAnn);
  const store::AccountId account_ = store::MakeId<store::AccountId>(partition_, 7);
  const store::MailboxId mailbox_ = store::MakeId<store::MailboxId>(partition_, 9);
  std::list<auth::TestSession> sessions_;
  int guesses_ = 0;
};

TEST_F(UsersAtFronts, TheirSessionsAreListedAndHaveEndedWhenTheCoordinatorSaysSo) {
  const auth::UserSession& one = LogIn(1);
  const auth::UserSession& other = LogIn(2);
  const auto listed = cluster_.Run(cluster_.home().sessions()->List({.account = kAnn, .after = "", .limit = 9}));
  EXPECT_EQ(listed.sessions.size(), 2u);
  const auto ended = cluster_.Run(cluster_.home().sessions()->End(kAnn, auth::EndReason::kKicked));
  EXPECT_EQ(ended.sessions, 2u);
  EXPECT_EQ(ended.silent_nodes, 0u);
  EXPECT_TRUE(one.is_ended() && other.is_ended());
}

TEST_F(UsersAtFronts, AFrontThatIsCutOffIsCountedAndFindsANewPasswordByItself) {
  const auth::UserSession& session = LogIn(1);
  Break(1);
  EXPECT_EQ(cluster_.Run(cluster_.home().sessions()->End(kAnn, auth::EndReason::kPasswordChanged)).silent_nodes, 1u);
  EXPECT_FALSE(session.is_ended());
  cluster_.node(1).directory.accounts[kAnn].password_hash = "new";
  EXPECT_TRUE(cluster_.Until([&] { return session.is_ended(); }));
}

TEST_F(UsersAtFronts, SessionsThatWereKeptSurviveALaterRecheck) {
  const auth::UserSession& session = LogIn(1);
  cluster_.home().sessions()->Keep({.account = kAnn, .password_hash = "old"}, "new");
  auth::MapDirectory& directory = cluster_.node(1).directory;
  directory.failure = base::Errc::kBusy;
  Settle(1);
  directory.accounts[kAnn].password_hash = "new";
  directory.failure.reset();
  Break(1);
  const int lookups = directory.lookups;
  ASSERT_TRUE(cluster_.Until([&] { return directory.lookups > lookups + 1; }));
  EXPECT_FALSE(session.is_ended());
}

TEST_F(UsersAtFronts, GuessesAtAllNodesStandInOneRow) {
  for (const std::size_t node : {1U, 2U, 0U}) Guess(node);
  for (const std::size_t node : {1U, 2U, 0U}) EXPECT_THAT(cluster_.node(node).waits, ElementsAre());
  const auth::Attempt attempt{.account = kAnn, .network = "192.0.2.0/24"};
  const auto first = cluster_.Run(At(1).Reserve(attempt)).value().value();
  EXPECT_GT(first, 0ms);
  EXPECT_GT(cluster_.Run(At(0).Reserve(attempt)).value().value(), first);
  Guess(2);
  EXPECT_THAT(cluster_.node(2).waits, ElementsAre(::testing::Gt(2 * first)));
}

TEST_F(UsersAtFronts, GuessesAtOtherNodesCountStillAtTheNextLeaderAndOnlyOnce) {
  for (int i = 0; i < 2; ++i) Guess(0);
  Guess(1);
  EXPECT_THAT(cluster_.node(1).waits, ElementsAre());
  Lead(1);
  Guess(1);
  EXPECT_THAT(cluster_.node(1).waits, ElementsAre(::testing::Gt(0ms)));
}

TEST_F(UsersAtFronts, ANewPasswordEndsTheWaitsAtAllNodes) {
  for (int i = 0; i < 3; ++i) Guess(2);
  cluster_.node(TestCluster::kHome).authenticator.Forget(kAnn);
  Settle(TestCluster::kHome);
  Guess(1);
  Lead(1);
  Guess(1);
  EXPECT_THAT(cluster_.node(1).waits, ElementsAre());
}

TEST_F(UsersAtFronts, AnAccountThatWasRemovedElsewhereIsNotRecalled) {
  // NOLINTNEXTLINE(cppcoreguidelines-pro-type-const-cast): its router leads all, and so never hears of one.
  auto& heard = const_cast<gateway::FarAccounts&>(cluster_.node(1).router.far_accounts());
  heard.Keep(kAnn, store::Recipient(), {});
  ASSERT_TRUE(heard.Recall(kAnn).has_value());
  cluster_.node(TestCluster::kHome).authenticator.Forget(kAnn);
  Settle(TestCluster::kHome);
  EXPECT_FALSE(heard.Recall(kAnn).has_value());
}

TEST_F(UsersAtFronts, AllNodesMakeUpTheSameSaltsAlsoAfterARestart) {
  const std::string secret = cluster_.node(TestCluster::kHome).authenticator.scram_secret();
  for (const std::size_t node : {1U, 2U}) {
    EXPECT_EQ(cluster_.node(node).authenticator.scram_secret(), secret);
    EXPECT_EQ(cluster_.node(node).kept_secret, secret);
  }
}

TEST_F(UsersAtFronts, AnAccountHasOneAllowanceWithoutTheCoordinator) {
  using Verdict = smtp::SubmissionLimit::Verdict;
  const auto send = [this](std::size_t node) {
    return cluster_.Run(cluster_.node(node).submissions.TakeAnywhere(kAnn, 1, {.mails_per_hour = 2},
                                                                     cluster_.node(0).clock->SteadyNow()));
  };
  cluster_.Isolate(TestCluster::kHome);
  EXPECT_EQ(send(1), Verdict::kMaySend);
  EXPECT_EQ(send(2), Verdict::kMaySend);
  for (const std::size_t node : {1U, 2U}) EXPECT_EQ(send(node), Verdict::kTooManyMails) << node;
  cluster_.bed().Advance(30min);
  EXPECT_EQ(send(1), Verdict::kMaySend);
}

TEST_F(UsersAtFronts, AMessageIsRecentForOneSessionOfAllNodes) {
  EXPECT_EQ(cluster_.Run(At(1).FirstRecent(mailbox_, 5)), 1U);
  EXPECT_EQ(cluster_.Run(At(0).FirstRecent(mailbox_, std::nullopt)), 5U);
  EXPECT_EQ(cluster_.node(kLeader).recent.Claim(mailbox_, 8), 5U);
  EXPECT_EQ(cluster_.Run(At(0).FirstRecent(mailbox_, 9)), 8U);
}

TEST_F(UsersAtFronts, WaitNotLongForWhatIsRecent) {
  cluster_.node(1).links.at(kLeader)->is_held[1] = true;
  EXPECT_EQ(cluster_.Run(At(1).FirstRecent(mailbox_, 5)), 0U);
}

TEST_F(UsersAtFronts, AMaildropIsOpenAtOneNode) {
  auto lock = cluster_.Run(At(1).TryLock(account_)).value();
  EXPECT_TRUE(lock.has_value());
  for (const std::size_t node : {0U, 1U, 2U})
    EXPECT_FALSE(cluster_.Run(At(node).TryLock(account_)).value().has_value()) << node;
  lock.reset();
  Settle(1);
  EXPECT_TRUE(cluster_.Run(At(2).TryLock(account_)).value().has_value());
}

TEST_F(UsersAtFronts, ALockFollowsThePartitionToItsNextLeader) {
  const auto is_locked_at = [this](std::size_t node) { return !cluster_.node(node).maildrops.TryLock(account_); };
  auto lock = cluster_.Run(At(1).TryLock(account_)).value();
  Lead(0);
  EXPECT_TRUE(cluster_.Until([&] { return is_locked_at(0) && !is_locked_at(kLeader); }));
  lock.reset();
  EXPECT_TRUE(cluster_.Until([&] { return !is_locked_at(0); }));
}

TEST_F(UsersAtFronts, AMaildropIsFreeWhenItsFrontHasGoneAndAnOldLockFreesNoNewOne) {
  auto old = cluster_.Run(At(1).TryLock(account_)).value();
  cluster_.Isolate(1);
  cluster_.AwaitOwners();
  const auto lock = cluster_.Run(At(0).TryLock(account_)).value();
  EXPECT_TRUE(lock.has_value());
  cluster_.node(1).is_isolated = false;
  cluster_.AwaitOwners();
  old.reset();
  Settle(1);
  EXPECT_FALSE(cluster_.node(kLeader).maildrops.TryLock(account_).has_value());
}

TEST_F(UsersAtFronts, TheirClicksComeToTheTeacherOfTheNodeThatServes) {
  cluster_.front(1).Tell(word::Labelled{{.account = kAnn, .mailbox = mailbox_, .uids = {1, 2}}});
  Settle(1);
  EXPECT_EQ(cluster_.node(TestCluster::kHome).teacher.waiting(), 2U);
}

TEST_F(UsersAtFronts, SessionsStayIfAnotherNodeServesSoonAndNeverSeeTheOwnCopy) {
  const replog::PartitionId partition(1);
  gateway::Leaders& leaders = cluster_.node(1).router.leaders();
  leaders.SetServes(false);
  Break(1);
  EXPECT_FALSE(leaders.ShowsOwnCopy(partition));
  cluster_.serves = true;
  cluster_.Follow(1);

  // The time of the other front began later, so that of the first is over when this one's is.
  cluster_.serves = false;
  Break(2);
  EXPECT_TRUE(cluster_.Until([&] { return cluster_.node(2).readers_ended == 1; }));
  EXPECT_EQ(cluster_.node(1).readers_ended, 0);
  EXPECT_EQ(cluster_.node(1).sessions_ended, 0);

  cluster::member::PipeEnd(cluster_.node(1).pipe, 0).Close();
  EXPECT_TRUE(cluster_.Until([&] { return leaders.ShowsOwnCopy(partition); }));
  EXPECT_EQ(cluster_.node(1).readers_ended, 1);
  EXPECT_EQ(cluster_.node(1).sessions_ended, 1);
}

}  // namespace
}  // namespace front
