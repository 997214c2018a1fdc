#include "cluster/member/cluster.h"

#include <filesystem>
#include <fstream>
#include <iterator>

#include <gtest/gtest.h>

#include "cluster/member/cluster_testing.h"

namespace cluster::member {
namespace {

using async::Task;
using base::Errc;
using base::Result;
using raft::NodeId;

std::string ReadAll(const std::string& path) {
  std::ifstream file(path, std::ios::binary);
  return {std::istreambuf_iterator<char>(file), {}};
}

TEST_F(ClusterTest, EachNodeMayChangeTheMapAndAllFollow) {
  Form(3);
  for (const auto& node : nodes_) {
    const std::string value = "from " + std::to_string(node->member().self().value());
    const auto set = Set(*node, value);
    ASSERT_TRUE(set && set->done);
    WaitUntil([&] { return Agree(3) && node->member().map().map().settings.at("motd") == value; });
  }
}

TEST_F(ClusterTest, AllHearAtOnceHowFarTheMapOfEachHasCome) {
  Form(3);
  for (const auto& node : nodes_) node->clock().Pause();  // No regular pulse is due from now on.
  for (int i = 0; i < 20; ++i) {
    ASSERT_TRUE(Set(*nodes_[0], std::to_string(i)).has_value());
    for (const auto& one : nodes_) {
      for (const auto& other : nodes_) {
        const Member& hears = one->member();
        WaitUntil([&] { return hears.FactsOf(other->member().self()).pulse->map_applied == hears.map().applied(); });
      }
    }
  }
  for (const auto& node : nodes_) node->clock().Resume();
}

TEST_F(ClusterTest, ANodeIsRefusedOnlyIfBothItsStreamAndItsRowInTheMapAreOld) {
  constexpr std::uint32_t kOldStream = peer::kStreamVersionOfCluster6 - 1;
  version_ = map::kOldestVersion - 1;
  Form(2);  // The map's versions are stale, as after an upgrade of all nodes at once.
  nodes_[1]->Stop();
  Member& member = nodes_[0]->member();
  EXPECT_EQ(RefusalOfStream(kOldStream),
            "node 2 runs a release that is too old for node 1; stop all nodes, and start each with the new release");
  EXPECT_TRUE(member.FactsOf(NodeId(2)).is_too_old);
  EXPECT_EQ(RefusalOfStream(peer::kStreamVersion), "");
  EXPECT_FALSE(member.FactsOf(NodeId(2)).is_too_old);

  const map::Describe upgraded{
      .node = NodeId(2), .addresses = {nodes_[1]->address()}, .zone = {}, .version = map::kOldestVersion};
  ASSERT_TRUE(async::RunTask(context_, member.Change(upgraded)).value().done.has_value());
  EXPECT_EQ(RefusalOfStream(kOldStream), "");
}

TEST_F(ClusterTest, ANodeThatWasAwayTakesUpWhatItMissed) {
  Form(3);
  nodes_[0]->Stop();
  const auto set = Set(*nodes_[1], "meanwhile");
  ASSERT_TRUE(set.has_value()) << set.error().message();
  nodes_[0]->Start();
  WaitUntil([&] { return Agree(3) && nodes_[0]->member().map().map().settings.contains("motd"); });
}

TEST_F(ClusterTest, ANodeKnowsTheWrongClocksOfThePastBeforeItHasAnythingElseThatItMissed) {
  Form(3);
  nodes_[0]->Stop();
  const base::WallTime stamp = nodes_[1]->clock().WallNow() - std::chrono::days(50);
  base::NotePeerTime(nodes_[1]->checked_clock(), stamp);
  base::NotePeerTime(nodes_[2]->checked_clock(), stamp);
  ASSERT_TRUE(Set(*nodes_[1], "meanwhile").has_value());
  nodes_[0]->Start();
  WaitUntil([&] { return nodes_[0]->member().map().map().settings.contains("motd"); });
  EXPECT_LT(base::AgeOf(nodes_[0]->checked_clock(), stamp), std::chrono::hours(1));
}

TEST_F(ClusterTest, AWrongClockThatOnlyOneNodeHasHeardReachesTheOthers) {
  Form(3);
  const base::WallTime stamp = nodes_[1]->clock().WallNow() - std::chrono::days(50);
  ASSERT_GT(base::AgeOf(nodes_[2]->checked_clock(), stamp), std::chrono::days(1));
  base::NotePeerTime(nodes_[1]->checked_clock(), stamp);
  WaitUntil([&] { return base::AgeOf(nodes_[2]->checked_clock(), stamp) < std::chrono::hours(1); });
}

TEST_F(ClusterTest, WithoutAMajorityNothingIsChangedAndWhoAsksHearsSo) {
  Form(3);
  nodes_[0]->Stop();
  nodes_[1]->Stop();
  const auto set = Set(*nodes_[2], "alone");
  ASSERT_FALSE(set.has_value());
  EXPECT_EQ(set.error().code(), Errc::kBusy);
  EXPECT_FALSE(nodes_[2]->member().map().map().settings.contains("motd"));
}

TEST_F(ClusterTest, AFileThatWasSetBackIsNeverTakenForTheNodesMemory) {
  Form(3);
  const std::string copy = nodes_[2]->file() + ".copy";
  std::filesystem::copy_file(nodes_[2]->file(), copy);
  const raft::VolumeId volume = ReadFile(ReadAll(copy))->memory.identity.volume;
  const raft::MemberId before = nodes_[2]->member().map().self();
  ASSERT_TRUE(Set(*nodes_[0], "after the copy").has_value());
  // The others must have heard that it wrote more than the copy has.
  const raft::Index newest = nodes_[0]->member().map().applied();
  WaitUntil([&] {
    const auto heard = [&](const auto& node) {
      const auto pulse = node->member().FactsOf(nodes_[2]->member().self()).pulse;
      return node == nodes_[2] || (pulse && pulse->map_applied >= newest);
    };
    return std::ranges::all_of(nodes_, heard);
  });
  nodes_[2]->Stop();
  std::filesystem::rename(copy, nodes_[2]->file());
  nodes_[2]->Start();
  WaitUntil([&] {
    const raft::MemberId now = nodes_[2]->member().map().self();
    return now != before && now != raft::MemberId() && Agree(3) && Voters() == 3;
  });
  // Wherever a crash had cut the file off: with the old copy it is the old volume, which the others know.
  const std::string bytes = ReadAll(nodes_[2]->file());
  EXPECT_NE(ReadFile(bytes)->memory.identity.volume, volume);
  for (std::size_t end = bytes.find("PHCM", 1); end != std::string::npos; end = bytes.find("PHCM", end + 1)) {
    const Memory memory = ReadFile(std::string_view(bytes).substr(0, end))->memory;
    EXPECT_TRUE(memory.identity.volume == volume || memory.copy.member != before) << "at byte " << end;
  }
}

TEST_F(ClusterTest, AMapThatGrewAndWasWrittenAnewComesToANodeThatJoins) {
  Form(1);
  for (int i = 0; i < 12; ++i) {
    ASSERT_TRUE(Set(*nodes_[0], std::string(120'000, static_cast<char>('a' + i))).has_value());
  }
  EXPECT_LT(std::filesystem::file_size(nodes_[0]->file()), 1'300'000U);
  const auto token = async::RunTask(context_, nodes_[0]->member().MakeToken());
  ASSERT_TRUE(async::RunTask(context_, Add().cluster().Join(nodes_[0]->address(), *token)).has_value());
  WaitUntil([&] { return Agree(2); });
}

TEST_F(ClusterTest, AClientAtAnyNodeIsServedByTheOneThatHasTheMailboxes) {
  Form(2);
  EXPECT_FALSE(nodes_[0]->cluster().PassesOn());
  const auto client = nodes_[1]->AcceptClient({.ip = "192.0.2.9", .port = 1});
  const std::string text(1'000'000, 'm');
  ASSERT_TRUE(async::RunTask(context_, client->Write(text)).has_value());
  client->EndWriting();
  EXPECT_EQ(async::RunTask(context_, ReadToEnd(client.get())), "smtp 192.0.2.9 said 1000000 bytes");
  // Without that node it hears nothing, and comes again.
  nodes_[0]->Stop();
  const auto early = nodes_[1]->AcceptClient({.ip = "192.0.2.9", .port = 2});
  EXPECT_EQ(async::RunTask(context_, ReadToEnd(early.get())), "");
}

TEST_F(ClusterTest, ATokenOfAnotherClusterOpensNothing) {
  Form(1);
  const auto foreign = peer::JoinToken{.secret = std::string(16, 's'), .authority = std::string(32, 'a')};
  const auto joined = async::RunTask(context_, Add().cluster().Join(nodes_[0]->address(), foreign));
  ASSERT_FALSE(joined.has_value());
  EXPECT_EQ(joined.error().code(), Errc::kDenied);
  EXPECT_EQ(nodes_[1]->cluster().member(), nullptr);
  EXPECT_FALSE(std::filesystem::exists(nodes_[1]->file()));
}

}  // namespace
}  // namespace cluster::member
