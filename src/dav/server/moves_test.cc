// What a PUT of a known UID means: moves of meetings in either order, and answers before a sync.
#include <chrono>
#include <set>
#include <string>
#include <string_view>

#include <gmock/gmock.h>

#include "accounts/outbox.h"
#include "dav/server/server_testing.h"
#include "scheduling/move.h"
#include "vobject/itip/meeting.h"

namespace dav {
namespace {

// Bob is the user, and may write Ann's calendar.
class DavMoves : public ServerFixture {
 protected:
  using Subjects = std::multiset<std::string>;

  // The series has no end, because nobody is invited to a meeting that is over.
  static std::string Weekly(std::string_view organizer, std::string_view guest,
                            std::string_view answer = "NEEDS-ACTION") {
    return collections::TestEvent(
        "m", "Talk",
        fmt::format("RRULE:FREQ=WEEKLY\r\nORGANIZER:mailto:{}\r\nATTENDEE;PARTSTAT={}:mailto:{}\r\n", organizer, answer,
                    guest));
  }
  static std::string With(std::string text, std::string_view part, std::string_view replacement) {
    return text.replace(text.find(part), part.size(), replacement);
  }

  // Returns Bob's copy, as a client has it after a sync.
  std::string Invite(std::string_view guest = "pat@far.test") {
    EXPECT_EQ(Send("PUT", own_, Weekly("bob@example.test", guest)).status, 201u);
    return Send("GET", own_).body;
  }
  vobject::itip::Meeting MeetingAt(const std::string& path) {
    return vobject::itip::Meeting(vobject::Parse(Send("GET", path).body).value_or(vobject::Component()));
  }
  std::string OrganizerAt(const std::string& path) { return vobject::itip::AddressOf(MeetingAt(path).organizer()); }
  Subjects SentBy(store::AccountId account) {
    const accounts::Outbox outbox(&client_, &node_.clock(), account);
    Subjects subjects;
    for (const accounts::OutboxEntry& entry : node_.Do(outbox.List()))
      subjects.insert(entry.mail.subject.substr(0, entry.mail.subject.find(':')));
    return subjects;
  }

  const std::string own_ = calendar_ + "m.ics";
  const std::string shared_ = ShareWithBob(collections::Level::kWrite) + "m.ics";
};

TEST_F(DavMoves, ToAnOwnCalendarTellNobodyAndKeepTheAnswers) {
  const std::string work = "/dav/calendars/me/work/";
  Send("MKCALENDAR", work);
  const std::string unanswered = Invite();
  Put(DefaultOf(bob_), "m.ics", Weekly("bob@example.test", "pat@far.test", "ACCEPTED"));
  EXPECT_EQ(BriefOf(Send("COPY", own_, "", {{"Destination", work + "m.ics"}})), "409 C:no-uid-conflict");
  EXPECT_EQ(Send("PUT", work + "m.ics", unanswered, {{"If-None-Match", "*"}}).status, 201u);
  EXPECT_EQ(Send("DELETE", own_).status, 404u);
  EXPECT_THAT(Send("GET", work + "m.ics").body, testing::HasSubstr("PARTSTAT=ACCEPTED"));
  EXPECT_EQ(SentBy(bob_), (Subjects{"Invitation"}));
}

TEST_F(DavMoves, NeedTheRightToTheFormerVersion) {
  const collections::Collection closed =
      node_.Do(collections_.Create(ann_, {collections::Kind::kCalendar, "closed"}, {}));
  const std::string meeting = Weekly("ann@example.test", "pat@far.test");
  Put(closed, "m.ics", meeting);
  EXPECT_EQ(BriefOf(Send("PUT", shared_, meeting)), "403 D:need-privileges");
  Put(DefaultOf(ann_), "secret", collections::TestEvent("secret", "Dentist", "CLASS:PRIVATE\r\n"));
  EXPECT_EQ(BriefOf(Send("PUT", shared_, collections::TestEvent("secret"))), "403 D:need-privileges");
}

TEST_F(DavMoves, ToAnotherAccountAndBackChangeTheOrganizer) {
  EXPECT_EQ(Send("PUT", shared_, Invite()).status, 201u);
  EXPECT_EQ(OrganizerAt(shared_), "bob@example.test");
  EXPECT_EQ(Send("DELETE", own_).status, 204u);
  EXPECT_EQ(OrganizerAt(shared_), "ann@example.test");
  EXPECT_EQ(SentBy(bob_), (Subjects{"Invitation", "Updated invitation"}));

  EXPECT_EQ(Send("MOVE", shared_, "", {{"Destination", own_}}).status, 201u);
  EXPECT_EQ(OrganizerAt(own_), "bob@example.test");
  EXPECT_EQ(Send("GET", shared_).status, 404u);
  EXPECT_EQ(SentBy(ann_), (Subjects{"Updated invitation"}));
}

TEST_F(DavMoves, ThatDeleteFirstAreAnnouncedByTheFormerOrganizer) {
  const std::string meeting = Invite();
  EXPECT_EQ(Send("DELETE", own_).status, 204u);
  EXPECT_EQ(Send("PUT", shared_, meeting).status, 201u);
  const vobject::itip::Meeting moved = MeetingAt(shared_);
  ASSERT_EQ(vobject::itip::AddressOf(moved.organizer()), "ann@example.test");
  EXPECT_GT(vobject::itip::VersionOf(*moved.series()).sequence, 1);  // The cancellation had 1.
  EXPECT_EQ(SentBy(bob_), (Subjects{"Invitation", "Cancelled", "Updated invitation"}));
  EXPECT_EQ(SentBy(ann_), Subjects());
}

TEST_F(DavMoves, AreNotMadeOfAnOldCopy) {
  Send("PUT", shared_, Invite());
  node_.clock().JumpWall(2 * scheduling::Move::kStepsApartMax);
  Send("DELETE", own_);
  EXPECT_EQ(SentBy(bob_), (Subjects{"Invitation", "Cancelled"}));
}

TEST_F(DavMoves, AreNotMadeOfACopyThatSomebodyElseHasStored) {
  const std::string meeting = Invite();
  user_ = {"ann@example.test", ann_};
  EXPECT_EQ(Send("PUT", own_, meeting).status, 201u);
  user_ = {"bob@example.test", bob_};
  Send("DELETE", own_);
  EXPECT_EQ(SentBy(bob_), (Subjects{"Invitation", "Cancelled"}));
}

TEST_F(DavMoves, AreNotMadeOfAnEventThatTheUserMayNotChange) {
  Send("PUT", shared_, Invite());
  const std::string secret = collections::TestEvent("m", "Dentist", "CLASS:PRIVATE\r\n");
  Put(DefaultOf(ann_), "m.ics", secret);
  Send("DELETE", own_);
  EXPECT_EQ(Get(DefaultOf(ann_), "m.ics"), secret);
  EXPECT_EQ(SentBy(bob_), (Subjects{"Invitation", "Cancelled"}));
}

TEST_F(DavMoves, ToAGuestAreRefused) {
  EXPECT_EQ(BriefOf(Send("PUT", shared_, Invite("ann@example.test"))), "409 C:unique-scheduling-object-resource");
}

TEST_F(DavMoves, OfAnInvitationDoNotDeclineIt) {
  const std::string invitation = Weekly("pat@far.test", "bob@example.test");
  Put(DefaultOf(bob_), "m.ics", invitation);
  EXPECT_EQ(Send("PUT", shared_, invitation).status, 201u);
  EXPECT_EQ(Send("DELETE", own_).status, 204u);
  EXPECT_EQ(SentBy(bob_), Subjects());
}

TEST_F(DavMoves, AnAnswerBeforeASyncChangesOnlyItsInstance) {
  Put(DefaultOf(bob_), "mailed.ics", Weekly("pat@far.test", "bob@example.test"));
  const std::string instance = With(Weekly("pat@far.test", "bob@example.test", "ACCEPTED"), "RRULE:FREQ=WEEKLY",
                                    "RECURRENCE-ID:20270104T090000Z");
  EXPECT_EQ(Send("PUT", own_, instance, {{"If-None-Match", "*"}}).status, 201u);
  EXPECT_EQ(Open(DefaultOf(bob_))->size(), 1u);
  EXPECT_EQ(MeetingAt(own_).parts().size(), 2u);
  EXPECT_EQ(SentBy(bob_), (Subjects{"Accepted"}));
}

TEST_F(DavMoves, AnAnswerBeforeASyncLeavesTheMeetingPrivate) {
  Put(DefaultOf(bob_), "mailed.ics",
      With(Weekly("pat@far.test", "bob@example.test"), "RRULE", "CLASS:PRIVATE\r\nRRULE"));
  EXPECT_EQ(Send("PUT", own_, Weekly("pat@far.test", "bob@example.test", "ACCEPTED")).status, 201u);
  EXPECT_THAT(Get(DefaultOf(bob_), "m.ics"), testing::HasSubstr("CLASS:PRIVATE"));
}

TEST_F(DavMoves, AnAnswerBeforeASyncKeepsNewerTextsAlarmsAndDeletedDates) {
  const std::string invitation = With(Weekly("pat@far.test", "bob@example.test"), "RRULE", "LOCATION:Hall\r\nRRULE");
  Put(DefaultOf(bob_), "mailed.ics", invitation);
  const std::string own =
      "EXDATE:20270111T090000Z\r\nBEGIN:VALARM\r\nACTION:AUDIO\r\nTRIGGER:-PT5M\r\nEND:VALARM\r\nEND:VEVENT";
  EXPECT_EQ(Send("PUT", calendar_ + "mailed.ics", With(invitation, "END:VEVENT", own)).status, 204u);
  EXPECT_EQ(Send("PUT", own_, Weekly("pat@far.test", "bob@example.test", "ACCEPTED")).status, 201u);
  for (const char* const kept : {"PARTSTAT=ACCEPTED", "LOCATION:Hall", "TRIGGER:-PT5M", "EXDATE"})
    EXPECT_THAT(Get(DefaultOf(bob_), "m.ics"), testing::HasSubstr(kept));
}

TEST_F(DavMoves, AnAnswerBeforeASyncUndoesNoCancellation) {
  const std::string answer = Weekly("pat@far.test", "bob@example.test", "ACCEPTED");
  Put(DefaultOf(bob_), "mailed.ics",
      With(Weekly("pat@far.test", "bob@example.test"), "RRULE", "SEQUENCE:1\r\nSTATUS:CANCELLED\r\nRRULE"));
  EXPECT_EQ(Send("PUT", own_, answer).status, 409u);
  EXPECT_THAT(Get(DefaultOf(bob_), "mailed.ics"), testing::HasSubstr("STATUS:CANCELLED"));
}

TEST_F(DavMoves, OnlyThunderbirdsAnswerIsSentDespiteItsScheduleAgent) {
  const std::string answer =
      With(Weekly("pat@far.test", "bob@example.test", "ACCEPTED"), "ORGANIZER", "ORGANIZER;SCHEDULE-AGENT=CLIENT");
  Send("PUT", calendar_ + "other.ics", With(answer, "UID:m", "UID:other"));
  EXPECT_EQ(SentBy(bob_), Subjects());
  Send("PUT", own_, With(answer, "-//Test//EN", "-//Mozilla.org/NONSGML Mozilla Calendar V1.1//EN"));
  EXPECT_EQ(SentBy(bob_), (Subjects{"Accepted"}));
}

TEST_F(DavMoves, AGuestsChangeOfTheTimeLacksAPrivilege) {
  const std::string invitation = Weekly("pat@far.test", "bob@example.test");
  Put(DefaultOf(bob_), "m.ics", invitation);
  const Response refusal = Send("PUT", own_, With(invitation, "T090000Z", "T083000Z"));
  EXPECT_EQ(BriefOf(refusal), "403 C:allowed-attendee-scheduling-object-change");
  EXPECT_THAT(refusal.body, testing::HasSubstr("need-privileges"));
}

}  // namespace
}  // namespace dav
