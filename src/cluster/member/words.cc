#include "cluster/member/words.h"

#include "base/bytes.h"

namespace cluster::member {

using base::Decoder;
using base::Encoder;
using base::Errc;
using base::Error;
using base::Result;

namespace {

Error Unreadable() {
  return {Errc::kCorrupt, "the other node said something that this version does not understand"};
}

}  // namespace

std::string Encode(const Pulse& pulse) {
  std::string bytes;
  Encoder out(bytes);
  out.Varint(pulse.map_life);
  out.Varint(pulse.map_applied.value());
  out.Varint(pulse.load.busy_percent);
  out.I64(base::MicrosOf(pulse.now));
  out.Text(pulse.version);
  out.U8(pulse.hosts ? 1 : 0);
  out.Varint(pulse.serves.value());
  const Load& load = pulse.load;
  for (const std::uint64_t number :
       {pulse.attempts, load.changes_per_second, load.connections, load.volume_used_bytes, load.volume_bytes}) {
    out.Varint(number);
  }
  return bytes;
}

Result<Pulse> DecodePulse(std::string_view in) {
  Decoder decoder(in);
  Pulse pulse;
  pulse.map_life = static_cast<std::uint32_t>(decoder.Varint());
  pulse.map_applied = raft::Index(decoder.Varint());
  pulse.load.busy_percent = static_cast<std::uint32_t>(decoder.Varint());
  pulse.now = base::WallTimeOf(decoder.I64());
  pulse.version = decoder.Text();
  if (decoder.ok() && decoder.remaining() > 0) {
    pulse.hosts = decoder.U8() != 0;
    pulse.serves = raft::Term(decoder.Varint());
  }
  Load& load = pulse.load;
  for (std::uint64_t* const number :
       {&pulse.attempts, &load.changes_per_second, &load.connections, &load.volume_used_bytes, &load.volume_bytes}) {
    if (decoder.ok() && decoder.remaining() > 0) *number = decoder.Varint();
  }
  if (!decoder.ok()) return Unreadable();
  return pulse;
}

std::string Encode(const CopyCounts& counts) {
  std::string bytes;
  Encoder out(bytes);
  for (const std::uint64_t count : {counts.all, counts.here, counts.led, counts.safe, counts.settled})
    out.Varint(count);
  out.Varint(counts.map_applied.value());
  out.Varint(counts.nodes.size());
  for (const auto& [node, copies] : counts.nodes) {
    out.Varint(node.value());
    for (const std::uint64_t count : {copies.members, copies.in_step, copies.votes}) out.Varint(count);
  }
  out.U8(counts.lacks_second ? 1 : 0);
  return bytes;
}

Result<CopyCounts> DecodeCounts(std::string_view in) {
  Decoder decoder(in);
  CopyCounts counts;
  for (std::uint64_t* const count : {&counts.all, &counts.here, &counts.led, &counts.safe, &counts.settled}) {
    *count = decoder.Varint();
  }
  counts.map_applied = raft::Index(decoder.Varint());
  for (std::uint64_t left = decoder.Varint(); left > 0 && decoder.ok(); --left) {
    NodeCopies& copies = counts.nodes[raft::NodeId(static_cast<std::uint32_t>(decoder.Varint()))];
    for (std::uint64_t* const count : {&copies.members, &copies.in_step, &copies.votes}) *count = decoder.Varint();
  }
  if (decoder.ok() && decoder.remaining() > 0) counts.lacks_second = decoder.U8() != 0;
  if (!decoder.ok()) return Unreadable();
  return counts;
}

std::string Encode(const replica::LateEntry& entry) {
  std::string bytes;
  Encoder out(bytes);
  out.U32(entry.partition.value());
  out.U8(entry.type);
  out.U8(static_cast<std::uint8_t>(entry.cls));
  out.Text(entry.meta);
  out.Text(entry.mail);
  return bytes;
}

Result<replica::LateEntry> DecodeLateEntry(std::string_view in) {
  Decoder decoder(in);
  replica::LateEntry entry;
  entry.partition = replog::PartitionId(decoder.U32());
  entry.type = decoder.U8();
  const std::uint8_t cls = decoder.U8();
  entry.cls = static_cast<mail::Class>(cls);
  entry.meta = decoder.Text();
  entry.mail = decoder.Text();
  if (!decoder.AtEnd() || cls >= mail::kClassCount) return Unreadable();
  return entry;
}

std::string Encode(const Outcome& outcome) {
  std::string bytes;
  Encoder out(bytes);
  out.Varint(outcome.last_node.value());
  out.Varint(outcome.done ? 0 : 1 + static_cast<std::uint64_t>(outcome.done.error().code()));
  out.Text(outcome.done ? std::string_view() : std::string_view(outcome.done.error().message()));
  return bytes;
}

Result<Outcome> DecodeOutcome(std::string_view in) {
  Decoder decoder(in);
  Outcome outcome;
  outcome.last_node = raft::NodeId(static_cast<std::uint32_t>(decoder.Varint()));
  const std::uint64_t code = decoder.Varint();
  std::string why(decoder.Text());
  if (!decoder.ok()) return Unreadable();
  if (code > 0) {
    const bool is_known = code - 1 <= static_cast<std::uint64_t>(Errc::kUnsupported);
    outcome.done = Error(is_known ? static_cast<Errc>(code - 1) : Errc::kInvalid, std::move(why));
  }
  return outcome;
}

std::string Encode(const Invitation& invitation) {
  std::string bytes;
  Encoder out(bytes);
  out.Varint(invitation.member.value());
  out.Varint(invitation.life_now);
  return bytes;
}

Result<Invitation> DecodeInvitation(std::string_view in) {
  Decoder decoder(in);
  Invitation invitation;
  invitation.member = raft::MemberId::FromValue(decoder.Varint());
  invitation.life_now = static_cast<std::uint32_t>(decoder.Varint());
  if (!decoder.ok()) return Unreadable();
  return invitation;
}

}  // namespace cluster::member
