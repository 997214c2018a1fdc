#include "record_migrations/migrations.h"

#include <array>
#include <string>
#include <utility>
#include <vector>

#include "accounts/lifecycle/placeholder_grants.h"
#include "accounts/lifecycle/removal.h"
#include "accounts/rights/open_subfolders.h"
#include "record_migrations/address_uses.h"
#include "record_migrations/steps.h"

namespace record_migrations {
namespace {

using async::Task;
using base::Result;

// Exactly one of the two functions is set.
struct Migration {
  std::string_view name;  // The key of its FinishedMigration. It never changes.
  Task<Result<>> (*of_site)(const accounts::Site* site) = nullptr;
  Task<Result<>> (*of_account)(const accounts::Site* site, store::AccountId account) = nullptr;
  std::uint32_t cluster_version = 0;  // The migration waits for it, because older nodes still write such records.
  bool is_after_restores = true;      // Whether the restore of one account runs the migration again.
};

constexpr std::string_view kPolicyMigration = "built-in-policy";

constexpr std::array kMigrations{
    Migration{.name = kPolicyMigration, .of_site = PreventPolicyLockouts},
    Migration{.name = "tenures", .of_site = RecoverTenures},
    Migration{.name = "leavers", .of_site = NoteLeavers},
    Migration{.name = "provider-locks", .of_site = NoteProviderLocks},
    Migration{.name = "address-uses", .of_site = EndRefusedSettings, .cluster_version = 7},
    Migration{.name = "reserved-folders", .of_account = RenameReservedFolders},
    Migration{.name = "console-rules", .of_account = AdoptLegacyRules},
    Migration{.name = "open-subfolders", .of_account = accounts::CloseOpenSubfolders, .cluster_version = 7},
    Migration{.name = "former-folder-names",
              .of_account = AssumeFormerFolderNames,
              .cluster_version = 7,
              .is_after_restores = false},
    Migration{
        .name = "former-folder-names-of-purged", .of_site = AssumeFormerFolderNamesOfPurged, .cluster_version = 7},
    Migration{.name = "placeholder-grants",
              .of_account = accounts::AddPlaceholdersOfRemoved,
              .cluster_version = accounts::kVersionWithPlaceholders,
              .is_after_restores = false},
};

// Removed accounts are included, because they can be undeleted. They are read last, so that no removal hides an
// account.
Task<Result<std::vector<store::AccountId>>> ListAccountIds(gateway::Client* mail) {
  constexpr std::uint32_t kAccountsPerRead = 1000;
  std::vector<store::AccountId> ids;
  for (std::string after;;) {
    ASSIGN_OR_CO_RETURN(const auto page, co_await mail->ListAccounts(after, kAccountsPerRead));
    if (page.empty()) break;
    for (const store::Account& account : page) ids.push_back(account.id);
    after = page.back().address;
  }
  ASSIGN_OR_CO_RETURN(const auto removals, co_await accounts::ListAllRows<accounts::Removal>(mail));
  for (const auto& [key, removal] : removals) ids.push_back(accounts::AccountOfKey(key));
  co_return ids;
}

Task<Result<>> MigrateAllAccounts(const accounts::Site* site, Migration migration) {
  ASSIGN_OR_CO_RETURN(const std::vector<store::AccountId> ids, co_await ListAccountIds(site->mail));
  Result<> outcome;
  for (const store::AccountId id : ids) {
    const Result<> migrated = co_await migration.of_account(site, id);
    if (outcome && !migrated && !accounts::IsNotFound(migrated))
      outcome = base::Error(migrated.error()).In("account " + accounts::KeyOf(id));
  }
  co_return outcome;
}

Task<Result<>> RunIfDue(const accounts::Site* site, Migration migration) {
  if (!site->mail->AllNodesHaveVersion(migration.cluster_version)) co_return Result<>();
  ASSIGN_OR_CO_RETURN(const auto finished,
                      co_await accounts::ReadRow<FinishedMigration>(site->mail, std::string(migration.name)));
  if (finished) co_return Result<>();
  CO_RETURN_IF_ERROR(
      co_await (migration.of_site != nullptr ? migration.of_site(site) : MigrateAllAccounts(site, migration)));
  std::vector row{accounts::PutRow(migration.name, FinishedMigration{site->clock->WallNow()})};
  CO_RETURN_IF_ERROR(co_await site->mail->ChangeValues(store::kSiteTableAccount, std::move(row)));
  co_return Result<>();
}

}  // namespace

Task<Result<>> MigrateSite(const accounts::Site* site) {
  Result<> outcome;
  for (const Migration& migration : kMigrations) {
    const Result<> migrated = co_await RunIfDue(site, migration);
    if (outcome && !migrated) outcome = base::Error(migrated.error()).In(std::string(migration.name));
  }
  co_return outcome;
}

bool IsPolicyMigrated(const store::SiteTable& table) {
  return table.Find(FinishedMigration::kName, kPolicyMigration).has_value();
}

Task<Result<>> MigrateAccount(const accounts::Site* site, store::AccountId account) {
  for (const Migration& migration : kMigrations) {
    if (migration.of_account != nullptr && migration.is_after_restores)
      CO_RETURN_IF_ERROR(co_await migration.of_account(site, account));
  }
  co_return Result<>();
}

}  // namespace record_migrations
