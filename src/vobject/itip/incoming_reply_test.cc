#include <gtest/gtest.h>

#include "vobject/itip/invitations_testing.h"

namespace vobject::itip {
namespace {

class Proposals : public Invitations {
 protected:
  std::string Propose(InstanceKey key) {
    const Answer answer{.keys = {key},
                        .partstat = "TENTATIVE",
                        .proposal = ParseSlot("20270308T140000Z", "20270308T150000Z"),
                        .comment = "Later, please"};
    return bob_.Follow(PlanAnswer(bob_.stored(), answer, bob_.context()));
  }
  Proposal HearProposal(const Outgoing& counter) {
    ann_.Receive(counter);
    return ann_.applied().proposal.value();
  }
};

TEST_F(Proposals, CarryTheAnswerAndMoveNothingUntilTheyAreTaken) {
  EXPECT_EQ(Propose(second_), "COUNTER ann 0308#0");
  const Outgoing counter = bob_.sent().at(0);
  const Proposal proposal = HearProposal(counter);
  EXPECT_EQ(proposal.state, Proposal::State::kOpen);
  EXPECT_EQ(proposal.comment, "Later, please");
  EXPECT_EQ(Agreed(bob_, second_), kTentative);
  for (const Person* const person : {&ann_, &bob_}) EXPECT_EQ(person->March(), "0301T09 0308T09 0315T09 0322T09");

  EXPECT_EQ(ann_.Follow(PlanTaking(ann_.stored(), proposal, ann_.context()).value()), "REQUEST bob,cat 0308#1");
  TellGuests();
  EXPECT_EQ(cat_.March(), "0301T09 0308T14 0315T09 0322T09");
  EXPECT_EQ(Agreed(bob_, second_), kNeedsAction);
  EXPECT_EQ(HearProposal(counter).state, Proposal::State::kTaken);
}

TEST_F(Proposals, ThatAreRefusedLeaveTheTimeAndTheAnswer) {
  Propose(second_);
  const Outgoing counter = bob_.sent().at(0);
  const Proposal proposal = HearProposal(counter);
  EXPECT_EQ(ann_.Follow(PlanRefusal(ann_.stored(), proposal, "", ann_.context())), "DECLINECOUNTER bob 0308#0");
  EXPECT_EQ(bob_.Hear(ann_), "the organizer has refused the proposed time");
  EXPECT_EQ(Agreed(bob_, second_), kTentative);
  EXPECT_EQ(HearProposal(counter).state, Proposal::State::kRefused);
}

TEST_F(Proposals, AreOutdatedByALaterAnswer) {
  Propose(second_);
  const Outgoing counter = bob_.sent().at(0);
  AnswerAndTell(&bob_, kAccepted, second_);
  EXPECT_EQ(HearProposal(counter).state, Proposal::State::kOutdated);
  EXPECT_EQ(Agreed(bob_, second_), kAccepted);
}

TEST_F(Proposals, AreNotSentForAWholeSeries) {
  EXPECT_EQ(Propose(kSeries), "");
}

TEST_F(Proposals, OfAnUninvitedSenderNeedAClickThatNamesThem) {
  const std::string counter = MessageText("COUNTER", PartText(kSecondMoved, "eve;PARTSTAT=ACCEPTED"));
  EXPECT_EQ(ann_.Receive(counter, "eve@a.test", Consent::kApply), "the sender is not an attendee");
  EXPECT_EQ(ann_.applied().doubt, Doubt::kUninvited);
  EXPECT_EQ(ann_.Receive(counter, "eve@a.test", Consent::kNamed), "proposed another time, and answered accepted");
}

TEST_F(Invitations, AServiceAnswersForAGuestOnceAClickHasNamedIt) {
  const auto reply = [](std::string_view guest, int day) {
    return MessageText("REPLY", PartText(kWeekly, guest, fmt::format("DTSTAMP:2027020{}T000000Z", day)));
  };
  ann_.Receive(reply("bob;PARTSTAT=ACCEPTED", 2), "cloud@a.test", Consent::kApply);
  EXPECT_EQ(ann_.applied().doubt, Doubt::kOtherSender);
  EXPECT_EQ(ann_.AnswerOf("bob"), kNeedsAction);
  EXPECT_EQ(ann_.Receive(reply("bob;PARTSTAT=ACCEPTED", 2), "cloud@a.test", Consent::kNamed), "answered accepted");
  ann_.Put(PartText(kWeekly, "bob cat", "SUMMARY:Other"));
  EXPECT_EQ(ann_.Receive(reply("bob;PARTSTAT=DECLINED", 3), "cloud@a.test"), "answered declined");
  EXPECT_EQ(ann_.Receive(reply("cat;PARTSTAT=DECLINED", 3), "cloud@a.test"),
            "the sender is not the attendee who answers");
}

TEST_F(Invitations, AMembersAnswerToTheSeriesReachesADateThatAnotherHasAnswered) {
  ann_.Put(PartText(kWeekly, "staff bob"));
  dan_.Hear(ann_);
  AnswerAndTell(&bob_, kDeclined, second_);
  AnswerAndTell(&dan_, kAccepted);
  EXPECT_EQ(Agreed(dan_, second_), kAccepted);
}

TEST_F(Invitations, AClickSendsAlsoTheAnswerThatIsStored) {
  const Answer answer{.keys = {kSeries}, .partstat = "ACCEPTED"};
  for (int click = 0; click < 2; ++click) {
    EXPECT_EQ(bob_.Follow(PlanAnswer(bob_.stored(), answer, bob_.context())), "REPLY ann series#0=ACCEPTED");
    EXPECT_EQ(ann_.Hear(bob_), "answered accepted");
  }
}

}  // namespace
}  // namespace vobject::itip
