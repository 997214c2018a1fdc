// The index tells only which messages have a text. So each attachment is searched again, as a message of its own.
#include "jmap/query/attachment_hits.h"

#include <algorithm>
#include <chrono>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "imap/proto/search_evaluation.h"
#include "jmap/email/email_bytes.h"
#include "jmap/email/email_content.h"
#include "jmap/mime/body_parts.h"
#include "jmap/query/filter_tree.h"
#include "mail/text/search_text.h"
#include "mailboxes/read/email_messages.h"
#include "mailboxes/search/folder_search.h"
#include "mailboxes/search/search_candidates.h"

namespace jmap {
namespace {

using base::Result;

// A node without a replica of the mailbox must decode the documents, and all users share that decoder.
constexpr std::chrono::seconds kDocumentsTimeMax{10};
// An attachment is in memory as it is stored, as the copy that is searched, and decoded.
constexpr std::uint64_t kCopiesOfAttachment = 3;

// Returns a key that matches an entity with any of the filter's terms in its content or its file name.
imap::SearchKey KeyOfAnyTerm(const FilterTree& filter) {
  using enum imap::SearchKey::Kind;
  imap::SearchKey any{.kind = kOr};
  const auto add = [&any](std::span<const SearchTerm> terms, const imap::SearchKey& place) {
    for (const SearchTerm& term : terms) {
      imap::SearchKey& key = any.children.emplace_back(place);
      key.text = term.text;
      key.is_whole_words = term.is_phrase;
      key.text_index = any.children.size() - 1;
    }
  };
  const imap::SearchKey file_name{.kind = kText, .field = std::string(imap::kFileNames), .of_shown_fields = true};
  add(filter.body_terms, {.kind = kBody});
  add(filter.body_terms, file_name);
  add(filter.file_name_terms, file_name);
  return any;
}

// Searches the attachments of one Email. Thread: the context's, in its turns. Borrows all that it is given.
class AttachmentSearch {
 public:
  AttachmentSearch(QueryScope scope, const HasTextInDocuments* has_text_in_documents, const mailboxes::Email* email,
                   const imap::SearchKey* key)
      : scope_(scope),
        has_text_in_documents_(has_text_in_documents),
        email_(email),
        key_(key),
        bytes_(scope.view, *email),
        reader_(bytes_.NewReader(scope.turn())) {}

  // Returns the partIds of those that match. Errors: kBusy, and those of the reader.
  async::Task<Result<json::array>> Run() {
    const bool has_document_hit = co_await IndexHasDocumentHit();
    ASSIGN_OR_CO_RETURN(const mail::MimePart* const root, co_await ReadStructure());
    const auto documents_end = std::chrono::steady_clock::now() + kDocumentsTimeMax;
    const std::vector<LeafPart> leaves = LeafPartsOf(*root);
    json::array part_ids;
    for (const LeafPart& leaf : leaves) {
      if (!leaf.IsInAttachments() || mail::IsUnpackedWrapper(*leaf.part)) continue;
      const bool reads_documents = has_document_hit && std::chrono::steady_clock::now() < documents_end;
      ASSIGN_OR_CO_RETURN(const bool matches, co_await Matches(leaf.part, reads_documents));
      if (matches) part_ids.emplace_back(PartIdOf(leaf));
      if (scope_.turn()->IsOver()) co_await scope_.turn()->Pass();
    }
    co_return part_ids;
  }

 private:
  async::Task<bool> IndexHasDocumentHit() const {
    const mailboxes::FolderGroup copy = mailboxes::GroupByFolder(*scope_.view, {email_, 1}).at(0);
    store::DocumentQuery query = mailboxes::DocumentQueryOf(*key_);
    query.mailbox = copy.folder->id;
    query.first_uid = query.last_uid = copy.uids.front();
    const mailboxes::Folder folder = scope_.view->OpenFolder(*copy.folder);
    const std::vector<store::DocumentMatches> found = co_await folder.FindInDocuments(std::move(query));
    co_return !found.empty() && !std::ranges::all_of(found.front().uids, &std::vector<std::uint32_t>::empty);
  }

  async::Task<Result<const mail::MimePart*>> ReadStructure() {
    CO_RETURN_IF_ERROR(co_await scope_.context->Reserve(MemoryOfScan(reader_.size_bytes())));
    ASSIGN_OR_CO_RETURN(const mail::MimePart* const stored, co_await reader_.Structure());
    reader_bytes_ = MemoryOfScan(reader_.size_bytes()) + mail::MemoryOfUnpacking(*stored);
    CO_RETURN_IF_ERROR(co_await scope_.context->Reserve(reader_bytes_));
    co_return co_await reader_.UnpackedStructure();
  }

  async::Task<Result<bool>> Matches(const mail::MimePart* part, bool reads_documents) {
    const bool needs_body = reads_documents || mail::HasSearchText(*part) || part->IsMessage();
    const std::uint64_t size_bytes = part->header.size + (needs_body ? part->body.size : 0);
    CO_RETURN_IF_ERROR(co_await scope_.context->Reserve(reader_bytes_ + kCopiesOfAttachment * size_bytes));
    ASSIGN_OR_CO_RETURN(std::string entity, co_await reader_.Bytes(part->header));
    if (needs_body) {
      ASSIGN_OR_CO_RETURN(const std::string body, co_await reader_.Bytes(part->body));
      entity += body;
    }
    ASSIGN_OR_CO_RETURN(const bool has_text, co_await mailboxes::MatchesText(key_, entity, {}, scope_.turn()));
    if (has_text || !reads_documents) co_return has_text;
    co_return co_await (*has_text_in_documents_)(std::move(entity), mailboxes::DocumentQueryOf(*key_));
  }

  QueryScope scope_;
  const HasTextInDocuments* has_text_in_documents_;
  const mailboxes::Email* email_;
  const imap::SearchKey* key_;
  EmailBytes bytes_;
  mailboxes::MessageReader reader_;
  std::uint64_t reader_bytes_ = 0;
};

async::Task<Reply> FindAttachments(HasTextInDocuments has_text_in_documents, Call* call) {
  const json::value* const filter_value = call->arguments.Value("filter");
  call->arguments.Require("emailId");
  const std::optional<store::EmailId> id = store::ParseEmailId(call->arguments.Id("emailId").value_or(""));
  CO_RETURN_IF_ERROR(call->arguments.Finish());
  ASSIGN_OR_CO_RETURN(const Filter filter, ParseFilter(filter_value));
  ASSIGN_OR_CO_RETURN(const mailboxes::AccountView* const view, co_await call->View());
  const QueryScope scope{.services = {}, .context = call->context, .view = view};
  ASSIGN_OR_CO_RETURN(const FilterTree tree, ParseFilterTree(scope, filter));
  const std::optional<mailboxes::Email> email = id ? view->Find(*id) : std::nullopt;
  if (!email) co_return Failure("notFound");

  const imap::SearchKey key = KeyOfAnyTerm(tree);
  json::array part_ids;
  if (!key.children.empty()) {
    AttachmentSearch search(scope, &has_text_in_documents, &*email, &key);
    ASSIGN_OR_CO_RETURN(part_ids, co_await search.Run());
  }
  co_return json::object{{"accountId", call->account->id}, {"partIds", std::move(part_ids)}};
}

}  // namespace

void AddAttachmentHits(Api* api, HasTextInDocuments has_text_in_documents) {
  api->Add(Method{.name = "Email/findAttachments",
                  .capability = kWebmailCapability,
                  .run = std::bind_front(FindAttachments, std::move(has_text_in_documents))});
}

}  // namespace jmap
