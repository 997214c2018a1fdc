#include "filter/steps/learn_step.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "filter/copy_verdict.h"
#include "filter/learn/testing.h"
#include "filter/testing.h"

namespace filter {
namespace {

// Returns the reasons that the step's opinion gives to the mail's last account, or else to a stranger.
Findings ReasonsOf(const LearnStep& step, const Mail& mail) {
  const Knowledge knowledge{.opinion = Look(step, mail).opinions.back()};
  return {.reasons = JudgeCopy({}, knowledge, {6, 20}).verdict.reasons};
}

TEST(LearnStep, KnowsAgainWhatItWasTaught) {
  const auto classifier = std::make_shared<SharedClassifier>(learn::Classifier(1, learn::Classifier::Start::kEmpty));
  const std::string greeting =
      "Hello, here is what you have asked us for, and we hope that it will be of some use.\r\n";
  const Mail spam = MailOf("From: deals@pills.test\r\nSubject: Prize\r\n\r\n" + greeting +
                           "Cheap watches, cheap pills, buy now and win\r\n");
  const Mail good = MailOf("From: ann@remote.test\r\nSubject: Minutes\r\n\r\n" + greeting +
                           "Those of our meeting on Friday are in the folder\r\n");
  EXPECT_EQ(Names(ReasonsOf(LearnStep(classifier), spam)), "") << "nobody has taught it anything";
  classifier->With([&](learn::Classifier& taught) {
    for (std::size_t i = 0; i < 50; ++i) {
      taught.Learn({.message = spam.text + std::string(i + 1, 'x'), .user = "alice@example.test"}, true);
      taught.Learn({.message = good.text + std::string(i + 1, 'y'), .user = "alice@example.test"}, false);
    }
    learn::ProveAndUse(&taught);
  });
  EXPECT_EQ(Names(ReasonsOf(LearnStep(classifier), spam)), "looks_like_spam");
  EXPECT_EQ(Names(ReasonsOf(LearnStep(classifier), good)), "looks_good");
}

TEST(JudgeCopy, AppliesAnEarnedThresholdOnlyToStrangers) {
  const std::vector<mail::Reason> five = {{"no_date", 1, ""}, {"from_sloppy", 4, ""}};
  const struct {
    std::string_view label;
    std::vector<mail::Reason> reasons;
    Acquaintance sender{};
    bool takes_earned = true;
    bool is_in_junk = false;
  } rows[] = {{.label = "a stranger", .reasons = five, .is_in_junk = true},
              {.label = "below it", .reasons = {{"no_date", 1, ""}, {"from_sloppy", 3.9, ""}}},
              {.label = "one finding", .reasons = {{"dns_list", 5, ""}}},
              {.label = "the operator's threshold", .reasons = five, .takes_earned = false},
              {.label = "a good record", .reasons = five, .sender = {.is_trusted = true}},
              {.label = "a correspondent",
               .reasons = {{"no_date", 5, ""}, {"from_sloppy", 4, ""}},
               .sender = {.is_correspondent = true}}};
  for (const auto& row : rows) {
    const CopyVerdict copy =
        JudgeCopy({.reasons = row.reasons}, {.sender = row.sender, .opinion = {.earned_threshold = 5}},
                  {.suspect_from = 6, .held_from = 20, .takes_earned = row.takes_earned});
    EXPECT_EQ(mail::IsSpamClass(copy.verdict.cls), row.is_in_junk) << row.label;
    EXPECT_EQ(copy.verdict.score == 6, row.is_in_junk) << row.label;
    EXPECT_EQ(copy.teaches_reputation, !row.is_in_junk) << row.label;
    const auto counted = AsStrangerVerdict(copy.verdict);
    EXPECT_EQ(counted.has_value(), !row.sender.is_correspondent) << row.label;
    EXPECT_EQ(counted && counted->is_by_earned_threshold, row.is_in_junk) << row.label;
  }
}

TEST(LearnStep, TakesTheNextMailOfACampaignForSpam) {
  const std::string words =
      "Dear customer, the parcel with your new garden chairs waits at our depot since Monday because nobody has paid "
      "the small customs fee yet. Please confirm address and card within two days.\r\n";
  const auto classifier = std::make_shared<SharedClassifier>(learn::Classifier(1));
  const LearnStep step(classifier);
  Mail mail = OrderlyMail("", words + "Your number is 1\r\n");
  classifier->With(
      [&](learn::Classifier& taught) { taught.Teach({.message = mail.text, .user = "boss@example.test"}, true); });
  mail = OrderlyMail("X-Number: 2\r\n", words + "Your number is 2\r\n");
  mail.accounts = {"boss@example.test"};
  const Findings findings = ReasonsOf(step, mail);
  ASSERT_FALSE(findings.reasons.empty());
  EXPECT_EQ(findings.reasons[0].name, "reported");
  EXPECT_GT(findings.reasons[0].weight, 6);
  EXPECT_EQ(findings.reasons[0].detail, "its recipient has marked similar mail as spam");
  mail.accounts = {"bob@example.test"};
  EXPECT_THAT(Names(ReasonsOf(step, mail)), testing::Not(testing::HasSubstr("reported")));
}

}  // namespace
}  // namespace filter
