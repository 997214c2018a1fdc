// MailStore::Engine: which entries also change the access list. Only those get an EntryGrants, because a cluster
// refuses it until all its nodes know it.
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

base::Result<bool> QueryIsBelowOwnGrants(const ReadView& view, AccountId account, std::string_view name) {
  ASSIGN_OR_RETURN(const UserAccess owner, QueryAccess(view, account, {}));
  if (owner.list.grants.empty()) return false;
  for (const std::string_view parent : ParentNames(name)) {
    const base::Result<Mailbox> found = QueryMailboxByName(view, account, std::string(parent));
    if (!found.has_value() && found.error().code() != base::Errc::kNotFound) return base::Error(found.error());
    if (found.has_value() && found->exists && owner.list.HasOwnGrants(found->uid_validity)) return true;
  }
  return false;
}

base::Result<bool> QueryRenumbersGrants(const ReadView& view, MailboxId mailbox, std::uint32_t uid_validity) {
  ASSIGN_OR_RETURN(const MailboxRow row, ExistingMailbox(view, mailbox));
  if (row.uid_validity == uid_validity || row.uid_next != 1) return false;
  ASSIGN_OR_RETURN(const UserAccess owner, QueryAccess(view, MakeId<AccountId>(PartitionOf(mailbox), row.account), {}));
  return owner.list.HasOwnGrants(row.uid_validity) || owner.list.HasOwnGrants(uid_validity);
}

}  // namespace

async::Task<base::Result<std::optional<EntryGrants>>> MailStore::Engine::GrantsForName(AccountId account,
                                                                                       std::string name) {
  if (!name.contains('/')) co_return std::nullopt;
  auto query = [account, name = std::move(name)](const ReadView& view) {
    return QueryIsBelowOwnGrants(view, account, name);
  };
  ASSIGN_OR_CO_RETURN(const bool is_needed, co_await Read(store::PartitionOf(account), std::move(query)));
  co_return NewEntryGrantsIf(is_needed, clock_->WallNow());
}

async::Task<base::Result<std::optional<EntryGrants>>> MailStore::Engine::GrantsForUidValidity(
    MailboxId mailbox, std::uint32_t uid_validity) {
  if (uid_validity == 0) co_return std::nullopt;
  const auto query = [mailbox, uid_validity](const ReadView& view) {
    return QueryRenumbersGrants(view, mailbox, uid_validity);
  };
  ASSIGN_OR_CO_RETURN(const bool is_needed, co_await Read(store::PartitionOf(mailbox), query));
  co_return NewEntryGrantsIf(is_needed, clock_->WallNow());
}

}  // namespace store
