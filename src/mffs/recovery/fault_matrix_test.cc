// Faults of the device, each at every one of its operations in turn: errors, short writes, hangs, writes that go astray
// or are claimed and lost, and rot in every sector. docs/testing.md, "Faults".
#include <functional>
#include <set>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "base/sample_testing.h"
#include "mffs/format/format.h"
#include "mffs/recovery/crash_matrix_testing.h"
#include "mffs/recovery/recovery.h"

namespace mffs {
namespace {

using Kind = PlantedFault::Kind;
using namespace std::chrono_literals;

// What a fault is tried with. The last mail is a witness: its block proves that all before it was acknowledged.
const std::vector<std::vector<LogOp>>& Workloads() {
  static const std::vector<std::vector<LogOp>> workloads = {
      {LogOp::kMulti, LogOp::kRelease, LogOp::kSmall},
      {LogOp::kSeal, LogOp::kCheckpoint, LogOp::kSmall},
      {LogOp::kClean, LogOp::kSmall},
      {LogOp::kSmall, LogOp::kSnapshot, LogOp::kRelease, LogOp::kSmall},
  };
  return workloads;
}

// One run on a device with a fault, and all that it leaves.
class FaultyRun {
 public:
  FaultyRun(const std::vector<LogOp>& ops, const PlantedFault& fault, bool close)
      : run_(AgedDisk(), {.ops = ops, .close = close, .write_deadline = DeadlineFor(fault)}), is_closed_(close) {
    run_.machine.device.Plant(fault);
    failure_ = run_.Run({});
  }

  bool opened() const { return run_.machine.volume != nullptr; }
  const std::string& failure() const { return failure_; }
  // Whether the volume has said that something is damaged.
  bool has_reported() const {
    return opened() && (!run_.machine.volume->recovery().corruptions.empty() ||
                        (!is_closed_ && run_.machine.volume->Status().corrupt_blocks > 0));
  }

  // Acknowledged records that the volume, still open, gives back with other bytes.
  std::vector<std::string> WrongBytes(bool may_fail) {
    std::vector<std::string> wrong;
    if (!opened() || is_closed_) return wrong;
    run_.machine.device.ClearFaults();
    const auto places = run_.log.places();
    for (const auto& [key, place] : places) {
      const auto record = run_.machine.Read(place);
      const bool is_right = record.has_value() && record->body == BodyOf(run_.log.model, key);
      const bool is_reported = !record.has_value() && record.error().code() == base::Errc::kCorrupt;
      if (!is_right && !(may_fail && is_reported)) {
        wrong.push_back(fmt::format("type {} index {}: {}", key.type, key.index,
                                    record.has_value() ? "wrong bytes" : record.error().message()));
      }
    }
    return wrong;
  }

  // What a restart may find, with the power cut now.
  std::vector<SimImage> Left() const {
    const SimCut cut = run_.machine.device.IfCutNow();
    std::vector<SimImage> left;
    std::set<std::uint64_t> seen;
    for (const WriteFate all : {WriteFate::kLost, WriteFate::kKept, WriteFate::kTornHead, WriteFate::kTornTail}) {
      const std::vector<WriteFate> fates(cut.UnflushedUnits().size(), all);
      SimImage image = cut.ImageAfter(fates, 1);
      if (seen.insert(image.Hash()).second) left.push_back(std::move(image));
    }
    for (std::uint64_t seed = 1; seed <= 3; ++seed) {
      SimImage image = cut.ImageAfter(seed);
      if (seen.insert(image.Hash()).second) left.push_back(std::move(image));
    }
    return left;
  }
  const LogModel& model() const { return run_.log.model; }
  SimCounters counters() const { return run_.machine.device.counters(); }

 private:
  static std::chrono::milliseconds DeadlineFor(const PlantedFault& fault) {
    return fault.kind == Kind::kHang ? 20ms : 30s;
  }
  LogRun run_;
  bool is_closed_;
  std::string failure_;
};

SimCounters CountersOf(const std::vector<LogOp>& ops, bool close) {
  // One that never strikes.
  const FaultyRun run(ops, {.skip = PlantedFault::kAlways}, close);
  CHECK(run.failure().empty());
  return run.counters();
}

std::vector<std::string> ComplaintsAbout(const SimImage& image, const LogModel& model,
                                         const LogDamage* damage = nullptr) {
  TestMachine machine(image);
  const auto opened = machine.Open();
  if (!opened.has_value()) return {opened.error().message()};
  return LogCheck::Complaints(machine, model, damage);
}

// Runs each workload with the fault at each of its writes, with and without closing, until something failed. Returns
// the number of runs.
std::uint64_t ForEachWrite(PlantedFault fault, const std::function<void(FaultyRun&)>& expect) {
  base::Sampler faults(5);
  std::uint64_t tried = 0;
  for (const auto& ops : Workloads()) {
    for (const bool close : {false, true}) {
      const std::uint64_t writes = CountersOf(ops, close).writes;
      for (fault.skip = 0; fault.skip < writes; ++fault.skip) {
        if (faults.SkipsNext()) continue;
        SCOPED_TRACE(NameOf(ops) + (close ? " and close" : "") + ", write " + std::to_string(fault.skip));
        FaultyRun run(ops, fault, close);
        ++tried;
        expect(run);
        if (testing::Test::HasFailure()) return tried;
      }
    }
  }
  std::printf("%llu runs\n", static_cast<unsigned long long>(tried));
  return tried;
}

// --- Sync failures ---

struct Failure {
  std::string name;
  PlantedFault fault;
};

class SyncFailures : public testing::TestWithParam<Failure> {};

TEST_P(SyncFailures, OfAnyWriteLeadToNoFalseAcknowledgement) {
  const std::uint64_t tried = ForEachWrite(GetParam().fault, [](FaultyRun& run) {
    EXPECT_THAT(run.WrongBytes(false), testing::IsEmpty());
    for (const SimImage& image : run.Left()) {
      EXPECT_THAT(ComplaintsAbout(image, run.model()), testing::IsEmpty());
    }
  });
  EXPECT_GT(tried, base::SampleOrWhole(30u, 150u));
}

INSTANTIATE_TEST_SUITE_P(Each, SyncFailures,
                         testing::Values(Failure{"Once", {.kind = Kind::kFail}},
                                         Failure{"TwiceThenSuccess", {.kind = Kind::kFail, .times = 2}},
                                         Failure{"Always", {.kind = Kind::kFail, .times = PlantedFault::kAlways}},
                                         Failure{"ShortOnce", {.kind = Kind::kShort}},
                                         Failure{"ShortAlways", {.kind = Kind::kShort, .times = PlantedFault::kAlways}},
                                         Failure{"Hang", {.kind = Kind::kHang}}),
                         [](const auto& info) { return info.param.name; });

TEST(RecoveryFailures, AFlushThatFailsOrHangsOpensNothingAndChangesNothing) {
  for (const Kind kind : {Kind::kFail, Kind::kHang}) {
    const FaultyRun run({LogOp::kSmall}, {.kind = kind, .on = SimOperation::kFlush}, true);
    EXPECT_FALSE(run.opened());
    EXPECT_EQ(run.counters().writes, 0u);
    for (const SimImage& image : run.Left()) {
      EXPECT_THAT(ComplaintsAbout(image, AgedDisk().model), testing::IsEmpty());
    }
  }
}

// Of the mount and of cleaning: like rot, so reported if it harms anything.
TEST(RecoveryFailures, AReadThatFailsIsReportedOrHarmless) {
  base::Sampler faults(5);
  std::uint64_t tried = 0;
  for (const auto& ops : Workloads()) {
    const std::uint64_t reads = CountersOf(ops, false).reads;
    for (const Kind kind : {Kind::kFail, Kind::kShort}) {
      for (std::uint64_t read = 0; read < reads; ++read) {
        if (faults.SkipsNext()) continue;
        SCOPED_TRACE(NameOf(ops) + ", read " + std::to_string(read));
        FaultyRun run(ops, {.kind = kind, .on = SimOperation::kRead, .skip = read}, false);
        ++tried;
        if (!run.opened() || run.has_reported()) continue;
        EXPECT_THAT(run.WrongBytes(false), testing::IsEmpty());
        for (const SimImage& image : run.Left()) {
          EXPECT_THAT(ComplaintsAbout(image, run.model()), testing::IsEmpty());
        }
        if (testing::Test::HasFailure()) return;
      }
    }
  }
  EXPECT_GT(tried, base::SampleOrWhole(20u, 100u));
}

// Of an opening that finds mail behind the checkpoint: what the second try brings is not lost, and what does not come
// is not taken for lost.
TEST(RecoveryFailures, AReadThatFailsOnceOrHangsHarmsNoOpening) {
  base::Sampler faults(5);
  std::uint64_t refused = 0;
  for (const auto& ops : Workloads()) {
    const FaultyRun run(ops, {.skip = PlantedFault::kAlways}, false);
    const SimImage image = run.Left().front();
    TestMachine unharmed(image);
    ASSERT_TRUE(unharmed.Open());
    const std::uint64_t reads = unharmed.device.counters().reads;
    for (std::uint64_t read = 0; read < 2 * reads && !HasFailure(); ++read) {
      if (faults.SkipsNext()) continue;
      const Kind kind = read < reads ? Kind::kFail : Kind::kHang;
      SCOPED_TRACE(NameOf(ops) + (kind == Kind::kFail ? ", failing" : ", hanging") + " read " +
                   std::to_string(read % reads));
      TestMachine machine(image);
      machine.device.Plant({.kind = kind, .on = SimOperation::kRead, .skip = read % reads});
      VolumeOptions options = TestMachine::Options();
      if (kind == Kind::kHang) options.write_deadline = 2ms;
      const auto opened = machine.Open(options);
      if (opened.has_value()) {
        EXPECT_THAT(LogCheck::Complaints(machine, run.model()), testing::IsEmpty());
        continue;
      }
      ++refused;
      EXPECT_EQ(kind, Kind::kHang);
      EXPECT_EQ(opened.error().code(), base::Errc::kTimeout);
    }
  }
  EXPECT_GT(refused, base::SampleOrWhole(2u, 20u));
}

// --- Writes that the device lost or put elsewhere ---

struct Lie {
  std::string name;
  PlantedFault fault;
};

class LyingDevice : public testing::TestWithParam<Lie> {};

// The last mail is lost without a trace if its own write is: nothing on the disk differs from a power cut during it.
LogModel WithoutWitness(LogModel model) {
  if (!model.mails.empty()) model.mails.rbegin()->second.acknowledged = false;
  return model;
}

TEST_P(LyingDevice, IsFoundOutOrHasHarmedNothing) {
  const LogDamage somewhere{.is_anywhere = true};
  std::uint64_t reported = 0;
  const std::uint64_t tried = ForEachWrite(GetParam().fault, [&](FaultyRun& run) {
    EXPECT_THAT(run.WrongBytes(true), testing::IsEmpty());
    const LogModel model = WithoutWitness(run.model());
    for (const SimImage& image : run.Left()) {
      EXPECT_THAT(ComplaintsAbout(image, model, &somewhere), testing::IsEmpty());
      TestMachine machine(image);
      if (machine.Open().has_value()) reported += machine.volume->recovery().corruptions.empty() ? 0 : 1;
    }
  });
  std::printf("%llu with corruption reported at the next opening\n", static_cast<unsigned long long>(reported));
  EXPECT_GT(tried, base::SampleOrWhole(30u, 150u));
  EXPECT_GT(reported, base::SampleOrWhole(2u, 20u));
}

INSTANTIATE_TEST_SUITE_P(
    Each, LyingDevice,
    testing::Values(Lie{"LosesAWrite", {.kind = Kind::kLose}},
                    Lie{"WritesToTheNextSector", {.kind = Kind::kMisdirect, .shift_bytes = kSectorBytes}},
                    Lie{"WritesToAnotherSegment", {.kind = Kind::kMisdirect, .shift_bytes = 7 * kMiB}},
                    Lie{"WritesToAnotherPlace", {.kind = Kind::kMisdirect, .shift_bytes = 3 * kMiB + 2 * kSectorBytes}},
                    Lie{"WritesBeforeItsPlace", {.kind = Kind::kMisdirect, .shift_bytes = 27 * kMiB - kSectorBytes}}),
    [](const auto& info) { return info.param.name; });

// --- Torn against rotten ---

// What a sector holds.
struct SectorContent {
  LogDamage damage;                 // If it is lost.
  std::vector<std::uint64_t> hits;  // Offsets on the device, one in each record that touches it.
};

// All live records of an image, by sector.
class ContentMap {
 public:
  explicit ContentMap(const SimImage& image) {
    TestMachine machine(image);
    const auto recovered = async::RunTask(machine.context, Recover(&machine.device, 30s, RecoveryBase::kSuperblock));
    CHECK(recovered.has_value());
    geometry_ = recovered->superblock.geometry;
    const RecordReader reader(&machine.device, geometry_, 30s);
    const auto before =
        async::RunTask(machine.context, LoadCheckpoint(&reader, geometry_, recovered->superblock.previous.root));
    CHECK(before.has_value());
    for (const Location& location : recovered->base.Records()) {
      const auto set_snapshot = [&before](LogDamage& damage) { damage.snapshot = std::stoull(before->owner_state); };
      ForEachSector(location, set_snapshot);
    }
    CHECK(machine.Open().has_value());
    for (const SeenRecord& seen : machine.Scan()) {
      if (seen.is_live) ForEachSector(seen.location, [&seen](LogDamage& damage) { damage.records.insert(seen.key); });
    }
  }

  SectorContent Of(std::uint64_t sector) const {
    const auto found = sectors_.find(sector);
    return found == sectors_.end() ? SectorContent() : found->second;
  }

 private:
  void ForEachSector(const Location& location, const std::function<void(LogDamage&)>& note) {
    const std::uint64_t from = geometry_.SegmentOffset(location.segment) + location.offset;
    const std::uint64_t to = from + location.size;
    for (std::uint64_t sector = from / kSectorBytes; sector * kSectorBytes < to; ++sector) {
      SectorContent& content = sectors_[sector];
      content.hits.push_back((std::max(from, sector * kSectorBytes) + std::min(to, (sector + 1) * kSectorBytes)) / 2);
      note(content.damage);
    }
  }

  Geometry geometry_;
  std::map<std::uint64_t, SectorContent> sectors_;
};

// What rot makes of a sector: a bit flipped in each record that it holds, one where headers are, one anywhere; and
// zeroes.
std::vector<SimImage> RottenImages(const SimImage& image, std::uint64_t sector, std::vector<std::uint64_t> hits) {
  std::vector<SimImage> rotten;
  if (image.Sector(sector)) {
    hits.push_back(sector * kSectorBytes + sector * 11 % 64);
    hits.push_back(sector * kSectorBytes + sector * 1237 % kSectorBytes);
    rotten.push_back(image);
    rotten.back().SetSector(sector, nullptr);
  }
  for (const std::uint64_t hit : hits) {
    rotten.push_back(image);
    rotten.back().FlipBit(hit, static_cast<int>(sector % 8));
  }
  return rotten;
}

TEST(RotMatrix, RotInAnySectorIsNeverASilentCutAndHarmsOnlyWhatItTouches) {
  base::Sampler images(5);
  std::uint64_t tried = 0;
  for (const auto& ops : Workloads()) {
    FaultyRun run(ops, {.skip = PlantedFault::kAlways}, false);
    const LogModel model = WithoutWitness(run.model());
    const SimImage image = run.Left().front();
    const ContentMap contents(image);
    for (std::uint64_t sector = 0; sector < image.size_bytes() / kSectorBytes; ++sector) {
      const SectorContent content = contents.Of(sector);
      SCOPED_TRACE(NameOf(ops) + ", sector " + std::to_string(sector));
      for (const SimImage& rotten : RottenImages(image, sector, content.hits)) {
        if (images.SkipsNext()) continue;
        EXPECT_THAT(ComplaintsAbout(rotten, model, &content.damage), testing::IsEmpty());
        ++tried;
      }
      if (testing::Test::HasFailure()) return;
    }
  }
  std::printf("%llu rotten images\n", static_cast<unsigned long long>(tried));
  EXPECT_GT(tried, base::SampleOrWhole(240u, 1200u));
}

}  // namespace
}  // namespace mffs
