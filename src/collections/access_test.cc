#include "collections/access.h"

#include <string>
#include <utility>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "collections/collections_testing.h"
#include "gateway/account_records_testing.h"
#include "gateway/sharing.h"

namespace collections {
namespace {

using base::Errc;
using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;

constexpr const char* kAnnAddress = "ann@example.test";
constexpr const char* kBobAddress = "bob@example.test";

TEST(LevelOn, CountsRightsOnMailOnlyForTheMembersOfATeam) {
  using enum Level;
  constexpr std::uint32_t kCalendar = 7;
  constexpr store::Rights kAll = store::right::kAll;
  const store::Rights read = store::ParseRights("lrs").value();
  const struct {
    const char* label;
    store::AccessList list;
    Level level;
    const char* user = kBobAddress;
  } cases[] = {
      {"all folders of a person", {false, {{kBobAddress, 0, kAll}}}, kNone},
      {"a domain's group on a person", {false, {{"@example.test", 0, kAll}}}, kNone},
      {"anyone on a person's mail", {false, {{"anyone", 0, kAll}}}, kNone},
      {"mail rights that have strayed to the calendar", {false, {{kBobAddress, kCalendar, kAll}}}, kNone},
      {"anyone on a team's mail", {true, {{"anyone", 0, kAll}}}, kNone},
      {"one folder of a team", {true, {{kBobAddress, 8, kAll}}}, kNone},
      {"a member who only posts", {true, {{kBobAddress, 0, store::right::kPost}}}, kNone},
      {"a member who reads", {true, {{kBobAddress, 0, read}}}, kRead},
      {"a member by a group", {true, {{"@example.test", 0, kAll & ~store::right::kAdminister}}}, kWrite},
      {"a team's administrator", {true, {{kBobAddress, 0, kAll}}}, kAdminister},
      {"a member's own grant", {true, {{kBobAddress, 0, kAll}, {kBobAddress, kCalendar, RightsOf(kRead)}}}, kRead},
      {"anyone", {false, {{"anyone", kCalendar, RightsOf(kWrite)}}}, kWrite},
      {"anyone, from another domain", {false, {{"anyone", kCalendar, RightsOf(kWrite)}}}, kNone, "eve@other.test"},
      {"an exception to anyone",
       {false, {{"anyone", kCalendar, RightsOf(kWrite)}, {kBobAddress, kCalendar, RightsOf(kFreeBusy)}}},
       kFreeBusy},
      {"another calendar", {false, {{kBobAddress, 8, RightsOf(kAdminister)}}}, kNone},
  };
  for (const auto& one : cases) EXPECT_EQ(LevelOn(one.list, kAnnAddress, kCalendar, one.user), one.level) << one.label;
  EXPECT_EQ(RightsOf(kAdminister) & kAll, 0u);
}

TEST(Levels, OutliveRightsOnMailUnlessTheyAreOnATeamAndNoRestriction) {
  for (const bool is_team : {false, true}) {
    store::AccessList list{.is_team = is_team,
                           .grants = {{kBobAddress, store::kAllMailboxes, store::right::kAll},
                                      {kBobAddress, 1, RightsOf(Level::kWrite)},
                                      {kBobAddress, 2, RightsOf(Level::kFreeBusy)},
                                      {std::string(store::kAnyone), 2, RightsOf(Level::kRead)}}};
    list.Revoke(kBobAddress);
    EXPECT_EQ(LevelOn(list, kAnnAddress, 1, kBobAddress), is_team ? Level::kNone : Level::kWrite);
    EXPECT_EQ(LevelOn(list, kAnnAddress, 2, kBobAddress), Level::kFreeBusy);
  }
}

class AccessTest : public CollectionsFixture {
 protected:
  View Find(const Access& access, std::string name) {
    return node_.Do(access.Find({Kind::kCalendar, std::move(name)}));
  }
  View AnnsOwn() { return Find(of_ann_, "default"); }
  View AnnsForBob() { return Find(of_bob_, shared_name_); }
  void ShareWithBob(Level level) { node_.Do(of_ann_.Share(AnnsOwn(), kBobAddress, level)); }
  template <class T>
  std::optional<Errc> FailureOf(async::Task<base::Result<T>> task) {
    const base::Result<T> result = node_.Run(std::move(task));
    return result ? std::nullopt : std::optional(result.error().code());
  }
  std::vector<std::string> SharedInBobsHome() {
    std::vector<std::string> names;
    for (const View& view : node_.Do(of_bob_.List())) {
      if (!view.is_own() && !view.is_hidden) names.push_back(view.properties.display_name);
    }
    return names;
  }
  std::string ReadAs(const Access& access, const View& view, std::string_view name) {
    const IndexPtr index = Open(view.collection);
    return node_.Do(access.Read(&view, index, {index->Find(name)})).front().bytes;
  }
  void WriteAs(const View& view, const std::string& name, std::string bytes) {
    Put(view.collection, name, view.Merge(Get(view.collection, name), std::move(bytes)).value());
  }
  void MakeAnnATeamWithBob() {
    node_.Do(gateway::IntroduceOwner(&client_, kAnnAddress, kBobAddress));
    node_.Do(gateway::UpdateRecord<store::AccessList>(&client_, ann_, {}, [](std::optional<store::AccessList>& list) {
      list = {.is_team = true, .grants = {{kBobAddress, store::kAllMailboxes, store::right::kAll}}};
      return base::Result<>();
    }));
  }
  static std::string AlarmAt(std::string_view trigger) {
    return fmt::format("BEGIN:VALARM\r\nACTION:AUDIO\r\nTRIGGER:{}\r\nEND:VALARM\r\n", trigger);
  }

  const store::AccountId bob_ = node_.AddAccount(kBobAddress).id;
  const Access of_ann_{&collections_, {kAnnAddress, ann_}};
  const Access of_bob_{&collections_, {kBobAddress, bob_}};
  const std::string shared_name_ = fmt::format("{}~default", ann_.value());
};

TEST_F(AccessTest, ACalendarIsInTheHomeOfThoseWhoMayReadIt) {
  for (const Level level : {Level::kNone, Level::kFreeBusy, Level::kRead, Level::kNone}) {
    ShareWithBob(level);
    const bool reads = level == Level::kRead;
    EXPECT_EQ(SharedInBobsHome().size(), reads ? 1u : 0u);
    EXPECT_EQ(FailureOf(of_bob_.Find({Kind::kCalendar, shared_name_})),
              reads ? std::nullopt : std::optional(Errc::kNotFound));
    EXPECT_EQ(FailureOf(of_bob_.Find({Kind::kAddressBook, shared_name_})), Errc::kNotFound);
  }
  EXPECT_EQ(FailureOf(of_bob_.Find({Kind::kCalendar, "18446744073709551615~default"})), Errc::kNotFound);
  EXPECT_EQ(FailureOf(of_bob_.Create({Kind::kCalendar, shared_name_}, {})), Errc::kInvalid);
}

TEST_F(AccessTest, OnlyAnAdministratorSharesItFurther) {
  ShareWithBob(Level::kWrite);
  EXPECT_EQ(FailureOf(of_bob_.Share(AnnsForBob(), kBobAddress, Level::kAdminister)), Errc::kDenied);
  EXPECT_EQ(FailureOf(of_bob_.ListGrants(AnnsForBob())), Errc::kDenied);
  ShareWithBob(Level::kAdminister);
  node_.Do(of_bob_.Share(AnnsForBob(), node_.AddAccount("carol@example.test").address, Level::kRead));
  EXPECT_EQ(node_.Do(of_ann_.ListGrants(AnnsOwn())).size(), 2u);
}

TEST_F(AccessTest, ACalendarThatIsCreatedAgainIsNotShared) {
  const Key key{Kind::kCalendar, "work"};
  const View work = node_.Do(of_ann_.Create(key, {}));
  node_.Do(of_ann_.Share(work, kBobAddress, Level::kRead));
  node_.Do(of_ann_.Remove(work));
  node_.Do(of_ann_.Create(key, {}));
  EXPECT_THAT(SharedInBobsHome(), IsEmpty());
  EXPECT_THAT(node_.Do(gateway::ReadAccessList(&client_, ann_)).grants, IsEmpty());
}

TEST_F(AccessTest, AReaderNamesColoursAndHidesItForThemselvesAlone) {
  const auto set = [](std::string Properties::* member, const char* text) {
    return [member, text](Properties& properties) {
      properties.*member = text;
      return base::Result<>();
    };
  };
  ShareWithBob(Level::kRead);
  node_.Do(of_bob_.EditProperties(AnnsForBob(), set(&Properties::color, "#ff0000")));
  node_.Do(of_ann_.EditProperties(AnnsOwn(), set(&Properties::display_name, "Work")));
  EXPECT_THAT(SharedInBobsHome(), ElementsAre("Work (ann@example.test)"));
  node_.Do(of_bob_.EditProperties(AnnsForBob(), set(&Properties::display_name, "Boss")));
  EXPECT_THAT(SharedInBobsHome(), ElementsAre("Boss"));
  EXPECT_EQ(AnnsForBob().properties.color, "#ff0000");
  EXPECT_EQ(FailureOf(of_bob_.EditProperties(AnnsForBob(), set(&Properties::description, "mine"))), Errc::kDenied);
  node_.Do(of_bob_.Remove(AnnsForBob()));
  EXPECT_THAT(SharedInBobsHome(), IsEmpty());
  EXPECT_EQ(AnnsOwn().properties, Properties{.display_name = "Work"});
}

TEST_F(AccessTest, OthersNeitherReadNorWriteAPrivateEvent) {
  const NewObject secret = TestObject("a", TestEvent("a", "Doctor", "CLASS:PRIVATE\r\nLOCATION:Clinic\r\n"));
  const NewObject open = TestObject("a", TestEvent("a"));
  Put(DefaultOf(ann_), "a", secret.bytes);
  ShareWithBob(Level::kAdminister);
  const std::string masked = ReadAs(of_bob_, AnnsForBob(), "a");
  EXPECT_THAT(masked, AllOf(HasSubstr("20270104T090000Z"), Not(HasSubstr("Doctor")), Not(HasSubstr("Clinic"))));
  EXPECT_EQ(ReadAs(of_ann_, AnnsOwn(), "a"), secret.bytes);
  const ObjectPtr stored = Open(DefaultOf(ann_))->Find("a");
  EXPECT_FALSE(AnnsForBob().CheckWrite(stored.get(), &open.summary));
  EXPECT_FALSE(AnnsForBob().CheckWrite(stored.get(), nullptr));
  EXPECT_FALSE(AnnsForBob().CheckWrite(nullptr, &secret.summary));
  EXPECT_TRUE(AnnsForBob().CheckWrite(nullptr, &open.summary));
  EXPECT_FALSE(AnnsOwn().Merge(secret.bytes, masked));
  ShareWithBob(Level::kRead);
  EXPECT_FALSE(AnnsForBob().CheckWrite(nullptr, &open.summary));
}

TEST_F(AccessTest, AnEventThatHasBecomePrivateSinceTheIndexWasOpenedIsMasked) {
  ShareWithBob(Level::kRead);
  const View view = AnnsForBob();
  Put(view.collection, "a", TestEvent("a"));
  const IndexPtr old = Open(view.collection);
  Put(view.collection, "a", TestEvent("a", "Doctor", "CLASS:CONFIDENTIAL\r\n"));
  EXPECT_THAT(node_.Do(of_bob_.Read(&view, old, old->All())).front().bytes, Not(HasSubstr("Doctor")));
}

TEST_F(AccessTest, EachWriterHasOwnAlarms) {
  ShareWithBob(Level::kWrite);
  WriteAs(AnnsOwn(), "a", TestEvent("a", "Meeting", AlarmAt("-PT5M")));
  EXPECT_EQ(ReadAs(of_bob_, AnnsForBob(), "a"), TestEvent("a"));
  WriteAs(AnnsForBob(), "a", TestEvent("a", "Lunch", AlarmAt("-PT1H")));
  EXPECT_EQ(ReadAs(of_ann_, AnnsOwn(), "a"), TestEvent("a", "Lunch", AlarmAt("-PT5M")));
  WriteAs(AnnsOwn(), "a", TestEvent("a", "Tea"));
  EXPECT_EQ(ReadAs(of_bob_, AnnsForBob(), "a"), TestEvent("a", "Tea", AlarmAt("-PT1H")));
  EXPECT_EQ(ReadAs(of_ann_, AnnsOwn(), "a"), TestEvent("a", "Tea"));
}

TEST_F(AccessTest, MembersGetTheCollectionsOfATeamUnlessTheyWereAPersons) {
  MakeAnnATeamWithBob();
  EXPECT_EQ(SharedInBobsHome().size(), 2u);
  EXPECT_TRUE(AnnsForBob().sees_private());
  node_.Do(client_.ChangeValues(
      ann_, {{.name = std::string(WasPersonal::kName), .bytes = base::EncodeRecord(WasPersonal())}}));
  EXPECT_THAT(SharedInBobsHome(), IsEmpty());
  ShareWithBob(Level::kAdminister);
  EXPECT_FALSE(AnnsForBob().sees_private());
}

TEST_F(AccessTest, BusyTimesAreForColleaguesOrByAGrant) {
  const store::Account ann = node_.Do(client_.FindAccount(ann_));
  node_.Do(of_ann_.Create({Kind::kCalendar, "work"}, {}));
  node_.Do(of_ann_.Create({Kind::kCalendar, "birthdays"}, {.is_transparent = true}));
  DefaultOf(ann_);
  EXPECT_EQ(node_.Do(of_bob_.ListBusyCalendars(ann, true)).size(), 2u);
  EXPECT_EQ(FailureOf(of_bob_.ListBusyCalendars(ann, false)), Errc::kDenied);
  ShareWithBob(Level::kFreeBusy);
  EXPECT_EQ(node_.Do(of_bob_.ListBusyCalendars(ann, false)).size(), 1u);
}

TEST(AccessRecords, MatchTheirGoldenSamples) {
  EXPECT_TRUE(gateway::MatchesGoldenSample(ReaderSettings{"Boss", "#ff0000", {{"{x}order", "1"}}, true}));
  EXPECT_TRUE(gateway::MatchesGoldenSample(WasPersonal()));
}

}  // namespace
}  // namespace collections
