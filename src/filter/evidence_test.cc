#include "filter/evidence.h"

#include <gtest/gtest.h>

#include "filter/copy_verdict.h"
#include "mail/envelope/personal_verdict.h"
#include "mail/header/verdict_fields.h"

namespace filter {
namespace {

constexpr Thresholds kUsualThresholds{.suspect_from = 6, .held_from = 20, .enforces_dmarc = true};

// A list has passed on a mail whose author's domain rejects it.
Evidence EvidenceOfRelayedMail() {
  return {.reasons = {{"dmarc_fail", 5, std::string(300, 'x')}},
          .sender = {.senders = {Identity{"pat@bank.test", false}, {"bounces@list.test", true}},
                     .points_of_dmarc = 5,
                     .relays = {{"talk@list.test", true, true}},
                     .of_origin = {-0.75, 3}},
          .content = learn::CommonPoints{1.25, -2},
          .floors = {{Floor::Level::kJunk, "floor", "it fails DMARC", Floor::Exception::kWhoKnowsSenderOrRelay}},
          .rejecting_domain = "bank.test"};
}

TEST(Evidence, GivesTheSameVerdictsAfterItsJourney) {
  const Evidence evidence = EvidenceOfRelayedMail();
  const Evidence read = DecodeEvidence(EncodeEvidence(evidence)).value_or(Evidence());
  for (const Knowledge& knowledge : {Knowledge{}, Knowledge{.sender = {.relay = evidence.sender.relays.front()}}}) {
    EXPECT_EQ(mail::MakeVerdictFields(JudgeCopy(read, knowledge, kUsualThresholds).verdict, 6),
              mail::MakeVerdictFields(JudgeCopy(evidence, knowledge, kUsualThresholds).verdict, 6));
  }
  EXPECT_EQ(read.content.value_or(learn::CommonPoints()).of_site, -2);
}

TEST(Evidence, IsRefusedIfItIsCutOrOfANewerVersion) {
  std::string bytes = EncodeEvidence(EvidenceOfRelayedMail());
  for (std::size_t size = 0; size < bytes.size(); ++size) EXPECT_FALSE(DecodeEvidence(bytes.substr(0, size))) << size;
  bytes[0] = 2;
  EXPECT_FALSE(DecodeEvidence(bytes));
}

TEST(Evidence, ProvesTheAuthorWhateverTheFieldsSay) {
  const sender::SenderChecks checks{.spf = sender::Spf::State::kFail, .spf_sender = "pat@bank.test"};
  const std::string results = "Authentication-Results: mx.test; spf=pass smtp.mailfrom=pat@bank.test\r\n";
  const std::string queued =
      mail::FieldsForQueue(results, "id", {.evidence = EncodeEvidence({.checks = checks})}, {}, mail::Class::kNormal);
  EXPECT_TRUE(ChecksOf({.id = "id", .fields = queued}) == checks);
  EXPECT_TRUE(ChecksOf({.id = "id", .fields = mail::FieldsForOthers(queued)}) == checks);
  EXPECT_EQ(ChecksOf({.id = "id", .fields = results}).spf, sender::Spf::State::kPass) << "as the release queues it";
}

TEST(Evidence, KeepsAllPointsOfVeryManyRules) {
  const std::string bytes = EncodeEvidence({.reasons = {100, {"rule", 0.1, std::string(100, 'x')}}});
  EXPECT_LT(bytes.size(), 2000);
  EXPECT_EQ(JudgeCopy(DecodeEvidence(bytes).value_or(Evidence()), {}, kUsualThresholds).verdict.score, 10);
}

TEST(CopyVerdict, QuarantinesACopyThatOnlyAnotherReaderKeepsFromBeingRefused) {
  const Evidence evidence = EvidenceOfRelayedMail();
  const Knowledge of_member{.sender = {.relay = evidence.sender.relays.front()}};
  EXPECT_EQ(RefusalOf(evidence, of_member.sender, true), "");
  EXPECT_EQ(JudgeCopy(evidence, of_member, kUsualThresholds).verdict.cls, mail::Class::kNormal);
  EXPECT_NE(RefusalOf(evidence, {}, true), "");
  EXPECT_EQ(JudgeCopy(evidence, {}, kUsualThresholds).verdict.cls, mail::Class::kHeld);
}

TEST(CopyVerdict, GivesAnyClass) {
  const auto class_of = [](double points, Listed listed) {
    return JudgeCopy({.reasons = {{"rule", points, ""}}}, {.sender = {.listed = listed}}, kUsualThresholds).verdict.cls;
  };
  EXPECT_EQ(class_of(21, Listed::kNot), mail::Class::kHeld);
  EXPECT_EQ(class_of(21, Listed::kGood), mail::Class::kKnown);
  EXPECT_EQ(class_of(9, Listed::kNot), mail::Class::kSuspect);
  EXPECT_EQ(class_of(9, Listed::kBad), mail::Class::kHeld);
}

}  // namespace
}  // namespace filter
