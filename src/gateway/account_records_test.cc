// Account values and records as another node than the leader sees them.
#include "gateway/account_records.h"

#include <fstream>
#include <string>
#include <tuple>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "gateway/account_records_testing.h"
#include "gateway/router_testing.h"

namespace gateway {
namespace {

struct Tally {
  static constexpr std::string_view kName = "test/tally";
  static constexpr std::uint8_t kRecordVersion = 1;
  std::uint32_t count = 0;
  friend auto Fields(base::Of<Tally> auto& v) { return std::tie(v.count); }
};

// The same record in a later program.
struct TallyWithUnit {
  static constexpr std::string_view kName = Tally::kName;
  static constexpr std::uint8_t kRecordVersion = 1;
  std::uint32_t count = 0;
  std::string unit;
  friend auto Fields(base::Of<TallyWithUnit> auto& v) { return std::tie(v.count, v.unit); }
};

struct Memo {
  static constexpr std::string_view kName = "test/memos/";
  static constexpr std::uint8_t kRecordVersion = 1;
  std::string text;
  friend auto Fields(base::Of<Memo> auto& v) { return std::tie(v.text); }
};

base::Result<> CountOneMore(std::optional<Tally>& tally) {
  tally = Tally{.count = tally.value_or(Tally()).count + 1};
  return {};
}

template <class T>
RecordEdit<T> ReplaceBy(std::optional<T> replacement) {
  return [replacement = std::move(replacement)](std::optional<T>& record) {
    record = replacement;
    return base::Result<>();
  };
}

class RemoteValues : public RouterTest {
 protected:
  base::Result<std::uint64_t> Change(store::ValueChange change) {
    return near_.Run(client_.ChangeValues(account_, {std::move(change)}));
  }
  void ChangeAtLeader(store::ValueChange change) {
    far_.Do(far_.store().ChangeValues(account_, far_.store().NewValueBatch({std::move(change)})));
  }
  template <class T>
  base::Result<> Update(RecordEdit<T> edit, std::string key = {}) {
    return near_.Run(UpdateRecord<T>(&client_, account_, std::move(key), std::move(edit)));
  }
  template <class T>
  std::optional<T> Read(std::string key = {}) {
    return near_.Do(ReadRecord<T>(&client_, account_, std::move(key)));
  }
};

TEST_F(RemoteValues, AnUpdateWhoseQuestionOrAnswerWasLostTakesEffectOnce) {
  std::uint32_t updates = 0;
  for (const Fate fate : {Fate::kAnswerLost, Fate::kQuestionLost, Fate::kNotSent}) {
    fates_ = {Fate::kAnswered, fate, fate};  // The read is answered.
    ASSERT_TRUE(Update<Tally>(CountOneMore));
    EXPECT_EQ(Read<Tally>().value().count, ++updates) << static_cast<int>(fate);
  }
}

TEST_F(RemoteValues, AChangeMakesTheCachedRecipientStale) {
  EXPECT_EQ(near_.Do(client_.FindRecipient(kAnn)).values_revision, store::kNoRevision);
  const std::uint64_t revision = Change({"a", "1"}).value();
  EXPECT_FALSE(router_.far_accounts().Find(kAnn).has_value());
  EXPECT_EQ(near_.Do(client_.FindRecipient(kAnn)).values_revision, revision);
  EXPECT_EQ(near_.Do(client_.ListAccounts("", 1)).at(0).values_revision, revision);
  near_.Do(client_.FindAccount(kAnn));
  EXPECT_EQ(near_.Do(client_.ListValues(account_, "")).revision, revision);
  EXPECT_EQ(router_.far_accounts().Find(kAnn).value().values_revision, revision);
}

TEST_F(RemoteValues, ACallThatTheLeaderDoesNotKnowAsksForAnUpgrade) {
  fates_ = {Fate::kNotKnown};
  EXPECT_THAT(Change({"a", "1"}).error().message(), testing::HasSubstr("needs cluster version 4; upgrade all nodes"));
}

TEST_F(RemoteValues, RecordsWithKeysAreWrittenListedAndRemoved) {
  for (const char* const key : {"b", "a"}) ASSERT_TRUE(Update(ReplaceBy<Memo>(Memo{.text = key}), key));
  ASSERT_TRUE(Update<Tally>(CountOneMore));
  EXPECT_EQ(Read<Memo>("b").value().text, "b");
  ASSERT_TRUE(Update(ReplaceBy<Memo>(std::nullopt), "b"));
  EXPECT_FALSE(Read<Memo>("b").has_value());
  EXPECT_THAT(near_.Do(ListRecords<Memo>(&client_, account_)),
              testing::ElementsAre(testing::Pair("a", testing::FieldsAre("a"))));
  EXPECT_EQ(Update(ReplaceBy<Memo>(Memo())).error().code(), base::Errc::kInvalid);
  EXPECT_EQ(Update<Tally>(CountOneMore, "key").error().code(), base::Errc::kInvalid);
}

TEST_F(RemoteValues, AnUpdateStartsAgainAfterAConflictButNotForEver) {
  for (const int conflicts : {2, kRecordUpdateAttemptsMax}) {
    int edits = 0;
    const base::Result<> updated = Update<Tally>([&](std::optional<Tally>& tally) {
      if (edits++ < conflicts) ChangeAtLeader({std::string(Tally::kName), base::EncodeRecord(Tally{.count = 10})});
      return CountOneMore(tally);
    });
    EXPECT_EQ(Read<Tally>().value().count, conflicts == 2 ? 11U : 10U);
    EXPECT_TRUE(conflicts == 2 ? updated.has_value() : !updated && updated.error().code() == base::Errc::kBusy);
  }
}

TEST_F(RemoteValues, AnUpdateThatChangesNothingOrFailsWritesNothing) {
  ASSERT_TRUE(Update<Tally>(CountOneMore));
  const std::uint64_t revision = near_.Do(client_.ListValues(account_, "")).revision;
  EXPECT_TRUE(Update(ReplaceBy<Tally>(Tally{.count = 1})));
  EXPECT_TRUE(Update(ReplaceBy<Memo>(std::nullopt), "none"));
  const base::Result<> failed = Update<Tally>([](std::optional<Tally>& tally) -> base::Result<> {
    tally.reset();
    return base::Error(base::Errc::kExists, "the edit's own error");
  });
  EXPECT_EQ(failed.error().message(), "the edit's own error");
  EXPECT_EQ(near_.Do(client_.ListValues(account_, "")).revision, revision);
}

TEST_F(RemoteValues, AnOlderProgramKeepsNewerFieldsAndLeavesANewerVersionAlone) {
  ASSERT_TRUE(Update(ReplaceBy<TallyWithUnit>(TallyWithUnit{.count = 5, .unit = "mails"})));
  ASSERT_TRUE(Update<Tally>(CountOneMore));
  EXPECT_THAT(Read<TallyWithUnit>().value(), testing::FieldsAre(6, "mails"));
  ChangeAtLeader({std::string(Tally::kName), "\2\6"});
  EXPECT_THAT(Update<Tally>(CountOneMore).error().message(),
              testing::HasSubstr("test/tally: the record has version 2"));
}

// The walk of CONTRIBUTING.md, "An account value".
TEST(GoldenRecord, IsMissedUntilItsSampleAndItsPageAreThereAndMayOnlyGrow) {
  const store::TestFolder folder;
  const GoldenRecordPlaces places{.samples = folder / "", .page = folder / "page.md"};
  const auto fault_of = [&places](const auto& sample) {
    return std::string(MatchesGoldenSample(sample, places).message());
  };
  const auto append = [&folder](const char* file, const char* line) {
    std::ofstream(folder / file, std::ios::app) << line << '\n';
  };
  EXPECT_THAT(fault_of(Tally{.count = 5}), testing::EndsWith("test-tally.hex\": 0105"));
  append("test-tally.hex", "0105");
  EXPECT_THAT(fault_of(Tally{.count = 5}), testing::HasSubstr("lacks the heading"));
  append("page.md", "### `test/tally`");
  EXPECT_TRUE(MatchesGoldenSample(Tally{.count = 5}, places));

  EXPECT_FALSE(MatchesGoldenSample(TallyWithUnit{.count = 5, .unit = "m"}, places));
  append("test-tally.hex", "0105016d");
  EXPECT_TRUE(MatchesGoldenSample(TallyWithUnit{.count = 5, .unit = "m"}, places));
  append("test-tally.hex", "0105");
  EXPECT_THAT(fault_of(Tally{.count = 5}), testing::HasSubstr("fields may only be appended"));
}

}  // namespace
}  // namespace gateway
