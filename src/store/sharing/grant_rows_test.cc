// Ann shares all her folders with Bob and Cyd. She hides Private from Bob, and lets Dan read Team.
#include "store/sharing/grant_rows.h"

#include <string>
#include <utility>

#include <gtest/gtest.h>

#include "store/account_record.h"
#include "store/sharing/shared_mail.h"
#include "store/testing.h"

namespace store {
namespace {

class InheritedGrants : public testing::Test {
 protected:
  static constexpr Rights kReads = right::kLookup | right::kRead;
  using Action = MailboxChange::Action;

  InheritedGrants() {
    Create("Private");
    Create("Team");
    StoreGrants({{"bob", kAllMailboxes, kReads},
                 {"cyd", kAllMailboxes, kReads},
                 {"bob", Find("Private").uid_validity, 0},
                 {"dan", Find("Team").uid_validity, kReads}});
  }

  MailStore& store() { return node_.store(); }
  Mailbox Find(std::string name) { return node_.Do(store().FindMailbox(ann_, std::move(name))); }
  void Create(std::string name) { node_.Do(store().CreateMailbox(ann_, std::move(name))); }
  void CreateByRule(std::string name) {
    node_.Do(store().shared()->Change(ann_, "", {.action = Action::kCreateRestricted, .name = std::move(name)}));
  }
  void Rename(std::string from, std::string to) {
    node_.Do(store().RenameMailbox(ann_, std::move(from), std::move(to)));
  }
  void Delete(std::string name) { node_.Do(store().shared()->Delete(ann_, "", std::move(name))); }
  AccessList ReadGrants() {
    return DecodeValue<AccessList>(node_.Do(store().GetValue(ann_, std::string(AccessList::kName))).value())->record;
  }
  void StoreGrants(std::vector<Grant> grants) {
    const ValueChange change{.name = std::string(AccessList::kName),
                             .bytes = base::EncodeRecord(AccessList{.grants = std::move(grants)})};
    node_.Do(store().ChangeValues(ann_, store().NewValueBatch({change})));
  }
  void AddGrant(std::string user, std::string folder, Rights rights) {
    std::vector<Grant> grants = ReadGrants().grants;
    grants.push_back({std::move(user), Find(std::move(folder)).uid_validity, rights});
    StoreGrants(std::move(grants));
  }
  // Returns the first letters of their names.
  std::string ReadersOf(std::string name) {
    std::string readers;
    for (const Grant& grant : ReadGrants().GrantsOn(Find(std::move(name)).uid_validity)) {
      if (HasAll(grant.rights, right::kRead)) readers += grant.user.front();
    }
    return readers;
  }
  template <class Entry>
  void ProposeAsOlderRelease(EntryType type, const Entry& entry) {
    replog::Draft draft;
    draft.type = static_cast<std::uint8_t>(type);
    draft.meta = EncodeEntry(entry);
    node_.Do(node_.log().Propose(PartitionOf(ann_), std::move(draft)));
  }

  TestNode node_;
  const AccountId ann_ = node_.AddAccount("ann@example.test").id;
};

TEST_F(InheritedGrants, EachCallOfTheStoreGivesThemToTheMailboxAndItsNewParents) {
  for (const auto& [parent, readers] : {std::pair<std::string, std::string>("Private", "c"), {"Team", "bcd"}}) {
    Create(parent + "/a/b");
    node_.Do(store().shared()->Create(ann_, "", parent + "/c"));
    node_.Do(store().shared()->Change(ann_, "", {.action = Action::kCreate, .name = parent + "/d"}));
    node_.Do(store().CreateSpecialMailbox(ann_, parent + "/e", SpecialUse::kSnoozed));
    Rename("INBOX", parent + "/f");
    CreateByRule(parent + "/g/h");
    for (const char* const name : {"/a", "/a/b", "/c", "/d", "/e", "/f", "/g", "/g/h"})
      EXPECT_EQ(ReadersOf(parent + name), readers) << parent << name;
    node_.Do(store().DeleteMailbox(ann_, parent + "/e"));
  }
}

TEST_F(InheritedGrants, ComeFromTheNearestMailboxAbove) {
  Create("Private/a/b");
  node_.Do(store().DeleteMailbox(ann_, "Private/a"));
  Create("Private/a/c");
  EXPECT_EQ(ReadersOf("Private/a/c"), "c");
  AddGrant("dan", "Private/a/c", kReads);
  Create("Private/a/c/d");
  EXPECT_EQ(ReadersOf("Private/a/c/d"), "cd");
}

TEST_F(InheritedGrants, AMoveBelowAHiddenMailboxHidesAllButWhatWasGranted) {
  Create("Old/Hidden");
  Create("Old/Granted");
  AddGrant("bob", "Old/Granted", kReads);
  Rename("Old", "Private/New/Old");
  for (const char* const name : {"Private/New", "Private/New/Old", "Private/New/Old/Hidden"})
    EXPECT_EQ(ReadersOf(name), "c") << name;
  EXPECT_EQ(ReadersOf("Private/New/Old/Granted"), "bc");
  Create("Other");
  node_.Do(
      store().shared()->Change(ann_, "", {.name = "Other", .mailbox = Find("Other").id, .new_name = "Private/Other"}));
  EXPECT_EQ(ReadersOf("Private/Other"), "c");
}

TEST_F(InheritedGrants, NoMoveGivesARight) {
  Create("Private/Hidden");
  Rename("Private/Hidden", "Team/Hidden");
  EXPECT_EQ(ReadersOf("Team/Hidden"), "c");
}

TEST_F(InheritedGrants, ANewNameBelowTheSameParentChangesNothing) {
  Create("Top/Open");
  AddGrant("bob", "Top", 0);
  Rename("Top/Open", "Top/Still open");
  EXPECT_EQ(ReadersOf("Top/Still open"), "bc");
}

TEST_F(InheritedGrants, ARuleCreatesOpenMailboxesUntilAHiddenOneLeavesItsName) {
  Create("Open");
  Rename("Open", "Still open");
  Delete("Still open");
  CreateByRule("News");
  EXPECT_EQ(ReadersOf("News"), "bc");
  Rename("Private", "People");
  CreateByRule("Private/Pay");
  EXPECT_EQ(ReadersOf("Private"), "c");
  EXPECT_EQ(ReadersOf("Private/Pay"), "c");
  Create("By hand");
  EXPECT_EQ(ReadersOf("By hand"), "bc");
}

TEST_F(InheritedGrants, ARuleRecreatesADeletedMailboxHiddenAndWithItsUse) {
  Create("Junk");
  AddGrant("cyd", "Junk", 0);
  Delete("Junk");
  node_.Do(store().shared()->Change(ann_, "",
                                    {.action = Action::kCreateRestricted, .name = "Junk", .use = SpecialUse::kJunk}));
  EXPECT_EQ(ReadersOf("Junk"), "b");
  EXPECT_EQ(Find("Junk").use, SpecialUse::kJunk);
}

TEST_F(InheritedGrants, ARuleRecreatesAHiddenMailboxHiddenAfterItsParentWasRenamed) {
  Create("Top/Pay");
  AddGrant("cyd", "Top/Pay", 0);
  node_.Do(store().shared()->Change(ann_, "", {.name = "Top", .mailbox = Find("Top").id, .new_name = "Moved"}));
  CreateByRule("Top/Pay");
  EXPECT_EQ(ReadersOf("Top/Pay"), "b");
}

TEST_F(InheritedGrants, ARecreatedMailboxDoesNotInheritWhatItLacked) {
  for (const bool is_deleted : {false, true}) {
    const std::string name = is_deleted ? "Team/Deleted" : "Team/Renamed";
    StoreGrants({{"bob", kAllMailboxes, kReads}});
    Create(name);
    AddGrant("dan", "Team", kReads);
    is_deleted ? Delete(name) : Rename(name, "Elsewhere");
    CreateByRule(name);
    EXPECT_EQ(ReadersOf(name), "b") << name;
  }
}

TEST_F(InheritedGrants, AMailboxThatWasOnlyReadOnlyRestrictsNoRule) {
  Create("Old");
  StoreGrants({{"bob", kAllMailboxes, right::kAll}, {"bob", Find("Old").uid_validity, kReads}});
  Delete("Old");
  CreateByRule("News");
  EXPECT_EQ(ReadGrants().RightsOf("bob", Find("News").uid_validity), right::kAll);
}

TEST_F(InheritedGrants, AHiddenNameIsRefusedLikeAPlaceWithoutTheRightToCreate) {
  Create("Mine");
  Create("Bare/Hidden");
  Delete("Bare");
  StoreGrants({{"bob", kAllMailboxes, right::kAll},
               {"bob", Find("Private").uid_validity, 0},
               {"bob", Find("Bare/Hidden").uid_validity, 0},
               {"bob", Find("Team").uid_validity, kReads}});
  SharedMail* const shared = store().shared();
  const base::Error denied = node_.Run(shared->Create(ann_, "bob", "Team/New")).error();
  EXPECT_EQ(denied.code(), base::Errc::kDenied);
  for (const base::Result<>& refused :
       {node_.Run(shared->Create(ann_, "bob", "Private")), node_.Run(shared->Rename(ann_, "bob", "Mine", "Private")),
        node_.Run(shared->Rename(ann_, "bob", "Mine", "Bare")),
        node_.Run(shared->Change(ann_, "bob", {.action = Action::kCreate, .name = "Private"}))}) {
    ASSERT_FALSE(refused);
    EXPECT_EQ(refused.error().message(), denied.message());
  }
  EXPECT_EQ(node_.Run(shared->Create(ann_, "bob", "Team")).error().code(), base::Errc::kExists);
}

TEST_F(InheritedGrants, FollowTheUidValidityThatAnImportSets) {
  Create("Private/Imported");
  node_.Do(store().SetUids(Find("Private/Imported").id, Find("Private/Imported").uid_validity + 100, 0));
  EXPECT_EQ(ReadersOf("Private/Imported"), "c");
  // An unused mailbox gives its UIDVALIDITY up, but not its grants.
  Create("Open");
  const std::uint32_t of_private = Find("Private").uid_validity;
  node_.Do(store().SetUids(Find("Open").id, of_private, 0));
  EXPECT_EQ(Find("Open").uid_validity, of_private);
  EXPECT_EQ(ReadersOf("Open"), "bc");
  EXPECT_EQ(ReadersOf("Private"), "c");
}

TEST_F(InheritedGrants, AFullListRefusesTheMailboxAndChangesNothing) {
  std::vector<Grant> grants = ReadGrants().grants;
  while (grants.size() < AccessList::kGrantsMax - 1)
    grants.push_back({std::to_string(grants.size()), kAllMailboxes, kReads});
  StoreGrants(grants);
  EXPECT_EQ(node_.Run(store().CreateMailbox(ann_, "Private/a/b")).error().code(), base::Errc::kLimit);
  EXPECT_EQ(node_.Run(store().FindMailbox(ann_, "Private/a")).error().code(), base::Errc::kNotFound);
  EXPECT_TRUE(ReadGrants().grants == grants);
}

TEST_F(InheritedGrants, TheEntriesOfOlderReleasesLeaveTheListAlone) {
  const AccessList before = ReadGrants();
  const std::uint32_t account = NumberOf(ann_);
  ProposeAsOlderRelease(EntryType::kCreateMailbox,
                        CreateMailboxEntry{.account = account, .name = "Private/a", .names_max = 99});
  ProposeAsOlderRelease(
      EntryType::kRenameMailbox,
      RenameMailboxEntry{.account = account, .from = "Team", .to = "Private/b", .names_max = 99, .name_bytes_max = 99});
  const Mailbox hidden = Find("Private");
  ProposeAsOlderRelease(EntryType::kSetUids,
                        SetUidsEntry{.mailbox = NumberOf(hidden.id), .uid_validity = hidden.uid_validity + 100});
  EXPECT_EQ(ReadersOf("Private/a"), "bc");
  EXPECT_EQ(ReadersOf("Private/b"), "bcd");
  EXPECT_TRUE(ReadGrants() == before);
}

TEST(AccessListOfMissing, AMailboxStandsInOnlyIfNoneOfItsReadersIsKeptOut) {
  constexpr Rights kReads = right::kLookup | right::kRead;
  constexpr std::uint32_t kInboxId = 1;
  constexpr std::uint32_t kParent = 2;
  const Grant bob{"bob", kAllMailboxes, kReads};
  const struct {
    const char* label;
    std::vector<Grant> grants;
    bool may_stand_in;
  } rows[] = {{"nothing is hidden", {bob}, true},
              {"another mailbox is hidden", {bob, {"bob", 3, 0}}, true},
              {"the parent has a further reader", {bob, {"cyd", kParent, kReads}}, true},
              {"both are hidden", {bob, {"bob", kParent, 0}, {"bob", kInboxId, 0}}, true},
              {"the parent is hidden", {bob, {"bob", kParent, 0}}, false},
              {"a hidden one has gone", {bob, {"bob", kDeletedMailboxes, 0}}, false},
              {"only the INBOX is shared", {{"bob", kInboxId, kReads}}, false},
              {"an exception to anyone", {{"anyone", kAllMailboxes, kReads}, {"bob", kParent, 0}}, false}};
  for (const auto& row : rows)
    EXPECT_EQ(AccessList{.grants = row.grants}.MayStandInBelow(kParent, kInboxId), row.may_stand_in) << row.label;
}

TEST(AccessListOfRecreated, NobodyGetsMoreThanOnAllMailboxesOrOnADeletedOne) {
  constexpr Rights kReads = right::kLookup | right::kRead;
  AccessList list{.grants = {{"bob", kAllMailboxes, kReads},
                             {"bob", 7, right::kAll},
                             {"cyd", 7, kReads},
                             {"dan", kAllMailboxes, kReads},
                             {"dan", 7, 0},
                             {"dan", kDeletedMailboxes, right::kLookup},
                             {"eve", kAllMailboxes, kReads},
                             {"eve", kDeletedMailboxes, 0}}};
  ASSERT_TRUE(list.DropAddedRights(7) && list.ApplyKeptRestrictions(7));
  const std::vector<Grant> only_bob{{"bob", 7, kReads}};
  EXPECT_TRUE(list.GrantsOn(7) == only_bob);
}

}  // namespace
}  // namespace store
