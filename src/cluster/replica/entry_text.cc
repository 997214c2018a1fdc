#include "cluster/replica/entry_text.h"

#include <utility>

#include "base/bytes.h"
#include "raft/wire.h"
#include "replog/body.h"

namespace cluster::replica {

using base::Errc;
using base::Error;
using base::Result;

namespace {

constexpr std::uint64_t kChangesMax = 64;

Error Damaged() {
  return Error(Errc::kCorrupt, "another node sent an entry that cannot be read");
}

}  // namespace

std::string Encode(const EntryText& text) {
  constexpr std::size_t kUsualBytesBeforeMeta = 32;
  std::string out;
  out.reserve(kUsualBytesBeforeMeta + text.meta.size());
  base::Encoder e(out);
  e.U8(static_cast<std::uint8_t>(text.state));
  if (text.state == EntryText::State::kGone) return out;
  e.U8(text.type);
  e.U8(static_cast<std::uint8_t>(text.cls));
  e.U8(static_cast<std::uint8_t>(text.stream));
  e.U64(text.body.value());
  e.U64(text.mail_bytes);
  e.U32(text.mail_digest);
  e.Varint(text.parts.size());
  for (const EntryText::Part& part : text.parts) {
    e.U32(part.bytes);
    e.U32(part.checksum);
  }
  e.Text(text.meta);
  return out;
}

Result<EntryText> DecodeText(std::string_view in) {
  base::Decoder d(in);
  EntryText text;
  const std::uint8_t state = d.U8();
  if (!d.ok() || state > static_cast<std::uint8_t>(EntryText::State::kGone)) return Damaged();
  text.state = static_cast<EntryText::State>(state);
  if (text.state == EntryText::State::kGone) return text;
  text.type = d.U8();
  text.cls = static_cast<mail::Class>(d.U8());
  const std::uint8_t stream = d.U8();
  if (stream >= mffs::kStreamCount || text.type == 0) return Damaged();
  text.stream = static_cast<mffs::Stream>(stream);
  text.body = replog::BodyId(d.U64());
  text.mail_bytes = d.U64();
  text.mail_digest = d.U32();
  const std::uint64_t parts = d.Varint();
  if (parts > TextLimits::kPartsMax) return Damaged();
  for (std::uint64_t i = 0; i < parts && d.ok(); ++i) text.parts.push_back({.bytes = d.U32(), .checksum = d.U32()});
  text.meta = d.Text();
  if (!d.AtEnd() || (text.state == EntryText::State::kWithoutMail) != !text.parts.empty()) return Damaged();
  return text;
}

std::string Encode(const PieceWanted& wanted) {
  std::string out;
  base::Encoder e(out);
  e.U64(wanted.token);
  e.U32(wanted.piece.partition.value());
  e.U64(wanted.piece.body.value());
  e.U64(wanted.piece.offset);
  e.U32(wanted.piece.size_bytes);
  return out;
}

std::string Encode(const PieceLent& lent) {
  std::string out;
  base::Encoder e(out);
  e.U64(lent.token);
  e.Text(lent.bytes);
  return out;
}

base::Result<PieceWanted> DecodePieceWanted(std::string_view in) {
  base::Decoder d(in);
  const PieceWanted wanted{.token = d.U64(),
                           .piece = {.partition = replog::PartitionId(d.U32()),
                                     .body = replog::BodyId(d.U64()),
                                     .offset = d.U64(),
                                     .size_bytes = d.U32()}};
  if (d.AtEnd() && wanted.piece.size_bytes <= replog::BodyWriter::kPartBytes) return wanted;
  return base::Error(base::Errc::kCorrupt, "a request for a piece of a mail cannot be read");
}

base::Result<PieceLent> DecodePieceLent(std::string_view in) {
  base::Decoder d(in);
  PieceLent lent{.token = d.U64(), .bytes = std::string(d.Text())};
  if (d.AtEnd()) return lent;
  return base::Error(base::Errc::kCorrupt, "a piece of a mail cannot be read");
}

void Encode(const raft::Packet& packet, std::string& out) {
  base::Encoder(out).U32(packet.group.value());
  raft::Encode(packet.message, out);
}

Result<std::vector<raft::Packet>> DecodePackets(std::string_view in) {
  base::Decoder d(in);
  std::vector<raft::Packet> packets;
  while (d.remaining() > 0) {
    const raft::GroupId group(d.U32());
    ASSIGN_OR_RETURN(raft::Message message, raft::DecodeMessage(d));
    packets.push_back({group, std::move(message)});
  }
  if (!d.ok()) return Damaged();
  return packets;
}

std::string EncodeChanges(const raft::Entry& entry) {
  std::string meta;
  if (entry.kind == raft::Entry::Kind::kEmpty) return meta;
  base::Encoder e(meta);
  e.Varint(entry.changes.size());
  for (const raft::MemberChange& change : entry.changes) {
    e.U8(static_cast<std::uint8_t>(change.kind));
    e.U64(change.member.value());
  }
  return meta;
}

Result<raft::Entry> DecodeChanges(raft::Term term, std::string_view meta) {
  raft::Entry entry{.kind = raft::Entry::Kind::kEmpty, .term = term, .changes = {}};
  if (meta.empty()) return entry;
  entry.kind = raft::Entry::Kind::kMembers;
  base::Decoder d(meta);
  const std::uint64_t count = d.Varint();
  if (count > kChangesMax) return Damaged();
  for (std::uint64_t i = 0; i < count; ++i) {
    const std::uint8_t kind = d.U8();
    if (kind > static_cast<std::uint8_t>(raft::MemberChange::Kind::kLearner)) return Damaged();
    entry.changes.push_back({static_cast<raft::MemberChange::Kind>(kind), raft::MemberId::FromValue(d.U64())});
  }
  if (!d.AtEnd()) return Damaged();
  return entry;
}

}  // namespace cluster::replica
