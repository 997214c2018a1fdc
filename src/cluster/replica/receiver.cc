#include "cluster/replica/receiver.h"

#include <algorithm>
#include <utility>

#include "base/bytes.h"
#include "base/log.h"
#include "base/scoped_count.h"
#include "cluster/replica/packed_mail.h"

namespace cluster::replica {

using async::Task;
using base::Errc;
using base::Error;
using base::Result;
using replog::ReplicaEntryPtr;

namespace {

// What the log tells by the code, not the sentence: the disk or the memory is full now.
bool IsForNow(const Error& error) {
  return error.code() == Errc::kNoSpace || error.code() == Errc::kBusy;
}

bool IsOfKind(const raft::Message& message, Brings kind) {
  return !message.context.empty() && message.context[0] == static_cast<std::uint8_t>(kind);
}

bool IsState(const raft::Message& message) {
  return IsOfKind(message, Brings::kStatePart);
}

}  // namespace

void Receiver::Add(std::string_view bytes) {
  came_.Add(bytes);
  changed_.NotifyAll();
}

void Receiver::Close() {
  is_closed_ = true;
  changed_.NotifyAll();
}

Task<void> Receiver::Run(Content content) {
  Result<> received;
  while (received.has_value()) received = co_await (content == Content::kChunks ? ReceiveChunk() : Receive());
  if (is_closed_) co_return;
  base::LogWarning("replica_stream_refused", {{"node", link_->peer().value()}, {"error", received.error().message()}});
  link_->Reset(channel_);
}

// Nothing is read meanwhile, and the member would else take its request for lost.
void Receiver::Tick() {
  if (is_fetched_ && storing_ > 0) takers_->FetchedBytesCome(link_->peer(), group_, 0);
}

Task<Result<>> Receiver::ReceiveChunk() {
  ASSIGN_OR_CO_RETURN(const std::string block, co_await ReadBlock());
  ASSIGN_OR_CO_RETURN(ChunkLent lent, DecodeChunkLent(block));
  takers_->ChunkCame(block.size());
  takers_->chunk_supply()->Take(link_->peer(), std::move(lent));
  co_return Result<>();
}

Task<Result<>> Receiver::Receive() {
  ASSIGN_OR_CO_RETURN(const std::string block, co_await ReadBlock());
  ASSIGN_OR_CO_RETURN(std::vector<raft::Packet> packets, DecodePackets(block));
  if (packets.size() != 1) co_return Error(Errc::kCorrupt, "it sent no packet where one must be");
  Packet packet{.packet = std::move(packets.front()), .entries = {}, .is_whole = true};
  is_fetched_ = !packet.packet.message.context.empty();
  group_ = packet.packet.group;
  if (is_fetched_) takers_->FetchedBytesCome(link_->peer(), group_, block.size());
  const raft::Message& message = packet.packet.message;
  if (IsOfKind(message, Brings::kStatePart)) co_return co_await ReceivePart(std::move(packet.packet));
  // The engine will refuse it. Its mail would keep the memory that the packet before it needs when that comes again.
  const bool is_behind_gap = !is_fetched_ && !takers_->Has(packet.packet.group, message.index, message.log_term);
  packet.is_whole = !is_behind_gap;
  const std::size_t count = message.entries.size();
  packet.entries.resize(count);
  if (count > 0 && !is_behind_gap && !IsState(message)) takers_->EntriesCome(group_);
  takers_->unwritten_mail()->Prune();
  bool is_gone = false;
  for (std::size_t i = 0; i < count && !is_gone; ++i) {
    if (message.entries[i].kind != raft::Entry::Kind::kPlain) continue;
    const Result<> entry = co_await ReceiveEntry(i, &packet);
    is_gone = !entry.has_value() && entry.error().code() == Errc::kNotFound;
    if (!is_gone) CO_RETURN_IF_ERROR(entry);
  }
  is_fetched_ = false;
  if (is_behind_gap) {
    packet.packet.message.entries.clear();
    packet.entries.clear();
  }
  if (packet.cut_at) {
    packet.packet.message.entries.resize(*packet.cut_at);
    packet.entries.resize(*packet.cut_at);
    packet.is_whole = *packet.cut_at > 0;
  }
  if (is_behind_gap || (!is_gone && packet.is_whole)) {
    const raft::GroupId group = packet.packet.group;
    takers_->Take(link_->peer(), std::move(packet.packet), std::move(packet.entries));
    co_await takers_->AwaitRoom(group);
  }
  co_return Result<>();
}

// The size of the request bounds the memory that the items take, so the channel need not wait for the disk.
Task<Result<>> Receiver::ReceivePart(raft::Packet head) {
  const std::size_t count = std::exchange(head.message.entries, std::vector<raft::Entry>(1)).size();
  Packet item{.packet = std::move(head), .entries = {}, .is_whole = true};
  for (std::size_t i = 0; i < count; ++i) {
    item.entries.resize(1);
    CO_RETURN_IF_ERROR(co_await ReceiveEntry(0, &item));
    if (item.is_whole) takers_->Take(link_->peer(), item.packet, std::exchange(item.entries, {}));
  }
  is_fetched_ = false;
  co_return Result<>();
}

void Receiver::Drop(Packet* packet, const Error& why) {
  packet->is_whole = false;
  if (is_fetched_ && why.code() == Errc::kNoSpace) takers_->FetchLacksRoom(group_);
}

// The size of one record is always allowed, so that a member without spare room gets on as far as the volume admits.
bool Receiver::FitsBesideUnwritten(std::uint64_t bytes) const {
  const std::uint64_t all = takers_->unwritten_mail()->bytes() + bytes;
  return all <= mffs::kBodyBytesMax || all <= log_->replicas().MeasureRoom(mffs::Need::kAccepted);
}

Task<Result<>> Receiver::ReceiveEntry(std::size_t at, Packet* packet) {
  ASSIGN_OR_CO_RETURN(const std::string block, co_await ReadBlock());
  ASSIGN_OR_CO_RETURN(EntryText text, DecodeText(block));
  if (text.state == EntryText::State::kGone) co_return Error(Errc::kNotFound, "the sender no longer has the entry");
  const raft::Message& message = packet->packet.message;
  const raft::Index index(message.index.value() + 1 + at);
  const raft::Term term = message.entries[at].term;
  const bool has_mail = text.BringsMail();
  if (!packet->is_whole || (!IsState(message) && takers_->Has(packet->packet.group, index, term))) {
    co_return has_mail ? co_await SkipMail(&text) : Result<>();
  }
  // The parts of a large mail and the items of a state are admitted one by one as they are written.
  const bool is_counted = has_mail && !IsState(message) && !replog::IsInParts(text.body);
  if (is_counted && !FitsBesideUnwritten(text.mail_bytes)) {
    packet->is_whole = false;
    packet->cut_at = at;
    // A fetch that gets no further must end, because it keeps this member from voting.
    if (is_fetched_ && at == 0 && takers_->Has(group_, message.index, message.log_term))
      takers_->FetchLacksRoom(group_);
    co_return co_await SkipMail(&text);
  }
  const auto entry = std::make_shared<replog::ReplicaEntry>();
  replog::Pending& pending = entry->pending;
  pending.term = replog::Epoch(term.value());
  pending.draft.type = text.type;
  pending.draft.cls = text.cls;
  pending.draft.stream = text.stream;
  pending.draft.need = mffs::Need::kAccepted;
  pending.draft.meta = std::move(text.meta);
  pending.body.id = IsState(message) ? text.body : replog::BodyId();
  if (has_mail && IsState(message) && log_->replicas().Knows(text.body)) {
    // Its sender could not know. No mail can be here twice.
    CO_RETURN_IF_ERROR(co_await SkipMail(&text));
  } else if (has_mail) {
    ASSIGN_OR_CO_RETURN(pending.draft.body, co_await ReceiveMail(&text, packet));
  } else if (text.state == EntryText::State::kWithoutMail) {
    std::vector<replog::Extent> parts;
    for (const EntryText::Part& part : text.parts) {
      parts.push_back({.location = {}, .bytes = part.bytes, .checksum = part.checksum});
    }
    pending.draft.body = log_->replicas().WithoutBytes(text.body, text.mail_bytes, std::move(parts));
  }
  if (!packet->is_whole) co_return Result<>();
  const Result<> room = log_->replicas().Check(replog::PartitionId(packet->packet.group.value()), &pending.draft);
  if (!room.has_value()) Drop(packet, room.error());
  packet->entries[at] = entry;
  if (is_counted) takers_->unwritten_mail()->Add(entry, text.mail_bytes);
  co_return Result<>();
}

Task<Result<replog::Body>> Receiver::ReceiveMail(const EntryText* text, Packet* packet) {
  const bool is_state = IsState(packet->packet.message);
  const bool is_packed = text->state == EntryText::State::kPacked;
  Result<replog::Body> body = co_await (is_packed ? ReceivePacked(text, is_state) : ReceivePlain(text));
  if (!body.has_value() && IsForNow(body.error())) {
    Drop(packet, body.error());
    co_return replog::Body();
  }
  if (!body.has_value()) co_return std::move(body).error();
  // The places in a state tell no digests.
  if (body->size_bytes() != text->mail_bytes || (!is_state && body->Digest() != text->mail_digest))
    co_return Error(Errc::kCorrupt, "a replicated mail does not match its checksum");
  co_return body;
}

Task<Result<replog::Body>> Receiver::ReceivePlain(const EntryText* text) {
  replog::BodyWriter writer(log_, text->stream, mffs::Need::kAccepted);
  writer.NameAs(text->body);
  writer.Expect(text->mail_bytes);
  Result<> written;
  std::uint64_t left = text->mail_bytes;
  while (left > 0) {
    if (!HasBytes()) CO_RETURN_IF_ERROR(co_await AwaitBytes());
    if (!writer.TryReserve()) written = co_await writer.Reserve();
    if (!written.has_value()) break;
    const std::span<char> space = writer.Space();
    const std::string_view piece = Take(std::min<std::uint64_t>(left, space.size()));
    std::ranges::copy(piece, space.begin());
    writer.Commit(piece.size());
    left -= piece.size();
  }
  if (left > 0) CO_RETURN_IF_ERROR(co_await Skip(left));
  if (!written.has_value()) co_return std::move(written).error();
  co_return co_await writer.Finish();
}

Task<Result<replog::Body>> Receiver::ReceivePacked(const EntryText* text, bool is_state) {
  PackedMail mail(log_, takers_->chunk_supply(), link_->peer(), text,
                  is_state ? PackedMail::Use::kState : PackedMail::Use::kEntry);
  Result<> written;
  for (std::uint64_t left = text->mail_bytes; left > 0;) {
    ASSIGN_OR_CO_RETURN(replog::StoredExtent extent, co_await ReadExtent(&left));
    const base::ScopedCount counted(&storing_);
    if (written.has_value()) written = co_await mail.Add(std::move(extent));
  }
  if (!written.has_value()) co_return std::move(written).error();
  const base::ScopedCount counted(&storing_);
  co_return co_await mail.Finish();
}

Task<Result<replog::StoredExtent>> Receiver::ReadExtent(std::uint64_t* left) {
  ASSIGN_OR_CO_RETURN(const std::string block, co_await ReadBlock());
  ASSIGN_OR_CO_RETURN(replog::StoredExtent extent, DecodeExtent(block));
  if (replog::MailBytesOf(extent) > *left) co_return Error(Errc::kCorrupt, "a replicated mail is longer than stated");
  *left -= replog::MailBytesOf(extent);
  co_return extent;
}

Task<Result<>> Receiver::SkipMail(const EntryText* text) {
  if (text->state != EntryText::State::kPacked) co_return co_await Skip(text->mail_bytes);
  for (std::uint64_t left = text->mail_bytes; left > 0;) CO_RETURN_IF_ERROR(co_await ReadExtent(&left));
  co_return Result<>();
}

Task<Result<>> Receiver::Skip(std::uint64_t bytes) {
  while (bytes > 0) {
    if (!HasBytes()) CO_RETURN_IF_ERROR(co_await AwaitBytes());
    bytes -= Take(bytes).size();
  }
  co_return Result<>();
}

Task<Result<std::string>> Receiver::ReadBlock() {
  std::string block;
  std::size_t wanted = sizeof(std::uint32_t);
  bool has_size = false;
  while (block.size() < wanted || !has_size) {
    if (block.size() == wanted) {
      wanted = base::LoadLe<std::uint32_t>(block.data());
      if (wanted > TextLimits::kBlockBytesMax) co_return Error(Errc::kCorrupt, "it sent a block that is too long");
      block.clear();
      has_size = true;
      continue;
    }
    if (!HasBytes()) CO_RETURN_IF_ERROR(co_await AwaitBytes());
    block += Take(wanted - block.size());
  }
  co_return block;
}

Task<Result<>> Receiver::AwaitBytes() {
  while (!HasBytes()) {
    if (is_closed_) co_return Error(Errc::kClosed, "the other node closed the channel");
    co_await changed_.Wait();
  }
  co_return Result<>();
}

std::string_view Receiver::Take(std::size_t bytes_max) {
  const std::string_view piece = came_.Take(bytes_max);
  if (is_fetched_) takers_->FetchedBytesCome(link_->peer(), group_, piece.size());
  link_->Consumed(channel_, piece.size());
  return piece;
}

}  // namespace cluster::replica
