#include "vobject/itip/incoming.h"

#include <random>

#include <gtest/gtest.h>

#include "base/seed_testing.h"
#include "vobject/itip/invitations_testing.h"

namespace vobject::itip {
namespace {

constexpr std::string_view kAllOfMarch = "0301T09 0308T09 0315T09 0322T09";
constexpr std::string_view kNothingNew = "the calendar has this version or a newer one";
constexpr std::string_view kNotOrganizer = "the sender is not the organizer";

// ---- The mistakes of other servers ----

TEST_F(Invitations, UploadingMeetingsThatAreOverInvitesNobody) {
  const std::string_view past = "DTSTART:20260301T090000Z|RRULE:FREQ=WEEKLY;COUNT=9";
  EXPECT_EQ(Person("ann").Put(PartText(past, "bob")), "");
  EXPECT_EQ(Person("bob").Put(PartText(past, "bob;PARTSTAT=ACCEPTED")), "");
}

TEST_F(Invitations, EditingAReceivedEventSendsNoMailAsItsOrganizer) {
  EXPECT_EQ(bob_.Edit(kSeries,
                      [](Component* part) {
                        part->Set("SUMMARY", "My own note");
                        part->Add("ATTENDEE", "mailto:dan@a.test");
                      }),
            "");
}

TEST_F(Invitations, AnAliasIsRecognisedAsAnAttendee) {
  ann_.Put(PartText(kWeekly, "dan.alias"));
  EXPECT_EQ(dan_.Hear(ann_), "added");
  dan_.Answer(kAccepted);
  EXPECT_EQ(dan_.sent().at(0).from, "dan.alias@a.test");
  EXPECT_EQ(ann_.Hear(dan_), "answered accepted");
}

TEST_F(Invitations, AListIsRecognisedAsAnAttendee) {
  ann_.Put(PartText(kWeekly, "staff bob"));
  const Meeting unanswered = ann_.stored();
  EXPECT_EQ(dan_.Hear(ann_), "added");
  dan_.Answer(kAccepted);
  EXPECT_EQ(ann_.Hear(dan_), "answered accepted");
  EXPECT_EQ(ann_.Put(unanswered, /*keeps_answers=*/true), "");
  EXPECT_EQ(ann_.AnswerOf("dan"), kAccepted);
  EXPECT_EQ(ann_.AnswerOf("staff"), kNeedsAction);

  EXPECT_EQ(ann_.Put(PartText(kWeekly, "bob")), "CANCEL staff series#0");
  EXPECT_EQ(dan_.Hear(ann_), "cancelled");
  EXPECT_EQ(bob_.Hear(ann_), "the recipient is still invited by name");
}

TEST_F(Invitations, AnUpdateOfOneInstanceKeepsTheSeries) {
  bob_.Answer(kAccepted);
  ann_.Edit(second_, MoveToAfternoon);
  EXPECT_EQ(bob_.Hear(ann_), "updated");
  EXPECT_EQ(bob_.March(), "0301T09 0308T14 0315T09 0322T09");
  EXPECT_EQ(bob_.AnswerOf("bob"), kAccepted);
  EXPECT_EQ(bob_.AnswerOf("bob", second_), kNeedsAction);
}

TEST_F(Invitations, TheGuestOfOneInstanceGetsNoUpdatesOfTheOthers) {
  ann_.Edit(second_, [](Component* part) { part->Add("ATTENDEE", "mailto:dan@a.test"); });
  dan_.Hear(ann_);
  EXPECT_EQ(ann_.Edit(kSeries, [](Component* part) { part->Set("LOCATION", "Hall"); }),
            "REQUEST bob,cat series#0 0308#0");
  EXPECT_EQ(ann_.Edit(InstantAt("20270315T090000Z"), MoveToAfternoon), "REQUEST bob,cat 0315#1");
  EXPECT_EQ(dan_.March(), "0308T09");
}

TEST_F(Invitations, AnAnswerCausesNoNewInvitations) {
  bob_.Answer(kDeclined, second_);
  EXPECT_EQ(ann_.Hear(bob_), "answered declined");
  EXPECT_EQ(ann_.Put(Meeting(ann_.stored())), "");
  EXPECT_EQ(ann_.Edit(kSeries,
                      [](Component* part) { part->FindAll("ATTENDEE").back()->SetParameter("PARTSTAT", kAccepted); }),
            "");
}

TEST_F(Invitations, AnEndlessSeriesIsStillScheduledAfterDecades) {
  EXPECT_EQ(Person("ann").Put(PartText("DTSTART:19900305T090000Z|RRULE:FREQ=WEEKLY", "bob")), "REQUEST bob series#0");
  const InstanceKey far = InstantAt("20270301T090000Z") + std::chrono::weeks(3000);
  bob_.Answer(kDeclined, far);
  ann_.Hear(bob_);
  EXPECT_EQ(ann_.AnswerOf("bob", far), kDeclined);
}

TEST_F(Invitations, MailtoInCapitalsAndAnEmailParameterAreAddresses) {
  const std::string users = "|ORGANIZER;EMAIL=ann@:urn:uuid:1|ATTENDEE:MAILTO:Dan@";
  Person ann("ann");
  EXPECT_EQ(ann.Put(WrapInEvent(std::string(kWeekly) + users)), "REQUEST dan series#0");
  EXPECT_EQ(dan_.Receive(MessageText("request", WrapInEvent(std::string(kWeekly) + users)), "ann@a.test"), "added");
}

// ---- Who may change what ----

TEST_F(Invitations, OnlyTheStoredOrganizerChangesAMeeting) {
  const std::string forged = PartText(kSecondMoved, "bob", "SEQUENCE:9");
  const std::string as_own =
      WrapInEvent(std::string(kWeekly) + "|SEQUENCE:9|ORGANIZER:mailto:cat@|ATTENDEE:mailto:bob@");
  for (const std::string& text :
       {MessageText("REQUEST", forged), MessageText("CANCEL", forged), MessageText("REQUEST", as_own)}) {
    for (const Consent consent : {Consent::kNone, Consent::kClick, Consent::kApply})
      EXPECT_EQ(bob_.Receive(text, "cat@a.test", consent), "the sender is not the organizer");
  }
  EXPECT_EQ(ann_.Receive(MessageText("REQUEST", as_own), "cat@a.test"), "the recipient is the organizer");
  EXPECT_EQ(bob_.Receive(MessageText("REQUEST", as_own + "|" + forged), "cat@a.test"),
            "its instances have different organizers");
  EXPECT_EQ(bob_.Receive(MessageText("REFRESH", forged), "ann@a.test"), "its method is not supported");
  dan_.Put(WrapInEvent(kWeekly));
  EXPECT_EQ(dan_.Receive(invitation_), "an event without an organizer has its UID");
}

TEST_F(Invitations, OnlyTheAttendeeAnswersAndOnlyForThemself) {
  const std::string reply = MessageText(
      "REPLY",
      PartText(kWeekly, "cat;PARTSTAT=DECLINED bob;PARTSTAT=ACCEPTED eve;PARTSTAT=ACCEPTED", "SUMMARY:Changed"));
  EXPECT_EQ(ann_.Receive(reply, "dan@a.test"), "the sender is not the attendee who answers");
  EXPECT_EQ(ann_.Receive(reply, "eve@a.test"), "the sender is not an attendee");
  EXPECT_EQ(cat_.Receive(reply, "bob@a.test"), "the recipient organizes no such meeting");
  EXPECT_EQ(ann_.Receive(reply, "bob@a.test"), "answered accepted");
  EXPECT_EQ(ann_.AnswerOf("cat"), kNeedsAction);
  EXPECT_EQ(ann_.stored().series()->Value("SUMMARY"), "Plan");
  EXPECT_EQ(ann_.Receive(reply, "eve@a.test", Consent::kClick), "answered accepted");
}

TEST_F(Invitations, AnOrganizerSetsNeitherTheAnswerNorAnAlarmOfTheRecipient) {
  const std::string more = "BEGIN:VALARM|ACTION:AUDIO|TRIGGER:-PT5M|END:VALARM";
  dan_.Receive(MessageText("REQUEST", PartText(kWeekly, "dan;PARTSTAT=ACCEPTED", more)), "ann@a.test");
  EXPECT_EQ(dan_.AnswerOf("dan"), kNeedsAction);
  EXPECT_TRUE(dan_.stored().series()->components.empty());
}

TEST_F(Invitations, AHugeOrganizerIsNotCopiedIntoEveryInstance) {
  const std::string huge = "|ORGANIZER;CN=" + std::string(600'000, 'x') + ":mailto:ann@|ATTENDEE:mailto:dan@";
  const std::string both = WrapInEvent(std::string(kWeekly) + huge) + "|" + PartText(kSecond, "dan");
  EXPECT_EQ(dan_.Receive(MessageText("REQUEST", both), "ann@a.test"), "added");
  EXPECT_LT(Write(*dan_.stored().At(second_)).size(), 1000);
}

TEST_F(Invitations, AForwardedInvitationIsAddedOnlyOnRequest) {
  EXPECT_EQ(dan_.Receive(invitation_), "the recipient is not an attendee");
  EXPECT_EQ(dan_.Receive(Write(invitation_.calendar), "ann@a.test", Consent::kClick), "added");
  EXPECT_EQ(dan_.Answer(kAccepted), "REPLY ann series#0=ACCEPTED");
}

TEST_F(Invitations, AcceptingTheSeriesLeavesADeclinedInstanceDeclined) {
  bob_.Answer(kDeclined, second_);
  bob_.Follow(PlanAnswer(bob_.stored(), {.keys = {kSeries, second_}, .partstat = "ACCEPTED"}, bob_.context()));
  EXPECT_EQ(bob_.AnswerOf("bob"), kAccepted);
  EXPECT_EQ(bob_.AnswerOf("bob", second_), kDeclined);
}

// ---- A click that names the sender ----

// Returns a message about the weekly meeting, which invites Dan.
std::string FromOrganizer(std::string_view method, std::string_view organizer, int sequence) {
  return MessageText(method, WrapInEvent(fmt::format("{0}|SEQUENCE:{1}|DTSTAMP:2027030{1}T000000Z|LOCATION:{1}|"
                                                     "ORGANIZER:mailto:{2}@|ATTENDEE:mailto:dan@",
                                                     kWeekly, sequence, organizer)));
}

TEST_F(Invitations, AServiceThatHasBroughtAMeetingChangesItAfterAClick) {
  EXPECT_EQ(dan_.Receive(FromOrganizer("REQUEST", "ann", 1), "cloud@a.test", Consent::kClick), "added");
  EXPECT_EQ(dan_.Receive(FromOrganizer("REQUEST", "ann", 1), "cloud@a.test", Consent::kClick), kNothingNew);
  for (const Consent consent : {Consent::kNone, Consent::kClick})
    EXPECT_EQ(dan_.Receive(FromOrganizer("REQUEST", "ann", 2), "cloud@a.test", consent), kNotOrganizer);
  EXPECT_EQ(dan_.applied().doubt, Doubt::kOtherSender);
  EXPECT_EQ(dan_.Receive(FromOrganizer("CANCEL", "ann", 2), "eve@a.test", Consent::kApply), kNotOrganizer);
  EXPECT_EQ(dan_.Receive(FromOrganizer("REQUEST", "ann", 2), "cloud@a.test", Consent::kApply), "updated");
  EXPECT_EQ(dan_.Receive(FromOrganizer("REQUEST", "ann", 3), "cloud@a.test"), kNotOrganizer);
  EXPECT_EQ(dan_.Receive(FromOrganizer("REQUEST", "ann", 3), "cloud@a.test", Consent::kNamed), "updated");
  EXPECT_EQ(dan_.Receive(FromOrganizer("CANCEL", "ann", 4), "cloud@a.test"), "cancelled");
}

TEST_F(Invitations, ANamedSenderIsRememberedOnlyForThatOrganizer) {
  dan_.Receive(FromOrganizer("REQUEST", "ann", 1), "cloud@a.test", Consent::kNamed);
  dan_.Answer(kAccepted);
  EXPECT_EQ(dan_.Receive(FromOrganizer("REQUEST", "ann", 2), "ann@a.test"), "updated");
  EXPECT_EQ(dan_.Receive(FromOrganizer("REQUEST", "ann", 3), "cloud@a.test"), "updated");
  EXPECT_EQ(dan_.Receive(FromOrganizer("REQUEST", "eve", 4), "cloud@a.test", Consent::kApply), kNotOrganizer);
  EXPECT_EQ(dan_.applied().doubt, Doubt::kNewOrganizer);
}

TEST_F(Invitations, ANewOrganizerTakesOverOnlyByName) {
  dan_.Receive(FromOrganizer("REQUEST", "ann", 1), "ann@a.test");
  EXPECT_EQ(dan_.Receive(FromOrganizer("REQUEST", "cat", 2), "cat@a.test", Consent::kApply), kNotOrganizer);
  EXPECT_EQ(dan_.Receive(FromOrganizer("REQUEST", "cat", 2), "cat@a.test", Consent::kNamed), "updated");
  EXPECT_EQ(dan_.Receive(FromOrganizer("CANCEL", "ann", 3), "ann@a.test"), kNotOrganizer);
  EXPECT_EQ(dan_.Receive(FromOrganizer("CANCEL", "cat", 3), "cat@a.test"), "cancelled");
}

TEST_F(Invitations, NobodyIsAskedAboutAStrangersMessageThatChangesNothing) {
  dan_.Receive(FromOrganizer("REQUEST", "ann", 2), "ann@a.test");
  EXPECT_EQ(dan_.Receive(FromOrganizer("REQUEST", "ann", 1), "eve@a.test", Consent::kClick), kNotOrganizer);
  EXPECT_EQ(dan_.applied().doubt, Doubt::kNone);
}

TEST_F(Invitations, AnImportedEventGetsItsOrganizerByAClick) {
  for (const std::string_view method : {"REQUEST", "CANCEL"}) {
    Person dan("dan");
    dan.Put(WrapInEvent(std::string(kWeekly) + "|SEQUENCE:1|DTSTAMP:20270302T000000Z|CLASS:PRIVATE"));
    dan.Receive(FromOrganizer(method, "ann", 1), "eve@a.test", Consent::kApply);
    dan.Receive(FromOrganizer(method, "ann", 1), "ann@a.test", Consent::kClick);
    EXPECT_EQ(dan.applied().doubt, Doubt::kNoOrganizer);
    EXPECT_EQ(dan.stored().organizer(), nullptr);
    dan.Receive(FromOrganizer(method, "ann", 1), "ann@a.test", Consent::kApply);
    EXPECT_EQ(dan.applied().state, Applied::State::kChanged) << method;
    EXPECT_EQ(dan.Receive(FromOrganizer("REQUEST", "ann", 3), "ann@a.test"), "updated");
    EXPECT_EQ(dan.stored().series()->Value("CLASS"), "PRIVATE");
  }
}

// ---- Updates ----

TEST_F(Invitations, AnUpdateKeepsAnswersAndAlarmsUnlessItMovesTheMeeting) {
  bob_.Answer(kAccepted);
  ann_.Hear(bob_);
  bob_.Answer(kDeclined, second_);
  bob_.Edit(kSeries, [](Component* part) { part->components.push_back({.name = "VALARM"}); });
  ann_.Edit(kSeries, [](Component* part) { part->Set("SUMMARY", "Other"); });
  EXPECT_EQ(bob_.Hear(ann_), "updated");
  EXPECT_EQ(bob_.stored().At(second_)->Value("SUMMARY"), "Other");
  EXPECT_EQ(bob_.AnswerOf("bob") + bob_.AnswerOf("bob", second_), "ACCEPTEDDECLINED");

  ann_.Edit(kSeries, MoveToAfternoon);
  bob_.Hear(ann_);
  EXPECT_EQ(bob_.March(), "0301T14 0308T14 0315T14 0322T14");
  EXPECT_EQ(bob_.AnswerOf("bob"), kNeedsAction);
  EXPECT_EQ(ann_.AnswerOf("bob"), kNeedsAction);
  EXPECT_EQ(bob_.stored().series()->components.size(), 1);
}

TEST_F(Invitations, AWriteUnderTheScheduleTagKeepsTheAnswersThatHaveComeSince) {
  bob_.Answer(kAccepted);
  ann_.Hear(bob_);
  cat_.Answer(kDeclined, second_);
  ann_.Hear(cat_);
  ann_.Put(MeetingOf(PartText(kWeekly, "ann bob cat", "SUMMARY:Other")), /*keeps_answers=*/true);
  EXPECT_EQ(ann_.AnswerOf("bob"), kAccepted);
  EXPECT_EQ(ann_.AnswerOf("cat", second_), kDeclined);
  EXPECT_EQ(ann_.stored().At(second_)->Value("SUMMARY"), "Other");
}

TEST_F(Invitations, AnAnswerToTheSeriesHoldsForInstancesThatOnlyOthersHaveAnswered) {
  cat_.Answer(kDeclined, second_);
  ann_.Hear(cat_);
  for (Person* const guest : {&bob_, &cat_}) {
    guest->Answer(kAccepted);
    ann_.Hear(*guest);
  }
  EXPECT_EQ(ann_.AnswerOf("bob", second_), kAccepted);
  EXPECT_EQ(ann_.AnswerOf("cat", second_), kDeclined);
}

TEST_F(Invitations, AHandOverKeepsTheAnswersAndSendsRepliesToTheSuccessor) {
  bob_.Answer(kAccepted);
  ann_.Hear(bob_);
  const base::Result<Plan> plan = PlanHandOver(ann_.stored(), "cat@a.test", ann_.context());
  EXPECT_EQ(Describe(plan->messages), "REQUEST bob series#1");
  EXPECT_EQ(bob_.Receive(plan->messages.at(0)), "updated");
  EXPECT_EQ(bob_.AnswerOf("bob") + bob_.AnswerOf("ann"), "ACCEPTEDnone");
  EXPECT_EQ(bob_.Answer(kDeclined), "REPLY cat series#1=DECLINED");
}

// Returns what a newer invitation from `author`, which names Cat as the organizer, does to Bob's copy.
Applied ApplyWithCatAsOrganizer(const Meeting& stored, IncomingContext author) {
  Parts parts = MeetingOf(PartText(kWeekly, "bob", "SEQUENCE:9")).parts();
  parts.at(kSeries).Set("ORGANIZER", "mailto:cat@a.test");
  const Meeting handed(Join(NewCalendar(), parts));
  author.is_own = author.reaches_owner = [](std::string_view one) { return one == "bob@a.test"; };
  author.is_authors = author.reaches_author = [](std::string_view one) { return one == "ann@a.test"; };
  const Component message = MakeMessage("REQUEST", handed, parts, InstantAt("20270202T000000Z"));
  return Apply(ReadIncoming(Write(message)).value(), stored, author);
}

TEST_F(Invitations, TheMailOfAHandOverCanBeAnsweredButGivesItsSenderNoFurtherSay) {
  const Outgoing mail = PlanHandOver(ann_.stored(), "cat@a.test", ann_.context())->messages.at(0);
  const Meeting before = bob_.stored();
  IncomingContext context{.owner = "bob@a.test",
                          .is_own = [](std::string_view one) { return one == "bob@a.test"; },
                          .reaches_owner = [](std::string_view one) { return one == "bob@a.test"; },
                          .is_authors = [](std::string_view one) { return one == "ann@a.test"; },
                          .reaches_author = [](std::string_view one) { return one == "ann@a.test"; },
                          .author = "ann@a.test",
                          .is_author_here = true,
                          .organizer_account = "7"};
  const Meeting handed(Apply(ReadIncoming(Write(mail.calendar)).value(), before, context).calendar.value());
  context.consent = Consent::kApply;
  EXPECT_EQ(Apply(ReadIncoming(Write(mail.calendar)).value(), handed, context).code, "known");
  EXPECT_EQ(ApplyWithCatAsOrganizer(handed, context).code, "not_organizer");
}

TEST_F(Invitations, TheOrganizersLaterUpdateCountsAfterAnotherSendersGreaterSequence) {
  const std::string others = MessageText("REQUEST", PartText(kWeekly, "bob", "SEQUENCE:5|DTSTAMP:20270201T120000Z"));
  EXPECT_EQ(bob_.Receive(others, "eve@a.test", Consent::kNamed), "updated");
  ann_.Put(PartText(kWeekly, "ann bob cat", "SUMMARY:Other"));
  EXPECT_EQ(bob_.Hear(ann_), "updated");
}

TEST_F(Invitations, AHandOverDoesNotEnterOrLeaveTheSite) {
  for (const bool is_ann_here : {false, true}) {
    for (const bool is_cat_here : {false, true}) {
      IncomingContext context{};
      context.author = "ann@a.test";
      context.is_author_here = is_ann_here;
      context.organizer_account = is_cat_here ? "7" : "";
      EXPECT_EQ(ApplyWithCatAsOrganizer(bob_.stored(), context).calendar.has_value(), is_ann_here == is_cat_here);
    }
  }
}

TEST_F(Invitations, AClickGivesAnOutsiderNoSayInTheMeetingOfAColleague) {
  IncomingContext context{};
  context.author = "ann@a.test";
  context.organizer_account = "7";
  context.consent = Consent::kClick;
  const Meeting added(ApplyWithCatAsOrganizer(Meeting(), context).calendar.value_or(Component()));
  ASSERT_NE(added.organizer(), nullptr);
  EXPECT_EQ(added.organizer()->FindParameter(kAuthorParameter), nullptr);
}

TEST_F(Invitations, AClickGivesNoSayToWhoHasForwardedAnOutsidersMeeting) {
  IncomingContext context{};
  context.author = "ann@a.test";
  context.consent = Consent::kClick;
  const Meeting added(ApplyWithCatAsOrganizer(Meeting(), context).calendar.value_or(Component()));
  ASSERT_NE(added.organizer(), nullptr);
  EXPECT_EQ(added.organizer()->FindParameter(kAuthorParameter), nullptr);
}

// ---- Twice, late, and after a deletion ----

TEST_F(Invitations, AMessageThatComesTwiceOrLateChangesNothing) {
  EXPECT_EQ(bob_.Receive(invitation_), kNothingNew);
  bob_.Answer(kAccepted);
  const Outgoing first = bob_.sent().at(0);
  bob_.Answer(kDeclined);
  EXPECT_EQ(ann_.Hear(bob_), "answered declined");
  EXPECT_EQ(ann_.Hear(bob_), kNothingNew);
  EXPECT_EQ(ann_.Receive(first), kNothingNew);
  cat_.Answer(kAccepted);
  ann_.Edit(kSeries, MoveToAfternoon);
  EXPECT_EQ(ann_.Hear(cat_), "it answers an older version of the meeting");
}

TEST_F(Invitations, ADeletedMeetingReturnsOnlyIfItIsRescheduled) {
  bob_.Put("");
  EXPECT_EQ(bob_.Receive(invitation_), "the meeting has been deleted or cancelled");
  ann_.Edit(kSeries, [](Component* part) { part->Set("SUMMARY", "Other"); });
  EXPECT_EQ(bob_.Hear(ann_), "the meeting has been deleted or cancelled");
  ann_.Edit(kSeries, MoveToAfternoon);
  EXPECT_EQ(bob_.Hear(ann_), "added");
}

TEST_F(Invitations, ACancelThatOvertakesItsRequestWins) {
  ann_.Put("");
  Person bob("bob");
  bob.Hear(ann_);
  EXPECT_EQ(bob.Receive(invitation_), "the meeting has been deleted or cancelled");
}

TEST_F(Invitations, AMeetingThatIsUploadedAgainOutranksItsCancellation) {
  ann_.Put("");
  EXPECT_EQ(bob_.Hear(ann_), "cancelled");
  EXPECT_EQ(bob_.March(), "");
  EXPECT_EQ(ann_.Put(PartText(kWeekly, "bob")), "REQUEST bob series#2");
  bob_.Hear(ann_);
  EXPECT_EQ(bob_.March(), kAllOfMarch);
}

// ---- Outlook and Google ----

TEST_F(Invitations, ExchangeRepliesWithoutOrganizerAndInItsOwnZone) {
  const std::string reply =
      "RECURRENCE-ID;TZID=W. Europe Standard Time:20270308T100000|DTSTAMP:20270202T000000Z|ATTENDEE;PARTSTAT=TENTATIVE:MAILTO:bob@";
  EXPECT_EQ(ann_.Receive(MessageText("REPLY", WrapInEvent(reply)), "bob@a.test"), "answered tentative");
  EXPECT_EQ(ann_.AnswerOf("bob", second_), kTentative);
  EXPECT_EQ(ann_.March(), kAllOfMarch);
}

TEST_F(Invitations, ExchangeNamesAnAllDayInstanceByItsLocalMidnight) {
  dan_.Receive(MessageText("REQUEST", PartText("DTSTART;VALUE=DATE:20270301|RRULE:FREQ=WEEKLY", "dan")), "ann@a.test");
  const std::string_view day = "RECURRENCE-ID;TZID=W. Europe Standard Time:20270308T000000|DTSTART;VALUE=DATE:20270308";
  EXPECT_EQ(dan_.Receive(MessageText("CANCEL", PartText(day, "dan", "SEQUENCE:1")), "ann@a.test"), "cancelled");
  EXPECT_EQ(dan_.March(), "0301T00 0315T00 0322T00");
}

TEST_F(Invitations, ASeriesFromElsewhereLeavesItsOverridesAlone) {
  ann_.Edit(second_, MoveToAfternoon);
  bob_.Hear(ann_);
  EXPECT_EQ(bob_.Receive(MessageText("REQUEST", PartText(kWeekly, "bob", "DTSTAMP:20270202T000000Z")), "ann@a.test"),
            "updated");
  EXPECT_EQ(bob_.March(), "0301T09 0308T14 0315T09 0322T09");
}

TEST_F(Invitations, GoogleChangesTheOrganizerWhenAnEventMovesToAnotherCalendar) {
  const auto moved = [](std::string_view method, int sequence) {
    return MessageText(method, WrapInEvent(fmt::format("{}|SEQUENCE:{}|ORGANIZER:mailto:group7@|ATTENDEE:mailto:bob@",
                                                       kWeekly, sequence)));
  };
  EXPECT_EQ(bob_.Receive(moved("REQUEST", 1), "ann@a.test"), "updated");
  EXPECT_EQ(bob_.Answer(kAccepted), "REPLY group7 series#1=ACCEPTED");
  EXPECT_EQ(bob_.Receive(moved("CANCEL", 2), "eve@a.test"), "the sender is not the organizer");
  EXPECT_EQ(bob_.Receive(moved("CANCEL", 2), "ann@a.test"), "cancelled");
}

// ---- At random ----

// Returns a version of the series in which each instance is usual, moved, deleted or without Bob.
std::pair<std::string, std::string> RandomMeetingAndBobsInstances(std::mt19937_64* random) {
  const bool is_in_series = (*random)() % 4 != 0;
  std::string more = fmt::format("SUMMARY:{}", (*random)() % 2);
  std::string overrides;
  std::vector<std::string> expected;
  for (const std::string_view day : {"0301", "0308", "0315", "0322"}) {
    const std::uint64_t fate = (*random)() % 8;
    const std::string times = fmt::format("RECURRENCE-ID:2027{0}T090000Z|DTSTART:2027{0}T140000Z|DURATION:PT1H", day);
    if (fate == 0) more += fmt::format("|EXDATE:2027{}T090000Z", day);
    if (fate == 1 || fate == 2) overrides += PartText(times, fate == 1 ? "cat" : "bob cat");
    if (fate == 2 || (fate > 2 && is_in_series)) expected.push_back(fmt::format("{}T{}", day, fate == 2 ? "14" : "09"));
  }
  return {PartText(kWeekly, is_in_series ? "bob cat" : "cat", more) + overrides,
          fmt::to_string(fmt::join(expected, " "))};
}

TEST(RandomInvitations, LeaveTheAttendeeWithTheRightInstancesWhateverIsRepeated) {
  base::Seeds seeds(300);
  for (std::uint64_t seed = 0; seeds.Next(seed);) {
    std::mt19937_64 random(seed);
    Person ann("ann");
    Person bob("bob");
    std::vector<Outgoing> heard;
    std::string story;
    for (int step = 0; step < 8; ++step) {
      const auto [text, expected] =
          random() % 10 == 0 ? std::pair<std::string, std::string>() : RandomMeetingAndBobsInstances(&random);
      story += ann.Put(text);
      story += fmt::format(" -> {} ({})\n", bob.Hear(ann), expected);
      ASSERT_EQ(bob.March(), expected) << "seed " << seed << "\n" << story;
      std::ranges::copy_if(ann.sent(), std::back_inserter(heard),
                           [](const Outgoing& one) { return one.to.front() == "bob@a.test"; });
      for (const Outgoing& again : heard) {
        bob.Receive(again);
        ASSERT_EQ(bob.March(), expected) << "seed " << seed << ", again " << Describe({again}) << "\n" << story;
      }
    }
  }
}

}  // namespace
}  // namespace vobject::itip
