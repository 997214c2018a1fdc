// SearchCandidates: what the search index says about the texts of a search key.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "imap/proto/search_key.h"
#include "mail/text/text_filter.h"
#include "mailboxes/read/snapshot.h"
#include "store/text_index.h"

namespace mailboxes {

// Asks for the texts of the key's BODY and TEXT keys, by SearchKey::text_index.
store::DocumentQuery DocumentQueryOf(const imap::SearchKey& key);

// The index can only rule messages out. Whether another one matches is still decided by reading it, unless the
// texts were found in its attached documents.
// Pure. Borrows the key.
class SearchCandidates {
 public:
  // Rules out nothing until Set(). The index has a header's white space as it was sent, so with `ignores_spacing` it is
  // asked for the longest word of a header key.
  SearchCandidates(const imap::SearchKey* key, bool ignores_spacing);

  // What to ask the index for, each text once.
  const std::vector<mail::TextFilter::Text>& texts() const { return texts_; }
  void Set(store::Candidates candidates) { candidates_ = std::move(candidates); }
  // The answer to DocumentQueryOf(), which is borrowed. Null: nothing was found.
  void SetDocuments(const store::DocumentMatches* documents) { documents_ = documents; }

  // The ascending sequence numbers of the messages that may match. Takes no time for the others.
  std::vector<std::uint32_t> Numbers(const Snapshot& snapshot) const;

  // Of the messages below indexed_below(), those that may match, ascending. Nothing: any of them may.
  std::optional<std::vector<std::uint32_t>> IndexedUids() const;
  std::uint32_t indexed_below() const { return candidates_.indexed_below; }

  // By SearchKey::text_index, which texts of the BODY and TEXT keys the message's documents have. Empty: none.
  std::vector<bool> FoundInDocuments(std::uint32_t uid) const;
  // Whether reading the message can find none of the other texts of those keys.
  bool LacksContentTexts(std::uint32_t uid, const std::vector<bool>& in_documents) const;
  // Whether it has none of the texts of the header keys.
  bool LacksHeaderTexts(std::uint32_t uid) const;

 private:
  using Uids = std::vector<std::uint32_t>;

  // Null: any message may contain the text at this position of texts().
  const Uids* UidsOfText(std::size_t position) const;
  // Of the indexed messages. Nothing: any of them may match.
  std::optional<Uids> UidsOfKey(const imap::SearchKey& key) const;
  std::span<const std::uint32_t> UidsInDocuments(std::size_t text_index) const;
  bool Lacks(std::size_t position, std::uint32_t uid) const;

  const imap::SearchKey* key_;
  std::vector<mail::TextFilter::Text> texts_;
  // Positions in texts_, by SearchKey::text_index.
  std::vector<std::size_t> content_texts_;
  std::vector<std::size_t> header_texts_;
  store::Candidates candidates_;
  const store::DocumentMatches* documents_ = nullptr;
};

}  // namespace mailboxes
