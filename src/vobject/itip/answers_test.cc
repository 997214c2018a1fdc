#include "vobject/itip/answers.h"

#include <gtest/gtest.h>

#include "vobject/itip/invitations_testing.h"

namespace vobject::itip {
namespace {

constexpr std::string_view kBothAccept = "ann bob;PARTSTAT=ACCEPTED cat;PARTSTAT=ACCEPTED";
constexpr std::string_view kWeeklyAfternoon = "DTSTART:20270301T140000Z|DURATION:PT1H|RRULE:FREQ=WEEKLY";

// Both guests have accepted the series, and Bob has declined its second date.
class AnsweredInvitations : public Invitations {
 protected:
  AnsweredInvitations() {
    AnswerAndTell(&bob_, kAccepted);
    AnswerAndTell(&cat_, kAccepted);
    AnswerAndTell(&bob_, kDeclined, second_);
  }

  std::string PutAndTell(std::string_view components) {
    std::string messages = ann_.Put(components);
    TellGuests();
    return messages;
  }
  std::string AgreedByBoth(InstanceKey key) const { return Agreed(bob_, key) + " " + Agreed(cat_, key); }
};

TEST_F(AnsweredInvitations, StayWhateverTheOrganizersClientWrites) {
  EXPECT_EQ(PutAndTell(PartText(kWeekly, "ann bob cat;PARTSTAT=DECLINED")), "");
  EXPECT_EQ(AgreedByBoth(kSeries), "ACCEPTED ACCEPTED");
  EXPECT_EQ(AgreedByBoth(second_), "DECLINED ACCEPTED");
}

TEST_F(AnsweredInvitations, StayIfTheSeriesOnlyEndsOnAnotherDayOrLosesDates) {
  for (const std::string_view rule : {"FREQ=WEEKLY;COUNT=5", "FREQ=WEEKLY;COUNT=9", "FREQ=WEEKLY;BYMONTH=3;COUNT=3"}) {
    EXPECT_NE(PutAndTell(PartText(fmt::format("DTSTART:20270301T090000Z|DURATION:PT1H|RRULE:{}", rule), "bob cat")),
              "");
    EXPECT_EQ(AgreedByBoth(kSeries), "ACCEPTED ACCEPTED") << rule;
    EXPECT_EQ(AgreedByBoth(second_), "DECLINED ACCEPTED") << rule;
  }
}

TEST_F(AnsweredInvitations, AreResetOnADateThatMovesWithItsSeries) {
  const std::string_view along = "RECURRENCE-ID:20270308T140000Z|DTSTART:20270308T140000Z|DURATION:PT1H";
  PutAndTell(PartText(kWeeklyAfternoon, kBothAccept) + PartText(along, kBothAccept, "LOCATION:Hall"));
  for (const InstanceKey key : {kSeries, InstanceKey(InstantAt("20270308T140000Z"))})
    EXPECT_EQ(AgreedByBoth(key), "NEEDS-ACTION NEEDS-ACTION");
}

TEST_F(AnsweredInvitations, StayOnADateThatItsSeriesLeavesBehind) {
  const std::string_view left = "RECURRENCE-ID:20270308T140000Z|DTSTART:20270308T090000Z|DURATION:PT1H";
  PutAndTell(PartText(kWeeklyAfternoon, "bob cat") + PartText(left, "bob cat"));
  EXPECT_EQ(AgreedByBoth(kSeries), "NEEDS-ACTION NEEDS-ACTION");
  EXPECT_EQ(AgreedByBoth(InstantAt("20270308T140000Z")), "DECLINED ACCEPTED");
}

TEST_F(AnsweredInvitations, StayOnAMovedDateThatGetsTheKeyOfAnother) {
  PutAndTell(PartText(kWeekly, "bob cat") + PartText(kSecondMoved, "bob cat"));
  AnswerAndTell(&bob_, kTentative, second_);
  PutAndTell(PartText("DTSTART:20270308T090000Z|DURATION:PT1H|RRULE:FREQ=WEEKLY", "bob cat") +
             PartText("RECURRENCE-ID:20270315T090000Z|DTSTART:20270308T140000Z|DURATION:PT1H", "bob cat"));
  EXPECT_EQ(AgreedByBoth(InstantAt("20270315T090000Z")), "TENTATIVE NEEDS-ACTION");
}

TEST_F(AnsweredInvitations, ReturnWithADateThatWasDeletedOrMoved) {
  const std::string series = PartText(kWeekly, kBothAccept);
  const std::string deleted = PartText(kWeekly, kBothAccept, "SUMMARY:Plan|EXDATE:20270308T090000Z");
  for (const std::string& away : {deleted, series + PartText(kSecondMoved, kBothAccept)}) {
    for (const std::string& undone : {series, series + PartText(kSecond, kBothAccept)}) {
      PutAndTell(away);
      PutAndTell(undone);
      EXPECT_EQ(bob_.March(), "0301T09 0308T09 0315T09 0322T09");
      EXPECT_EQ(AgreedByBoth(second_), "DECLINED ACCEPTED") << away << "\n" << undone;
    }
  }
}

TEST_F(AnsweredInvitations, AreAskedForAgainWhenACancelledMeetingReturns) {
  for (const std::string& away : {PartText(kWeekly, kBothAccept, "STATUS:CANCELLED"), std::string()}) {
    AnswerAndTell(&cat_, kAccepted);
    PutAndTell(away);
    PutAndTell(PartText(kWeekly, kBothAccept));
    EXPECT_EQ(AgreedByBoth(kSeries), "NEEDS-ACTION NEEDS-ACTION") << away;
  }
}

TEST_F(Invitations, AnAnswerThatCrossesAnUpdateCountsIfTheTimeStays) {
  bob_.Answer(kAccepted);
  EXPECT_EQ(ann_.Put(PartText(std::string(kWeekly) + ";COUNT=3", "ann bob cat")), "REQUEST bob,cat series#1");
  bob_.Hear(ann_);
  ann_.Hear(bob_);
  EXPECT_EQ(Agreed(bob_), kAccepted);
}

TEST_F(Invitations, AGuestWhoHasMissedAMoveAndItsUndoIsAskedAgain) {
  AnswerAndTell(&bob_, kAccepted);
  ann_.Put(PartText(kWeeklyAfternoon, "bob cat"));
  ann_.Put(PartText(kWeekly, "bob cat"));
  bob_.Hear(ann_);
  EXPECT_EQ(Agreed(bob_), kNeedsAction);
}

TEST_F(Invitations, AskingAgainResetsTheAnswerOnlyInTheMessage) {
  AnswerAndTell(&bob_, kDeclined);
  EXPECT_EQ(ann_.Put(PartText(kWeekly, "ann bob;SCHEDULE-FORCE-SEND=REQUEST cat")), "REQUEST bob series#0");
  EXPECT_EQ(FindAnswer(Meeting(ann_.sent().at(0).calendar), kSeries, bob_.context().is_own), kNeedsAction);
  bob_.Hear(ann_);
  EXPECT_EQ(Agreed(bob_), kDeclined);
}

// Cat stands for the room.
TEST_F(Invitations, GuestsLearnThatARoomIsLostOrWonBack) {
  const auto notice_of = [this](std::string_view answer) {
    const Meeting before = ann_.stored();
    AnswerAndTell(&cat_, answer);
    return ann_.Follow(PlanRoomNotice(before, ann_.stored(), cat_.context().is_own, ann_.context()).value());
  };
  AnswerAndTell(&bob_, kAccepted);
  EXPECT_EQ(notice_of(kAccepted), "");
  for (const std::string_view answer : {kDeclined, kAccepted}) {
    EXPECT_EQ(notice_of(answer), "REQUEST bob series#0");
    EXPECT_EQ(bob_.Hear(ann_), "updated");
    EXPECT_EQ(bob_.AnswerOf("cat"), answer);
    EXPECT_EQ(Agreed(bob_), kAccepted);
  }
}

}  // namespace
}  // namespace vobject::itip
