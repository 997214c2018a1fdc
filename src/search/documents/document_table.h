// DocumentTable: the text of each attached document of a node, and the messages that have it.
// docs/format/search-index.md, "Documents"
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/result.h"
#include "search/database.h"
#include "search/index_file.h"
#include "store/text_index.h"

namespace search {

enum class DocumentState : std::uint8_t {
  kWaiting,
  kComplete,
  kIncomplete,  // Its text could not be extracted, or only in part. That is final.
};

struct ExtractedText {
  std::string digest;
  DocumentState state = DocumentState::kWaiting;
  std::string text{};  // Folded.
};

// A document in one message.
struct Attachment {
  std::uint32_t number = 0;  // It gets a new and greater one when its text arrives. No number is used twice.
  store::MailboxId mailbox{};
  std::uint32_t uid = 0;
  std::int64_t document = 0;
  DocumentState state = DocumentState::kWaiting;
};

// A document without text, and a message from which it can be read.
struct WaitingDocument {
  std::string digest;
  store::MailboxId mailbox{};
  std::uint32_t uid = 0;
};

struct ScannedMailbox {
  store::AccountId account{};
  Coverage coverage{};  // Its `messages` are those that were there at the last scan.
};

struct DocumentCounts {
  std::uint64_t waiting = 0;
  std::uint64_t complete = 0;
  std::uint64_t incomplete = 0;
};

// Thread: one at a time. Every call blocks. Several objects may have the file open, but only one of them may write.
// Deleted text is overwritten. Errors: those of Database.
class DocumentTable {
 public:
  // Errors: also kUnsupported (it was written in another format).
  static base::Result<DocumentTable> Open(const std::string& path, Database::Mode mode, const std::atomic<bool>* stop);

  base::Result<> Begin() { return database_.Execute("BEGIN"); }
  base::Result<> Commit() { return database_.Execute("COMMIT"); }

  base::Result<std::map<store::MailboxId, store::AccountId>> ListMailboxes();
  base::Result<std::optional<ScannedMailbox>> FindMailbox(store::MailboxId mailbox);
  base::Result<> PutMailbox(store::MailboxId mailbox, const ScannedMailbox& scanned);
  base::Result<> RemoveMailbox(store::AccountId account, store::MailboxId mailbox);

  base::Result<> AddAttachment(store::AccountId account, store::MailboxId mailbox, std::uint32_t uid,
                               std::string_view digest);
  // Of the messages that the query names, by mailbox and UID.
  base::Result<std::vector<Attachment>> ListAttachments(store::AccountId account, const store::DocumentQuery& query);
  // Removes the attachments of all other messages of the mailbox. `uids` ascend.
  base::Result<> KeepAttachments(store::AccountId account, store::MailboxId mailbox,
                                 std::span<const std::uint32_t> uids);
  // Removes the documents whose last attachment was removed.
  base::Result<> RemoveUnusedDocuments();

  // The newest first, without the postponed ones.
  base::Result<std::vector<WaitingDocument>> ListWaiting(std::uint32_t limit);
  // With kWaiting the document is postponed. Returns the accounts that have got a text.
  base::Result<std::vector<store::AccountId>> PutText(const ExtractedText& extracted);
  base::Result<> ResumePostponed();

  // `visit` is not called for a document without text.
  base::Result<> ReadText(std::int64_t document, const std::function<void(std::string_view)>& visit);
  // An unknown document is kWaiting.
  base::Result<ExtractedText> FindText(const std::string& digest);
  // The account's attachments after number `after` that are not waiting, in order, until `visit` returns false.
  base::Result<> ReadTextsAfter(store::AccountId account, std::uint32_t after,
                                const std::function<bool(std::uint32_t number, std::string_view text)>& visit);
  // How many such attachments there are up to number `last`.
  base::Result<std::uint32_t> CountTextsUpTo(store::AccountId account, std::uint32_t last);

  base::Result<DocumentCounts> Count();

 private:
  explicit DocumentTable(Database database) : database_(std::move(database)) {}

  Database database_;
};

}  // namespace search
