#include <optional>
#include <set>
#include <string>

#include "accounts/lifecycle/detached.h"
#include "accounts/lifecycle/tombstone.h"
#include "accounts/rights/open_subfolders.h"
#include "gateway/sharing.h"
#include "record_migrations/steps.h"

namespace record_migrations {
namespace {

using store::AccessList;

base::Result<> KeepExclusionsOfRecord(std::optional<AccessList>& list) {
  return list ? accounts::KeepAllExclusions(&*list) : base::Result<>();
}

base::Result<> KeepExclusionsOfPurged(std::optional<accounts::Tombstone>& purged) {
  if (!purged) return {};
  for (auto& [name, bytes] : purged->rights) {
    if (!name.starts_with(accounts::DetachedNameOf<AccessList>("/"))) continue;
    const store::AccountValue stored{.name = name, .bytes = bytes};
    ASSIGN_OR_RETURN(const auto change, store::EditValue<AccessList>(name, stored, KeepExclusionsOfRecord));
    if (change) bytes = change->bytes.value_or(bytes);
  }
  return {};
}

}  // namespace

async::Task<base::Result<>> AssumeFormerFolderNamesOfPurged(const accounts::Site* site) {
  ASSIGN_OR_CO_RETURN(const auto tombstones, co_await accounts::ListAllRows<accounts::Tombstone>(site->mail));
  for (const auto& [key, purged] : tombstones) {
    const base::Result<> kept = co_await gateway::UpdateRecord<accounts::Tombstone>(
        site->mail, store::kSiteTableAccount, key, KeepExclusionsOfPurged);
    if (!kept && kept.error().code() != base::Errc::kLimit) co_return kept;
  }
  co_return base::Result<>();
}

async::Task<base::Result<>> AssumeFormerFolderNames(const accounts::Site* site, store::AccountId account) {
  // A removed account holds the grants that it has given and got.
  ASSIGN_OR_CO_RETURN(const store::ValueListing detached,
                      co_await site->mail->ListValues(account, accounts::DetachedNameOf<AccessList>("/")));
  for (const store::AccountValue& value : detached.values) {
    const base::Result<> kept =
        co_await store::UpdateValue<AccessList>(site->mail, account, value.name, KeepExclusionsOfRecord);
    // A full list does not fit at the undelete either, which then ends the user's rights.
    if (!kept && kept.error().code() != base::Errc::kLimit) co_return kept;
  }
  const base::Result<> kept =
      co_await gateway::UpdateRecord<AccessList>(site->mail, account, {}, KeepExclusionsOfRecord);
  if (kept || kept.error().code() != base::Errc::kLimit) co_return kept;
  ASSIGN_OR_CO_RETURN(const AccessList list, co_await gateway::ReadAccessList(site->mail, account));
  const std::set<std::string> users = accounts::FindExcludedUsers(list);
  co_return users.empty() ? base::Result<>() : co_await accounts::EndSharingOfAllFolders(site, account, users);
}

}  // namespace record_migrations
