#include "cluster/peer/frame.h"

#include "base/bytes.h"
#include "base/check.h"

namespace cluster::peer {

using base::Errc;
using base::Error;
using base::Result;

namespace {

constexpr std::size_t kLengthBytes = 2;
constexpr std::uint8_t kOpens = 0x40;
constexpr std::uint8_t kEnds = 0x80;

Result<Frame> DecodeFrame(std::string_view bytes) {
  base::Decoder in(bytes);
  const std::uint8_t first = in.U8();
  Frame frame{.kind = static_cast<FrameKind>(first & ~(kOpens | kEnds)),
              .opens = (first & kOpens) != 0,
              .ends = (first & kEnds) != 0,
              .channel = ChannelId(in.Varint()),
              .payload = {}};
  frame.payload = in.Rest();
  const bool is_known = frame.kind >= FrameKind::kMessage && frame.kind <= FrameKind::kArrived;
  const bool is_of_stream =
      frame.kind == FrameKind::kMessage || frame.kind == FrameKind::kMessageEnd || frame.kind == FrameKind::kArrived;
  const bool has_flags = frame.opens || frame.ends;
  if (!in.ok() || !is_known || is_of_stream != (frame.channel == ChannelId()) ||
      (has_flags && frame.kind != FrameKind::kData)) {
    return Error(Errc::kCorrupt, "the peer sent a frame that this version does not know");
  }
  return frame;
}

}  // namespace

void Encode(const Frame& frame, std::string& out) {
  CHECK(frame.payload.size() <= kPayloadBytesMax);
  const std::size_t start = out.size();
  base::Encoder encoder(out);
  encoder.U16(0);
  encoder.U8(static_cast<std::uint8_t>(static_cast<std::uint8_t>(frame.kind) | (frame.opens ? kOpens : 0) |
                                       (frame.ends ? kEnds : 0)));
  encoder.Varint(frame.channel.value());
  out.append(frame.payload);
  base::StoreLe(out.data() + start, static_cast<std::uint16_t>(out.size() - start - kLengthBytes));
}

Result<> FrameReader::Read(std::string_view bytes, const std::function<Result<>(const Frame&)>& take) {
  if (!rest_.empty()) rest_.append(bytes);
  std::string_view left = rest_.empty() ? bytes : rest_;
  while (left.size() >= kLengthBytes) {
    const std::size_t size = base::LoadLe<std::uint16_t>(left.data());
    if (size + kLengthBytes > kFrameBytesMax) return Error(Errc::kCorrupt, "the peer sent a frame that is too long");
    if (left.size() < kLengthBytes + size) break;
    ASSIGN_OR_RETURN(const Frame frame, DecodeFrame(left.substr(kLengthBytes, size)));
    RETURN_IF_ERROR(take(frame));
    left.remove_prefix(kLengthBytes + size);
  }
  rest_ = left;
  return {};
}

}  // namespace cluster::peer
