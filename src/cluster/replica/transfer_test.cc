// The transfer of a replica resumes after an interruption, and keeps to the rate of moves.
#include <map>

#include "cluster/replica/move_rate.h"
#include "cluster/replica/replicas_testing.h"

namespace cluster::replica {
namespace {

TEST(MoveRate, AdmitsPartitionsInTurnAfterADebtIsRepaid) {
  MoveRate rate;
  rate.Set(1000);
  for (const std::uint32_t number : {1u, 2u}) rate.Enqueue(PartitionId(number));
  EXPECT_EQ(rate.Admit(), PartitionId(1));
  EXPECT_EQ(rate.Admit(), std::nullopt);
  rate.CountReceived(3000);
  rate.Enqueue(PartitionId(1));
  for (int tick = 0; tick < 30; ++tick) {
    EXPECT_EQ(rate.Admit(), std::nullopt);
    rate.Tick();
  }
  EXPECT_EQ(rate.Admit(), PartitionId(2));
}

// The last node gets a replica from the voters.
class Transfer : public ReplicasTest {
 protected:
  enum class Source : std::uint8_t { kLog, kSnapshot };

  void Begin(Source source, const std::vector<std::uint32_t>& voters) {
    target_ = voters.back() + 1;
    rig_.emplace(target_, 1, [] { return MakeCore(); });
    for (std::uint32_t node = 1; node <= target_; ++node) rig().SetPacks(node, Packs::kWhenWritten);
    rig().Found(kBox, voters);
    mails_.clear();
    PutMails(160);
    ASSERT_TRUE(rig().RunUntil([&] { return rig().AreEqual(kBox); }));
    for (const std::uint32_t node : voters) {
      if (source == Source::kSnapshot) Snapshot(node);
    }
    bytes_ = LiveBytes(rig(), 1);
  }
  // The long names give the snapshot many pieces.
  void PutMails(int count) {
    for (int n = 0; n < count; ++n) {
      const std::string mail = MailText(mails_.size(), n % 40 == 3 ? 300'000 : 50'000);
      mails_[PutNow(rig(), kBox, std::string(5'000, 'n'), mail)] = mail;
    }
  }
  void Snapshot(std::uint32_t node) {
    ASSERT_TRUE(rig().RunUntil([&] {
      if (LogOf(node).in_force.reached == LogOf(node).applied) return true;
      rig().TakeSnapshot(node, kBox);
      return false;
    }));
  }
  // Cuts the link when so many more bytes have crossed it.
  void InterruptAfter(std::uint64_t bytes) {
    const std::uint32_t leader = rig().AwaitLeader(kBox);
    const std::uint64_t until = Received() + bytes;
    rig().Mend(leader, target_);
    rig().Throttle(leader, target_, bytes);
    if (target().SelfOf(kBox) == raft::MemberId()) BeginJoin(rig(), kBox, target_);
    ASSERT_TRUE(rig().RunUntil([&] { return Received() >= until; }));
    rig().Cut(leader, target_);
    Pass(5);
    ASSERT_FALSE(IsComplete());
  }
  void ExpectAllMail() {
    ASSERT_TRUE(rig().RunUntil([&] { return IsComplete(); }));
    EXPECT_EQ(rig().at(target_).keeper->states[kBox].kept.size(), mails_.size());
    for (const auto& [index, mail] : mails_) ExpectMail(rig(), target_, index, mail);
  }
  void ExpectAllMailAfterRestart() {
    rig().CutPower(target_);
    rig().Start(target_);
    ExpectAllMail();
  }
  void RemoveFirst(int count) {
    for (int n = 0; n < count; ++n) RemoveNow(rig(), mails_.extract(mails_.begin()).key());
  }
  void Pass(int steps) {
    for (int step = 0; step < steps; ++step) rig().Step();
  }
  std::uint64_t Received() {
    std::uint64_t bytes = 0;
    for (const auto& [node, count] : rig().at(target_).received_bytes) bytes += count;
    return bytes;
  }
  bool IsComplete() { return target().EndOf(kBox).has_value() && rig().AreEqual(kBox); }
  const replog::Partition& LogOf(std::uint32_t node) { return *rig().at(node).log->replicas().Of(kBox); }
  Replicas& target() { return *rig().at(target_).replicas; }
  ClusterRig& rig() { return *rig_; }

  std::optional<ClusterRig> rig_;
  std::map<Index, std::string> mails_;
  std::uint32_t target_ = 0;
  std::uint64_t bytes_ = 0;
};

TEST_F(Transfer, FiveInterruptionsCostAtMostAFifthMore) {
  for (const Source source : {Source::kSnapshot, Source::kLog}) {
    SCOPED_TRACE(static_cast<int>(source));
    Begin(source, {1});
    LetJoin(rig(), kBox, target_);
    const std::uint64_t uninterrupted = Received();
    Begin(source, {1});
    for (int n = 0; n < 5; ++n) InterruptAfter(uninterrupted / 6);
    rig().Mend(1, target_);
    ExpectAllMail();
    RecordProperty(source == Source::kLog ? "log_percent" : "snapshot_percent",
                   std::to_string(100 * Received() / uninterrupted));
    EXPECT_LE(Received(), uninterrupted * 12 / 10);
    ExpectAllMailAfterRestart();
  }
}

TEST_F(Transfer, ResumesFromAnotherLeader) {
  Begin(Source::kSnapshot, {1, 2, 3});
  InterruptAfter(bytes_ / 2);
  rig().CutPower(rig().LeaderOf(kBox));
  ExpectAllMail();
  EXPECT_LE(Received(), bytes_ * 12 / 10);
  ExpectAllMailAfterRestart();
}

TEST_F(Transfer, ResumesFromANewerSnapshotAndReleasesTheMailThatItLacks) {
  Begin(Source::kSnapshot, {1});
  InterruptAfter(bytes_ / 2);
  RemoveFirst(20);
  OutrunAbsent(rig());
  rig().Mend(1, target_);
  ExpectAllMail();
  EXPECT_LE(Received(), bytes_ * 12 / 10);
  for (const std::uint32_t node : {1u, target_}) Snapshot(node);
  EXPECT_LT(LiveBytes(rig(), target_), LiveBytes(rig(), 1) + 50'000);
  ExpectAllMailAfterRestart();
}

TEST_F(Transfer, SkipsMailThatWasRemovedAfterTheSnapshot) {
  Begin(Source::kSnapshot, {1});
  RemoveFirst(5);
  BeginJoin(rig(), kBox, target_);
  ExpectAllMail();
  ExpectAllMailAfterRestart();
}

TEST_F(Transfer, TakesTheEntriesOfAnotherLeaderThatHasNoSnapshot) {
  Begin(Source::kLog, {1, 2, 3});
  Snapshot(rig().LeaderOf(kBox));
  InterruptAfter(bytes_ / 2);
  rig().CutPower(rig().LeaderOf(kBox));
  ExpectAllMail();
  EXPECT_LT(LiveBytes(rig(), target_), bytes_ + 50'000);
  ExpectAllMailAfterRestart();
}

TEST_F(Transfer, ReleasesItsSpaceIfItNeverResumes) {
  Begin(Source::kSnapshot, {1});
  const std::function<void()> endings[] = {
      [&] { Pass(400); },
      [&] {
        ASSERT_TRUE(rig().Run(rig().at(target_).volume->Checkpoint()).has_value());
        rig().CutPower(target_);
        rig().Start(target_);
        rig().Cut(1, target_);
      },
      [&] { ASSERT_TRUE(rig().Run(target().Leave(kBox, base::WallTimeOf(1))).has_value()); }};
  for (const auto& end : endings) {
    SCOPED_TRACE(&end - endings);
    InterruptAfter(bytes_ / 2);
    EXPECT_GT(LiveBytes(rig(), target_), bytes_ / 3);
    end();
    EXPECT_LT(LiveBytes(rig(), target_), 50'000u);
  }
}

TEST_F(Transfer, EndsWhenItsReplicaIsToLeave) {
  Begin(Source::kSnapshot, {1});
  target().SetMoveRate(100'000);
  BeginJoin(rig(), kBox, target_);
  Pass(50);
  ASSERT_FALSE(rig().Run(target().Leave(kBox, base::WallTimeOf(1))).has_value());
  Pass(10);
  EXPECT_TRUE(rig().Run(target().Leave(kBox, base::WallTimeOf(1))).has_value());
}

TEST_F(Transfer, KeepsToTheRateOfMovesUntilThatIsLifted) {
  constexpr std::uint64_t kRate = 200'000;
  for (const Source source : {Source::kSnapshot, Source::kLog}) {
    SCOPED_TRACE(static_cast<int>(source));
    Begin(source, {1});
    target().SetMoveRate(kRate);
    BeginJoin(rig(), kBox, target_);
    Pass(150);
    EXPECT_GT(Received(), 13 * kRate);
    EXPECT_LT(Received(), 18 * kRate);
    target().SetMoveRate(0);
    Pass(30);
    EXPECT_TRUE(IsComplete());
  }
}

TEST_F(Transfer, AVoterThatReturnsGetsOnlyTheMailThatItMissedWhateverTheRateOfMoves) {
  for (const Source source : {Source::kSnapshot, Source::kLog}) {
    SCOPED_TRACE(static_cast<int>(source));
    Begin(Source::kSnapshot, {1, 2, 3});
    const std::uint32_t leader = rig().LeaderOf(kBox);
    target_ = leader % 3 + 1;
    rig().CutPower(target_);
    const std::uint64_t before = Received();
    PutMails(40);
    if (source == Source::kSnapshot) OutrunAbsent(rig());
    const std::uint64_t missed = LiveBytes(rig(), leader) - bytes_;
    const std::uint64_t rows = source == Source::kSnapshot ? LogOf(leader).in_force.bytes : 0;
    rig().Start(target_);
    target().SetMoveRate(10);
    ExpectAllMail();
    EXPECT_LE(Received() - before, missed * 11 / 10 + rows);
  }
}

}  // namespace
}  // namespace cluster::replica
