// Collections: the calendars and address books of all accounts, as one node reads and changes them.
// docs/design/calendars.md, "Storage"
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "async/asio.h"
#include "base/clock.h"
#include "base/guarded.h"
#include "base/result.h"
#include "collections/collection.h"
#include "collections/index.h"
#include "collections/transaction.h"
#include "gateway/client.h"

namespace collections {

class IndexCache;

struct Content {
  ObjectPtr object;  // Null: it has been deleted.
  std::string bytes{};
};

// It checks no rights and sends no mail.
//
// Thread: any. One for each node. Borrows client and clock. Durability: a change is durable when it has succeeded, and
// takes effect at most once, also if it is retried after a failover. Errors of each call: those of gateway::Client;
// kNotFound (the account or the collection is gone); of changes also kBusy while a node of the cluster runs a program
// without collections.
class Collections {
 public:
  Collections(gateway::Client* client, const base::Clock* clock, std::uint64_t cache_bytes_max = 128u << 20);
  ~Collections();

  gateway::Client* client() const { return client_; }
  const base::Clock* clock() const { return clock_; }
  // Takes the key `time_zone`. Until the first call the site is in UTC.
  void SetSiteZone(std::string_view time_zone);

  // ---- Collections ----
  // The calendars first, and each kind by name.
  async::Task<base::Result<std::vector<Collection>>> List(store::AccountId account);
  // The same, after creating the default calendar and address book if they are missing.
  async::Task<base::Result<std::vector<Collection>>> ListWithDefaults(store::AccountId account);
  // A default collection is created if it is missing.
  async::Task<base::Result<Collection>> Find(store::AccountId account, Key key);
  // Errors: kExists, kInvalid (the name), kLimit (too many collections, or the properties are too large).
  async::Task<base::Result<Collection>> Create(store::AccountId account, Key key, Properties properties);
  // `edit` runs again after a conflict. Errors: its own, and kLimit.
  async::Task<base::Result<>> EditProperties(Collection collection, std::function<base::Result<>(Properties&)> edit);
  // With all its objects, which are kept for undelete like deleted mail. Errors: kDenied (it is a default collection).
  async::Task<base::Result<>> Remove(Collection collection);

  // ---- Objects ----
  // Has every change that was acknowledged before the call, however old `collection` is.
  async::Task<base::Result<IndexPtr>> Open(Collection collection);
  // In the order of `objects`, which are of that index. One that has been replaced since comes in its newest version,
  // so the caller masks by Content::object. The caller bounds the memory by Object::size_bytes.
  async::Task<base::Result<std::vector<Content>>> Read(IndexPtr index, std::vector<ObjectPtr> objects);
  // The ETag of each new object is EtagOf() its bytes. Deletes succeed over quota and on a full volume.
  // Errors: kExists (a collection or a value has changed: see RetryOnConflict), kInvalid (a name, or
  // Index::FindUidConflict finds one), kOverQuota, kLimit.
  async::Task<base::Result<>> Commit(Transaction transaction);

  // Drops the account's indexes from this node's memory. 0 stands for all accounts.
  void Forget(store::AccountId account);

 private:
  // Of an object that ReadSmallObjects() has left.
  async::Task<base::Result<Content>> ReadNewest(IndexPtr index, ObjectPtr object);

  gateway::Client* client_;
  const base::Clock* clock_;
  std::unique_ptr<IndexCache> cache_;
  base::Guarded<vobject::Zone> site_zone_;
};

// Of the writers that compete for a collection one succeeds in each round, so this many can write at the same moment.
inline constexpr int kCommitAttemptsMax = 64;

// Runs `attempt`, which opens indexes, checks its preconditions and commits, until it does not fail with kExists.
// Errors: those of `attempt`, and kBusy.
template <class T>
async::Task<base::Result<T>> RetryOnConflict(std::function<async::Task<base::Result<T>>()> attempt) {
  for (int count = 0; count < kCommitAttemptsMax; ++count) {
    base::Result<T> result = co_await attempt();
    if (result || result.error().code() != base::Errc::kExists) co_return result;
  }
  co_return base::Error(base::Errc::kBusy, "other writers keep changing this calendar or address book; try again");
}

}  // namespace collections
