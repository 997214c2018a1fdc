#include "filter/copy_verdict.h"

#include <string>
#include <utility>

#include <gtest/gtest.h>

namespace filter {
namespace {

double ScoreOfEnquiry(Identity author, bool is_by_site = false) {
  Evidence evidence{.reasons = {{.name = "name_unrelated", .weight = 2}}};
  evidence.sender.senders.front() = std::move(author);
  Knowledge knowledge{};
  knowledge.account = "ann@example.org";
  knowledge.opinion = {.points = 7, .points_if_trusted = 7, .is_by_site = is_by_site};
  knowledge.opinion.earned_threshold = 4;
  return JudgeCopy(evidence, knowledge, {.suspect_from = 6, .held_from = 20, .takes_earned = true}).verdict.score;
}

TEST(CopyVerdict, LetsOnlyTheReadersOwnVerifiedDomainPassOnAnyWording) {
  EXPECT_EQ(ScoreOfEnquiry({"form@www.example.org", true}), 5);
  EXPECT_EQ(ScoreOfEnquiry({"form@www.example.org", true}, true), 7) << "the site's own training still counts";
  EXPECT_EQ(ScoreOfEnquiry({"form@www.example.org", false}), 9);
  EXPECT_EQ(ScoreOfEnquiry({"form@example.net", true}), 9);
}

}  // namespace
}  // namespace filter
