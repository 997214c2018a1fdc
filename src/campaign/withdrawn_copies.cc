#include "campaign/withdrawn_copies.h"

#include <algorithm>
#include <iterator>
#include <map>

#include <fmt/format.h>

#include "accounts/site.h"
#include "base/random.h"
#include "gateway/account_records.h"
#include "gateway/sharing.h"
#include "mailboxes/emails/snooze_resumption.h"
#include "mailboxes/ensure_folder.h"
#include "store/hidden_folders.h"

namespace campaign {
namespace {

using async::Task;
using base::Result;

constexpr int kWithdrawalRoundsMax = 8;

// Nothing: a crash came between its record and its creation, or it has been deleted.
Task<Result<std::optional<store::Mailbox>>> FindHiddenFolder(gateway::Client* mail, store::AccountId account,
                                                             const WithdrawnCopies::Folder* folder) {
  Result<store::Mailbox> found = co_await mail->FindMailbox(account, folder->name);
  if (accounts::IsNotFound(found) || (found && !found->exists)) co_return std::nullopt;
  CO_RETURN_IF_ERROR(found);
  found->name = folder->source_name;
  co_return *std::move(found);
}

Task<Result<>> AddHiddenFolders(gateway::Client* mail, store::AccountId account, const WithdrawnCopies* record,
                                std::vector<store::Mailbox>* folders) {
  for (const WithdrawnCopies::Folder& folder : record->folders) {
    ASSIGN_OR_CO_RETURN(std::optional<store::Mailbox> hidden, co_await FindHiddenFolder(mail, account, &folder));
    if (hidden && hidden->messages > 0) folders->push_back(*std::move(hidden));
  }
  co_return Result<>();
}

}  // namespace

// The user may move a copy into a folder that has been searched already, so a later round has to find nothing.
Task<Result<>> AccountWithdrawal::Withdraw(const SoughtMails* sought, ReadDeleted read_deleted) const {
  CopySearch search(mail_, account_, sought);
  for (int round = 0; round < kWithdrawalRoundsMax; ++round) {
    ASSIGN_OR_CO_RETURN(const std::vector<Copy> messages, co_await search.InAllFolders());
    CO_RETURN_IF_ERROR(co_await HideMessages(messages));
    ASSIGN_OR_CO_RETURN(const std::vector<Copy> deleted, co_await search.InDeletedMail(read_deleted));
    CO_RETURN_IF_ERROR(co_await HideDeleted(deleted));
    if (round > 0 && messages.empty() && deleted.empty()) co_return Result<>();
  }
  co_return base::Error(base::Errc::kBusy, "a mail client keeps making copies of the message");
}

Task<Result<>> AccountWithdrawal::HideMessages(std::vector<Copy> copies) const {
  std::map<std::pair<store::MailboxId, std::string>, std::vector<std::uint32_t>> by_folder;
  for (const Copy& copy : copies) by_folder[{copy.mailbox, copy.folder}].push_back(copy.number);
  for (auto& [source, uids] : by_folder) {
    ASSIGN_OR_CO_RETURN(const store::MailboxId hidden, co_await OpenHiddenFolder(source.first, source.second));
    const Result<store::Copied> moved = co_await mail_->Move(source.first, std::move(uids), hidden);
    if (!accounts::IsNotFound(moved)) CO_RETURN_IF_ERROR(moved);
  }
  co_return Result<>();
}

Task<Result<store::MailboxId>> AccountWithdrawal::OpenHiddenFolder(store::MailboxId source,
                                                                   std::string source_name) const {
  static_assert(store::kWithdrawnFolderDigits == 32);
  const std::string unused =
      fmt::format("{}{:016x}{:016x}", store::kWithdrawnFolderPrefix, base::SecureRandom64(), base::SecureRandom64());
  std::string name;
  const auto record_it = [&](std::optional<WithdrawnCopies>& record) {
    std::vector<WithdrawnCopies::Folder>& folders = (record ? *record : record.emplace()).folders;
    const auto known = std::ranges::find(folders, source, &WithdrawnCopies::Folder::source);
    name = known != folders.end() ? known->name : unused;
    if (known == folders.end()) folders.push_back({name, source, source_name});
    return Result<>();
  };
  CO_RETURN_IF_ERROR(co_await gateway::UpdateRecord<WithdrawnCopies>(mail_, account_, withdrawal_, record_it));
  const Result<> created = co_await mail_->CreateSpecialMailbox(account_, name, store::SpecialUse::kNone);
  if (!created && created.error().code() != base::Errc::kExists) co_return base::Error(created.error());
  ASSIGN_OR_CO_RETURN(const store::Mailbox hidden, co_await mail_->FindMailbox(account_, name));
  co_return hidden.id;
}

Task<Result<>> AccountWithdrawal::HideDeleted(std::vector<Copy> copies) const {
  if (copies.empty()) co_return Result<>();
  const auto add_them = [&copies](std::optional<WithdrawnCopies>& record) {
    std::vector<std::uint32_t>& numbers = (record ? *record : record.emplace()).deleted;
    std::ranges::transform(copies, std::back_inserter(numbers), &Copy::number);
    std::ranges::sort(numbers);
    numbers.erase(std::ranges::unique(numbers).begin(), numbers.end());
    return Result<>();
  };
  co_return co_await gateway::UpdateRecord<WithdrawnCopies>(mail_, account_, withdrawal_, add_them);
}

Task<Result<WithdrawnCopies>> AccountWithdrawal::Read() const {
  ASSIGN_OR_CO_RETURN(auto record, co_await gateway::ReadRecord<WithdrawnCopies>(mail_, account_, withdrawal_));
  co_return std::move(record).value_or(WithdrawnCopies());
}

Task<Result<std::vector<store::Mailbox>>> AccountWithdrawal::List() const {
  ASSIGN_OR_CO_RETURN(const WithdrawnCopies record, co_await Read());
  std::vector<store::Mailbox> folders;
  CO_RETURN_IF_ERROR(co_await AddHiddenFolders(mail_, account_, &record, &folders));
  co_return folders;
}

// The empty folders stay until the withdrawal is forgotten. A former coordinator may still have a move under way, and
// deleting them now could take that message along.
Task<Result<>> AccountWithdrawal::Restore(base::WallTime now) const {
  ASSIGN_OR_CO_RETURN(const WithdrawnCopies record, co_await Read());
  for (const WithdrawnCopies::Folder& folder : record.folders) {
    ASSIGN_OR_CO_RETURN(const auto hidden, co_await FindHiddenFolder(mail_, account_, &folder));
    if (!hidden || hidden->messages == 0) continue;
    ASSIGN_OR_CO_RETURN(const store::Mailbox source, co_await OpenSource(&folder));
    if (source.use == store::SpecialUse::kSnoozed)
      CO_RETURN_IF_ERROR(co_await mailboxes::ResumeSnoozes(mail_, {account_, hidden->id}, now));
    ASSIGN_OR_CO_RETURN(std::vector<std::uint32_t> uids, co_await mail_->ListUids(hidden->id));
    if (uids.empty()) continue;
    const Result<store::Copied> moved = co_await mail_->Move(hidden->id, std::move(uids), source.id);
    // The caller would take kNotFound for the end of the account, and not try again.
    if (accounts::IsNotFound(moved)) co_return base::Error(base::Errc::kBusy, "a folder has just been deleted");
    CO_RETURN_IF_ERROR(moved);
  }
  if (record.deleted.empty()) co_return Result<>();
  co_return co_await gateway::UpdateRecord<WithdrawnCopies>(mail_, account_, withdrawal_, [](auto& stored) {
    if (stored) stored->deleted.clear();
    return Result<>();
  });
}

Task<Result<store::Mailbox>> AccountWithdrawal::OpenSource(const WithdrawnCopies::Folder* folder) const {
  ASSIGN_OR_CO_RETURN(const std::vector<store::Mailbox> folders, co_await mail_->ListMailboxes(account_));
  if (const auto same = std::ranges::find(folders, folder->source, &store::Mailbox::id); same != folders.end())
    co_return *same;
  ASSIGN_OR_CO_RETURN(const auto ensured, co_await mailboxes::EnsureFolder(mail_, account_, folder->source_name));
  CO_RETURN_IF_ERROR(
      co_await gateway::RestrictRecreated(mail_, account_, ensured.created, gateway::MailboxPast::kPossible));
  co_return ensured.mailbox;
}

Task<Result<>> AccountWithdrawal::Delete() const {
  ASSIGN_OR_CO_RETURN(const WithdrawnCopies record, co_await Read());
  for (const WithdrawnCopies::Folder& folder : record.folders) {
    const Result<> deleted = co_await mail_->DeleteMailbox(account_, folder.name);
    if (!accounts::IsNotFound(deleted)) CO_RETURN_IF_ERROR(deleted);
  }
  co_return Result<>();
}

Task<Result<>> AccountWithdrawal::Forget() const {
  co_return co_await gateway::UpdateRecord<WithdrawnCopies>(mail_, account_, withdrawal_, [](auto& stored) {
    stored.reset();
    return Result<>();
  });
}

Task<Result<std::vector<store::Mailbox>>> ListWithdrawnFolders(gateway::Client* mail, store::AccountId account) {
  ASSIGN_OR_CO_RETURN(const auto records, co_await gateway::ListRecords<WithdrawnCopies>(mail, account));
  std::vector<store::Mailbox> folders;
  for (const auto& [id, record] : records)
    CO_RETURN_IF_ERROR(co_await AddHiddenFolders(mail, account, &record, &folders));
  co_return folders;
}

Task<Result<std::set<std::uint32_t>>> ListWithdrawnDeleted(gateway::Client* mail, store::AccountId account) {
  ASSIGN_OR_CO_RETURN(const auto records, co_await gateway::ListRecords<WithdrawnCopies>(mail, account));
  std::set<std::uint32_t> numbers;
  for (const auto& [id, record] : records) numbers.insert(record.deleted.begin(), record.deleted.end());
  co_return numbers;
}

}  // namespace campaign
