#include "filter/learn/earned_threshold.h"

#include <optional>
#include <string>

#include <gtest/gtest.h>

namespace filter::learn {
namespace {

void CountMany(int count, double score, bool is_spam, EarnedThreshold* earned) {
  for (int i = 0; i < count; ++i) earned->Count({.score = score}, is_spam);
}

// The threshold is earned from 400 good mails of no points, and 20 spam mails at each of 5.2 and 5.7 points.
EarnedThreshold EarnedToFive() {
  EarnedThreshold earned;
  CountMany(400, 0, false, &earned);
  CountMany(20, 5.2, true, &earned);
  CountMany(20, 5.7, true, &earned);
  earned.Earn(0);
  return earned;
}

TEST(EarnedThreshold, FallsAsFarAsItCatchesSpamAndSparesGoodMail) {
  const struct {
    int good;
    int good_at_5_2;
    int spam;
    double spam_score;
    double lowest;
    std::optional<double> points;
  } rows[] = {{200, 0, 5, 5.2, 0, 5}, {199, 0, 5, 5.2, 0, {}}, {200, 0, 4, 5.2, 0, {}},  {200, 0, 5, 5.7, 0, 5.5},
              {200, 1, 5, 5.2, 0, 5}, {200, 2, 5, 5.2, 0, {}}, {200, 2, 5, 5.7, 0, 5.5}, {200, 0, 5, 4.9, 0, {}},
              {200, 0, 50, 6, 0, {}}, {200, 0, 5, 5.2, 5, 5},  {200, 0, 5, 5.2, 5.1, {}}};
  for (const auto& row : rows) {
    EarnedThreshold earned;
    CountMany(row.good, -2, false, &earned);
    CountMany(row.good_at_5_2, 5.2, false, &earned);
    CountMany(row.spam, row.spam_score, true, &earned);
    earned.Earn(row.lowest);
    EXPECT_EQ(earned.points(), row.points) << "row " << &row - rows;
  }
}

TEST(EarnedThreshold, EndsWithOneRescueAndMustBeEarnedAnew) {
  EarnedThreshold earned = EarnedToFive();
  ASSERT_EQ(earned.points(), 5);
  earned.Count({.score = 6, .is_by_earned_threshold = true}, true);
  EXPECT_EQ(earned.points(), 5) << "a report";
  earned.Count({.score = 6, .is_by_earned_threshold = true}, false);
  EXPECT_EQ(earned.points(), std::nullopt);
  earned.Earn(0);
  EXPECT_EQ(earned.points(), std::nullopt);
}

TEST(EarnedThreshold, EndsWhenUsersRescueMuchOtherMail) {
  EarnedThreshold earned = EarnedToFive();
  CountMany(2, 9, false, &earned);
  EXPECT_EQ(earned.points(), 5);
  CountMany(1, 9, false, &earned);
  EXPECT_EQ(earned.points(), std::nullopt);
}

TEST(EarnedThreshold, StaysWhenItsSpamIsNoLongerReported) {
  EarnedThreshold earned = EarnedToFive();
  CountMany(3000, 0, false, &earned);
  earned.Earn(0);
  EXPECT_EQ(earned.EvidenceFor(5).spam_gained, 0u);
  EXPECT_EQ(earned.EvidenceFor(5).good, 2000u);
  EXPECT_EQ(earned.points(), 5);
  earned.Earn(5.1);
  EXPECT_EQ(earned.points(), 5.5);
}

TEST(EarnedThreshold, IsReadAsItWasWritten) {
  std::string bytes;
  base::Encoder out(bytes);
  EarnedToFive().Write(&out);
  base::Decoder in(bytes);
  const EarnedThreshold read = EarnedThreshold::Read(&in).value();
  EXPECT_EQ(read.points(), 5);
  EXPECT_EQ(read.EvidenceFor(5.5).good, 400u);
  EXPECT_EQ(read.EvidenceFor(5.5).spam_gained, 20u);
  bytes[0] = 1;
  base::Decoder too_low(bytes);
  EXPECT_FALSE(EarnedThreshold::Read(&too_low).has_value());
}

}  // namespace
}  // namespace filter::learn
