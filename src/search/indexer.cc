#include "search/indexer.h"

#include <algorithm>
#include <utility>

#include "async/deadline.h"
#include "async/side_by_side.h"
#include "base/log.h"
#include "search/file_update.h"
#include "search/mailbox_tail.h"
#include "service/finding.h"

namespace search {
namespace {

using base::Errc;
using base::Result;

std::vector<std::string> SoughtOf(const std::vector<mail::TextFilter::Text>& texts) {
  std::vector<std::string> sought(texts.size());
  std::ranges::transform(texts, sought.begin(), &mail::TextFilter::Text::text);
  return sought;
}

}  // namespace

Indexer::Indexer(async::Executor executor, store::MailStore* store, IndexerOptions options)
    : store_(store),
      options_(std::move(options)),
      catalog_(options_.folder, options_.free_bytes_min, options_.writers),
      documents_(executor, store, options_.folder + "/documents", options_.documents),
      woken_(executor),
      tasks_(executor, "search index") {}

void Indexer::Start() {
  store_->SetTextIndex(this);
  tasks_.Spawn(Run());
  documents_.Start();
}

void Indexer::AddFindings(service::Findings* findings) const {
  if (failure_) {
    service::AddFinding(service::FindingCode::kSearchIndexFailing,
                        "mail is not being indexed, so searches get slower: " + failure_->message(), findings);
  }
  if (const std::optional<std::string> failure = documents_.Status().failure) {
    service::AddFinding(service::FindingCode::kAttachmentSearchFailing,
                        "searches miss attachments that are not being read: " + *failure, findings);
  }
}

async::Task<void> Indexer::Stop() {
  store_->SetTextIndex(nullptr);
  catalog_.Interrupt();
  co_await documents_.Stop();
  co_await tasks_.Stop();
}

void Indexer::SetSettings(const IndexSettings& settings) {
  if (std::exchange(options_.settings, settings) == settings) return;
  must_mark_all_ = true;
  Wake();
}

void Indexer::Rebuild() {
  for (auto& [scope, entry] : catalog_.entries()) entry.is_discarded = true;
  documents_.RebuildWords();
  must_mark_all_ = true;
  Wake();
}

IndexStatus Indexer::Status() const {
  const bool has_work =
      must_load_ || must_mark_all_ || !reset_partitions_.empty() || !changed_.empty() || !backlog_.empty();
  IndexStatus status{.mode = options_.settings.mode,
                     .is_current = !has_work && !is_in_round_,
                     .failure = failure_,
                     .indexed_messages = indexed_messages_,
                     .searches = searches_};
  for (const auto& [scope, entry] : catalog_.entries()) {
    status.mailboxes += std::holds_alternative<store::MailboxId>(scope) ? 1 : 0;
    status.size_bytes += entry.size_bytes;
    if (entry.coverage.has_value() && !entry.is_discarded) status.messages += entry.coverage->messages;
  }
  for (const auto& [scope, messages] : backlog_) status.waiting_messages += messages;
  return status;
}

async::Task<Result<store::Candidates>> Indexer::Find(store::MailboxId mailbox,
                                                     std::vector<mail::TextFilter::Text> texts) {
  const std::optional<std::string> path = PathToSearch(mailbox);
  if (!path.has_value()) co_return store::Candidates();
  auto found = co_await FindInFile(mailbox, *path, SoughtOf(texts));
  if (EndLookup(mailbox, *path, found.has_value() ? nullptr : &found.error())) co_return found;
  co_return store::Candidates();
}

async::Task<Result<std::vector<store::MailboxCandidates>>> Indexer::FindInAccount(
    store::AccountId account, std::vector<mail::TextFilter::Text> texts) {
  const std::optional<std::string> path = PathToSearch(account);
  if (path.has_value() && std::ranges::none_of(texts, &mail::TextFilter::Text::in_header)) {
    const auto find = [&]() -> Result<std::vector<store::MailboxCandidates>> {
      ASSIGN_OR_RETURN(IndexFile file, IndexFile::Open(*path, catalog_.stop()));
      return file.FindInMailboxes(SoughtOf(texts));
    };
    ASSIGN_OR_CO_RETURN(auto found, co_await readers_.Run(find));
    if (EndLookup(account, *path, found.has_value() ? nullptr : &found.error())) {
      searched_.insert(account);
      changed_.insert(account);
      co_return found;
    }
  }
  co_return co_await FindInFilesOfMailboxes(account, std::move(texts));
}

async::Task<std::vector<store::DocumentMatches>> Indexer::FindInDocuments(store::AccountId account,
                                                                          store::DocumentQuery query) {
  return documents_.Find(account, std::move(query));
}

void Indexer::Changed(store::MailboxId mailbox) {
  NoteChange(mailbox);
  documents_.Changed(mailbox);
}

void Indexer::NoteChange(store::MailboxId mailbox) {
  // While indexing is paused, the file of a deleted mailbox or account must still go.
  if (options_.settings.mode == IndexMode::kOn || catalog_.Find(mailbox) != nullptr ||
      !catalog_.EntriesIn<store::AccountId>(store::PartitionOf(mailbox)).empty())
    changed_.insert(mailbox);
}

void Indexer::Reset(replog::PartitionId partition) {
  for (auto& [mailbox, entry] : catalog_.EntriesIn<store::MailboxId>(partition)) entry.is_discarded = true;
  for (auto& [account, entry] : catalog_.EntriesIn<store::AccountId>(partition)) entry.is_discarded = true;
  reset_partitions_.insert(partition);
  documents_.Reset();
}

// The round that is under way may have missed the removal. The next one finds it, and the third deletes the file.
async::Task<Result<>> Indexer::AwaitRemovals() {
  CO_RETURN_IF_ERROR(co_await documents_.AwaitRemovals());
  for (const auto& [scope, entry] : catalog_.entries()) changed_.insert(scope);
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
  for (const auto& [scope, entry] : catalog_.entries()) changed_.insert(scope);
  co_return Result<>();
}

async::Task<Result<>> Indexer::RemoveDiscarded() {
  std::vector<Scope> discarded;
  for (const auto& [scope, entry] : catalog_.entries()) {
    if (entry.is_discarded || options_.settings.mode == IndexMode::kOff) discarded.push_back(scope);
  }
  for (const Scope scope : discarded) {
    CO_RETURN_IF_ERROR(co_await catalog_.Remove(scope));
    if (options_.settings.mode == IndexMode::kOn) changed_.insert(scope);
  }
  co_return Result<>();
}

async::Task<Result<>> Indexer::MarkLargeMailboxes() {
  std::vector<replog::PartitionId> partitions(reset_partitions_.begin(), reset_partitions_.end());
  reset_partitions_.clear();
  if (std::exchange(must_mark_all_, false)) partitions.clear();
  co_return co_await ForEachFilledMailbox(store_, std::move(partitions), options_.settings.mailbox_bytes_min,
                                          [this](store::MailboxId mailbox) { NoteChange(mailbox); });
}

// A mailbox that fails is checked again in the next round, and does not hold up the others.
async::Task<Result<>> Indexer::CheckChanged() {
  Result<> result;
  std::unordered_set<Scope> accounts;
  for (const Scope scope : std::exchange(changed_, {})) {
    const auto* const mailbox = std::get_if<store::MailboxId>(&scope);
    if (mailbox == nullptr) {
      accounts.insert(scope);
      continue;
    }
    for (const auto& [account, entry] : catalog_.EntriesIn<store::AccountId>(store::PartitionOf(*mailbox))) {
      if (std::ranges::binary_search(entry.mailboxes, *mailbox)) accounts.insert(account);
    }
    if (Result<> checked = co_await Update(scope, false); !checked.has_value()) result = std::move(checked);
  }
  for (const Scope account : accounts) {
    if (Result<> checked = co_await Update(account, false); !checked.has_value()) result = std::move(checked);
  }
  co_return result;
}

// One batch of each file in turn, until it is time to look at the changed ones again.
async::Task<Result<>> Indexer::IndexBacklog() {
  if (backlog_.empty()) co_return Result<>();
  BacklogPass pass{.end = std::chrono::steady_clock::now() + options_.interval};
  std::vector<async::Task<void>> writers(options_.writers);
  for (async::Task<void>& writer : writers) writer = IndexInTurns(&pass);
  co_await async::SideBySide(std::move(writers));
  co_return pass.result;
}

async::Task<void> Indexer::IndexInTurns(BacklogPass* pass) {
  while (!is_woken_ && pass->result.has_value()) {
    const std::optional<Scope> scope = TakeTurn(pass);
    if (!scope.has_value()) break;
    if (Result<> updated = co_await Update(*scope, true); !updated.has_value()) pass->result = std::move(updated);
    pass->in_progress.erase(*scope);
    if (std::chrono::steady_clock::now() >= pass->end) break;
  }
}

std::optional<Scope> Indexer::TakeTurn(BacklogPass* pass) {
  for (std::size_t left = backlog_.size(); left > 0; --left) {
    const auto next = backlog_.upper_bound(last_indexed_);
    last_indexed_ = (next == backlog_.end() ? backlog_.begin() : next)->first;
    if (pass->in_progress.insert(last_indexed_).second) return last_indexed_;
  }
  return std::nullopt;
}

async::Task<Result<>> Indexer::Update(Scope scope, bool may_index) {
  FileUpdate update(store_, &catalog_, scope, searched_.contains(scope) ? 0 : options_.settings.mailbox_bytes_min);
  Result<std::uint32_t> due = co_await update.Check();
  if (may_index || due.value_or(0) == 0) searched_.erase(scope);
  if (may_index && due.value_or(0) > 0) {
    due = co_await update.IndexBatch();
    indexed_messages_ += update.indexed();
  }
  if (due.value_or(0) > 0 && options_.settings.mode == IndexMode::kOn) {
    backlog_[scope] = *due;
  } else if (due.has_value()) {
    backlog_.erase(scope);
  }
  if (due.has_value()) co_return Result<>();
  changed_.insert(scope);
  if (!DiscardAfter(due.error(), scope)) co_return std::move(due).error();
  backlog_.erase(scope);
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

async::Task<Result<std::vector<store::MailboxCandidates>>> Indexer::FindInFilesOfMailboxes(
    store::AccountId account, std::vector<mail::TextFilter::Text> texts) {
  ASSIGN_OR_CO_RETURN(const std::vector<store::Mailbox> mailboxes, co_await store_->ListMailboxes(account));
  std::vector<store::MailboxCandidates> found;
  std::uint64_t size_bytes = 0;
  for (const store::Mailbox& mailbox : mailboxes) {
    size_bytes += mailbox.bytes;
    if (catalog_.Find(mailbox.id) == nullptr) continue;
    ASSIGN_OR_CO_RETURN(store::Candidates candidates, co_await Find(mailbox.id, texts));
    found.push_back({mailbox.id, std::move(candidates)});
  }
  const bool needs_file = options_.settings.mode == IndexMode::kOn && size_bytes >= options_.settings.mailbox_bytes_min;
  if (needs_file && catalog_.Find(account) == nullptr && changed_.insert(account).second && !failure_.has_value())
    Wake();
  co_return found;
}

std::optional<std::string> Indexer::PathToSearch(Scope scope) {
  const Catalog::Entry* const entry = catalog_.Find(scope);
  if (entry == nullptr || entry->is_discarded || options_.settings.mode == IndexMode::kOff) return std::nullopt;
  if (std::holds_alternative<store::AccountId>(scope) && !entry->has_caught_up) return std::nullopt;
  return entry->path;
}

bool Indexer::EndLookup(Scope scope, const std::string& path, const base::Error* error) {
  if (PathToSearch(scope) != path) return false;
  if (error == nullptr) ++searches_;
  if (error != nullptr && DiscardAfter(*error, scope)) Wake();
  return error == nullptr;
}

bool Indexer::DiscardAfter(const base::Error& error, Scope scope) {
  Catalog::Entry* const entry = catalog_.Find(scope);
  if (entry == nullptr || !NoteIfUseless(error, entry->path)) return false;
  entry->is_discarded = true;
  changed_.insert(scope);
  must_load_ |= error.code() == Errc::kNotFound;  // The whole folder may have been deleted.
  return true;
}

void Indexer::Wake() {
  is_woken_ = true;
  woken_.NotifyAll();
}

}  // namespace search
