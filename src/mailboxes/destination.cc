#include "mailboxes/destination.h"

#include <fmt/format.h>

#include "base/check.h"
#include "store/sharing/user_view.h"

namespace mailboxes {

using async::Task;
using base::Errc;
using base::Error;
using base::Result;

Task<Result<Destination>> Destination::Open(Mailboxes* user, std::string name) {
  ASSIGN_OR_CO_RETURN(FoundFolder found, co_await user->FindToChange(std::move(name)));
  CO_RETURN_IF_ERROR(found.folder.Require(store::right::kInsert));
  co_return Destination(user, std::move(found));
}

Result<Destination> Destination::Into(Folder folder) {
  RETURN_IF_ERROR(folder.Require(store::right::kInsert));
  FoundFolder found{std::move(folder), {}};
  found.listing.mailbox.id = found.folder.id();
  found.listing.mailbox.name = found.folder.name_;
  Mailboxes* const user = found.folder.user_;
  return Destination(user, std::move(found));
}

Task<bool> Destination::FindAgain() {
  if (!user_->fence_.TakeWrongGuess()) co_return false;
  Result<FoundFolder> found = co_await user_->Find(folder().name_, store::MailboxDetail::kName);
  if (!found) co_return false;
  found_ = *std::move(found);
  co_return true;
}

// ---- Uploads ----

Result<> Destination::Admit(std::uint64_t size_bytes) const {
  const gateway::Client& client = user_->client_;
  if (staged_.size() == kUploadsMax)
    return Error(Errc::kLimit, fmt::format("at most {} messages can be added at once", kUploadsMax));
  RETURN_IF_ERROR(user_->AdmitUpload(mffs::Stream::kMailbox, size_bytes));
  if (!client.HasRoom(folder().owner(), usage_.bytes + size_bytes))
    return Error(Errc::kOverQuota, "no space for the message");
  return {};
}

replog::BodyWriter Destination::NewBody() const {
  return user_->client_.NewBodyFor(store::PartitionOf(folder().id()), user_->client_.StreamOf(folder().id()));
}

Task<Result<>> Destination::Stage(Upload upload) {
  const store::StagedMessage message = Describe(upload);
  Result<std::uint32_t> number = co_await folder().Stage(message, upload.body.Share());
  if (co_await FindAgain()) number = co_await folder().Stage(message, std::move(upload.body));
  CO_RETURN_IF_ERROR(number);
  staged_.push_back(*number);
  co_return Result<>();
}

Task<Result<store::Copied>> Destination::Finish(Upload upload) {
  store::Copied added;
  if (staged_.empty() && folder().is_owner()) {
    ASSIGN_OR_CO_RETURN(added, co_await AppendAlone(std::move(upload)));
  } else {
    CO_RETURN_IF_ERROR(co_await Stage(std::move(upload)));
    ASSIGN_OR_CO_RETURN(added, co_await folder().Commit(staged_));
  }
  for (std::size_t i = 0; i < added.uids.size(); ++i) {
    if (labels_.at(i)) folder().Train(labels_[i], {added.uids[i].second});
  }
  co_return added;
}

// The usual case takes one log entry, where staging and committing take two.
Task<Result<store::Copied>> Destination::AppendAlone(Upload upload) {
  const store::StagedMessage message = Describe(upload);
  const auto append = [&] {
    return user_->client_.Append(folder().id(), message.flags, message.internal_date, upload.body.Share());
  };
  Result<store::Appended> appended = co_await append();
  if (co_await FindAgain()) appended = co_await append();
  CO_RETURN_IF_ERROR(appended);
  co_return store::Copied{.uid_validity = appended->uid_validity, .uids = {{0, appended->uid}}};
}

store::StagedMessage Destination::Describe(const Upload& upload) {
  store::StagedMessage message{.flags = upload.flags, .internal_date = upload.internal_date, .earlier = usage_};
  usage_ += {.bytes = upload.body.size_bytes(), .mails = 1};
  const std::optional<filter::Label> of_folder = filter::LabelOfMove(filter::FolderRole::kOutgoing, folder().role_);
  labels_.push_back(of_folder ? of_folder : filter::LabelOfFlags(message.flags, folder().role_));
  return message;
}

// ---- Copies ----

Task<Result<store::Copied>> Destination::Copy(const Folder* from, Folder::Uids uids) {
  return Transfer(from, std::move(uids), false);
}

Result<> Destination::CheckMoveFrom(const Folder& from) {
  return from.Require(store::right::kDeleteMessage | store::right::kExpunge);
}

Task<Result<store::Copied>> Destination::Move(const Folder* from, Folder::Uids uids) {
  return Transfer(from, std::move(uids), true);
}

Task<Result<store::Copied>> Destination::Transfer(const Folder* from, Folder::Uids uids, bool is_move) {
  if (is_move) CO_RETURN_IF_ERROR(CheckMoveFrom(*from));
  Result<store::Copied> copied = co_await from->CopyTo(folder(), uids, is_move);
  if (co_await FindAgain()) copied = co_await from->CopyTo(folder(), std::move(uids), is_move);
  if (!copied || !from->is_learned_from() || !folder().is_learned_from()) co_return copied;
  Folder::Uids added;
  for (const auto& [before, after] : copied->uids) added.push_back(after);
  folder().Train(co_await LabelOfTransfer(from->role_), std::move(added));
  co_return copied;
}

Task<std::optional<filter::Label>> Destination::LabelOfTransfer(filter::FolderRole from) const {
  const std::optional<filter::Label> label = filter::LabelOfMove(from, folder().role_);
  if (label != filter::Label::kGood || !folder().name_.contains('/')) co_return label;
  // Its parent may be the trash or junk folder under a name of the user's own.
  const auto all = co_await user_->client_.ListMailboxes(user_->actor().account);
  if (!all) co_return std::nullopt;
  co_return filter::LabelOfMove(from, filter::RoleOf(found_.listing.mailbox, *all));
}

// ---- Rules ----

store::Filing::Copy Destination::CopyToFile(store::Flags flags) const {
  CHECK(!folder().is_owner());
  return {folder().id(), store::UserView(user_->actor().address).Stored(std::move(flags), folder().rights())};
}

}  // namespace mailboxes
