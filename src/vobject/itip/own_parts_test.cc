#include "vobject/itip/own_parts.h"

#include <gtest/gtest.h>

#include "vobject/itip/invitations_testing.h"

namespace vobject::itip {
namespace {

void ExcludeSecondDate(Component* part) {
  part->Add("EXDATE", "20270308T090000Z");
}

TEST_F(Invitations, WhatAGuestMayChangeIsWhatSurvivesAnUpdate) {
  const struct {
    const char* name;
    bool is_own;
  } rows[] = {{"CLASS", true},         {"TRANSP", true},     {"CATEGORIES", true}, {"COLOR", true},
              {"X-MOZ-LASTACK", true}, {"X-UNKNOWN", true},  {"SUMMARY", false},   {"LOCATION", false},
              {"X-ALT-DESC", false},   {"RELATED-TO", false}};
  for (const auto& row : rows) {
    EXPECT_EQ(bob_.Edit(kSeries, [&row](Component* part) { part->Set(row.name, "MINE"); }), "");
    EXPECT_EQ(bob_.stored().series()->Has(row.name, "MINE"), row.is_own) << row.name;
  }
  ann_.Edit(kSeries, [](Component* part) {
    MoveToAfternoon(part);
    part->Set("CLASS", "PUBLIC");
    part->Set("CATEGORIES", "Hers");
  });
  EXPECT_EQ(bob_.Hear(ann_), "updated");
  for (const auto& row : rows) EXPECT_EQ(bob_.stored().series()->Has(row.name, "MINE"), row.is_own) << row.name;
}

TEST_F(Invitations, MailRaisesPrivacyAndNeverLowersIt) {
  for (const char* const level : {"PRIVATE", "PUBLIC"}) {
    ann_.Edit(kSeries, [level](Component* part) { part->Set("CLASS", level); });
    EXPECT_EQ(bob_.Hear(ann_), "updated");
    EXPECT_TRUE(HasPrivateClass(*bob_.stored().series())) << level;
  }
}

TEST_F(Invitations, AMeetingStaysPrivateWhenItsPrivateDateIsGone) {
  bob_.Edit(second_, [](Component* part) { part->Set("CLASS", "PRIVATE"); });
  ann_.Edit(kSeries, [](Component* part) { part->Set("RRULE", "FREQ=WEEKLY;INTERVAL=2"); });
  bob_.Hear(ann_);
  EXPECT_TRUE(HasPrivateClass(*bob_.stored().series()));
}

TEST(OwnParts, AreNotCopiedWithoutBounds) {
  const Meeting stored = MeetingOf(PartText(kSecond, "bob", "X-HUGE:" + std::string(kObjectBytesMax / 2, 'x')));
  Parts parts;
  for (int day = 0; day < 100; ++day) parts[InstantAt("20280101T090000Z") + std::chrono::days(day)].name = "VEVENT";
  KeepOwnParts(stored, &parts);
  EXPECT_NE(parts.begin()->second.Find("X-HUGE"), nullptr);
  EXPECT_EQ(parts.rbegin()->second.Find("X-HUGE"), nullptr);
}

TEST_F(Invitations, AGuestSetsNoAnswerOfAnother) {
  bob_.Edit(kSeries, [](Component* part) { part->FindAll("ATTENDEE").back()->SetParameter("PARTSTAT", kAccepted); });
  EXPECT_EQ(bob_.AnswerOf("cat"), kNeedsAction);
}

TEST_F(Invitations, AGreaterSequenceFromElsewhereKeepsTheAnswerIfTheTimeStays) {
  bob_.Answer(kAccepted);
  EXPECT_EQ(bob_.Receive(MessageText("REQUEST", PartText(kWeekly, "bob", "SEQUENCE:3")), "ann@a.test"), "updated");
  EXPECT_EQ(bob_.AnswerOf("bob"), kAccepted);
}

TEST_F(Invitations, ADateThatAGuestHasDeletedStaysAwayUntilItIsMoved) {
  AnswerAndTell(&bob_, kAccepted);
  EXPECT_EQ(bob_.Edit(kSeries, ExcludeSecondDate), "REPLY ann 0308#0=DECLINED");
  ann_.Hear(bob_);
  ann_.Edit(kSeries, [](Component* part) { part->Set("SUMMARY", "Other"); });
  EXPECT_EQ(bob_.Hear(ann_), "updated");
  EXPECT_EQ(bob_.March(), "0301T09 0315T09 0322T09");
  EXPECT_EQ(Agreed(bob_, second_), kDeclined);

  ann_.Edit(second_, MoveToAfternoon);
  bob_.Hear(ann_);
  EXPECT_EQ(bob_.March(), "0301T09 0308T14 0315T09 0322T09");
  EXPECT_EQ(Agreed(bob_, second_), kNeedsAction);
}

constexpr std::string_view kWeeklyLater = "DTSTART:20270301T110000Z|DTEND:20270301T120000Z|RRULE:FREQ=WEEKLY";
constexpr std::string_view kSecondOfLaterMoved =
    "RECURRENCE-ID:20270308T110000Z|DTSTART:20270308T140000Z|DTEND:20270308T150000Z";

TEST_F(Invitations, ADeletedDateThatWasMovedAloneStaysAwayWhenItsSeriesMoves) {
  ann_.Edit(second_, MoveToAfternoon);
  bob_.Hear(ann_);
  bob_.Edit(second_, [](Component* part) { part->Set("STATUS", "CANCELLED"); });
  ann_.Hear(bob_);
  ann_.Put(PartText(kWeeklyLater, "ann bob cat") + PartText(kSecondOfLaterMoved, "ann bob cat"));
  bob_.Hear(ann_);
  EXPECT_EQ(bob_.March(), "0301T11 0315T11 0322T11");
  EXPECT_EQ(Agreed(bob_, InstantAt("20270308T110000Z")), kDeclined);
}

TEST_F(Invitations, TheColourOfOneDateMovesWithItsSeries) {
  bob_.Edit(second_, [](Component* part) { part->Set("COLOR", "red"); });
  ann_.Put(PartText(kWeeklyLater, "ann bob cat"));
  bob_.Hear(ann_);
  EXPECT_EQ(bob_.March(), "0301T11 0308T11 0315T11 0322T11");
  EXPECT_EQ(bob_.stored().At(InstantAt("20270308T110000Z"))->Value("COLOR"), "red");
  EXPECT_EQ(bob_.stored().series()->Value("COLOR"), "");
}

TEST_F(Invitations, ADateKeepsItsAnswersBesideACancelledOneAtTheSameTime) {
  constexpr std::string_view kFirst = "|DTSTART:20270308T140000Z|DTEND:20270308T150000Z|STATUS:CANCELLED";
  ann_.Put(PartText(kWeekly, "ann bob") + PartText(fmt::format("RECURRENCE-ID:20270301T090000Z{}", kFirst), "ann bob") +
           PartText(kSecondMoved, "ann bob"));
  bob_.Hear(ann_);
  AnswerAndTell(&bob_, kAccepted, second_);
  ann_.Put(PartText(kWeeklyLater, "ann bob") + PartText(kSecondOfLaterMoved, "ann bob"));
  bob_.Hear(ann_);
  EXPECT_EQ(Agreed(bob_, InstantAt("20270308T110000Z")), kAccepted);
}

TEST_F(Invitations, ADeletedDateStaysDeclinedWhenAClientPutsTheMeetingBackWithoutTheMark) {
  AnswerAndTell(&bob_, kAccepted);
  bob_.Edit(kSeries, ExcludeSecondDate);
  ann_.Hear(bob_);
  Parts parts = bob_.stored().parts();
  parts.at(kSeries).Find("EXDATE")->parameters.clear();
  for (const Meeting& next : {Meeting(), Meeting(Join(NewCalendar(), parts))}) {
    bob_.Put(next);
    ann_.Hear(bob_);
  }
  EXPECT_EQ(Agreed(bob_), kAccepted);
  EXPECT_EQ(Agreed(bob_, second_), kDeclined);
  EXPECT_EQ(bob_.March(), "0301T09 0315T09 0322T09");
  ann_.Edit(second_, MoveToAfternoon);
  bob_.Hear(ann_);
  EXPECT_EQ(bob_.March(), "0301T09 0308T14 0315T09 0322T09");
}

TEST_F(Invitations, ADeletedDateOutlastsASeriesFromElsewhere) {
  bob_.Edit(kSeries, ExcludeSecondDate);
  EXPECT_EQ(bob_.Receive(MessageText("REQUEST", PartText(kWeekly, "bob", "SEQUENCE:1")), "ann@a.test"), "updated");
  EXPECT_EQ(bob_.March(), "0301T09 0315T09 0322T09");
}

TEST_F(Invitations, AGuestWhoCancelsADateDeclinesIt) {
  EXPECT_EQ(bob_.Edit(second_, [](Component* part) { part->Set("STATUS", "CANCELLED"); }), "REPLY ann 0308#0=DECLINED");
  EXPECT_EQ(bob_.March(), "0301T09 0315T09 0322T09");
}

TEST_F(Invitations, AGuestsUndoTakesTheDeclineBack) {
  ann_.Edit(second_, MoveToAfternoon);
  bob_.Hear(ann_);
  Parts series{{kSeries, *bob_.stored().series()}};
  ExcludeSecondDate(&series.at(kSeries));
  for (const Meeting& deleted : {Meeting(Join(NewCalendar(), series)), Meeting()}) {
    const Meeting whole = bob_.stored();
    bob_.Put(deleted);
    ann_.Hear(bob_);
    EXPECT_EQ(ann_.AnswerOf("bob", second_), kDeclined);
    bob_.Put(whole);
    ann_.Hear(bob_);
    EXPECT_EQ(bob_.March(), "0301T09 0308T14 0315T09 0322T09");
    EXPECT_EQ(Agreed(bob_, second_), kNeedsAction);
  }
}

}  // namespace
}  // namespace vobject::itip
