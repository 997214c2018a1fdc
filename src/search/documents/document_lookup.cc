#include "search/documents/document_lookup.h"

#include <algorithm>
#include <map>
#include <optional>
#include <utility>

#include "mail/text/search_text.h"
#include "search/words.h"

namespace search {
namespace {

using base::Result;

// The writer cannot commit while a transaction reads.
constexpr std::size_t kTextsPerTransaction = 256;

class DocumentLookup {
 public:
  DocumentLookup(DocumentTable* table, const store::DocumentQuery* query, const IndexFile::Found* indexed)
      : table_(table), query_(query), indexed_(indexed), patterns_(query->texts.begin(), query->texts.end()) {}

  Result<> Add(const Attachment& attachment, store::DocumentMatches* matches) {
    matches->uids.resize(patterns_.size());
    matches->waiting += attachment.state == DocumentState::kWaiting ? 1 : 0;
    matches->incomplete += attachment.state == DocumentState::kIncomplete ? 1 : 0;
    if (attachment.state == DocumentState::kWaiting) return {};
    open_.clear();
    for (std::size_t text = 0; text < patterns_.size(); ++text) {
      std::vector<std::uint32_t>& uids = matches->uids[text];
      if (!uids.empty() && uids.back() == attachment.uid) continue;
      const std::optional<bool> has_text = AskIndex(text, attachment.number);
      if (!has_text.has_value()) open_.push_back(text);
      if (has_text.value_or(false)) uids.push_back(attachment.uid);
    }
    if (open_.empty()) return {};
    if (++texts_read_ % kTextsPerTransaction == 0) {
      RETURN_IF_ERROR(table_->Commit());
      RETURN_IF_ERROR(table_->Begin());
    }
    return table_->ReadText(attachment.document, [&](std::string_view folded) {
      for (const std::size_t text : open_) {
        if (patterns_[text].IsIn(folded)) matches->uids[text].push_back(attachment.uid);
      }
    });
  }

 private:
  // Nothing: the document must be read.
  std::optional<bool> AskIndex(std::size_t text, std::uint32_t number) const {
    if (query_->texts[text].text.empty()) return false;
    if (number > indexed_->coverage.last_uid) return std::nullopt;
    const UidsOrAll& candidates = indexed_->uids[text];
    if (candidates.has_value() && !std::ranges::binary_search(*candidates, number)) return false;
    if (!query_->texts[text].is_whole_words && std::ranges::binary_search(indexed_->certain[text], number)) return true;
    return std::nullopt;
  }

  DocumentTable* table_;
  const store::DocumentQuery* query_;
  const IndexFile::Found* indexed_;
  std::vector<DocumentPattern> patterns_;
  std::vector<std::size_t> open_;  // The texts for which the current document is read.
  std::size_t texts_read_ = 0;
};

}  // namespace

DocumentPattern::DocumentPattern(const store::DocumentQuery::Text& text)
    : folded_(mail::FoldForSearch(text.text)), substring_(text.text), is_whole_words_(text.is_whole_words) {}

bool DocumentPattern::IsIn(std::string_view folded) const {
  return substring_.MatchesFolded(folded) &&
         (!is_whole_words_ || FindWholeWords(folded, folded_) != std::string_view::npos);
}

Result<std::vector<MailboxDocuments>> LookUpDocuments(DocumentTable* table, store::AccountId account,
                                                      const store::DocumentQuery& query,
                                                      const IndexFile::Found& indexed) {
  RETURN_IF_ERROR(table->Begin());
  ASSIGN_OR_RETURN(const std::vector<Attachment> attachments, table->ListAttachments(account, query));
  std::map<store::MailboxId, MailboxDocuments> mailboxes;
  if (query.mailbox != store::MailboxId()) mailboxes[query.mailbox] = {};
  for (const Attachment& attachment : attachments) mailboxes.try_emplace(attachment.mailbox);
  // The coverages are read in the transaction that has listed the attachments.
  for (auto& [mailbox, documents] : mailboxes) {
    ASSIGN_OR_RETURN(const std::optional<ScannedMailbox> scanned, table->FindMailbox(mailbox));
    documents.coverage = scanned.value_or(ScannedMailbox()).coverage;
    documents.matches = {.mailbox = mailbox, .scanned_below = documents.coverage.last_uid + 1};
  }
  DocumentLookup lookup(table, &query, &indexed);
  for (const Attachment& attachment : attachments)
    RETURN_IF_ERROR(lookup.Add(attachment, &mailboxes[attachment.mailbox].matches));
  RETURN_IF_ERROR(table->Commit());
  std::vector<MailboxDocuments> found;
  found.reserve(mailboxes.size());
  for (auto& [mailbox, documents] : mailboxes) found.push_back(std::move(documents));
  return found;
}

}  // namespace search
