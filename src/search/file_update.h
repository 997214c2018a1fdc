// FileUpdate: brings the index file of one mailbox or account up to date.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "async/asio.h"
#include "base/result.h"
#include "search/catalog.h"
#include "search/mailbox_tail.h"
#include "store/mail_store.h"

namespace search {

// Thread: the store's shard, in the one task that changes the catalog. Borrows the store and the catalog.
// Memory: a batch, and that of a MailboxTail. Errors: those of the store and of the catalog.
class FileUpdate {
 public:
  // Less mail than `size_min_bytes` gets no file, and a file is extended once a quarter of that has arrived.
  FileUpdate(store::MailStore* store, Catalog* catalog, Scope scope, std::uint64_t size_min_bytes)
      : store_(store), catalog_(catalog), scope_(scope), size_min_bytes_(size_min_bytes) {}

  // Removes the file if one of its mailboxes is gone, if it was made from other ones, or if a third of its messages
  // are expunged. Then returns about how many messages are due to be indexed.
  async::Task<base::Result<std::uint32_t>> Check();

  // Indexes one batch of them. Only after Check() has found some. Returns how many are due then.
  async::Task<base::Result<std::uint32_t>> IndexBatch();
  std::uint32_t indexed() const { return indexed_; }

 private:
  const store::AccountId* account() const { return std::get_if<store::AccountId>(&scope_); }

  // False: the mailbox or account is gone.
  async::Task<base::Result<bool>> ListMailboxes();
  async::Task<base::Result<>> ReadCoverages();
  // Nothing: there is no file that can be used.
  async::Task<base::Result<std::optional<Backlog>>> MeasureFile();
  async::Task<base::Result<std::vector<BatchPart>>> Fill(Batch* batch);

  store::MailStore* store_;
  Catalog* catalog_;
  Scope scope_;
  std::uint64_t size_min_bytes_;
  std::vector<store::Mailbox> mailboxes_;  // By id.
  MailboxCoverages coverages_;
  std::uint32_t indexed_ = 0;
};

}  // namespace search
