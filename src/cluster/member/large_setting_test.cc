#include "cluster/member/large_setting.h"

#include <span>
#include <string>
#include <vector>

#include <gtest/gtest.h>

namespace cluster::member {
namespace {

class LargeSetting : public testing::Test {
 protected:
  LargeSetting() {
    const map::Node node{.addresses = {"192.0.2.1:7770"}, .zone = {}};
    EXPECT_TRUE(
        map::Apply(map::Found{.cluster = 1, .mailbox_partitions = 1, .queue_partitions = 1, .node = node}, &map_));
    map_.nodes[map::NodeId(2)] = node;
  }
  std::vector<map::Set> Plan(std::uint32_t writer, const std::string& value) {
    return WriteLargeSetting(map_, "value", value, map::NodeId(writer), std::to_string(++marks_));
  }
  void Enter(std::span<const map::Set> entries) {
    for (const map::Set& entry : entries) ASSERT_TRUE(map::Apply(entry, &map_));
  }
  std::string Read() { return ReadLargeSetting(map_, "value").value_or("nothing"); }
  // No two pieces are the same.
  static std::string Text(char first, std::size_t bytes) {
    std::string text;
    while (text.size() < bytes) text += first + std::to_string(text.size());
    return text.substr(0, bytes);
  }

  map::UserMap map_;
  int marks_ = 0;
};

TEST_F(LargeSetting, IsTheOldValueOrTheNewOneWhereverTheWriterStops) {
  const std::string before = Text('a', 300'000);
  const std::string after = Text('b', 1'500'000);
  Enter(Plan(1, before));
  for (const map::Set& entry : Plan(2, after)) {
    Enter({&entry, 1});
    ASSERT_TRUE(Read() == before || Read() == after);
  }
  EXPECT_TRUE(Read() == after);
  EXPECT_LT(map_.SettingsBytes(), after.size() + 1000);
}

TEST_F(LargeSetting, WritersThatStopLeaveNothingThatFillsTheMap) {
  const std::string value = Text('a', kLargeSettingBytesMax);
  Enter(Plan(1, value));
  for (int n = 0; n < 3; ++n) {
    std::vector<map::Set> entries = Plan(1, value);
    entries.resize(entries.size() - 26);
    Enter(entries);
  }
  Enter(Plan(1, "short"));
  EXPECT_LT(map_.SettingsBytes(), 1000u);
}

TEST_F(LargeSetting, OfTwoWritersAtOnceTheLastWins) {
  Enter(Plan(1, "first"));
  const std::vector<map::Set> slow = Plan(1, "slow");
  Enter(std::span(slow).first(1));
  Enter(Plan(2, "quick"));
  Enter(std::span(slow).subspan(1));
  EXPECT_EQ(Read(), "slow");
}

TEST_F(LargeSetting, WithoutAPieceIsNoValue) {
  const std::vector<map::Set> entries = Plan(1, Text('a', 300'000));
  Enter(std::span(entries).subspan(1));
  EXPECT_EQ(ReadLargeSetting(map_, "value").error().code(), base::Errc::kCorrupt);
}

}  // namespace
}  // namespace cluster::member
