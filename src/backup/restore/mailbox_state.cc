#include "backup/restore/mailbox_state.h"

#include <algorithm>

#include "backup/cut/token.h"
#include "backup/restore/damage_notice.h"
#include "backup/restore/row_keys.h"
#include "replog/state_install.h"
#include "store/flags.h"
#include "store/index/account_values.h"

namespace backup {

using base::Result;
using store::MailboxRowKind;
using store::RowKind;

namespace {

base::Error UnreadableRow() {
  return {base::Errc::kCorrupt, "a row of a mailbox partition cannot be read"};
}

std::string PrefixOfTokenRows() {
  return WithoutPartition(store::ValuesKey({}, 0).Text(BackupToken::kName));
}

template <class Value>
std::string EncodedRow(const Value& row) {
  std::string value;
  row.EncodeTo(value);
  return value;
}

}  // namespace

void MailboxState::MarkDamaged(const DamagedBodies* bodies, std::set<std::uint32_t> mailboxes) {
  damaged_ = bodies;
  damaged_mailboxes_ = std::move(mailboxes);
}

Result<> MailboxState::Copy(PartitionReader* reader) {
  if (damaged_ != nullptr) RETURN_IF_ERROR(CountTokens(reader));
  RETURN_IF_ERROR(reader->VisitPieces(std::bind_front(&MailboxState::CopyPiece, this)));
  return End();
}

Result<> MailboxState::End() {
  return packer_.empty() ? Result<>() : sink_(packer_.Take());
}

Result<> MailboxState::WriteEmpty() {
  // Other partitions still give roles and rights to the ids of the lost accounts, so no new account may get one.
  RETURN_IF_ERROR(PutPartitionRow({.id_next = 1u << 31}));
  return End();
}

Result<> MailboxState::CountTokens(PartitionReader* reader) {
  return reader->VisitOtherRows(PrefixOfTokenRows(), [this](const Row& row) -> Result<> {
    store::ValueRow token;
    if (!token.DecodeFrom(row.value)) return UnreadableRow();
    token_count_ += 1;
    token_bytes_ += row.key.size() - kRowNumberEnd + token.bytes.size();
    return {};
  });
}

Result<> MailboxState::CopyPiece(const StatePiece& piece) {
  base::Decoder in(piece.bytes);
  in.U8();  // The version, which the packer chooses again.
  while (in.remaining() > 0) {
    const Row row{.key = in.Text(), .value = in.Text()};
    if (!in.ok()) return UnreadableRow();
    RETURN_IF_ERROR(CopyRow(row));
  }
  return {};
}

Result<> MailboxState::CopyRow(const Row& row) {
  const RowKind kind = KindOfRow(row);
  if (kind == RowKind::kPartition) {
    store::PartitionRow state;
    return state.DecodeFrom(row.value) ? PutPartitionRow(state) : UnreadableRow();
  }
  if (row.key.size() < kRowNumberEnd) return Put(row.key, row.value);
  // They repeat the flags of messages, which are changed here. The accounts are indexed again at their next use.
  if (kind == RowKind::kEmails && !damaged_mailboxes_.empty()) return {};
  if (kind == RowKind::kQueuedId || kind == RowKind::kWatermark) return CopyDeliveryRow(row);
  if (kind == RowKind::kMailbox && damaged_mailboxes_.contains(NumberOfRow(row))) return CopyRowOfDamagedMailbox(row);
  if (kind == RowKind::kAccountValue && token_count_ > 0 && NumberOfRow(row) == 0) return CopyValueWithoutTokens(row);
  return Put(row.key, row.value);
}

// These rows make the partition drop mail that it has had before. Those of a queue that is not restored must go: a
// later queue with that number begins at index 1, and all its mail would count as delivered.
Result<> MailboxState::CopyDeliveryRow(const Row& row) {
  const replog::PartitionId queue(NumberOfRow(row));
  const bool is_id = row.key.size() == store::kQueuedIdKeyBytes - store::kKindOffset;
  const auto id = queues_->Translate({queue, replog::Index(is_id ? store::KeyU64(row.key, kRowNumberEnd) : 0)});
  if (!id.has_value()) return {};
  if (id->partition == queue) return Put(row.key, row.value);
  if (!is_id) return {};
  const store::RowKey key = store::RowKey({}, RowKind::kQueuedId)
                                .U32(id->partition.value())
                                .U64(id->index.value())
                                .Text(row.key.substr(kRowNumberEnd + sizeof(std::uint64_t)));
  return Put(WithoutPartition(key), row.value);
}

Result<> MailboxState::CopyRowOfDamagedMailbox(const Row& row) {
  const std::uint32_t mailbox = NumberOfRow(row);
  if (IsMailboxRow(row, MailboxRowKind::kKeywords)) {
    std::vector<std::string> keywords;
    return store::DecodeKeywords(row.value, keywords) ? PutKeywords(mailbox, std::move(keywords)) : UnreadableRow();
  }
  if (!IsMessageRow(row)) return Put(row.key, row.value);
  if (keywords_of_ != mailbox) RETURN_IF_ERROR(PutKeywords(mailbox, {}));
  store::MessageRow message;
  if (!message.DecodeFrom(row.value)) return UnreadableRow();
  if (!keyword_.has_value() || !damaged_->contains(message.body)) return Put(row.key, row.value);
  const auto place = std::ranges::lower_bound(message.keywords, *keyword_);
  if (place == message.keywords.end() || *place != *keyword_) message.keywords.insert(place, *keyword_);
  return Put(row.key, EncodedRow(message));
}

// A token tells the next backup that the partition's bodies are those of an earlier run, which a notice is not.
Result<> MailboxState::CopyValueWithoutTokens(const Row& row) {
  if (row.key.starts_with(PrefixOfTokenRows())) return {};
  if (row.key.size() > kRowNumberEnd) return Put(row.key, row.value);
  store::ValueSummaryRow summary;
  if (!summary.DecodeFrom(row.value)) return UnreadableRow();
  summary.count -= std::min(summary.count, token_count_);
  summary.bytes -= std::min(summary.bytes, token_bytes_);
  return Put(row.key, EncodedRow(summary));
}

Result<> MailboxState::PutKeywords(std::uint32_t mailbox, std::vector<std::string> keywords) {
  const auto positions = store::ResolveKeywords(keywords, {kDamagedKeyword}, true);
  keyword_ = positions.has_value() ? std::optional(positions->front()) : std::nullopt;
  keywords_of_ = mailbox;
  std::string value;
  store::EncodeKeywords(keywords, value);
  return Put(WithoutPartition(store::MailboxKey({}, mailbox, MailboxRowKind::kKeywords)), value);
}

// With the snapshot mark at the snapshot's index, only the first start loads it.
Result<> MailboxState::PutPartitionRow(store::PartitionRow state) {
  state.epoch = replog::StateInstall::kEpoch.value();
  state.index = reached_.value();
  state.snapshot_index = reached_.value();
  return Put(WithoutPartition(store::RowKey({}, RowKind::kPartition)), EncodedRow(state));
}

Result<> MailboxState::Put(std::string_view key, std::string_view value) {
  if (packer_.Add(key, value)) return {};
  RETURN_IF_ERROR(sink_(packer_.Take()));
  packer_.Add(key, value);
  return {};
}

}  // namespace backup
