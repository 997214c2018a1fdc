#include "retention/returned_mail.h"

#include <algorithm>
#include <optional>

#include "mail/digest.h"

namespace retention {
namespace {

using async::Task;
using base::Errc;
using base::Result;

constexpr std::uint32_t kCandidatesPerPage = 2000;
constexpr std::uint64_t kComparedPieceBytes = 1u << 20;

std::chrono::seconds SecondOfDate(base::WallTime date) {
  return std::chrono::floor<std::chrono::seconds>(date.time_since_epoch());
}

// Nothing: the message is damaged or gone.
Task<Result<std::optional<std::string>>> DigestOfPieces(std::function<Task<Result<std::string>>(std::uint64_t)> read,
                                                        std::uint64_t size_bytes) {
  mail::Digest digest;
  for (std::uint64_t offset = 0; offset < size_bytes;) {
    const Result<std::string> piece = co_await read(offset);
    const Errc code = piece ? Errc::kNotFound : piece.error().code();
    if (code != Errc::kNotFound && code != Errc::kCorrupt && code != Errc::kIo) co_return base::Error(piece.error());
    if (!piece || piece->empty()) co_return std::nullopt;
    digest.Update(*piece);
    offset += piece->size();
  }
  const auto whole = digest.FinishWhole();
  co_return std::string(whole.begin(), whole.end());
}

}  // namespace

void ReturnedMail::Add(const store::DeletedItem& item) {
  if (IsMessage(item.kind))
    deleted_[item.number] = {{SecondOfDate(item.internal_date), item.size_bytes}, item.mailbox, item.uid};
  if (item.kind != store::DeletedKind::kMove) return;
  for (std::uint32_t i = 0; i < item.moved_uids.size(); ++i) moved_in_.emplace(item.moved_to, item.uid + i);
}

Task<Result<std::vector<std::uint32_t>>> ReturnedMail::KeepMissing(store::MailboxId folder,
                                                                   std::vector<std::uint32_t> numbers) {
  if (deleted_.empty() || numbers.empty()) co_return numbers;
  ASSIGN_OR_CO_RETURN(auto candidates, co_await ListCandidates(folder));
  std::vector<std::uint32_t> missing;
  for (const std::uint32_t number : numbers) {
    const auto alike = candidates.find(deleted_.at(number).shape);
    Result<bool> is_back = false;
    if (alike != candidates.end()) is_back = co_await Take(folder, number, &alike->second);
    CO_RETURN_IF_ERROR(is_back);
    if (!*is_back) missing.push_back(number);
  }
  co_return missing;
}

Task<Result<std::map<ReturnedMail::Shape, ReturnedMail::Candidates>>> ReturnedMail::ListCandidates(
    store::MailboxId folder) {
  std::map<Shape, Candidates> candidates;
  for (std::uint32_t first = 1;;) {
    ASSIGN_OR_CO_RETURN(const auto states, co_await mail_->ListStates(folder, first, UINT32_MAX, kCandidatesPerPage));
    if (states.empty()) co_return candidates;
    for (const store::MessageState& state : states) {
      if (moved_in_.contains({folder, state.uid})) continue;
      candidates[{SecondOfDate(state.internal_date), state.size_bytes}].unread.push_back(state.uid);
    }
    first = states.back().uid + 1;
  }
}

Task<Result<bool>> ReturnedMail::Take(store::MailboxId folder, std::uint32_t number, Candidates* candidates) {
  const Deleted deleted = deleted_.at(number);
  const std::uint64_t size_bytes = deleted.shape.second;
  for (const std::uint32_t uid : std::exchange(candidates->unread, {})) {
    const auto read = [this, folder, uid](std::uint64_t offset) {
      return mail_->ReadMessage(folder, uid, offset, kComparedPieceBytes);
    };
    ASSIGN_OR_CO_RETURN(const auto digest, co_await DigestOfPieces(read, size_bytes));
    if (digest) candidates->by_digest.emplace(*digest, uid);
  }
  ASSIGN_OR_CO_RETURN(const auto digest, co_await DigestOfPieces(std::bind_front(read_, number), size_bytes));
  if (!digest) co_return false;
  const auto [begin, end] = candidates->by_digest.equal_range(*digest);
  // A message that was in the folder before the deleted one is its twin, and no copy that has come back.
  const auto copy = std::find_if(
      begin, end, [&](const auto& entry) { return folder != deleted.folder || entry.second > deleted.uid; });
  if (copy == end) co_return false;
  candidates->by_digest.erase(copy);
  co_return true;
}

}  // namespace retention
