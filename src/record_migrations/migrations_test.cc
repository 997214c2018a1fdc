#include "record_migrations/migrations.h"

#include <functional>
#include <set>

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "accounts/audit_log.h"
#include "accounts/lifecycle/detached.h"
#include "accounts/lifecycle/removal.h"
#include "accounts/lifecycle/tombstone.h"
#include "accounts/login/app_passwords.h"
#include "accounts/login/login_state.h"
#include "accounts/notices.h"
#include "accounts/policy.h"
#include "accounts/profile.h"
#include "accounts/tenure.h"
#include "base/bytes.h"
#include "base/checked_clock.h"
#include "base/crc32c.h"
#include "gateway/account_records_testing.h"
#include "gateway/sharing.h"
#include "record_migrations/steps.h"
#include "sieve/account/account_scripts.h"
#include "store/log/entries.h"
#include "store/testing.h"

namespace record_migrations {
namespace {

using accounts::AuditEntry;

class Migrations : public testing::Test {
 protected:
  Migrations() { audit_.Start(); }
  ~Migrations() override { node_.Run(audit_.Stop()); }

  // Returns a time that is a millisecond apart from what comes before and after.
  base::WallTime Stamp() {
    node_.clock().Advance(std::chrono::milliseconds(1));
    const base::WallTime now = clock_.WallNow();
    node_.clock().Advance(std::chrono::milliseconds(1));
    return now;
  }
  void Audit(AuditEntry entry) { EXPECT_TRUE(node_.Run(audit_.Add(std::move(entry), std::chrono::seconds(60)))); }
  std::string OwnerOf(const std::string& address, base::WallTime time) {
    return node_.Do(accounts::FindOwner(&mail_, &clock_, address, time)).address;
  }
  // Stores rules that include the script "mine", as release fc27dab5 did. Returns their revision.
  std::uint64_t StoreLegacyRules(store::AccountId account) {
    const std::string rest = " {}\n# rule:[x]\nkeep;\ninclude :personal :optional \"mine\";\n";
    const std::string text = fmt::format("# posthorn-console 1 {:08x}{}", base::Crc32c(base::AsBytes(rest)), rest);
    node_.Do(mail_.ChangeValues(account, {accounts::PutRow("console", sieve::StoredScript{text}),
                                          accounts::PutRow("mine", sieve::StoredScript{"stop;"}),
                                          accounts::PutRow("", sieve::ActiveScript{"console"})}));
    return ScriptsOf(account).revision;
  }
  sieve::ScriptListing ScriptsOf(store::AccountId account) {
    return node_.Do(sieve::AccountScripts(&mail_, account).List());
  }

  async::Task<base::Result<bool>> HasFactor(store::AccountId account) const { co_return enrolled_.contains(account); }
  void EnrolAnn() {
    enrolled_.insert(id_);
    // A real factor is a value of its account, and accounts without values are not asked.
    node_.Do(mail_.ChangeValues(id_, {accounts::PutRow("mine", sieve::StoredScript{"stop;"})}));
  }
  // Returns the policy of Ann after the site's migration.
  accounts::Policy MigratedPolicy() {
    EXPECT_FALSE(IsPolicyMigrated(mail_.site_table()));
    node_.Do(MigrateSite(&site_));
    EXPECT_TRUE(IsPolicyMigrated(mail_.site_table()));
    return accounts::PolicyOf(mail_.site_table(), ann_, id_);
  }

  std::set<store::AccountId> enrolled_;
  const std::string ann_ = "ann@example.test";
  store::TestNode node_;
  base::CheckedClock clock_{&node_.clock()};
  gateway::Client mail_{{.executor = node_.executor(), .log = &node_.log(), .store = &node_.store()}};
  async::TaskLock changes_{node_.executor()};
  accounts::Site site_{.mail = &mail_,
                       .clock = &clock_,
                       .addresses = [] { return *routing::AddressBook::Load({}); },
                       .spread = [](std::uint64_t /*revision*/) -> async::Task<void> { co_return; },
                       .changes = &changes_,
                       .has_second_factor = std::bind_front(&Migrations::HasFactor, this)};
  accounts::AuditLog audit_{
      {.executor = node_.executor(), .mail = &mail_, .clock = &clock_, .may_write = [] { return true; }}};
  const store::AccountId id_ = node_.AddAccount(ann_).id;
};

TEST_F(Migrations, AnUpgradeTurnsTheOldScriptIntoRulesAndKeepsItsRevision) {
  const std::uint64_t revision = StoreLegacyRules(id_);
  node_.Do(MigrateSite(&site_));
  const sieve::ScriptListing listing = ScriptsOf(id_);
  EXPECT_EQ(listing.rules.script, "# rule:[x]\nkeep;\n");
  EXPECT_EQ(listing.active, "mine");
  EXPECT_EQ(listing.texts.size(), 1U);
  EXPECT_EQ(listing.revision, revision);
}

TEST_F(Migrations, AnUpgradeButNoRestoreAssumesThatHiddenFoldersHadOtherNames) {
  using store::AccessList;
  constexpr store::Rights kReads = store::right::kLookup | store::right::kRead;
  // Folder 7 is hidden from Bob, read-only for Cyd, and the only one that Dan has.
  const AccessList old{.grants = {{"bob", store::kAllMailboxes, kReads},
                                  {"bob", 7, 0},
                                  {"cyd", store::kAllMailboxes, store::right::kAll},
                                  {"cyd", 7, kReads},
                                  {"dan", 7, kReads}}};
  const std::string detached = accounts::DetachedNameOf<AccessList>("/held/1");
  node_.Do(mail_.ChangeValues(id_, {accounts::PutRow("", old), accounts::PutDetached("/held/1", old)}));
  const std::string purged = accounts::KeyOf(store::AccountId(id_.value() + 100));
  const accounts::Tombstone tombstone{.address = "eve@example.test", .rights = {{detached, base::EncodeRecord(old)}}};
  node_.Do(accounts::Commit(&site_, {accounts::PutRow(purged, tombstone)}));
  node_.Do(MigrateAccount(&site_, id_));
  EXPECT_TRUE(node_.Do(gateway::ReadAccessList(&mail_, id_)) == old);
  node_.Do(MigrateSite(&site_));
  AccessList expected = old;
  for (const char* const user : {"bob", "dan"}) expected.grants.push_back({user, store::kDeletedMailboxes, 0});
  EXPECT_TRUE(node_.Do(gateway::ReadAccessList(&mail_, id_)) == expected);
  EXPECT_EQ(node_.Do(mail_.GetValue(id_, detached)).value_or(store::AccountValue()).bytes,
            base::EncodeRecord(expected));
  EXPECT_EQ(node_.Do(accounts::ReadRow<accounts::Tombstone>(&mail_, purged)).value_or(tombstone).rights.at(0).second,
            base::EncodeRecord(expected));
}

TEST_F(Migrations, AnUpgradedSiteGetsTheBuiltInPolicy) {
  EXPECT_EQ(MigratedPolicy(), accounts::BuiltInPolicy());
}

TEST_F(Migrations, AUserWithASecondFactorKeepsThePasswordInMailClients) {
  EnrolAnn();
  accounts::Policy expected = accounts::BuiltInPolicy();
  expected[accounts::Setting::kSecondFactor] = 0;
  EXPECT_EQ(MigratedPolicy(), expected);
}

TEST_F(Migrations, AUserWhoHasChosenAppPasswordsLoosensNothing) {
  EnrolAnn();
  node_.Do(accounts::Commit(&site_, {accounts::PutRow(accounts::KeyOf(id_), accounts::AppPasswordsOnly())}));
  EXPECT_EQ(MigratedPolicy(), accounts::BuiltInPolicy());
}

TEST_F(Migrations, ASitesOwnRuleForSecondFactorsStays) {
  EnrolAnn();
  const accounts::PolicyRow row{{{.setting = std::to_underlying(accounts::Setting::kSecondFactor), .value = 1}}};
  node_.Do(accounts::Commit(&site_, {accounts::PutRow(accounts::PolicyRow::kSiteKey, row)}));
  EXPECT_EQ(MigratedPolicy(), accounts::BuiltInPolicy());
}

TEST_F(Migrations, AnAccountThatWasAllowedAnyFromKeepsThat) {
  const accounts::AccountPolicyRow row{{{{.setting = std::to_underlying(accounts::Setting::kFromCheck)}}}};
  node_.Do(accounts::Commit(&site_, {accounts::PutRow(accounts::KeyOf(id_), row)}));
  accounts::Policy expected = accounts::BuiltInPolicy();
  expected[accounts::Setting::kFromCheck] = 0;
  EXPECT_EQ(MigratedPolicy(), expected);
}

TEST_F(Migrations, RunOnceForASiteAndAgainForARestoredAccount) {
  node_.Do(MigrateSite(&site_));
  StoreLegacyRules(id_);
  node_.Do(MigrateSite(&site_));
  EXPECT_EQ(ScriptsOf(id_).active, "console");
  node_.Do(MigrateAccount(&site_, id_));
  EXPECT_EQ(ScriptsOf(id_).active, "mine");
}

TEST_F(Migrations, RunAgainWhenAFullRestoreBringsASiteTableFromBeforeThem) {
  node_.Do(MigrateSite(&site_));
  StoreLegacyRules(id_);
  node_.Do(accounts::Commit(&site_, {accounts::RemoveRow<FinishedMigration>("console-rules")}));
  node_.Do(MigrateSite(&site_));
  EXPECT_EQ(ScriptsOf(id_).active, "mine");
}

TEST_F(Migrations, AFailureAtOneAccountStopsNoOtherAndIsTriedAgain) {
  const store::AccountId bob = node_.AddAccount("bob@example.test").id;
  StoreLegacyRules(bob);
  node_.Do(mail_.ChangeValues(id_, {{.name = std::string(store::kActiveScript), .bytes = "\xff"}}));
  EXPECT_FALSE(node_.Run(MigrateSite(&site_)).has_value());
  EXPECT_EQ(ScriptsOf(bob).active, "mine");
  StoreLegacyRules(id_);
  node_.Do(MigrateSite(&site_));
  EXPECT_EQ(ScriptsOf(id_).active, "mine");
}

TEST_F(Migrations, AFolderWithAReservedNameGetsANumberIfItsPersonalNameIsTaken) {
  node_.Do(mail_.CreateMailbox(id_, "Shared_team@example.test"));
  // The store refuses such a name, so the entry goes straight to the log.
  const store::CreateMailboxEntry entry{
      .account = store::NumberOf(id_), .name = "Shared/team@example.test/Bills", .names_max = 100};
  replog::Draft draft;
  draft.type = static_cast<std::uint8_t>(store::EntryType::kCreateMailbox);
  draft.meta = store::EncodeEntry(entry);
  node_.Do(node_.log().Propose(store::PartitionOf(id_), std::move(draft)));
  node_.Do(MigrateSite(&site_));
  const std::vector<store::Mailbox> own = node_.Do(mail_.ListMailboxes(id_));
  const auto renamed = std::ranges::find(own, "Shared_team@example.test (2)/Bills", &store::Mailbox::name);
  EXPECT_TRUE(renamed != own.end() && renamed->exists && renamed->subscribed);
}

TEST_F(Migrations, FoldersBelowAHiddenOneAreClosedUnlessGrantedAndTheOwnerIsToldOnce) {
  accounts::Notices notices(
      {.executor = node_.executor(), .site = &site_, .mail = &mail_, .clock = &clock_, .sender = [] {
         return accounts::Notices::Sender{"postmaster@example.test", "mx.example.test"};
       }});
  site_.notices = &notices;
  for (const char* const name : {"Private/Doctor/Results", "Private/Granted/Below", "Private-Open"})
    node_.Do(mail_.CreateMailbox(id_, name));
  const auto number_of = [this](const char* name) { return node_.Do(mail_.FindMailbox(id_, name)).uid_validity; };
  const std::string bob = "bob@example.test";
  const store::Rights reads = store::right::kLookup | store::right::kRead;
  const store::AccessList old{.grants = {{bob, store::kAllMailboxes, reads},
                                         {bob, number_of("Private"), 0},
                                         {bob, number_of("Private/Granted"), reads}}};
  node_.Do(mail_.ChangeValues(id_, {accounts::PutRow("", old)}));
  node_.Do(MigrateSite(&site_));
  node_.Do(MigrateAccount(&site_, id_));
  const store::AccessList list = node_.Do(gateway::ReadAccessList(&mail_, id_));
  for (const char* const name : {"Private/Doctor", "Private/Doctor/Results"})
    EXPECT_EQ(list.RightsOf(bob, number_of(name)), 0U) << name;
  for (const char* const name : {"Private/Granted", "Private/Granted/Below", "Private-Open"})
    EXPECT_EQ(list.RightsOf(bob, number_of(name)), reads) << name;
  const store::Mailbox inbox = node_.Do(mail_.FindMailbox(id_, "INBOX"));
  ASSERT_EQ(inbox.messages, 1U);
  const std::string text = node_.Do(mail_.ReadMessage(inbox.id, 1, 0, 10'000));
  EXPECT_TRUE(text.contains("\r\n\r\n  Private/Doctor\r\n  Private/Doctor/Results\r\n\r\n")) << text;
  node_.Run(notices.Stop());
}

TEST_F(Migrations, AReaderWhomTheReleaseHasRemovedGetsAPlaceholderThatGrantsNothing) {
  const store::Account bob = node_.AddAccount("bob@example.test");
  const std::string placeholder = accounts::RemovedAddressOf(bob.id);
  node_.Do(mail_.CreateMailbox(id_, "Private/Meanwhile"));
  const auto number_of = [this](const char* name) { return node_.Do(mail_.FindMailbox(id_, name)).uid_validity; };
  const store::Rights reads = store::right::kLookup | store::right::kRead;
  const store::AccessList held{
      .grants = {{bob.address, store::kAllMailboxes, reads}, {bob.address, number_of("Private"), 0}}};
  const std::string key = std::string(accounts::kHeldKey) + accounts::KeyOf(id_);
  node_.Do(mail_.ChangeValues(bob.id, {accounts::PutDetached(key, held)}));
  const accounts::Removal removal{.address = bob.address, .step = accounts::Removal::Step::kRemoved};
  node_.Do(accounts::Commit(&site_, {accounts::PutRow(accounts::KeyOf(bob.id), removal),
                                     accounts::PutRow(placeholder, store::Placement{bob.id})}));
  node_.Do(mail_.RenameAccount(bob, placeholder));
  node_.Do(MigrateSite(&site_));
  const store::AccessList list = node_.Do(gateway::ReadAccessListWithPlaceholders(&mail_, id_));
  EXPECT_EQ(list.RightsOf(placeholder, number_of("INBOX")), reads);
  EXPECT_EQ(list.RightsOf(placeholder, number_of("Private/Meanwhile")), 0U);
  EXPECT_FALSE(list.MayStandInBelow(store::kAllMailboxes, number_of("INBOX")));
  EXPECT_TRUE(list.GrantsOn(number_of("INBOX")).empty());
  EXPECT_TRUE(node_.Do(gateway::ReadAccessList(&mail_, id_)).grants.empty());
}

TEST_F(Migrations, ALockIsAProvidersOnlyIfNobodyElseHasTouchedTheAccountSince) {
  const auto by = [](const char* actor, const char* action, const char* target, const char* details = "") {
    return AuditEntry{.actor = actor, .action = action, .target = target, .details = details};
  };
  const char* const idp = "token idp";
  const std::vector<std::tuple<std::string, std::vector<AuditEntry>, bool>> rows{
      {"a@x.test",
       {by("uid 0", "user.set", "a@x.test"), by(idp, "user.lock", "a@x.test"), by(idp, "user.set", "a@x.test")},
       true},
      {"b@x.test", {by(idp, "user.lock", "old@x.test"), by(idp, "user.rename", "old@x.test b@x.test")}, true},
      {"c@x.test", {by(idp, "user.lock", "c@x.test"), by("uid 0", "user.lock", "C")}, false},
      {"d@x.test", {by("token script", "user.lock", "d@x.test")}, false},
      {"e@x.test", {by(idp, "user.lock", "e@x.test"), by(idp, "user.unlock", "e@x.test")}, false},
      {"f@x.test", {by(idp, "user.lock", "was@x.test"), by("uid 0", "user.rename", "was@x.test f@x.test")}, false},
      {"g@x.test",
       {by("uid 0", "user.lock", "g@x.test"), by(idp, "user.lock", "g@x.test", R"({"by_provider":true})")},
       false}};
  accounts::LoginState locked = accounts::LoginState::Of("!");
  locked.is_locked = true;
  for (const auto& [address, entries, is_providers] : rows) {
    const store::AccountId id = node_.Do(mail_.CreateAccount(address, {.password_hash = locked.ToStored()})).id;
    Audit(by(idp, "user.set", address.c_str(), R"({"external_id":"7"})"));
    for (const AuditEntry& entry : entries) {
      Stamp();
      Audit(entry);
    }
    node_.Do(NoteProviderLocks(&site_));
    const auto profile = node_.Do(gateway::ReadRecord<accounts::Profile>(&mail_, id));
    EXPECT_EQ(profile && profile->is_locked_by_provider, is_providers) << address;
  }
}

TEST_F(Migrations, ALockedAccountIsALeaverIfNobodyHasOpenedItSinceItsOffboarding) {
  struct Row {
    std::string address;
    std::vector<AuditEntry> entries;
    bool is_leaver;
    const char* hash = "!locked:!";
  };
  const AuditEntry lock{.action = "user.lock"};
  const AuditEntry unlock{.action = "user.unlock"};
  const AuditEntry offboard{.action = "user.offboard"};
  const std::vector<Row> rows{
      {"a@x.test", {lock, {.action = "user.offboard", .target = "A@x.test"}}, true},
      {"b@x.test", {lock}, false},
      {"c@x.test", {lock, offboard, unlock, lock}, false},
      {"d@x.test", {lock, offboard, unlock, lock, offboard, offboard, lock}, true},
      {"e@x.test", {lock, offboard, {.action = "user.unlock", .details = R"({"by_provider":true})"}}, true},
      {"f@x.test", {lock, offboard, {.action = "user.unlock", .error = "busy"}}, true},
      {"g@x.test", {lock, {.action = "user.offboard", .error = "no such colleague"}}, false},
      {"h@x.test", {lock, {.action = "user.offboard", .details = R"({"dry_run":true})"}}, false},
      {"i@x.test", {lock, offboard, {.action = "team.add"}, lock}, false},
      {"j@x.test", {lock, offboard}, false, "!"}};
  for (const Row& row : rows) {
    const store::AccountId id = node_.Do(mail_.CreateAccount(row.address, {.password_hash = row.hash})).id;
    for (AuditEntry entry : row.entries) {
      if (entry.target.empty()) entry.target = row.address;
      Stamp();
      Audit(entry);
    }
    node_.Do(NoteLeavers(&site_));
    const auto profile = node_.Do(gateway::ReadRecord<accounts::Profile>(&mail_, id)).value_or(accounts::Profile());
    EXPECT_EQ(profile.is_offboarded, row.is_leaver) << row.address;
    EXPECT_EQ(profile.is_offboarding_unfinished, row.is_leaver) << row.address;
  }
}

TEST_F(Migrations, ALeaverIsTheAccountThatHadTheAddressAtTheLock) {
  const store::Account renamed = node_.Do(mail_.CreateAccount("gone@x.test", {.password_hash = "!locked:!"}));
  Audit({.action = "user.lock", .target = "desk@x.test"});
  Stamp();
  node_.Do(accounts::EndTenure(&site_, renamed.id, "desk@x.test"));
  Stamp();
  Audit({.action = "user.offboard", .target = "desk@x.test"});
  const store::Account next = node_.Do(mail_.CreateAccount("desk@x.test", {.password_hash = "!locked:!"}));
  node_.Do(MigrateSite(&site_));
  EXPECT_TRUE(node_.Do(gateway::ReadRecord<accounts::Profile>(&mail_, renamed.id)).value().is_offboarded);
  EXPECT_FALSE(node_.Do(gateway::ReadRecord<accounts::Profile>(&mail_, next.id)).has_value());
}

TEST_F(Migrations, TheAuditLogGivesRemovalsAndRenames) {
  const store::Account last = node_.AddAccount("third@example.test");
  std::vector<base::WallTime> times;
  for (const AuditEntry& entry :
       std::vector<AuditEntry>{{.action = "user.remove", .target = "Ann@Example.test"},
                               {.action = "user.rename", .target = "ann@example.test second@example.test"},
                               {.action = "user.rename", .target = "second@example.test third@example.test"},
                               {.action = "user.remove", .target = ann_, .error = "busy"}}) {
    times.push_back(Stamp());
    Audit(entry);
  }
  for (int run = 0; run < 2; ++run) node_.Do(RecoverTenures(&site_));
  EXPECT_EQ(OwnerOf(ann_, times[0]), "");
  EXPECT_EQ(OwnerOf(ann_, times[1]), last.address);
  EXPECT_EQ(OwnerOf("second@example.test", times[2]), last.address);
  EXPECT_EQ(OwnerOf(ann_, times[3]), ann_);
}

TEST_F(Migrations, TheAuditLogAddsNothingToARemovalThatWasRecordedAndUndone) {
  const base::WallTime before = Stamp();
  for (int removals = 0; removals < 2; ++removals) {
    node_.Do(accounts::EndTenure(&site_, id_, ann_));
    Stamp();
    Audit({.action = "user.remove", .target = ann_});
    Stamp();
  }
  node_.Do(RecoverTenures(&site_));
  EXPECT_EQ(OwnerOf(ann_, before), ann_);
}

TEST(FinishedMigration, MatchesItsGoldenSample) {
  EXPECT_TRUE(gateway::MatchesGoldenSample(FinishedMigration{base::WallTimeOf(1)},
                                           {"test/golden/records/site", "docs/format/accounts.md"}));
}

}  // namespace
}  // namespace record_migrations
