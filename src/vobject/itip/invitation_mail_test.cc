#include "vobject/itip/invitation_mail.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "mail/header/header.h"
#include "mail/mime/calendar_part.h"
#include "mail/mime/mime.h"
#include "mail/text/text.h"
#include "vobject/itip/itip_testing.h"

namespace vobject::itip {
namespace {

TEST(ComposeInvitation, HasAReadableTextAndThenTheCalendarWithItsMethod) {
  Person ann("ann");
  ann.Put(PartText("DTSTART;TZID=Europe/Berlin:20270301T100000|DURATION:PT90M|RRULE:FREQ=DAILY", "bob",
                   "SUMMARY:Büro\\nBcc: eve|LOCATION:Hall\\, left|DESCRIPTION:Bring tea."));
  const InvitationMail invitation = ComposeInvitation(ann.sent().at(0), "cat@a.test");
  const std::string message = mail::ComposeMessage(invitation.header, invitation.body);
  EXPECT_EQ(mail::DecodeHeaderText(*mail::FindHeader(message, "Subject")), "Invitation: Büro Bcc: eve");
  const mail::MimePart root = mail::ScanMime(message);
  ASSERT_EQ(root.subtype, "alternative");
  ASSERT_EQ(root.children.size(), 2);
  EXPECT_EQ(mail::DecodePartText(message, root.children[0]),
            "ann@a.test invites you:\r\n\r\nWhat:      Büro\r\nBcc: eve\r\n"
            "When:      2027-03-01 10:00 to 11:30 (Europe/Berlin), repeating\r\nWhere:     Hall, left\r\n"
            "Organizer: ann@a.test\r\nSent by:   cat@a.test\r\n\r\nBring tea.\r\n");
  EXPECT_THAT(root.children[1].parameters, testing::Contains(testing::Pair("method", "REQUEST")));
  EXPECT_EQ(mail::FindCalendarPart(message), Write(ann.sent().at(0).calendar));
}

TEST(ComposeInvitation, SaysInTheSubjectWhatHasHappened) {
  const auto subject = [](const Person& sender) { return ComposeInvitation(sender.sent().at(0), "").header.subject; };
  Person ann("ann");
  Person bob("bob");
  ann.Put(PartText(kWeekly, "bob"));
  ann.Put(PartText(kWeekly, "bob", "SUMMARY:Other"));
  EXPECT_EQ(subject(ann), "Updated invitation: Other");
  bob.Hear(ann);
  bob.Answer(kTentative);
  EXPECT_EQ(subject(bob), "Tentative: Other");
  ann.Put("");
  EXPECT_EQ(subject(ann), "Cancelled: Other");
}

TEST(ComposeInvitation, NamesARoomThatHasDeclined) {
  const Meeting meeting = MeetingOf(PartText(kWeekly, "bob hall;CUTYPE=ROOM;CN=Hall;PARTSTAT=DECLINED"));
  const Outgoing update{.from = "ann@a.test", .calendar = MakeMessage("REQUEST", meeting, meeting.parts(), Time())};
  const InvitationMail invitation = ComposeInvitation(update, "");
  const std::string message = mail::ComposeMessage(invitation.header, invitation.body);
  EXPECT_THAT(message, testing::HasSubstr("Hall has declined, and is not booked"));
}

}  // namespace
}  // namespace vobject::itip
