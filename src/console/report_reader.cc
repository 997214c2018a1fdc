#include "console/report_reader.h"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "accounts/domain/domain_identity.h"
#include "base/log.h"
#include "console/day_rows.h"
#include "console/mail_headers.h"
#include "filter/training/folder_role.h"
#include "mail/address/address.h"
#include "routing/lookup.h"

namespace console {
namespace {

using async::Task;
using base::Result;

constexpr std::uint32_t kFirstScanMailsMax = 5000;  // Of each folder.
constexpr std::uint32_t kReportBatchMails = 256;
constexpr std::uint64_t kReportMailBytesMax = 10u << 20;
constexpr std::uint64_t kReadPieceBytes = 1u << 20;

}  // namespace

Task<Result<>> ReportReader::Read(std::vector<std::string> addresses) {
  const async::TaskLock::Held held = co_await reading_.Take();
  std::set<std::string> accounts;
  for (const std::string& text : addresses) {
    const auto address = mail::Address::Parse(text, mail::kStoredAddress);
    if (!address) continue;
    const routing::Expansion expansion =
        (co_await routing::LookUp(site_->addresses(), *address)).value_or(routing::Expansion());
    for (const routing::Destination& destination : expansion.destinations) {
      if (destination.is_local()) accounts.insert(destination.account);
    }
  }
  for (const std::string& account : accounts) {
    const Result<> read = co_await ReadAccount(account);
    if (!accounts::IsNotFound(read)) CO_RETURN_IF_ERROR(read);
  }
  co_return Result<>();
}

Task<Result<>> ReportReader::ReadAccount(std::string address) {
  ASSIGN_OR_CO_RETURN(const store::Recipient account, co_await site_->mail->FindRecipient(std::move(address)));
  ASSIGN_OR_CO_RETURN(const std::vector<store::Mailbox> folders, co_await site_->mail->ListMailboxes(account.id));
  for (const store::Mailbox& folder : folders) {
    if (folder.messages == 0 || filter::RoleOf(folder.name, folder.use) == filter::FolderRole::kOutgoing) continue;
    CO_RETURN_IF_ERROR(co_await ReadFolder(folder));
  }
  co_return Result<>();
}

Task<Result<>> ReportReader::ReadFolder(store::Mailbox folder) {
  const base::WallTime oldest = site_->clock->WallNow() - std::chrono::days(kDaysKept);
  next_uids_.try_emplace(folder.id, std::max(folder.uid_next, kFirstScanMailsMax + 1) - kFirstScanMailsMax);
  while (next_uids_[folder.id] < folder.uid_next) {
    ASSIGN_OR_CO_RETURN(
        std::vector<store::MessageState> states,
        co_await site_->mail->ListStates(folder.id, next_uids_[folder.id], folder.uid_next - 1, kReportBatchMails));
    const std::uint32_t next = states.empty() ? folder.uid_next : states.back().uid + 1;
    std::erase_if(states, [oldest](const store::MessageState& state) {
      return state.internal_date < oldest || state.size_bytes > kReportMailBytesMax;
    });
    std::vector<std::uint32_t> uids;
    for (const store::MessageState& state : states) uids.push_back(state.uid);
    ASSIGN_OR_CO_RETURN(const auto headers,
                        co_await ReadHeaders(site_->mail, folder.id, std::move(uids), store::MailPart::kListFields));
    for (std::size_t i = 0; i < states.size(); ++i) {
      if (!MayHaveReport(headers.at(i))) continue;
      CO_RETURN_IF_ERROR(co_await ReadMail(folder.id, states[i]));
    }
    next_uids_[folder.id] = next;
  }
  co_return Result<>();
}

Task<Result<>> ReportReader::ReadMail(store::MailboxId folder, store::MessageState state) {
  std::string message;
  for (std::uint64_t offset = 0; offset < state.size_bytes; offset += kReadPieceBytes) {
    ASSIGN_OR_CO_RETURN(const std::string piece,
                        co_await site_->mail->ReadMessage(folder, state.uid, offset, kReadPieceBytes));
    message += piece;
  }
  ASSIGN_OR_CO_RETURN(const Result<std::vector<DomainReport>> reports,
                      co_await site_->worker->Run([&message] { return ReadReports(message); }));
  if (!reports) {
    base::LogInfo("report_unreadable",
                  {{"mailbox", folder.value()}, {"uid", state.uid}, {"why", reports.error().message()}});
    co_return Result<>();
  }
  const std::uint32_t today = DayOf(site_->clock->WallNow());
  for (const DomainReport& one : *reports) {
    if (one.day + kDaysKept <= today || one.day > today + 1 || !site_->addresses()->IsOwnDomain(one.domain)) continue;
    // The mailbox may still have reports about an earlier domain of this name.
    const base::WallTime since = accounts::IdentityOfDomain(site_->mail->site_table(), one.domain).since;
    if (state.internal_date < std::chrono::floor<std::chrono::seconds>(since)) continue;
    CO_RETURN_IF_ERROR(co_await UpdateDay<DayReports>(site_->mail, KeyOfDay(one.day, one.domain),
                                                      [&one](DayReports* row) { row->AddOnce(one.report); }));
  }
  co_return Result<>();
}

Task<Result<DayReports>> SumOfReports(const accounts::Site* site, std::string domain, std::uint32_t days) {
  // A report of today may end at midnight, which is tomorrow.
  const std::uint32_t tomorrow = DayOf(site->clock->WallNow()) + 1;
  return SumOfDays<DayReports>(site->mail, {std::move(domain)}, tomorrow - days, tomorrow);
}

}  // namespace console
