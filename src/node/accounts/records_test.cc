// The records of docs/format/accounts.md against their golden samples.
#include <gtest/gtest.h>

#include "accounts/aliases.h"
#include "accounts/archive/shards.h"
#include "accounts/audit_log.h"
#include "accounts/domain/domain_identity.h"
#include "accounts/domain/rename.h"
#include "accounts/domains.h"
#include "accounts/identity/binding.h"
#include "accounts/identity/move.h"
#include "accounts/identity/public_id.h"
#include "accounts/identity/user_name.h"
#include "accounts/import/migration_row.h"
#include "accounts/legal_hold.h"
#include "accounts/lifecycle/filter_name.h"
#include "accounts/lifecycle/removal.h"
#include "accounts/lifecycle/tombstone.h"
#include "accounts/lifecycle/uid_validities.h"
#include "accounts/login/api_tokens.h"
#include "accounts/login/app_passwords.h"
#include "accounts/login/calendar_feeds.h"
#include "accounts/login/created_tokens.h"
#include "accounts/profile.h"
#include "accounts/rights/group_rights.h"
#include "accounts/rights/search_right.h"
#include "accounts/role.h"
#include "accounts/tenure.h"
#include "accounts/used_address.h"
#include "console/activity.h"
#include "console/reports.h"
#include "console/second_factor.h"
#include "console/statistics.h"
#include "filter/known/sender_lists.h"
#include "gateway/account_records_testing.h"
#include "gateway/sharing.h"
#include "migration/collection_progress.h"
#include "migration/folder_progress.h"
#include "migration/migrator.h"
#include "node/accounts/erasure.h"
#include "node/storage/new_volume.h"
#include "store/site_table.h"

namespace node {
namespace {

class GoldenRecords : public testing::Test {
 protected:
  static auto IsSiteRow(const auto& sample) {
    return gateway::MatchesGoldenSample(sample, {"test/golden/records/site", "docs/format/accounts.md"});
  }
  static auto IsAccountRecord(const auto& sample) {
    return gateway::MatchesGoldenSample(sample, {.page = "docs/format/accounts.md"});
  }

  const store::AccountId id_{0x300000007};
  const base::WallTime first_ = base::WallTimeOf(1);
  const base::WallTime second_ = base::WallTimeOf(2);
  const accounts::Role role_{accounts::Level::kDomainAdministrator, {"a.test"}};
};

TEST_F(GoldenRecords, OfTheSiteTable) {
  const replog::PartitionId partition(3);
  EXPECT_TRUE(IsSiteRow(accounts::Domain{true, "a.test", "archive@a.test", 1, 2, 3, 4, 5, true}));
  EXPECT_TRUE(IsSiteRow(accounts::DomainIdentity{300, first_, true, "b.test", "c.test"}));
  EXPECT_TRUE(IsSiteRow(accounts::DomainRename{"b.test", 200, true}));
  EXPECT_TRUE(IsSiteRow(accounts::AccountMove{"bob@a.test", "bob@b.test", "alias", "list"}));
  EXPECT_TRUE(IsSiteRow(accounts::BindingIndex()));
  EXPECT_TRUE(IsSiteRow(accounts::UserNameIndex()));
  EXPECT_TRUE(IsSiteRow(accounts::IdentityDoubt{accounts::IdentityDoubt::Reason::kTwoAccounts, "rob@a.test", first_}));
  EXPECT_TRUE(IsSiteRow(accounts::DomainStamp{300}));
  EXPECT_TRUE(IsSiteRow(accounts::Alias{{"bob@a.test"}, accounts::Alias::Use::kFormerAddress, true}));
  EXPECT_TRUE(IsSiteRow(accounts::MailingList{{"bob@a.test"},
                                              true,
                                              {"@b.test"},
                                              "ann@a.test",
                                              "Staff",
                                              "g1",
                                              true,
                                              {"ann@a.test"},
                                              accounts::MailingList::Moderation::kEverybody,
                                              {"cy@a.test"},
                                              "k"}));
  EXPECT_TRUE(IsSiteRow(store::Placement{id_}));
  EXPECT_TRUE(IsSiteRow(role_));
  EXPECT_TRUE(IsSiteRow(accounts::Removal{"bob@a.test", "d1", first_, true, accounts::Removal::Step::kUndeleting,
                                          "rob@a.test", role_, true, 5, 6}));
  EXPECT_TRUE(IsSiteRow(accounts::Tombstone{1000,
                                            store::AccountId(7),
                                            true,
                                            "bob@a.test",
                                            base::WallTimeOf(1),
                                            true,
                                            "d",
                                            {{"s", "1"}},
                                            {{"r", "2"}},
                                            true,
                                            {1000}}));
  EXPECT_TRUE(IsSiteRow(accounts::UsedUidValidities{{1000}}));
  EXPECT_TRUE(IsSiteRow(accounts::Tenures{{{id_, second_, 300, true, first_}}, true}));
  EXPECT_TRUE(IsSiteRow(accounts::FilterName{"bob@a.test", id_}));
  EXPECT_TRUE(IsSiteRow(accounts::UsedAddress{true}));
  EXPECT_TRUE(IsSiteRow(MissingAccounts{first_}));
  EXPECT_TRUE(IsSiteRow(accounts::LegalHold{"bob@a.test", "Case 17", "uid 0", first_}));
  EXPECT_TRUE(IsSiteRow(accounts::HoldOrigins{{"@01"}}));
  EXPECT_TRUE(IsSiteRow(accounts::SearchRight{{{"01", "a.test"}}, "uid 0", first_}));
  EXPECT_TRUE(IsSiteRow(filter::known::ListedRow{true, 10}));
  EXPECT_TRUE(IsSiteRow(gateway::OpenAccounts{{id_}}));
  EXPECT_TRUE(IsSiteRow(accounts::GroupRights{id_, {{"staff@a.test", 3}}, {"bob@a.test"}, "d"}));
  EXPECT_TRUE(IsSiteRow(ErasureRow{
      {"bob@a.test", "old@a.test"}, id_, partition, first_, second_, {{partition, replog::Index(9)}}, {2}, {5, 300}}));
  EXPECT_TRUE(IsSiteRow(accounts::ArchiveShards{id_, "archive@a.test", {5, 300}}));
  EXPECT_TRUE(IsSiteRow(accounts::Migration{id_,
                                            "bob",
                                            accounts::Migration::State::kFollowing,
                                            first_,
                                            second_,
                                            30,
                                            4,
                                            "down",
                                            5,
                                            34,
                                            6,
                                            7,
                                            first_,
                                            {second_, 8, {3, 5}}}));
  EXPECT_TRUE(IsSiteRow(accounts::AuditEntry{first_, "uid 0", "socket", "user.lock", "bob@a.test", "{}", "busy"}));
}

TEST_F(GoldenRecords, OfAnAccount) {
  EXPECT_TRUE(gateway::MatchesGoldenSample(accounts::CalendarFeed{"digest", "work", 7, first_}));
  EXPECT_TRUE(IsAccountRecord(accounts::Profile{"Bob Baker",
                                                "Bob",
                                                "Baker",
                                                "u1",
                                                true,
                                                {"old@a.test"},
                                                {{first_, "ann@a.test", "imap", "192.0.2.1"}},
                                                "bob",
                                                first_,
                                                true,
                                                true,
                                                true,
                                                "CFO",
                                                "Finance",
                                                "Acme",
                                                "1",
                                                "2",
                                                true,
                                                {7}}));
  EXPECT_TRUE(IsAccountRecord(
      accounts::AppPasswords{{auth::AppPassword{"phone", 5, "digest", "keys", first_, second_, "192.0.2.1"}}}));
  EXPECT_TRUE(IsAccountRecord(accounts::ApiToken{"backup", role_, "digest", first_, second_, "login",
                                                 store::AccountId(0x300000007), true, "parent", first_, "192.0.2.1",
                                                 true, true}));
  EXPECT_TRUE(IsAccountRecord(accounts::TokenOwner()));
  EXPECT_TRUE(IsAccountRecord(accounts::ArchiveMark()));
  EXPECT_TRUE(IsAccountRecord(accounts::IdSuffix{"ab"}));
  EXPECT_TRUE(IsAccountRecord(accounts::Binding{{"entryuuid", "u1"}, true}));
  EXPECT_TRUE(IsAccountRecord(migration::OldPassword{"sealed"}));
  transfer::MailMatches matches{.has_origins = true};
  matches.taken.Add(1, 31);
  matches.taken.Add(33);
  matches.recognised.Add(2, 6);
  EXPECT_TRUE(IsAccountRecord(migration::CollectionProgress{
      2, "Work", "default", "00ff", 5, 4, 1, {"a.ics: bad"}, transfer::Skipped::kShared, true, "down"}));
  EXPECT_TRUE(IsAccountRecord(migration::FolderProgress{store::MailboxId(0x300000007),
                                                        1000,
                                                        42,
                                                        30,
                                                        4,
                                                        "Work",
                                                        {7, 8, 9, 10},
                                                        "NO",
                                                        5,
                                                        41,
                                                        true,
                                                        6,
                                                        34,
                                                        7,
                                                        "Job",
                                                        transfer::Skipped::kExcluded,
                                                        true,
                                                        "BAD",
                                                        {{7, 8, first_, "a", "b", "c"}},
                                                        3,
                                                        true,
                                                        {store::Origin{9}},
                                                        "al",
                                                        matches,
                                                        true,
                                                        matches.recognised,
                                                        true}));
}

TEST_F(GoldenRecords, OfTheConsole) {
  const auto matches = [](const auto& sample, const char* folder) {
    return gateway::MatchesGoldenSample(sample, {folder, "docs/format/console.md"});
  };
  EXPECT_TRUE(matches(console::SecondFactor{"secret",
                                            "pending",
                                            7,
                                            {"digest"},
                                            {{"laptop", "id", "key", "a.test", 3, first_, second_}},
                                            first_,
                                            2,
                                            second_,
                                            first_},
                      "test/golden/records"));
  EXPECT_TRUE(matches(console::RecentActivity{{{first_, "imap", "192.0.2.1"}},
                                              {{second_, "pat@b.test", "Hello", "550 no"}},
                                              {{second_, "pop3", "192.0.2.2"}},
                                              first_},
                      "test/golden/records"));
  EXPECT_TRUE(matches(accounts::AppPasswordsOnly(), "test/golden/records/site"));
  EXPECT_TRUE(matches(console::DayStatistics{{{1, 2, 3, 4, 5, 6, 7}}, {{"spf_fail", 8, 9, 10, 11}}},
                      "test/golden/records/site"));
  EXPECT_TRUE(matches(console::DayReports{{{1, 2}},
                                          {{"192.0.2.1", "a.test", "b.test", true, true, 3, 4}},
                                          5,
                                          {{"c.test", "tlsa-invalid", "mx.a.test", 6}}},
                      "test/golden/records/site"));
}

}  // namespace
}  // namespace node
