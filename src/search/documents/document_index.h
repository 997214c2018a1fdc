// DocumentIndex: the search in attached documents. It scans all mailboxes of which the node has a replica, and has the
// text of each distinct file extracted once. docs/design/storage.md, "Search in attachments"
#pragma once

#include <chrono>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <stop_token>
#include <string>
#include <utility>
#include <vector>

#include "async/asio.h"
#include "async/notifier.h"
#include "async/task_group.h"
#include "base/result.h"
#include "search/documents/document_files.h"
#include "search/documents/extractor.h"
#include "store/mail_store.h"

namespace search {

struct DocumentSettings {
  bool is_on = false;  // Otherwise the folder is removed.
  std::string poppler_folder{};
  friend bool operator==(const DocumentSettings&, const DocumentSettings&) = default;
};

struct DocumentOptions {
  DocumentSettings settings{};
  MakeDecoder make_decoder{};
  std::uint64_t free_bytes_min = 1u << 30;        // See Catalog.
  std::uint64_t unindexed_bytes_max = 1u << 20;   // See DocumentFiles.
  std::chrono::milliseconds interval{1'000};      // Between two commits while there is work.
  std::chrono::milliseconds retry_delay{10'000};  // After a failure. For postponed documents it doubles.
  // A scan that no search has asked for is followed by a pause of so many times its length. The limit is for a scan
  // that has only waited for a busy disk or CPU.
  int pause_factor = 50;
  std::chrono::milliseconds pause_max{10'000};
};

struct DocumentStatus {
  bool is_current = false;
  DocumentCounts documents{};
  std::uint64_t waiting_mailboxes = 0;
  std::uint64_t size_bytes = 0;
  std::optional<std::string> failure{};  // Why some documents are not being read.
};

// Thread: the store's shard. Borrows the store. Start() once, and await Stop() before the store stops.
// Durability: none is needed. Whatever is missing or damaged is extracted again, and is not found until then.
class DocumentIndex {
 public:
  DocumentIndex(async::Executor executor, store::MailStore* store, std::string folder, DocumentOptions options);

  void Start();
  async::Task<void> Stop();

  void SetSettings(const DocumentSettings& settings);
  bool is_on() const { return options_.settings.is_on; }
  // Makes the word indexes again from the texts, so that they lose the words of expunged mail.
  void RebuildWords();
  DocumentStatus Status() const;
  // Returns when nothing is left of a mailbox that was removed before the call. Errors: why that fails.
  async::Task<base::Result<>> AwaitRemovals();

  // As in store::TextIndex. Find() also has the searched mailboxes scanned without pauses, but does not wait for that.
  async::Task<std::vector<store::DocumentMatches>> Find(store::AccountId account, store::DocumentQuery query);
  void Changed(store::MailboxId mailbox) {
    if (is_on()) changed_.ids.insert(mailbox);
    changes_ += 1;
  }
  void Reset() { must_mark_all_ |= is_on(); }

  struct MessageMatch {
    std::vector<bool> found;                  // For each text.
    std::vector<std::string> unread_files{};  // The names of the documents that could not be read completely.
  };
  // Searches any message, such as a deleted one, and waits for the decoder unless the text is known.
  async::Task<MessageMatch> FindInMessage(std::string message, store::DocumentQuery query);
  // Returns the names of the message's files that are not searched at all (OpaqueFilesOf()). The index ignores them.
  async::Task<base::Result<std::vector<std::string>>> ListOpaqueFiles(std::string message) {
    return extractors_.front().ListOpaqueFiles(std::move(message));
  }

 private:
  using Time = std::chrono::steady_clock::time_point;

  // Mailboxes that wait for a scan. They take turns, so that a busy one starves no other.
  struct Mailboxes {
    store::MailboxId Take();

    std::set<store::MailboxId> ids;
    store::MailboxId last_taken;
  };

  async::Task<void> HurryAccount(store::AccountId account);
  async::Task<ExtractedText> TextOf(AttachedDocument file, Time decode_until);
  void RememberIfCostly(const Extraction& extraction);
  async::Task<void> Run();
  async::Task<void> BeginAgainAfter(base::Error error);
  bool HasWork() const;
  bool MayScanUnsearched() const;
  bool HasScanned() const { return searched_.ids.empty() && changed_.ids.empty() && backlog_.ids.empty(); }
  async::Task<base::Result<>> RunRound();
  async::Task<base::Result<>> RemoveAll();
  async::Task<base::Result<>> RemoveWhatIsGone();
  async::Task<base::Result<>> MarkAll();
  async::Task<base::Result<>> StoreTexts();
  async::Task<base::Result<>> ScanMailboxes();
  // Does at least one step. A mailbox that has more mail goes into `unfinished`.
  async::Task<base::Result<>> Scan(Mailboxes* mailboxes, Mailboxes* unfinished, Time end);
  async::Task<base::Result<>> CommitAndFillQueue();
  async::Task<base::Result<>> UpdateWords();
  async::Task<void> ExtractQueued(Extractor* extractor);
  void Wake();

  store::MailStore* store_;
  DocumentOptions options_;
  DocumentFiles files_;
  std::stop_source stop_;
  std::deque<Extractor> extractors_;  // The first one is for FindInMessage().

  bool must_mark_all_ = true;  // Any mailbox may differ from the table.
  std::uint64_t removals_wanted_ = 0;
  std::uint64_t removals_done_ = 0;
  Mailboxes searched_;
  Mailboxes changed_;  // These come before the backlog, so that new mail does not wait for other mailboxes' old mail.
  Mailboxes backlog_;
  Time scan_at_;               // Of these two.
  std::uint64_t changes_ = 0;  // Since the last interval.
  bool is_busy_ = false;
  Time remove_unused_at_;
  std::set<store::AccountId> changed_words_;

  std::deque<WaitingDocument> queue_;
  std::set<std::string> extracting_;  // The digests that have left the queue, and whose text is not stored yet.
  std::vector<Extraction> extracted_;
  Time resume_at_;  // Of the postponed documents.
  std::chrono::milliseconds resume_delay_;
  // By digest, the partial text of files that have exhausted a decoder. The table forgets them with their last message.
  std::map<std::string, std::string> costly_files_;

  bool is_woken_ = false;
  bool is_in_round_ = false;
  std::uint64_t failed_rounds_ = 0;
  std::optional<base::Error> failure_;
  std::optional<std::string> decoder_problem_;
  DocumentCounts counts_;
  std::uint64_t size_bytes_ = 0;

  async::Notifier woken_;
  async::Notifier queued_;
  async::Notifier round_ended_;
  async::TaskGroup tasks_;
};

}  // namespace search
