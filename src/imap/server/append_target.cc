#include "imap/server/append_target.h"

#include <vector>

#include <fmt/format.h>

namespace imap {

async::Task<std::expected<mailboxes::Destination, Reply>> OpenDestination(Conversation* c, std::string name) {
  auto opened = co_await mailboxes::Destination::Open(c->mail.get(), std::move(name));
  if (opened.has_value()) co_return *std::move(opened);
  const bool is_missing = opened.error().code() == base::Errc::kNotFound;
  co_return std::unexpected(is_missing ? No(kCodeTryCreate, "there is no such mailbox") : ReplyTo(opened.error()));
}

Reply ReplyToAdding(const base::Error& error) {
  if (error.code() == base::Errc::kNotFound) return No(kCodeTryCreate, "the mailbox was deleted meanwhile");
  return ReplyTo(error);
}

std::optional<Reply> AppendTarget::Admit(std::uint64_t size_bytes) const {
  if (size_bytes == 0) return No("", "an empty message cannot be appended");
  if (size_bytes > c_->settings->message_bytes_max) {
    return No(kCodeTooBig, fmt::format("a message may have at most {} bytes", c_->settings->message_bytes_max));
  }
  const base::Result<> admitted = destination_.Admit(size_bytes);
  if (admitted.has_value()) return std::nullopt;
  return admitted.error().code() == base::Errc::kLimit ? ReplyTo(admitted.error()) : Refuse(admitted.error());
}

async::Task<std::optional<Reply>> AppendTarget::Add(Append append, replog::Body body) {
  const base::Result<> staged = co_await destination_.Stage(UploadOf(append, std::move(body)));
  co_return staged.has_value() ? std::nullopt : std::optional(Refuse(staged.error()));
}

async::Task<Reply> AppendTarget::Finish(Append append, replog::Body body) {
  const base::Result<store::Copied> added = co_await destination_.Finish(UploadOf(append, std::move(body)));
  if (!added.has_value()) co_return Refuse(added.error());
  std::vector<std::uint32_t> uids;
  for (const auto& [number, uid] : added->uids) uids.push_back(uid);
  if (c_->services->metrics.appended != nullptr) c_->services->metrics.appended->Add(uids.size());
  // RFC 4315 §3: the UIDs of a mailbox are told only to who may read it.
  const bool may_read = destination_.folder().Has(store::right::kRead);
  co_return Reply{.condition = Condition::kOk,
                  .code = may_read ? CodeAppendUid(added->uid_validity, uids) : "",
                  .text = "APPEND completed"};
}

Reply AppendTarget::Refuse(const base::Error& error) const {
  if (error.code() != base::Errc::kNotFound) c_->services->metrics.refused_appends.Count(error);
  return ReplyToAdding(error);
}

mailboxes::Destination::Upload AppendTarget::UploadOf(const Append& append, replog::Body body) const {
  return {.flags = ToStoreFlags(append.flags),
          .internal_date = append.date.has_value() ? base::WallTime(*append.date) : c_->services->clock->WallNow(),
          .body = std::move(body)};
}

}  // namespace imap
