#include <algorithm>
#include <set>

#include <gtest/gtest.h>

#include "base/random.h"
#include "cluster/map/membership_testing.h"

namespace cluster::map {
namespace {

using raft::MemberChange;
using raft::MemberId;
using raft::Members;
using Kind = MemberChange::Kind;

// A group that does each step at once. Those in `away` are not in step.
struct Model {
  Members members;
  MemberId leader;
  std::set<MemberId> away;
  std::set<MemberId> lost;
  std::uint32_t next_life = 2;

  std::optional<MemberStep> Next(const std::vector<NodeId>& wanted) const {
    return NextStep(wanted, {.members = members,
                             .leader = leader,
                             .is_in_step = [this](MemberId id) { return !away.contains(id) && !lost.contains(id); },
                             .is_lost = [this](MemberId id) { return lost.contains(id); },
                             .next_life = next_life});
  }
  void Do(const HandOverTo& step) { leader = step.heir; }
  void Do(const ChangeMembers& step) {
    for (const MemberChange& change : step.changes) {
      std::erase(members.voters, change.member);
      std::erase(members.learners, change.member);
      if (change.kind == Kind::kVoter) members.voters.push_back(change.member);
      if (change.kind == Kind::kLearner) members.learners.push_back(change.member);
      next_life = std::max(next_life, change.member.life + 1);
    }
    std::ranges::sort(members.voters);
    std::ranges::sort(members.learners);
  }
  std::size_t Living() const {
    return static_cast<std::size_t>(
        std::ranges::count_if(members.All(), [&](MemberId id) { return !lost.contains(id); }));
  }
};

constexpr MemberId On(std::uint32_t node) {
  return {NodeId(node), 1};
}

std::vector<NodeId> Nodes(std::initializer_list<std::uint32_t> numbers) {
  return {numbers.begin(), numbers.end()};
}

TEST(NextStep, ASecondNodeLearnsAndTheThirdMakesThreeVotersAtOnce) {
  Model group{.members = {.voters = {On(1)}}, .leader = On(1)};
  EXPECT_EQ(group.Next(Nodes({1})), std::nullopt);
  group.Do(std::get<ChangeMembers>(*group.Next(Nodes({1, 2}))));
  EXPECT_EQ(group.Next(Nodes({1, 2})), std::nullopt);
  EXPECT_EQ(group.members.voters, std::vector{On(1)});
  group.Do(std::get<ChangeMembers>(*group.Next(Nodes({1, 2, 3}))));
  const MemberId third = group.members.learners.back();
  group.away = {third};
  EXPECT_EQ(group.Next(Nodes({1, 2, 3})), std::nullopt);
  group.away.clear();
  EXPECT_EQ(std::get<ChangeMembers>(*group.Next(Nodes({1, 2, 3}))).changes.size(), 2U);
}

TEST(NextStep, ALeaderThatIsToGoHandsOver) {
  const Model group{
      .members = {.voters = {On(1), On(2), On(3)}, .learners = {On(4)}}, .leader = On(1), .away = {On(2)}};
  EXPECT_EQ(std::get<HandOverTo>(*group.Next(Nodes({2, 3, 4}))).heir, On(3));
}

TEST(NextStep, AMemberThatLostItsDiskIsReplacedOnItsOwnNode) {
  Model group{.members = {.voters = {On(1), On(2), On(3)}}, .leader = On(1), .lost = {On(2)}};
  const ChangeMembers first = std::get<ChangeMembers>(*group.Next(Nodes({1, 2, 3})));
  EXPECT_EQ(first, (ChangeMembers{{{Kind::kLearner, {NodeId(2), 2}}}}));
  group.Do(first);
  const ChangeMembers second = std::get<ChangeMembers>(*group.Next(Nodes({1, 2, 3})));
  EXPECT_EQ(second, (ChangeMembers{{{Kind::kVoter, {NodeId(2), 2}}, {Kind::kRemove, On(2)}}}));
}

TEST(NextStep, FromAnyThreeNodesToAnyOthersThereAreThreeVotersAndNeverFewerCopies) {
  for (std::uint64_t seed = 1; seed <= 1000; ++seed) {
    base::Random random(seed);
    Model group{.members = {.voters = {On(1), On(2), On(3)}}, .leader = On(1)};
    if (random.OneIn(3)) group.lost = {On(2)};
    std::set<NodeId> chosen;
    while (chosen.size() < 3) chosen.emplace(static_cast<std::uint32_t>(1 + random.Below(6)));
    const std::vector<NodeId> wanted(chosen.begin(), chosen.end());
    const std::size_t living = group.Living();
    int steps = 0;
    while (const auto step = group.Next(wanted)) {
      ASSERT_LT(++steps, 10) << "seed " << seed;
      std::visit([&](const auto& one) { group.Do(one); }, *step);
      ASSERT_EQ(group.members.voters.size(), 3U) << "seed " << seed;
      ASSERT_GE(group.Living(), living) << "seed " << seed;
    }
    std::vector<NodeId> nodes;
    for (const MemberId member : group.members.All()) nodes.push_back(member.node);
    ASSERT_EQ(nodes, wanted) << "seed " << seed;
  }
}

}  // namespace
}  // namespace cluster::map
