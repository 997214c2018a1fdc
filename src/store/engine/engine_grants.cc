// MailStore::Engine: which entries get an EntryGrants.
//
// All entries of an account that shares something do, so that the apply decides by the list as it is then. A cluster
// refuses them until all its nodes know the version, so until then only those get it that would change the list now.
#include <algorithm>
#include <utility>

#include "base/random.h"
#include "store/engine/engine.h"
#include "store/index/query_rows.h"
#include "store/names.h"
#include "store/sharing/user_access.h"

namespace store {
namespace {

std::optional<EntryGrants> NewEntryGrantsIf(bool is_needed, base::WallTime now) {
  if (!is_needed) return std::nullopt;
  const std::int64_t created_us = std::clamp<std::int64_t>(base::MicrosOf(now), 0, kBatchTimeMax);
  return EntryGrants{.batch_id = base::SecureRandom64(), .created_us = static_cast<std::uint64_t>(created_us)};
}

bool AllNodesKnowGrants(const replog::Log& log, replog::PartitionId partition) {
  return log.AllNodesKnow(partition, static_cast<std::uint8_t>(EntryType::kCreateMailbox), kEntryVersionWithGrants);
}

base::Result<bool> QueryNameNeedsGrants(const ReadView& view, AccountId account, std::string_view name, bool all_know) {
  ASSIGN_OR_RETURN(const UserAccess owner, QueryAccess(view, account, {}));
  if (owner.list.grants.empty()) return false;
  if (all_know) return true;
  for (const std::string_view parent : ParentNames(name)) {
    const base::Result<Mailbox> found = QueryMailboxByName(view, account, std::string(parent));
    if (!found.has_value() && found.error().code() != base::Errc::kNotFound) return base::Error(found.error());
    if (found.has_value() && found->exists && owner.list.HasOwnGrants(found->uid_validity)) return true;
  }
  return false;
}

base::Result<bool> QueryUidValidityNeedsGrants(const ReadView& view, MailboxId mailbox, std::uint32_t uid_validity,
                                               bool all_know) {
  ASSIGN_OR_RETURN(const MailboxRow row, ExistingMailbox(view, mailbox));
  if (row.uid_validity == uid_validity || row.uid_next != 1) return false;
  ASSIGN_OR_RETURN(const UserAccess owner, QueryAccess(view, MakeId<AccountId>(PartitionOf(mailbox), row.account), {}));
  if (all_know) return !owner.list.grants.empty();
  return owner.list.HasOwnGrants(row.uid_validity) || owner.list.HasOwnGrants(uid_validity);
}

}  // namespace

async::Task<base::Result<std::optional<EntryGrants>>> MailStore::Engine::GrantsForName(AccountId account,
                                                                                       std::string name) {
  if (name.empty()) co_return std::nullopt;
  const bool all_know = AllNodesKnowGrants(*log_, store::PartitionOf(account));
  auto query = [account, name = std::move(name), all_know](const ReadView& view) {
    return QueryNameNeedsGrants(view, account, name, all_know);
  };
  ASSIGN_OR_CO_RETURN(const bool is_needed, co_await Read(store::PartitionOf(account), std::move(query)));
  co_return NewEntryGrantsIf(is_needed, clock_->WallNow());
}

async::Task<base::Result<std::optional<EntryGrants>>> MailStore::Engine::GrantsForUidValidity(
    MailboxId mailbox, std::uint32_t uid_validity) {
  if (uid_validity == 0) co_return std::nullopt;
  const bool all_know = AllNodesKnowGrants(*log_, store::PartitionOf(mailbox));
  const auto query = [mailbox, uid_validity, all_know](const ReadView& view) {
    return QueryUidValidityNeedsGrants(view, mailbox, uid_validity, all_know);
  };
  ASSIGN_OR_CO_RETURN(const bool is_needed, co_await Read(store::PartitionOf(mailbox), query));
  co_return NewEntryGrantsIf(is_needed, clock_->WallNow());
}

}  // namespace store
