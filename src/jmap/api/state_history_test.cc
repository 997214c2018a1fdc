#include "jmap/api/state_history.h"

#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "base/seed_testing.h"
#include "gateway/account_records_testing.h"

namespace jmap {
namespace {

TEST(StateHistory, MatchesItsGoldenSample) {
  EXPECT_TRUE(gateway::MatchesGoldenSample(StateHistory{.latest = {{"a", 3}}, .undo = {{{"a", 0}, {"b", 5}}}}));
}

void ExpectPagesLeadThere(RecordDigests client, const RecordDigests& now, std::uint64_t changes_max) {
  for (bool has_more = true; has_more;) {
    RecordDigests server = client;
    const Changes changes = AdvanceTowards(&server, now, changes_max);
    EXPECT_LE(changes.created.size() + changes.updated.size() + changes.destroyed.size(), changes_max);
    for (const std::string& id : changes.created) EXPECT_TRUE(client.emplace(id, now.at(id)).second);
    for (const std::string& id : changes.updated) client.at(id) = now.at(id);
    for (const std::string& id : changes.destroyed) EXPECT_EQ(client.erase(id), 1);
    ASSERT_EQ(changes.new_state, StateOf(client));
    has_more = changes.has_more;
  }
  EXPECT_EQ(client, now);
}

TEST(StateHistory, LeadsFromEachRecentStateToThePresent) {
  base::Random random(base::SeedOfTest());
  StateHistory history;
  std::vector<RecordDigests> given(1);
  for (int round = 0; round < 60; ++round) {
    RecordDigests now = given.back();
    for (auto left = random.Below(5); left > 0; --left) {
      const std::string id = std::to_string(random.Below(12));
      now[id] = random.Below(kIntMax) + 1;
      if (random.Below(3) == 0) now.erase(id);
    }
    history.Add(now);
    given.push_back(now);
    const RecordDigests& earlier = given[random.Below(given.size())];
    ASSERT_EQ(history.Find(StateOf(earlier)), earlier);
    ExpectPagesLeadThere(earlier, now, 1 + random.Below(4));
  }
}

TEST(StateHistory, ForgetsTheOldestStates) {
  StateHistory history;
  for (std::uint64_t digest = 1; digest <= StateHistory::kUndoEntriesMax + 2; ++digest) history.Add({{"a", digest}});
  EXPECT_FALSE(history.Find(StateOf({{"a", 1}})).has_value());
  EXPECT_TRUE(history.Find(StateOf({{"a", 2}})).has_value());
}

}  // namespace
}  // namespace jmap
