#include "search/mailbox_update.h"

#include <algorithm>
#include <utility>

#include "store/engine/fresh_ids.h"

namespace search {
namespace {

using base::Result;

constexpr std::uint32_t kListedMax = 512;  // So many are due whatever their size.
constexpr std::uint64_t kReadTogetherBytes = 2u << 20;
constexpr std::uint64_t kBatchBytesMax = 64u << 20;
constexpr std::size_t kBatchMessagesMax = 20'000;
constexpr std::uint64_t kIndexedMessageBytesMax = 64u << 20;

std::uint64_t DigestOf(const store::MessageState& message) {
  return message.size_bytes * 0x9e3779b97f4a7c15u ^
         static_cast<std::uint64_t>(message.internal_date.time_since_epoch().count());
}

std::uint64_t TotalSize(std::span<const store::MessageState> messages) {
  std::uint64_t bytes = 0;
  for (const store::MessageState& message : messages) bytes += message.size_bytes;
  return bytes;
}

// At least one.
std::size_t CountToReadTogether(std::span<const store::MessageState> messages) {
  std::size_t count = 1;
  for (std::uint64_t bytes = messages.front().size_bytes; count < messages.size(); ++count) {
    bytes += messages[count].size_bytes;
    if (bytes > kReadTogetherBytes) break;
  }
  return count;
}

}  // namespace

async::Task<Result<bool>> BelongsToMailbox(store::MailStore* store, store::Mailbox mailbox, Coverage coverage) {
  if (coverage.last_uid == 0) co_return true;
  // A restore begins a new era of MODSEQs. docs/design/storage.md, "UIDs after a restore"
  const bool has_same_history = mailbox.uid_validity == coverage.uid_validity && mailbox.uid_next > coverage.last_uid &&
                                mailbox.highest_modseq >= coverage.highest_modseq &&
                                store::EraOf(mailbox.highest_modseq) == store::EraOf(coverage.highest_modseq);
  if (!has_same_history) co_return false;
  ASSIGN_OR_CO_RETURN(const auto last, co_await store->ListStates(mailbox.id, coverage.last_uid, coverage.last_uid, 1));
  co_return last.empty() || DigestOf(last.front()) == coverage.last_message;
}

async::Task<Result<std::uint32_t>> MailboxUpdate::Check() {
  auto state = co_await store_->MailboxState(mailbox_);
  if (!state.has_value() && state.error().code() == base::Errc::kNotFound) {
    CO_RETURN_IF_ERROR(co_await catalog_->Remove(mailbox_));
    co_return 0;
  }
  ASSIGN_OR_CO_RETURN(state_, std::move(state));
  ASSIGN_OR_CO_RETURN(const bool has_file, co_await IsFileUsable());
  if (!has_file) {
    CO_RETURN_IF_ERROR(co_await catalog_->Remove(mailbox_));
    coverage_ = {};
    unindexed_.clear();
    co_return state_.bytes >= size_min_bytes_ ? state_.messages : 0;
  }
  const auto listed = static_cast<std::uint32_t>(unindexed_.size());
  if (listed < kListedMax) co_return TotalSize(unindexed_) >= size_min_bytes_ / 4 ? listed : 0;
  co_return std::max(listed, state_.messages - std::min(state_.messages, coverage_.messages));
}

async::Task<Result<bool>> MailboxUpdate::IsFileUsable() {
  const Catalog::Entry* const entry = catalog_->Find(mailbox_);
  if (entry == nullptr || entry->is_discarded) co_return false;
  ASSIGN_OR_CO_RETURN(coverage_, co_await catalog_->ReadCoverage(mailbox_));
  ASSIGN_OR_CO_RETURN(const bool belongs, co_await BelongsToMailbox(store_, state_, coverage_));
  if (!belongs) co_return false;
  CO_RETURN_IF_ERROR(co_await ListUnindexed());
  // Messages that have arrived since the state was read are not in its count.
  const auto counted = std::ranges::lower_bound(unindexed_, state_.uid_next, {}, &store::MessageState::uid);
  const std::int64_t left_max = std::int64_t{state_.messages} - (counted - unindexed_.begin());
  // SQLite before 3.43 cannot delete a row without its text, so only a new file gives back the space.
  co_return 3 * left_max > 2 * std::int64_t{coverage_.messages} || coverage_.messages == 0;
}

async::Task<Result<>> MailboxUpdate::ListUnindexed() {
  // The last possible UID is never given, so this does not overflow.
  ASSIGN_OR_CO_RETURN(unindexed_,
                      co_await store_->ListStates(mailbox_, coverage_.last_uid + 1, UINT32_MAX, kListedMax));
  co_return Result<>();
}

async::Task<Result<std::uint32_t>> MailboxUpdate::IndexBatch() {
  if (catalog_->Find(mailbox_) == nullptr) CO_RETURN_IF_ERROR(co_await catalog_->Create(mailbox_));
  if (unindexed_.empty()) CO_RETURN_IF_ERROR(co_await ListUnindexed());
  auto batch = std::make_unique<Batch>();
  for (std::uint64_t bytes = 0; !unindexed_.empty() && !batch->IsFull() && bytes < kBatchBytesMax &&
                                batch->messages().size() < kBatchMessagesMax;) {
    const auto messages = std::span(unindexed_).first(CountToReadTogether(unindexed_));
    CO_RETURN_IF_ERROR(co_await AddToBatch(messages, batch.get()));
    bytes += TotalSize(messages);
    coverage_.last_uid = messages.back().uid;
    coverage_.last_message = DigestOf(messages.back());
    unindexed_.erase(unindexed_.begin(), unindexed_.begin() + std::ssize(messages));
    if (unindexed_.empty()) CO_RETURN_IF_ERROR(co_await ListUnindexed());
  }
  const auto count = static_cast<std::uint32_t>(batch->messages().size());
  coverage_.messages += count;
  coverage_.uid_validity = state_.uid_validity;
  coverage_.highest_modseq = state_.highest_modseq;
  CO_RETURN_IF_ERROR(co_await catalog_->Append(mailbox_, batch.get(), coverage_));
  co_await catalog_->Run([&batch] { batch.reset(); });  // It takes milliseconds.
  // A merge rewrites the whole file, so it waits until that has grown by a quarter.
  const bool has_grown = coverage_.messages - coverage_.merged_messages > coverage_.merged_messages / 4;
  const bool has_caught_up = unindexed_.size() < kListedMax && TotalSize(unindexed_) <= size_min_bytes_ / 4;
  if (has_caught_up && has_grown) CO_RETURN_IF_ERROR(co_await catalog_->Merge(mailbox_));
  co_return count;
}

async::Task<Result<>> MailboxUpdate::AddToBatch(std::span<const store::MessageState> messages, Batch* batch) {
  std::vector<std::uint32_t> uids;
  for (const store::MessageState& message : messages) uids.push_back(message.uid);
  ASSIGN_OR_CO_RETURN(auto texts, co_await store_->ReadMany(mailbox_, uids, store::MailPart::kWhole));
  for (std::size_t i = 0; i < texts.size(); ++i) {
    if (texts[i].has_value()) continue;
    ASSIGN_OR_CO_RETURN(texts[i], co_await ReadLarge(uids[i], messages[i].size_bytes));
  }
  co_await catalog_->Run([&] {
    for (std::size_t i = 0; i < texts.size(); ++i) batch->Add(uids[i], texts[i]);
    texts.clear();
  });
  co_return Result<>();
}

// Nothing: it is too large, damaged or expunged. One such message must not keep the later ones out of the index.
async::Task<Result<std::optional<std::string>>> MailboxUpdate::ReadLarge(std::uint32_t uid, std::uint64_t size_bytes) {
  if (size_bytes > kIndexedMessageBytesMax) co_return std::nullopt;
  std::string text;
  text.reserve(size_bytes);
  while (text.size() < size_bytes) {
    auto piece = co_await store_->ReadMessage(mailbox_, uid, text.size(), size_bytes - text.size());
    const bool may_pass = !piece.has_value() && piece.error().code() == base::Errc::kBusy;
    if (may_pass) co_return std::move(piece).error();
    if (!piece.has_value() || piece->empty()) co_return std::nullopt;
    text += *piece;
  }
  co_return std::optional(std::move(text));
}

}  // namespace search
