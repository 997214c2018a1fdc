// The stored records against their golden samples, and the pure conversions.
#include <boost/json/parse.hpp>
#include <gtest/gtest.h>

#include "gateway/account_records_testing.h"
#include "jmap/submission/delivery_status.h"
#include "jmap/submission/envelope.h"
#include "jmap/submission/guarded_writes.h"
#include "jmap/submission/identities.h"
#include "jmap/submission/vacation.h"

namespace jmap {
namespace {

using accounts::SubmittedMail;

TEST(SendingRecords, MatchTheirGoldenSamples) {
  using gateway::MatchesGoldenSample;
  const base::WallTime time = base::WallTimeOf(1);
  const SubmittedMail mail{store::AccountId(7),
                           "I",
                           "M",
                           "T",
                           "a",
                           "s",
                           {"f", {{"RET", "HDRS"}}},
                           {{{"r"}, accounts::SubmittedRecipient::Status::kFailed, "550", "t", true}},
                           9,
                           true,
                           true,
                           "ip",
                           time,
                           time,
                           SubmittedMail::State::kHeld,
                           time,
                           2,
                           true,
                           accounts::HoldReason::kSender,
                           "no",
                           3,
                           4,
                           5,
                           {replog::Index(6)},
                           8,
                           false,
                           true,
                           SubmittedMail::Origin::kCalendar,
                           store::AccountId(9)};
  EXPECT_TRUE(MatchesGoldenSample(mail));
  StoredIdentity::Addresses addresses(std::in_place);
  addresses->emplace_back("n", "e");
  EXPECT_TRUE(MatchesGoldenSample(StoredIdentity{"e", store::AccountId(7), "n", addresses, addresses, "t", "h"}));
  EXPECT_TRUE(MatchesGoldenSample(WriteMark()));
  EXPECT_TRUE(MatchesGoldenSample(gateway::DueTime{base::WallTimeOf(2), time}));
  EXPECT_TRUE(MatchesGoldenSample(accounts::HeldMailRow(), {"test/golden/records/site", "docs/format/accounts.md"}));
}

TEST(Envelope, GivesTheReleaseTimeOrAnError) {
  const base::WallTime now = *ParseUtcDate("2027-01-02T10:00:00Z");
  const std::tuple<const char*, const char*, int> rows[] = {{"HOLDFOR", "20", 20},
                                                            {"holdFor", "31622400", 31'622'400},
                                                            {"HOLDFOR", "31622401", -1},
                                                            {"HOLDFOR", "0", -1},
                                                            {"HOLDFOR", "-5", -1},
                                                            {"HOLDFOR", "5s", -1},
                                                            {"HOLDUNTIL", "2027-01-02T10:01:00Z", 60},
                                                            {"HOLDUNTIL", "2027-01-02T10:01:00.000Z", 60},
                                                            {"HOLDUNTIL", "2027-01-02T11:01:00.25+01:00", 61},
                                                            {"HOLDUNTIL", "2020-01-01T00:00:00Z", 0},
                                                            {"HOLDUNTIL", "2029-01-01T00:00:00Z", -1},
                                                            {"HOLDUNTIL", "tomorrow.", -1}};
  for (const auto& [name, value, seconds] : rows) {
    const Outcome<base::WallTime> time = ReleaseTimeOf({"a@a.test", {{name, value}}}, now);
    EXPECT_EQ(time ? (*time - now) / std::chrono::seconds(1) : -1, seconds) << name << '=' << value;
  }
}

TEST(Envelope, NoValueBecomesAnotherParameter) {
  const auto rcpt = RcptToOf({"b@b.test", {{"ORCPT", "rfc822;a+b@b.test NOTIFY=NEVER"}}});
  EXPECT_EQ(rcpt->original, "rfc822;a+2Bb@b.test+20NOTIFY+3DNEVER");
  EXPECT_EQ(rcpt->notify, 0);
}

TEST(DeliveryStatus, RevealsNeitherMembersNorFolders) {
  SubmittedMail mail{.recipients = {{{"list@a.test"}}, {{"away@a.test"}}, {{"al@a.test"}}, {{"x@b.test"}}},
                     .state = SubmittedMail::State::kQueued};
  const routing::Destination local{{"secret", "a.test"}, "secret@a.test"};
  const routing::Destination outside{{"secret", "b.test"}, ""};
  NoteDestinations({"list", "a.test"}, {local, outside}, mail.recipients.data());
  NoteDestinations({"away", "a.test"}, {outside}, &mail.recipients[1]);
  NoteDestinations({"al", "a.test"}, {local}, &mail.recipients[2]);
  NoteDestinations({"x", "b.test"}, {{{"x", "b.test"}, ""}}, &mail.recipients[3]);
  using enum QueuedFate::Kind;
  EXPECT_TRUE(ApplyFates({{"secret@a.test", kDelivered, {.status = "2.0.0", .answer = "2.0.0 filed into secret"}},
                          {"secret@b.test", kFailed, {.answer = "550 secret is unknown", .is_remote = true}},
                          {"x@b.test", kWaits, {.status = "4.4.1", .answer = "4.4.1 no answer"}}},
                         &mail));
  EXPECT_EQ(DeliveryStatusOf(mail), json::parse(R"({
      "list@a.test": {"smtpReply": "250 2.0.0 Queued", "delivered": "unknown", "displayed": "unknown"},
      "away@a.test": {"smtpReply": "250 2.0.0 Queued", "delivered": "unknown", "displayed": "unknown"},
      "al@a.test": {"smtpReply": "250 2.0.0 Delivered to the mailbox", "delivered": "yes", "displayed": "unknown"},
      "x@b.test": {"smtpReply": "451 4.4.1 no answer", "delivered": "queued", "displayed": "unknown"}})"));
}

TEST(Vacation, DaysWithoutAZoneAreThoseOfTheSite) {
  json::object settings{{"enabled", true}, {"text", "t"}, {"first_day", "2027-03-01"}};
  EXPECT_EQ(VacationOf(settings, "Asia/Tokyo").at("fromDate"), "2027-02-28T15:00:00Z");
  ASSERT_TRUE(PatchVacation({{"toDate", "2027-03-08T16:00:00Z"}}, "Asia/Tokyo", &settings));
  EXPECT_EQ(settings.at("last_day"), "2027-03-09");
}

TEST(Vacation, WholeDaysBecomeTimesAndStayDaysUntilATimeChanges) {
  json::object settings{
      {"enabled", true}, {"text", "t"}, {"first_day", "2027-03-01"}, {"last_day", "2027-03-02"}, {"zone", "-0130"}};
  EXPECT_EQ(VacationOf(settings, "Asia/Tokyo").at("fromDate"), "2027-03-01T01:30:00Z");
  EXPECT_EQ(VacationOf(settings, "Asia/Tokyo").at("toDate"), "2027-03-03T01:30:00Z");
  ASSERT_TRUE(PatchVacation({{"subject", "s"}}, "Asia/Tokyo", &settings));
  EXPECT_FALSE(settings.contains("starts"));
  ASSERT_TRUE(PatchVacation({{"toDate", "2027-03-09T01:00:00Z"}}, "Asia/Tokyo", &settings));
  EXPECT_EQ(settings.at("last_day"), "2027-03-08");
  EXPECT_EQ(VacationOf(settings, "Asia/Tokyo").at("toDate"), "2027-03-09T01:00:00Z");
  EXPECT_FALSE(PatchVacation({{"toDate", "2027-02-01T00:00:00Z"}}, "Asia/Tokyo", &settings));
}

}  // namespace
}  // namespace jmap
