// Indexer: the full-text index of a node. It keeps a file for each large mailbox of which the node has a replica, and
// for each large account that was searched as a whole here. It tells searches which messages they need not read.
// docs/design/storage.md, "The search index"
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <unordered_set>
#include <vector>

#include "async/asio.h"
#include "async/notifier.h"
#include "async/task_group.h"
#include "async/worker_pool.h"
#include "base/result.h"
#include "base/worker_threads.h"
#include "search/catalog.h"
#include "search/documents/document_index.h"
#include "service/service.h"
#include "store/mail_store.h"
#include "store/text_index.h"

namespace search {

enum class IndexMode : std::uint8_t {
  kOff,     // The files are removed.
  kPaused,  // Searches use the files, but nothing is added to them.
  kOn,
};

struct IndexSettings {
  IndexMode mode = IndexMode::kOn;
  std::uint64_t mailbox_bytes_min = 0;  // See FileUpdate.
  friend bool operator==(const IndexSettings&, const IndexSettings&) = default;
};

struct IndexerOptions {
  std::string folder;  // Made when the first file is.
  IndexSettings settings{};
  std::uint64_t free_bytes_min = 1u << 30;        // See Catalog.
  std::chrono::milliseconds interval{5'000};      // Between two looks at the mailboxes that have changed.
  std::chrono::milliseconds retry_delay{60'000};  // After a failure.
  // This many files are written at once, each with a Batch in memory.
  std::size_t writers = std::clamp(base::UsableCpus() / 2, 1u, 8u);
  DocumentOptions documents{};
};

struct IndexStatus {
  IndexMode mode = IndexMode::kOn;
  bool is_current = false;  // No mailbox waits to be checked or indexed.
  std::uint64_t mailboxes = 0;
  std::uint64_t messages = 0;
  std::uint64_t size_bytes = 0;
  std::uint64_t waiting_messages = 0;
  std::optional<base::Error> failure{};  // Why indexing makes no progress.
  // Since the start.
  std::uint64_t indexed_messages = 0;
  std::uint64_t searches = 0;
};

// Its work is no job, because Stop() must interrupt SQLite before that work can end.
//
// Thread: the store's shard. Borrows the store. Await Stop() before the store stops.
// Durability: none is needed. Whatever is missing, damaged or out of date is rebuilt, and is scanned until then.
class Indexer final : public store::TextIndex, public service::Service {
 public:
  Indexer(async::Executor executor, store::MailStore* store, IndexerOptions options);

  void Start() override;
  void AddFindings(std::vector<service::Finding>* findings) const override;
  async::Task<void> Stop() override;

  void SetSettings(const IndexSettings& settings);
  // Discards all files, and makes them again in the background.
  void Rebuild();
  // Returns when no file is left of a mailbox that was removed before the call. Errors: why indexing fails.
  async::Task<base::Result<>> AwaitRemovals();
  IndexStatus Status() const;
  DocumentIndex* documents() { return &documents_; }

  // Never fails: without a usable file it says that nothing is indexed.
  async::Task<base::Result<store::Candidates>> Find(store::MailboxId mailbox,
                                                    std::vector<mail::TextFilter::Text> texts) override;
  // The first call has the account's file made, which answers as IndexFile::FindInMailboxes(). That has only the
  // ShownText of each message. So for a text that is `in_header`, and until it is ready, the mailboxes' files answer.
  async::Task<base::Result<std::vector<store::MailboxCandidates>>> FindInAccount(
      store::AccountId account, std::vector<mail::TextFilter::Text> texts) override;
  async::Task<std::vector<store::DocumentMatches>> FindInDocuments(store::AccountId account,
                                                                   store::DocumentQuery query) override;
  void Changed(store::MailboxId mailbox) override;
  void Reset(replog::PartitionId partition) override;

 private:
  // The writers of one IndexBacklog() share this.
  struct BacklogPass {
    std::chrono::steady_clock::time_point end;
    std::set<Scope> in_progress{};
    base::Result<> result{};
  };

  void NoteChange(store::MailboxId mailbox);
  async::Task<void> Run();
  async::Task<base::Result<>> RunRound();
  async::Task<base::Result<>> LoadCatalog();
  async::Task<base::Result<>> RemoveDiscarded();
  async::Task<base::Result<>> MarkLargeMailboxes();
  async::Task<base::Result<>> CheckChanged();
  async::Task<base::Result<>> IndexBacklog();
  async::Task<void> IndexInTurns(BacklogPass* pass);
  // Returns nothing if each file of the backlog has a writer.
  std::optional<Scope> TakeTurn(BacklogPass* pass);
  async::Task<base::Result<>> Update(Scope scope, bool may_index);
  async::Task<base::Result<store::Candidates>> FindInFile(store::MailboxId mailbox, std::string path,
                                                          std::vector<std::string> texts);
  async::Task<base::Result<std::vector<store::MailboxCandidates>>> FindInFilesOfMailboxes(
      store::AccountId account, std::vector<mail::TextFilter::Text> texts);
  // Nothing: searches have no file to use.
  std::optional<std::string> PathToSearch(Scope scope);
  // Whether what a lookup has found in that file can be used.
  bool EndLookup(Scope scope, const std::string& path, const base::Error* error);
  // False: the error does not show that the file is useless.
  bool DiscardAfter(const base::Error& error, Scope scope);
  void Wake();

  store::MailStore* store_;
  IndexerOptions options_;
  Catalog catalog_;
  DocumentIndex documents_;
  async::WorkerPool readers_{{.name = "search", .threads = base::WorkerThreads()}};

  bool must_load_ = true;                           // The folder may differ from the catalog.
  bool must_mark_all_ = true;                       // Any mailbox may lack its file.
  std::set<replog::PartitionId> reset_partitions_;  // Those of these partitions may.
  std::unordered_set<Scope> changed_;
  std::set<Scope> searched_;  // Accounts whose new mail is due however little it is, since more searches may follow.
  std::map<Scope, std::uint32_t> backlog_;  // How many messages of each are due.
  Scope last_indexed_;                      // The backlog is served in turns.
  bool is_woken_ = false;
  bool is_in_round_ = false;
  std::uint64_t rounds_ = 0;
  std::optional<base::Error> failure_;
  std::uint64_t indexed_messages_ = 0;
  std::uint64_t searches_ = 0;

  async::Notifier woken_;
  async::TaskGroup tasks_;
};

}  // namespace search
