// SharedMail's calls about messages.
#include <algorithm>
#include <iterator>
#include <utility>

#include "store/engine/engine.h"
#include "store/flags.h"
#include "store/hidden_folders.h"
#include "store/index/message_rows.h"
#include "store/index/query_rows.h"
#include "store/log/results.h"
#include "store/sharing/shared_mail.h"
#include "store/sharing/user_access.h"
#include "store/sharing/user_view.h"

namespace store {
namespace {

static_assert(SharedMail::kCommittedAtOnce == kUidsPerEntryMax);

struct Permission {
  std::uint32_t account = 0;
  Rights rights = 0;
};

base::Result<Permission> QueryPermission(const ReadView& view, MailboxId mailbox, const std::string& user) {
  ASSIGN_OR_RETURN(const MailboxRow row, ExistingMailbox(view, mailbox));
  // A right on all mailboxes must not reach a calendar by its id.
  if (IsCollectionFolder(row.name)) return NoMailbox();
  ASSIGN_OR_RETURN(const UserAccess access,
                   QueryAccess(view, MakeId<AccountId>(PartitionOf(mailbox), row.account), user));
  return Permission{.account = row.account, .rights = access.On(row.uid_validity)};
}

async::Task<base::Result<Permission>> FindPermission(MailStore::Engine* engine, MailboxId mailbox, std::string user) {
  return engine->Read(PartitionOf(mailbox), [mailbox, user = std::move(user)](const ReadView& view) {
    return QueryPermission(view, mailbox, user);
  });
}

bool IsEmpty(const Flags& flags) {
  return flags.system == 0 && flags.keywords.empty();
}

}  // namespace

SharedMail::Answer<Rights> SharedMail::Require(MailboxId mailbox, std::string user, Rights needed) {
  if (user.empty()) co_return right::kAll;
  ASSIGN_OR_CO_RETURN(const Permission permission, co_await FindPermission(engine_, mailbox, std::move(user)));
  CO_RETURN_IF_ERROR(CheckRights(permission.rights, needed));
  co_return permission.rights;
}

SharedMail::Answer<Rights> SharedMail::RightsOn(MailboxId mailbox, std::string user) {
  return Require(mailbox, std::move(user), 0);
}

SharedMail::Answer<std::vector<MessageState>> SharedMail::ListStates(MailboxId mailbox, std::string user,
                                                                     std::uint32_t first, std::uint32_t last,
                                                                     std::uint32_t limit) {
  CO_RETURN_IF_ERROR(co_await Require(mailbox, user, right::kRead));
  ASSIGN_OR_CO_RETURN(std::vector<MessageState> states, co_await store_->ListStates(mailbox, first, last, limit));
  UserView(user).ShowAll(&states);
  co_return states;
}

SharedMail::Answer<SharedMail::Uids> SharedMail::ListUids(MailboxId mailbox, std::string user) {
  CO_RETURN_IF_ERROR(co_await Require(mailbox, std::move(user), right::kRead));
  co_return co_await store_->ListUids(mailbox);
}

SharedMail::Answer<Usage> SharedMail::DeletedUsage(MailboxId mailbox, std::string user) {
  CO_RETURN_IF_ERROR(co_await Require(mailbox, std::move(user), right::kRead));
  co_return co_await store_->DeletedUsage(mailbox);
}

SharedMail::Answer<Changes> SharedMail::ChangesSince(MailboxId mailbox, std::string user, std::uint64_t modseq) {
  CO_RETURN_IF_ERROR(co_await Require(mailbox, user, right::kRead));
  ASSIGN_OR_CO_RETURN(Changes changes, co_await store_->ChangesSince(mailbox, modseq));
  UserView(user).ShowAll(&changes.changed);
  co_return changes;
}

SharedMail::Answer<std::string> SharedMail::ReadMessage(MailboxId mailbox, std::string user, std::uint32_t uid,
                                                        std::uint64_t offset, std::uint64_t size) {
  CO_RETURN_IF_ERROR(co_await Require(mailbox, std::move(user), right::kRead));
  co_return co_await store_->ReadMessage(mailbox, uid, offset, size);
}

SharedMail::Answer<std::vector<std::optional<std::string>>> SharedMail::ReadMany(MailboxId mailbox, std::string user,
                                                                                 Uids uids, MailPart part) {
  CO_RETURN_IF_ERROR(co_await Require(mailbox, std::move(user), right::kRead));
  co_return co_await store_->ReadMany(mailbox, std::move(uids), part);
}

SharedMail::Answer<FlagsStored> SharedMail::StoreFlags(MailboxId mailbox, std::string user, Uids uids,
                                                       FlagsUpdate update) {
  ASSIGN_OR_CO_RETURN(const Rights rights, co_await Require(mailbox, user, right::kRead));
  const UserView view(user);
  ASSIGN_OR_CO_RETURN(const Flags flags, NormalizeFlags(view.Stored(update.flags, rights)));
  const bool names_only_others = update.change != FlagsChange::kReplace && IsEmpty(flags) && !IsEmpty(update.flags);
  if (names_only_others || (rights & right::kAllFlags) == 0) {
    co_return base::Error(base::Errc::kDenied, "you do not have the right to change these flags");
  }
  StoreSharedFlagsEntry entry{.store = {.change = {.mailbox = NumberOf(mailbox),
                                                   .change = static_cast<std::uint8_t>(update.change),
                                                   .flags = FlagsOfEntry(flags),
                                                   .uids = {}},
                                        .unchanged_since = update.unchanged_since.value_or(UINT64_MAX)},
                              .scope = view.ScopeOf(rights)};
  uids = SortedOnce(std::move(uids));
  FlagsStored stored;
  for (std::size_t at = 0; at < uids.size(); at += kChangedAtOnce) {
    entry.store.change.uids = OneEntry(uids, at);
    ASSIGN_OR_CO_RETURN(const std::string applied,
                        co_await engine_->Propose(PartitionOf(mailbox), EntryType::kStoreSharedFlags, entry));
    ASSIGN_OR_CO_RETURN(FlagsStored part, DecodeFlagsStored(applied));
    view.ShowAll(&part.changed);
    std::ranges::move(part.changed, std::back_inserter(stored.changed));
    std::ranges::move(part.modified, std::back_inserter(stored.modified));
  }
  co_return stored;
}

SharedMail::Answer<SharedMail::Uids> SharedMail::Expunge(MailboxId mailbox, std::string user, Uids uids,
                                                         bool only_deleted) {
  const Rights needed = right::kRead | right::kExpunge | (only_deleted ? 0 : right::kDeleteMessage);
  CO_RETURN_IF_ERROR(co_await Require(mailbox, std::move(user), needed));
  co_return co_await store_->Expunge(mailbox, std::move(uids), only_deleted);
}

SharedMail::Answer<SharedMail::Uids> SharedMail::ExpungeCopies(MailboxId mailbox, std::string user, Uids uids,
                                                               KeptCopies kept) {
  const replog::PartitionId partition = PartitionOf(mailbox);
  if (PartitionOf(kept.mailbox) != partition || kept.uids.size() != uids.size() || SortedOnce(uids) != uids)
    co_return base::Error(base::Errc::kInvalid, "the copies do not match the messages");
  CO_RETURN_IF_ERROR(co_await Require(kept.mailbox, user, right::kRead));
  CO_RETURN_IF_ERROR(co_await Require(mailbox, user, right::kRead | right::kExpunge | right::kDeleteMessage));
  std::optional<EntryKeep> keep = engine_->KeepOfNow(partition);
  if (!keep.has_value()) keep = co_await engine_->KeepIfHeld(mailbox);
  Uids gone;
  for (std::size_t at = 0; at < uids.size(); at += kChangedAtOnce) {
    const ExpungeCopiesEntry entry{NumberOf(mailbox), OneEntry(uids, at), NumberOf(kept.mailbox),
                                   OneEntry(kept.uids, at), keep};
    ASSIGN_OR_CO_RETURN(const std::string applied,
                        co_await engine_->Propose(partition, EntryType::kExpungeCopies, entry));
    ASSIGN_OR_CO_RETURN(const Uids part, DecodeUidsResult(applied));
    gone.insert(gone.end(), part.begin(), part.end());
  }
  co_return gone;
}

SharedMail::Answer<Copied> SharedMail::Copy(MailboxId from, std::string user, Uids uids, MailboxId to, bool is_move) {
  if (PartitionOf(from) != PartitionOf(to))
    co_return base::Error(base::Errc::kInvalid, "the mailboxes lie in two partitions");
  ASSIGN_OR_CO_RETURN(const Permission source, co_await FindPermission(engine_, from, user));
  CO_RETURN_IF_ERROR(
      CheckRights(source.rights, right::kRead | (is_move ? right::kDeleteMessage | right::kExpunge : 0)));
  ASSIGN_OR_CO_RETURN(const Permission target, co_await FindPermission(engine_, to, std::move(user)));
  CO_RETURN_IF_ERROR(CheckRights(target.rights, right::kInsert));
  if (source.account != target.account)
    co_return base::Error(base::Errc::kInvalid, "the mailboxes belong to two accounts");
  co_return co_await (is_move ? store_->Move(from, std::move(uids), to) : store_->Copy(from, std::move(uids), to));
}

SharedMail::Answer<std::uint32_t> SharedMail::Stage(MailboxId mailbox, std::string user, StagedMessage message,
                                                    replog::Body body) {
  ASSIGN_OR_CO_RETURN(const Rights rights, co_await Require(mailbox, user, right::kInsert));
  CO_RETURN_IF_ERROR(co_await engine_->CheckTakesUploads(mailbox));
  // A copy from a mailbox that its owner shares must not bring the seen marks of others along.
  std::erase_if(message.flags.keywords, IsSeenMark);
  ASSIGN_OR_CO_RETURN(const Flags flags,
                      NormalizeFlags(user.empty() ? message.flags : UserView(user).Stored(message.flags, rights)));
  const StageEntry entry{.append = {.mailbox = NumberOf(mailbox),
                                    .flags = FlagsOfEntry(flags),
                                    .date_us = base::MicrosOf(message.internal_date)},
                         .time_us = base::MicrosOf(engine_->clock().WallNow()),
                         .earlier = message.earlier,
                         .quota = engine_->QuotaOfEntry(true)};
  replog::Draft draft{.type = static_cast<std::uint8_t>(EntryType::kStage),
                      .stream = engine_->StreamOf(mailbox),
                      .meta = EncodeEntry(entry),
                      .body = std::move(body)};
  ASSIGN_OR_CO_RETURN(const std::string applied,
                      co_await engine_->ProposeDraft(PartitionOf(mailbox), std::move(draft)));
  ASSIGN_OR_CO_RETURN(const Uids numbers, DecodeUidsResult(applied));
  co_return numbers.front();
}

SharedMail::Answer<Copied> SharedMail::Commit(MailboxId mailbox, std::string user, Uids numbers) {
  CO_RETURN_IF_ERROR(co_await Require(mailbox, std::move(user), right::kInsert));
  co_return co_await engine_->Restore(PartitionOf(mailbox),
                                      {.mailbox = NumberOf(mailbox), .is_staged = true, .numbers = std::move(numbers)});
}

}  // namespace store
