#include "imap/server/append_target.h"

#include <fmt/format.h>

#include "imap/server/told_labels.h"

namespace imap {

async::Task<std::expected<AppendTarget, Reply>> AppendTarget::Open(Conversation* c, std::string name) {
  base::Result<FoundMailbox> found = co_await FindMailboxToChange(c, std::move(name));
  if (!found.has_value()) {
    const bool is_missing = found.error().code() == base::Errc::kNotFound;
    co_return std::unexpected(is_missing ? No(kCodeTryCreate, "there is no such mailbox") : ReplyTo(found.error()));
  }
  const base::Result<> allowed = store::CheckRights(found->mail.rights(), store::right::kInsert);
  if (!allowed.has_value()) co_return std::unexpected(ReplyTo(allowed.error()));
  co_return AppendTarget(c, *std::move(found));
}

std::optional<Reply> AppendTarget::Admit(std::uint64_t size_bytes) const {
  if (size_bytes == 0) return No("", "an empty message cannot be appended");
  if (size_bytes > c_->settings->message_bytes_max) {
    return No(kCodeTooBig, fmt::format("a message may have at most {} bytes", c_->settings->message_bytes_max));
  }
  if (staged_.size() == store::SharedMail::kCommittedAtOnce) {
    return No(kCodeLimit, fmt::format("one APPEND takes at most {} messages", staged_.size()));
  }
  const auto admitted = c_->store()->Admit(mffs::Stream::kMailbox, size_bytes);
  // During a failover a node takes no mail, but the mailbox's next leader will, and the APPEND waits for it.
  const bool leader_decides =
      !admitted.has_value() && admitted.error().code() == base::Errc::kReadOnly && c_->store()->MayBeInCluster();
  if (!admitted.has_value() && !leader_decides) return Refuse(admitted.error());
  // Better said before the message is sent; the store decides when it is here.
  if (!c_->store()->HasRoom(mailbox_.owner, usage_.bytes + size_bytes)) {
    return Refuse(base::Error(base::Errc::kDenied, "no space for the message"));
  }
  return std::nullopt;
}

replog::BodyWriter AppendTarget::NewBody() const {
  const store::MailboxId mailbox = mailbox_.mail.id();
  return c_->store()->NewBodyFor(store::PartitionOf(mailbox), c_->store()->StreamOf(mailbox));
}

async::Task<std::optional<Reply>> AppendTarget::Add(Append append, replog::Body body) {
  const store::StagedMessage message = Describe(append, body);
  base::Result<std::uint32_t> number = co_await mailbox_.mail.Stage(message, body.Share());
  if (co_await FindAgain()) number = co_await mailbox_.mail.Stage(message, std::move(body));
  if (!number.has_value()) co_return Refuse(number.error());
  staged_.push_back(*number);
  co_return std::nullopt;
}

async::Task<Reply> AppendTarget::Finish(Append append, replog::Body body) {
  if (staged_.empty() && mailbox_.mail.is_owner()) {
    const store::StagedMessage message = Describe(append, body);
    const auto store = [&] {
      return c_->store()->Append(mailbox_.mail.id(), message.flags, message.internal_date, body.Share());
    };
    auto appended = co_await store();
    if (co_await FindAgain()) appended = co_await store();
    co_return appended.has_value() ? Completed(appended->uid_validity, {appended->uid}) : Refuse(appended.error());
  }
  if (std::optional<Reply> refusal = co_await Add(std::move(append), std::move(body))) co_return *std::move(refusal);
  const base::Result<store::Copied> committed = co_await mailbox_.mail.Commit(staged_);
  if (!committed.has_value()) co_return Refuse(committed.error());
  std::vector<std::uint32_t> uids;
  for (const auto& [number, uid] : committed->uids) uids.push_back(uid);
  co_return Completed(committed->uid_validity, uids);
}

async::Task<bool> AppendTarget::FindAgain() {
  if (!c_->fence.TakeWrongGuess()) co_return false;
  base::Result<FoundMailbox> found = co_await FindMailbox(c_, mailbox_.name, store::MailboxDetail::kName);
  if (!found.has_value()) co_return false;
  mailbox_ = *std::move(found);
  co_return true;
}

Reply AppendTarget::Refuse(const base::Error& error) const {
  if (error.code() == base::Errc::kNotFound) return No(kCodeTryCreate, "the mailbox was deleted meanwhile");
  c_->services->metrics.refused_appends.Count(error);
  return ReplyToStoring(error);
}

store::StagedMessage AppendTarget::Describe(const Append& append, const replog::Body& body) {
  store::StagedMessage message{
      .flags = ToStoreFlags(append.flags),
      .internal_date = append.date.has_value() ? base::WallTime(*append.date) : c_->services->clock->WallNow(),
      .earlier = usage_};
  usage_ += {.bytes = body.size_bytes(), .mails = 1};
  const filter::FolderRole role = filter::RoleOf(mailbox_.name, mailbox_.listing.mailbox.use);
  const std::optional<filter::Label> of_folder = filter::LabelOfMove(filter::FolderRole::kOutgoing, role);
  labels_.push_back(of_folder.has_value() ? of_folder : filter::LabelOfFlags(message.flags, role));
  return message;
}

Reply AppendTarget::Completed(std::uint32_t uid_validity, const std::vector<std::uint32_t>& uids) const {
  if (c_->services->metrics.appended != nullptr) c_->services->metrics.appended->Add(uids.size());
  for (std::size_t i = 0; i < uids.size(); ++i) {
    TellLabel(c_, mailbox_.mail, labels_.at(i), [uid = uids[i]] { return std::vector{uid}; });
  }
  // RFC 4315 §3: the UIDs of a mailbox are told only to who may read it.
  const bool may_read = store::HasAll(mailbox_.mail.rights(), store::right::kRead);
  return {.condition = Condition::kOk,
          .code = may_read ? CodeAppendUid(uid_validity, uids) : "",
          .text = "APPEND completed"};
}

}  // namespace imap
