#include "imap/server/mailbox_search.h"

#include <algorithm>
#include <deque>
#include <memory>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "async/side_by_side.h"
#include "base/log.h"
#include "imap/proto/search_evaluation.h"
#include "imap/server/message_batches.h"
#include "imap/server/message_reader.h"
#include "imap/server/message_search.h"
#include "imap/server/search_candidates.h"
#include "mail/list_fields.h"
#include "mail/text_filter.h"

namespace imap {
namespace {

using base::Result;

constexpr std::uint32_t kNumbersPerStep = 1024;
constexpr std::size_t kMatchesPerStep = 8;  // A key may have thousands of terms.

// Whether the view alone decides: no flag, date, size or text is asked for.
bool NeedsIndex(const SearchKey& key) {
  using Kind = SearchKey::Kind;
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

bool AsksSentDate(const SearchKey& key) {
  using Kind = SearchKey::Kind;
  const bool asks_itself = key.kind == Kind::kSentBefore || key.kind == Kind::kSentOn || key.kind == Kind::kSentSince;
  return asks_itself || std::ranges::any_of(key.children, AsksSentDate);
}

// The least of a message that has every header field that the key asks for.
store::MailPart HeaderFor(const SearchKey& key) {
  const std::vector<HeaderText> texts = HeaderTexts(key);
  const bool are_list_fields =
      std::ranges::all_of(texts, [](const HeaderText& text) { return mail::IsListField(text.field); });
  return are_list_fields ? store::MailPart::kListFields : store::MailPart::kHeader;
}

std::shared_ptr<const mail::TextFilter> FilterOf(const SearchKey& key) {
  auto text_filter = std::make_shared<mail::TextFilter>();
  for (const ContentText& text : ContentTexts(key)) text_filter->Add(text.text, text.in_header);
  return text_filter;
}

// What was read of a message with others; empty: nothing.
struct ReadText {
  std::optional<std::string> text{};
  store::MailPart part = store::MailPart::kListFields;
};

// One message against the key, asking the store for what the key asks for.
async::Task<Result<bool>> MatchesMessage(Conversation* c, const SearchKey* key, const MessageSearch* search,
                                         MessageFacts facts, ReadText read) {
  MessageReader reader(c, facts.uid, facts.size_bytes);
  if (read.text.has_value()) reader.Provide(*std::move(read.text), read.part);
  HeaderFacts header;
  std::vector<bool> found;
  for (;;) {
    const Match match = Matches(*key, facts);
    if (match == Match::kNeedsHeader) {
      ASSIGN_OR_CO_RETURN(header, co_await search->Header(&reader));
      facts.header = &header;
    } else if (match == Match::kNeedsContent) {
      ASSIGN_OR_CO_RETURN(found, co_await search->Content(&reader));
      facts.texts_found = &found;
    } else {
      co_return match == Match::kYes;
    }
  }
}

MessageFacts ViewFacts(const MailboxView& view, std::uint32_t number, const FlagSet* flags) {
  const std::uint32_t uid = view.uid(number);
  return {.sequence = number, .uid = uid, .flags = flags, .recent = view.IsRecent(uid)};
}

MessageFacts FactsOf(const MailboxView& view, std::uint32_t number, const FlagSet* flags,
                     const store::MessageState& message) {
  MessageFacts facts = ViewFacts(view, number, flags);
  facts.internal_date = std::chrono::floor<std::chrono::seconds>(message.internal_date);
  facts.size_bytes = message.size_bytes;
  facts.modseq = message.modseq;
  return facts;
}

// Messages that are read together.
struct Batch {
  std::deque<FlagSet> flags;  // The facts point into it.
  std::vector<MessageFacts> facts;
  std::vector<ReadText> texts;
};

// Those of them of which something is to be read.
struct Wanted {
  std::vector<std::size_t> positions;  // In the batch.
  std::vector<std::uint32_t> uids;
};

// Goes through the selected mailbox for a key that needs the store. A few searchers each take the next messages, so
// that index, disk and processor all have work.
class MailboxSearch {
 public:
  MailboxSearch(Conversation* c, const SearchKey* key, const SearchCandidates* candidates)
      : c_(c),
        key_(key),
        candidates_(candidates),
        asks_modseq_(AsksModseq(*key)),
        asks_sent_date_(AsksSentDate(*key)),
        none_found_(ContentTexts(*key).size(), false),
        none_in_header_{.found = std::vector<bool>(HeaderTexts(*key).size(), false), .sent_on = {}},
        text_filter_(FilterOf(*key)),
        search_(*key, &c->turn),
        searchers_(c->selected->view.size() > kBatchMails ? kSearchersMax : 1),
        batches_(c, candidates->Numbers(c->selected->view), kBatchMails, kGapMax) {}

  async::Task<Result<Found>> Run() {
    std::vector<async::Task<void>> searchers;
    for (std::size_t i = 0; i < searchers_; ++i) searchers.push_back(TakeBatches());
    co_await async::SideBySide(std::move(searchers));
    if (failure_.has_value()) co_return *std::move(failure_);
    for (const Found& matches : matches_) {
      found_.numbers.insert(found_.numbers.end(), matches.numbers.begin(), matches.numbers.end());
      found_.modseqs.insert(found_.modseqs.end(), matches.modseqs.begin(), matches.modseqs.end());
    }
    co_return std::move(found_);
  }

 private:
  static constexpr std::size_t kSearchersMax = 8;
  static constexpr std::uint32_t kBatchMails = 512;
  static constexpr std::uint32_t kGapMax = 256;  // Listing so many messages in vain is quicker than another batch.
  static constexpr std::uint64_t kBatchBytes = 2u << 20;  // Of bodies, which are in memory together.

  bool GoesOn() const { return !failure_.has_value() && !c_->out.failed(); }

  async::Task<void> TakeBatches() {
    while (!batches_.done() && GoesOn()) {
      if (auto done = co_await SearchNext(&matches_.emplace_back()); !done.has_value()) failure_ = done.error();
    }
  }

  async::Task<Result<>> SearchNext(Found* matches) {
    ASSIGN_OR_CO_RETURN(const std::vector<store::MessageState> messages, co_await batches_.Next());
    for (std::span<const store::MessageState> left = messages; !left.empty() && GoesOn();) {
      Batch batch = TakeBatch(&left);
      CO_RETURN_IF_ERROR(co_await ReadAhead(&batch));
      CO_RETURN_IF_ERROR(co_await Search(&batch, matches));
    }
    co_return Result<>();
  }

  Batch TakeBatch(std::span<const store::MessageState>* left) const {
    const MailboxView& view = c_->selected->view;
    Batch batch;
    batch.facts.reserve(left->size());
    const store::MessageState* before = nullptr;  // Neighbours mostly have the same flags.
    for (std::uint64_t bytes = 0; !left->empty() && bytes < kBatchBytes; *left = left->subspan(1)) {
      const store::MessageState& message = left->front();
      const auto number = view.SequenceOf(message.uid);
      if (!number.has_value()) continue;
      if (before == nullptr || message.flags != before->flags) batch.flags.push_back(ToFlagSet(message.flags));
      before = &message;
      MessageFacts& facts = batch.facts.emplace_back(FactsOf(view, *number, &batch.flags.back(), message));
      if (!asks_sent_date_ && candidates_->LacksHeaderTexts(message.uid)) facts.header = &none_in_header_;
      if (candidates_->LacksContentTexts(message.uid)) facts.texts_found = &none_found_;
      if (!none_found_.empty() && facts.texts_found == nullptr) bytes += message.size_bytes;
    }
    batch.texts.resize(batch.facts.size());
    return batch;
  }

  // Of those messages that nothing else decides: what decides first, for all of them at once.
  async::Task<Result<>> ReadAhead(Batch* batch) {
    Wanted headers;
    Wanted contents;
    for (std::size_t i = 0; i < batch->facts.size(); ++i) {
      if (i % kMatchesPerStep == 0 && c_->turn.IsOver()) co_await c_->turn.Pass();
      const Match match = Matches(*key_, batch->facts[i]);
      if (match != Match::kNeedsHeader && match != Match::kNeedsContent) continue;
      Wanted& wanted = match == Match::kNeedsHeader ? headers : contents;
      wanted.positions.push_back(i);
      wanted.uids.push_back(batch->facts[i].uid);
    }
    const gateway::MailboxAccess& mailbox = c_->selected->mail;
    if (!headers.uids.empty()) {
      const store::MailPart part = HeaderFor(*key_);
      ASSIGN_OR_CO_RETURN(auto read, co_await mailbox.ReadMany(std::move(headers.uids), part));
      for (std::size_t i = 0; i < read.size(); ++i) batch->texts[headers.positions[i]] = {std::move(read[i]), part};
    }
    if (contents.uids.empty()) co_return Result<>();
    ASSIGN_OR_CO_RETURN(auto sifted, co_await mailbox.Sift(std::move(contents.uids), text_filter_));
    for (std::size_t i = 0; i < sifted.size(); ++i) {
      const std::size_t at = contents.positions[i];
      if (sifted[i].is_ruled_out) batch->facts[at].texts_found = &none_found_;
      batch->texts[at] = {std::move(sifted[i].text), store::MailPart::kWhole};
    }
    co_return Result<>();
  }

  async::Task<Result<>> Search(Batch* batch, Found* found) {
    for (std::size_t i = 0; i < batch->facts.size(); ++i) {
      if (i % kMatchesPerStep == 0 && c_->turn.IsOver()) co_await c_->turn.Pass();
      const MessageFacts& facts = batch->facts[i];
      if (Matches(*key_, facts) == Match::kNo) continue;
      auto matches = co_await MatchesMessage(c_, key_, &search_, facts, std::move(batch->texts[i]));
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

  Conversation* c_;
  const SearchKey* key_;
  const SearchCandidates* candidates_;
  bool asks_modseq_;
  bool asks_sent_date_;
  std::vector<bool> none_found_;  // One for each text that is sought in the content.
  HeaderFacts none_in_header_;
  std::shared_ptr<const mail::TextFilter> text_filter_;  // Shared with the store while it sifts.
  MessageSearch search_;
  std::size_t searchers_;
  MessageBatches batches_;
  std::deque<Found> matches_;  // Of each of them, in their order.
  Found found_;
  std::optional<base::Error> failure_;
};

async::Task<Result<>> AskSearchIndex(Conversation* c, SearchCandidates* candidates) {
  const gateway::MailboxAccess& mailbox = c->selected->mail;
  // The index checks no rights, and without candidates no later call would. An empty result tells something too.
  if (!mailbox.is_owner()) CO_RETURN_IF_ERROR(co_await mailbox.ListStates(1, 1, 1));
  auto indexed = co_await c->store()->FindCandidates(mailbox.id(), candidates->texts());
  // Without an answer all messages are read, which reports any fault of the store.
  if (indexed.has_value()) candidates->Set(*std::move(indexed));
  co_return Result<>();
}

async::Task<Result<Found>> FindMatches(Conversation* c, const SearchKey* key) {
  if (NeedsIndex(*key)) {
    SearchCandidates candidates(key);
    if (!candidates.texts().empty()) CO_RETURN_IF_ERROR(co_await AskSearchIndex(c, &candidates));
    MailboxSearch search(c, key, &candidates);
    co_return co_await search.Run();
  }
  const MailboxView& view = c->selected->view;
  Found found;
  const FlagSet no_flags;
  for (std::uint32_t number = 1; number <= view.size(); ++number) {
    if (Matches(*key, ViewFacts(view, number, &no_flags)) == Match::kYes) found.numbers.push_back(number);
    if (number % kNumbersPerStep == 0 && c->turn.IsOver()) co_await c->turn.Pass();
  }
  co_return found;
}

}  // namespace

async::Task<std::expected<Found, Reply>> FindMessages(Conversation* c, Search* search) {
  if (search->charset == SearchCharset::kUnknown) {
    co_return std::unexpected(No(kCodeBadCharset, "this charset is not known; UTF-8 is"));
  }
  ResolveSets(search->key, c->selected->view.size(), c->selected->view.last_uid(), c->selected->view.saved_uids());
  if (AsksModseq(search->key)) EnableCondstore(c);
  auto found = co_await FindMatches(c, &search->key);
  if (!found.has_value()) co_return std::unexpected(ReplyTo(found.error()));
  co_return *std::move(found);
}

void TellHighestModseq(Conversation* c, const Found& found) {
  if (!found.modseqs.empty()) c->out.Add(" (MODSEQ " + std::to_string(std::ranges::max(found.modseqs)) + ")");
}

Reply Completed(const std::string& command, const Found& found) {
  if (!found.unreadable.has_value()) return Ok(command + " completed");
  base::LogError("imap_corrupt", {{"reason", found.unreadable->message()}});
  return Ok(command + " completed, but some mail is damaged and was left out");
}

}  // namespace imap
