#include "migration/turn.h"

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/utf8.h"
#include "mail/digest.h"
#include "mail/shared_names.h"
#include "store/names.h"
#include "transfer/special_folders.h"

namespace migration {
namespace {

using base::Errc;
using base::Error;
using base::Result;
using transfer::FolderReport;
using transfer::SourceFolder;
using transfer::SourceMail;
using Clock = std::chrono::steady_clock;

constexpr std::size_t kNewestMailsMax = 100;
constexpr std::uint64_t kNewestBytesMax = 16u << 20;
constexpr std::size_t kTroubleBytesMax = 300;
constexpr std::size_t kDescribedPerAccountMax = 1000;  // An account's values have 4 MiB.
constexpr std::chrono::seconds kSavedEvery{5};

std::string DescribeLeftOut(const FolderProgress& progress) {
  constexpr std::size_t kUidsShownMax = 10;
  const std::span<const std::uint32_t> uids = progress.counted_left_out();
  return fmt::format("{}, UID {}{} left out: {}", progress.name,
                     fmt::join(uids.first(std::min(uids.size(), kUidsShownMax)), ", "),
                     uids.size() > kUidsShownMax ? " and others" : "", progress.why_left_out);
}

// By date, the newest last.
Result<std::vector<SourceMail>> ListNewest(transfer::ImapSource* source, const SourceFolder& folder) {
  std::vector<SourceMail> newest;
  transfer::MailPage page;
  do {
    ASSIGN_OR_RETURN(page, source->Page(folder, page.next_uid));
    std::erase_if(page.mails, [&](const SourceMail& mail) { return page.undescribed.contains(mail.uid); });
    std::ranges::move(page.mails, std::back_inserter(newest));
    std::ranges::sort(newest, std::greater(), [](const SourceMail& mail) { return std::pair(mail.date_us, mail.uid); });
    newest.resize(std::min(newest.size(), kNewestMailsMax));
  } while (page.mails_after > 0);
  std::size_t count = 0;
  for (std::uint64_t bytes = 0; count < newest.size(); ++count) {
    bytes += newest[count].size_bytes;
    if (bytes > kNewestBytesMax && count > 0) break;
  }
  newest.resize(count);
  std::ranges::reverse(newest);
  return newest;
}

// It is also the target of the folder at work.
class Turn final : transfer::CopyTarget {
 public:
  Turn(transfer::ImapSource* source, LinkedAccount* account, const TurnOptions* options)
      : source_(source), account_(account), options_(options) {}

  Result<TurnResult> Run() {
    ASSIGN_OR_RETURN(saved_, account_->ReadProgress());
    const Result<> done = VisitFolders();
    TurnResult result{.totals = Sum(),
                      .failure = done ? "" : done.error().message(),
                      .is_through = done && !is_stopped_,
                      .has_new_mail = has_new_mail_};
    std::vector<std::string> troubles;
    std::vector<std::string> left_out;
    for (const auto& [key, folder] : saved_) {
      if (!folder.trouble.empty()) troubles.push_back(fmt::format("{}: {}", folder.name, folder.trouble));
      if (!folder.counted_left_out().empty()) left_out.push_back(DescribeLeftOut(folder));
    }
    result.trouble = fmt::format("{}", fmt::join(troubles, "; "));
    result.left_out = fmt::format("{}", fmt::join(left_out, "; "));
    return result;
  }

 private:
  Result<> VisitFolders() {
    ASSIGN_OR_RETURN(folders_, source_->Folders());
    ASSIGN_OR_RETURN(mailboxes_, account_->ListMailboxes());
    transfer::AdoptSpecialFolders(mailboxes_, true, &folders_);
    const auto inbox = std::ranges::find(folders_, store::kInbox, &SourceFolder::mailbox);
    if (inbox != folders_.end()) std::rotate(folders_.begin(), inbox, inbox + 1);
    RETURN_IF_ERROR(RecordAbsent());
    if (options_->takes_newest_first) RETURN_IF_ERROR(VisitEach(&Turn::CopyNewest));
    RETURN_IF_ERROR(VisitEach(&Turn::CopyRest));
    if (is_stopped_) return {};
    // Only now, so that a folder that fails slowly cannot use up every turn.
    for (auto [key, progress] : saved_) {
      if (progress.mails_left_out > 0 || !progress.trouble.empty()) progress.round = 0;
      RETURN_IF_ERROR(Save(key, std::move(progress)));
    }
    return {};
  }

  // The folders that are omitted, and those that an earlier turn has seen and this one does not.
  Result<> RecordAbsent() {
    std::map<std::string, FolderReport> absent;
    for (const auto& [key, progress] : saved_)
      absent[key] = {.source_name = progress.name, .skipped = transfer::Skipped::kGone, .is_complete = true};
    for (const SourceFolder& folder : folders_) absent.erase(mail::HexDigestOf(folder.place));
    for (const transfer::OmittedFolder& folder : source_->omitted())
      absent[mail::HexDigestOf(folder.place)] = folder.report;
    for (const auto& [key, report] : absent) {
      FolderProgress progress = saved_[key];
      progress.round = 0;
      // One that cannot be opened keeps its counts.
      if (report.trouble.empty()) progress.SetReport(report);
      std::tie(progress.name, progress.trouble, progress.is_complete, progress.skipped) =
          std::tie(report.source_name, report.trouble, report.is_complete, report.skipped);
      RETURN_IF_ERROR(Save(key, std::move(progress)));
    }
    return {};
  }

  Result<> VisitEach(Result<> (Turn::*visit)()) {
    for (const SourceFolder& folder : folders_) {
      if (is_stopped_) break;
      Enter(folder);
      Result<> done = (this->*visit)();
      if (!done && transfer::IsOfConnection(done.error())) {
        base::Ignore(Save(key_, progress_));  // It only saves work.
        return std::move(done).error().In(folder.name);
      }
      if (!done) std::tie(progress_.trouble, progress_.is_complete) = std::pair(done.error().message(), false);
      RETURN_IF_ERROR(Save(key_, progress_));
    }
    return {};
  }

  void Enter(const SourceFolder& folder) {
    folder_ = &folder;
    key_ = mail::HexDigestOf(folder.place);
    progress_ = saved_[key_];
    const bool is_of_other_login = !progress_.login.empty() && progress_.login != options_->login;
    if (progress_.uid_validity != folder.uid_validity || is_of_other_login)
      progress_ = {.mailbox = progress_.mailbox, .uid_validity = folder.uid_validity};
    progress_.login = options_->login;
    progress_.AdoptOlderRecord();
    if (progress_.has_mailbox() && std::ranges::count(mailboxes_, progress_.mailbox, &store::Mailbox::id) == 0)
      progress_.ReplaceMailbox({});
    if (progress_.round != options_->round) {
      progress_.SetReport({.source_name = folder.name, .is_view = folder.is_view});
      progress_.round = options_->round;
      progress_.uids_counted = 0;
      if (!options_->is_dry_run && std::exchange(progress_.lacks_matches, false)) progress_.matches = {};
    }
    progress_.mailbox_name = mail::PersonalFolderName(folder.mailbox);
    report_ = progress_.ToReport();
    matches_ = progress_.matches;
    uncounted_uids_.clear();
  }

  // What fails here is tried again, and recorded, with the rest.
  Result<> CopyNewest() {
    if (progress_.has_newest || progress_.uids_done > 0 || folder_->is_view) return {};
    Result<std::vector<SourceMail>> newest = ListNewest(source_, *folder_);
    if (!newest) return transfer::IsOfConnection(newest.error()) ? Result<>(std::move(newest).error()) : Result<>();
    std::vector<transfer::Origin> origins;
    for (const SourceMail& mail : *newest) origins.push_back(mail.origin);
    const bool is_all = newest->size() == folder_->mails;
    is_counting_ = false;
    RETURN_IF_ERROR(Copier().CopyPage({.mails = *std::move(newest)}));
    progress_.has_newest = true;
    progress_.matches = matches_;
    if (!is_all) progress_.newest = std::move(origins);
    is_stopped_ = IsTimeToStop();
    return {};
  }

  Result<> CopyRest() {
    // To tell a view's new mail from that of other folders takes a list of them all, so only a new round does it.
    const bool has_new = !folder_->is_view && (folder_->uid_next == 0 || progress_.uids_counted < folder_->uid_next);
    if (progress_.is_complete && !has_new) return {};
    if (!folder_->is_view && progress_.uids_deleted == 0 && !options_->is_dry_run) RETURN_IF_ERROR(EnsureMailbox());
    is_counting_ = true;
    RETURN_IF_ERROR(Copier().Run(progress_.uids_counted));
    if (!report_.is_complete) return {};
    Count(std::max({progress_.uids_counted, folder_->uid_next, 1u}));
    if (options_->is_dry_run || progress_.newest.empty()) return {};
    // The newest came first, so they have the lowest UIDs. But phones show the highest ones, and load others on demand.
    if (report_.source.mails > progress_.newest.size())
      RETURN_IF_ERROR(account_->MoveToEnd(progress_.mailbox, progress_.newest, &progress_.matches.taken));
    progress_.newest.clear();
    return {};
  }

  transfer::FolderCopy Copier() {
    return {{.source = source_,
             .folder = folder_,
             .target = this,
             .account = account_,
             .report = &report_,
             .matches = &matches_},
            {.is_dry_run = options_->is_dry_run, .batch_mails_max = 100, .batch_bytes_max = 4u << 20}};
  }

  Result<> EnsureMailbox() {
    if (progress_.has_mailbox()) return {};
    ASSIGN_OR_RETURN(progress_.mailbox, account_->EnsureMailbox(*folder_));
    mailboxes_.push_back({.id = progress_.mailbox, .name = progress_.mailbox_name});
    return {};
  }

  // ---- As the target of a copy ----

  Result<transfer::SortedMails> Sort(std::vector<SourceMail>* all) override {
    std::span<SourceMail> mails(*all);
    for (const SourceMail& mail : mails) {
      if (is_counting_ && !options_->is_dry_run) uncounted_uids_.insert(mail.uid);
    }
    while (!mails.empty() && WasDeletedWithMailbox(mails.front())) mails = mails.subspan(1);
    if (!mails.empty() && !options_->is_dry_run) RETURN_IF_ERROR(EnsureMailbox());
    ASSIGN_OR_RETURN(transfer::SortedMails sorted, SortByOrigins(mails));
    std::erase_if(sorted.missing, [this](const SourceMail* mail) { return WasDeletedWithMailbox(*mail); });
    return sorted;
  }

  bool WasDeletedWithMailbox(const SourceMail& mail) const {
    return is_counting_ && progress_.WasDeletedWithMailbox(mail.uid);
  }

  Result<transfer::SortedMails> SortByOrigins(std::span<SourceMail> mails) {
    if (progress_.has_mailbox()) return account_->Sort(progress_.mailbox, mails);
    const auto named = std::ranges::find(mailboxes_, progress_.mailbox_name, &store::Mailbox::name);
    if (named != mailboxes_.end()) return account_->Sort(named->id, mails);
    transfer::SortedMails sorted;
    for (const SourceMail& mail : mails) sorted.missing.push_back(&mail);
    return sorted;
  }

  Result<> StoreFlags(const transfer::MailList& mails) override {
    return account_->StoreFlags(progress_.mailbox, mails);
  }

  Result<std::vector<Result<>>> Store(transfer::MailBatch batch) override {
    ASSIGN_OR_RETURN(std::vector<Result<>> outcomes,
                     account_->Store(progress_.mailbox, std::move(batch), &matches_.taken));
    has_new_mail_ = has_new_mail_ || std::ranges::any_of(outcomes, &Result<>::has_value);
    return outcomes;
  }

  void Fault(const Error& error) override {
    if (error.code() == Errc::kBusy) report_.trouble = "the old server reports a temporary failure";
  }

  Result<bool> Advance(const transfer::CopyPosition& position) override {
    if (!is_counting_) return true;
    Count(position.next_uid);
    if (Clock::now() - reported_at_ >= kSavedEvery) {
      RETURN_IF_ERROR(Save(key_, progress_));
      options_->progress(Sum());
      reported_at_ = Clock::now();
    }
    is_stopped_ = IsTimeToStop();
    return !is_stopped_;
  }

  // ---- Records ----

  void Count(std::uint32_t next_uid) {
    progress_.SetReport(report_);
    progress_.uids_counted = next_uid;
    NoteCopiedBelow(next_uid);
    // A dry run only estimates them.
    if (!options_->is_dry_run) progress_.matches = matches_;
    if (options_->is_dry_run || !report_.trouble.empty()) return;
    progress_.uids_done = std::max(progress_.uids_done, next_uid);
    std::vector<std::uint32_t>& uids = progress_.uids_left_out;
    const auto earlier = uids.begin() + std::ssize(progress_.counted_left_out());
    uids.erase(std::remove_if(earlier, uids.end(), [next_uid](std::uint32_t uid) { return uid < next_uid; }),
               uids.end());
  }

  void NoteCopiedBelow(std::uint32_t next_uid) {
    for (const std::uint32_t uid : progress_.counted_left_out()) uncounted_uids_.erase(uid);
    while (!uncounted_uids_.empty() && *uncounted_uids_.begin() < next_uid)
      progress_.uids_copied.Add(uncounted_uids_.extract(uncounted_uids_.begin()).value());
  }

  // The clock starts with the first work. Getting there may have taken long, as when a view is compared, and the next
  // turn has to do that again: so it is at most a tenth of the turn.
  bool IsTimeToStop() {
    const Clock::time_point now = Clock::now();
    if (!end_) end_ = now + std::max<Clock::duration>(options_->duration, 9 * (now - start_));
    return now >= *end_ || options_->must_stop();
  }

  Result<> Save(const std::string& key, FolderProgress progress) {
    progress.trouble.resize(base::CutText(progress.trouble, kTroubleBytesMax).size());
    progress.CutMatches();
    FolderProgress& saved = saved_[key];
    if (progress == saved) return {};
    std::size_t room = kDescribedPerAccountMax + saved.described.size();
    for (const auto& [other, folder] : saved_) room -= std::min(room, folder.described.size());
    progress.described.resize(std::min(progress.described.size(), room));
    RETURN_IF_ERROR(account_->WriteProgress(key, progress));
    saved = std::move(progress);
    return {};
  }

  Totals Sum() const {
    std::map<std::string, std::uint64_t> listed;
    for (const SourceFolder& folder : folders_) listed[mail::HexDigestOf(folder.place)] = folder.mails;
    Totals totals;
    for (const auto& [key, folder] : saved_) {
      totals.copied += {.bytes = folder.bytes, .mails = folder.mails};
      totals.source.bytes += folder.source_bytes;
      totals.mails_left_out += folder.mails_left_out;
      listed[key] = folder.is_complete ? folder.source_mails : std::max(listed[key], folder.source_mails);
    }
    for (const auto& [key, mails] : listed) totals.source.mails += mails;
    return totals;
  }

  transfer::ImapSource* source_;
  LinkedAccount* account_;
  const TurnOptions* options_;
  std::vector<SourceFolder> folders_;
  std::vector<store::Mailbox> mailboxes_;
  std::map<std::string, FolderProgress> saved_;
  const Clock::time_point start_ = Clock::now();
  Clock::time_point reported_at_ = start_;
  std::optional<Clock::time_point> end_;
  bool is_stopped_ = false;
  bool has_new_mail_ = false;

  // The folder at work. `progress_` can always be saved, and the next three run ahead of it within a batch.
  const SourceFolder* folder_ = nullptr;
  std::string key_;
  FolderProgress progress_;
  FolderReport report_;
  transfer::MailMatches matches_;
  std::set<std::uint32_t> uncounted_uids_;  // The source has listed them.
  bool is_counting_ = false;                // False while its newest mails are copied.
};

}  // namespace

Result<TurnResult> RunTurn(transfer::ImapSource* source, LinkedAccount* account, const TurnOptions& options) {
  return Turn(source, account, &options).Run();
}

}  // namespace migration
