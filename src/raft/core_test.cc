#include "raft/core.h"

#include <map>

#include <gtest/gtest.h>

#include "raft/engine_testing.h"

namespace raft {
namespace {

class CoreTest : public WithEngine {};

constexpr GroupId kGroup(7);
constexpr MemberId kMember{NodeId(1), 1};

template <class T>
std::vector<T> Only(const std::vector<Report>& reports) {
  std::vector<T> found;
  for (const Report& report : reports) {
    if (const T* const one = std::get_if<T>(&report)) found.push_back(*one);
  }
  return found;
}

// All reports until nothing is left to be written.
std::vector<Report> Settle(Core& core, std::vector<Order> orders) {
  std::vector<Report> all;
  while (!orders.empty()) {
    auto reports = core.Turn(orders);
    EXPECT_TRUE(reports.has_value());
    orders.clear();
    for (const NeedWrite& write : Only<NeedWrite>(*reports)) orders.emplace_back(ConfirmWrite{write.group});
    all.insert(all.end(), reports->begin(), reports->end());
  }
  return all;
}

TEST(CoreLoad, SaysWhenThereIsNoObject) {
  const auto core = Core::Load("/nowhere/posthorn-raft.so", {});
  ASSERT_FALSE(core.has_value());
  EXPECT_EQ(core.error().code(), base::Errc::kNotFound);
  EXPECT_NE(core.error().message().find("install-dependencies.sh cluster"), std::string::npos);
}

TEST_F(CoreTest, TheOnlyVoterLeadsAndCommitsWhatIsWritten) {
  const auto core = MakeCore();
  Settle(*core, {FirstOpen(kGroup, kMember, {kMember}), StandNow{kGroup}});
  const auto proposed = core->Turn(std::vector<Order>{ProposeEntries{kGroup, 3}});
  ASSERT_TRUE(proposed.has_value());
  ASSERT_EQ(Only<Proposed>(*proposed).size(), 1U);
  EXPECT_EQ(Only<Proposed>(*proposed)[0].count, 3U);
  EXPECT_EQ(Only<Proposed>(*proposed)[0].last, Index(5));  // Behind the leader's first entry.
  EXPECT_EQ(Only<NeedWrite>(*proposed)[0].entries.size(), 3U);
  EXPECT_TRUE(Only<Committed>(*proposed).empty());
  const auto written = core->Turn(std::vector<Order>{ConfirmWrite{kGroup}});
  EXPECT_EQ(Only<Committed>(*written).back().index, Index(5));
}

TEST_F(CoreTest, ALogThatDoesNotFitClosesItsGroupAlone) {
  const auto core = MakeCore();
  const GroupId other(8);
  OpenGroup broken = FirstOpen(kGroup, kMember, {kMember});
  broken.state.commit = Index(99);  // Of entries that are not there.
  const std::vector<Report> reports =
      Settle(*core, {broken, FirstOpen(other, kMember, {kMember}), StandNow{kGroup}, StandNow{other}});
  ASSERT_EQ(Only<GroupClosed>(reports).size(), 1U);
  EXPECT_EQ(Only<GroupClosed>(reports)[0].group, kGroup);
  EXPECT_NE(Only<GroupClosed>(reports)[0].reason.find("out of range"), std::string::npos);
  EXPECT_EQ(Only<Committed>(reports).back().group, other);
  // It can be opened again, with a log that fits.
  EXPECT_TRUE(Only<GroupClosed>(Settle(*core, {FirstOpen(kGroup, kMember, {kMember}), StandNow{kGroup}})).empty());
}

TEST_F(CoreTest, AHeartbeatForEntriesThatWereLostClosesTheGroup) {
  const auto core = MakeCore();
  const MemberId leader{NodeId(2), 1};
  Settle(*core, {FirstOpen(kGroup, kMember, {kMember, leader, {NodeId(3), 1}})});
  const Message heartbeat{
      .type = Message::Type::kHeartbeat, .from = leader, .to = kMember, .term = Term(2), .commit = Index(50)};
  const std::vector<Report> reports = Settle(*core, {StepMessage{kGroup, heartbeat}});
  ASSERT_EQ(Only<GroupClosed>(reports).size(), 1U);
}

TEST_F(CoreTest, AReopenedMemberGoesOnWhereItsLogEnds) {
  const auto core = MakeCore();
  OpenGroup open = FirstOpen(kGroup, kMember, {kMember});
  open.state = {Term(3), kMember, Index(2)};
  open.runs = {{Index(2), Term(2)}, {Index(4), Term(3)}};
  open.last = Index(1000);
  open.special = {{Index(2), {Entry::Kind::kEmpty, Term(2), {}}}, {Index(4), {Entry::Kind::kEmpty, Term(3), {}}}};
  EXPECT_EQ(Only<Committed>(Settle(*core, {open})).back().index, Index(2));
  const std::vector<Report> reports = Settle(*core, {StandNow{kGroup}});
  ASSERT_FALSE(Only<Committed>(reports).empty());
  EXPECT_EQ(Only<Committed>(reports).back().index, Index(1001));
  EXPECT_EQ(Only<Committed>(reports).back().term, Term(4));
}

TEST_F(CoreTest, AChangeThatCannotBeIsRefused) {
  const auto core = MakeCore();
  Settle(*core, {FirstOpen(kGroup, kMember, {kMember}), StandNow{kGroup}});
  const MemberId other{NodeId(2), 1};
  const std::map<std::string, std::vector<MemberChange>> impossible = {
      {"the last voter goes", {{MemberChange::Kind::kRemove, kMember}}},
      {"the leader only learns", {{MemberChange::Kind::kLearner, kMember}, {MemberChange::Kind::kVoter, other}}},
      {"nothing changes", {}},
      {"a voter that never learned", {{MemberChange::Kind::kVoter, other}}},
  };
  for (const auto& [label, changes] : impossible) {
    const std::vector<Report> reports = Settle(*core, {ChangeMembers{kGroup, changes}});
    ASSERT_EQ(Only<Proposed>(reports).size(), 1U) << label;
    EXPECT_EQ(Only<Proposed>(reports)[0].count, 0U) << label;
  }
  const std::vector<Report> reports = Settle(*core, {ChangeMembers{kGroup, {{MemberChange::Kind::kLearner, other}}}});
  ASSERT_EQ(Only<MembersChanged>(reports).size(), 1U);
  EXPECT_EQ(Only<MembersChanged>(reports)[0].members.learners, std::vector{other});
}

TEST_F(CoreTest, OpenProposalsHaveALimit) {
  const auto core = MakeCore({.open_entries_max = 10});
  Settle(*core, {FirstOpen(kGroup, kMember, {kMember}), StandNow{kGroup}});
  std::uint32_t accepted = 0;
  for (int i = 0; i < 20; ++i) {
    // The first write never ends: nothing is committed any more.
    const auto reports = core->Turn(std::vector<Order>{ProposeEntries{kGroup, 1}});
    for (const Proposed& proposed : Only<Proposed>(*reports)) accepted += proposed.count;
  }
  EXPECT_EQ(accepted, 10U);
}

TEST_F(CoreTest, AnAnswerLargerThanItsBufferComesWhole) {
  const auto core = MakeCore();
  std::vector<Order> orders;
  for (std::uint32_t i = 1; i <= 4000; ++i) {
    orders.emplace_back(FirstOpen(GroupId(i), kMember, {kMember, {NodeId(2), 1}, {NodeId(3), 1}}));
    orders.emplace_back(StandNow{GroupId(i)});
  }
  const auto reports = core->Turn(orders);
  ASSERT_TRUE(reports.has_value());
  EXPECT_EQ(Only<SendMessage>(*reports).size(), 8000U);  // Each asks both others.
}

}  // namespace
}  // namespace raft
