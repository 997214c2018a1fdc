#include "queue/ticket.h"

#include "base/bytes.h"

namespace queue {
namespace {

// The marks of sessions have a multiple of four bytes, so the size tells the two apart.
constexpr std::size_t kTicketMarkBytesMin = 17;

}  // namespace

replog::ClosedAnswers TicketMark::ToChange(base::WallTime now) const {
  return {.indexes = {},
          .changed = {{.partition = kTicketPartition, .index = TicketIndex(), .accepted = now, .mark = Encode()}}};
}

std::string TicketMark::Encode() const {
  std::string mark;
  base::Encoder out(mark);
  out.U8(static_cast<std::uint8_t>(kind));
  out.U64(ticket);
  out.U64(mail);
  for (const std::uint32_t recipient : recipients) out.U32(recipient);
  return mark;
}

std::optional<TicketMark> TicketMark::Decode(std::string_view mark) {
  if (mark.size() < kTicketMarkBytesMin || (mark.size() - kTicketMarkBytesMin) % sizeof(std::uint32_t) != 0)
    return std::nullopt;
  base::Decoder in(mark);
  TicketMark decoded{.kind = static_cast<Kind>(in.U8()), .ticket = in.U64(), .mail = in.U64()};
  if (decoded.kind < Kind::kOpen || decoded.kind > Kind::kMail) return std::nullopt;
  while (in.remaining() > 0) decoded.recipients.push_back(in.U32());
  return decoded;
}

}  // namespace queue
