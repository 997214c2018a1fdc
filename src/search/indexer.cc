#include "search/indexer.h"

#include <utility>

#include "async/deadline.h"
#include "base/log.h"
#include "search/mailbox_update.h"

namespace search {

using base::Errc;
using base::Result;

Indexer::Indexer(async::Executor executor, store::MailStore* store, IndexerOptions options)
    : store_(store),
      options_(std::move(options)),
      catalog_(options_.folder, options_.free_bytes_min),
      woken_(executor),
      tasks_(executor, "search index") {}

void Indexer::Start() {
  store_->SetTextIndex(this);
  tasks_.Spawn(Run());
}

async::Task<void> Indexer::Stop() {
  store_->SetTextIndex(nullptr);
  catalog_.Interrupt();
  co_await tasks_.Stop();
}

void Indexer::SetSettings(const IndexSettings& settings) {
  if (std::exchange(options_.settings, settings) == settings) return;
  must_mark_all_ = true;
  Wake();
}

void Indexer::Rebuild() {
  for (auto& [mailbox, entry] : catalog_.entries()) entry.is_discarded = true;
  must_mark_all_ = true;
  Wake();
}

IndexStatus Indexer::Status() const {
  const bool has_work =
      must_load_ || must_mark_all_ || !reset_partitions_.empty() || !changed_.empty() || !backlog_.empty();
  IndexStatus status{.mode = options_.settings.mode,
                     .is_current = !has_work && !is_in_round_,
                     .mailboxes = catalog_.entries().size(),
                     .failure = failure_,
                     .indexed_messages = indexed_messages_,
                     .searches = searches_};
  for (const auto& [mailbox, entry] : catalog_.entries()) {
    status.size_bytes += entry.size_bytes;
    if (entry.coverage.has_value() && !entry.is_discarded) status.messages += entry.coverage->messages;
  }
  for (const auto& [mailbox, messages] : backlog_) status.waiting_messages += messages;
  return status;
}

async::Task<Result<store::Candidates>> Indexer::Find(store::MailboxId mailbox,
                                                     std::vector<mail::TextFilter::Text> texts) {
  const Catalog::Entry* entry = catalog_.Find(mailbox);
  if (entry == nullptr || entry->is_discarded || options_.settings.mode == IndexMode::kOff)
    co_return store::Candidates();
  const std::string path = entry->path;
  std::vector<std::string> sought;
  for (mail::TextFilter::Text& text : texts) sought.push_back(std::move(text.text));
  auto candidates = co_await FindInFile(mailbox, path, std::move(sought));
  entry = catalog_.Find(mailbox);
  if (entry == nullptr || entry->is_discarded || entry->path != path) co_return store::Candidates();
  if (candidates.has_value()) {
    ++searches_;
    co_return candidates;
  }
  if (DiscardAfter(candidates.error(), mailbox)) Wake();
  co_return store::Candidates();
}

void Indexer::Changed(store::MailboxId mailbox) {
  // While indexing is paused, the file of a deleted mailbox must still go.
  if (options_.settings.mode == IndexMode::kOn || catalog_.Find(mailbox) != nullptr) changed_.insert(mailbox);
}

void Indexer::Reset(replog::PartitionId partition) {
  auto entry = catalog_.entries().lower_bound(store::MakeId<store::MailboxId>(partition, 0));
  for (; entry != catalog_.entries().end() && store::PartitionOf(entry->first) == partition; ++entry) {
    entry->second.is_discarded = true;
  }
  reset_partitions_.insert(partition);
}

// The round that is under way may have missed the removal. The next one finds it, and the third deletes the file.
async::Task<Result<>> Indexer::AwaitRemovals() {
  for (const auto& [mailbox, entry] : catalog_.entries()) changed_.insert(mailbox);
  for (const std::uint64_t end = rounds_ + 3; rounds_ < end;) {
    Wake();
    co_await async::Sleep(std::chrono::milliseconds(10));
  }
  if (failure_) co_return base::Error(*failure_);
  co_return Result<>();
}

async::Task<void> Indexer::Run() {
  for (;;) {
    is_woken_ = false;
    is_in_round_ = true;
    const Result<> round = co_await RunRound();
    is_in_round_ = false;
    rounds_ += 1;
    if (tasks_.stopping()) co_return;
    if (!round.has_value() && !failure_.has_value()) {
      base::LogWarning("search_index_failed",
                       {{"reason", round.error().message()},
                        {"note", "searches read the mail that is not indexed; indexing is retried"}});
    }
    failure_ = round.has_value() ? std::nullopt : std::optional(round.error());
    if (is_woken_ || (round.has_value() && !backlog_.empty())) continue;
    co_await woken_.WaitFor(round.has_value() ? options_.interval : options_.retry_delay);
  }
}

async::Task<Result<>> Indexer::RunRound() {
  if (must_load_) CO_RETURN_IF_ERROR(co_await LoadCatalog());
  CO_RETURN_IF_ERROR(co_await RemoveDiscarded());
  if (options_.settings.mode != IndexMode::kOn) {
    backlog_.clear();
    must_mark_all_ = false;  // SetSettings() sets it again.
    reset_partitions_.clear();
  }
  if (must_mark_all_ || !reset_partitions_.empty()) {
    const Result<> marked = co_await MarkLargeMailboxes();
    must_mark_all_ |= !marked.has_value();
    CO_RETURN_IF_ERROR(marked);
  }
  CO_RETURN_IF_ERROR(co_await CheckChanged());
  co_return co_await IndexBacklog();
}

async::Task<Result<>> Indexer::LoadCatalog() {
  CO_RETURN_IF_ERROR(co_await catalog_.Load());
  must_load_ = false;
  must_mark_all_ = true;
  for (const auto& [mailbox, entry] : catalog_.entries()) changed_.insert(mailbox);
  co_return Result<>();
}

async::Task<Result<>> Indexer::RemoveDiscarded() {
  std::vector<store::MailboxId> discarded;
  for (const auto& [mailbox, entry] : catalog_.entries()) {
    if (entry.is_discarded || options_.settings.mode == IndexMode::kOff) discarded.push_back(mailbox);
  }
  for (const store::MailboxId mailbox : discarded) {
    CO_RETURN_IF_ERROR(co_await catalog_.Remove(mailbox));
    Changed(mailbox);
  }
  co_return Result<>();
}

async::Task<Result<>> Indexer::MarkLargeMailboxes() {
  constexpr std::uint32_t kAccountsAtOnce = 1000;
  const bool marks_all = std::exchange(must_mark_all_, false);
  const std::vector<replog::PartitionId> partitions(reset_partitions_.begin(), reset_partitions_.end());
  reset_partitions_.clear();
  for (std::string after;;) {
    auto listing = marks_all ? store_->ListAccounts(after, kAccountsAtOnce)
                             : store_->ListAccountsOf(partitions, after, kAccountsAtOnce);
    ASSIGN_OR_CO_RETURN(const std::vector<store::Account> accounts, co_await std::move(listing));
    for (const store::Account& account : accounts) {
      if (account.usage.bytes < options_.settings.mailbox_bytes_min) continue;
      auto mailboxes = co_await store_->ListMailboxes(account.id);
      if (!mailboxes.has_value() && mailboxes.error().code() == Errc::kNotFound) continue;
      if (!mailboxes.has_value()) co_return std::move(mailboxes).error();
      for (const store::Mailbox& mailbox : *mailboxes) {
        if (mailbox.messages > 0 && mailbox.bytes >= options_.settings.mailbox_bytes_min) Changed(mailbox.id);
      }
    }
    if (accounts.size() < kAccountsAtOnce) co_return Result<>();
    after = accounts.back().address;
  }
}

// A mailbox that fails is checked again in the next round, and does not hold up the others.
async::Task<Result<>> Indexer::CheckChanged() {
  const std::unordered_set<store::MailboxId> mailboxes = std::exchange(changed_, {});
  Result<> result;
  for (const store::MailboxId mailbox : mailboxes) {
    Result<> checked = co_await Update(mailbox, false);
    if (!checked.has_value()) result = std::move(checked);
  }
  co_return result;
}

// One batch of each mailbox in turn, until it is time to look at the changed ones again.
async::Task<Result<>> Indexer::IndexBacklog() {
  const auto end = std::chrono::steady_clock::now() + options_.interval;
  while (!backlog_.empty() && !is_woken_) {
    const auto next = backlog_.upper_bound(last_indexed_);
    last_indexed_ = (next == backlog_.end() ? backlog_.begin() : next)->first;
    CO_RETURN_IF_ERROR(co_await Update(last_indexed_, true));
    if (std::chrono::steady_clock::now() >= end) break;
  }
  co_return Result<>();
}

async::Task<Result<>> Indexer::Update(store::MailboxId mailbox, bool may_index) {
  MailboxUpdate update(store_, &catalog_, mailbox, options_.settings.mailbox_bytes_min);
  Result<std::uint32_t> due = co_await update.Check();
  if (may_index && due.value_or(0) > 0) {
    const Result<std::uint32_t> indexed = co_await update.IndexBatch();
    indexed_messages_ += indexed.value_or(0);
    due = indexed;
    if (indexed.has_value()) due = co_await update.Check();
  }
  if (due.value_or(0) > 0 && options_.settings.mode == IndexMode::kOn) {
    backlog_[mailbox] = *due;
  } else if (due.has_value()) {
    backlog_.erase(mailbox);
  }
  if (due.has_value()) co_return Result<>();
  changed_.insert(mailbox);
  if (!DiscardAfter(due.error(), mailbox)) co_return std::move(due).error();
  backlog_.erase(mailbox);
  co_return Result<>();
}

async::Task<Result<store::Candidates>> Indexer::FindInFile(store::MailboxId mailbox, std::string path,
                                                           std::vector<std::string> texts) {
  const auto find = [&]() -> Result<IndexFile::Found> {
    ASSIGN_OR_RETURN(IndexFile file, IndexFile::Open(path, catalog_.stop()));
    return file.Find(texts);
  };
  ASSIGN_OR_CO_RETURN(Result<IndexFile::Found> found, co_await readers_.Run(find));
  if (!found.has_value()) co_return std::move(found).error();
  ASSIGN_OR_CO_RETURN(store::Mailbox state, co_await store_->MailboxState(mailbox));
  ASSIGN_OR_CO_RETURN(const bool belongs, co_await BelongsToMailbox(store_, std::move(state), found->coverage));
  if (!belongs) co_return base::Error(Errc::kUnsupported, "it was made from another volume");
  co_return store::Candidates{.indexed_below = found->coverage.last_uid + 1, .uids = std::move(found->uids)};
}

bool Indexer::DiscardAfter(const base::Error& error, store::MailboxId mailbox) {
  Catalog::Entry* const entry = catalog_.Find(mailbox);
  const Errc code = error.code();
  if (entry == nullptr || (code != Errc::kCorrupt && code != Errc::kNotFound && code != Errc::kUnsupported))
    return false;
  if (code == Errc::kCorrupt) {
    base::LogWarning("search_index_damaged",
                     {{"file", entry->path}, {"reason", error.message()}, {"note", "it is rebuilt"}});
  }
  entry->is_discarded = true;
  changed_.insert(mailbox);
  must_load_ |= code == Errc::kNotFound;  // The whole folder may have been deleted.
  return true;
}

void Indexer::Wake() {
  is_woken_ = true;
  woken_.NotifyAll();
}

}  // namespace search
