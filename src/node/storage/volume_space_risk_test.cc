#include "node/storage/volume_space_risk.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace node {
namespace {

TEST(VolumeSpaceRisk, NeedsActionWhenTheFileSystemLacksWhatOverwritesCanTake) {
  using enum mffs::CopyOnWrite;
  struct Row {
    const char* label;
    VolumeSpace space;  // Size, allocated, free.
    bool needs_action;
    const char* advice;
  };
  const Row rows[] = {
      {"btrfs, however much is free", {kMissingNoCow, 1000, 1000, 1'000'000}, true, "chattr +C"},
      {"ZFS, new, room for all and a tenth", {kAlways, 1000, 0, 1100}, false, "refreservation"},
      {"ZFS, new, too little room", {kAlways, 1000, 0, 1099}, true, "refreservation"},
      {"ZFS, written, room for a tenth", {kAlways, 1000, 1020, 100}, false, "refreservation"},
      {"ZFS, written, pool nearly full", {kAlways, 1000, 1020, 99}, true, "refreservation"},
      {"snapshot, room for a second volume", {kSharedExtents, 1000, 1000, 1000}, false, "snapshot"},
      {"snapshot, too little room", {kSharedExtents, 1000, 1000, 999}, true, "snapshot"},
  };
  for (const Row& row : rows) {
    const auto risk = AssessVolumeSpace("/data/volume.mffs", row.space);
    ASSERT_TRUE(risk.has_value()) << row.label;
    EXPECT_EQ(risk->needs_action, row.needs_action) << row.label;
    EXPECT_THAT(risk->text, testing::HasSubstr(row.advice)) << row.label;
  }
}

TEST(VolumeSpaceRisk, IsNoneWhereOverwritesGoInPlace) {
  EXPECT_FALSE(AssessVolumeSpace("/data/volume.mffs", {.file_bytes = 1000, .allocated_bytes = 1000}).has_value());
}

}  // namespace
}  // namespace node
