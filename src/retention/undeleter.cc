#include "retention/undeleter.h"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <span>
#include <utility>

#include "async/deadline.h"
#include "gateway/mail_access.h"
#include "gateway/sharing.h"
#include "mail/shared_names.h"
#include "mailboxes/emails/snooze_resumption.h"
#include "mailboxes/ensure_folder.h"
#include "store/deleted/deleted_mail.h"

namespace retention {
namespace {

using async::Task;
using base::Result;

constexpr std::chrono::milliseconds kPurgePoll{100};
constexpr int kPurgePollsMax = 200;
constexpr std::uint32_t kItemsPerPage = 2000;

}  // namespace

Task<Result<DeletedItems>> Undeleter::List(store::DeletedQuery query) {
  DeletedItems items;
  query.limit = kItemsPerPage;
  // The moves tell what an earlier run has undeleted.
  const bool lists_moves = std::exchange(query.with_moves, true);
  for (int polls = 0; query.below != 0;) {
    ASSIGN_OR_CO_RETURN(store::DeletedPage page, co_await mail_->ListDeleted(account_, query));
    if (page.is_incomplete && query.below == UINT32_MAX) {
      if (++polls > kPurgePollsMax)
        co_return base::Error(base::Errc::kBusy, "a large folder is still being deleted; try again in a minute");
      co_await async::Sleep(kPurgePoll);
      continue;
    }
    for (const store::DeletedItem& item : page.items) {
      returned_.Add(item);
      if (item.kind == store::DeletedKind::kMailbox) properties_[item.number] = store::FolderProperties::Of(item);
    }
    if (!lists_moves)
      std::erase_if(page.items, [](const store::DeletedItem& item) { return item.kind >= store::DeletedKind::kMove; });
    std::ranges::move(page.items, std::front_inserter(items));
    query.below = page.next;
  }
  co_return items;
}

Task<Result<UndeleteReport>> Undeleter::Run(UndeletePlan plan, base::WallTime now) {
  ASSIGN_OR_CO_RETURN(folders_, co_await mail_->ListMailboxes(account_));
  std::erase_if(folders_, [](const store::Mailbox& folder) { return !folder.exists; });
  // Parents come first, or their children would make them without a subscription.
  std::multimap<std::string, decltype(plan.restores)::iterator> by_name;
  for (auto restore = plan.restores.begin(); restore != plan.restores.end(); ++restore)
    by_name.emplace(restore->first.name, restore);
  for (const auto& [name, restore] : by_name)
    CO_RETURN_IF_ERROR(co_await Restore(restore->first, std::move(restore->second)));
  for (auto& [way, uids] : plan.moves) {
    CO_RETURN_IF_ERROR(co_await MoveBack(way.first, way.second, std::move(uids), plan.arrived_before));
  }
  const auto snoozed = std::ranges::find(folders_, store::SpecialUse::kSnoozed, &store::Mailbox::use);
  if (!options_.is_dry_run && snoozed != folders_.end() && report_.folders.contains(snoozed->name))
    CO_RETURN_IF_ERROR(co_await mailboxes::ResumeSnoozes(mail_, {account_, snoozed->id, snoozed->uid_next}, now));
  co_return std::move(report_);
}

const store::Mailbox* Undeleter::FindFolder(const FolderRef& folder) const {
  auto found = std::ranges::find(folders_, folder.id, &store::Mailbox::id);
  if (folder.id == store::MailboxId() || found == folders_.end())
    found = std::ranges::find(folders_, folder.name, &store::Mailbox::name);
  if (found == folders_.end())
    found = std::ranges::find(folders_, mail::PersonalFolderName(folder.name), &store::Mailbox::name);
  return found == folders_.end() ? nullptr : &*found;
}

Task<Result<store::Mailbox>> Undeleter::OpenFolder(FolderRef folder) {
  if (const store::Mailbox* const known = FindFolder(folder)) co_return *known;
  folder.name = mail::PersonalFolderName(folder.name);
  store::Mailbox made{.name = folder.name, .keywords = {}};
  if (!options_.is_dry_run) {
    ASSIGN_OR_CO_RETURN(const auto ensured, co_await mailboxes::EnsureFolder(mail_, account_, folder.name));
    made = ensured.mailbox;
    const auto past = folder.id == store::MailboxId() ? gateway::MailboxPast::kNone : gateway::MailboxPast::kPossible;
    CO_RETURN_IF_ERROR(co_await gateway::RestrictRecreated(mail_, account_, ensured.created, past));
  }
  report_.folders[made.name].is_made = true;
  folders_.push_back(made);
  co_return made;
}

Task<Result<>> Undeleter::Restore(FolderRef folder, Restores restores) {
  Numbers numbers = std::move(restores.messages);
  const bool is_made = FindFolder(folder) == nullptr;
  ASSIGN_OR_CO_RETURN(const store::Mailbox target, co_await OpenFolder(std::move(folder)));
  if (is_made && !options_.is_dry_run && !restores.folders.empty())
    CO_RETURN_IF_ERROR(co_await RestoreProperties(target, properties_[restores.folders.back()]));
  // In a dry run, a folder that is yet to be made has no id.
  if (!is_made && target.id != store::MailboxId()) {
    ASSIGN_OR_CO_RETURN(numbers, co_await returned_.KeepMissing(target.id, std::move(numbers)));
  }
  for (std::size_t at = 0; at < numbers.size(); at += store::DeletedMail::kRestoredAtOnce) {
    const auto some =
        std::span(numbers).subspan(at, std::min(store::DeletedMail::kRestoredAtOnce, numbers.size() - at));
    if (!Spend(some.size())) continue;
    std::size_t restored = some.size();
    if (!options_.is_dry_run) {
      ASSIGN_OR_CO_RETURN(const store::Copied copied,
                          co_await mail_->RestoreDeleted(target.id, {some.begin(), some.end()}));
      restored = copied.uids.size();
    }
    report_.folders[target.name].restored += restored;
  }
  if (!options_.is_dry_run && !restores.folders.empty()) {
    CO_RETURN_IF_ERROR(co_await mail_->RestoreDeleted(target.id, std::move(restores.folders)));
  }
  co_return Result<>();
}

// A special use that another folder has got meanwhile stays there.
Task<Result<>> Undeleter::RestoreProperties(store::Mailbox folder, store::FolderProperties properties) {
  store::MailboxChange change{.name = folder.name, .mailbox = folder.id};
  if (properties.sort_order != 0) change.sort_order = properties.sort_order;
  const bool is_free = std::ranges::count(folders_, properties.use, &store::Mailbox::use) == 0;
  if (properties.use != store::SpecialUse::kNone && is_free) change.use = properties.use;
  if (!change.sort_order && !change.use) co_return Result<>();
  if (change.use) std::ranges::find(folders_, folder.id, &store::Mailbox::id)->use = properties.use;
  const gateway::AccountAccess owner(mail_, account_);
  co_return co_await owner.Change(std::move(change));
}

Task<Result<>> Undeleter::MoveBack(store::MailboxId from, FolderRef to, Numbers uids, base::WallTime arrived_before) {
  const store::Mailbox* const known = FindFolder(to);
  const bool is_source_there = std::ranges::find(folders_, from, &store::Mailbox::id) != folders_.end();
  if (!is_source_there || (known != nullptr && known->id == from)) co_return Result<>();
  const gateway::MailboxAccess source({mail_, account_}, from, store::right::kAll);
  ASSIGN_OR_CO_RETURN(const std::vector<store::MessageState> messages, co_await source.FindStates(std::move(uids)));
  Numbers due;
  for (const store::MessageState& message : messages) {
    if (message.internal_date < arrived_before && Spend(1)) due.push_back(message.uid);
  }
  if (due.empty()) co_return Result<>();
  ASSIGN_OR_CO_RETURN(const store::Mailbox target, co_await OpenFolder(std::move(to)));
  report_.folders[target.name].moved_back += due.size();
  if (!options_.is_dry_run) CO_RETURN_IF_ERROR(co_await mail_->Move(from, std::move(due), target.id));
  co_return Result<>();
}

bool Undeleter::Spend(std::size_t mails) {
  const bool may = options_.is_dry_run || spent_ < options_.mails_max;
  (may ? spent_ : report_.left) += mails;
  return may;
}

}  // namespace retention
