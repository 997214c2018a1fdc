// EmailCache: the accounts that a node keeps in memory for JMAP. docs/design/jmap.md, "The view of an account"
#pragma once

#include <cstdint>
#include <list>
#include <map>
#include <memory>
#include <set>

#include "async/asio.h"
#include "async/notifier.h"
#include "base/guarded.h"
#include "base/result.h"
#include "store/types.h"

namespace mailboxes {

struct AccountSnapshot;
class Mailboxes;
struct Viewer;

// Every read asks the account's leader for what has changed since the snapshot that it starts from. So it does not
// matter how old that is, and requests need no lock. Only long work is done by one of them while the others wait.
//
// Thread: any. Owner: the node. The accounts that were used longest ago leave when the limit is passed, but the last
// one stays however large it is.
class EmailCache {
 public:
  using Snapshot = std::shared_ptr<const AccountSnapshot>;

  // Requests wait for each other on the thread of `home`.
  EmailCache(const async::Executor& home, std::uint64_t bytes_max);

  // With every change that has been acknowledged by now. Errors: kNotFound (no such account, or the user may look up
  // none of its folders), and those of gateway::EmailLog.
  async::Task<base::Result<Snapshot>> Read(Mailboxes* user, store::AccountId account);
  // The same snapshot with the tally of that viewer.
  async::Task<Snapshot> Count(Snapshot snapshot, Viewer viewer);

  std::uint64_t size_bytes() const;
  // How often an account was read from its beginning.
  std::uint64_t loads() const;

 private:
  struct Entry {
    store::AccountId account;
    Snapshot snapshot;
    std::uint64_t size_bytes = 0;
  };
  struct Table {
    void Remove(store::AccountId account, std::list<Entry>* gone);

    std::uint64_t bytes_max = 0;
    std::uint64_t size_bytes = 0;
    std::uint64_t loads = 0;
    std::list<Entry> by_use{};  // The most recent first.
    std::map<store::AccountId, std::list<Entry>::iterator> by_account{};
    std::set<store::AccountId> reserved{};
  };
  // Ends when it is destroyed, also by a cancellation.
  using Reservation = std::shared_ptr<void>;

  async::Task<base::Result<Snapshot>> ReadPage(Mailboxes* user, store::AccountId account, Snapshot before);
  // Null: it is not in memory.
  Snapshot Find(store::AccountId account);
  void Keep(const Snapshot& snapshot);
  void Drop(store::AccountId account);
  // For long work on the account. Null: somebody else had it, and has finished.
  async::Task<Reservation> ReserveOrWait(store::AccountId account);
  async::Task<void> WaitUntilFree(store::AccountId account);

  const async::Executor home_;
  // Shared with the wake-ups that are posted to its thread.
  const std::shared_ptr<async::Notifier> freed_;
  mutable base::Guarded<Table> table_;
};

}  // namespace mailboxes
