#include "backup/take/state_writer.h"

#include <fmt/format.h>

#include "mail/envelope/envelope.h"
#include "queue/entry.h"
#include "store/index/keys.h"
#include "store/snapshot/piece_cutter.h"
#include "store/snapshot/piece_packer.h"

namespace backup {

using base::Errc;
using base::Error;
using base::Result;

namespace {

// Snapshots have their keys without the partition.
constexpr std::size_t kMailboxPrefixBytes = store::kMailboxKindOffset - store::kKindOffset;

Error UnreadableState(replog::PartitionId partition) {
  return Error(Errc::kCorrupt, fmt::format("the state of partition {} cannot be decoded", partition.value()));
}

}  // namespace

Result<> StateWriter::AddPiece(std::string_view piece) {
  partition_.sizes.state_bytes += piece.size();
  if (partition_.is_queue()) return AddQueuePiece(piece);
  base::Decoder in(piece);
  const std::uint8_t version = in.U8();
  has_collections_ = has_collections_ || version >= store::kSnapshotVersionWithCollections;
  if (!store::IsKnownSnapshotVersion(version)) {
    return Error(Errc::kUnsupported, "a node runs a newer Posthorn than this command; take the backup there");
  }
  while (in.remaining() > 0) {
    const std::string_view key = in.Text();
    const std::string_view value = in.Text();
    if (!in.ok() || key.empty()) return UnreadableState(partition_.id);
    RETURN_IF_ERROR(AddMailboxRow(key, value));
  }
  return {};
}

Result<SavedPartition> StateWriter::Finish() && {
  ASSIGN_OR_RETURN(partition_.messages, std::move(messages_).Finish());
  ASSIGN_OR_RETURN(partition_.rows, std::move(rows_).Finish());
  return partition_;
}

Result<> StateWriter::AddMailboxRow(std::string_view key, std::string_view value) {
  const auto kind = static_cast<store::RowKind>(key.front());
  if (kind == store::RowKind::kBody) return AddBodyRow(key, value);
  const bool is_of_messages = store::IsAmongFirstRows(key);
  TreeWriter& tree = is_of_messages ? messages_ : rows_;
  if (const std::string_view group = key.substr(0, is_of_messages ? kMailboxPrefixBytes : 1); group != group_) {
    group_ = group;
    RETURN_IF_ERROR(tree.SuggestBoundary());
  }
  if (kind == store::RowKind::kAccount) partition_.sizes.accounts += 1;
  if (is_of_messages && key[kMailboxPrefixBytes] == static_cast<char>(store::MailboxRowKind::kMessage)) {
    partition_.sizes.messages += 1;
  }
  return tree.Add(key, value);
}

// As store::BodyRow, but without its allocations: a run decodes one for each message.
Result<> StateWriter::AddBodyRow(std::string_view key, std::string_view value) {
  base::Decoder in(value);
  const auto references = static_cast<std::uint32_t>(in.Varint());
  body_.ReadFrom(in);
  if (!in.AtEnd() || key.substr(1) != KeyOfNumber(body_.id.value())) return UnreadableState(partition_.id);
  return visit_({.number = body_.id.value(), .references = references}, body_);
}

Result<> StateWriter::AddQueuePiece(std::string_view piece) {
  if (queue::IsAnswersPiece(piece)) return rows_.Add(KeyOfNumber(answer_pieces_++), piece);
  ASSIGN_OR_RETURN(std::vector<queue::SavedMail> mails, queue::DecodePiece(piece));
  for (queue::SavedMail& mail : mails) {
    partition_.sizes.messages += 1;
    // Its index may be given again after a restore, but not in the same microsecond to the same envelope.
    std::string identity;
    base::Encoder(identity).I64(base::MicrosOf(mail.queued_at));
    mail::Encode(mail.envelope, identity);
    const BodyEntry row{.number = mail.index.value(),
                        .fingerprint = repository_->IdOf(BlobKind::kMetadata, identity).prefix()};
    if (!mail.body.empty()) RETURN_IF_ERROR(visit_(row, mail.body));

    mail.body.extents.assign(mail.body.extents.size(), mffs::Location());
    std::string value = queue::BeginPiece();
    mail.EncodeTo(value);
    RETURN_IF_ERROR(messages_.Add(KeyOfNumber(row.number), value));
  }
  return {};
}

}  // namespace backup
