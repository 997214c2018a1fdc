// SharedMail's call that changes a mailbox in one entry.
#include "store/sharing/mailbox_change.h"

#include <utility>

#include "store/engine/engine.h"
#include "store/names.h"
#include "store/sharing/reserved_names.h"
#include "store/sharing/shared_mail.h"
#include "store/special_use.h"

namespace store {

SharedMail::Answer<> SharedMail::Change(AccountId account, std::string user, MailboxChange change) {
  using Action = MailboxChange::Action;
  const std::uint32_t name_bytes_max = engine_->options().mailbox_name_bytes_max;
  ASSIGN_OR_CO_RETURN(change.name, CanonicalMailboxName(change.name, name_bytes_max));
  const bool creates = change.action == Action::kCreate || change.action == Action::kCreateRestricted;
  if (creates && change.use == SpecialUse::kNone) change.use.reset();
  if (!user.empty() && (change.use || change.is_subscribed))
    co_return base::Error(base::Errc::kDenied, "only its owner can change the special use of a mailbox");
  if (creates) {
    CO_RETURN_IF_ERROR(CheckIsNotReserved(change.name));
    CO_RETURN_IF_ERROR(co_await RequireToCreate(account, std::move(user), change.name));
    co_return co_await ProposeChange(account, std::move(change));
  }
  if (change.action != Action::kUpdate) {
    // The refusal would tell whether the mailbox has mail.
    if (change.action == Action::kDestroy)
      CO_RETURN_IF_ERROR(co_await RequireOnName(account, user, change.name, right::kRead));
    co_return co_await DeleteBy(ProposeChange(account, change), account, std::move(user), change.name);
  }
  if (change.new_name.empty()) {
    CO_RETURN_IF_ERROR(co_await RequireOnName(account, user, change.name, right::kDeleteMailbox));
    co_return co_await ProposeChange(account, std::move(change));
  }
  ASSIGN_OR_CO_RETURN(change.new_name, CanonicalMailboxName(change.new_name, name_bytes_max));
  CO_RETURN_IF_ERROR(co_await CheckRenameIsNotReserved(store_, account, change.name, change.new_name));
  if (!user.empty())
    CO_RETURN_IF_ERROR(co_await RequireToRename(account, std::move(user), change.name, change.new_name));
  co_return co_await ProposeChange(account, std::move(change));
}

SharedMail::Answer<> SharedMail::RequireOnName(AccountId account, std::string user, std::string name, Rights needed) {
  if (user.empty()) co_return base::Result<>();
  ASSIGN_OR_CO_RETURN(const SharedMailbox found,
                      co_await Find(account, std::move(user), std::move(name), MailboxDetail::kName));
  co_return CheckRights(found.rights, needed);
}

SharedMail::Answer<> SharedMail::ProposeChange(AccountId account, MailboxChange change) {
  using Action = MailboxChange::Action;
  const MailStoreOptions& options = engine_->options();
  ChangeMailboxEntry entry{.account = NumberOf(account),
                           .action = change.action,
                           .name = change.name,
                           .mailbox = NumberOf(change.mailbox),
                           .new_name = change.new_name,
                           .use = change.use,
                           .sort_order = change.sort_order,
                           .subscribed = change.is_subscribed,
                           .names_max = options.mailboxes_per_account_max,
                           .name_bytes_max = options.mailbox_name_bytes_max};
  if (change.action == Action::kDestroy && entry.mailbox != 0) {
    const auto mailbox = MakeId<MailboxId>(PartitionOf(account), entry.mailbox);
    ASSIGN_OR_CO_RETURN(const Mailbox state, co_await store_->MailboxState(mailbox));
    ASSIGN_OR_CO_RETURN(const Usage deleted, co_await store_->DeletedUsage(mailbox));
    if (state.messages > deleted.mails) co_return MailboxHasMail();
    entry.modseq = state.highest_modseq;
  }
  if (entry.destroys()) {
    entry.keep = engine_->KeepOfNow(PartitionOf(account));
    if (!entry.keep.has_value()) entry.keep = co_await engine_->KeepIfHeld(account);
  } else {
    const std::string& new_name = change.action == Action::kUpdate ? change.new_name : change.name;
    ASSIGN_OR_CO_RETURN(entry.grants, co_await engine_->GrantsForName(account, new_name));
  }
  if (change.action == Action::kCreateRestricted) {
    // Only an entry with grants has a version at which older programs stop, and without grants nothing is restricted.
    if (!entry.grants.has_value()) {
      co_return co_await (change.use.has_value() ? store_->CreateSpecialMailbox(account, change.name, *change.use)
                                                 : store_->CreateMailbox(account, change.name));
    }
    if (!entry.use.has_value() && options.special_mailboxes) entry.use = UseOfNewName(change.name);
  }
  CO_RETURN_IF_ERROR(co_await engine_->Propose(PartitionOf(account), EntryType::kChangeMailbox, entry));
  co_return base::Result<>();
}

}  // namespace store
