// TextIndex: what the store asks of a full-text index, and what it tells it. src/search implements it.
#pragma once

#include <cstdint>
#include <optional>
#include <tuple>
#include <vector>

#include "async/asio.h"
#include "base/fields.h"
#include "base/result.h"
#include "mail/text/text_filter.h"
#include "store/types.h"

namespace store {

// The messages of a mailbox that may contain each of some texts. The default says that nothing is indexed.
struct Candidates {
  // The index knows nothing of messages with this UID or a greater one.
  std::uint32_t indexed_below = 0;
  // For each text, ascending: no other message below `indexed_below` contains it. It may name expunged messages.
  // Nothing, or no element: the index cannot narrow the search for that text.
  std::vector<std::optional<std::vector<std::uint32_t>>> uids{};

  friend auto Fields(base::Of<Candidates> auto& v) { return std::tie(v.indexed_below, v.uids); }
};

// A mailbox of an account that is not among these has nothing indexed.
struct MailboxCandidates {
  MailboxId mailbox{};
  Candidates candidates{};
  // Ascending: the messages whose shown text contains all of the texts for certain, so that nobody has to read them.
  std::vector<std::uint32_t> certain{};

  friend auto Fields(base::Of<MailboxCandidates> auto& v) { return std::tie(v.mailbox, v.candidates, v.certain); }
};

// A search in the documents that are attached to an account's mail.
struct DocumentQuery {
  struct Text {
    std::string text;
    bool is_whole_words = false;

    friend auto Fields(base::Of<Text> auto& v) { return std::tie(v.text, v.is_whole_words); }
  };

  std::vector<Text> texts{};  // An empty one is found nowhere.
  MailboxId mailbox{};        // 0: all mailboxes.
  std::uint32_t first_uid = 1;
  std::uint32_t last_uid = UINT32_MAX;

  friend auto Fields(base::Of<DocumentQuery> auto& v) { return std::tie(v.texts, v.mailbox, v.first_uid, v.last_uid); }
};

// Its result for one mailbox. The default says that no document has been read.
struct DocumentMatches {
  MailboxId mailbox{};
  // For each text, ascending: the messages with a document that contains it. It may name expunged messages.
  std::vector<std::vector<std::uint32_t>> uids{};
  // The rest is told only if the query names the mailbox.
  std::uint32_t scanned_below = 0;  // Later messages have not been checked for documents yet.
  std::uint32_t waiting = 0;        // Documents whose text is still to be extracted.
  std::uint32_t incomplete = 0;     // Documents whose text could not be extracted, or only in part.

  friend auto Fields(base::Of<DocumentMatches> auto& v) {
    return std::tie(v.mailbox, v.uids, v.scanned_below, v.waiting, v.incomplete);
  }
};

// Thread: the store's shard.
class TextIndex {
 public:
  virtual ~TextIndex() = default;

  virtual async::Task<base::Result<Candidates>> Find(MailboxId mailbox, std::vector<mail::TextFilter::Text> texts) = 0;
  virtual async::Task<base::Result<std::vector<MailboxCandidates>>> FindInAccount(
      AccountId account, std::vector<mail::TextFilter::Text> texts) = 0;
  virtual async::Task<std::vector<DocumentMatches>> FindInDocuments(AccountId account, DocumentQuery query) = 0;

  // An applied entry has changed or deleted the mailbox, on a leader or on a follower. Must be quick.
  virtual void Changed(MailboxId mailbox) = 0;
  // The node's replica of the partition was erased or replaced by a snapshot, or its ids were raised.
  virtual void Reset(replog::PartitionId partition) = 0;
};

}  // namespace store
