// SharedMail's calls about mailboxes and their rights.
#include <algorithm>
#include <chrono>
#include <functional>
#include <utility>

#include "base/bytes.h"
#include "store/account_record.h"
#include "store/emails/email_queries.h"
#include "store/engine/engine.h"
#include "store/index/message_rows.h"
#include "store/index/query_rows.h"
#include "store/names.h"
#include "store/sharing/shared_mail.h"
#include "store/sharing/user_access.h"
#include "store/sharing/user_view.h"

namespace store {
namespace {

constexpr std::chrono::seconds kAccountWait{30};

const Mailbox* FindExisting(const std::vector<Mailbox>& mailboxes, std::string_view name) {
  const auto found = std::ranges::find(mailboxes, name, &Mailbox::name);
  return found != mailboxes.end() && found->exists ? &*found : nullptr;
}

// The UIDVALIDITY of the nearest mailbox above the name; kAllMailboxes if there is none.
std::uint32_t ParentOf(const std::vector<Mailbox>& mailboxes, std::string_view name) {
  std::uint32_t nearest = kAllMailboxes;
  for (const std::string_view parent : ParentNames(name)) {
    if (const Mailbox* const mailbox = FindExisting(mailboxes, parent)) nearest = mailbox->uid_validity;
  }
  return nearest;
}

base::Error MayNotCreate() {
  return base::Error(base::Errc::kDenied, "you do not have the right to create a mailbox there");
}

// The error is the same whether the parent is missing or hidden, or the name is taken by a hidden mailbox.
base::Result<> CheckMayCreate(const UserAccess& access, const std::vector<Mailbox>& lineage, std::string_view name) {
  const Mailbox* const taken = FindExisting(lineage, name);
  const bool is_hidden = taken != nullptr && !CheckRights(access.On(taken->uid_validity), 0);
  if (is_hidden || !HasAll(access.On(ParentOf(lineage, name)), right::kCreate)) return MayNotCreate();
  return {};
}

SharedMailbox NameOnly(const Mailbox& mailbox, Rights rights) {
  return {.listing = {.mailbox = {.id = mailbox.id,
                                  .name = mailbox.name,
                                  .uid_validity = mailbox.uid_validity,
                                  .keywords = {}},
                      .uids = {}},
          .rights = rights};
}

struct Unseen {
  std::uint32_t count = 0;
  std::optional<std::uint32_t> first;
};

base::Result<Unseen> QueryUnseen(const ReadView& view, MailboxId mailbox, const std::string& seen_mark) {
  ASSIGN_OR_RETURN(const std::vector<std::string> keywords, QueryKeywords(view, mailbox));
  const auto position = static_cast<std::uint16_t>(std::ranges::find(keywords, seen_mark) - keywords.begin());
  Unseen unseen;
  RETURN_IF_ERROR(ForEachMessage(view, mailbox, 1, [&](std::uint32_t uid, const MessageRow& row) {
    if (!std::ranges::binary_search(row.keywords, position) && unseen.count++ == 0) unseen.first = uid;
    return true;
  }));
  return unseen;
}

Rights Changed(Rights rights, const RightsUpdate& update) {
  if (update.change == FlagsChange::kReplace) return update.rights;
  return update.change == FlagsChange::kAdd ? rights | update.rights : rights & ~update.rights;
}

base::Result<> ApplyRightsUpdate(const RightsUpdate& update, std::uint32_t uid_validity, AccessList* list) {
  const Grant grant{update.user, uid_validity,
                    Changed(list->RightsOf(update.user, uid_validity), update) & right::kAll};
  // Taking rights from a user who is shut out must not end the exception.
  if (update.change != FlagsChange::kReplace && std::ranges::count(list->grants, grant) > 0) return {};
  RETURN_IF_ERROR(list->Set(grant));
  // DELETEACL removes an entry. An exception in its place would shut the user out, and GETACL could not show it.
  if (grant.rights == 0 && list->RightsOf(grant.user, kAllMailboxes) == 0) std::erase(list->grants, grant);
  return {};
}

// Only equality matters, so nodes whose hashes differ merely cause a needless read.
base::Result<std::uint64_t> QueryDigest(const ReadView& view, AccountId account) {
  ASSIGN_OR_RETURN(const Account owner, QueryAccountById(view, account));
  ASSIGN_OR_RETURN(const std::vector<Mailbox> mailboxes, QueryMailboxes(view, account));
  ASSIGN_OR_RETURN(const LogRow log, QueryLogRow(view, account));
  // A new special use or sort order shows in nothing else until it is logged.
  const bool has_new_names =
      view.GetRow<QuotaRow>(QuotaKey(PartitionOf(account), NumberOf(account))).value_or(QuotaRow()).emails.has_names;
  std::string state;
  base::Encoder out(state);
  out.Text(owner.address);
  out.U64(owner.values_revision);
  out.U64(log.state.era);
  out.Varint(log.state.number);
  out.U8(has_new_names ? 1 : 0);
  for (const Mailbox& mailbox : mailboxes) {
    out.Text(mailbox.name);
    out.U8(mailbox.subscribed ? 1 : 0);
    out.U64(mailbox.id.value());
    out.Varint(mailbox.uid_validity);
    out.Varint(mailbox.uid_next);
    out.Varint(mailbox.highest_modseq);
  }
  return std::hash<std::string>()(state);
}

// The mailboxes that have this name or lie above it. A list of all would make many changes cost their square.
async::Task<base::Result<std::vector<Mailbox>>> FindLineage(MailStore* store, AccountId account, std::string name) {
  std::vector<std::string_view> names = ParentNames(name);
  names.push_back(name);
  std::vector<Mailbox> lineage;
  for (const std::string_view one : names) {
    base::Result<Mailbox> found = co_await store->FindMailbox(account, std::string(one));
    if (!found.has_value() && found.error().code() != base::Errc::kNotFound) co_return std::move(found).error();
    if (found.has_value() && found->exists) lineage.push_back(*std::move(found));
  }
  co_return lineage;
}

base::Result<bool> QueryIsInTree(const ReadView& view, AccountId account, const std::string& name) {
  const auto row = view.GetRow<NameRow>(RowKey(PartitionOf(account), RowKind::kName).U32(NumberOf(account)).Text(name));
  if (!row.has_value() && row.error().code() != base::Errc::kNotFound) return base::Error(row.error());
  return row.has_value() && row->in_tree();
}

bool MayDeleteEveryMailbox(const UserAccess& access) {
  const auto may_delete = [&access](std::uint32_t which) { return HasAll(access.On(which), right::kDeleteMailbox); };
  return may_delete(kAllMailboxes) && std::ranges::all_of(access.list.grants, may_delete, &Grant::uid_validity);
}

}  // namespace

base::Result<> CheckRights(Rights rights, Rights needed) {
  if ((rights & ~right::kPost) == 0) return NoMailbox();
  if (HasAll(rights, needed)) return {};
  return base::Error(base::Errc::kDenied,
                     "you lack the right \"" + FormatRights(needed & ~rights) + "\" on this mailbox");
}

SharedMail::Answer<SharedMailboxes> SharedMail::List(AccountId account, std::string user) {
  ASSIGN_OR_CO_RETURN(const std::vector<Mailbox> mailboxes, co_await store_->ListMailboxes(account));
  ASSIGN_OR_CO_RETURN(UserAccess access, co_await ReadAccess(account, user));
  std::erase_if(access.list.grants, [&user](const Grant& grant) {
    return grant.user != user && grant.user != kAnyone && !grant.user.starts_with('@');
  });
  SharedMailboxes visible{.is_team = access.list.is_team};
  for (const Mailbox& mailbox : mailboxes) {
    const Rights rights = access.On(mailbox.uid_validity);
    if (!mailbox.exists || !HasAll(rights, right::kLookup)) continue;
    Mailbox& shown = visible.mailboxes.emplace_back(NameOnly(mailbox, rights)).listing.mailbox;
    if (!HasAll(rights, right::kRead)) continue;
    shown.uid_next = mailbox.uid_next;
    shown.highest_modseq = mailbox.highest_modseq;
    shown.messages = mailbox.messages;
  }
  co_return visible;
}

SharedMail::Answer<std::uint64_t> SharedMail::WaitForChange(AccountId account, std::uint64_t digest) {
  const auto query = [account](const ReadView& view) { return QueryDigest(view, account); };
  ChangeWaiters::Watch watch(&engine_->account_waiters(), WatchKeyOf(account));
  ASSIGN_OR_CO_RETURN(const std::uint64_t now, co_await engine_->Read(PartitionOf(account), query));
  if (now != digest) co_return now;
  co_await watch.Wait(kAccountWait);
  co_return co_await engine_->Read(PartitionOf(account), query);
}

SharedMail::Answer<SharedMailbox> SharedMail::Find(AccountId account, std::string user, std::string name,
                                                   MailboxDetail detail) {
  base::Result<Mailbox> found = co_await store_->FindMailbox(account, name);
  if (found.has_value() ? !found->exists : found.error().code() == base::Errc::kNotFound) co_return NoMailbox();
  ASSIGN_OR_CO_RETURN(Mailbox mailbox, std::move(found));
  ASSIGN_OR_CO_RETURN(const Rights rights,
                      co_await Require(mailbox.id, user, detail == MailboxDetail::kName ? 0 : right::kRead));
  if (detail == MailboxDetail::kName) co_return NameOnly(mailbox, rights);
  SharedMailbox shared{.listing = {.mailbox = mailbox, .uids = {}}, .rights = rights};
  if (detail == MailboxDetail::kUids) {
    ASSIGN_OR_CO_RETURN(shared.listing, co_await store_->FindMailboxWithUids(account, std::move(name)));
    // The name may have gone to another mailbox since the rights were checked.
    if (shared.listing.mailbox.id != mailbox.id) co_return NoMailbox();
  }
  shared.listing.mailbox.subscribed = false;
  shared.listing.mailbox.use = SpecialUse::kNone;
  std::erase_if(shared.listing.mailbox.keywords, IsSeenMark);
  CO_RETURN_IF_ERROR(co_await CountUnseen(std::move(user), &shared.listing));
  co_return shared;
}

SharedMail::Answer<> SharedMail::CountUnseen(std::string user, MailboxListing* listing) {
  const MailboxId id = listing->mailbox.id;
  const auto query = [id, mark = UserView(user).seen_mark()](const ReadView& view) {
    return QueryUnseen(view, id, mark);
  };
  const bool is_large = listing->mailbox.messages > kReadQuickly;
  ASSIGN_OR_CO_RETURN(const Unseen unseen, co_await (is_large ? engine_->Scan(PartitionOf(id), query)
                                                              : engine_->Read(PartitionOf(id), query)));
  listing->mailbox.unseen = std::min(unseen.count, listing->mailbox.messages);
  listing->first_unseen = unseen.first;
  co_return base::Result<>();
}

SharedMail::Answer<> SharedMail::Create(AccountId account, std::string user, std::string name) {
  CO_RETURN_IF_ERROR(co_await RequireToCreate(account, std::move(user), name));
  co_return co_await store_->CreateMailbox(account, std::move(name));
}

SharedMail::Answer<> SharedMail::RequireToCreate(AccountId account, std::string user, std::string name) {
  if (user.empty()) co_return base::Result<>();
  ASSIGN_OR_CO_RETURN(const UserAccess access, co_await ReadAccess(account, std::move(user)));
  ASSIGN_OR_CO_RETURN(name, CanonicalMailboxName(name, engine_->options().mailbox_name_bytes_max));
  ASSIGN_OR_CO_RETURN(const std::vector<Mailbox> lineage, co_await FindLineage(store_, account, name));
  co_return CheckMayCreate(access, lineage, name);
}

SharedMail::Answer<> SharedMail::Delete(AccountId account, std::string user, std::string name) {
  Answer<> act = store_->DeleteMailbox(account, name);
  return DeleteBy(std::move(act), account, std::move(user), std::move(name));
}

SharedMail::Answer<> SharedMail::DeleteBy(Answer<> act, AccountId account, std::string user, std::string name) {
  ASSIGN_OR_CO_RETURN(const UserAccess access, co_await ReadAccess(account, user));
  if (user.empty() && access.list.grants.empty()) co_return co_await std::move(act);
  const base::Result<Mailbox> doomed = co_await store_->FindMailbox(account, name);
  if (!doomed.has_value() && doomed.error().code() != base::Errc::kNotFound) co_return base::Error(doomed.error());
  const bool exists = doomed.has_value() && doomed->exists;
  if (!user.empty()) {
    CO_RETURN_IF_ERROR(CheckRights(exists ? access.On(doomed->uid_validity) : 0, right::kDeleteMailbox));
  }
  if (!exists) co_return co_await std::move(act);
  const std::uint32_t gone = doomed->uid_validity;
  ASSIGN_OR_CO_RETURN(const std::vector<Mailbox> lineage, co_await FindLineage(store_, account, doomed->name));
  const std::uint32_t parent = ParentOf(lineage, doomed->name);
  CO_RETURN_IF_ERROR(co_await EditAccessList(
      account, [parent, gone](AccessList& edited) { return edited.KeepRestrictions(parent, gone); }));
  CO_RETURN_IF_ERROR(co_await std::move(act));
  // Grants that are left behind do no harm: no other mailbox gets this UIDVALIDITY.
  base::Ignore(co_await EditAccessList(account, [gone](AccessList& edited) {
    std::erase_if(edited.grants, [gone](const Grant& grant) { return grant.uid_validity == gone; });
    return base::Result<>();
  }));
  co_return base::Result<>();
}

SharedMail::Answer<> SharedMail::Rename(AccountId account, std::string user, std::string from, std::string to) {
  CO_RETURN_IF_ERROR(co_await RequireToRename(account, std::move(user), from, to));
  co_return co_await store_->RenameMailbox(account, std::move(from), std::move(to));
}

SharedMail::Answer<> SharedMail::RequireToRename(AccountId account, std::string user, std::string from,
                                                 std::string to) {
  ASSIGN_OR_CO_RETURN(from, CanonicalMailboxName(from, engine_->options().mailbox_name_bytes_max));
  ASSIGN_OR_CO_RETURN(to, CanonicalMailboxName(to, engine_->options().mailbox_name_bytes_max));
  ASSIGN_OR_CO_RETURN(const UserAccess access, co_await ReadAccess(account, std::move(user)));
  // The mailboxes below it matter only if the user may lack a right on one.
  ASSIGN_OR_CO_RETURN(
      std::vector<Mailbox> mailboxes,
      co_await (MayDeleteEveryMailbox(access) ? FindLineage(store_, account, from) : store_->ListMailboxes(account)));
  ASSIGN_OR_CO_RETURN(const std::vector<Mailbox> above_target, co_await FindLineage(store_, account, to));
  mailboxes.insert(mailboxes.end(), above_target.begin(), above_target.end());
  const Mailbox* const renamed = FindExisting(mailboxes, from);
  CO_RETURN_IF_ERROR(CheckRights(renamed == nullptr ? 0 : access.On(renamed->uid_validity), right::kDeleteMailbox));
  CO_RETURN_IF_ERROR(CheckMayCreate(access, above_target, to));
  const bool takes_others_along = std::ranges::any_of(mailboxes, [&](const Mailbox& mailbox) {
    return mailbox.exists && IsBelow(mailbox.name, from) &&
           !HasAll(access.On(mailbox.uid_validity), right::kDeleteMailbox);
  });
  if (FindExisting(above_target, to) == nullptr) {
    // The store refuses a name that is only a parent as existing, though all mailboxes below it may be hidden.
    ASSIGN_OR_CO_RETURN(const bool is_parent,
                        co_await engine_->Read(PartitionOf(account), [account, to](const ReadView& view) {
                          return QueryIsInTree(view, account, to);
                        }));
    if (is_parent) co_return MayNotCreate();
  }
  // To rename the INBOX would move all its mail.
  if (takes_others_along || from == kInbox)
    co_return base::Error(base::Errc::kDenied, "only its owner can rename this mailbox");
  co_return base::Result<>();
}

SharedMail::Answer<std::vector<Grant>> SharedMail::ListGrants(AccountId account, std::string user, std::string name) {
  ASSIGN_OR_CO_RETURN(const SharedMailbox found, co_await Find(account, user, std::move(name), MailboxDetail::kName));
  const std::uint32_t uid_validity = found.listing.mailbox.uid_validity;
  ASSIGN_OR_CO_RETURN(const UserAccess access, co_await ReadAccess(account, std::move(user)));
  CO_RETURN_IF_ERROR(CheckRights(access.On(uid_validity), right::kAdminister));
  co_return access.list.GrantsOn(uid_validity);
}

SharedMail::Answer<> SharedMail::ChangeRights(AccountId account, std::string user, std::string name,
                                              RightsUpdate update) {
  ASSIGN_OR_CO_RETURN(const SharedMailbox found, co_await Find(account, user, std::move(name), MailboxDetail::kName));
  const std::uint32_t uid_validity = found.listing.mailbox.uid_validity;
  ASSIGN_OR_CO_RETURN(UserAccess access, co_await ReadAccess(account, std::move(user)));
  co_return co_await EditAccessList(account, [&](AccessList& list) -> base::Result<> {
    access.list = list;
    RETURN_IF_ERROR(CheckRights(access.On(uid_validity), right::kAdminister));
    return ApplyRightsUpdate(update, uid_validity, &list);
  });
}

SharedMail::Answer<UserAccess> SharedMail::ReadAccess(AccountId account, std::string user) {
  return engine_->Read(PartitionOf(account), [account, user = std::move(user)](const ReadView& view) {
    return QueryAccess(view, account, user);
  });
}

SharedMail::Answer<> SharedMail::EditAccessList(AccountId account, AccessListEdit edit) {
  const RecordEdit<AccessList> edit_record = [&edit](std::optional<AccessList>& record) -> base::Result<> {
    if (!record.has_value()) record.emplace();
    RETURN_IF_ERROR(edit(*record));
    if (*record == AccessList()) record.reset();
    return {};
  };
  co_return co_await UpdateValue<AccessList>(store_, account, std::string(AccessList::kName), edit_record);
}

}  // namespace store
