#include "node/backup/backup_rules.h"

#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "base/checked_clock.h"
#include "base/record.h"
#include "gateway/account_records_testing.h"

namespace node {
namespace {

using namespace std::chrono_literals;
using enum WorkKind;
using enum WorkResult;
using Problems = std::vector<BackupProblem>;

class BackupRulesTest : public testing::Test {
 protected:
  BackupRulesTest() {
    rules_.runs = *Schedule::Parse("03:30");
    rules_.drills = *Schedule::Parse("Sun 05:00");
  }

  void Record(WorkKind kind, WorkResult result) {
    rules_.record.Add({.kind = kind, .result = result, .began = clock_.WallNow(), .target = rules_.target},
                      rules_.target);
  }

  void Wait(std::chrono::minutes time) {
    source_.Advance(time);
    clock_.RecentJump();
  }

  // Does what is due, with that result, and returns how many jobs of that kind it has done.
  int CountJobs(WorkKind counted, std::chrono::minutes time, WorkResult result = kOk) {
    int count = 0;
    for (; time > 0min; time -= 1min) {
      if (const std::optional<WorkKind> due = rules_.Due()) {
        Record(*due, *due == counted ? result : kOk);
        if (*due == counted) ++count;
      }
      Wait(1min);
    }
    return count;
  }

  Problems Warnings() const {
    Problems problems;
    for (const BackupFinding& one : rules_.Findings()) {
      if (one.is_warning) problems.push_back(one.problem);
    }
    return problems;
  }

  base::SimClock source_{std::chrono::sys_days(2027y / 1 / 1) + 12h};  // A Friday.
  base::CheckedClock clock_{&source_};
  BackupRules rules_{.record = {}, .clock = &clock_, .target = HashOfTarget("/backups")};
};

TEST_F(BackupRulesTest, StartsAtOnceAndThenKeepsTheSchedule) {
  EXPECT_FALSE(rules_.NextTime(kDrill));
  EXPECT_EQ(CountJobs(kRun, 1min), 1);
  EXPECT_EQ(CountJobs(kDrill, 1min), 1);
  EXPECT_EQ(CountJobs(kRun, 7 * 24h), 7);
  EXPECT_EQ(CountJobs(kDrill, 14 * 24h), 2);
  EXPECT_EQ(Warnings(), Problems());
}

TEST_F(BackupRulesTest, WarnsOfAMissingFailedOrOldBackupWithoutATarget) {
  rules_ = {.record = {}, .clock = &clock_};
  EXPECT_EQ(Warnings(), Problems{BackupProblem::kNoBackup});
  Record(kRun, kOk);
  EXPECT_EQ(Warnings(), Problems());
  Wait(27h);
  Record(kRun, kFailed);
  EXPECT_EQ(Warnings(), (Problems{BackupProblem::kRunFailed, BackupProblem::kRunOverdue}));
}

TEST_F(BackupRulesTest, WarnsOfABackupBesideTheVolumeWithoutARecentOneElsewhere) {
  rules_ = {.record = {}, .clock = &clock_};
  const auto record_at = [this](std::string_view target) {
    rules_.record.Add({.began = clock_.WallNow(), .target = HashOfTarget(target)}, kAnyTarget);
  };
  record_at(kTargetBesideVolume);
  EXPECT_EQ(Warnings(), Problems{BackupProblem::kNoBackup});
  record_at("/mnt/other");
  record_at(kTargetBesideVolume);
  EXPECT_EQ(Warnings(), Problems());
  Wait(27h);
  record_at(kTargetBesideVolume);
  EXPECT_EQ(Warnings(), Problems{BackupProblem::kNoBackup});
}

TEST_F(BackupRulesTest, WarnsOfAnotherServerUntilABackupFindsNone) {
  Record(kRun, kOk);
  rules_.record.history.back().problem = "two servers back up this site: a restored copy has replaced this server";
  EXPECT_EQ(Warnings(), Problems{BackupProblem::kWrongNode});
  Record(kRun, kOk);
  EXPECT_EQ(Warnings(), Problems());
}

TEST_F(BackupRulesTest, WarnsThatTheScheduleWaitsWhileDataMayBeMissing) {
  rules_.may_lack_data = true;
  EXPECT_EQ(CountJobs(kRun, 1min), 0);
  EXPECT_EQ(Warnings(), Problems{BackupProblem::kPaused});
}

TEST_F(BackupRulesTest, WarnsOfMissedJobsAndMakesThemUpOnce) {
  CountJobs(kRun, 2min);
  Wait(25h);
  EXPECT_EQ(Warnings(), Problems());
  Wait(2h);
  EXPECT_EQ(Warnings(), Problems{BackupProblem::kRunOverdue});
  Wait(7 * 24h);
  EXPECT_EQ(Warnings(), (Problems{BackupProblem::kRunOverdue, BackupProblem::kDrillOverdue}));
  EXPECT_EQ(CountJobs(kRun, 1h), 1);
  EXPECT_EQ(Warnings(), Problems());
}

TEST_F(BackupRulesTest, RetriesAFailedRunEverMoreSlowlyAndNeverGivesUp) {
  EXPECT_EQ(CountJobs(kRun, 1h, kFailed), 4);  // After 0, 5, 15 and 35 minutes.
  CountJobs(kRun, 30 * 24h, kFailed);
  EXPECT_EQ(CountJobs(kRun, 24h, kFailed), 6);
}

TEST_F(BackupRulesTest, RepeatsAnIncompleteRunOrAFailedDrillOnlyTwice) {
  EXPECT_EQ(CountJobs(kRun, 12h, kIncomplete), 3);
  EXPECT_EQ(CountJobs(kDrill, 3 * 24h, kFailed), 3);
  EXPECT_EQ(Warnings(), Problems{BackupProblem::kDrillFailed});
}

TEST_F(BackupRulesTest, AJumpOfTheClockNeitherFloodsNorStopsTheSchedule) {
  CountJobs(kRun, 24h);
  for (const std::chrono::hours jump : {8765h, -8765h, -50'003h, 7h, -7h, 50'003h}) {
    source_.JumpWall(jump);
    const int runs = CountJobs(kRun, 3 * 24h);
    EXPECT_TRUE(runs >= 2 && runs <= 4) << runs << " after a jump of " << jump.count();
    EXPECT_EQ(Warnings(), Problems()) << jump.count();
  }
}

TEST_F(BackupRulesTest, DoesNotRepeatTheRunOfAPeerWhoseClockIsAhead) {
  rules_.drills = {};
  Wait(15h + 29min);
  rules_.record.Add({.began = clock_.WallNow() + 50s + 10s, .target = rules_.target}, rules_.target);
  source_.Advance(10s);
  EXPECT_EQ(CountJobs(kRun, 1h), 0);
}

TEST_F(BackupRulesTest, ANewTargetGetsABackupAtOnce) {
  CountJobs(kRun, 1h);
  rules_.target = HashOfTarget("/backups/");
  EXPECT_FALSE(rules_.Due());
  rules_.target = HashOfTarget("s3://bucket");
  EXPECT_EQ(rules_.Due(), kRun);
}

TEST_F(BackupRulesTest, AnotherKeyOrEndpointIsANewTarget) {
  rules_.target = HashOfTarget("s3://bucket", "https://one.test", "key");
  CountJobs(kRun, 1h);
  rules_.target = HashOfTarget("s3://bucket", "https://two.test", "key");
  EXPECT_EQ(rules_.Due(), kRun);
  rules_.target = HashOfTarget("s3://bucket", "https://one.test", "new key");
  EXPECT_EQ(rules_.Due(), kRun);
  EXPECT_EQ(HashOfTarget("/backups", "https://one.test"), HashOfTarget("/backups"));
}

TEST_F(BackupRulesTest, WarnsOfAFirstBackupThatNeverEnds) {
  rules_.record.claim = WorkClaim{kRun, 0, "0-job", clock_.WallNow(), rules_.target};
  rules_.scheduled_for = 23h;
  Wait(23h);
  EXPECT_EQ(Warnings(), Problems());
  Wait(2h);
  EXPECT_EQ(Warnings(), Problems{BackupProblem::kRunOverdue});
}

TEST_F(BackupRulesTest, OnlyAClearlyLaterBackupShowsThatTheSiteHasLivedOn) {
  const base::WallTime restored = clock_.WallNow();
  Wait(1min);
  Record(kRun, kOk);
  Wait(2h);
  Record(kVerify, kOk);
  EXPECT_FALSE(rules_.record.HasLivedOnSince(restored));
  Record(kRun, kOk);
  EXPECT_TRUE(rules_.record.HasLivedOnSince(restored));
}

TEST_F(BackupRulesTest, WarnsOfALossInOlderBackupsUntilItsTargetIsFoundWhole) {
  rules_.record.NoteDamage({rules_.target, "a backup has lost data", true});
  Record(kRun, kOk);
  rules_.record.NoteDamage({.target = HashOfTarget("/other")});
  EXPECT_EQ(Warnings(), Problems{BackupProblem::kDamaged});

  rules_.record.NoteDamage({rules_.target, "a file was damaged", false});
  EXPECT_EQ(Warnings(), Problems());
  EXPECT_EQ(rules_.Findings().size(), 1u);
  rules_.record.NoteDamage({.target = rules_.target});
  EXPECT_TRUE(rules_.Findings().empty());
}

TEST_F(BackupRulesTest, TheRecordStaysSmallAndKeepsTheLastSuccesses) {
  CountJobs(kRun, 2min);
  for (std::uint32_t i = 0; i < 500; ++i) {
    rules_.record.Add({.kind = static_cast<WorkKind>(i % 3),
                       .result = kFailed,
                       .target = i % 2 == 0 ? rules_.target : 7,
                       .run = std::string(200, 'r'),
                       .bytes = UINT64_MAX,
                       .problem = std::string(5000, 'p')},
                      rules_.target);
    ASSERT_LT(base::EncodeRecord(rules_.record).size(), BackupRecord::kHistoryBytesMax + 100);
  }
  EXPECT_TRUE(rules_.LastSuccess(kRun, rules_.target) && rules_.LastSuccess(kDrill, rules_.target));
}

TEST(BackupRecord, MatchesItsGoldenSample) {
  const base::WallTime time(1'800'000'000s);
  const BackupRecord sample{.history = {{kDrill, kFailed, time, 1, 2, 3, "run", true, 4, 5, 6, 7, "problem"}},
                            .claim = WorkClaim{kDrill, 8, "8-job", time, 9},
                            .restored_run = "restored",
                            .is_paused = true,
                            .reported_problems = 10,
                            .damage = {11, "damage", true, 12}};
  EXPECT_TRUE(gateway::MatchesGoldenSample(sample));
}

}  // namespace
}  // namespace node
