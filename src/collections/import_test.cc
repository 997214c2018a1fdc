#include "collections/import.h"

#include <string>
#include <tuple>

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "collections/collections_testing.h"

namespace collections {
namespace {

class ImportTest : public CollectionsFixture {
 protected:
  View Target(std::string name = "work", bool is_dry_run = false) {
    return node_.Do(EnsureImportTarget(
        &collections_, {ann_, {Kind::kCalendar, std::move(name)}, {}, {.display_name = "Work"}}, is_dry_run));
  }
  // The counts as "added changed unchanged kept failed".
  std::string Run(const View& view, std::string text, const ImportOptions& options = {}) {
    const auto file = vobject::ImportFile::Open(std::move(text));
    last_ = node_.Do(Import(&collections_, view, &*file, options));
    return fmt::format("{} {} {} {} {}", last_.added, last_.changed, last_.unchanged, last_.kept, last_.failed);
  }
  std::string NameOf(const View& view, std::string_view uid) { return Open(view.collection)->FindByUid(uid)->name; }

  ImportCounts last_;
};

TEST_F(ImportTest, StoresSeveralBatchesPastABadItemAndThenChangesNothing) {
  std::string text = TestEvent("bad", "Bad", "PRIORITY:1\r\nno colon\r\n");
  for (std::size_t i = 0; i < 2 * kPutsMax + 1; ++i) text += TestEvent(fmt::format("a/{}", i));
  const View view = Target();
  EXPECT_EQ(Run(view, text), "101 0 0 0 1");
  EXPECT_EQ(last_.problems, std::vector<std::string>{"line 4: line 11 is not of the form NAME:value"});
  const std::string token = SyncTokenOf(Open(view.collection)->mailbox());
  EXPECT_EQ(Run(view, text), "0 0 101 0 1");
  EXPECT_EQ(SyncTokenOf(Open(view.collection)->mailbox()), token);
}

TEST_F(ImportTest, ReplacesOnlyWhatAnImportHasWritten) {
  const View view = Target();
  Run(view, TestEvent("a") + TestEvent("b"));
  Put(view.collection, NameOf(view, "b"), TestEvent("b", "Edited here"));
  const std::string newer = TestEvent("a", "Newer") + TestEvent("b", "Newer");
  EXPECT_EQ(Run(view, newer), "0 1 0 1 0");
  EXPECT_EQ(Get(view.collection, NameOf(view, "b")), TestEvent("b", "Edited here"));
  EXPECT_EQ(Run(view, newer, {.replaces_changed = true}), "0 1 1 0 0");
}

TEST_F(ImportTest, KeepsTheNewerVersionOfAnEarlierFile) {
  const View view = Target();
  std::string older = TestEvent("a", "Older");
  older.replace(older.find("DTSTAMP:2027"), 12, "DTSTAMP:2026");
  Run(view, TestEvent("a"));
  EXPECT_EQ(Run(view, older), "0 0 0 1 0");
  EXPECT_EQ(Run(view, older, {.replaces_changed = true}), "0 1 0 0 0");
  EXPECT_EQ(Run(view, TestEvent("a")), "0 1 0 0 0");
}

TEST_F(ImportTest, BringsBackWhatWasDeletedUnlessItIsAMigration) {
  const View view = Target();
  Run(view, TestEvent("a"));
  Delete(view.collection, NameOf(view, "a"));
  EXPECT_EQ(Run(view, TestEvent("a"), {.origin = "old-"}), "0 0 0 1 0");
  EXPECT_EQ(Run(view, TestEvent("a")), "1 0 0 0 0");
}

TEST_F(ImportTest, CancelsOnlyComingEventsThatItsOriginHasLost) {
  const View view = Target();
  const auto endless = [](std::string_view uid) { return TestEvent(uid, "Weekly", "RRULE:FREQ=WEEKLY\r\n"); };
  std::string past = TestEvent("past");
  while (past.contains("2027")) past.replace(past.find("2027"), 4, "1960");
  Run(view, endless("lost") + endless("there") + endless("edited") + past, {.origin = "old-"});
  Run(view, endless("other"), {.origin = "other-"});
  Run(view, endless("file"));
  Put(view.collection, NameOf(view, "edited"), endless("edited"));
  node_.Do(CancelMissingEvents(&collections_, view, "old-", {"there"}));
  for (const std::string_view uid : {"lost", "there", "edited", "past", "other", "file"})
    EXPECT_EQ(Get(view.collection, NameOf(view, uid)).contains("STATUS:CANCELLED"), uid == "lost") << uid;
  EXPECT_EQ(Run(view, endless("lost"), {.origin = "old-"}), "0 1 0 0 0");
}

TEST_F(ImportTest, ADryRunCountsAndCreatesNothing) {
  EXPECT_EQ(Run(Target("new", true), TestEvent("a"), {.is_dry_run = true}), "1 0 0 0 0");
  EXPECT_TRUE(node_.Do(collections_.List(ann_)).empty());
  const View view = Target();
  EXPECT_EQ(Run(view, TestEvent("a"), {.is_dry_run = true}), "1 0 0 0 0");
  EXPECT_EQ(Open(view.collection)->size(), 0u);
}

TEST_F(ImportTest, AColleagueCannotReplaceAPrivateEvent) {
  View view = Target();
  Run(view, TestEvent("secret", "Doctor", "CLASS:PRIVATE\r\n"));
  view.level = Level::kWrite;
  EXPECT_EQ(Run(view, TestEvent("secret") + TestEvent("open")), "1 0 0 0 1");
  EXPECT_EQ(Run(view, Get(view.collection, NameOf(view, "secret"))), "0 0 0 0 1");
  EXPECT_TRUE(Get(view.collection, NameOf(view, "secret")).contains("Doctor"));
}

}  // namespace
}  // namespace collections
