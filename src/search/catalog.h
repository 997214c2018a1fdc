// Catalog: the index files in the search folder, one for each large mailbox, and the thread that writes them.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "async/asio.h"
#include "async/worker_pool.h"
#include "base/result.h"
#include "search/index_file.h"
#include "store/types.h"

namespace search {

// Thread: the store's shard. Only one task may call the methods that return a task. Files are open only during a call.
// Errors: those of IndexFile.
class Catalog {
 public:
  struct Entry {
    std::string path;
    std::uint64_t size_bytes = 0;
    std::optional<Coverage> coverage{};  // Nothing: it has not been read yet.
    bool is_discarded = false;           // It must not be used any more, and waits for Remove().
  };

  // Nothing is written unless `free_bytes_min` are free, because the mailbox index needs the same disk.
  Catalog(std::string folder, std::uint64_t free_bytes_min);

  // Lists the folder, which need not exist.
  async::Task<base::Result<>> Load();

  std::map<store::MailboxId, Entry>& entries() { return entries_; }
  const std::map<store::MailboxId, Entry>& entries() const { return entries_; }
  // Null: the mailbox has no file.
  Entry* Find(store::MailboxId mailbox);

  // These three are for a mailbox that has a file.
  async::Task<base::Result<Coverage>> ReadCoverage(store::MailboxId mailbox);
  async::Task<base::Result<>> Append(store::MailboxId mailbox, const Batch* batch, Coverage coverage);
  async::Task<base::Result<>> Merge(store::MailboxId mailbox);

  // For a mailbox that has none.
  async::Task<base::Result<>> Create(store::MailboxId mailbox);
  async::Task<base::Result<>> Remove(store::MailboxId mailbox);

  // Runs a job on the writing thread, whose priority is low.
  template <class F>
  async::Task<void> Run(F job) {
    base::Ignore(co_await writer_.Run(std::move(job)));  // Its queue cannot be full with one caller.
  }

  // Interrupts what SQLite does for this catalog, now and from now on.
  void Interrupt() { stop_ = true; }
  const std::atomic<bool>* stop() const { return &stop_; }

 private:
  base::Result<> CheckFreeSpace() const;
  async::Task<base::Result<>> Write(store::MailboxId mailbox, std::function<base::Result<>(IndexFile*)> write);

  std::string folder_;
  std::uint64_t free_bytes_min_;
  std::map<store::MailboxId, Entry> entries_;
  std::atomic<bool> stop_{false};
  async::WorkerPool writer_{{.name = "search-index"}};
};

}  // namespace search
