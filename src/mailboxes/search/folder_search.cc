#include "mailboxes/search/folder_search.h"

#include <algorithm>
#include <deque>
#include <memory>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "async/side_by_side.h"
#include "imap/proto/search_evaluation.h"
#include "mail/header/list_fields.h"
#include "mail/text/text_filter.h"
#include "mailboxes/read/message_batches.h"
#include "mailboxes/read/message_reader.h"
#include "mailboxes/search/message_search.h"
#include "mailboxes/search/search_candidates.h"

namespace mailboxes {
namespace {

using base::Result;

constexpr std::uint32_t kNumbersPerStep = 1024;
constexpr std::size_t kMatchesPerStep = 8;  // A key may have thousands of terms.

// Whether the snapshot alone decides: no flag, date, size or text is asked for.
bool NeedsIndex(const imap::SearchKey& key) {
  using Kind = imap::SearchKey::Kind;
  switch (key.kind) {
    case Kind::kSequence:
    case Kind::kUid:
    case Kind::kSaved:
    case Kind::kRecent:
      return false;
    case Kind::kAnd:
    case Kind::kOr:
    case Kind::kNot:
      return std::ranges::any_of(key.children, NeedsIndex);
    default:
      return true;
  }
}

bool AsksSentDate(const imap::SearchKey& key) {
  using Kind = imap::SearchKey::Kind;
  const bool asks_itself = key.kind == Kind::kSentBefore || key.kind == Kind::kSentOn || key.kind == Kind::kSentSince;
  return asks_itself || std::ranges::any_of(key.children, AsksSentDate);
}

// The least of a message that has every header field that the key asks for.
store::MailPart HeaderFor(const imap::SearchKey& key) {
  const std::vector<imap::HeaderText> texts = HeaderTexts(key);
  const bool are_list_fields =
      std::ranges::all_of(texts, [](const imap::HeaderText& text) { return mail::IsListField(text.field); });
  return are_list_fields ? store::MailPart::kListFields : store::MailPart::kHeader;
}

std::shared_ptr<const mail::TextFilter> FilterOf(const imap::SearchKey& key) {
  auto text_filter = std::make_shared<mail::TextFilter>();
  for (const imap::ContentText& text : ContentTexts(key)) text_filter->Add(text.text, text.in_header);
  return text_filter;
}

// What is known of a message before it is searched.
struct ReadText {
  void Set(std::optional<std::string> read, store::MailPart of) {
    text = std::move(read);
    part = of;
  }

  std::optional<std::string> text{};  // What was read of it with others.
  store::MailPart part = store::MailPart::kListFields;
  const std::vector<bool>* in_documents = nullptr;  // The texts that its documents have, by text_index.
};

// One message against the key, asking the store for what the key asks for.
async::Task<Result<bool>> MatchesMessage(Snapshot snapshot, const imap::SearchKey* key, const MessageSearch* search,
                                         imap::MessageFacts facts, ReadText read) {
  MessageReader reader(snapshot.folder, snapshot.turn, facts.uid, facts.size_bytes);
  if (read.text.has_value()) reader.Provide(*std::move(read.text), read.part);
  imap::HeaderFacts header;
  std::vector<bool> found;
  for (;;) {
    const imap::Match match = Matches(*key, facts);
    if (match == imap::Match::kNeedsHeader) {
      ASSIGN_OR_CO_RETURN(header, co_await search->Header(&reader));
      facts.header = &header;
    } else if (match == imap::Match::kNeedsContent) {
      ASSIGN_OR_CO_RETURN(found, co_await search->Content(&reader, *read.in_documents));
      facts.texts_found = &found;
    } else {
      co_return match == imap::Match::kYes;
    }
  }
}

imap::MessageFacts SnapshotFacts(const Snapshot& snapshot, const SearchOptions& options, std::uint32_t number,
                                 const imap::FlagSet* flags) {
  const std::uint32_t uid = snapshot.uid(number);
  return {.sequence = number, .uid = uid, .flags = flags, .recent = Contains(options.recent_uids, uid)};
}

imap::MessageFacts WithState(imap::MessageFacts facts, const store::MessageState& message) {
  facts.internal_date = std::chrono::floor<std::chrono::seconds>(message.internal_date);
  facts.size_bytes = message.size_bytes;
  facts.modseq = message.modseq;
  return facts;
}

// Messages that are read together.
struct Batch {
  std::deque<imap::FlagSet> flags;             // The facts point into it.
  std::deque<std::vector<bool>> in_documents;  // So do the texts.
  std::vector<imap::MessageFacts> facts;
  std::vector<ReadText> texts;
};

// Those of them of which something is to be read.
struct Wanted {
  std::vector<std::size_t> positions;  // In the batch.
  std::vector<std::uint32_t> uids;
};

// Goes through a folder for a key that needs the store. A few searchers each take the next messages, so
// that index, disk and processor all have work.
class FolderSearch {
 public:
  FolderSearch(Snapshot snapshot, const imap::SearchKey* key, const SearchOptions* options,
               const SearchCandidates* candidates, std::vector<std::uint32_t> numbers)
      : snapshot_(snapshot),
        key_(key),
        options_(options),
        candidates_(candidates),
        asks_modseq_(AsksModseq(*key)),
        asks_sent_date_(AsksSentDate(*key)),
        none_found_(ContentTexts(*key).size(), false),
        none_in_header_{.found = std::vector<bool>(HeaderTexts(*key).size(), false), .sent_on = {}},
        text_filter_(FilterOf(*key)),
        search_(*key, snapshot.turn, options->normalize_field),
        searchers_(snapshot.size() > kBatchMails ? kSearchersMax : 1),
        batches_(snapshot, std::move(numbers), kBatchMails, kGapMax) {}

  async::Task<Result<SearchResult>> Run() {
    std::vector<async::Task<void>> searchers;
    for (std::size_t i = 0; i < searchers_; ++i) searchers.push_back(TakeBatches());
    co_await async::SideBySide(std::move(searchers));
    if (failure_.has_value()) co_return *std::move(failure_);
    for (const SearchResult& matches : matches_) {
      found_.numbers.insert(found_.numbers.end(), matches.numbers.begin(), matches.numbers.end());
      found_.modseqs.insert(found_.modseqs.end(), matches.modseqs.begin(), matches.modseqs.end());
    }
    co_return std::move(found_);
  }

  async::Task<Result<>> SearchMessages(std::span<const store::MessageState> messages, SearchResult* matches) {
    while (!messages.empty() && GoesOn()) {
      Batch batch = TakeBatch(&messages);
      CO_RETURN_IF_ERROR(co_await ReadAhead(&batch));
      CO_RETURN_IF_ERROR(co_await SearchBatch(&batch, matches));
    }
    co_return Result<>();
  }

 private:
  static constexpr std::size_t kSearchersMax = 8;
  static constexpr std::uint32_t kBatchMails = 512;
  static constexpr std::uint32_t kGapMax = 256;  // Listing so many messages in vain is quicker than another batch.
  static constexpr std::uint64_t kBatchBytes = 2u << 20;  // Of bodies, which are in memory together.

  bool GoesOn() const { return !failure_.has_value() && !(options_->is_abandoned && options_->is_abandoned()); }

  async::Task<void> TakeBatches() {
    while (!batches_.done() && GoesOn()) {
      if (auto done = co_await SearchNext(&matches_.emplace_back()); !done.has_value()) failure_ = done.error();
    }
  }

  async::Task<Result<>> SearchNext(SearchResult* matches) {
    ASSIGN_OR_CO_RETURN(const std::vector<store::MessageState> messages, co_await batches_.Next());
    co_return co_await SearchMessages(messages, matches);
  }

  Batch TakeBatch(std::span<const store::MessageState>* left) const {
    Batch batch;
    batch.facts.reserve(left->size());
    batch.texts.reserve(left->size());
    const store::MessageState* before = nullptr;  // Neighbours mostly have the same flags.
    for (std::uint64_t bytes = 0; !left->empty() && bytes < kBatchBytes; *left = left->subspan(1)) {
      const store::MessageState& message = left->front();
      const auto number = snapshot_.NumberOf(message.uid);
      if (!number.has_value()) continue;
      if (before == nullptr || message.flags != before->flags) batch.flags.push_back(ToFlagSet(message.flags));
      before = &message;
      imap::MessageFacts& facts = batch.facts.emplace_back(
          WithState(SnapshotFacts(snapshot_, *options_, *number, &batch.flags.back()), message));
      if (!asks_sent_date_ && candidates_->LacksHeaderTexts(message.uid)) facts.header = &none_in_header_;
      std::vector<bool> in_documents = candidates_->FoundInDocuments(message.uid);
      const bool is_decided = candidates_->LacksContentTexts(message.uid, in_documents);
      ReadText& read = batch.texts.emplace_back();
      read.in_documents =
          in_documents.empty() ? &none_found_ : &batch.in_documents.emplace_back(std::move(in_documents));
      if (is_decided) facts.texts_found = read.in_documents;
      if (!none_found_.empty() && facts.texts_found == nullptr) bytes += message.size_bytes;
    }
    return batch;
  }

  // Of those messages that nothing else decides: what decides first, for all of them at once.
  async::Task<Result<>> ReadAhead(Batch* batch) {
    Wanted headers;
    Wanted contents;
    for (std::size_t i = 0; i < batch->facts.size(); ++i) {
      if (i % kMatchesPerStep == 0 && snapshot_.turn->IsOver()) co_await snapshot_.turn->Pass();
      const imap::Match match = Matches(*key_, batch->facts[i]);
      if (match != imap::Match::kNeedsHeader && match != imap::Match::kNeedsContent) continue;
      Wanted& wanted = match == imap::Match::kNeedsHeader ? headers : contents;
      wanted.positions.push_back(i);
      wanted.uids.push_back(batch->facts[i].uid);
    }
    const Folder& mailbox = *snapshot_.folder;
    if (!headers.uids.empty()) {
      const store::MailPart part = HeaderFor(*key_);
      ASSIGN_OR_CO_RETURN(auto read, co_await mailbox.ReadMany(std::move(headers.uids), part));
      for (std::size_t i = 0; i < read.size(); ++i) batch->texts[headers.positions[i]].Set(std::move(read[i]), part);
    }
    if (contents.uids.empty()) co_return Result<>();
    ASSIGN_OR_CO_RETURN(auto sifted, co_await mailbox.Sift(std::move(contents.uids), text_filter_));
    for (std::size_t i = 0; i < sifted.size(); ++i) {
      const std::size_t at = contents.positions[i];
      if (sifted[i].is_ruled_out) batch->facts[at].texts_found = batch->texts[at].in_documents;
      batch->texts[at].Set(std::move(sifted[i].text), store::MailPart::kWhole);
    }
    co_return Result<>();
  }

  async::Task<Result<>> SearchBatch(Batch* batch, SearchResult* found) {
    for (std::size_t i = 0; i < batch->facts.size(); ++i) {
      if (i % kMatchesPerStep == 0 && snapshot_.turn->IsOver()) co_await snapshot_.turn->Pass();
      const imap::MessageFacts& facts = batch->facts[i];
      if (Matches(*key_, facts) == imap::Match::kNo) continue;
      auto matches = co_await MatchesMessage(snapshot_, key_, &search_, facts, std::move(batch->texts[i]));
      const bool is_damaged = !matches.has_value() && matches.error().code() == base::Errc::kCorrupt;
      const bool is_expunged = !matches.has_value() && matches.error().code() == base::Errc::kNotFound;
      // One damaged mail must not keep a client from finding the others.
      if (!matches.has_value() && !is_damaged && !is_expunged) co_return std::move(matches).error();
      if (is_damaged && !found_.unreadable.has_value()) found_.unreadable = matches.error();
      if (matches.has_value() && *matches) {
        found->numbers.push_back(facts.sequence);
        if (asks_modseq_) found->modseqs.push_back(facts.modseq);
      }
    }
    co_return Result<>();
  }

  Snapshot snapshot_;
  const imap::SearchKey* key_;
  const SearchOptions* options_;
  const SearchCandidates* candidates_;
  bool asks_modseq_;
  bool asks_sent_date_;
  std::vector<bool> none_found_;  // One for each text that is sought in the content.
  imap::HeaderFacts none_in_header_;
  std::shared_ptr<const mail::TextFilter> text_filter_;  // Shared with the store while it sifts.
  MessageSearch search_;
  std::size_t searchers_;
  MessageBatches batches_;
  std::deque<SearchResult> matches_;  // Of each of them, in their order.
  SearchResult found_;
  std::optional<base::Error> failure_;
};

// For a query that the snapshot alone decides.
async::Task<SearchResult> SearchSnapshot(Snapshot snapshot, const imap::SearchKey* query,
                                         const SearchOptions* options) {
  SearchResult found;
  found.examined = std::min(snapshot.size(), options->examined_max);
  found.is_cut_short = found.examined < snapshot.size();
  const imap::FlagSet no_flags;
  for (std::uint32_t number = snapshot.size() - found.examined + 1; number <= snapshot.size(); ++number) {
    if (Matches(*query, SnapshotFacts(snapshot, *options, number, &no_flags)) == imap::Match::kYes)
      found.numbers.push_back(number);
    if (number % kNumbersPerStep == 0 && snapshot.turn->IsOver()) co_await snapshot.turn->Pass();
  }
  co_return found;
}

async::Task<store::DocumentMatches> FindInDocuments(Snapshot snapshot, store::DocumentQuery query) {
  query.mailbox = snapshot.folder->id();
  query.first_uid = snapshot.uid(1);
  query.last_uid = snapshot.uid(snapshot.size());
  std::vector<store::DocumentMatches> found = co_await snapshot.folder->FindInDocuments(std::move(query));
  co_return found.empty() ? store::DocumentMatches() : std::move(found.front());
}

}  // namespace

async::Task<Result<SearchResult>> Search(Snapshot snapshot, const imap::SearchKey* query, SearchOptions options) {
  if (!NeedsIndex(*query)) co_return co_await SearchSnapshot(snapshot, query, &options);
  SearchCandidates candidates(query, options.normalize_field != nullptr);
  if (!candidates.texts().empty()) {
    ASSIGN_OR_CO_RETURN(store::Candidates indexed, co_await snapshot.folder->FindCandidates(candidates.texts()));
    candidates.Set(std::move(indexed));
  }
  store::DocumentMatches documents;
  store::DocumentQuery in_documents = DocumentQueryOf(*query);
  const bool asks_documents = !in_documents.texts.empty() && snapshot.size() > 0;
  if (asks_documents) documents = co_await FindInDocuments(snapshot, std::move(in_documents));
  candidates.SetDocuments(&documents);
  std::vector<std::uint32_t> numbers = candidates.Numbers(snapshot);
  const bool is_cut_short = numbers.size() > options.examined_max;
  if (is_cut_short) numbers.erase(numbers.begin(), numbers.end() - options.examined_max);
  const auto examined = static_cast<std::uint32_t>(numbers.size());
  FolderSearch search(snapshot, query, &options, &candidates, std::move(numbers));
  ASSIGN_OR_CO_RETURN(SearchResult found, co_await search.Run());
  found.examined = examined;
  found.is_cut_short = is_cut_short;
  found.has_unread_documents =
      asks_documents && (documents.waiting > 0 || documents.scanned_below <= snapshot.uid(snapshot.size()));
  found.has_incomplete_documents = documents.incomplete > 0;
  co_return found;
}

async::Task<Result<std::vector<std::uint32_t>>> SearchAmong(const Folder* folder, const imap::SearchKey* query,
                                                            std::vector<store::MessageState> messages,
                                                            const store::DocumentMatches* documents,
                                                            async::Turn* turn) {
  store::UidList uids;
  for (const store::MessageState& message : messages) uids.Put(message.uid);
  const Snapshot snapshot{.folder = folder, .uids = &uids, .turn = turn};
  const SearchOptions options;
  SearchCandidates all(query, false);
  all.SetDocuments(documents);
  FolderSearch search(snapshot, query, &options, &all, {});
  SearchResult found;
  CO_RETURN_IF_ERROR(co_await search.SearchMessages(messages, &found));
  for (std::uint32_t& number : found.numbers) number = snapshot.uid(number);
  co_return std::move(found.numbers);
}

async::Task<Result<bool>> MatchesText(const imap::SearchKey* query, std::string message, base::WallTime internal_date,
                                      async::Turn* turn, std::vector<bool> in_documents) {
  const imap::FlagSet no_flags;
  const imap::MessageFacts facts{.flags = &no_flags,
                                 .internal_date = std::chrono::floor<std::chrono::seconds>(internal_date),
                                 .size_bytes = message.size()};
  const MessageSearch search(*query, turn, nullptr);
  // A reader that has the whole message never asks its folder.
  co_return co_await MatchesMessage(
      {.turn = turn}, query, &search, facts,
      {.text = std::move(message), .part = store::MailPart::kWhole, .in_documents = &in_documents});
}

}  // namespace mailboxes
