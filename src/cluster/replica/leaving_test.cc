// A node gives a copy up, and may get a new one later.
#include <map>

#include "base/sample_testing.h"
#include "cluster/replica/replicas_testing.h"
#include "mffs/check/volume_check.h"
#include "mffs/format/format.h"
#include "replog/format.h"

namespace cluster::replica {
namespace {

using base::Errc;
using base::Result;
using Kind = raft::MemberChange::Kind;

constexpr std::uint32_t kLeaver = 2;
const base::WallTime kThen = base::WallTimeOf(1'000'000);

// Node 1 votes alone, and node 2 has all: mails small and large, in a snapshot and behind it.
class Leaving : public ReplicasTest {
 protected:
  void Begin(std::uint64_t seed = 1) {
    rig_.emplace(2, seed, [] { return MakeCore(); });
    rig().Found(kBox, {1});
    rig().AwaitLeader(kBox);
    empty_bytes_ = LiveBytes(rig(), kLeaver);
    LetJoin(rig(), kBox, kLeaver);
    mails_.clear();
    PutEach();
    rig().TakeSnapshot(kLeaver, kBox);
    ASSERT_TRUE(rig().RunUntil([&] { return LogOf().in_force.reached != Index(); }));
    PutEach();
    member_ = leaver().SelfOf(kBox);
  }
  void PutEach() {
    for (const std::size_t bytes : {std::size_t{60'000}, kLarge}) {
      const std::string mail = MailText(mails_.size(), bytes);
      mails_[PutNow(rig(), kBox, "kept", mail)] = mail;
    }
    ASSERT_TRUE(rig().RunUntil([&] { return rig().AreEqual(kBox); }));
  }
  void Change(Kind kind, raft::MemberId member) {
    ASSERT_TRUE(Finish(rig().at(1).replicas->Change(kBox, {{kind, member}})).has_value());
  }
  void RemoveAndLeave() {
    Change(Kind::kRemove, member_);
    ASSERT_TRUE(rig().RunUntil([&] { return Finish(leaver().Leave(kBox, kThen)).has_value(); }));
  }
  void LoseAnEntry() {
    const Index rotten = std::prev(mails_.end(), 2)->first;
    const mffs::Location place = rig().at(kLeaver).keeper->states[kBox].kept.at(rotten).body.extents.front();
    PutEach();
    rig().Rot(kLeaver, place, 10);
    Restart();
    ASSERT_EQ(leaver().SelfOf(kBox), raft::MemberId()) << "the damage was not noticed";
  }
  // The node starts again afterwards. True: the erasure had ended within so many operations.
  bool EraseUntilThePowerIsCut(std::uint64_t operations) {
    rig().at(kLeaver).device->CutPowerAfter(operations);
    const bool is_erased = Finish(leaver().Erase(kBox)).has_value();
    rig().CutPower(kLeaver);
    if (image_.has_value()) rig().at(kLeaver).image = *std::exchange(image_, std::nullopt);
    rig().Start(kLeaver);
    return is_erased;
  }
  // `removed_bytes`: of mails that still lie in the log.
  void JoinAgainAndExpectAll(std::uint64_t removed_bytes = 0) {
    const raft::MemberId next{raft::NodeId(kLeaver), member_.life + 1};
    const Result<> joined = Finish(leaver().Join(kBox, next));
    ASSERT_TRUE(joined.has_value()) << joined.error().message();
    Change(Kind::kLearner, member_ = next);
    ASSERT_TRUE(rig().RunUntil([&] { return !leaver().MembersOf(kBox).voters.empty(); }));
    PutEach();
    for (const bool is_restarted : {false, true}) {
      if (is_restarted) Restart();
      ASSERT_TRUE(rig().RunUntil([&] { return rig().AreEqual(kBox); }));
      for (const auto& [index, mail] : mails_) ExpectMail(rig(), kLeaver, index, mail);
    }
    std::uint64_t bytes = removed_bytes;
    for (const auto& [index, mail] : mails_) bytes += mail.size();
    EXPECT_LT(LiveBytes(rig(), kLeaver), bytes + 50'000) << "the old copy keeps some of its room";
  }
  void Restart() {
    rig().CutPower(kLeaver);
    rig().Start(kLeaver);
  }

  // With time going on. Errors: kIo (the power of node 2 was cut first).
  Result<> Finish(async::Task<Result<>> task) {
    std::optional<Result<>> result;
    async::TaskGroup tasks(rig().executor(), "test");
    tasks.Spawn(Keep(std::move(task), &result));
    mffs::SimDevice& device = *rig().at(kLeaver).device;
    EXPECT_TRUE(rig().RunUntil([&] { return result.has_value() || device.PowerWasCut(); }));
    if (device.PowerWasCut()) {
      image_ = device.ImageAfter(1);
      device.FailWhatWasCut();
    }
    rig().Run(tasks.Stop());
    return image_.has_value() ? base::Error(Errc::kIo, "the power was cut") : *result;
  }
  const replog::Partition& LogOf() { return *rig().at(kLeaver).log->replicas().Of(kBox); }
  Replicas& leaver() { return *rig().at(kLeaver).replicas; }
  ClusterRig& rig() { return *rig_; }

  std::optional<ClusterRig> rig_;
  std::map<Index, std::string> mails_;
  raft::MemberId member_;
  std::uint64_t empty_bytes_ = 0;
  std::optional<mffs::SimImage> image_;  // At a cut.

 private:
  static async::Task<void> Keep(async::Task<Result<>> task, std::optional<Result<>>* result) {
    *result = co_await std::move(task);
  }
};

TEST_F(Leaving, ItsMailStaysInTheTrashUntilThatIsErased) {
  Begin();
  EXPECT_EQ(Finish(leaver().Erase(kBox)).error().code(), Errc::kExists);
  RemoveAndLeave();
  Restart();
  EXPECT_EQ(leaver().SelfOf(kBox), raft::MemberId());
  EXPECT_EQ(leaver().Trash(), (std::map{std::pair(kBox, kThen)}));
  for (const auto& [index, mail] : mails_) ExpectMail(rig(), kLeaver, index, mail);

  ASSERT_TRUE(Finish(leaver().Erase(kBox)).has_value());
  Restart();
  EXPECT_TRUE(leaver().Trash().empty());
  EXPECT_TRUE(rig().at(kLeaver).keeper->states[kBox].kept.empty());
  EXPECT_LT(LiveBytes(rig(), kLeaver), empty_bytes_ + 20'000);
}

// Else the next start would take the volume for one that was set back.
TEST_F(Leaving, TheProgressOfItsNodeNeverFalls) {
  Begin();
  const std::uint64_t before = leaver().progress().lasting;
  RemoveAndLeave();
  ASSERT_TRUE(Finish(leaver().Erase(kBox)).has_value());
  ASSERT_TRUE(Finish(leaver().Join(kBox, {raft::NodeId(kLeaver), 9})).has_value());
  Restart();
  EXPECT_GE(leaver().progress().found, before);
}

TEST_F(Leaving, ANewCopyComesInThePlaceOfTheTrash) {
  Begin();
  RemoveAndLeave();
  RemoveNow(rig(), mails_.begin()->first);
  JoinAgainAndExpectAll(mails_.extract(mails_.begin()).mapped().size());
}

TEST_F(Leaving, ANewCopyIsWholeWhereverThePowerWasCutWhileTheOldOneWasErased) {
  for (std::uint64_t operations = 0;; operations += base::SampleOrWhole(3, 1)) {
    SCOPED_TRACE(operations);
    ASSERT_LT(operations, 50u);
    Begin(operations + 1);
    RemoveAndLeave();
    const bool is_erased = EraseUntilThePowerIsCut(operations);
    JoinAgainAndExpectAll();
    if (is_erased) break;
  }
}

TEST_F(Leaving, ACopyThatHasLostAnEntryToRotIsMadeAnew) {
  Begin();
  ASSERT_NO_FATAL_FAILURE(LoseAnEntry());
  Change(Kind::kRemove, member_);
  JoinAgainAndExpectAll();
  EXPECT_TRUE(leaver().Lost().empty());
}

TEST_F(Leaving, ACopyThatHasLostAnEntryAndIsWantedHereNoMoreGoesIntoTheTrash) {
  Begin();
  ASSERT_NO_FATAL_FAILURE(LoseAnEntry());
  EXPECT_EQ(leaver().Lost(), std::vector{kBox});
  RemoveAndLeave();
  Restart();
  EXPECT_TRUE(leaver().Lost().empty());
  EXPECT_EQ(leaver().Trash(), (std::map{std::pair(kBox, kThen)}));
  ASSERT_TRUE(Finish(leaver().Erase(kBox)).has_value());
  EXPECT_LT(LiveBytes(rig(), kLeaver), empty_bytes_ + 50'000);
}

TEST_F(Leaving, ACopyInTheTrashIsNoSignThatOthersHaveWhatTheOnlyVoterHasLost) {
  Begin();
  RemoveAndLeave();
  constexpr PartitionId kOwn{2};
  rig().Found(kOwn, {kLeaver});
  const Index rotten = PutNow(rig(), kOwn, "rots", MailText(1, 60'000));
  for (int n = 0; n < 3; ++n) PutNow(rig(), kOwn, "behind", MailText(2, 60'000));
  rig().Rot(kLeaver, rig().at(kLeaver).keeper->states[kOwn].kept.at(rotten).body.extents.front(), 10);
  rig().CutPower(kLeaver);
  const Result<> started = rig().TryStart(kLeaver);
  ASSERT_FALSE(started.has_value());
  EXPECT_TRUE(started.error().message().contains("`posthorn mffs repair`")) << started.error().message();
}

// A record loses its header in a segment that a power cut has left without a summary. The checkpoint counts it as live,
// and nothing tells whose it was.
class LostHeader : public Leaving {
 protected:
  static constexpr PartitionId kOther{2};

  // Node 1 votes, and node 2 has a replica.
  void AddOtherPartition() {
    rig().Found(kOther, {1});
    rig().AwaitLeader(kOther);
    LetJoin(rig(), kOther, kLeaver);
  }
  Index Put(PartitionId partition, const std::string& mail) {
    const Index index = PutNow(rig(), partition, "kept", mail);
    if (partition == kBox) mails_[index] = mail;
    EXPECT_TRUE(rig().RunUntil([&] { return rig().AreEqual(partition); }));
    return index;
  }
  mffs::Location EntryOf(PartitionId partition, Index index) {
    mffs::Location place;
    const auto find = [&](const mffs::CheckedRecord& record) {
      const bool is_entry = record.key.type == static_cast<std::uint8_t>(replog::RecordType::kEntry);
      if (is_entry && record.key.partition == partition.value() && record.key.index == index.value()) {
        place = record.location;
      }
    };
    mffs::Findings ignored;
    EXPECT_TRUE(rig().Run(mffs::CheckVolume(rig().at(kLeaver).device.get(), {.visit = find}, &ignored)).has_value());
    return place;
  }
  void LoseHeadersAndRestart(const std::vector<mffs::Location>& places) {
    ASSERT_TRUE(rig().Run(rig().at(kLeaver).volume->Checkpoint()).has_value());
    for (const mffs::Location& place : places) rig().Rot(kLeaver, place, 10);
    Restart();
    ASSERT_EQ(leaver().SelfOf(kBox), raft::MemberId()) << "the damage was not noticed";
    ASSERT_EQ(CountLostRecords(), places.size()) << "a summary or a rewrite has saved them";
  }
  // As `posthorn mffs check` counts them.
  std::uint64_t CountLostRecords() {
    mffs::Findings findings;
    const Result<mffs::VolumeCheck> check = rig().Run(mffs::CheckVolume(rig().at(kLeaver).device.get(), {}, &findings));
    EXPECT_EQ(findings.count("live_bytes"), 0u);
    return check.value().lost_records;
  }
  bool IsLive(const mffs::Location& place) { return rig().at(kLeaver).volume->IsLive(place); }
};

TEST_F(LostHeader, OfAnEntryIsReleasedWithItsReplicaAndSoAreThePartsOfItsMail) {
  for (const std::size_t bytes : {std::size_t{60'000}, kLarge}) {
    SCOPED_TRACE(bytes);
    Begin();
    const Index rotten = Put(kBox, MailText(77, bytes));
    Put(kBox, "behind it");
    ASSERT_NO_FATAL_FAILURE(LoseHeadersAndRestart({EntryOf(kBox, rotten)}));
    Change(Kind::kRemove, member_);
    JoinAgainAndExpectAll();
    EXPECT_EQ(CountLostRecords(), 0u);
  }
}

TEST_F(LostHeader, OfAPieceIsReleasedThoughTheEndOfItsSnapshotIsLostToo) {
  Begin();
  ASSERT_NO_FATAL_FAILURE(LoseHeadersAndRestart({LogOf().in_force.pieces.front().location, LogOf().in_force.end}));
  Change(Kind::kRemove, member_);
  JoinAgainAndExpectAll();
  EXPECT_EQ(CountLostRecords(), 0u);
}

TEST_F(LostHeader, IsReleasedWhereverThePowerWasCutWhileItsReplicaWasErased) {
  for (std::uint64_t operations = 0;; operations += base::SampleOrWhole(3, 1)) {
    SCOPED_TRACE(operations);
    ASSERT_LT(operations, 50u);
    Begin(operations + 1);
    const Index rotten = Put(kBox, "rots");
    Put(kBox, "behind it");
    ASSERT_NO_FATAL_FAILURE(LoseHeadersAndRestart({EntryOf(kBox, rotten)}));
    const bool is_erased = EraseUntilThePowerIsCut(operations);
    ASSERT_TRUE(Finish(leaver().Erase(kBox)).has_value());
    EXPECT_EQ(CountLostRecords(), 0u);
    if (is_erased) break;
  }
}

TEST_F(LostHeader, OfAnotherPartitionsMailStaysLiveAndIsMended) {
  Begin();
  AddOtherPartition();
  const std::string mail = MailText(77, 20'000);
  const Index other = Put(kOther, mail);
  const mffs::Location others_place = EntryOf(kOther, other);
  rig().TakeSnapshot(kLeaver, kOther);
  ASSERT_TRUE(rig().RunUntil([&] { return rig().at(kLeaver).log->replicas().Of(kOther)->in_force.reached >= other; }));
  const Index rotten = Put(kBox, "rots");
  Put(kBox, "behind it");
  ASSERT_NO_FATAL_FAILURE(LoseHeadersAndRestart({others_place, EntryOf(kBox, rotten)}));

  ASSERT_TRUE(Finish(leaver().Erase(kBox)).has_value());
  EXPECT_TRUE(IsLive(others_place));
  EXPECT_EQ(CountLostRecords(), 1u);
  ASSERT_TRUE(rig().RunUntil([&] { return leaver().LeadOf(kOther).leader != raft::MemberId(); }));
  EXPECT_TRUE(rig().ReadOrMend(kLeaver, kOther, other).value_or("") == mail);
  ASSERT_TRUE(rig().RunUntil([&] { return !IsLive(others_place); }));
  ASSERT_TRUE(rig().Run(rig().at(kLeaver).volume->Checkpoint()).has_value());
  EXPECT_EQ(CountLostRecords(), 0u);
}

// A repair of the second one must still see that records are lost.
TEST_F(LostHeader, StaysLiveUntilTheLastDamagedReplicaIsErased) {
  Begin();
  AddOtherPartition();
  std::vector<mffs::Location> places;
  for (const PartitionId partition : {kBox, kOther}) {
    places.push_back(EntryOf(partition, Put(partition, "rots")));
    Put(partition, "behind it");
  }
  ASSERT_NO_FATAL_FAILURE(LoseHeadersAndRestart(places));
  ASSERT_TRUE(Finish(leaver().Erase(kBox)).has_value());
  EXPECT_EQ(CountLostRecords(), 2u);
  Restart();
  ASSERT_TRUE(Finish(leaver().Erase(kOther)).has_value());
  EXPECT_EQ(CountLostRecords(), 0u);
}

TEST_F(LostHeader, StaysLiveOnANodeThatIsTheOnlyVoterOfAPartition) {
  Begin();
  rig().Found(kQueue, {kLeaver});
  rig().AwaitLeader(kQueue);
  const Index rotten = Put(kBox, "rots");
  Put(kBox, "behind it");
  const mffs::Location place = EntryOf(kBox, rotten);
  ASSERT_NO_FATAL_FAILURE(LoseHeadersAndRestart({place}));
  ASSERT_TRUE(Finish(leaver().Erase(kBox)).has_value());
  EXPECT_TRUE(IsLive(place));
}

// Damage that no copy's leader can make good.
class FailedStart : public Leaving {
 protected:
  void ExpectAfterRot(mffs::Location place, std::uint32_t at_byte, const std::vector<std::string>& words) {
    PutEach();  // The last block could be taken for a write that was cut short.
    rig().Rot(kLeaver, place, at_byte);
    rig().CutPower(kLeaver);
    const Result<> started = rig().TryStart(kLeaver);
    ASSERT_FALSE(started.has_value());
    EXPECT_EQ(started.error().code(), Errc::kCorrupt);
    const std::string& message = started.error().message();
    for (const std::string& some : words) EXPECT_TRUE(message.contains(some)) << message;
    EXPECT_TRUE(message.contains("if other nodes have its mail")) << message;
    EXPECT_TRUE(message.contains("remove its volume and `index`")) << message;
  }
};

TEST_F(FailedStart, SaysWhatToDoAboutALostEntryOfTheNotes) {
  Begin();
  ASSERT_TRUE(rig().Run(rig().at(kLeaver).volume->Checkpoint()).has_value());
  mffs::Location place;
  const auto find = [&place](const mffs::CheckedRecord& record) {
    if (record.key.partition == replog::kNotesPartition.value() && record.key.index == 2) place = record.location;
  };
  mffs::Findings findings;
  ASSERT_TRUE(rig().Run(mffs::CheckVolume(rig().at(kLeaver).device.get(), {.visit = find}, &findings)).has_value());
  ExpectAfterRot(place, 10, {"the notes partition has lost its entry 2", "how it has voted", "`posthorn mffs rescue`"});
}

TEST_F(FailedStart, SaysWhatToDoAboutADamagedSnapshotOfTheNotes) {
  Begin();
  ASSERT_TRUE(Finish(rig().at(kLeaver).log->SnapshotNow(replog::kNotesPartition)).has_value());
  ExpectAfterRot(rig().at(kLeaver).log->replicas().Of(replog::kNotesPartition)->in_force.end, 10,
                 {"the snapshot of the notes partition is damaged", "how it has voted", "`posthorn mffs rescue`"});
}

TEST_F(FailedStart, SaysWhatToDoAboutADamagedNoteOfMovedRecords) {
  Begin();
  const mffs::RecordKey key{.type = static_cast<std::uint8_t>(replog::RecordType::kMove), .partition = kBox.value()};
  const std::vector<replog::MovedRecord> moves(400);
  const Result<mffs::Location> note = rig().Run(rig().at(kLeaver).volume->AppendCopy(
      mffs::Stream::kMeta, key, replog::EncodeMoveHead(400), replog::EncodeMoves(moves)));
  ASSERT_TRUE(note.has_value());
  ExpectAfterRot(*note, note->size / 2,
                 {"a note of moved records of mailbox partition 1 is damaged", "`posthorn mffs repair`"});
}

enum class Harm : std::uint8_t { kEnd, kPiece, kListOfLargeMails };

class RottenSnapshot : public Leaving, public testing::WithParamInterface<Harm> {
 protected:
  // The second time the bit is right again, as after a repair.
  void FlipBit(std::uint32_t node) {
    const replog::Snapshot& snapshot = rig().at(node).log->replicas().Of(kBox)->in_force;
    if (place_.IsNowhere()) {
      ASSERT_EQ(snapshot.pieces.size(), 2u);
      place_ = GetParam() == Harm::kEnd ? snapshot.end : snapshot.pieces[GetParam() == Harm::kPiece ? 0 : 1].location;
    }
    rig().Rot(node, place_, place_.size - 1);
  }
  void LoseCopy(std::uint64_t seed = 1) {
    Begin(seed);
    Checkpoint(kLeaver);
    place_ = {};
    FlipBit(kLeaver);
    Restart();
    ASSERT_EQ(leaver().SelfOf(kBox), raft::MemberId()) << "the damage was not noticed";
  }
  void SnapshotAndPut(std::uint32_t node) {
    rig().TakeSnapshot(node, kBox);
    ASSERT_TRUE(rig().RunUntil([&] { return rig().at(node).log->replicas().Of(kBox)->in_force.reached != Index(); }));
    PutEach();
    Checkpoint(node);
  }
  void Checkpoint(std::uint32_t node) { ASSERT_TRUE(rig().Run(rig().at(node).volume->Checkpoint()).has_value()); }

  mffs::Location place_;
};

INSTANTIATE_TEST_SUITE_P(Each, RottenSnapshot, testing::Values(Harm::kEnd, Harm::kPiece, Harm::kListOfLargeMails));

TEST_P(RottenSnapshot, ItsCopyIsMadeAnew) {
  LoseCopy();
  EXPECT_TRUE(rig().at(kLeaver).keeper->states[kBox].kept.empty()) << "a part of the state is shown";
  Change(Kind::kRemove, member_);
  JoinAgainAndExpectAll();
}

TEST_P(RottenSnapshot, OtherPartitionsAreServedAndKeepTheirMail) {
  Begin();
  rig().Found(kQueue, {kLeaver});
  const std::string mail = MailText(77, kLarge);
  const Index before = PutNow(rig(), kQueue, "before", mail);
  FlipBit(kLeaver);
  Restart();
  const Index after = PutNow(rig(), kQueue, "after", mail);
  ASSERT_TRUE(Finish(leaver().Erase(kBox)).has_value());
  Restart();
  for (const Index index : {before, after}) {
    EXPECT_TRUE(rig().Read(kLeaver, kQueue, index).value_or("") == mail);
    EXPECT_TRUE(rig().at(kLeaver).log->replicas().HasMail(rig().at(kLeaver).keeper->states[kQueue].kept[index].body));
  }
  rig().TakeSnapshot(kLeaver, kQueue);  // It ends the entries whose indexes were passed over.
  ASSERT_TRUE(rig().RunUntil([&] { return rig().at(kLeaver).log->replicas().Of(kQueue)->in_force.reached >= after; }));
  EXPECT_LT(LiveBytes(rig(), kLeaver), empty_bytes_ + 2 * mail.size() + 50'000);
}

TEST_P(RottenSnapshot, ItsCopyStaysAsItIsUntilANewOneIsOffered) {
  Begin();
  const Keeper::State state = rig().at(kLeaver).keeper->states[kBox];
  const std::uint64_t progress = leaver().progress().lasting;
  FlipBit(kLeaver);
  for (int start = 0; start < 2; ++start) {
    Restart();
    EXPECT_GE(leaver().progress().found, progress) << "the volume would pass for one that was set back";
    EXPECT_FALSE(rig().Run(rig().at(kLeaver).log->SnapshotNow(kBox)).has_value());
    // As an index does that is ahead of the snapshot.
    for (const auto& [index, kept] : state.kept) rig().at(kLeaver).log->ReleaseBody(kBox, kept.body);
    Checkpoint(kLeaver);
  }
  FlipBit(kLeaver);
  rig().CutPower(1);
  Restart();
  EXPECT_EQ(leaver().SelfOf(kBox), member_);
  EXPECT_GE(LogOf().next, state.reached.Next());
  for (const auto& [index, kept] : state.kept) EXPECT_TRUE(rig().at(kLeaver).log->replicas().HasMail(kept.body));
  rig().Start(1);
  PutEach();
  for (const auto& [index, mail] : mails_) ExpectMail(rig(), kLeaver, index, mail);
}

TEST_P(RottenSnapshot, TheNewCopyIsWholeWhereverThePowerWasCut) {
  for (std::uint64_t operations = 0;; operations += base::SampleOrWhole(3, 1)) {
    SCOPED_TRACE(operations);
    ASSERT_LT(operations, 50u);
    LoseCopy(operations + 1);
    Change(Kind::kRemove, member_);
    const bool is_erased = EraseUntilThePowerIsCut(operations);
    JoinAgainAndExpectAll();
    if (is_erased) break;
  }
}

TEST_P(RottenSnapshot, TheOnlyVoterStopsAndAsksForARepair) {
  Begin();
  SnapshotAndPut(1);
  FlipBit(1);
  rig().CutPower(1);
  const Result<> started = rig().TryStart(1);
  ASSERT_FALSE(started.has_value());
  EXPECT_EQ(started.error().code(), Errc::kCorrupt);
  EXPECT_TRUE(started.error().message().contains("the snapshot of mailbox partition 1 is damaged"));
  EXPECT_TRUE(started.error().message().contains("no other voter"));
  EXPECT_TRUE(started.error().message().contains("keep the volume, and run `posthorn mffs repair`"));
}

TEST_P(RottenSnapshot, AVoteThatWasGivenBehindItCounts) {
  Begin();
  SnapshotAndPut(1);
  Change(Kind::kVoter, member_);
  PutEach();
  FlipBit(1);
  rig().CutPower(1);
  ASSERT_TRUE(rig().TryStart(1).has_value());
  EXPECT_EQ(rig().at(1).replicas->SelfOf(kBox), raft::MemberId());
}

}  // namespace
}  // namespace cluster::replica
