#include "record_migrations/address_uses.h"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "accounts/aliases.h"
#include "accounts/audit_log.h"
#include "accounts/lifecycle/detached.h"
#include "accounts/lifecycle/removal.h"
#include "accounts/lifecycle/tombstone.h"
#include "accounts/policy.h"
#include "accounts/role.h"
#include "store/testing.h"

namespace record_migrations {
namespace {

class SettingsAcrossDomains : public testing::Test {
 protected:
  void Audit(accounts::AuditEntry entry) {
    entry.time = node_.clock().WallNow();
    node_.Do(mail_.ChangeValues(store::kAuditLogAccount, {accounts::AuditLog::RowOf(entry)}));
  }
  void MakeDomainAdministrator(store::AccountId id, std::vector<std::string> domains) {
    const accounts::Role role{accounts::Level::kDomainAdministrator, std::move(domains)};
    node_.Do(accounts::Commit(&site_, {accounts::PutRow(accounts::KeyOf(id), role)}));
  }
  // As `author` has set it, who is "uid 0" or an account. An empty one has left no audit entry.
  void SetOwner(const std::string& list, const std::string& owner, const std::string& author) {
    node_.Do(
        accounts::Commit(&site_, {accounts::PutRow(accounts::AliasKey(list), accounts::MailingList{.owner = owner})}));
    if (author.empty()) return;
    Audit({.actor = author,
           .source = author == "uid 0" ? "socket" : "192.0.2.1",
           .action = "list.add",
           .target = list,
           .details = fmt::format(R"({{"owner":"{}"}})", owner)});
  }
  void MarkAsRemoved(store::AccountId id, const std::string& address) {
    node_.Do(mail_.RenameAccount(node_.Do(mail_.FindAccount(id)), accounts::RemovedAddressOf(id)));
    node_.Do(accounts::Commit(&site_, {accounts::PutRow(accounts::KeyOf(id), accounts::Removal{.address = address})}));
  }
  accounts::MailingList ListAt(const std::string& address) {
    return node_.Do(accounts::ReadRow<accounts::MailingList>(&mail_, accounts::AliasKey(address))).value();
  }
  std::vector<std::string> Warnings() { return node_.Do(WarningsOfEndedSettings(&site_)); }

  store::TestNode node_;
  gateway::Client mail_{{.executor = node_.executor(), .log = &node_.log(), .store = &node_.store()}};
  async::TaskLock changes_{node_.executor()};
  accounts::Site site_{.mail = &mail_,
                       .clock = &node_.clock(),
                       .addresses = [] { return *routing::AddressBook::Load({}); },
                       .spread = [](std::uint64_t /*revision*/) -> async::Task<void> { co_return; },
                       .changes = &changes_};
  const std::string ann_ = "ann@example.test";
  const store::AccountId id_ = node_.AddAccount(ann_).id;
  const std::string boss_ = "boss@b.test";
  const store::AccountId boss_id_ = node_.AddAccount(boss_).id;
};

TEST_F(SettingsAcrossDomains, AnOwnerGoesUnlessOneOfItsAuthorsCouldNameItToday) {
  MakeDomainAdministrator(id_, {"example.test"});
  MakeDomainAdministrator(node_.AddAccount("both@example.test").id, {"b.test", "example.test"});
  struct Case {
    std::string owner;
    std::vector<std::string> authors;
    bool stays;
  };
  const std::vector<Case> cases{{boss_, {ann_}, false},
                                {"pat@far.test", {ann_}, false},
                                {"both@example.test", {ann_}, false},
                                {boss_, {""}, false},
                                {boss_, {"uid 0"}, true},
                                {boss_, {"uid 0", ann_}, true},
                                {boss_, {"both@example.test"}, true},
                                {"desk@example.test", {ann_}, true},
                                {"both@example.test", {""}, true}};
  const auto list = [](std::size_t i) { return fmt::format("list{}@example.test", i); };
  for (std::size_t i = 0; i < cases.size(); ++i) {
    for (const std::string& author : cases[i].authors) SetOwner(list(i), cases[i].owner, author);
  }
  node_.Do(EndRefusedSettings(&site_));
  for (std::size_t i = 0; i < cases.size(); ++i)
    EXPECT_EQ(ListAt(list(i)).owner, cases[i].stays ? cases[i].owner : "") << list(i);
  EXPECT_EQ(Warnings().size(), 4U);
}

TEST_F(SettingsAcrossDomains, ASiteWithoutDomainAdministratorsKeepsAll) {
  SetOwner("old@example.test", boss_, "");
  SetOwner("left@example.test", boss_, "gone@example.test");
  node_.Do(EndRefusedSettings(&site_));
  EXPECT_EQ(ListAt("old@example.test").owner, boss_);
  EXPECT_EQ(ListAt("left@example.test").owner, boss_);
  EXPECT_TRUE(Warnings().empty());
}

TEST_F(SettingsAcrossDomains, AnEntryOfAnotherDomainsAdministratorIsNoEvidence) {
  MakeDomainAdministrator(id_, {"example.test"});
  SetOwner("club@b.test", boss_, ann_);
  node_.Do(EndRefusedSettings(&site_));
  EXPECT_EQ(ListAt("club@b.test").owner, boss_);
}

TEST_F(SettingsAcrossDomains, TheCommandQuotesWhatAShellWouldInterpret) {
  MakeDomainAdministrator(id_, {"example.test"});
  SetOwner("r&d@example.test", "o'neil@b.test", ann_);
  node_.Do(EndRefusedSettings(&site_));
  EXPECT_THAT(Warnings(),
              testing::ElementsAre(testing::HasSubstr(R"(list add 'r&d@example.test' --owner 'o'\''neil@b.test')")));
}

TEST_F(SettingsAcrossDomains, WhatAFormerDomainAdministratorHasSetGoes) {
  Audit({.action = "role.set", .target = ann_, .details = R"({"role":"domain-admin"})"});
  SetOwner("news@example.test", boss_, ann_);
  node_.Do(EndRefusedSettings(&site_));
  EXPECT_EQ(ListAt("news@example.test").owner, "");
}

TEST_F(SettingsAcrossDomains, WhatAnUndeleteWouldBringBackGoesToo) {
  using accounts::MailingList;
  MakeDomainAdministrator(id_, {"example.test"});
  const store::AccountId pat = node_.AddAccount("pat@example.test").id;
  for (const store::AccountId sender : {id_, pat}) {
    accounts::PolicyChain chain = accounts::PolicyChain::Of(mail_.site_table(), "example.test", sender);
    chain.account.entries = {{.setting = std::to_underlying(accounts::Setting::kSentCopy), .value = boss_id_.value()}};
    node_.Do(accounts::Commit(&site_, chain.ChangesToStore(mail_.site_table(), accounts::PolicyLevel::kAccount)));
  }
  MarkAsRemoved(pat, "pat@example.test");
  MarkAsRemoved(boss_id_, boss_);
  node_.Do(mail_.ChangeValues(
      boss_id_, {accounts::PutDetached("example.test/meant", MailingList{.owner = boss_}),
                 accounts::PutDetached("example.test/news", MailingList{.owner = boss_}),
                 accounts::PutDetached("example.test/newsroom", MailingList{.targets = {boss_}, .owners = {boss_}})}));
  Audit({.source = "socket",
         .action = "list.add",
         .target = "meant@example.test",
         .details = R"({"owner":"boss@b.test"})"});
  node_.Do(EndRefusedSettings(&site_));

  EXPECT_FALSE(accounts::PolicyOf(mail_.site_table(), ann_, id_).IsOn(accounts::Setting::kSentCopy));
  EXPECT_FALSE(accounts::PolicyOf(mail_.site_table(), "pat@example.test", pat).IsOn(accounts::Setting::kSentCopy));
  const accounts::AccountChange removed{.account = {.id = boss_id_}};
  EXPECT_THAT(node_.Do(accounts::ListDetached<MailingList>(&site_, &removed)),
              testing::ElementsAre(testing::Pair("example.test/meant", MailingList{.owner = boss_}),
                                   testing::Pair("example.test/newsroom", MailingList{.targets = {boss_}})));
}

TEST_F(SettingsAcrossDomains, WhatTheRestoreOfAPurgedAccountWouldBringBackGoesToo) {
  using accounts::MailingList;
  using accounts::Tombstone;
  MakeDomainAdministrator(id_, {"example.test"});
  const store::AccountId sender(boss_id_.value() + 100);
  const store::AccountId owner(boss_id_.value() + 101);
  const auto right = [](const std::string& key, const MailingList& taken) {
    return std::pair(accounts::DetachedNameOf<MailingList>(key), base::EncodeRecord(taken));
  };
  const auto policy = [](std::vector<accounts::PolicyEntry> entries) {
    accounts::AccountPolicyRow row;
    row.own.entries = std::move(entries);
    return Tombstone::Records{{std::string(accounts::AccountPolicyRow::kName), base::EncodeRecord(row)}};
  };
  const accounts::PolicyEntry pop3{.setting = std::to_underlying(accounts::Setting::kPop3), .value = 1};
  const accounts::PolicyEntry copy{.setting = std::to_underlying(accounts::Setting::kSentCopy), .value = owner.value()};
  const std::string otto = "otto@b.test";
  const Tombstone of_owner{
      .address = otto,
      .rights = {right("b.test/club", {.owners = {otto}}), right("example.test/news", {.owner = otto}),
                 right("example.test/team", {.targets = {otto}, .owners = {otto}})}};
  const Tombstone of_sender{.address = "pat@example.test", .settings = policy({pop3, copy})};
  accounts::PolicyChain chain = accounts::PolicyChain::Of(mail_.site_table(), "example.test", id_);
  chain.account.entries = {copy};
  node_.Do(accounts::Commit(&site_, chain.ChangesToStore(mail_.site_table(), accounts::PolicyLevel::kAccount)));
  node_.Do(accounts::Commit(&site_, {accounts::PutRow(accounts::KeyOf(owner), of_owner),
                                     accounts::PutRow(accounts::KeyOf(sender), of_sender)}));
  node_.Do(EndRefusedSettings(&site_));

  const auto tombstone = [this](store::AccountId id) {
    return node_.Do(accounts::ReadRow<Tombstone>(&mail_, accounts::KeyOf(id))).value_or(Tombstone());
  };
  EXPECT_THAT(tombstone(owner).rights, testing::ElementsAre(right("b.test/club", {.owners = {otto}}),
                                                            right("example.test/team", {.targets = {otto}})));
  EXPECT_EQ(tombstone(sender).settings, policy({pop3}));
  EXPECT_FALSE(accounts::PolicyOf(mail_.site_table(), ann_, id_).IsOn(accounts::Setting::kSentCopy));
}

TEST_F(SettingsAcrossDomains, AWarningHasTheCommandUntilTheSettingIsBackOrTwoWeeksHavePassed) {
  MakeDomainAdministrator(id_, {"example.test"});
  const accounts::MailingList team{.has_list_fields = true, .owners = {boss_, ann_}};
  accounts::PolicyChain chain = accounts::PolicyChain::Of(mail_.site_table(), "example.test", id_);
  chain.account.entries = {{.setting = std::to_underlying(accounts::Setting::kPop3), .value = 1},
                           {.setting = std::to_underlying(accounts::Setting::kSentCopy), .value = boss_id_.value()}};
  node_.Do(accounts::Commit(&site_, chain.ChangesToStore(mail_.site_table(), accounts::PolicyLevel::kAccount)));
  node_.Do(accounts::Commit(&site_, {accounts::PutRow("example.test/team", team)}));
  node_.Do(EndRefusedSettings(&site_));

  const accounts::Policy policy = accounts::PolicyOf(mail_.site_table(), ann_, id_);
  EXPECT_FALSE(policy.IsOn(accounts::Setting::kSentCopy));
  EXPECT_TRUE(policy.IsOn(accounts::Setting::kPop3));
  EXPECT_EQ(ListAt("team@example.test").owners, std::vector{ann_});
  const auto copy = testing::EndsWith("`posthorn policy set --account ann@example.test --sent-copy boss@b.test`");
  const auto run_by =
      testing::EndsWith("`posthorn list add team@example.test --run-by ann@example.test --run-by boss@b.test`");
  EXPECT_THAT(Warnings(), testing::ElementsAre(run_by, copy));
  node_.Do(accounts::Commit(&site_, {accounts::PutRow("example.test/team", team)}));
  EXPECT_THAT(Warnings(), testing::ElementsAre(copy));
  node_.clock().Advance(std::chrono::days(15));
  EXPECT_TRUE(Warnings().empty());
}

}  // namespace
}  // namespace record_migrations
