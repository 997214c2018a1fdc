#include "filter/training/sender_decision.h"

#include <string>

#include <gtest/gtest.h>

namespace filter {
namespace {

constexpr std::string_view kAnnPassed = "spf=pass smtp.mailfrom=ann@remote.test";

std::string StoredOfAnn(std::string_view verdict, std::string_view warning, std::string_view results = kAnnPassed) {
  std::string ours = "Authentication-Results: mx.test; " + std::string(results) +
                     "\r\nX-Posthorn-Verdict: " + std::string(verdict) + "\r\n";
  if (!warning.empty()) ours += "X-Posthorn-Warning: " + std::string(warning) + "; why\r\n";
  return ours + "Received: by mx.test; now\r\nFrom: Ann <Ann@Remote.test>\r\n\r\nHello\r\n";
}

TEST(SenderDecision, AllowsTheAuthorOnlyByADeliberateAct) {
  const LabelledState in_inbox{.is_in_inbox = true};
  const LabelledState confirmed{.flags = {store::Flags::kAnswered, {"$Impersonation", "$knownsender"}}};
  const LabelledState answered{.flags = {store::Flags::kAnswered, {}}, .is_in_inbox = true};
  const struct {
    std::string_view what, verdict, warning;
    Label label;
    LabelledState state;
    bool is_allowed;
  } rows[] = {
      {"rescued", "suspect; score 7.0", "", Label::kGood, {}, true},
      {"rescued look-alike", "suspect; score 7.0", "impersonation", Label::kGood, in_inbox, true},
      {"filed as evidence", "suspect; score 7.0", "impersonation", Label::kGood, {}, false},
      {"released", "held; score 25.0", "", Label::kGood, {}, true},
      {"confirmed", "normal; score 2.0", "name_of_colleague", Label::kGood, confirmed, true},
      {"report of an allowed sender undone", "known; score -20.0; good_sender -20.0", "", Label::kGood, {}, true},
      {"report undone", "normal; score 2.0", "name_of_colleague", Label::kGood, in_inbox, false},
      {"undone under an allowed envelope", "known; score 2.0; good_sender -20.0", "name_of_colleague", Label::kGood,
       in_inbox, false},
      {"answered", "suspect; score 7.0", "impersonation", Label::kGood, answered, false},
      {"marked by a client", "normal; score 2.0", "name_of_colleague", Label::kNotSpam, in_inbox, false},
      {"marked without a warning", "suspect; score 7.0", "", Label::kNotSpam, {}, false},
      {"set aside in a flood", "normal; score 0.0", "subscription_flood", Label::kGood, {}, false},
      {"released with an unseen warning", "held; score 25.0", "impersonation", Label::kGood, {}, false},
      {"blocked", "suspect; score 12.0; bad_sender 12.0", "", Label::kGood, {}, false},
      {"diverted", "suspect; score 7.0", "reply_to_lookalike", Label::kGood, confirmed, false}};
  for (const auto& row : rows) {
    const auto expected = row.is_allowed ? std::optional(SenderDecision{"ann@remote.test", true}) : std::nullopt;
    EXPECT_EQ(DecisionOf(StoredOfAnn(row.verdict, row.warning), row.label, row.state), expected) << row.what;
  }
}

TEST(SenderDecision, IsTakenBackByAReport) {
  EXPECT_EQ(DecisionOf(StoredOfAnn("known; score -20.0", ""), Label::kSpam, {}),
            (SenderDecision{"ann@remote.test", false}));
}

TEST(SenderDecision, IsNeitherMadeNorTakenBackByAForgery) {
  for (const char* const results : {"spf=fail smtp.mailfrom=ann@remote.test", "spf=pass smtp.mailfrom=x@bad.test",
                                    "dkim=pass header.d=remote.test; dmarc=fail header.from=remote.test"}) {
    for (const Label label : {Label::kGood, Label::kSpam})
      EXPECT_EQ(DecisionOf(StoredOfAnn("suspect; score 7.0", "", results), label, {}), std::nullopt) << results;
  }
}

TEST(SenderDecision, NotJunkEndsABlockButAnAnswerDoesNot) {
  const std::string blocked = StoredOfAnn("suspect; score 12.0; bad_sender 12.0", "", "spf=none");
  const std::string older = StoredOfAnn("normal; score 0.0", "");
  const store::Flags answered{store::Flags::kAnswered, {}};
  const std::vector<std::string> ann{"ann@remote.test"};
  EXPECT_EQ(UnblockedBy(blocked, Label::kGood, {.is_in_inbox = true}), ann);
  EXPECT_EQ(UnblockedBy(blocked, Label::kGood, {.is_released = true}), ann);
  EXPECT_EQ(UnblockedBy(blocked, Label::kGood, {.flags = answered, .is_in_inbox = true}), ann);
  EXPECT_EQ(UnblockedBy(older, Label::kGood, {.flags = answered, .is_in_inbox = true, .was_reported = true}), ann);
  EXPECT_TRUE(UnblockedBy(older, Label::kGood, {.flags = answered, .is_in_inbox = true}).empty());
  EXPECT_TRUE(UnblockedBy(blocked, Label::kGood, {}).empty()) << "filed as evidence";
  EXPECT_TRUE(UnblockedBy(blocked, Label::kNotSpam, {.is_in_inbox = true}).empty());
}

}  // namespace
}  // namespace filter
