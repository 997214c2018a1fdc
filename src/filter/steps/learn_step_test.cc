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
  const Mail spam =
      MailOf("From: deals@pills.test\r\nSubject: Prize\r\n\r\nCheap watches, cheap pills, buy now and win\r\n");
  const Mail good =
      MailOf("From: ann@remote.test\r\nSubject: Minutes\r\n\r\nThose of our meeting on Friday are in the folder\r\n");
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
