#include "sieve/account/account_scripts.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "async/side_by_side.h"
#include "base/bytes.h"
#include "base/crc32c.h"
#include "gateway/account_records_testing.h"
#include "sieve/account/seen_ids.h"
#include "store/testing.h"

namespace sieve {
namespace {

using Kind = SeenIds::Kind;

class SieveAccount : public testing::Test {
 protected:
  // The view of the delivery of this number, so many hours after the first.
  SeenIds SeenBy(std::uint64_t delivery, int hours = 0) {
    return {&client_, account_, mail::DeliveryId::Queued(1, delivery, 0),
            base::WallTime(std::chrono::hours(1000 + hours))};
  }

  store::TestNode node_;
  gateway::Client client_{{.executor = node_.executor(), .log = &node_.log(), .store = &node_.store()}};
  store::AccountId account_ = node_.Do(client_.CreateAccount("alice@example.test", {.password_hash = "!"})).id;
  AccountScripts scripts_{&client_, account_};
};

async::Task<void> Await(async::Task<base::Result<>> change, bool* has_succeeded) {
  *has_succeeded = (co_await std::move(change)).has_value();
}

TEST_F(SieveAccount, AScriptIsNotRemovedWhileAnotherWriterActivatesIt) {
  for (const bool removes_first : {true, false}) {
    node_.Do(scripts_.Activate(""));
    node_.Do(scripts_.Put("a", "keep;", false));
    bool is_removed = false;
    bool is_active = false;
    std::vector<async::Task<void>> writers;
    writers.push_back(Await(scripts_.Remove("a"), &is_removed));
    writers.push_back(Await(scripts_.Activate("a"), &is_active));
    if (!removes_first) std::swap(writers[0], writers[1]);
    node_.Run(async::SideBySide(std::move(writers)));
    const ScriptListing listing = node_.Do(scripts_.List());
    EXPECT_NE(is_removed, is_active);
    EXPECT_EQ(listing.texts.contains("a"), listing.active == "a");
  }
}

TEST_F(SieveAccount, TheRulesAndTheActiveScriptAreStoredSideBySide) {
  node_.Do(scripts_.Change([](ScriptListing& listing) {
    listing.rules = {.settings = "{}", .script = "keep;\r\n"};
    return base::Result<>();
  }));
  node_.Do(scripts_.Put("my \"own\"", "discard;", true));
  const ScriptListing listing = node_.Do(scripts_.List());
  EXPECT_EQ(listing.texts.size(), 1u);
  EXPECT_EQ(listing.active, "my \"own\"");
  EXPECT_EQ(listing.rules.script, "keep;\r\n");
}

TEST(LegacyRules, AreSomebodyElsesAfterAnyChangeButOfTheLineEnds) {
  const std::string rest = " {}\n# rule:[x]\nkeep;\ninclude :personal :optional \"mine\";\n";
  const std::string text =
      fmt::format("# posthorn-console 1 {:08x}{}\r", base::Crc32c(base::AsBytes(rest + "\n")), rest) + "\n";
  const LegacyRules legacy = ReadLegacyRules(text).value_or(LegacyRules());
  EXPECT_EQ(legacy.included, "mine");
  EXPECT_EQ(legacy.rules.script, "# rule:[x]\nkeep;\n");
  for (std::size_t place = 0; place < text.size(); ++place) {
    EXPECT_EQ(ReadLegacyRules(std::string(text).erase(place, 1)).has_value(), text[place] == '\r') << place;
  }
}

TEST_F(SieveAccount, AnIdCountsForOtherDeliveriesUntilItExpires) {
  const TrackedId id{.id = "a", .period = std::chrono::hours(2)};
  EXPECT_TRUE(node_.Do(SeenBy(1).Insert(Kind::kReplies, id)));
  EXPECT_TRUE(node_.Do(SeenBy(1, 1).Insert(Kind::kReplies, id)));
  EXPECT_FALSE(node_.Do(SeenBy(2, 1).Insert(Kind::kReplies, id)));
  EXPECT_FALSE(node_.Do(SeenBy(2, 1).Contains(Kind::kDuplicates, "a")));
  EXPECT_TRUE(node_.Do(SeenBy(3, 2).Insert(Kind::kReplies, id)));
  EXPECT_FALSE(node_.Do(SeenBy(4, 3).Insert(Kind::kReplies, {.id = "a", .period = id.period, .renews = true})));
  EXPECT_TRUE(node_.Do(SeenBy(5, 4).Contains(Kind::kReplies, "a")));
}

TEST_F(SieveAccount, AFullBucketForgetsWhatExpiresFirst) {
  node_.Do(SeenBy(1).Insert(Kind::kDuplicates, {.id = "a", .period = std::chrono::hours(1)}));
  const std::string key = node_.Do(gateway::ListRecords<SeenBucket>(&client_, account_)).begin()->first;
  node_.Do(gateway::UpdateRecord<SeenBucket>(&client_, account_, key, [](std::optional<SeenBucket>& bucket) {
    bucket->ids.assign(SeenIds::kIdsPerBucketMax, {.until = base::WallTime(std::chrono::hours(5000))});
    bucket->ids[7].until -= std::chrono::hours(1);
    return base::Result<>();
  }));
  node_.Do(SeenBy(2).Insert(Kind::kDuplicates, {.id = "a", .period = std::chrono::hours(9000)}));
  const std::vector<SeenId> ids = node_.Do(gateway::ReadRecord<SeenBucket>(&client_, account_, key))->ids;
  EXPECT_EQ(ids.size(), SeenIds::kIdsPerBucketMax);
  EXPECT_EQ(std::ranges::min(ids, {}, &SeenId::until).until, base::WallTime(std::chrono::hours(5000)));
}

TEST(SieveRecords, MatchTheirGoldenSamples) {
  EXPECT_TRUE(gateway::MatchesGoldenSample(StoredScript{"keep;"}));
  EXPECT_TRUE(gateway::MatchesGoldenSample(ActiveScript{"main", true, {{"a@b", store::AccountId(7)}}, 9}));
  EXPECT_TRUE(gateway::MatchesGoldenSample(StoredRules{"keep;", 5, "{}", {"a@b"}, "main"}));
  EXPECT_TRUE(gateway::MatchesGoldenSample(SeenBucket{{{{1}, {2}, base::WallTime(std::chrono::seconds(3))}}}));
}

}  // namespace
}  // namespace sieve
