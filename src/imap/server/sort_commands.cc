#include "imap/server/sort_commands.h"

#include <algorithm>
#include <expected>
#include <iterator>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "async/worker_pool.h"
#include "imap/server/mailbox_search.h"
#include "imap/server/search_command.h"
#include "imap/sort/key_cache.h"
#include "imap/sort/sort_order.h"
#include "imap/sort/threading.h"
#include "mailboxes/read/message_batches.h"
#include "mailboxes/read/message_reader.h"

namespace imap {
namespace {

using base::Result;

// The messages that a command orders, and their keys. Borrows the conversation and what was found.
//
// The session's task waits while a worker runs, so the worker may read the view and this object.
class KeyedMessages {
 public:
  KeyedMessages(Conversation* c, Found* found) : c_(c), found_(found) {
    uids_.reserve(found->numbers.size());
    for (const std::uint32_t number : found->numbers) uids_.push_back(view().uid(number));
  }

  // Adds a column, and drops the messages whose key cannot be read. Errors: the store's, and kBusy.
  async::Task<Result<>> Load(KeyKind kind) {
    // For each message: its key in a column that is being merged, its place in the order, and its number as text.
    constexpr std::uint64_t kKeyBytes = 64;
    CO_RETURN_IF_ERROR(co_await c_->memory.Hold(kKeyBytes * (columns_.size() + 1) * uids_.size()));
    const KeyCache::Name name{
        .mailbox = c_->selected->mail.id().value(), .uid_validity = c_->selected->uid_validity, .kind = kind};
    std::shared_ptr<const KeyColumn> column = c_->services->sort_keys->Find(name);
    // This is how the keys of expunged messages leave the cache.
    if (column == nullptr || column->size() / 2 > view().size()) column = std::make_shared<KeyColumn>();
    ASSIGN_OR_CO_RETURN(std::vector<std::uint32_t> lacking,
                        co_await workers()->Run([&] { return NumbersOf(column->Lacking(uids_)); }));
    if (!lacking.empty()) {
      ASSIGN_OR_CO_RETURN(const KeyColumn added, co_await ReadKeys(kind, std::move(lacking)));
      CO_RETURN_IF_ERROR(co_await workers()->Run([&] {
        column = std::make_shared<KeyColumn>(column->MergedWith(added));
        c_->services->sort_keys->Put(name, column);
        Drop(column->Lacking(uids_));
      }));
    }
    columns_.push_back(std::move(column));
    co_return Result<>();
  }

  // Of the messages that are left, in the order of the calls of Load().
  std::vector<std::string_view> Keys(std::size_t column) const { return columns_[column]->KeysOf(uids_); }
  const std::vector<std::uint32_t>& NumbersOrUids(bool uid) const { return uid ? uids_ : found_->numbers; }

 private:
  static constexpr std::uint32_t kBatchMessages = 512;

  const MailboxView& view() const { return c_->selected->view; }
  async::WorkerPool* workers() const { return c_->services->sort_workers; }

  std::vector<std::uint32_t> NumbersOf(std::vector<std::uint32_t> uids) const {
    for (std::uint32_t& uid : uids) uid = view().SequenceOf(uid).value_or(0);
    return uids;
  }

  void Drop(const std::vector<std::uint32_t>& uids) {
    std::vector<std::uint64_t> modseqs;
    for (std::size_t i = 0; i < found_->modseqs.size(); ++i) {
      if (!std::ranges::binary_search(uids, uids_[i])) modseqs.push_back(found_->modseqs[i]);
    }
    found_->modseqs = std::move(modseqs);
    std::erase_if(found_->numbers,
                  [&](std::uint32_t number) { return std::ranges::binary_search(uids, view().uid(number)); });
    std::erase_if(uids_, [&](std::uint32_t uid) { return std::ranges::binary_search(uids, uid); });
  }

  async::Task<Result<KeyColumn>> ReadKeys(KeyKind kind, std::vector<std::uint32_t> numbers) {
    KeyColumn column;
    for (mailboxes::MessageBatches batches(c_->snapshot(), std::move(numbers), kBatchMessages); !batches.done();) {
      if (c_->out.failed()) co_return base::Error(base::Errc::kClosed, "the client is gone");
      // The matches of a search can be scattered, and each run of neighbours is a batch of its own.
      std::vector<store::MessageState> messages;
      while (!batches.done() && messages.size() < kBatchMessages) {
        ASSIGN_OR_CO_RETURN(std::vector<store::MessageState> run, co_await batches.Next());
        std::ranges::move(run, std::back_inserter(messages));
        if (c_->turn.IsOver()) co_await c_->turn.Pass();
      }
      CO_RETURN_IF_ERROR(co_await AddKeys(kind, &messages, &column));
    }
    co_return column;
  }

  async::Task<Result<>> AddKeys(KeyKind kind, const std::vector<store::MessageState>* messages, KeyColumn* column) {
    std::vector<std::optional<std::string>> headers(messages->size(), std::string());
    if (NeedsHeader(kind) && !messages->empty()) {
      std::vector<std::uint32_t> uids;
      std::ranges::transform(*messages, std::back_inserter(uids), &store::MessageState::uid);
      ASSIGN_OR_CO_RETURN(headers, co_await c_->selected->mail.ReadMany(std::move(uids), store::MailPart::kListFields));
    }
    // Headers that ReadMany() has left out can be large, so only one of them is in memory at a time.
    for (std::size_t next = 0; next < headers.size();) {
      if (!headers[next]) {
        ASSIGN_OR_CO_RETURN(headers[next], co_await ReadHeader(&(*messages)[next]));
      }
      if (!headers[next]) {
        ++next;
        continue;
      }
      CO_RETURN_IF_ERROR(co_await workers()->Run([&] {
        for (; next < headers.size() && headers[next]; ++next) {
          column->Add((*messages)[next].uid, KeyOf(kind, SourceOf((*messages)[next], std::move(headers[next]))));
        }
      }));
    }
    co_return Result<>();
  }

  static KeySource SourceOf(const store::MessageState& message, std::optional<std::string> header) {
    return {.arrival = std::chrono::floor<std::chrono::seconds>(message.internal_date),
            .size_bytes = message.size_bytes,
            .header = std::move(header).value_or("")};
  }

  // A message that is damaged or expunged has none.
  async::Task<Result<std::optional<std::string>>> ReadHeader(const store::MessageState* message) {
    mailboxes::MessageReader reader = c_->ReaderOf(*message);
    const Result<std::string_view> header = co_await reader.Header();
    if (header) co_return std::optional<std::string>(*header);
    const base::Errc code = header.error().code();
    if (code != base::Errc::kCorrupt && code != base::Errc::kNotFound) co_return base::Error(header.error());
    if (code == base::Errc::kCorrupt) found_->unreadable = header.error();
    co_return std::optional<std::string>();
  }

  Conversation* c_;
  Found* found_;
  std::vector<std::uint32_t> uids_;                        // Of found_->numbers.
  std::vector<std::shared_ptr<const KeyColumn>> columns_;  // Shared with the cache.
};

std::vector<std::uint32_t> Sorted(const Sort& sort, const KeyedMessages& messages, bool as_uids) {
  std::vector<SortKeys> criteria;
  criteria.reserve(sort.criteria.size());
  for (const SortCriterion& criterion : sort.criteria)
    criteria.push_back({messages.Keys(criteria.size()), criterion.reverse});
  const std::vector<std::uint32_t>& numbers = messages.NumbersOrUids(as_uids);
  std::vector<std::uint32_t> sorted = SortOrder(criteria);
  for (std::uint32_t& index : sorted) index = numbers[index];
  return sorted;
}

std::string SortResponse(const Sort& sort, const KeyedMessages& messages) {
  std::string response = "* SORT";
  for (const std::uint32_t result : Sorted(sort, messages, sort.uid)) {
    const fmt::format_int number(result);
    response.push_back(' ');
    response.append(number.data(), number.size());
  }
  return response;
}

std::string ThreadResponse(const Thread& thread, const KeyedMessages& messages) {
  const std::vector<std::uint32_t>& numbers = messages.NumbersOrUids(thread.uid);
  std::string response = numbers.empty() ? "* THREAD" : "* THREAD ";
  MakeThreads(thread.algorithm, messages.Keys(0)).Format(numbers, &response);
  return response;
}

async::Task<Result<>> TellSorted(Conversation* c, const Sort* sort, Found* found) {
  KeyedMessages messages(c, found);
  for (const SortCriterion& criterion : sort->criteria) CO_RETURN_IF_ERROR(co_await messages.Load(criterion.field));
  async::WorkerPool* const workers = c->services->sort_workers;
  if (sort->returns) {
    ASSIGN_OR_CO_RETURN(const auto numbers,
                        co_await workers->Run([&] { return Sorted(*sort, messages, /*as_uids=*/false); }));
    co_await TellExtendedSearch(c, sort, found, numbers);
    co_return Result<>();
  }
  ASSIGN_OR_CO_RETURN(const std::string response, co_await workers->Run([&] { return SortResponse(*sort, messages); }));
  c->out.Add(response);
  if (!found->numbers.empty()) TellHighestModseq(c, *found);
  c->out.Add("\r\n");
  co_return Result<>();
}

}  // namespace

async::Task<Reply> Run(Conversation* c, Sort sort) {
  auto found = co_await FindMessages(c, &sort);
  if (found) {
    const Result<> told = co_await TellSorted(c, &sort, &*found);
    if (told) co_return Completed("SORT", *found);
    found = std::unexpected(ReplyTo(told.error()));
  }
  if (sort.returns && sort.returns->save) c->selected->view.SaveResult({});  // RFC 5182 §2.1.
  co_return found.error();
}

async::Task<Reply> Run(Conversation* c, Thread thread) {
  auto found = co_await FindMessages(c, &thread);
  if (!found) co_return found.error();
  KeyedMessages messages(c, &*found);
  if (const Result<> loaded = co_await messages.Load(std::nullopt); !loaded) co_return ReplyTo(loaded.error());
  const auto response = co_await c->services->sort_workers->Run([&] { return ThreadResponse(thread, messages); });
  if (!response) co_return ReplyTo(response.error());
  c->out.Add(*response);
  c->out.Add("\r\n");
  co_return Completed("THREAD", *found);
}

}  // namespace imap
