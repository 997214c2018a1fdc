#include "migration/folder_progress.h"

#include <cstdint>

#include <gtest/gtest.h>

#include "base/record.h"
#include "store/account_value.h"

namespace migration {
namespace {

transfer::UidSet OddUidsBelow(std::uint32_t end) {
  transfer::UidSet set;
  for (std::uint32_t uid = 1; uid < end; uid += 2) set.Add(uid);
  return set;
}

TEST(FolderProgress, KeepsAllMatchesThatFit) {
  FolderProgress progress;
  progress.matches.taken = OddUidsBelow(100'000);
  const FolderProgress before = progress;
  progress.CutMatches();
  EXPECT_TRUE(progress == before);
}

TEST(FolderProgress, NeverFreesATakenMailOrInventsARecognisedOne) {
  constexpr std::uint32_t kUidsEnd = 150'000;
  FolderProgress progress;
  progress.matches = {.taken = OddUidsBelow(kUidsEnd), .recognised = OddUidsBelow(kUidsEnd)};
  progress.uids_copied = OddUidsBelow(kUidsEnd);
  progress.uids_left_out.assign(transfer::FolderReport::kLeftBehindListedMax, 4'000'000'000);
  progress.CutMatches();
  EXPECT_LE(base::EncodeRecord(progress).size(), store::kValueBytesMax);
  EXPECT_TRUE(progress.lacks_matches);
  for (std::uint32_t uid = 1; uid < kUidsEnd; uid += 2) {
    ASSERT_TRUE(progress.matches.taken.Contains(uid)) << uid;
    ASSERT_FALSE(progress.matches.recognised.Contains(uid + 1)) << uid;
    ASSERT_FALSE(progress.uids_copied.Contains(uid + 1)) << uid;
  }
}

TEST(FolderProgress, TakesAllOfAnOlderRecordForCopiedButWhatWasLeftOut) {
  FolderProgress progress{.uids_done = 4, .uids_left_out = {2}};
  progress.ReplaceMailbox({});
  progress.AdoptOlderRecord();
  for (std::uint32_t uid = 1; uid <= 4; ++uid) EXPECT_EQ(progress.WasDeletedWithMailbox(uid), uid % 2 == 1) << uid;
}

TEST(FolderProgress, DeletesNothingWithAMailboxIfTheSourceHasHiddenAll) {
  FolderProgress progress;
  progress.AdoptOlderRecord();
  progress.uids_done = 4;
  progress.ReplaceMailbox({});
  progress.AdoptOlderRecord();
  EXPECT_FALSE(progress.WasDeletedWithMailbox(1));
}

}  // namespace
}  // namespace migration
