#include "admin/withdrawal/withdrawal_worker.h"

#include <algorithm>
#include <iterator>
#include <set>
#include <utility>

#include "accounts/legal_hold.h"
#include "admin/withdrawal/campaign_search.h"
#include "async/side_by_side.h"
#include "base/checked_clock.h"
#include "base/log.h"
#include "filter/training/kept_excerpt.h"
#include "scheduling/reception.h"

namespace admin {
namespace {

using async::Task;
using base::Result;
using campaign::AccountWithdrawal;
using campaign::Withdrawal;
using std::chrono::seconds;
using State = Withdrawal::State;

constexpr seconds kWithdrawalRound{60};
constexpr std::chrono::hours kBetweenLooksAtHolds{1};
constexpr std::size_t kAccountsWithdrawnAtOnce = 8;  // They share the flushes of the disk.

}  // namespace

std::vector<service::Job> WithdrawalWorker::Jobs() {
  return {
      {.name = "withdrawals",
       .where = service::Where::kCoordinator,
       .first_after = seconds(1),
       .retry_max = kWithdrawalRound / 4,
       .trigger = &changed_,
       .watches = [this]() -> std::uint64_t { return site()->mail->site_table().MayHave(Withdrawal::kName) ? 1 : 0; },
       .on_deposed = [this] { progress_.clear(); },
       .run = [this] { return WorkOnAll(); }}};
}

WithdrawalWorker::Progress WithdrawalWorker::ProgressOf(const std::string& id) const {
  const auto found = progress_.find(id);
  return found == progress_.end() ? Progress() : found->second;
}

std::optional<base::WallTime> WithdrawalWorker::ExpiryOf(const Withdrawal& row) const {
  if (row.state != State::kWithdrawn || world_.keep_copies().count() == 0) return std::nullopt;
  return row.changed + world_.keep_copies();
}

Task<Result<service::NextRun>> WithdrawalWorker::WorkOnAll() {
  if (!site()->mail->site_table().MayHave(Withdrawal::kName)) {
    progress_.clear();
    co_return service::NextRun::After(kWithdrawalRound);
  }
  const base::SteadyTime now = site()->clock->SteadyNow();
  const bool looks_at_holds = now >= holds_due_;
  if (looks_at_holds) holds_due_ = now + kBetweenLooksAtHolds;
  // A replica that is behind would show an account without its latest copies, or without its hidden folders.
  const auto from_leaders = site()->mail->ReadFromLeaders();
  ASSIGN_OR_CO_RETURN(auto rows, co_await accounts::ListRows<Withdrawal>(site()->mail, {.limit = store::kSiteRowsMax}));
  Result<> all_done;
  for (auto& [id, row] : rows) {
    WithdrawnInQueue queue(site(), id, row.mail_ids);
    Job job{.id = id, .row = std::move(row), .queue = std::move(queue)};
    const Result<> done = co_await WorkOn(&job, looks_at_holds);
    if (done) {
      progress_.erase(id);
      continue;
    }
    all_done = done;
    if (std::exchange(progress_[id].trouble, done.error().message()) == done.error().message()) continue;
    base::LogWarning("withdrawal_delayed", {{"withdrawal", id},
                                            {"error", done.error().message()},
                                            {"do", "remove the cause; it is retried automatically"}});
  }
  CO_RETURN_IF_ERROR(all_done);
  co_return service::NextRun::After(kWithdrawalRound);
}

Task<Result<>> WithdrawalWorker::WorkOn(Job* job, bool looks_at_holds) {
  const auto age = base::AgeOf(*site()->clock, job->row.changed);
  const bool has_expired = ExpiryOf(job->row) && age >= world_.keep_copies();
  const bool is_held = job->row.state == State::kDeleted && job->row.kept_for_hold > 0;
  if (has_expired || (is_held && looks_at_holds)) CO_RETURN_IF_ERROR(co_await Advance(job, State::kDeleting));
  const State state = job->row.state;
  if (state == State::kWithdrawing) co_return co_await Withdraw(job);
  if (state == State::kUndoing) co_return co_await Undo(job);
  if (state == State::kDeleting) co_return co_await Delete(job);
  if (state != State::kWithdrawn && !is_held && age > world_.keep_ended()) co_return co_await Forget(job);
  co_return Result<>();
}

// The mailboxes do not wait for a delivery to a slow server. That delivery may still bring a copy or a redirect, so
// the withdrawal is done only after a search that has begun when the queue was at rest and had no new recipients.
Task<Result<>> WithdrawalWorker::Withdraw(Job* job) {
  CO_RETURN_IF_ERROR(co_await Plan(job));
  Result<std::uint64_t> queued = co_await job->queue.AwaitHeld();
  ASSIGN_OR_CO_RETURN(const bool has_new_recipients, co_await Plan(job));
  ASSIGN_OR_CO_RETURN(job->row.copies, co_await ForEachAccount(job, &WithdrawalWorker::WithdrawIn));
  ASSIGN_OR_CO_RETURN(job->row.queued, std::move(queued));
  if (has_new_recipients) co_return base::Error(base::Errc::kBusy, "the message has just been redirected");
  // Last, because a spam label moves unread copies to Junk, which an undo would then take for their folder.
  if (job->row.trains_filter) CO_RETURN_IF_ERROR(co_await Train(job, true));
  co_return co_await Advance(job, State::kWithdrawn);
}

Task<Result<bool>> WithdrawalWorker::Plan(Job* job) const {
  TracedMessages traced(world_.parts, job->row.role);
  std::vector<TracedMessage> messages;
  for (const std::string& mail_id : job->row.mail_ids) {
    ASSIGN_OR_CO_RETURN(auto message, co_await traced.Find(mail_id));
    if (message) messages.push_back(*std::move(message));
  }
  job->sought = SoughtMailsOf(messages);
  ASSIGN_OR_CO_RETURN(const auto found, co_await traced.AccountsToSearch(&messages));
  std::vector<store::AccountId> all;
  std::ranges::set_union(job->row.accounts, found, std::back_inserter(all));
  if (all != job->row.accounts) {
    CO_RETURN_IF_ERROR(co_await accounts::UpdateRow<Withdrawal>(site(), job->id, [&all](auto& stored) {
      if (!stored) return Result<>();
      std::vector<store::AccountId> merged;
      std::ranges::set_union(stored->accounts, all, std::back_inserter(merged));
      stored->accounts = std::move(merged);
      return Result<>();
    }));
    job->row.accounts = std::move(all);
  }
  co_return co_await job->queue.Block(&messages);
}

Task<Result<>> WithdrawalWorker::Undo(Job* job) {
  if (job->row.trains_filter) CO_RETURN_IF_ERROR(co_await Train(job, false));
  const Result<std::uint64_t> restored = co_await ForEachAccount(job, &WithdrawalWorker::RestoreIn);
  CO_RETURN_IF_ERROR(co_await job->queue.Unblock());
  CO_RETURN_IF_ERROR(restored);
  CO_RETURN_IF_ERROR(co_await RepeatOverlapping(job));
  job->row.kept_for_hold = 0;
  co_return co_await Advance(job, State::kUndone);
}

// Another withdrawal of the same message could not find the copies that this one had hidden, so it must search again.
Task<Result<>> WithdrawalWorker::RepeatOverlapping(const Job* job) {
  const std::set<std::string> mail_ids(job->row.mail_ids.begin(), job->row.mail_ids.end());
  const auto is_own_mail = [&mail_ids](const std::string& mail_id) { return mail_ids.contains(mail_id); };
  const auto is_own_account = [job](store::AccountId id) { return std::ranges::binary_search(job->row.accounts, id); };
  const auto repeat = [now = site()->clock->WallNow()](std::optional<Withdrawal>& stored) {
    if (!stored || stored->state != State::kWithdrawn) return Result<>();
    stored->state = State::kWithdrawing;
    stored->changed = now;
    return Result<>();
  };
  ASSIGN_OR_CO_RETURN(const auto rows, co_await accounts::ListAllRows<Withdrawal>(site()->mail));
  for (const auto& [id, other] : rows) {
    const bool overlaps = other.state == State::kWithdrawn && std::ranges::any_of(other.mail_ids, is_own_mail) &&
                          std::ranges::any_of(other.accounts, is_own_account);
    if (!overlaps) continue;
    CO_RETURN_IF_ERROR(co_await accounts::UpdateRow<Withdrawal>(site(), id, repeat));
    Wake();
  }
  co_return Result<>();
}

Task<Result<>> WithdrawalWorker::Delete(Job* job) {
  ASSIGN_OR_CO_RETURN(const std::uint64_t held_accounts, co_await ForEachAccount(job, &WithdrawalWorker::DeleteIn));
  ASSIGN_OR_CO_RETURN(const std::uint64_t held_mails, co_await job->queue.Drop());
  job->row.kept_for_hold = held_accounts + held_mails;
  co_return co_await Advance(job, State::kDeleted);
}

Task<Result<>> WithdrawalWorker::Forget(Job* job) {
  // A recipient whose destination was paused is held only when its turn comes, which may have been after the deletion.
  if (job->row.state == State::kDeleted) CO_RETURN_IF_ERROR(co_await job->queue.Drop());
  CO_RETURN_IF_ERROR(co_await ForEachAccount(job, &WithdrawalWorker::ForgetIn));
  CO_RETURN_IF_ERROR(co_await job->queue.Forget());
  std::vector<store::ValueChange> changes{accounts::RemoveRow<Withdrawal>(job->id)};
  if (job->row.state == State::kDeleted)
    changes.push_back(accounts::PutRow(job->id, campaign::PastWithdrawal{job->row.mail_ids, job->row.domain_ids}));
  co_return co_await accounts::Commit(site(), std::move(changes));
}

Task<Result<>> WithdrawalWorker::Train(const Job* job, bool is_spam) const {
  gateway::Client* const mail = site()->mail;
  for (const store::AccountId account : job->row.accounts) {
    const AccountWithdrawal withdrawn(mail, account, job->id);
    const Result<std::vector<store::Mailbox>> folders = co_await withdrawn.List();
    if (!accounts::IsNotFound(folders)) CO_RETURN_IF_ERROR(folders);
    if (!folders || folders->empty()) continue;
    const store::MailboxId folder = folders->front().id;
    ASSIGN_OR_CO_RETURN(const std::vector<std::uint32_t> uids, co_await mail->ListUids(folder));
    if (uids.empty()) continue;
    ASSIGN_OR_CO_RETURN(std::string stored, co_await filter::ReadExcerptOfKept(std::bind_front(
                                                &gateway::Client::ReadMessage, mail, folder, uids.front())));
    co_return co_await world_.train(std::move(stored), is_spam);
  }
  for (const queue::QueueId id : job->queue.QueueIds()) {
    ASSIGN_OR_CO_RETURN(auto queued, co_await ReadQueuedSample(mail->queues(), id));
    if (queued) co_return co_await world_.train(*std::move(queued), is_spam);
  }
  co_return Result<>();
}

Task<Result<>> WithdrawalWorker::Advance(Job* job, State state) const {
  const Withdrawal& before = job->row;
  Withdrawal after = before;
  after.state = state;
  after.changed = site()->clock->WallNow();
  after.trains_filter = false;
  bool is_current = false;
  const auto advance = [&](std::optional<Withdrawal>& stored) {
    is_current = stored && stored->state == before.state && stored->changed == before.changed;
    if (!is_current) return Result<>();
    after.sender = stored->sender;  // An erasure may have removed these two.
    after.subject = stored->subject;
    stored = after;
    return Result<>();
  };
  CO_RETURN_IF_ERROR(co_await accounts::UpdateRow<Withdrawal>(site(), job->id, advance));
  if (!is_current) co_return Result<>();
  if (!after.is_running() && after.kept_for_hold == 0) {
    base::LogInfo("withdrawal_finished",
                  {{"withdrawal", job->id}, {"state", after.state_name()}, {"copies", after.copies}});
  }
  job->row = std::move(after);
  co_return Result<>();
}

Task<Result<std::uint64_t>> WithdrawalWorker::ForEachAccount(Job* job, Step step) {
  job->next_account = 0;
  job->count = 0;
  progress_[job->id].accounts_done = 0;
  std::vector<Task<void>> lanes;
  while (lanes.size() < kAccountsWithdrawnAtOnce) lanes.push_back(TakeAccounts(job, step));
  co_await async::SideBySide(std::move(lanes));
  CO_RETURN_IF_ERROR(job->outcome);
  co_return job->count;
}

Task<void> WithdrawalWorker::TakeAccounts(Job* job, Step step) {
  while (job->next_account < job->row.accounts.size()) {
    if (!world_.is_coordinator()) {
      job->outcome = base::Error(base::Errc::kBusy, "another node has become the coordinator");
      co_return;
    }
    const Result<std::uint64_t> done = co_await (this->*step)(job, job->row.accounts[job->next_account++]);
    if (done || accounts::IsNotFound(done)) {
      job->count += done.value_or(0);
      progress_[job->id].accounts_done += 1;
    } else {
      job->outcome = base::Error(done.error());
    }
  }
}

Task<Result<std::uint64_t>> WithdrawalWorker::WithdrawIn(const Job* job, store::AccountId account) const {
  const AccountWithdrawal withdrawn(site()->mail, account, job->id);
  CO_RETURN_IF_ERROR(co_await withdrawn.Withdraw(&job->sought, world_.parts->DeletedSource()));
  CO_RETURN_IF_ERROR(co_await RemoveMeetingsOfMails(world_.scheduling, account, job->row.mail_ids));
  ASSIGN_OR_CO_RETURN(const std::vector<store::Mailbox> folders, co_await withdrawn.List());
  std::uint64_t copies = 0;
  for (const store::Mailbox& folder : folders) copies += folder.messages;
  co_return copies;
}

Task<Result<std::uint64_t>> WithdrawalWorker::RestoreIn(const Job* job, store::AccountId account) const {
  const AccountWithdrawal withdrawn(site()->mail, account, job->id);
  CO_RETURN_IF_ERROR(co_await withdrawn.Restore(site()->clock->WallNow()));
  co_return 0;
}

// 1: a legal hold keeps its copies.
Task<Result<std::uint64_t>> WithdrawalWorker::DeleteIn(const Job* job, store::AccountId account) const {
  const AccountWithdrawal withdrawn(site()->mail, account, job->id);
  ASSIGN_OR_CO_RETURN(const std::vector<store::Mailbox> folders, co_await withdrawn.List());
  if (!folders.empty()) {
    ASSIGN_OR_CO_RETURN(store::Account owner, co_await site()->mail->FindAccount(account));
    const Result<> is_free = co_await accounts::CheckNotHeld(site()->mail, std::move(owner));
    if (!is_free && accounts::IsRefusalForHold(is_free.error())) co_return 1;
    CO_RETURN_IF_ERROR(is_free);
  }
  CO_RETURN_IF_ERROR(co_await withdrawn.Delete());
  co_return 0;
}

Task<Result<std::uint64_t>> WithdrawalWorker::ForgetIn(const Job* job, store::AccountId account) const {
  const AccountWithdrawal withdrawn(site()->mail, account, job->id);
  if (job->row.state == State::kUndone) CO_RETURN_IF_ERROR(co_await withdrawn.Restore(site()->clock->WallNow()));
  CO_RETURN_IF_ERROR(co_await withdrawn.Delete());
  CO_RETURN_IF_ERROR(co_await withdrawn.Forget());
  co_return 0;
}

}  // namespace admin
