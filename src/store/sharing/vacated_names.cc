#include "store/sharing/vacated_names.h"

#include <algorithm>
#include <cstddef>
#include <optional>
#include <ranges>
#include <utility>

#include "store/account_record.h"
#include "store/mail_store.h"
#include "store/names.h"
#include "store/sharing/access_list.h"

namespace store {
namespace {

constexpr int kRecordAttemptsMax = 16;
constexpr std::size_t kVacatedNameOverheadBytes = 16;  // More than the encoding adds to a name.

// Whether somebody who may read `other` may not read `mailbox`.
bool HidesMoreThan(const AccessList& list, std::uint32_t mailbox, std::uint32_t other) {
  return std::ranges::any_of(list.grants, [&](const Grant& grant) {
    const bool is_of_other = grant.uid_validity == other && other != kAllMailboxes;
    if (grant.uid_validity != mailbox && !is_of_other) return false;
    const Rights lost = (list.RightsOf(grant.user, other) & ~list.RightsOf(grant.user, mailbox)) |
                        (list.RightsOfColleague(grant.user, other) & ~list.RightsOfColleague(grant.user, mailbox));
    return HasAll(lost, right::kRead);
  });
}

bool IsHiddenFromSomebody(const AccessList& list, const std::vector<Mailbox>& mailboxes, const Mailbox& mailbox) {
  const auto is_more_open_parent = [&](const Mailbox& parent) {
    return parent.exists && IsBelow(mailbox.name, parent.name) &&
           HidesMoreThan(list, mailbox.uid_validity, parent.uid_validity);
  };
  return HidesMoreThan(list, mailbox.uid_validity, kAllMailboxes) ||
         std::ranges::any_of(mailboxes, is_more_open_parent);
}

void NoteVacated(const Mailbox& mailbox, bool is_hidden, Vacating how, std::vector<VacatedName>* names) {
  std::erase_if(*names, [&mailbox](const VacatedName& old) { return old.name == mailbox.name; });
  if (is_hidden) names->push_back({mailbox.name, mailbox.uid_validity});
  if (how != Vacating::kByDeletion) return;
  for (VacatedName& vacated : *names) {
    if (vacated.successor == mailbox.uid_validity) vacated.successor = kDeletedMailboxes;
  }
}

void DropOldestToFit(std::vector<VacatedName>* names) {
  std::size_t bytes = kVacatedNameOverheadBytes;
  const auto first_dropped = std::find_if(names->rbegin(), names->rend(), [&bytes](const VacatedName& vacated) {
    bytes += vacated.name.size() + kVacatedNameOverheadBytes;
    return bytes > kValueBytesMax;
  });
  names->erase(names->begin(), first_dropped.base());
}

}  // namespace

const VacatedName* VacatedNames::Find(std::string_view name) const {
  const auto found = std::ranges::find(names, name, &VacatedName::name);
  return found == names.end() ? nullptr : &*found;
}

async::Task<base::Result<>> RecordVacatedNames(MailStore* store, AccountId account, std::string name, Vacating how) {
  ASSIGN_OR_CO_RETURN(const auto stored_list, co_await store->GetValue(account, std::string(AccessList::kName)));
  if (!stored_list.has_value()) co_return base::Result<>();
  ASSIGN_OR_CO_RETURN(const auto list, DecodeValue<AccessList>(*stored_list));
  const std::string value_name(VacatedNames::kName);
  // Without a grant on a single mailbox none is hidden, and the mailboxes need not be listed.
  if (std::ranges::all_of(list.record.grants, [](const Grant& grant) { return grant.uid_validity == kAllMailboxes; })) {
    ASSIGN_OR_CO_RETURN(const auto recorded, co_await store->GetValue(account, value_name));
    if (!recorded.has_value()) co_return base::Result<>();
  }
  ASSIGN_OR_CO_RETURN(const std::vector<Mailbox> mailboxes, co_await store->ListMailboxes(account));
  const RecordEdit<VacatedNames> edit = [&](std::optional<VacatedNames>& record) -> base::Result<> {
    if (!record.has_value()) record.emplace();
    // Parents come last, so that they are the last to be dropped.
    for (const Mailbox& mailbox : std::views::reverse(mailboxes)) {
      const bool leaves = mailbox.name == name || (how == Vacating::kByRename && IsBelow(mailbox.name, name));
      if (mailbox.exists && leaves)
        NoteVacated(mailbox, IsHiddenFromSomebody(list.record, mailboxes, mailbox), how, &record->names);
    }
    DropOldestToFit(&record->names);
    if (record->names.empty()) record.reset();
    return {};
  };
  for (int attempt = 0; attempt < kRecordAttemptsMax; ++attempt) {
    ASSIGN_OR_CO_RETURN(const auto stored, co_await store->GetValue(account, value_name));
    ASSIGN_OR_CO_RETURN(auto change, EditValue<VacatedNames>(value_name, stored, edit));
    if (!change.has_value()) co_return base::Result<>();
    auto changed = co_await store->ChangeValues(account, store->NewValueBatch({*std::move(change)}));
    if (changed.has_value()) co_return base::Result<>();
    if (changed.error().code() != base::Errc::kExists) co_return std::move(changed).error();
  }
  co_return base::Error(base::Errc::kBusy, "others keep renaming or deleting mailboxes of this account; try again");
}

}  // namespace store
