#include "vobject/itip/booking.h"

#include <gtest/gtest.h>

#include "vobject/itip/itip_testing.h"

namespace vobject::itip {
namespace {

Room RoomWith(const Component& booking) {
  const ChangeContext context = Person("hall").context();
  return {.bookings = {Schedule::Of(booking).value()}, .zone = {}, .now = context.now, .is_own = context.is_own};
}

// Returns the first letter of the answer to each part.
std::string AnswersOfRoom(const std::string& booked, const std::string& wanted) {
  const Component booking = Book(MeetingOf(booked), RoomWith(NewCalendar()));
  const Meeting answered(Book(MeetingOf(wanted), RoomWith(booking)));
  std::string answers;
  for (const auto& [key, part] : answered.parts()) answers += AnswerOf(*part.Find("ATTENDEE")).front();
  return answers;
}

TEST(Book, AcceptsOnlyWhatIsFree) {
  const auto at = [](std::string_view start, std::string_view more = "SUMMARY:Plan") {
    return PartText(fmt::format("DTSTART:{}00Z|DURATION:PT1H", start), "hall", more);
  };
  const std::string weekly = PartText(kWeekly, "hall");
  constexpr std::string_view kAlmostEndless = "RRULE:FREQ=DAILY;UNTIL=90000101T000000Z";
  const std::string hourly = at("20270301T0000", "RRULE:FREQ=HOURLY");
  const struct {
    std::string label, booked, wanted, answers;
  } rows[] = {
      {"overlapping", weekly, at("20270308T0930"), "D"},
      {"adjoining", weekly, at("20270308T1000"), "A"},
      {"a series meets one booking", at("20280306T0900"), weekly, "D"},
      {"ten years ahead", at("20370302T0900"), weekly, "D"},
      {"an endless series ten years on", weekly, at("20370302T0900"), "D"},
      {"two series that meet in their third year", weekly, at("20270305T0900", "RRULE:FREQ=YEARLY"), "D"},
      {"two series that meet in their eleventh year", weekly, at("20270302T0900", "RRULE:FREQ=YEARLY"), "D"},
      {"an end beyond the horizon", at("20550301T0900"), at("20270301T0900", "RRULE:FREQ=WEEKLY;COUNT=2000"), "D"},
      {"two series that are too long to compare", at("20270301T0900", kAlmostEndless),
       at("20270301T1400", kAlmostEndless), "D"},
      {"two series that never meet", weekly, at("20270302T0900", "RRULE:FREQ=WEEKLY"), "A"},
      {"only the moved instance", at("20270308T1400"), weekly + PartText(kSecondMoved, "hall"), "AD"},
      {"the clash is moved away", at("20270308T0900"), weekly + PartText(kSecondMoved, "hall"), "AA"},
      {"only in the past", at("20270125T0900"), at("20270104T0900", "RRULE:FREQ=WEEKLY"), "A"},
      {"a cancelled booking", at("20270308T0900", "STATUS:CANCELLED"), weekly, "A"},
      {"a booking that leaves its attendees free", at("20270308T0900", "TRANSP:TRANSPARENT"), weekly, "D"},
      {"too many instances", at("20270101T0900"), hourly, "D"},
      {"a rule that is not expanded", at("20270101T0900"), at("20270301T0000", "RRULE:FREQ=MINUTELY"), "D"},
      {"a declined booking", hourly, weekly, "A"},
  };
  for (const auto& row : rows) EXPECT_EQ(AnswersOfRoom(row.booked, row.wanted), row.answers) << row.label;
}

TEST(Book, HoldsTheRoomOnlyAsFarAsItHasChecked) {
  const Room room = RoomWith(ParseValidCalendar(WrapInEvent("DTSTART:20550301T090000Z|DURATION:PT1H")));
  const Meeting booked(Book(MeetingOf(PartText(kWeekly, "hall")), room));
  EXPECT_EQ(AnswerOf(*booked.series()->Find("ATTENDEE")), kAccepted);
  EXPECT_EQ(booked.series()->Value("RRULE"), "FREQ=WEEKLY;UNTIL=20470101T000000Z");
  const Meeting direct(BookAsAnswered(MeetingOf(WrapInEvent("DTSTART;VALUE=DATE:20270301|RRULE:FREQ=YEARLY")), room)
                           .value_or(Component()));
  EXPECT_EQ(direct.parts().at(kSeries).Value("RRULE"), "FREQ=YEARLY;UNTIL=20470101");
}

TEST(Book, BlocksAWholeDayInTheZoneOfTheRoom) {
  Room room = RoomWith(ParseValidCalendar(WrapInEvent("DTSTART;VALUE=DATE:20270309")));
  room.zone = Zone::Named("America/Los_Angeles").value_or(Zone());
  const auto answer_at = [&room](std::string_view start) {
    const Meeting booked(Book(MeetingOf(PartText(fmt::format("DTSTART{}|DURATION:PT1H", start), "hall")), room));
    return AnswerOf(*booked.series()->Find("ATTENDEE"));
  };
  EXPECT_EQ(answer_at(";TZID=America/Los_Angeles:20270309T170000"), kDeclined);
  EXPECT_EQ(answer_at(";TZID=America/Los_Angeles:20270308T170000"), kAccepted);
  EXPECT_EQ(answer_at(":20270309T230000"), kDeclined);
}

TEST(Book, CanBeCancelledUntilTheDayHasEndedInTheWest) {
  const Meeting day = MeetingOf(PartText("DTSTART;VALUE=DATE:20270309", "hall"));
  EXPECT_FALSE(day.IsOver(InstantAt("20270310T070000Z")));
  EXPECT_TRUE(day.IsOver(InstantAt("20270310T130000Z")));
}

TEST(Book, AnswersAgainAfterARefusal) {
  const auto reply = [](std::string_view hall, const Component& booking) {
    const Meeting asked = MeetingOf(PartText(kWeekly, hall));
    const Meeting booked(Book(asked, RoomWith(booking)));
    return Describe(PlanChange(asked, booked, Person("hall").context()).value().messages);
  };
  EXPECT_EQ(reply("hall;PARTSTAT=DECLINED", ParseValidCalendar(WrapInEvent(kWeekly))), "REPLY ann series#0=DECLINED");
  EXPECT_EQ(reply("hall;PARTSTAT=DECLINED", NewCalendar()), "REPLY ann series#0=ACCEPTED");
  EXPECT_EQ(reply("hall;PARTSTAT=ACCEPTED", NewCalendar()), "");
}

TEST(FloorOfRoom, LetsADeletedBookingReturnOnlyByALaterMessageThatAsks) {
  const Version floor{3, InstantAt("20270201T120000Z")};
  const AddressTest is_own = Person("hall").context().is_own;
  EXPECT_TRUE(FloorOfRoom(floor, MeetingOf(PartText(kWeekly, "hall;PARTSTAT=DECLINED")), is_own) == floor);
  EXPECT_TRUE(FloorOfRoom(floor, MeetingOf(PartText(kWeekly, "hall")), is_own) == (Version{0, floor.stamp}));
}

TEST(BookAsAnswered, RefusesAClashUnlessTheRoomHasDeclined) {
  const Room room = RoomWith(ParseValidCalendar(WrapInEvent(kWeekly)));
  EXPECT_FALSE(BookAsAnswered(MeetingOf(WrapInEvent(kWeekly)), room));
  EXPECT_FALSE(BookAsAnswered(MeetingOf(PartText(kWeekly, "hall;PARTSTAT=ACCEPTED", "TRANSP:TRANSPARENT")), room));
  EXPECT_TRUE(BookAsAnswered(MeetingOf(PartText(kWeekly, "hall;PARTSTAT=DECLINED")), room));
}

}  // namespace
}  // namespace vobject::itip
