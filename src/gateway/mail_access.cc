#include "gateway/mail_access.h"

#include <algorithm>

#include "gateway/client_ask.h"
#include "gateway/copy_between_accounts.h"
#include "gateway/email_log.h"
#include "gateway/sifting.h"

namespace gateway {

using async::Task;
using base::Result;

// ---- AccountAccess ----

Task<Result<store::SharedMailboxes>> AccountAccess::List() const {
  return client_->Ask<call::shared::List>(account_, user_);
}

Task<Result<store::SharedMailbox>> AccountAccess::Find(std::string name, store::MailboxDetail detail) const {
  if (is_owner()) return FindOwn(std::move(name), detail);
  return client_->Ask<call::shared::Find>(account_, user_, std::move(name), detail);
}

Task<Result<store::SharedMailbox>> AccountAccess::FindOwn(std::string name, store::MailboxDetail detail) const {
  store::SharedMailbox own{.listing = {}, .rights = store::right::kAll};
  if (detail == store::MailboxDetail::kUids) {
    ASSIGN_OR_CO_RETURN(own.listing, co_await client_->FindMailboxWithUids(account_, std::move(name)));
  } else {
    ASSIGN_OR_CO_RETURN(own.listing.mailbox, co_await client_->FindMailbox(account_, std::move(name)));
  }
  if (!own.listing.mailbox.exists) co_return base::Error(base::Errc::kNotFound, "there is no such mailbox");
  std::erase_if(own.listing.mailbox.keywords, store::IsSeenMark);
  co_return own;
}

Task<Result<>> AccountAccess::Create(std::string name) const {
  return client_->Ask<call::shared::Create>(account_, user_, std::move(name));
}

Task<Result<>> AccountAccess::CreateRestricted(std::string name, store::SpecialUse use) const {
  constexpr std::uint32_t kVersionWithRestrictedCreation = 7;
  if (client_->AllNodesHaveVersion(kVersionWithRestrictedCreation))
    return Change({.action = store::MailboxChange::Action::kCreateRestricted, .name = std::move(name), .use = use});
  if (use == store::SpecialUse::kNone) return Create(std::move(name));
  return client_->CreateSpecialMailbox(account_, std::move(name), use);
}

Task<Result<>> AccountAccess::Delete(std::string name) const {
  return client_->Ask<call::shared::Delete>(account_, user_, std::move(name));
}

Task<Result<>> AccountAccess::Rename(std::string from, std::string to) const {
  if (is_owner()) return client_->RenameMailbox(account_, std::move(from), std::move(to));
  return client_->Ask<call::shared::Rename>(account_, user_, std::move(from), std::move(to));
}

Task<Result<>> AccountAccess::Change(store::MailboxChange change) const {
  co_return co_await client_->Ask<call::shared::Change>(account_, user_, std::move(change));
}

Task<Result<std::vector<store::Grant>>> AccountAccess::ListGrants(std::string name) const {
  return client_->Ask<call::shared::ListGrants>(account_, user_, std::move(name));
}

Task<Result<>> AccountAccess::ChangeRights(std::string name, store::RightsUpdate update) const {
  return client_->Ask<call::shared::ChangeRights>(account_, user_, std::move(name), std::move(update));
}

Task<Result<std::vector<store::MailboxCandidates>>> AccountAccess::FindCandidates(
    std::vector<mail::TextFilter::Text> texts) const {
  return client_->Ask<call::FindCandidatesInAccount>(account_, std::move(texts));
}

Task<Result<std::vector<store::DocumentMatches>>> AccountAccess::FindInDocuments(store::DocumentQuery query) const {
  return client_->Ask<call::FindInDocuments>(account_, std::move(query));
}

// ---- MailboxAccess ----

Task<Result<>> MailboxAccess::RefreshRights() {
  if (is_owner()) co_return Result<>();
  ASSIGN_OR_CO_RETURN(rights_, co_await client()->Ask<call::shared::RightsOn>(id_, user()));
  co_return Result<>();
}

bool MailboxAccess::IsReadRemotely() const {
  return !client()->HasReplica(store::PartitionOf(id_));
}

Task<Result<std::vector<store::MessageState>>> MailboxAccess::ListStates(std::uint32_t first, std::uint32_t last,
                                                                         std::uint32_t limit) const {
  if (is_owner()) return client()->ListStates(id_, first, last, limit);
  return client()->Ask<call::shared::ListStates>(id_, user(), first, last, limit);
}

Task<Result<std::vector<store::MessageState>>> MailboxAccess::FindStates(Uids uids) const {
  constexpr std::uint32_t kStatesPerRead = 512;
  std::vector<store::MessageState> found;
  for (auto next = uids.begin(); next != uids.end();) {
    ASSIGN_OR_CO_RETURN(auto states, co_await ListStates(*next, uids.back(), kStatesPerRead));
    if (states.empty()) break;
    next = std::ranges::upper_bound(uids, states.back().uid);
    for (store::MessageState& state : states) {
      if (std::ranges::binary_search(uids, state.uid)) found.push_back(std::move(state));
    }
  }
  co_return found;
}

Task<Result<MailboxAccess::Uids>> MailboxAccess::ListUids() const {
  return is_owner() ? client()->ListUids(id_) : client()->Ask<call::shared::ListUids>(id_, user());
}

Task<Result<store::Usage>> MailboxAccess::DeletedUsage() const {
  return is_owner() ? client()->DeletedUsage(id_) : client()->Ask<call::shared::DeletedUsage>(id_, user());
}

Task<Result<store::Changes>> MailboxAccess::ChangesSince(std::uint64_t modseq) const {
  if (is_owner()) return client()->ChangesSince(id_, modseq);
  return client()->Ask<call::shared::ChangesSince>(id_, user(), modseq);
}

Task<Result<MailboxAccess::Uids>> MailboxAccess::ChangedUids(std::uint64_t modseq) const {
  return is_owner() ? client()->ChangedUids(id_, modseq) : ChangedUidsOfShared(modseq);
}

Task<Result<MailboxAccess::Uids>> MailboxAccess::ChangedUidsOfShared(std::uint64_t modseq) const {
  ASSIGN_OR_CO_RETURN(const store::Changes changes, co_await ChangesSince(modseq));
  Uids uids;
  for (const store::MessageState& message : changes.changed) uids.push_back(message.uid);
  co_return uids;
}

Task<Result<std::string>> MailboxAccess::ReadMessage(std::uint32_t uid, std::uint64_t offset,
                                                     std::uint64_t size) const {
  if (is_owner()) return client()->ReadMessage(id_, uid, offset, size);
  return client()->Ask<call::shared::ReadMessage>(id_, user(), uid, offset, size);
}

Task<Result<std::vector<std::optional<std::string>>>> MailboxAccess::ReadMany(Uids uids, store::MailPart part) const {
  if (is_owner()) return client()->ReadMany(id_, std::move(uids), part);
  return client()->Ask<call::shared::ReadMany>(id_, user(), std::move(uids), part);
}

Task<Result<std::vector<store::SiftedMail>>> MailboxAccess::Sift(Uids uids,
                                                                 std::shared_ptr<const mail::TextFilter> texts) const {
  if (is_owner()) return client()->Sift(id_, std::move(uids), std::move(texts));
  return SiftShared(std::move(uids), std::move(texts));
}

Task<Result<std::vector<store::SiftedMail>>> MailboxAccess::SiftShared(
    Uids uids, std::shared_ptr<const mail::TextFilter> texts) const {
  ASSIGN_OR_CO_RETURN(auto messages, co_await ReadMany(std::move(uids), store::MailPart::kWhole));
  co_return co_await SiftTexts(std::move(messages), std::move(texts));
}

Task<Result<store::FlagsStored>> MailboxAccess::StoreFlags(Uids uids, store::FlagsUpdate update) const {
  if (is_owner()) return StoreOwnFlags(std::move(uids), std::move(update));
  return client()->Ask<call::shared::StoreFlags>(id_, user(), std::move(uids), std::move(update));
}

Task<Result<store::FlagsStored>> MailboxAccess::StoreOwnFlags(Uids uids, store::FlagsUpdate update) const {
  if (update.unchanged_since.has_value()) {
    co_return co_await client()->StoreFlagsIf(id_, std::move(uids), update.change, std::move(update.flags),
                                              *update.unchanged_since);
  }
  store::FlagsStored stored;
  ASSIGN_OR_CO_RETURN(stored.changed,
                      co_await client()->StoreFlags(id_, std::move(uids), update.change, std::move(update.flags)));
  co_return stored;
}

Task<Result<MailboxAccess::Uids>> MailboxAccess::Expunge(Uids uids, bool only_deleted) const {
  if (is_owner()) return client()->Expunge(id_, std::move(uids), only_deleted);
  return client()->Ask<call::shared::Expunge>(id_, user(), std::move(uids), only_deleted);
}

Task<Result<MailboxAccess::Uids>> MailboxAccess::ExpungeCopies(Uids uids, store::KeptCopies kept) const {
  return client()->Ask<call::shared::ExpungeCopies>(id_, user(), std::move(uids), std::move(kept));
}

Task<Result<std::uint32_t>> MailboxAccess::Stage(store::StagedMessage message, replog::Body body) const {
  return client()->Ask<call::shared::Stage>(id_, user(), std::move(message), std::move(body));
}

Task<Result<store::Copied>> MailboxAccess::Commit(Uids numbers) const {
  return client()->Ask<call::shared::Commit>(id_, user(), std::move(numbers));
}

Task<Result<store::Copied>> MailboxAccess::CopyTo(MailboxAccess to, Uids uids, bool is_move) const {
  // A copy within the store keeps all flags. Staging drops those that the user may not set (RFC 4314 §4).
  if (account_.id() != to.account_.id() || !store::HasAll(to.rights_, store::right::kAllFlags)) {
    return CopyBetweenAccounts(*this, std::move(to), std::move(uids), is_move);
  }
  if (!is_owner()) return client()->Ask<call::shared::Copy>(id_, user(), std::move(uids), to.id_, is_move);
  return is_move ? client()->Move(id_, std::move(uids), to.id_) : client()->Copy(id_, std::move(uids), to.id_);
}

}  // namespace gateway
