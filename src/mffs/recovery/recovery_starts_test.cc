// Starts of volumes with so many segments that not all of them are looked at.
#include "mffs/recovery/recovery_starts.h"

#include <cstdio>

#include <gtest/gtest.h>

#include "base/random.h"
#include "base/seed_testing.h"
#include "mffs/recovery/crash_matrix_testing.h"
#include "mffs/volume_testing.h"

namespace mffs {
namespace {

constexpr std::uint64_t kGiB = std::uint64_t{1} << 30;

std::uint64_t ReadsOfAStart(std::uint64_t volume_bytes, std::uint32_t segment_bytes) {
  ModelOwner owner;
  std::optional<SimImage> image;
  {
    TestMachine machine{SimImage(volume_bytes)};
    EXPECT_TRUE(machine.Format(segment_bytes));
    EXPECT_TRUE(machine.Open());
    machine.Start(&owner);
    for (std::uint64_t i = 1; i <= 20; ++i) {
      EXPECT_TRUE(machine.Append(Stream::kMailbox, TestKey(i), "head", std::string(100'000, 'm')));
      if (i % 8 == 0) EXPECT_TRUE(machine.Checkpoint());
    }
    machine.device.CutPowerNow();
    image = machine.device.ImageAfter(1);
  }
  TestMachine machine(*std::move(image));
  EXPECT_TRUE(machine.Open());
  const std::uint64_t reads = machine.device.counters().reads;
  EXPECT_EQ(machine.Scan().size(), 20u);
  return reads;
}

TEST(LargeVolume, StartsWithHardlyMoreReadsThanASmallOne) {
  const std::uint64_t small = ReadsOfAStart(16 * kGiB, 16u << 20);
  const std::uint64_t large = ReadsOfAStart(10'240 * kGiB, 64u << 20);
  std::printf("MEASURED %llu %llu\n", static_cast<unsigned long long>(small),
              static_cast<unsigned long long>(large));  // For bench/storage/size.py.
  EXPECT_LE(large, small + 200);
}

// A volume whose beginning was full, and is free again.
TEST(LargeVolume, FindsWhatWasTakenFarFromItsBeginning) {
  constexpr std::uint64_t kSegments = RecoveryStarts::kAllUpTo + 500;
  VolumeOptions options = TestMachine::Options();
  options.claim_unused = [](std::uint64_t offset, std::uint64_t) { return offset > 1'000 * kMiB; };
  ModelOwner owner;
  std::optional<SimImage> image;
  {
    TestMachine machine{SimImage((kSegments + 2) * kMiB)};
    ASSERT_TRUE(machine.Format());
    ASSERT_TRUE(machine.Open(options));
    machine.Start(&owner);
    ASSERT_TRUE(machine.Append(Stream::kMailbox, TestKey(1), "head", "before"));
    ASSERT_TRUE(machine.Checkpoint());
    for (std::uint64_t i = 2; i <= 10; ++i) {
      ASSERT_TRUE(machine.Append(Stream::kMailbox, TestKey(i), "head", std::string(400'000, 'm')));
    }
    machine.device.CutPowerNow();
    image = machine.device.ImageAfter(1);
  }
  TestMachine machine(*std::move(image));
  ASSERT_TRUE(machine.Open());
  EXPECT_EQ(machine.Scan().size(), 10u);
}

// `next` is the number of a record that no life has used: what was given up may still be seen.
async::Task<void> Live(ModelOwner* owner, std::uint64_t* next, base::Random* random) {
  for (int i = 0; i < 30; ++i) {
    const std::uint64_t index = (*next)++;
    ModelRecord& record = owner->records[index];
    record.head = "head " + std::to_string(index);
    record.body = std::string(300'000, static_cast<char>('a' + index % 26));
    const Stream stream = random->OneIn(2) ? Stream::kMailbox : Stream::kTransit;
    const auto location = co_await owner->volume->AppendCopy(stream, TestKey(index), record.head, record.body);
    if (location.has_value()) record.location = *location;
    for (auto& [number, old] : owner->records) {
      if (!old.location.has_value() || old.release_begun || !random->OneIn(12)) continue;
      old.release_begun = true;
      owner->volume->Release(*old.location);
    }
    if (random->OneIn(10)) base::Ignore(co_await owner->volume->Checkpoint());
  }
}

// Segments are taken, given up and taken again; some lives end before their first checkpoint.
TEST(LargeVolume, LosesNothingByPowerCutsInARow) {
  constexpr std::uint64_t kSegments = RecoveryStarts::kAllUpTo + 500;
  const std::uint64_t first_seed = base::GivenSeed().value_or(base::SecureRandom64() % 1'000'000);
  for (std::uint64_t seed = first_seed; seed < first_seed + 3 && !HasFailure(); ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    base::Random random(seed);
    ModelOwner owner;
    std::uint64_t next = 1;
    SimImage image((kSegments + 2) * kMiB);
    {
      TestMachine machine(image);
      ASSERT_TRUE(machine.Format());
      image = machine.device.Snapshot();
    }
    for (int life = 0; life < 12 && !HasFailure(); ++life) {
      TestMachine machine(image, random.Next());
      ASSERT_TRUE(machine.Open());
      ExpectMatches(machine, owner);
      owner.Adopt(machine);
      machine.device.CutPowerAfter(1 + random.Below(life % 3 == 0 ? 12 : 150));
      machine.Start(&owner);
      bool ended = false;
      asio::co_spawn(machine.context, Live(&owner, &next, &random), [&](const std::exception_ptr&) { ended = true; });
      machine.context.restart();
      while (!machine.device.PowerWasCut() && machine.context.poll_one() > 0) {
      }
      if (!machine.device.PowerWasCut()) machine.device.CutPowerNow();
      image = machine.device.ImageAfter(random.Next());
      // What is left of the life meets errors only.
      machine.device.FailWhatWasCut();
      machine.context.restart();
      while (!ended) CHECK(machine.context.run_one() > 0);
    }
  }
}

}  // namespace
}  // namespace mffs
