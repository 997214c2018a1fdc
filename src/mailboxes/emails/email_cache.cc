#include "mailboxes/emails/email_cache.h"

#include <utility>

#include "async/hop.h"
#include "gateway/email_log.h"
#include "mailboxes/emails/account_snapshot.h"
#include "mailboxes/reach.h"

namespace mailboxes {

using async::Task;
using base::Result;

EmailCache::EmailCache(const async::Executor& home, std::uint64_t bytes_max)
    : home_(home), freed_(std::make_shared<async::Notifier>(home)), table_(Table{.bytes_max = bytes_max}) {}

Task<Result<EmailCache::Snapshot>> EmailCache::Read(Mailboxes* user, store::AccountId account) {
  Snapshot snapshot = Find(account);
  Reservation reservation;
  for (;;) {
    if (!reservation && !(snapshot && snapshot->is_complete)) {
      reservation = co_await ReserveOrWait(account);
      if (Snapshot kept = Find(account)) snapshot = std::move(kept);
      continue;
    }
    ASSIGN_OR_CO_RETURN(snapshot, co_await ReadPage(user, account, std::move(snapshot)));
    if (snapshot->is_complete) co_return snapshot;
  }
}

// Each page is kept, so a request that is given up in the middle of a load leaves its work to the next one.
Task<Result<EmailCache::Snapshot>> EmailCache::ReadPage(Mailboxes* user, store::AccountId account, Snapshot before) {
  const gateway::EmailLog log(Reach(user, account).client(), account);
  const store::LogCursor cursor = before ? before->summary.cursor : store::LogCursor();
  Result<store::LogPage> page = co_await log.Read(cursor, store::LogDetail::kEmails);
  if (!page && page.error().code() == base::Errc::kNotFound) Drop(account);
  CO_RETURN_IF_ERROR(page);
  const bool is_load = page->is_reset;
  const Snapshot after = co_await WithPage(before, *std::move(page));
  CO_RETURN_IF_ERROR(after->summary.CheckIsReachedBy(user->actor()));
  if (is_load) table_.With([](Table& table) { table.loads += 1; });
  if (after != before) Keep(after);
  if (!after->is_complete && after->summary.cursor == cursor)
    co_return base::Error(base::Errc::kBusy, "a deleted folder is still being emptied; try again");
  co_return after;
}

Task<EmailCache::Snapshot> EmailCache::Count(Snapshot snapshot, Viewer viewer) {
  const store::AccountId account = snapshot->summary.id;
  while (snapshot->FindTally(viewer) == nullptr) {
    const Reservation reservation = co_await ReserveOrWait(account);
    const Snapshot kept = Find(account);
    const bool is_same = kept && kept->is_complete && kept->summary.cursor == snapshot->summary.cursor &&
                         kept->summary.address == snapshot->summary.address;
    if (is_same) snapshot = kept;
    if (!reservation || snapshot->FindTally(viewer) != nullptr) continue;
    snapshot = co_await WithTally(snapshot, viewer);
    Keep(snapshot);
  }
  co_return snapshot;
}

std::uint64_t EmailCache::size_bytes() const {
  return table_.With([](const Table& table) { return table.size_bytes; });
}

std::uint64_t EmailCache::loads() const {
  return table_.With([](const Table& table) { return table.loads; });
}

EmailCache::Snapshot EmailCache::Find(store::AccountId account) {
  return table_.With([account](Table& table) -> Snapshot {
    const auto found = table.by_account.find(account);
    if (found == table.by_account.end()) return nullptr;
    table.by_use.splice(table.by_use.begin(), table.by_use, found->second);
    return found->second->snapshot;
  });
}

void EmailCache::Keep(const Snapshot& snapshot) {
  Entry entry{snapshot->summary.id, snapshot, snapshot->size_bytes()};
  std::list<Entry> gone;  // Freed outside the lock.
  table_.With([&](Table& table) {
    table.Remove(entry.account, &gone);
    table.size_bytes += entry.size_bytes;
    table.by_use.push_front(std::move(entry));
    table.by_account.emplace(table.by_use.front().account, table.by_use.begin());
    while (table.size_bytes > table.bytes_max && table.by_use.size() > 1)
      table.Remove(table.by_use.back().account, &gone);
  });
}

void EmailCache::Drop(store::AccountId account) {
  std::list<Entry> gone;
  table_.With([&](Table& table) { table.Remove(account, &gone); });
}

void EmailCache::Table::Remove(store::AccountId account, std::list<Entry>* gone) {
  const auto found = by_account.find(account);
  if (found == by_account.end()) return;
  size_bytes -= found->second->size_bytes;
  gone->splice(gone->end(), by_use, found->second);
  by_account.erase(found);
}

Task<EmailCache::Reservation> EmailCache::ReserveOrWait(store::AccountId account) {
  if (table_.With([account](Table& table) { return table.reserved.insert(account).second; })) {
    co_return Reservation(this, [account](EmailCache* cache) {
      cache->table_.With([account](Table& table) { table.reserved.erase(account); });
      async::PostTo(cache->home_, [freed = cache->freed_] { freed->NotifyAll(); });
    });
  }
  co_await async::WaitOn(home_, [this, account] { return WaitUntilFree(account); });
  co_return nullptr;
}

// The wake-up runs on this thread too, so it cannot come between the check and the wait.
Task<void> EmailCache::WaitUntilFree(store::AccountId account) {
  while (table_.With([account](const Table& table) { return table.reserved.contains(account); }))
    co_await freed_->Wait();
}

}  // namespace mailboxes
