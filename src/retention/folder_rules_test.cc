#include "retention/folder_rules.h"

#include <gtest/gtest.h>

#include "base/checked_clock.h"
#include "gateway/account_records_testing.h"

namespace retention {
namespace {

TEST(FolderRules, AreReadAsPeopleTypeThem) {
  EXPECT_EQ(ParseFolderRule(" inbox/a=b = 90 "), (FolderRule{"INBOX/a=b", std::chrono::days(90)}));
  for (const char* const text : {"Lists", "Lists=", "=5", "Lists=-1", "Lists=30d", "Lists=3651", "Lists/*=5"}) {
    EXPECT_FALSE(ParseFolderRule(text).has_value()) << text;
  }
}

TEST(FolderRules, TheNearestOneCounts) {
  using std::chrono::days;
  const FolderRules rules{.trash = days(30),
                          .named = {{"Lists", days(90)}, {"Lists/Keep", days(0)}, {"Bin/Slow", days(60)}}};
  const std::vector<store::Mailbox> folders{{.name = "Bin", .use = store::SpecialUse::kTrash},
                                            {.name = "Junk", .use = store::SpecialUse::kJunk}};
  const std::pair<const char*, int> rows[] = {{"Lists/a/b", 90}, {"Lists/Keep/a", 0}, {"Listsx", 0}, {"Bin/a", 30},
                                              {"Bin/Slow", 60},  {"Trash", 0},        {"Junk", 0}};
  for (const auto& [name, expected] : rows) {
    EXPECT_EQ(rules.RuleFor(name, folders).value_or(FolderRule()).days, days(expected)) << name;
  }
}

TEST(FolderAges, NeitherAWrongClockNorAnotherRuleAgesMail) {
  using std::chrono::days;
  const base::WallTime begin(days(20'000));
  const FolderRule trash{"Trash", days(30)};
  FolderAges ages;
  for (const int day : {-400, 0, 400, 1})
    EXPECT_EQ(ages.Advance(base::SimClock(begin + days(day)), 5, trash), 0u) << day;
  for (int day = 2; day < 27; ++day) EXPECT_EQ(ages.Advance(base::SimClock(begin + days(day)), 5, trash), 0u) << day;
  EXPECT_EQ(ages.Advance(base::SimClock(begin + days(27)), 5, trash), 5u) << "each jump ahead has counted as two days";
  EXPECT_EQ(ages.Advance(base::SimClock(begin + days(27)), 5, {"Lists", days(1)}), 0u);
}

TEST(FolderAges, JumpsOfARunningClockDoNotAddUp) {
  base::SimClock source;
  const base::CheckedClock clock(&source);
  const FolderRule trash{"Trash", std::chrono::days(1)};
  FolderAges ages;
  for (const int hours : {0, 20, 20, 9000, 9000}) {
    source.JumpWall(std::chrono::hours(hours));
    EXPECT_EQ(ages.Advance(clock, 5, trash), 0u) << hours;
  }
  source.Advance(trash.days);
  EXPECT_EQ(ages.Advance(clock, 5, trash), 5u);
}

TEST(FolderAges, MatchesItsGoldenSample) {
  EXPECT_TRUE(gateway::MatchesGoldenSample(
      FolderAges{.rule = "Trash", .noted_at = base::WallTimeOf(2), .samples = {{base::WallTimeOf(1), 7}}}));
}

}  // namespace
}  // namespace retention
