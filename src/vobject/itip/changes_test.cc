#include "vobject/itip/changes.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "vobject/itip/itip_testing.h"

namespace vobject::itip {
namespace {

using testing::HasSubstr;
using testing::Not;

struct ChangeRow {
  std::string label;
  std::string before;
  std::string after;
  std::string messages;
};

std::string Weekly(std::string_view guests, std::string_view more = "SUMMARY:Plan") {
  return PartText(kWeekly, guests, more);
}

void CheckChanges(const std::string& name, const std::vector<ChangeRow>& rows) {
  for (const ChangeRow& row : rows) {
    Person person(name);
    person.Put(row.before);
    EXPECT_EQ(person.Put(row.after), row.messages) << row.label;
  }
}

TEST(OrganizerChange, OfTheSeriesSendsWhatEachAttendeeNeeds) {
  const std::string both = Weekly("ann bob cat");
  const std::string later = "DTSTART:20270301T110000Z|DURATION:PT1H|RRULE:FREQ=WEEKLY";
  CheckChanges(
      "ann",
      {
          {"created", "", both, "REQUEST bob,cat series#0"},
          {"unchanged", both, both, ""},
          {"only an alarm and a SEQUENCE", both,
           Weekly("ann bob cat", "SUMMARY:Plan|SEQUENCE:4|BEGIN:VALARM|TRIGGER:-PT5M|END:VALARM"), ""},
          {"written differently", both,
           PartText("DTSTART;TZID=Africa/Lagos:20270301T100000|DURATION:PT1H|RRULE:INTERVAL=1;FREQ=WEEKLY", "cat bob",
                    "SUMMARY:Plan|CLASS:PUBLIC"),
           ""},
          {"in a zone that moves the later dates", both,
           PartText("DTSTART;TZID=Europe/Berlin:20270301T100000|DURATION:PT1H|RRULE:FREQ=WEEKLY", "bob cat"),
           "REQUEST bob,cat series#1"},
          {"renamed", both, Weekly("bob cat", "SUMMARY:Other"), "REQUEST bob,cat series#0"},
          {"moved", both, PartText(later, "bob cat"), "REQUEST bob,cat series#1"},
          {"ended", both, PartText(std::string(kWeekly) + ";COUNT=3", "bob cat"), "REQUEST bob,cat series#1"},
          {"guest added", both, Weekly("bob cat dan"), "REQUEST dan series#0"},
          {"guest removed", both, Weekly("bob"), "CANCEL cat series#0"},
          {"deleted", both, "", "CANCEL bob,cat series#1"},
          {"marked as cancelled", both, Weekly("bob cat", "SUMMARY:Plan|STATUS:CANCELLED"), "CANCEL bob,cat series#1"},
          {"revived", Weekly("bob", "STATUS:CANCELLED"), Weekly("bob", "STATUS:CONFIRMED"), "REQUEST bob series#1"},
          {"organizer removed", both, WrapInEvent(kWeekly), "CANCEL bob,cat series#1"},
          {"the client sends", "",
           Weekly("bob;SCHEDULE-AGENT=CLIENT cat;SCHEDULE-AGENT=NONE dan;SCHEDULE-AGENT=server"),
           "REQUEST dan series#0"},
          {"forced", both, Weekly("bob;SCHEDULE-FORCE-SEND=REQUEST cat"), "REQUEST bob series#0"},
          {"nobody has the address", "", Weekly("typo bob"), "REQUEST bob series#0"},
          {"two organizers", "", both + WrapInEvent(std::string(kSecond) + "|ORGANIZER:mailto:eve@"), "invalid"},
      });
}

TEST(OrganizerChange, OfOneInstanceSendsOnlyThatInstance) {
  const std::string both = Weekly("bob cat");
  const std::string without = Weekly("bob cat", "SUMMARY:Plan|EXDATE:20270308T090000Z");
  const std::string moved = both + PartText(kSecondMoved, "bob cat");
  CheckChanges("ann", {
                          {"moved", both, moved, "REQUEST bob,cat 0308#1"},
                          {"deleted", both, without, "CANCEL bob,cat 0308#1"},
                          {"marked as cancelled", both, both + PartText(kSecond, "bob cat", "STATUS:CANCELLED"),
                           "CANCEL bob,cat 0308#1"},
                          {"guest added", both, both + PartText(kSecond, "bob cat dan"), "REQUEST dan 0308#0"},
                          {"guest removed", both, both + PartText(kSecond, "bob"), "CANCEL cat 0308#0"},
                          {"guest added again", both + PartText(kSecond, "bob"), both + PartText(kSecond, "bob cat"),
                           "REQUEST cat series#0 0308#0"},
                          {"created without a guest", "", both + PartText(kSecond, "bob"),
                           "REQUEST cat series#0-0308; REQUEST bob series#0 0308#0"},
                          {"deletion undone", without, both, "REQUEST bob,cat series#1"},
                          {"move undone", both + PartText(kSecondMoved, "bob cat", "SEQUENCE:3"), both,
                           "REQUEST bob,cat series#4"},
                          {"only the instance kept", moved, Weekly("bob") + PartText(kSecondMoved, "bob cat"),
                           "CANCEL cat series#0; REQUEST cat 0308#0"},
                      });
}

TEST(AttendeeChange, SendsOnlyNewAnswersAndCannotMoveTheMeeting) {
  const std::string asked = Weekly("bob cat");
  const std::string accepted = Weekly("bob;PARTSTAT=ACCEPTED cat");
  CheckChanges(
      "bob",
      {
          {"stored unanswered", "", asked, ""},
          {"stored with an answer", "", accepted, "REPLY ann series#0=ACCEPTED"},
          {"accepted", asked, accepted, "REPLY ann series#0=ACCEPTED"},
          {"with a raised SEQUENCE", asked, Weekly("bob;PARTSTAT=tentative cat", "SEQUENCE:7"),
           "REPLY ann series#0=TENTATIVE"},
          {"another's answer", asked, Weekly("bob cat;PARTSTAT=DECLINED"), ""},
          {"one instance declined", accepted, accepted + PartText(kSecond, "bob;PARTSTAT=DECLINED cat"),
           "REPLY ann 0308#0=DECLINED"},
          {"one instance deleted", accepted, Weekly("bob;PARTSTAT=ACCEPTED cat", "EXDATE:20270308T090000Z"),
           "REPLY ann 0308#0=DECLINED"},
          {"deleted", accepted, "", "REPLY ann series#0=DECLINED"},
          {"deleted after declining", Weekly("bob;PARTSTAT=DECLINED"), "", ""},
          {"deleted after its cancellation", Weekly("bob", "STATUS:CANCELLED"), "", ""},
          {"the client sends", asked,
           WrapInEvent(std::string(kWeekly) +
                       "|ORGANIZER;SCHEDULE-AGENT=CLIENT:mailto:ann@|ATTENDEE;PARTSTAT=ACCEPTED:mailto:bob@"),
           ""},
          {"forced", accepted,
           WrapInEvent(std::string(kWeekly) +
                       "|ORGANIZER;SCHEDULE-FORCE-SEND=REPLY:mailto:ann@|ATTENDEE;PARTSTAT=ACCEPTED:mailto:bob@"),
           "REPLY ann series#0=ACCEPTED"},
          {"moved", asked, PartText("DTSTART:20270302T090000Z|DURATION:PT1H|RRULE:FREQ=WEEKLY", "bob cat"), "denied"},
          {"one instance moved", asked, asked + PartText(kSecondMoved, "bob cat"), "denied"},
          {"taken over", asked,
           WrapInEvent(std::string(kWeekly) + "|ORGANIZER:mailto:bob@|ATTENDEE:mailto:bob@|ATTENDEE:mailto:cat@"),
           "denied"},
          {"left out", asked, Weekly("cat"), "denied"},
      });
}

TEST(Rewriting, IsNoChangeForTheOrganizerOrAGuest) {
  const std::string start = "DTSTART;TZID=Europe/Berlin:20270301T100000|DURATION:PT1H|";
  const std::string rule = "RRULE:FREQ=WEEKLY;COUNT=9|";
  const std::string excluded = "EXDATE;TZID=Europe/Berlin:20270308T100000";
  const std::string texts = "SUMMARY:Plan|DESCRIPTION:One\\ntwo";
  const auto series = [&texts](const std::string& times, std::string_view more = "") {
    return PartText(times, "bob cat", texts + std::string(more));
  };
  const std::string usual = start + rule + excluded;
  const std::pair<std::string, std::string> rows[] = {
      {"Thunderbird's notes", series(usual, "|X-MOZ-GENERATION:3|DTSTAMP:20270401T000000Z|SEQUENCE:5")},
      {"defaults", series(usual, "|CLASS:public|STATUS:CONFIRMED|TRANSP:OPAQUE|LOCATION:")},
      {"order and line ends",
       PartText(excluded + "|" + rule + start + "URL:", "cat bob", "DESCRIPTION:One \\Ntwo\\n|SUMMARY:Plan")},
      {"Outlook's zone and rule",
       series("DTSTART;TZID=W. Europe Standard Time:20270301T100000|DTEND:20270301T100000Z|"
              "RRULE:FREQ=WEEKLY;BYDAY=MO;WKST=SU;UNTIL=20270426T215959Z|EXDATE:20270308T090000Z")},
      {"a date for an EXDATE", series(start + rule + "EXDATE;VALUE=DATE:20270308")},
      {"DTSTART as an RDATE", series(usual + "|RDATE:20270301T090000Z")},
      {"a cancelled override for an EXDATE",
       series(start + rule + "URL:") + PartText(kSecond, "bob cat", "STATUS:CANCELLED")},
  };
  for (const auto& [label, text] : rows) {
    for (const char* const name : {"ann", "bob"}) {
      Person person(name);
      person.Put(series(usual));
      EXPECT_EQ(person.Put(text), "") << name << ": " << label;
      EXPECT_EQ(person.March(), "0301T09 0315T09 0322T09") << name << ": " << label;
      EXPECT_EQ(VersionOf(*person.stored().series()).sequence, 0) << name << ": " << label;
    }
  }
}

TEST(AttendeeChange, DeletesSilentlyWithScheduleReplyF) {
  ChangeContext context = Person("bob").context();
  context.sends_reply = false;
  const base::Result<Plan> plan = PlanChange(MeetingOf(Weekly("bob")), Meeting(), context);
  EXPECT_EQ(Describe(plan->messages), "");
  EXPECT_TRUE(plan->floor.has_value());
}

TEST(OrganizerChange, RecordsTheStatusOfEachAttendee) {
  Person ann("ann");
  ann.Put(Weekly("ann bob;SCHEDULE-FORCE-SEND=REQUEST typo"));
  const Attendees attendees = AttendeesOf(*ann.stored().series());
  EXPECT_EQ(attendees.at("ann@a.test")->ParameterValue("SCHEDULE-STATUS"), "");
  EXPECT_EQ(attendees.at("bob@a.test")->ParameterValue("SCHEDULE-STATUS"), "1.1");
  EXPECT_EQ(attendees.at("bob@a.test")->FindParameter("SCHEDULE-FORCE-SEND"), nullptr);
  EXPECT_EQ(attendees.at("typo@a.test")->ParameterValue("SCHEDULE-STATUS"), "3.7");
}

TEST(OrganizerChange, LeavesTheBytesAloneIfTheServerSendsNothing) {
  const ChangeContext context = Person("ann").context();
  for (const std::string& text : {WrapInEvent(kWeekly), Weekly("ann"), Weekly("bob;SCHEDULE-AGENT=CLIENT")})
    EXPECT_FALSE(PlanChange(Meeting(), MeetingOf(text), context)->calendar.has_value()) << text;
}

TEST(OrganizerChange, SendsNothingPrivateAndAllZones) {
  Person ann("ann");
  const std::string times = "DTSTART;TZID=Europe/Berlin:20270301T100000";
  ann.Put(PartText(times, "bob"));
  ann.Edit(kSeries, [](Component* part) {
    part->Set("SUMMARY", "Other");
    part->components.push_back({.name = "VALARM"});
  });
  const std::string text = Write(ann.sent().at(0).calendar);
  for (const char* const hidden : {"VALARM", "SCHEDULE-", "X-POSTHORN"}) EXPECT_THAT(text, Not(HasSubstr(hidden)));
  EXPECT_THAT(text, HasSubstr("BEGIN:VTIMEZONE\r\nTZID:Europe/Berlin"));
}

TEST(OrganizerChange, IsRefusedBeyondTheLimits) {
  std::string many = Weekly("bob");
  std::string dates = "EXDATE:20270308T090000Z";
  for (int week = 1; week <= 101; ++week) {
    const std::string time = FormatUtc(InstantAt("20270308T090000Z") + std::chrono::weeks(week));
    many += PartText(fmt::format("RECURRENCE-ID:{0}|DTSTART:{0}", time), fmt::format("guest{}", week));
    dates += "," + time;
  }
  const std::string large = "DESCRIPTION:" + std::string(100'000, 'x');
  CheckChanges("ann", {{"messages", "", many, "limit"},
                       {"copies of the series", Weekly("bob", large), Weekly("bob", large + "|" + dates), "limit"}});
}

}  // namespace
}  // namespace vobject::itip
