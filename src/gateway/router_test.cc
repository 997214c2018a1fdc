#include "gateway/router.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "async/deadline.h"
#include "async/given.h"
#include "gateway/client.h"
#include "gateway/router_testing.h"
#include "gateway/testing.h"
#include "queue/testing.h"
#include "store/testing.h"

namespace gateway {
namespace {

using async::Task;
using base::Errc;
using base::Error;
using base::Result;
using replog::PartitionId;
using ::testing::ElementsAre;

TEST_F(RouterTest, MailOfAnySizeLiesAtTheLeaderAndIsReadFromThere) {
  const std::uint64_t near_bytes = near_.volume().Status().space.live_bytes;
  std::vector<std::string> texts;
  for (const std::size_t bytes : {100u, replog::BodyWriter::kPartBytes, 3 * replog::BodyWriter::kPartBytes + 9}) {
    std::string& text = texts.emplace_back();
    while (text.size() < bytes) text += std::to_string(text.size());
    text.resize(bytes);
    ASSERT_TRUE(DeliverText(text).has_value());
    const auto uid = static_cast<std::uint32_t>(texts.size());
    EXPECT_TRUE(near_.Do(client_.ReadMessage(inbox_, uid, 0, 1u << 20)) == text) << bytes;
  }
  EXPECT_EQ(near_.volume().Status().space.live_bytes, near_bytes);
}

// A session asks for more room before it sees that the mail has ended.
TEST_F(RouterTest, AMailThatFillsOnePartExactlyArrivesWhole) {
  const std::string text(replog::BodyWriter::kPartBytes, 'x');
  replog::BodyWriter writer = client_.NewBody(mffs::Need::kNew, mffs::Stream::kMailbox);
  near_.Do(writer.Write(text));
  near_.Do(writer.Reserve());
  near_.Do(client_.Append(inbox_, {}, {}, near_.Do(writer.Finish())));
  EXPECT_TRUE(near_.Do(client_.ReadMessage(inbox_, 1, 0, 1u << 20)) == text);
}

TEST_F(RouterTest, WhatAClientSeesOfAMailboxIsWhatTheLeaderHas) {
  const store::Flags flags{.system = store::Flags::kSeen, .keywords = {"work"}};
  for (const char* const text : {"one", "two", "three"}) {
    near_.Do(client_.Append(inbox_, flags, base::WallTimeOf(7), near_.MakeBody(text)));
  }
  EXPECT_THAT(near_.Do(client_.Expunge(inbox_, {2}, false)), ElementsAre(2));
  const store::MailboxListing listing = near_.Do(client_.FindMailboxWithUids(account_, "INBOX"));
  EXPECT_THAT(listing.uids.All(), ElementsAre(1, 3));
  EXPECT_THAT(listing.mailbox.keywords, ElementsAre("work"));
  const store::Message last = near_.Do(client_.ListMessages(inbox_, 3, 3, 1)).at(0);
  EXPECT_EQ(std::tuple(last.flags, last.internal_date, last.size_bytes), std::tuple(flags, base::WallTimeOf(7), 5U));
  EXPECT_THAT(near_.Do(client_.ChangesSince(inbox_, last.modseq)).expunged, ElementsAre(2));
  EXPECT_EQ(near_.Run(client_.FindMailbox(account_, "none")).error().code(), Errc::kNotFound);
}

TEST_F(RouterTest, AMailWhoseQuestionOrAnswerWasLostIsThereOnceAndAnEqualOneToo) {
  for (const Fate fate : {Fate::kAnswerLost, Fate::kQuestionLost, Fate::kNotSent}) {
    const std::size_t before = Inbox().size();
    fates_ = {fate, fate};
    ASSERT_TRUE(DeliverText("equal").has_value());
    EXPECT_EQ(Inbox().size(), before + 1) << static_cast<int>(fate);
  }
}

TEST_F(RouterTest, NoRetryIsAcknowledgedWhileTheFirstAttemptMayBeOnOneDisk) {
  Leaders::Confirming confirming;
  confirming.depends_on_witness = [](PartitionId) { return true; };
  far_router_.leaders().SetConfirming(confirming);
  fates_ = {Fate::kAnswerLost};
  EXPECT_EQ(DeliverText("text").error().code(), Errc::kTimeout);
  EXPECT_EQ(Inbox().size(), 1U);
  EXPECT_TRUE(near_.Do(router_.OpenAnswers(Gaps::kFail)).empty());
  far_router_.leaders().SetConfirming({});
  EXPECT_EQ(near_.Do(router_.OpenAnswers(Gaps::kFail)).size(), 1U);
}

TEST_F(RouterTest, ARefusalOfTheSecondAttemptLeavesTheFirstInDoubt) {
  fates_ = {Fate::kAnswerLost, Fate::kRefused};
  EXPECT_EQ(DeliverText("first").error().code(), Errc::kTimeout);
  fates_ = {Fate::kNotSent, Fate::kRefused};
  EXPECT_EQ(DeliverText("second").error().code(), Errc::kNoSpace);
}

TEST_F(RouterTest, NoErrorOfTheSecondAttemptClaimsThatAMailWasNotStored) {
  fates_ = {Fate::kAnswerLost, Fate::kNotKnown};
  EXPECT_EQ(DeliverText("text").error().code(), Errc::kTimeout);
  EXPECT_EQ(Inbox().size(), 1U);
}

TEST_F(RouterTest, WhatWouldBeDoneTwiceIsNotAskedAgainUnlessNothingWasDone) {
  const auto append = [this] { return near_.Run(client_.Append(inbox_, {}, {}, near_.MakeBody("text"))); };
  fates_ = {Fate::kAnswerLost};
  EXPECT_EQ(append().error().code(), Errc::kTimeout);
  fates_ = {Fate::kNotSent};
  EXPECT_TRUE(append().has_value());
  EXPECT_EQ(Inbox().size(), 2U);
}

TEST_F(RouterTest, ACallWaitsWhileItsPartitionChangesHands) {
  far_router_.leaders().Set(partition(), kNobody, true);
  async::TaskGroup tasks(near_.executor(), "test");
  tasks.Spawn(LeadWhenAsked());
  EXPECT_TRUE(near_.Run(client_.Append(inbox_, {}, {}, near_.MakeBody("text"))).has_value());
  near_.Run(tasks.Stop());
  EXPECT_GT(questions_.size(), 1U);
  EXPECT_EQ(Inbox().size(), 1U);
}

TEST_F(RouterTest, TheMailOfAClientThatWasSentAwayIsNotOfferedAgain) {
  far_router_.leaders().Set(partition(), kNobody, true);
  async::TaskGroup tasks(near_.executor(), "test");
  tasks.Spawn(HandOverWhenAsked());
  EXPECT_EQ(DeliverText("text").error().code(), Errc::kBusy);
  near_.Run(tasks.Stop());
  EXPECT_THAT(Inbox(), testing::IsEmpty());
}

TEST_F(RouterTest, OnlyANodeThatServesNobodyShowsItsOwnCopy) {
  near_.AddAccount("own@example.test");
  const PartitionId own = near_.store().PartitionOf("own@example.test");
  router_.leaders().Set(own, kFar, true);
  EXPECT_EQ(near_.Run(client_.FindAccount("own@example.test")).error().code(), Errc::kNotFound);
  EXPECT_FALSE(client_.FindKnownAccount("own@example.test").has_value());
  router_.leaders().SetServes(false);
  EXPECT_TRUE(near_.Run(client_.FindAccount("own@example.test")).has_value());
  router_.leaders().SetIsFront(true);
  EXPECT_EQ(near_.Run(client_.FindAccount("own@example.test")).error().code(), Errc::kNotFound);
  router_.leaders().SetIsFront(false);
  router_.leaders().Set(own, kNobody, false);
  EXPECT_EQ(near_.Run(client_.FindAccount("own@example.test")).error().code(), Errc::kBusy);
}

TEST_F(RouterTest, AccountsAreListedAsTheirLeadersHaveThem) {
  const PartitionId here(1);
  router_.leaders().Set(here, kThisNode, true);
  far_router_.leaders().Set(here, kNobody, true);
  std::vector<std::string> expected{kAnn};
  for (char letter = 'b'; letter < 'n'; ++letter) {
    const std::string address = fmt::format("{}@example.test", letter);
    const bool is_here = near_.store().PartitionOf(address) == here;
    (is_here ? near_ : far_).AddAccount(expected.emplace_back(address));
  }
  // What lies in a trash counts for nothing.
  for (int number = 0; number < 12; ++number) {
    const std::string address = fmt::format("a{}@example.test", number);
    (near_.store().PartitionOf(address) == here ? far_ : near_).AddAccount(address);
  }
  std::vector<std::string> listed;
  for (const store::Account& account : near_.Do(client_.ListAccounts("", 10))) listed.push_back(account.address);
  expected.resize(10);
  EXPECT_EQ(listed, expected);
}

TEST_F(RouterTest, ThatAnAccountExistsIsBelievedForSecondsAndThatItHasRoomAsFarAsWasDelivered) {
  near_.Do(client_.SetQuota(kAnn, {.bytes = 10}));
  EXPECT_FALSE(client_.FindKnownAccount(kAnn).has_value());
  near_.Do(client_.FindAccount(kAnn));
  EXPECT_EQ(client_.FindKnownAccount(kAnn), account_);
  ASSERT_TRUE(DeliverText("7 bytes", 2).has_value());  // Under two names it gets one copy.
  EXPECT_TRUE(client_.TakesDirectly(kAnn, 3));
  EXPECT_FALSE(client_.HasRoom(kAnn, 4));
  EXPECT_FALSE(client_.IsTooLarge(kAnn, 10));
  EXPECT_TRUE(client_.IsTooLarge(kAnn, 11));
  near_.Do(client_.Expunge(inbox_, {1}, false));
  EXPECT_TRUE(client_.HasRoom(kAnn, 4));
  near_.Do(client_.FindAccount(kAnn));
  near_.clock().Advance(FarAccounts::kBelievedFor);
  EXPECT_FALSE(client_.FindKnownAccount(kAnn).has_value());
}

TEST_F(RouterTest, AMailboxThatHasBecomeFullIsAskedForAnewAndHoldsNoOtherUp) {
  near_.Do(client_.FindAccount(kAnn));
  far_.Do(far_.store().SetQuota(kAnn, {.bytes = 3}));
  const base::Result<store::Delivered> refused = DeliverText("7 bytes");
  ASSERT_FALSE(refused.has_value());
  EXPECT_EQ(refused.error().code(), Errc::kMayBeFull);
  EXPECT_EQ(last_answer_, Refusal(base::Error(Errc::kLimit, refused.error().message()))) << "as older nodes know it";
  EXPECT_FALSE(client_.IsHeldUp(partition()));
  EXPECT_FALSE(router_.far_accounts().Recall(kAnn).has_value());
}

// The answer of a released node that refuses a call with kDenied, whose number is 10.
std::string ReleasedDenial(const std::string& sentence) {
  return std::string{'\0', '\0', '\x0a', static_cast<char>(sentence.size())} + sentence;
}

TEST_F(RouterTest, AFullQuotaTravelsAsReleasedNodesSendItAndArrivesWithItsOwnCode) {
  far_.Do(far_.store().SetQuota(kAnn, {.bytes = 3}));
  const auto refused = near_.Run(client_.Append(inbox_, {}, {}, near_.MakeBody("7 bytes")));
  ASSERT_FALSE(refused.has_value());
  EXPECT_EQ(refused.error().code(), Errc::kOverQuota);
  const std::string released = ReleasedDenial("the account is over quota; remove mail first");
  EXPECT_EQ(last_answer_, released);
  EXPECT_EQ(Refusal(Error(Errc::kOverQuota, "any other sentence")), released);
  EXPECT_TRUE(IsSentOverQuota(Error(Errc::kDenied, "the account has no room left; remove mail first")));
  EXPECT_EQ(base::ToString(Errc::kOverQuota), "denied") << "on the control socket and in the HTTP API";
}

TEST_F(RouterTest, AnotherDenialDoesNotArriveAsAFullQuota) {
  const Result<> refused = near_.Run(client_.DeleteMailbox(account_, "INBOX"));
  ASSERT_FALSE(refused.has_value());
  EXPECT_EQ(refused.error().code(), Errc::kDenied);
  EXPECT_EQ(last_answer_, ReleasedDenial(refused.error().message()));
  EXPECT_FALSE(IsSentOverQuota(Error(Errc::kDenied, "a name with the account is over quota; remove mail first")));
}

TEST_F(RouterTest, AFullVolumeHoldsItsPartitionUpAndWhatIsKnownOfItsAccountsServesMeanwhile) {
  near_.Do(client_.FindAccount(kAnn));
  fates_ = {Fate::kRefused};
  EXPECT_FALSE(DeliverText("text").has_value());
  EXPECT_TRUE(client_.IsHeldUp(partition()));
  EXPECT_TRUE(client_.IsKnownRecipient(kAnn));
  near_.Do(client_.RemoveAccount(kAnn));
  EXPECT_FALSE(client_.IsKnownRecipient(kAnn));
}

TEST_F(RouterTest, NoQuestionThatIsCutShortOrTooLongDoesAnything) {
  ASSERT_TRUE(DeliverText("text").has_value());
  const std::string whole = questions_.at(0);
  for (std::size_t size = 0; size <= whole.size(); ++size) {
    const std::string question = size < whole.size() ? whole.substr(0, size) : whole + '\0';
    EXPECT_EQ(far_.Run(far_router_.server().Answer(question)), UnknownCallAnswer()) << size;
  }
  EXPECT_EQ(Inbox().size(), 1U);
}

// Nodes of different programs must agree on them.
TEST_F(RouterTest, TheBytesOfACallAndOfItsAnswerStayAsTheyAre) {
  const auto hex = [](const std::string& bytes) { return fmt::format("{:02x}", fmt::join(base::AsBytes(bytes), "")); };
  EXPECT_EQ(call::NumberOf<call::FindOrigins>(), 42);
  near_.Do(client_.Append(inbox_, {.system = 1, .keywords = {"k"}}, base::WallTimeOf(2), near_.MakeBody("m")));
  EXPECT_EQ(hex(questions_.at(0)), "1e00000000016d81808080300101016b0200000000000000");
  near_.Do(client_.ListMessages(inbox_, 1, 1, 1));
  EXPECT_EQ(hex(last_answer_), "0001010102000101016b02000000000000000100000301");
}

// A call that is added to a released version would be sent to leaders that are expected to know it, and do not.
TEST(Calls, EachClusterVersionKeepsItsCalls) {
  const auto count_of = [](std::uint32_t version) { return std::ranges::count(call::kVersionsOfCalls, version); };
  EXPECT_EQ(std::tuple(count_of(2), count_of(3), count_of(4), count_of(5), count_of(6)), std::tuple(42, 11, 38, 13, 4));
  EXPECT_EQ(call::NumberOf<call::ChangeValues>(), 57);
  EXPECT_EQ(call::NumberOf<call::CreateSpecialMailbox>(), 58);
  EXPECT_EQ(call::NumberOf<call::shared::Commit>(), 83);
  EXPECT_EQ(call::NumberOf<call::ForgetAddress>(), 88);
}

TEST(Calls, WhatVersion3SaysAndExpectsStaysAsItIs) {
  EXPECT_EQ(UnknownCallAnswer(),
            std::string("\0\0\x0c\x44", 4) + "another node of the cluster said something that this one cannot read");
  const store::Account account{
      .id = store::AccountId(7), .address = "a", .usage = {8, 9}, .own_quota = {}, .has_scram_keys = true};
  EXPECT_EQ(Answered(Result<store::Account>(account)), std::string("\0\1\7\1a\x08\x09\0\0\0\1", 11));
  EXPECT_EQ(Answered(Result<store::Recipient>(RecipientOf(account))), std::string("\0\1\7\x08\x09\0\0", 7));
}

Task<Result<std::string>> NoAnswer(async::Notifier* never) {
  co_await never->Wait();
  co_return Error(Errc::kClosed, "the link has ended");
}

// It has no clients while the next node begins to serve, and that one asks for all open answers just then.
TEST_F(RouterTest, ALeaderAnswersForNoPartitionThatItOnlyFollows) {
  const Host::Partitions asked = {PartitionId(0), PartitionId(1)};
  far_router_.leaders().SetServes(false);
  far_router_.leaders().Set(asked.back(), kNobody, true);
  EXPECT_THAT(near_.Do(router_.Ask<call::OpenAnswers>({asked})).partitions, ElementsAre(asked.front()));
}

TEST_F(RouterTest, ALeaderTellsNoOpenAnswersWhileAnEarlierMailIsBeingStored) {
  const Host::Partitions asked = {PartitionId(0), PartitionId(1)};
  const Leaders::Visit search(&far_router_.leaders(), asked.front(), false);
  const Leaders::Visit mail(&far_router_.leaders(), asked.back(), true);
  EXPECT_THAT(near_.Do(router_.Ask<call::OpenAnswers>({asked})).partitions, ElementsAre(asked.front()));
}

TEST_F(RouterTest, OpenAnswersAwaitAPartitionThatChangesHands) {
  ASSERT_TRUE(DeliverText("a mail").has_value());
  questions_.clear();
  router_.leaders().Set(partition(), kNobody, false);
  far_router_.leaders().Set(partition(), kNobody, false);
  async::TaskGroup later(near_.executor(), "the heir");
  later.Spawn(LeadWhenAsked());
  EXPECT_EQ(near_.Do(router_.OpenAnswers(Gaps::kLeftOut)).size(), 1U);
  near_.Run(later.Stop());
}

TEST_F(RouterTest, APartitionIsAwaitedAgainWhenAnotherOfItsOutageGetsALeader) {
  const PartitionId other((partition().value() + 1) % router_.leaders().count());
  const NodeNumber leader_of_other = router_.leaders().Of(other);
  for (const PartitionId one : {other, partition()}) router_.leaders().Set(one, kNobody, false);
  while (router_.leaders().IsAwaited(partition())) near_.Run(async::Sleep(std::chrono::milliseconds(50)));
  router_.leaders().Set(other, leader_of_other, false);
  EXPECT_TRUE(router_.leaders().IsAwaited(partition()));
}

TEST_F(RouterTest, OpenAnswersOfAPartitionThatNobodyWillLeadAreLeftOutUnlessAllAreNeeded) {
  ASSERT_TRUE(DeliverText("a mail").has_value());
  router_.leaders().SetServes(false);
  router_.leaders().Set(partition(), kNobody, false);
  far_router_.leaders().Set(partition(), kNobody, false);
  EXPECT_TRUE(near_.Do(router_.OpenAnswers(Gaps::kLeftOut)).empty());
  EXPECT_FALSE(near_.Run(router_.OpenAnswers(Gaps::kFail)).has_value());
}

TEST_F(RouterTest, AllWhoWaitForTheSameNewsShareOneQuestion) {
  int asked = 0;
  async::Notifier never(near_.executor());
  Router router(WorldOf(&near_, [&](NodeNumber, const std::string&) {
    asked += 1;
    return NoAnswer(&never);
  }));
  router.leaders().Set(partition(), kFar, false);
  for (int i = 0; i < 20; ++i) near_.Run(router.WaitForChange(inbox_, 1, std::chrono::milliseconds(1)));
  EXPECT_EQ(asked, 1);
  near_.Run(router.WaitForChange(inbox_, 2, std::chrono::milliseconds(1)));
  EXPECT_EQ(asked, 2);
  near_.Run(router.Stop());
}

TEST_F(RouterTest, AWaitThatNobodyCanAnswerEndsAtOnce) {
  router_.leaders().SetServes(false);
  router_.leaders().Set(partition(), kNobody, false);
  const auto ended =
      near_.Run(async::WithDeadline(router_.WaitForChange(inbox_, 1, std::chrono::hours(1)), std::chrono::minutes(1)));
  EXPECT_TRUE(ended.has_value());
}

TEST_F(RouterTest, ARecipientIsFoundWithItsUsage) {
  ASSERT_TRUE(DeliverText("text").has_value());
  router_.ForgetAccounts(partition());
  EXPECT_EQ(near_.Do(client_.FindRecipient(kAnn)).usage.mails, 1U);
  EXPECT_EQ(client_.FindKnownAccount(kAnn), account_);
  EXPECT_EQ(near_.Run(client_.FindRecipient("nobody@example.test")).error().code(), Errc::kNotFound);
  far_.Do(far_.store().RemoveAccount(kAnn));
  EXPECT_EQ(near_.Run(client_.FindRecipient(kAnn)).error().code(), Errc::kNotFound);
  EXPECT_EQ(client_.FindKnownAccount(kAnn), std::nullopt);
}

TEST_F(RouterTest, ASearchSendsOnlyTheMailsThatMayMatch) {
  std::vector<std::uint32_t> uids;
  while (uids.size() < 64) {
    const std::string text =
        fmt::format("Subject: s\r\n\r\n{} {}\r\n", uids.size() == 9 ? "needle" : "hay", std::string(900, 'x'));
    uids.push_back(near_.Do(client_.Append(inbox_, {}, {}, near_.MakeBody(text))).uid);
  }
  const auto text_filter = std::make_shared<mail::TextFilter>();
  text_filter->Add("needle", false);
  const std::vector<store::SiftedMail> sifted = near_.Do(client_.Sift(inbox_, uids, text_filter));
  EXPECT_EQ(std::ranges::count(sifted, true, &store::SiftedMail::is_ruled_out), 63);
  EXPECT_THAT(sifted.at(9).text.value(), testing::HasSubstr("needle"));
  EXPECT_LT(last_answer_.size(), 2000U);
}

TEST_F(RouterTest, TheBytesOfAMailComeFromTheOwnCopyIfThatIsInStepAndHasThem) {
  ASSERT_EQ(near_.AddAccount(kAnn).id, account_);
  near_.Do(near_.store().Append(inbox_, {}, {}, near_.MakeBody("near")));
  for (const char* const text : {"far", "later"}) far_.Do(far_.store().Append(inbox_, {}, {}, far_.MakeBody(text)));
  EXPECT_EQ(near_.Do(client_.ReadMessage(inbox_, 1, 0, 100)), "far");
  router_.leaders().Set(partition(), kFar, true);
  EXPECT_EQ(near_.Do(client_.ReadMessage(inbox_, 1, 0, 100)), "far");
  router_.leaders().SetIsInStep(partition(), true);
  EXPECT_EQ(near_.Do(client_.ReadMessage(inbox_, 1, 0, 100)), "near");
  EXPECT_EQ(near_.Do(client_.ReadMessage(inbox_, 2, 0, 100)), "later");
  EXPECT_THAT(near_.Do(client_.ReadMany(inbox_, {1, 2}, store::MailPart::kWhole)), ElementsAre("near", std::nullopt));
  EXPECT_THAT(near_.Do(client_.ListUids(inbox_)), ElementsAre(1, 2));
}

// The far node leads, and the near one would, if their majorities said so.
class ConfirmedReads : public RouterTest {
 protected:
  Leaders::Confirming Majority(std::chrono::milliseconds holds_for) {
    return {.ask =
                [this](PartitionId) {
                  rounds_ += 1;
                  return async::Given(confirms_ ? Result<>() : Result<>(Error(Errc::kBusy, "no majority")));
                },
            .holds_for = holds_for};
  }
  Task<void> PassLeadAfterRounds(int rounds, NodeNumber to) {
    while (rounds_ < rounds) co_await async::Sleep(std::chrono::milliseconds(1));
    router_.leaders().Set(partition(), to, true);
  }
  // At a leader that has no majority any more, until the near node hears who has.
  template <class T>
  Result<T> ReadWhileTheLeadPasses(Task<Result<T>> read, NodeNumber to) {
    confirms_ = false;
    async::TaskGroup tasks(near_.executor(), "test");
    tasks.Spawn(PassLeadAfterRounds(rounds_ + 2, to));
    Result<T> answer = near_.Run(std::move(read));
    near_.Run(tasks.Stop());
    return answer;
  }

  bool confirms_ = true;
  int rounds_ = 0;
};

TEST_F(ConfirmedReads, ALeaderWithoutAMajorityShowsItsOwnSessionsNothing) {
  router_.leaders().SetConfirming(Majority({}));
  router_.leaders().Set(partition(), kThisNode, true);
  EXPECT_FALSE(router_.leaders().MayRead(partition()));
  // Only the far node has the mailbox.
  EXPECT_TRUE(ReadWhileTheLeadPasses(client_.FindMailbox(account_, "INBOX"), kFar).has_value());
}

TEST_F(ConfirmedReads, ALeaderWithoutAMajorityShowsOtherNodesNothing) {
  far_router_.leaders().SetConfirming(Majority({}));
  EXPECT_TRUE(near_.Run(client_.FindMailbox(account_, "INBOX")).has_value());
  // The near node, which leads next, does not have the mailbox.
  EXPECT_FALSE(ReadWhileTheLeadPasses(client_.FindMailbox(account_, "INBOX"), kThisNode).has_value());
}

TEST_F(ConfirmedReads, OneRoundServesAllReadsForAWhileButNoUnknownRecipient) {
  const std::string nobody = "nobody@example.test";
  const PartitionId own = near_.store().PartitionOf(nobody);
  far_router_.leaders().SetConfirming(Majority(std::chrono::hours(1)));
  router_.leaders().SetConfirming(Majority(std::chrono::hours(1)));
  for (const NodeNumber leader : {kFar, kThisNode}) {
    router_.leaders().Set(own, leader, true);
    rounds_ = 0;
    for (int i = 0; i < 3; ++i) EXPECT_EQ(near_.Run(client_.FindCredentials(nobody)).error().code(), Errc::kNotFound);
    EXPECT_EQ(rounds_, 1);
    EXPECT_EQ(near_.Run(client_.FindAccount(nobody)).error().code(), Errc::kNotFound);
    EXPECT_EQ(rounds_, 2);
  }
  confirms_ = false;
  EXPECT_EQ(near_.Run(client_.FindAccount(nobody)).error().code(), Errc::kBusy);
}

TEST_F(ConfirmedReads, ThatARecipientExistsNeedsNoRoundButThatItDoesNotNeedsOne) {
  far_router_.leaders().SetConfirming(Majority({}));
  near_.Do(client_.FindRecipient(kAnn));
  EXPECT_EQ(rounds_, 0);
  EXPECT_EQ(near_.Run(client_.FindRecipient("nobody@example.test")).error().code(), Errc::kNotFound);
  EXPECT_EQ(rounds_, 1);
}

// Else nobody would come to serve while one partition has no voter with a sound index.
TEST(Router, OpenAnswersAreReadWithoutAPartitionWhoseIndexHasFailed) {
  queue::MailQueue* queue = nullptr;
  store::TestNode node({.make_queue = queue::MakeQueueInto(&queue)});
  FarPartition far(&node, queue, "alice@example.test");
  far.refusal = base::Error(base::Errc::kNoSpace, "the disk under the index is full");
  EXPECT_TRUE(node.Run(far.client()->OpenAnswers()).has_value());
  EXPECT_FALSE(node.Run(far.client()->SettledOpenAnswers()).has_value());
}

}  // namespace
}  // namespace gateway
