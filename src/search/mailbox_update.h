// MailboxUpdate: brings the index file of one mailbox up to date.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "async/asio.h"
#include "base/result.h"
#include "search/batch.h"
#include "search/catalog.h"
#include "store/mail_store.h"

namespace search {

// Whether a file with this coverage was made from this very mailbox. After a volume was restored, rescued or replaced,
// a mailbox id and a UID can mean another message. `mailbox` must have been read after the file was written. Errors:
// those of the store.
async::Task<base::Result<bool>> BelongsToMailbox(store::MailStore* store, store::Mailbox mailbox, Coverage coverage);

// Thread: the store's shard, in the one task that changes the catalog. Borrows the store and the catalog.
// Memory: a batch, and 2 MiB of messages or one larger message. Errors: those of the store and of the catalog.
class MailboxUpdate {
 public:
  // A mailbox smaller than `size_min_bytes` gets no file, and a file is extended once a quarter of that has arrived.
  MailboxUpdate(store::MailStore* store, Catalog* catalog, store::MailboxId mailbox, std::uint64_t size_min_bytes)
      : store_(store), catalog_(catalog), mailbox_(mailbox), size_min_bytes_(size_min_bytes) {}

  // Removes the file if the mailbox is gone, if the file is not its own, or if a third of its messages are expunged.
  // Then returns about how many messages are due to be indexed.
  async::Task<base::Result<std::uint32_t>> Check();

  // Indexes one batch of them. Only after Check() has found some. Returns how many that were.
  async::Task<base::Result<std::uint32_t>> IndexBatch();

 private:
  async::Task<base::Result<bool>> IsFileUsable();
  async::Task<base::Result<>> ListUnindexed();
  async::Task<base::Result<>> AddToBatch(std::span<const store::MessageState> messages, Batch* batch);
  async::Task<base::Result<std::optional<std::string>>> ReadLarge(std::uint32_t uid, std::uint64_t size_bytes);

  store::MailStore* store_;
  Catalog* catalog_;
  store::MailboxId mailbox_;
  std::uint64_t size_min_bytes_;
  store::Mailbox state_;
  Coverage coverage_;
  std::vector<store::MessageState> unindexed_;  // The next ones behind coverage_.
};

}  // namespace search
