#include "admin/findings/finding_news.h"

#include <string>
#include <utility>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "gateway/account_records_testing.h"

namespace admin {
namespace {

class FindingNewsTest : public testing::Test {
 protected:
  static constexpr int kRounds = FindingNews::kRounds;

  // Returns the subjects of the mails of so many rounds.
  std::vector<std::string> Play(int rounds, const service::Findings& findings, bool has_all_nodes = true) {
    std::vector<std::string> subjects;
    for (int i = 0; i < rounds; ++i) {
      FindingNews::Round round = news_.Advance(FindingList(findings), has_all_nodes, mailed_);
      if (round.has_mail()) {
        subjects.push_back(round.Subject("mx"));
        text_ = round.Text();
      }
      mailed_ = std::move(round.mailed);
    }
    return subjects;
  }

  const service::Findings hop_fails_{
      {.code = service::FindingCode::kNextHopFailing, .subject = "relay", .detail = "a\r\nb", .node = 2}};
  FindingNews news_;
  MailedFindings mailed_;
  std::string text_;
};

TEST_F(FindingNewsTest, MailsOnceAtTheBeginningAndOnceAtTheEnd) {
  EXPECT_THAT(Play(kRounds, hop_fails_), testing::ElementsAre("Posthorn at mx: next_hop_failing found"));
  EXPECT_THAT(text_, testing::HasSubstr("next_hop_failing (relay): Mail waits for a configured next hop.\n"
                                        "  - on node 2, a??b\nCorrect the cause"));
  EXPECT_THAT(Play(kRounds - 1, {}), testing::IsEmpty());
  EXPECT_THAT(Play(20, hop_fails_), testing::IsEmpty());
  EXPECT_THAT(Play(20, {}), testing::ElementsAre("Posthorn at mx: next_hop_failing resolved"));
}

TEST_F(FindingNewsTest, ABriefOrMinorFindingIsNoNews) {
  for (int i = 0; i < 3; ++i) {
    EXPECT_THAT(Play(kRounds - 1, hop_fails_), testing::IsEmpty());
    EXPECT_THAT(Play(1, {}), testing::IsEmpty());
  }
  EXPECT_THAT(Play(20, {{.code = service::FindingCode::kBackupMissing}}), testing::IsEmpty());
}

TEST_F(FindingNewsTest, AnotherCoordinatorOrAnotherNodeRepeatsNothing) {
  Play(kRounds, hop_fails_);
  news_ = FindingNews();
  EXPECT_THAT(
      Play(20, {{.code = service::FindingCode::kNextHopFailing, .subject = "relay", .detail = "else", .node = 3}}),
      testing::IsEmpty());
}

TEST_F(FindingNewsTest, WhatCannotBeSeenHasNotEnded) {
  Play(kRounds, hop_fails_);
  mailed_.open.emplace_back("of_a_newer_release", "");
  EXPECT_THAT(Play(20, {}, false), testing::IsEmpty());
  EXPECT_THAT(Play(20, {{.code = service::FindingCode::kChecksLate}}), testing::IsEmpty());
  EXPECT_THAT(Play(20, {}), testing::SizeIs(1));
  EXPECT_THAT(mailed_.open, testing::ElementsAre(testing::Pair("of_a_newer_release", "")));
}

TEST_F(FindingNewsTest, NewsStayUntilTheyAreRecorded) {
  Play(kRounds - 1, hop_fails_);
  for (int i = 0; i < 3; ++i) EXPECT_TRUE(news_.Advance(FindingList(hop_fails_), true, mailed_).has_mail());
}

TEST_F(FindingNewsTest, LowSpaceIsMailedInItsFirstRoundAndNotAgainIfItWavers) {
  const service::Findings low{{.code = service::FindingCode::kVolumeSpaceLow}};
  EXPECT_THAT(Play(1, low), testing::ElementsAre("Posthorn at mx: volume_space_low found"));
  EXPECT_THAT(Play(kRounds - 1, {}), testing::IsEmpty());
  EXPECT_THAT(Play(20, low), testing::IsEmpty());
  EXPECT_THAT(Play(kRounds, {}), testing::ElementsAre("Posthorn at mx: volume_space_low resolved"));
}

TEST_F(FindingNewsTest, ManyFindingsShareAMailAndTheRecordHasALimit) {
  service::Findings many;
  for (int i = 0; i < 60; ++i)
    many.push_back({.code = service::FindingCode::kTokenExpires, .subject = std::to_string(i)});
  EXPECT_THAT(Play(20, many), testing::ElementsAre("Posthorn at mx: token_expires and 49 more found"));
}

TEST(MailedFindings, MatchesItsGoldenSample) {
  MailedFindings sample;
  sample.open.emplace_back("code", "subject");
  EXPECT_TRUE(gateway::MatchesGoldenSample(sample));
}

}  // namespace
}  // namespace admin
