#include "vobject/object.h"

#include <gtest/gtest.h>

#include "vobject/schedule_testing.h"

namespace vobject {
namespace {

TEST(Object, SummarizesASeriesByItsMaster) {
  const Summary summary =
      ReadCalendarObject(WrapInCalendar(WrapInEvent("RECURRENCE-ID:20260106|DTSTART:20260107|SUMMARY:x|CLASS:X-ODD") +
                                        '|' +
                                        WrapInEvent("DTSTART:20260105|RRULE:FREQ=DAILY|SUMMARY:a\\, b|CLASS:public")))
          .value()
          .summary;
  EXPECT_EQ(summary.kind, Kind::kEvent);
  EXPECT_EQ(summary.uid, "u");
  EXPECT_EQ(summary.subject, "a, b");
  EXPECT_TRUE(summary.is_private);
  EXPECT_EQ(summary.schedule.span().end, kDistantFuture);
}

TEST(Object, SummarizesTasksAndCards) {
  const Summary task = ReadCalendarObject(WrapInCalendar("BEGIN:VTODO|UID:t|CLASS:PUBLIC|END:VTODO")).value().summary;
  EXPECT_EQ(task.kind, Kind::kTask);
  EXPECT_FALSE(task.is_private);
  for (const std::string version : {"3.0", "4.0"}) {
    const Summary card =
        ReadCard(LinesOf("BEGIN:VCARD|VERSION:" + version + "|UID:c|FN:Zoë|END:VCARD")).value().summary;
    EXPECT_EQ(card.kind, Kind::kCard);
    EXPECT_EQ(card.subject, "Zoë");
  }
}

TEST(Object, NamesTheFlawOfACalendarObject) {
  const std::string event = WrapInEvent("DTSTART:20260105");
  std::string crowd = "DTSTART:20260105";
  for (std::size_t i = 0; i < kAttendeesMax; ++i) crowd += "|ATTENDEE:mailto:a@b";
  EXPECT_TRUE(ReadCalendarObject(WrapInCalendar(WrapInEvent(crowd))).has_value());
  const std::pair<std::string, Flaw> rows[] = {
      {"BEGIN:VEVENT", Flaw::kMalformed},
      {"BEGIN:VEVENT|DTSTART:20260105|END:VEVENT", Flaw::kMalformed},
      {"BEGIN:VTODO|UID:" + std::string(kUidBytesMax + 1, 'u') + "|END:VTODO", Flaw::kMalformed},
      {WrapInEvent("SUMMARY:no start"), Flaw::kMalformed},
      {WrapInEvent("DTSTART:20260105|DTEND:soon"), Flaw::kMalformed},
      {WrapInEvent("DTSTART:20260105|EXDATE:20260230"), Flaw::kMalformed},
      {WrapInEvent("DTSTART:20260105|SUMMARY:\xe9"), Flaw::kMalformed},
      {WrapInEvent("DTSTART:20260105|SUMMARY:\x01"), Flaw::kMalformed},
      {WrapInEvent("DTSTART:20260105|SUMMARY:a|b"), Flaw::kMalformed},
      {"BEGIN:VJOURNAL|UID:u|END:VJOURNAL", Flaw::kUnsupportedComponent},
      {"PRODID:empty", Flaw::kNotOneObject},
      {"METHOD:REQUEST|" + event, Flaw::kNotOneObject},
      {event + '|' + event, Flaw::kNotOneObject},
      {event + "|BEGIN:VTODO|UID:u|RECURRENCE-ID:20260106|END:VTODO", Flaw::kNotOneObject},
      {event + "|BEGIN:VEVENT|UID:v|RECURRENCE-ID:20260106|DTSTART:20260106|END:VEVENT", Flaw::kNotOneObject},
      {WrapInEvent(crowd + "|ATTENDEE:mailto:a@b"), Flaw::kTooManyAttendees},
      {WrapInEvent("SUMMARY:" + std::string(kObjectBytesMax, 'a')), Flaw::kTooLarge},
  };
  for (const auto& [components, flaw] : rows) {
    const auto object = ReadCalendarObject(WrapInCalendar(components));
    ASSERT_FALSE(object.has_value()) << components.substr(0, 200);
    EXPECT_EQ(object.error().flaw, flaw) << components.substr(0, 200);
  }
}

TEST(Object, RefusesOtherFormatsAndACardWithoutUid) {
  EXPECT_EQ(ReadCalendarObject(LinesOf("BEGIN:VCALENDAR|VERSION:1.0|END:VCALENDAR")).error().flaw,
            Flaw::kUnsupportedFormat);
  EXPECT_EQ(ReadCard(LinesOf("BEGIN:VCARD|VERSION:2.1|UID:c|END:VCARD")).error().flaw, Flaw::kUnsupportedFormat);
  EXPECT_EQ(ReadCard(WrapInCalendar("UID:c")).error().flaw, Flaw::kUnsupportedFormat);
  EXPECT_EQ(ReadCard(LinesOf("BEGIN:VCARD|VERSION:4.0|FN:a|END:VCARD")).error().flaw, Flaw::kMalformed);
}

TEST(Object, AMaskKeepsOnlyTimes) {
  const Component calendar = ParseValidCalendar(
      "X-WR-CALNAME:secret|BEGIN:X-NOTE|A:secret|END:X-NOTE|" +
      WrapInEvent("DTSTART;X-WHY=secret;TZID=Europe/Berlin:20260105T090000|RRULE:FREQ=DAILY|SUMMARY:secret|X-A:secret|"
                  "ATTENDEE;PARTSTAT=DECLINED:mailto:secret@b|BEGIN:VALARM|DESCRIPTION:secret|END:VALARM"));
  EXPECT_EQ(Write(Mask(calendar)),
            WrapInCalendar("PRODID:-//Posthorn//Posthorn//EN|BEGIN:VEVENT|DTSTART;TZID=Europe/Berlin:20260105T090000|"
                           "RRULE:FREQ=DAILY|UID:u|CLASS:PRIVATE|SUMMARY:Private|END:VEVENT"));
}

TEST(Object, TheOutlineKeepsAZoneThatOnlyTheObjectDefines) {
  const std::string outline = WriteOutline(ParseValidCalendar(
      "BEGIN:VTIMEZONE|TZID:Own|BEGIN:STANDARD|DTSTART:19700101T000000|TZOFFSETFROM:+0300|TZOFFSETTO:+0300|END:STANDARD|"
      "END:VTIMEZONE|" +
      WrapInEvent("DTSTART;TZID=Own:20260105T090000")));
  EXPECT_EQ(DescribeInstances(ReadOutline(outline).value(), {}), "20260105T0600+0");
}

}  // namespace
}  // namespace vobject
