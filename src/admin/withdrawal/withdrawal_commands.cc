#include "admin/withdrawal/withdrawal_commands.h"

#include <algorithm>
#include <iterator>
#include <set>
#include <tuple>
#include <utility>

#include <fmt/format.h>

#include "accounts/domain/domain_identity.h"
#include "accounts/lifecycle/removal.h"
#include "accounts/lifecycle/tombstone.h"
#include "admin/accounts/parts.h"
#include "admin/control/json_values.h"
#include "admin/withdrawal/withdrawal_preview.h"
#include "base/random.h"
#include "mail/address/removed_address.h"

namespace admin {
namespace {

namespace json = boost::json;
using async::Task;
using base::Errc;
using base::Error;
using base::Result;
using campaign::Withdrawal;
using State = Withdrawal::State;

Answer ConfirmHiding() {
  co_return json::object();
}

// Only a site's administrator may learn that a legal hold has kept some copies.
Result<> CheckTransition(const Withdrawal& row, State to, bool knows_of_holds) {
  const bool has_kept_copies = row.state == State::kDeleted && row.kept_for_hold > 0 && knows_of_holds;
  const bool is_allowed = row.state == to || row.state == State::kWithdrawn || has_kept_copies ||
                          (row.state == State::kWithdrawing && to == State::kUndoing);
  if (is_allowed) return {};
  return Error(Errc::kInvalid, fmt::format("this withdrawal cannot be {}: its state is \"{}\"",
                                           to == State::kUndoing ? "undone" : "deleted", row.state_name()));
}

}  // namespace

void WithdrawalCommands::AddTo(CommandTable* table) const {
  table->Add<op::WithdrawPreview>(PreviewWithdrawal, parts_);
  table->Add<op::WithdrawMessage>(&WithdrawalCommands::Begin, this);
  table->Add<op::WithdrawList>(&WithdrawalCommands::List, this);
  table->Add<op::WithdrawShow>(&WithdrawalCommands::Show, this);
  table->Add<op::WithdrawCopies>(&WithdrawalCommands::ListCopies, this);
  table->Add<op::WithdrawMailIds>(&WithdrawalCommands::ListMailIds, this);
  table->Add<op::WithdrawUndo>(&WithdrawalCommands::Undo, this);
  table->Add<op::WithdrawDelete>(&WithdrawalCommands::Delete, this);
  table->Add<op::NodeHidesWithdrawn>([](const op::NodeHidesWithdrawn& /*request*/) { return ConfirmHiding(); });
}

Answer WithdrawalCommands::Begin(op::WithdrawMessage request) const {
  TracedMessages traced(parts_, request.viewer);
  ASSIGN_OR_CO_RETURN(WithdrawalSelection selection, co_await SelectForWithdrawal(&traced, &request));
  const TracedMessage& first = selection.messages.front();
  ASSIGN_OR_CO_RETURN(const auto sender, co_await traced.FindOwner(first.account, first.time));
  const base::WallTime now = parts_->site->clock->WallNow();
  Withdrawal row{.trains_filter = request.spam,
                 .time = now,
                 .changed = now,
                 .actor = NameOf(request.caller()),
                 .reason = request.reason,
                 .role = request.viewer,
                 .domain_ids = DomainIdsOf(request.viewer),
                 .sender = first.from.empty() ? first.sender : first.from,
                 .sender_account = sender ? sender->id : store::AccountId(),
                 .subject = first.subject,
                 .accounts = std::move(selection.accounts)};
  for (const TracedMessage& message : selection.messages) row.mail_ids.push_back(message.mail_id);

  const async::TaskLock::Held held = co_await parts_->site->changes->Take();
  ASSIGN_OR_CO_RETURN(const std::string id, co_await MergeWithEarlier(&row));
  const auto store_it = [&row](std::optional<Withdrawal>& stored) -> Result<> {
    if (stored && stored->state > State::kWithdrawn)
      return Error(Errc::kBusy, "its withdrawal has just ended; try again");
    // The worker may have added accounts to the earlier one, and changed their mail.
    std::vector<store::AccountId> all;
    std::ranges::set_union(row.accounts, stored.value_or(Withdrawal()).accounts, std::back_inserter(all));
    row.accounts = std::move(all);
    stored = row;
    return {};
  };
  CO_RETURN_IF_ERROR(co_await accounts::UpdateRow<Withdrawal>(parts_->site, id, store_it));
  worker_->Wake();
  json::object answer = ToJson(id, row, request.viewer);
  if (!selection.warnings.empty()) answer["warnings"] = JsonTexts(selection.warnings);
  co_return answer;
}

Task<Result<std::string>> WithdrawalCommands::MergeWithEarlier(Withdrawal* row) const {
  ASSIGN_OR_CO_RETURN(const auto rows, co_await accounts::ListAllRows<Withdrawal>(parts_->mail()));
  for (const auto& [id, earlier] : rows) {
    const bool is_repeated = earlier.state <= State::kWithdrawn && earlier.domain_ids == row->domain_ids &&
                             std::ranges::count(earlier.mail_ids, row->mail_ids.front()) > 0;
    if (!is_repeated) continue;
    Withdrawal merged = earlier;
    std::ranges::copy_if(row->mail_ids, std::back_inserter(merged.mail_ids),
                         [&earlier](const std::string& one) { return std::ranges::count(earlier.mail_ids, one) == 0; });
    merged.accounts.clear();
    std::ranges::set_union(earlier.accounts, row->accounts, std::back_inserter(merged.accounts));
    if (merged.mail_ids.size() > Withdrawal::kMailsMax || merged.accounts.size() > Withdrawal::kAccountsMax) continue;
    merged.state = State::kWithdrawing;
    merged.changed = row->changed;
    merged.role = row->role;
    merged.trains_filter = merged.trains_filter || row->trains_filter;
    if (!row->reason.empty()) merged.reason = row->reason;
    *row = std::move(merged);
    co_return id;
  }
  if (rows.size() < Withdrawal::kRowsMax) co_return base::RandomHex(6);
  co_return Error(Errc::kLimit, fmt::format("the site has {} withdrawals; delete old ones with `posthorn withdraw "
                                            "delete`, or set filter.held_days",
                                            rows.size()));
}

Answer WithdrawalCommands::List(op::WithdrawList request) const {
  ASSIGN_OR_CO_RETURN(auto rows, co_await accounts::ListAllRows<Withdrawal>(parts_->mail()));
  std::erase_if(rows, [&](const auto& one) { return !MaySee(request.viewer, one.second); });
  std::ranges::sort(rows, std::ranges::greater(), [](const auto& one) { return std::tie(one.second.time, one.first); });
  if (!request.after.empty()) {
    const auto last = std::ranges::find(rows, request.after, [](const auto& one) { return one.first; });
    rows.erase(rows.begin(), std::ranges::next(last, 1, rows.end()));
  }
  rows.resize(std::min<std::size_t>(rows.size(), request.limit));
  co_return PageOf("withdrawals", rows, request.limit,
                   [&](const std::string& id, const Withdrawal& row) { return ToJson(id, row, request.viewer); });
}

Answer WithdrawalCommands::Show(op::WithdrawShow request) const {
  ASSIGN_OR_CO_RETURN(const Withdrawal row, co_await Find(&request));
  co_return ToJson(request.id, row, request.viewer);
}

Answer WithdrawalCommands::ListCopies(op::WithdrawCopies request) const {
  ASSIGN_OR_CO_RETURN(Withdrawal row, co_await Find(&request));
  if (row.state >= State::kDeleting && request.viewer.level < op::kAdmin) row.accounts.clear();
  api::MailViewer viewer(parts_->site, {}, request.viewer);
  const AccountPage page = PageOfAccounts(row.accounts, request.after, request.limit);
  json::array folders;
  for (const store::AccountId id : page.accounts) {
    const Result<store::Account> account = co_await parts_->mail()->FindAccount(id);
    if (accounts::IsNotFound(account)) continue;
    CO_RETURN_IF_ERROR(account);
    const std::string address = accounts::OwnAddressOf(parts_->mail()->site_table(), *account);
    ASSIGN_OR_CO_RETURN(const bool is_seen, co_await viewer.SeesAccount(address));
    if (!is_seen) continue;
    const campaign::AccountWithdrawal withdrawn(parts_->mail(), id, request.id);
    ASSIGN_OR_CO_RETURN(const auto hidden, co_await withdrawn.List());
    for (const store::Mailbox& folder : hidden) {
      folders.push_back(
          json::object{{"address", JsonText(address)}, {"folder", JsonText(folder.name)}, {"copies", folder.messages}});
      if (mail::IsRemovedAddress(account->address)) folders.back().as_object()["is_of_removed_account"] = true;
    }
  }
  SortByAddress(&folders);
  json::object answer{{"folders", std::move(folders)}};
  if (!page.next.empty()) answer["next"] = page.next;
  co_return answer;
}

// A withdrawal does not list an account that had been purged, so its domains count too. Archives keep what they get.
Answer WithdrawalCommands::ListMailIds(op::WithdrawMailIds request) const {
  gateway::Client* const mail = parts_->mail();
  const store::AccountId given = accounts::AccountOfKey(request.account);
  // The command of an earlier release gives the id of the backup, which no account may have.
  Result<store::Account> found = store::Account{.id = given};
  if (mail->IsMailboxPartition(store::PartitionOf(given)))
    found = co_await mail->FindAccount(accounts::LatestIdOf(mail->site_table(), given));
  if (!accounts::IsNotFound(found)) CO_RETURN_IF_ERROR(found);
  const store::Account account = found.value_or(store::Account{.id = given});
  Result<bool> is_archive = false;
  if (!account.address.empty()) is_archive = co_await accounts::IsOrWasArchive(parts_->site, account);
  CO_RETURN_IF_ERROR(is_archive);
  const std::string domain = accounts::DomainIdOf(mail->site_table(), accounts::DomainOf(account.address));
  const auto covers = [&](const std::vector<std::string>& domain_ids) {
    return !*is_archive && (domain_ids.empty() || std::ranges::count(domain_ids, domain) > 0);
  };
  const auto is_account = [&](store::AccountId id) {
    return accounts::LatestIdOf(mail->site_table(), id) == account.id;
  };
  std::vector<std::string> mail_ids;
  ASSIGN_OR_CO_RETURN(const auto rows, co_await accounts::ListAllRows<Withdrawal>(mail));
  for (const auto& [id, row] : rows) {
    const bool is_in_force = row.state != State::kUndoing && row.state != State::kUndone;
    if (is_in_force && (covers(row.domain_ids) || std::ranges::any_of(row.accounts, is_account)))
      std::ranges::copy(row.mail_ids, std::back_inserter(mail_ids));
  }
  ASSIGN_OR_CO_RETURN(const auto past, co_await accounts::ListAllRows<campaign::PastWithdrawal>(mail));
  for (const auto& [id, row] : past) {
    if (covers(row.domain_ids)) std::ranges::copy(row.mail_ids, std::back_inserter(mail_ids));
  }
  json::object answer{{"mail_ids", JsonTexts(mail_ids)}};
  co_return answer;
}

Answer WithdrawalCommands::Undo(op::WithdrawUndo request) const {
  co_return co_await ChangeState(&request, State::kUndoing, request.good);
}

Answer WithdrawalCommands::Delete(op::WithdrawDelete request) const {
  co_return co_await ChangeState(&request, State::kDeleting, false);
}

Answer WithdrawalCommands::ChangeState(const op::OfWithdrawal* request, State state, bool trains_filter) const {
  ASSIGN_OR_CO_RETURN(Withdrawal row, co_await Find(request));
  const auto change = [&](std::optional<Withdrawal>& stored) -> Result<> {
    if (!stored) return Error(Errc::kNotFound, "this withdrawal has just expired");
    RETURN_IF_ERROR(CheckTransition(*stored, state, request->viewer.level == op::kAdmin));
    stored->state = state;
    stored->trains_filter = trains_filter;
    stored->changed = parts_->site->clock->WallNow();
    row = *stored;
    return {};
  };
  CO_RETURN_IF_ERROR(co_await accounts::UpdateRow<Withdrawal>(parts_->site, request->id, change));
  worker_->Wake();
  co_return ToJson(request->id, row, request->viewer);
}

Task<Result<Withdrawal>> WithdrawalCommands::Find(const op::OfWithdrawal* request) const {
  Result<std::optional<Withdrawal>> row = co_await accounts::ReadRow<Withdrawal>(parts_->mail(), request->id);
  if (!row && row.error().code() != Errc::kInvalid) co_return std::move(row).error();
  if (row && *row && MaySee(request->viewer, **row)) co_return **std::move(row);
  co_return Error(Errc::kNotFound,
                  fmt::format("there is no withdrawal {}; `posthorn withdraw list` shows all", request->id));
}

std::vector<std::string> WithdrawalCommands::DomainIdsOf(const accounts::Role& role) const {
  std::set<std::string> ids;
  for (const std::string& domain : role.domains) ids.insert(accounts::DomainIdOf(parts_->mail()->site_table(), domain));
  return {ids.begin(), ids.end()};
}

bool WithdrawalCommands::MaySee(const accounts::Role& viewer, const Withdrawal& row) const {
  if (viewer.level == op::kAdmin) return true;
  return row.role.level < op::kAdmin && std::ranges::includes(DomainIdsOf(viewer), row.domain_ids);
}

json::object WithdrawalCommands::ToJson(const std::string& id, const Withdrawal& row,
                                        const accounts::Role& viewer) const {
  json::object out{{"id", id},
                   {"state", row.state_name()},
                   {"time", JsonTime(row.time)},
                   {"actor", JsonText(row.actor)},
                   {"reason", JsonText(row.reason)},
                   {"sender", JsonText(row.sender)},
                   {"subject", JsonText(row.subject)},
                   {"mail_id", JsonText(row.mail_ids.front())},
                   {"messages", row.mail_ids.size()},
                   {"accounts", row.accounts.size()},
                   {"copies", row.copies},
                   {"queued", row.queued}};
  const WithdrawalWorker::Progress progress = worker_->ProgressOf(id);
  if (row.is_running()) out["accounts_done"] = progress.accounts_done;
  if (row.is_running() && !progress.trouble.empty()) out["trouble"] = JsonText(progress.trouble);
  if (const auto expiry = worker_->ExpiryOf(row)) out["expires"] = JsonTime(*expiry);
  if (viewer.level == op::kAdmin && row.kept_for_hold > 0) out["kept_for_hold"] = row.kept_for_hold;
  return out;
}

}  // namespace admin
