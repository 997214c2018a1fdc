#include "search/documents/document_index.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "base/log.h"
#include "search/documents/document_scan.h"
#include "search/message_text.h"

namespace search {
namespace {

using base::Result;
using SteadyClock = std::chrono::steady_clock;

constexpr std::uint32_t kQueuedDocumentsMax = 64;
constexpr std::chrono::milliseconds kResumeDelayMax = std::chrono::hours(24);
constexpr std::chrono::milliseconds kScanSlice{15};
constexpr std::uint64_t kBusyChanges = 100;  // In an interval.
constexpr std::chrono::seconds kBusyPause{60};
constexpr std::chrono::hours kUnusedTextKeptMax{1};
constexpr std::size_t kCostlyFilesMax = 64;

void LogAttachmentFailure(const std::string& reason) {
  base::LogWarning("attachment_search_failed",
                   {{"reason", reason}, {"note", "searches miss the documents that are not read yet; it is retried"}});
}

}  // namespace

DocumentIndex::DocumentIndex(async::Executor executor, store::MailStore* store, std::string folder,
                             DocumentOptions options)
    : store_(store),
      options_(std::move(options)),
      files_(std::move(folder), options_.free_bytes_min, options_.unindexed_bytes_max),
      remove_unused_at_(SteadyClock::now() + kUnusedTextKeptMax),
      resume_delay_(options_.retry_delay),
      woken_(executor),
      queued_(executor),
      round_ended_(executor),
      tasks_(executor, "attachment search") {
  // With at least two in the background, a file that takes its whole time limit holds up no other.
  const unsigned in_background = std::clamp(base::UsableCpus() / 4, 2u, 4u);
  for (unsigned i = 0; i <= in_background; ++i) extractors_.emplace_back(options_.make_decoder, stop_.get_token());
}

void DocumentIndex::Start() {
  tasks_.Spawn(Run());
  for (std::size_t i = 1; i < extractors_.size(); ++i) tasks_.Spawn(ExtractQueued(&extractors_[i]));
}

async::Task<void> DocumentIndex::Stop() {
  stop_.request_stop();
  files_.Interrupt();
  co_await tasks_.Stop();
}

void DocumentIndex::SetSettings(const DocumentSettings& settings) {
  // The operator may have installed a missing decoder before the reload.
  if (resume_at_ != Time::max()) resume_at_ = {};
  resume_delay_ = options_.retry_delay;
  must_mark_all_ |= std::exchange(options_.settings, settings).is_on != settings.is_on;
  Wake();
}

void DocumentIndex::RebuildWords() {
  searched_.ids.merge(changed_.ids);  // The table must learn of the expunges first.
  files_.DiscardWords();
  changed_words_.merge(files_.TakeDiscardedWords());
  Wake();
}

DocumentStatus DocumentIndex::Status() const {
  return {.is_current = !is_in_round_ && !HasWork() && HasScanned() && counts_.waiting == 0,
          .documents = counts_,
          .waiting_mailboxes = backlog_.ids.size() + searched_.ids.size(),
          .size_bytes = size_bytes_,
          .failure = failure_.has_value() ? failure_->message() : decoder_problem_};
}

async::Task<Result<>> DocumentIndex::AwaitRemovals() {
  const std::uint64_t wanted = ++removals_wanted_;
  // The round that is under way may fail without having tried.
  const std::uint64_t failed_max = failed_rounds_ + 2;
  while (removals_done_ < wanted) {
    if (failed_rounds_ >= failed_max && failure_.has_value()) co_return base::Error(*failure_);
    Wake();
    co_await round_ended_.Wait();
  }
  co_return Result<>();
}

async::Task<std::vector<store::DocumentMatches>> DocumentIndex::Find(store::AccountId account,
                                                                     store::DocumentQuery query) {
  std::vector<store::DocumentMatches> matches;
  if (!is_on()) co_return matches;
  query.texts.resize(std::min(query.texts.size(), kDocumentQueryTextsMax));
  if (query.mailbox == store::MailboxId() && !HasScanned()) co_await HurryAccount(account);
  for (MailboxDocuments& found : co_await files_.Find(account, query)) {
    const store::MailboxId mailbox = found.matches.mailbox;
    if (mailbox != query.mailbox && std::ranges::all_of(found.matches.uids, &std::vector<std::uint32_t>::empty))
      continue;
    const Result<store::Mailbox> state = co_await store_->MailboxState(mailbox);
    if (!state.has_value() || !(co_await BelongsToMailbox(store_, *state, found.coverage)).value_or(false)) continue;
    // This includes the hidden mailbox of withdrawn mail, which MarkAll() does not list.
    if (mailbox == query.mailbox && found.matches.scanned_below <= query.last_uid) {
      backlog_.ids.erase(mailbox);
      searched_.ids.insert(mailbox);
    }
    matches.push_back(std::move(found.matches));
  }
  changed_words_.merge(files_.TakeDiscardedWords());
  co_return matches;
}

async::Task<DocumentIndex::MessageMatch> DocumentIndex::FindInMessage(std::string message, store::DocumentQuery query) {
  MessageMatch match{.found = std::vector<bool>(query.texts.size())};
  const Time end = SteadyClock::now() + filter::decoder::kDocumentCpuTimeMax;
  for (AttachedDocument& file : co_await extractors_.front().ListDocuments(std::move(message))) {
    std::string name = std::move(file.name);
    const ExtractedText extracted = co_await TextOf(std::move(file), end);
    if (extracted.state != DocumentState::kComplete) match.unread_files.push_back(std::move(name));
    for (std::size_t i = 0; i < query.texts.size(); ++i)
      match.found[i] = match.found[i] || DocumentPattern(query.texts[i]).IsIn(extracted.text);
  }
  co_return match;
}

store::MailboxId DocumentIndex::Mailboxes::Take() {
  const auto next = ids.upper_bound(last_taken);
  last_taken = ids.extract(next == ids.end() ? ids.begin() : next).value();
  return last_taken;
}

async::Task<void> DocumentIndex::HurryAccount(store::AccountId account) {
  const Result<std::vector<store::Mailbox>> mailboxes = co_await store_->ListMailboxes(account);
  if (!mailboxes.has_value()) co_return;
  for (const store::Mailbox& mailbox : *mailboxes) {
    if (changed_.ids.erase(mailbox.id) + backlog_.ids.erase(mailbox.id) > 0) searched_.ids.insert(mailbox.id);
  }
}

async::Task<ExtractedText> DocumentIndex::TextOf(AttachedDocument file, Time decode_until) {
  if (const auto costly = costly_files_.find(file.digest); costly != costly_files_.end())
    co_return ExtractedText{.digest = file.digest, .state = DocumentState::kIncomplete, .text = costly->second};
  ExtractedText stored = co_await files_.FindText(file.digest);
  if (stored.state != DocumentState::kWaiting || SteadyClock::now() >= decode_until) co_return stored;
  Extraction extraction = co_await extractors_.front().Extract(std::move(file), options_.settings.poppler_folder);
  RememberIfCostly(extraction);
  co_return std::move(extraction.extracted);
}

void DocumentIndex::RememberIfCostly(const Extraction& extraction) {
  if (!extraction.is_costly) return;
  if (costly_files_.size() >= kCostlyFilesMax) costly_files_.erase(costly_files_.begin());
  costly_files_.emplace(extraction.extracted.digest, extraction.extracted.text);
}

async::Task<void> DocumentIndex::Run() {
  for (;;) {
    is_woken_ = false;
    if (HasWork()) {
      is_in_round_ = true;
      const Result<> round = co_await RunRound();
      if (tasks_.stopping()) co_return;
      if (!round.has_value()) co_await BeginAgainAfter(round.error());
      if (round.has_value()) failure_.reset();
      is_in_round_ = false;
      round_ended_.NotifyAll();
    }
    const bool is_urgent = !searched_.ids.empty() || !changed_words_.empty();
    if (is_woken_ || (is_urgent && !failure_.has_value())) continue;
    if (failure_.has_value() || is_on()) {
      co_await woken_.WaitFor(failure_.has_value() ? options_.retry_delay : options_.interval);
      is_busy_ = std::exchange(changes_, 0) >= kBusyChanges;
    } else {
      co_await woken_.Wait();
    }
  }
}

// The transaction of the round is lost, so whatever it has done must be found again.
async::Task<void> DocumentIndex::BeginAgainAfter(base::Error error) {
  co_await files_.Close();
  must_mark_all_ = true;
  resume_at_ = {};
  failed_rounds_ += 1;
  if (!failure_.has_value()) LogAttachmentFailure(error.message());
  failure_ = std::move(error);
}

bool DocumentIndex::HasWork() const {
  return must_mark_all_ || removals_done_ < removals_wanted_ || files_.is_useless() || !searched_.ids.empty() ||
         MayScanUnsearched() || !changed_words_.empty() || !extracted_.empty() || SteadyClock::now() >= resume_at_;
}

bool DocumentIndex::MayScanUnsearched() const {
  return !HasScanned() && SteadyClock::now() >= (is_busy_ ? scan_at_ + kBusyPause : scan_at_);
}

async::Task<Result<>> DocumentIndex::RunRound() {
  if (!is_on() || files_.is_useless()) CO_RETURN_IF_ERROR(co_await RemoveAll());
  if (!is_on()) co_return Result<>();
  CO_RETURN_IF_ERROR(co_await files_.Open());
  // An erasure must not wait for free space.
  if (removals_done_ < removals_wanted_) CO_RETURN_IF_ERROR(co_await RemoveWhatIsGone());
  CO_RETURN_IF_ERROR(co_await files_.CheckFreeSpace());
  if (std::exchange(must_mark_all_, false)) CO_RETURN_IF_ERROR(co_await MarkAll());
  CO_RETURN_IF_ERROR(co_await files_.OnTable(std::mem_fn(&DocumentTable::Begin)));
  CO_RETURN_IF_ERROR(co_await StoreTexts());
  CO_RETURN_IF_ERROR(co_await ScanMailboxes());
  CO_RETURN_IF_ERROR(co_await CommitAndFillQueue());
  CO_RETURN_IF_ERROR(co_await UpdateWords());
  size_bytes_ = co_await files_.MeasureSize();
  co_return Result<>();
}

async::Task<Result<>> DocumentIndex::RemoveAll() {
  const std::uint64_t removals = removals_wanted_;
  must_mark_all_ = is_on();
  searched_ = changed_ = backlog_ = {};
  costly_files_.clear();
  changed_words_.clear();
  queue_.clear();
  extracting_.clear();
  extracted_.clear();
  resume_at_ = Time::max();
  decoder_problem_.reset();
  CO_RETURN_IF_ERROR(co_await files_.RemoveAll());
  counts_ = {};
  size_bytes_ = 0;
  removals_done_ = removals;
  co_return Result<>();
}

async::Task<Result<>> DocumentIndex::RemoveWhatIsGone() {
  const std::uint64_t removals = removals_wanted_;
  costly_files_.clear();
  CO_RETURN_IF_ERROR(co_await files_.OnTable(std::mem_fn(&DocumentTable::Begin)));
  ASSIGN_OR_CO_RETURN(const auto mailboxes, co_await files_.OnTable(std::mem_fn(&DocumentTable::ListMailboxes)));
  for (const auto& [mailbox, account] : mailboxes) {
    DocumentScan scan(store_, &files_, mailbox);
    CO_RETURN_IF_ERROR(co_await scan.Check());
    if (!scan.changed_account().has_value()) continue;
    changed_words_.insert(account);
    backlog_.ids.insert(mailbox);
  }
  CO_RETURN_IF_ERROR(co_await files_.OnTable(std::mem_fn(&DocumentTable::RemoveUnusedDocuments)));
  CO_RETURN_IF_ERROR(co_await files_.OnTable(std::mem_fn(&DocumentTable::Commit)));
  removals_done_ = removals;
  co_return Result<>();
}

async::Task<Result<>> DocumentIndex::MarkAll() {
  ASSIGN_OR_CO_RETURN(const auto known, co_await files_.OnTable(std::mem_fn(&DocumentTable::ListMailboxes)));
  for (const auto& [mailbox, account] : known) {
    backlog_.ids.insert(mailbox);
    changed_words_.insert(account);
  }
  co_return co_await ForEachFilledMailbox(store_, {}, 0,
                                          [this](store::MailboxId mailbox) { backlog_.ids.insert(mailbox); });
}

async::Task<Result<>> DocumentIndex::StoreTexts() {
  if (SteadyClock::now() >= resume_at_) {
    CO_RETURN_IF_ERROR(co_await files_.OnTable(std::mem_fn(&DocumentTable::ResumePostponed)));
    resume_at_ = Time::max();
  }
  const std::vector<Extraction> extractions = std::exchange(extracted_, {});
  for (const Extraction& extraction : extractions) extracting_.erase(extraction.extracted.digest);
  for (const Extraction& extraction : extractions) {
    const ExtractedText& text = extraction.extracted;
    if (!extraction.problem.empty() && !std::exchange(decoder_problem_, extraction.problem).has_value())
      LogAttachmentFailure(extraction.problem);
    const auto put = [&text](DocumentTable* table) { return table->PutText(text); };
    ASSIGN_OR_CO_RETURN(const std::vector<store::AccountId> accounts, co_await files_.OnTable(put));
    changed_words_.insert(accounts.begin(), accounts.end());
    if (text.state != DocumentState::kWaiting || resume_at_ != Time::max()) continue;
    resume_at_ = SteadyClock::now() + resume_delay_;
    resume_delay_ = std::min(2 * resume_delay_, kResumeDelayMax);
  }
  if (!extractions.empty() && resume_at_ == Time::max()) decoder_problem_.reset();
  co_return Result<>();
}

// Only reading a message tells whether it has a document, and that costs more than delivering it. So the mail that
// nobody searches gets a fixed share of the time, and next to none while the node is busy.
async::Task<Result<>> DocumentIndex::ScanMailboxes() {
  CO_RETURN_IF_ERROR(co_await Scan(&searched_, &searched_, SteadyClock::now() + options_.interval));
  if (MayScanUnsearched()) {
    const Time begin = SteadyClock::now();
    CO_RETURN_IF_ERROR(co_await Scan(&changed_, &backlog_, begin + kScanSlice));
    CO_RETURN_IF_ERROR(co_await Scan(&backlog_, &backlog_, begin + kScanSlice));
    const Time end = SteadyClock::now();
    scan_at_ = end + std::min<SteadyClock::duration>(options_.pause_factor * (end - begin), options_.pause_max);
  }
  // A document that was moved may not have been seen in its new mailbox yet, and would have to be decoded again.
  if (!HasScanned() && SteadyClock::now() < remove_unused_at_) co_return Result<>();
  remove_unused_at_ = SteadyClock::now() + kUnusedTextKeptMax;
  co_return co_await files_.OnTable(std::mem_fn(&DocumentTable::RemoveUnusedDocuments));
}

async::Task<Result<>> DocumentIndex::Scan(Mailboxes* mailboxes, Mailboxes* unfinished, Time end) {
  for (bool has_time = true; has_time && !mailboxes->ids.empty(); has_time = SteadyClock::now() < end) {
    const store::MailboxId mailbox = mailboxes->Take();
    DocumentScan scan(store_, &files_, mailbox);
    const Result<bool> has_more = co_await scan.Step();
    // A mailbox that is deleted during its scan is reported again.
    if (!has_more.has_value() && (has_more.error().code() != base::Errc::kNotFound || files_.is_useless()))
      co_return base::Error(has_more.error());
    if (const auto account = scan.changed_account()) changed_words_.insert(*account);
    if (has_more.value_or(false)) unfinished->ids.insert(mailbox);
  }
  co_return Result<>();
}

async::Task<Result<>> DocumentIndex::CommitAndFillQueue() {
  CO_RETURN_IF_ERROR(co_await files_.OnTable(std::mem_fn(&DocumentTable::Commit)));
  ASSIGN_OR_CO_RETURN(counts_, co_await files_.OnTable(std::mem_fn(&DocumentTable::Count)));
  if (counts_.waiting == 0) {
    resume_delay_ = options_.retry_delay;
    decoder_problem_.reset();
  }
  const auto list = [](DocumentTable* table) { return table->ListWaiting(kQueuedDocumentsMax); };
  ASSIGN_OR_CO_RETURN(std::vector<WaitingDocument> waiting, co_await files_.OnTable(list));
  queue_.clear();
  for (WaitingDocument& document : waiting) {
    if (!extracting_.contains(document.digest)) queue_.push_back(std::move(document));
  }
  queued_.NotifyAll();
  co_return Result<>();
}

async::Task<Result<>> DocumentIndex::UpdateWords() {
  const Time end = SteadyClock::now() + options_.interval;
  for (bool has_time = true; has_time && !changed_words_.empty(); has_time = SteadyClock::now() < end) {
    const store::AccountId account = changed_words_.extract(changed_words_.begin()).value();
    ASSIGN_OR_CO_RETURN(const bool has_more, co_await files_.UpdateWords(account));
    if (has_more) changed_words_.insert(account);
  }
  co_return Result<>();
}

async::Task<void> DocumentIndex::ExtractQueued(Extractor* extractor) {
  for (;;) {
    while (queue_.empty()) co_await queued_.Wait();
    WaitingDocument document = std::move(queue_.front());
    queue_.pop_front();
    extracting_.insert(document.digest);
    Extraction extraction = co_await extractor->Extract(store_, std::move(document), options_.settings.poppler_folder);
    if (tasks_.stopping()) co_return;
    RememberIfCostly(extraction);
    extracted_.push_back(std::move(extraction));
    if (queue_.empty() && !failure_.has_value()) Wake();
  }
}

void DocumentIndex::Wake() {
  is_woken_ = true;
  woken_.NotifyAll();
}

}  // namespace search
