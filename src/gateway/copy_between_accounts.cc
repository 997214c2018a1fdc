#include "gateway/copy_between_accounts.h"

#include <algorithm>
#include <optional>
#include <span>
#include <utility>

#include "async/side_by_side.h"

namespace gateway {
namespace {

using async::Task;
using base::Result;

constexpr std::size_t kMovedAtOnce = 1000;
// So many messages are staged at the same time, and share a flush of the disk.
constexpr std::size_t kStagers = 8;
constexpr std::uint64_t kCopyPieceBytes = 256u << 10;

// One batch of messages on its way into the target. Borrows both mailboxes.
class StagedCopy {
 public:
  StagedCopy(const MailboxAccess* from, const MailboxAccess* to, std::vector<store::MessageState> messages)
      : from_(from), to_(to), messages_(std::move(messages)), numbers_(messages_.size()) {}

  // The result pairs source UIDs with new ones.
  Task<Result<store::Copied>> Run() {
    std::vector<Task<void>> stagers;
    for (std::size_t i = 0; i < std::min(kStagers, messages_.size()); ++i) stagers.push_back(StageTheRest());
    co_await async::SideBySide(std::move(stagers));
    if (failure_.has_value()) co_return *std::move(failure_);
    std::vector<std::uint32_t> sources;
    for (std::size_t i = 0; i < messages_.size(); ++i) {
      if (numbers_[i] != 0) sources.push_back(messages_[i].uid);
    }
    std::erase(numbers_, 0);
    ASSIGN_OR_CO_RETURN(store::Copied copied, co_await to_->Commit(numbers_));
    for (std::size_t i = 0; i < copied.uids.size(); ++i) copied.uids[i].first = sources.at(i);
    co_return copied;
  }

 private:
  Task<void> StageTheRest() {
    while (next_ < messages_.size() && !failure_.has_value()) {
      const std::size_t at = next_++;
      Result<std::uint32_t> number = co_await Stage(&messages_[at]);
      if (number.has_value()) numbers_[at] = *number;
      if (!number.has_value()) failure_ = std::move(number).error();
    }
  }

  // 0: the message has been expunged meanwhile.
  Task<Result<std::uint32_t>> Stage(const store::MessageState* message) {
    const store::Usage earlier = std::exchange(usage_, usage_ + store::Usage{.bytes = message->size_bytes, .mails = 1});
    Client* const client = to_->account().client();
    replog::BodyWriter writer = client->NewBodyFor(store::PartitionOf(to_->id()), client->StreamOf(to_->id()));
    ASSIGN_OR_CO_RETURN(std::optional<replog::Body> body, co_await CopyBody(from_, message, std::move(writer)));
    if (!body.has_value()) co_return 0;
    co_return co_await to_->Stage(
        {.flags = message->flags, .internal_date = message->internal_date, .earlier = earlier}, *std::move(body));
  }

  const MailboxAccess* from_;
  const MailboxAccess* to_;
  std::vector<store::MessageState> messages_;
  std::vector<std::uint32_t> numbers_;  // Of each message that is staged; else 0.
  std::size_t next_ = 0;
  store::Usage usage_;  // Of the messages before `next_`.
  std::optional<base::Error> failure_;
};

}  // namespace

Task<Result<store::Copied>> CopyBetweenAccounts(MailboxAccess from, MailboxAccess to, std::vector<std::uint32_t> uids,
                                                bool is_move) {
  const std::size_t at_once = is_move ? kMovedAtOnce : store::SharedMail::kCommittedAtOnce;
  store::Copied all;
  for (std::size_t at = 0; at < uids.size(); at += at_once) {
    const auto some = std::span(uids).subspan(at, std::min(at_once, uids.size() - at));
    ASSIGN_OR_CO_RETURN(auto messages, co_await from.FindStates({some.begin(), some.end()}));
    StagedCopy batch(&from, &to, std::move(messages));
    ASSIGN_OR_CO_RETURN(const store::Copied copied, co_await batch.Run());
    all.uid_validity = copied.uid_validity;
    all.uids.insert(all.uids.end(), copied.uids.begin(), copied.uids.end());
    if (!is_move) continue;
    std::vector<std::uint32_t> sources;
    for (const auto& [source, made] : copied.uids) sources.push_back(source);
    CO_RETURN_IF_ERROR(co_await from.Expunge(std::move(sources), false));
  }
  co_return all;
}

Task<Result<std::optional<replog::Body>>> CopyBody(const MailboxAccess* from, const store::MessageState* message,
                                                   replog::BodyWriter writer) {
  writer.Expect(message->size_bytes);
  for (std::uint64_t offset = 0; offset < message->size_bytes; offset += kCopyPieceBytes) {
    const Result<std::string> piece = co_await from->ReadMessage(message->uid, offset, kCopyPieceBytes);
    if (!piece.has_value() && piece.error().code() == base::Errc::kNotFound) co_return std::nullopt;
    CO_RETURN_IF_ERROR(piece);
    CO_RETURN_IF_ERROR(co_await writer.Write(*piece));
  }
  co_return co_await writer.Finish();
}

}  // namespace gateway
