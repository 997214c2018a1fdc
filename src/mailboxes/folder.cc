#include "mailboxes/folder.h"

#include <algorithm>
#include <utility>

#include "async/hop.h"
#include "base/check.h"
#include "gateway/email_log.h"
#include "gateway/sharing.h"
#include "mailboxes/mailboxes.h"

namespace mailboxes {

using async::Task;
using base::Result;

Folder::Folder(Mailboxes* user, MailboxAccess access, std::string owner, const store::Mailbox& mailbox)
    : MailboxAccess(std::move(access)),
      user_(user),
      owner_(std::move(owner)),
      name_(mailbox.name),
      role_(filter::RoleOf(mailbox.name, mailbox.use)) {}

Task<Result<>> Folder::ConfirmRightToRead() {
  CO_RETURN_IF_ERROR(co_await RefreshRights());
  co_return Require(store::right::kRead);
}

Task<Result<>> Folder::ChangeRights(store::RightsUpdate update) const {
  CO_RETURN_IF_ERROR(Require(store::right::kAdminister));
  // Rights can be taken from an account that is gone.
  const bool grants = update.rights != 0 && update.change != store::FlagsChange::kRemove;
  if (update.user == store::kAnyone) {
    co_return co_await gateway::ChangeRightsOfAnyone(&user_->client_, {.id = account().id(), .address = owner_}, grants,
                                                     account().ChangeRights(name_, std::move(update)));
  }
  if (grants || update.user == owner_)
    CO_RETURN_IF_ERROR(co_await gateway::IntroduceOwner(&user_->client_, owner_, update.user));
  co_return co_await account().ChangeRights(name_, std::move(update));
}

Task<Result<store::Candidates>> Folder::FindCandidates(std::vector<mail::TextFilter::Text> texts) const {
  // The index checks no rights, and without candidates no later call would. An empty result tells something too.
  if (!is_owner()) CO_RETURN_IF_ERROR(co_await ListStates(1, 1, 1));
  // Without an answer all messages are read, which reports any fault of the store.
  co_return (co_await user_->client_.FindCandidates(id(), std::move(texts))).value_or(store::Candidates());
}

Task<std::vector<store::MailboxCandidates>> Folder::FindCandidatesInAccount(
    std::vector<mail::TextFilter::Text> texts) const {
  co_return (co_await account().FindCandidates(std::move(texts))).value_or(std::vector<store::MailboxCandidates>());
}

Task<std::vector<store::DocumentMatches>> Folder::FindInDocuments(store::DocumentQuery query) const {
  co_return (co_await account().FindInDocuments(std::move(query))).value_or(std::vector<store::DocumentMatches>());
}

Task<void> Folder::WaitForChange(std::uint64_t modseq, std::chrono::milliseconds timeout) const {
  return user_->services_->client->WaitForChange(id(), modseq, timeout);
}

Task<Result<std::vector<store::MessageIds>>> Folder::FindIds(Uids uids, bool wants_threads) const {
  const gateway::EmailLog log(&user_->client_, account().id());
  co_return co_await log.FindIds(id(), account().user(), std::move(uids), wants_threads);
}

Task<Result<std::vector<store::Message>>> Folder::ListMessages(std::uint32_t first, std::uint32_t limit) const {
  CHECK(is_owner());
  return user_->client_.ListMessages(id(), first, UINT32_MAX, limit);
}

Task<Result<std::uint32_t>> Folder::CountFrom(std::uint32_t first) const {
  CHECK(is_owner());
  return user_->client_.CountFrom(id(), first);
}

Task<std::optional<std::vector<store::MessageState>>> Folder::GuessStates(std::uint32_t first, std::uint32_t last,
                                                                          std::uint32_t limit) const {
  CHECK(is_owner());
  return user_->client_.GuessStates(id(), first, last, limit);
}

Task<Result<store::FlagsStored>> Folder::StoreFlags(Uids uids, store::FlagsUpdate update) const {
  const bool trains = update.change != store::FlagsChange::kRemove && is_learned_from();
  const std::optional<filter::Label> label = trains ? filter::LabelOfFlags(update.flags, role_) : std::nullopt;
  const bool marks_read = trains && role_ == filter::FolderRole::kOrdinary && filter::IsRead(update.flags);
  Result<store::FlagsStored> stored = co_await MailboxAccess::StoreFlags(std::move(uids), std::move(update));
  if (!stored) co_return stored;
  Uids labelled;
  Uids read;
  for (const store::MessageState& message : stored->changed) {
    if (label) labelled.push_back(message.uid);
    if (marks_read && message.modseq != message.modseq_before && filter::IsRead(message.flags))
      read.push_back(message.uid);
  }
  Train(label, std::move(labelled));
  Train(filter::Label::kRead, std::move(read));
  co_return stored;
}

bool Folder::is_learned_from() const {
  return is_owner() && user_->services_->labels != nullptr;
}

void Folder::Train(std::optional<filter::Label> label, Uids uids) const {
  if (!label || uids.empty() || !is_learned_from()) return;
  filter::LabelledMails mails{.account = owner_, .mailbox = id(), .uids = std::move(uids), .label = *label};
  async::PostTo(user_->client_.home(), [labels = user_->services_->labels, mails = std::move(mails)]() mutable {
    labels->Add(std::move(mails));
  });
}

bool Folder::IsLedHere() const {
  return user_->client_.MayRead(store::PartitionOf(id()));
}

bool Folder::IsLedElsewhere() const {
  return !user_->client_.IsHere(store::PartitionOf(id()));
}

Task<std::uint32_t> Folder::FirstRecent(std::optional<std::uint32_t> claimed_below) const {
  if (!is_owner()) co_return UINT32_MAX;
  const Services* const services = user_->services_;
  // This node may remember more than a new leader of the partition.
  const std::uint32_t here = services->recent->First(id(), claimed_below);
  if (!services->far_recent) co_return here;
  const std::optional<gateway::RecentAnswer> told = user_->fence_.RecentOf(id());
  if (told && told->claimed_below >= claimed_below.value_or(0)) co_return std::max(here, told->first);
  // A call of its own is needed if the leader is too old for fenced calls, if this node has no replica in which to look
  // up the folder, or if mail has come since the first claim.
  const std::uint32_t far = co_await services->far_recent(id(), claimed_below);
  // If nobody else has claimed any of that mail, the two claims are one.
  co_return std::max(here, told && told->claimed_below == far ? told->first : far);
}

void Folder::PrefetchRecent(bool claims) const {
  if (is_owner() && IsLedElsewhere()) user_->fence_.AskAlong({.mailbox = id(), .claims = claims});
}

}  // namespace mailboxes
