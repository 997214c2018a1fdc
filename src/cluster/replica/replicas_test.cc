// Replicated partitions on whole members: what is answered is on most disks, and stays whoever dies.
#include "cluster/replica/replicas.h"

#include "async/deadline.h"
#include "cluster/replica/replicas_testing.h"

namespace cluster::replica {
namespace {

TEST_F(ReplicasTest, BringsMailOfAllSizesToAllMembers) {
  ClusterRig rig = Make(3);
  rig.Found(kBox, {1, 2, 3});
  std::map<Index, std::string> mails;
  for (const std::size_t bytes : {std::size_t{0}, std::size_t{1}, std::size_t{9'000}, std::size_t{262'144}, kLarge}) {
    const std::string mail = MailText(bytes, bytes);
    mails[PutNow(rig, kBox, std::to_string(bytes), mail)] = mail;
  }
  ASSERT_TRUE(rig.RunUntil([&] { return rig.AreEqual(kBox); }));
  for (std::uint32_t node = 1; node <= 3; ++node) {
    for (const auto& [index, mail] : mails) ExpectMail(rig, node, index, mail);
  }
}

TEST_F(ReplicasTest, ALeaderTellsOnceHowMuchMailItHasTaken) {
  ClusterRig rig = Make(3);
  rig.Found(kBox, {1, 2, 3});
  const std::string small = MailText(1, 3'000);
  const std::string large = MailText(2, kLarge);
  PutNow(rig, kBox, "small", small);
  PutNow(rig, kBox, "large", large);
  Replicas& leader = *rig.at(rig.AwaitLeader(kBox)).replicas;
  EXPECT_EQ(leader.TakeProposedBytes(kBox), small.size() + large.size());
  EXPECT_EQ(leader.TakeProposedBytes(kBox), 0u);
}

TEST_F(ReplicasTest, AnswersOnlyWhatAMajorityHasOnItsDisks) {
  ClusterRig rig = Make(3);
  rig.Found(kBox, {1, 2, 3});
  const std::uint32_t leader = rig.AwaitLeader(kBox);
  ASSERT_TRUE(rig.RunUntil([&] { return rig.AreEqual(kBox); }));
  for (std::uint32_t node = 1; node <= 3; ++node) {
    if (node != leader) rig.at(node).device->HoldSyncs(true);
  }
  const OutcomePtr put = rig.Put(leader, kBox, "held", MailText(1, 5'000));
  for (int step = 0; step < 5; ++step) rig.Step();
  EXPECT_FALSE(put->IsDone()) << "it was answered with one copy on a disk";
  rig.at(leader % 3 + 1).device->HoldSyncs(false);
  ASSERT_TRUE(rig.RunUntil([&] { return put->IsDone(); }));
  EXPECT_TRUE(put->IsGood());
  EXPECT_GE(put->copies, 2u);
  rig.at((leader + 1) % 3 + 1).device->HoldSyncs(false);
}

async::Task<void> Confirm(Replicas* replicas, std::optional<bool>* is_confirmed) {
  *is_confirmed = (co_await replicas->Confirm(kBox)).has_value();
}

bool IsConfirmed(ClusterRig& rig, std::uint32_t node) {
  std::optional<bool> is_confirmed;
  async::TaskGroup tasks(rig.executor(), "confirmation");
  tasks.Spawn(Confirm(rig.at(node).replicas.get(), &is_confirmed));
  CHECK(rig.RunUntil([&] { return is_confirmed.has_value(); }));
  rig.Run(tasks.Stop());
  return *is_confirmed;
}

TEST_F(ReplicasTest, ALeaderIsConfirmedOnlyWhileAMajorityFollowsIt) {
  ClusterRig rig = Make(3);
  rig.Found(kBox, {1, 2, 3});
  const std::uint32_t leader = rig.AwaitLeader(kBox);
  rig.CutPower(leader % 3 + 1);
  EXPECT_TRUE(IsConfirmed(rig, leader));
  rig.CutPower((leader + 1) % 3 + 1);
  ASSERT_TRUE(rig.at(leader).replicas->LeadOf(kBox).is_ours);
  EXPECT_FALSE(IsConfirmed(rig, leader));
}

async::Task<void> AwaitWithoutTicks(OutcomePtr outcome) {
  while (!outcome->IsDone()) co_await async::Sleep(std::chrono::milliseconds(1));
}

TEST_F(ReplicasTest, AFollowerAppliesWhatItIsToldToBeCommittedWithoutAHeartbeat) {
  using namespace std::chrono_literals;
  ClusterRig rig = Make(3);
  rig.Found(kBox, {1, 2, 3});
  const std::uint32_t leader = rig.AwaitLeader(kBox);
  const std::uint32_t other = leader % 3 + 1;
  Replicas* const follower = rig.at(other).replicas.get();
  PutNow(rig, kBox, "first", "x");
  const OutcomePtr second = rig.Put(leader, kBox, "second", "y");
  rig.Run(AwaitWithoutTicks(second));
  const Index put = (**second->result).index;
  EXPECT_EQ(follower->CommitOf(kBox), std::nullopt);
  const CopyEnd commit = rig.at(leader).replicas->CommitOf(kBox).value();
  ASSERT_EQ(commit.last.value(), put.value());
  const replog::Partition* const log = rig.at(other).log->replicas().Of(kBox);
  ASSERT_LT(log->applied, put);

  EXPECT_FALSE(rig.Run(follower->AwaitCommit(kBox, {commit.term.Next(), commit.last}, 5ms)));
  EXPECT_FALSE(rig.Run(follower->AwaitCommit(kBox, {commit.term, commit.last.Next()}, 5ms)));
  EXPECT_LT(log->applied, put);
  EXPECT_TRUE(rig.Run(follower->AwaitCommit(kBox, commit, 10s)));
  EXPECT_EQ(log->applied, put);
}

TEST_F(ReplicasTest, WhoVotesAloneIsConfirmedWhileItsDiskHangs) {
  ClusterRig rig = Make(1);
  rig.Found(kBox, {1});
  rig.AwaitLeader(kBox);
  rig.at(1).device->Plant({.kind = mffs::PlantedFault::Kind::kHang});
  rig.Put(1, kBox, "hangs", "x");
  rig.Step();
  EXPECT_TRUE(IsConfirmed(rig, 1));
  rig.at(1).device->Unhang();
}

TEST_F(ReplicasTest, ReplacesADeadLeaderAndLosesNothing) {
  ClusterRig rig = Make(3);
  rig.Found(kBox, {1, 2, 3});
  const std::string small = MailText(1, 3'000);
  const std::string large = MailText(2, kLarge);
  const Index first = PutNow(rig, kBox, "small", small);
  const Index second = PutNow(rig, kBox, "large", large);
  const std::uint32_t dead = rig.AwaitLeader(kBox);
  rig.CutPower(dead);
  const Index third = PutNow(rig, kBox, "after", small);
  EXPECT_GT(third, second);
  rig.Start(dead);
  ASSERT_TRUE(rig.RunUntil([&] { return rig.AreEqual(kBox) && rig.at(dead).keeper->states[kBox].reached >= third; }));
  for (std::uint32_t node = 1; node <= 3; ++node) {
    ExpectMail(rig, node, first, small);
    ExpectMail(rig, node, second, large);
    ExpectMail(rig, node, third, small);
  }
}

TEST_F(ReplicasTest, CopiesMailThatEndsWithOneOfItsParts) {
  ClusterRig rig = Make(3);
  rig.Found(kBox, {1, 2, 3});
  rig.WriteAsSessionsDo();
  for (const std::uint32_t parts : {1U, 2U}) {
    const std::string text(std::size_t{parts} * replog::BodyWriter::kPartBytes, 'x');
    const Index index = PutNow(rig, kBox, "exact", text);
    ASSERT_TRUE(rig.RunUntil([&] { return rig.AreEqual(kBox); }));
    for (std::uint32_t node = 1; node <= 3; ++node) ExpectMail(rig, node, index, text);
  }
}

TEST_F(ReplicasTest, BringsAFollowerThatWasAwayUpToDate) {
  ClusterRig rig = Make(3);
  rig.Found(kBox, {1, 2, 3});
  const std::uint32_t away = rig.AwaitLeader(kBox) % 3 + 1;
  rig.CutPower(away);
  std::map<Index, std::string> mails;
  for (std::uint64_t n = 0; n < 40; ++n) {
    const std::string mail = MailText(n, n % 10 == 0 ? kLarge : 500 * n);
    mails[PutNow(rig, kBox, std::to_string(n), mail)] = mail;
  }
  // Given up before it ever came there.
  const Index gone = mails.begin()->first;
  const OutcomePtr removed = rig.Remove(rig.AwaitLeader(kBox), kBox, gone);
  ASSERT_TRUE(rig.RunUntil([&] { return removed->IsDone(); }));
  mails.erase(gone);
  rig.Start(away);
  ASSERT_TRUE(rig.RunUntil([&] { return rig.AreEqual(kBox); }));
  for (const auto& [index, mail] : mails) ExpectMail(rig, away, index, mail);
}

// The packet that was lost needs that memory when it comes again.
TEST_F(ReplicasTest, MailBehindALostPacketTakesNoMemory) {
  ClusterRig rig = Make(3);
  rig.Found(kBox, {1, 2, 3});
  const std::uint32_t leader = rig.AwaitLeader(kBox);
  const std::uint32_t follower = leader % 3 + 1;
  ASSERT_TRUE(rig.RunUntil([&] { return rig.AreEqual(kBox); }));
  // Its refusals wait for this write, so the leader goes on sending.
  rig.at(follower).device->Plant({.kind = mffs::PlantedFault::Kind::kHang});
  PutNow(rig, kBox, "hangs", "x");
  rig.Cut(leader, follower);
  PutNow(rig, kBox, "lost", "x");
  rig.Mend(leader, follower);
  rig.Step();
  const std::uint64_t used_bytes = rig.at(follower).pool->used_bytes();
  Index last;
  for (int n = 0; n < 8; ++n) last = PutNow(rig, kBox, "behind the gap", kBrief);
  EXPECT_EQ(rig.at(follower).pool->used_bytes(), used_bytes);
  rig.at(follower).device->Unhang();
  ASSERT_TRUE(rig.RunUntil([&] { return rig.AreEqual(kBox); }));
  ExpectMail(rig, follower, last, kBrief);
}

TEST_F(ReplicasTest, HandsTheLeadOver) {
  ClusterRig rig = Make(3);
  rig.Found(kBox, {1, 2, 3});
  const std::uint32_t leader = rig.AwaitLeader(kBox);
  const std::uint32_t heir = leader % 3 + 1;
  rig.at(leader).replicas->HandOver(kBox, raft::NodeId(heir));
  EXPECT_TRUE(rig.RunUntil([&] { return rig.LeaderOf(kBox) == heir; }));
  const OutcomePtr refused = rig.Put(leader, kBox, "late", "x");
  ASSERT_TRUE(rig.RunUntil([&] { return refused->IsDone(); }));
  ASSERT_FALSE(refused->IsGood());
  EXPECT_EQ(refused->result->error().code(), base::Errc::kBusy);
}

}  // namespace
}  // namespace cluster::replica
