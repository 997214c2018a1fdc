#include "mailboxes/folder_references.h"

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "gateway/account_records.h"
#include "gateway/sharing.h"
#include "mailboxes/emails/change_folder.h"
#include "mailboxes/emails/view_testing.h"
#include "mailboxes/ensure_folder.h"

namespace mailboxes {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;

// Ann's account is the one whose folders change. Each rule has the name of its first folder.
class FolderReferences : public ViewFixture {
 protected:
  using Action = store::MailboxChange::Action;

  FolderReferences() { services_.edit_rules = std::bind_front(&FolderReferences::EditRules, this); }

  async::Task<base::Result<>> EditRules(store::Account account, std::function<void(std::vector<FilingRule>*)> edit) {
    edit(&rules_[account.id]);
    co_return base::Result<>();
  }
  void AddRules(const Mailboxes& user, const std::vector<std::string>& folders) {
    for (const std::string& folder : folders) rules_[user.actor().account].push_back({folder, folder});
  }
  std::vector<std::string> FoldersOfRules(const Mailboxes& user) {
    std::vector<std::string> folders;
    for (const FilingRule& rule : rules_[user.actor().account]) folders.push_back(rule.folder);
    return folders;
  }

  // Bob and Carol become members.
  void MakeTeam() {
    store::AccessList team{.is_team = true};
    for (const Mailboxes* member : {&bob_, &carol_}) {
      node_.Do(gateway::IntroduceOwner(&client_, ann_.actor().address, member->actor().address));
      team.grants.push_back({member->actor().address, store::kAllMailboxes, store::right::kAll});
    }
    node_.Do(gateway::UpdateRecord<store::AccessList>(&client_, account_, {},
                                                      [team](std::optional<store::AccessList>& list) {
                                                        list = team;
                                                        return base::Result<>();
                                                      }));
  }
  // Returns the names within the team.
  std::vector<std::string> TeamSubscriptionsOf(Mailboxes* user) {
    std::vector<std::string> names;
    for (const store::Mailbox& one : node_.Do(user->ListOwn())) {
      if (one.subscribed && one.name.starts_with(team_)) names.push_back(one.name.substr(team_.size()));
    }
    return names;
  }
  void ChangeByJmap(Mailboxes* user, store::MailboxChange change) {
    const AccountView view = Open(user);
    node_.Do(ChangeFolder(&view, std::move(change)));
  }

  const std::string team_ = "Shared/ann@example.test/";
  Mailboxes carol_{&services_, AddActor("carol@example.test")};
  std::map<store::AccountId, std::vector<FilingRule>> rules_;
};

TEST_F(FolderReferences, ARuleFollowsItsFolderAndItsParent) {
  const store::MailboxId orders = Create("Work/Orders");
  AddRules(ann_, {"Work/Orders", "Work/Not yet there", "Workshop"});
  node_.Do(ann_.Rename("Work/", "inbox/Job"));
  EXPECT_THAT(FoldersOfRules(ann_), ElementsAre("INBOX/Job/Orders", "INBOX/Job/Not yet there", "Workshop"));
  EXPECT_THAT(node_.Do(ann_.ListRulesThatRecreate("Work")), IsEmpty());
  ChangeByJmap(&ann_, {.name = "INBOX/Job/Orders", .mailbox = orders, .new_name = "Sales"});
  EXPECT_EQ(FoldersOfRules(ann_).front(), "Sales");
}

TEST_F(FolderReferences, ARuleStaysWithTheInboxWhenThatIsRenamed) {
  Create("INBOX/Orders");
  AddRules(ann_, {"INBOX", "INBOX/Orders"});
  node_.Do(ann_.Rename("INBOX", "Old"));
  EXPECT_THAT(FoldersOfRules(ann_), ElementsAre("INBOX", "INBOX/Orders"));
  EXPECT_THAT(node_.Do(ann_.ListRulesThatRecreate("INBOX")), IsEmpty());
}

TEST_F(FolderReferences, ARuleIsNamedWhenItsFolderIsDeletedOrMovedIntoTheTrash) {
  node_.Do(ann_.Create("Bin", store::SpecialUse::kTrash));
  for (const char* name : {"Bills", "Orders", "Bin/Noise"}) Create(name);
  AddRules(ann_, {"Bills", "Orders", "Bin/Noise"});
  node_.Do(ann_.Delete("Bills"));
  node_.Do(ann_.Rename("Orders", "Bin/Orders"));
  node_.Do(ann_.Rename("Bin/Noise", "Bin/Adverts"));
  EXPECT_THAT(FoldersOfRules(ann_), ElementsAre("Bills", "Orders", "Bin/Adverts"));
  for (const char* name : {"Bills", "Orders"})
    EXPECT_THAT(node_.Do(ann_.ListRulesThatRecreate(name)), ElementsAre(name));
}

TEST_F(FolderReferences, AColleaguesRuleFollowsOnlyAFolderThatHeMaySee) {
  for (const char* name : {"Work", "Work/Open", "Work/Hidden"}) Create(name);
  Grant("Work/Open", store::right::kLookup | store::right::kInsert);
  const std::string hers = "Other Users/ann@example.test/";
  AddRules(bob_, {hers + "Work/Open", hers + "Work/Hidden", "Work"});
  node_.Do(ann_.Rename("Work", "Job"));
  EXPECT_THAT(FoldersOfRules(bob_), ElementsAre(hers + "Job/Open", hers + "Work/Hidden", "Work"));
}

TEST_F(FolderReferences, MembersAreSubscribedToANewFolderWhoeverCreatesIt) {
  MakeTeam();
  node_.Do(EnsureFolder(&client_, account_, "By its rule"));
  node_.Do(bob_.CreateRestricted(team_ + "By his rule"));
  node_.Do(bob_.Create(team_ + "By IMAP"));
  ChangeByJmap(&bob_, {.action = Action::kCreate, .name = "By JMAP", .is_subscribed = false});
  EXPECT_THAT(TeamSubscriptionsOf(&carol_), ElementsAre("By IMAP", "By JMAP", "By his rule", "By its rule"));
  EXPECT_THAT(TeamSubscriptionsOf(&bob_), ElementsAre("By IMAP", "By his rule", "By its rule"));
}

TEST_F(FolderReferences, AMemberDoesNotLearnTheNameOfAHiddenFolder) {
  MakeTeam();
  Create("Staff");
  Grant("Staff", 0);
  Create("Staff/Notices");
  node_.Do(ann_.Rename("Staff", "Dismissals"));
  EXPECT_THAT(TeamSubscriptionsOf(&bob_), IsEmpty());
  EXPECT_THAT(TeamSubscriptionsOf(&carol_), ElementsAre("Dismissals", "Dismissals/Notices"));
}

TEST_F(FolderReferences, AMembersSubscriptionsMoveAndEndWithTheFolders) {
  MakeTeam();
  for (const char* name : {"Work", "Work/Bills", "Work/Noise", "Work/Orders"}) Create(name);
  node_.Do(carol_.Subscribe(team_ + "Work/Noise", false));
  node_.Do(bob_.Rename(team_ + "Work", team_ + "Job"));
  EXPECT_THAT(TeamSubscriptionsOf(&carol_), ElementsAre("Job", "Job/Bills", "Job/Orders"));
  node_.Do(bob_.Delete(team_ + "Job/Bills"));
  ChangeByJmap(&bob_, {.action = Action::kDestroyWithMail, .name = "Job/Orders", .mailbox = IdOf("Job/Orders")});
  EXPECT_THAT(TeamSubscriptionsOf(&carol_), ElementsAre("Job"));
}

}  // namespace
}  // namespace mailboxes
