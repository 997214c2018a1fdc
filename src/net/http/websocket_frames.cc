#include "net/http/websocket_frames.h"

#include <algorithm>
#include <cstddef>

#include "base/utf8.h"
#include "mail/text/charset.h"

namespace net::http {
namespace {

constexpr unsigned kFinalBit = 0x80;
constexpr unsigned kReservedBits = 0x70;
constexpr unsigned kOpcodeBits = 0x0f;
constexpr unsigned kMaskedBit = 0x80;
constexpr unsigned kShortLengthMax = 125;  // Also the limit of a control frame.
constexpr unsigned kLengthInTwoBytes = 126;
constexpr unsigned kLengthInEightBytes = 127;

bool IsControl(Opcode opcode) {
  return opcode >= Opcode::kClose;
}

std::uint64_t ReadBigEndian(std::string_view bytes) {
  std::uint64_t number = 0;
  for (const char byte : bytes) number = number << 8 | static_cast<unsigned char>(byte);
  return number;
}

void AppendBigEndian(std::uint64_t number, std::size_t size, std::string* out) {
  while (size-- > 0) out->push_back(static_cast<char>(number >> (8 * size)));
}

// How many bytes follow the second one to give this length. Only the shortest form is allowed.
std::size_t ExtendedLengthSize(std::uint64_t length) {
  if (length <= kShortLengthMax) return 0;
  return length <= UINT16_MAX ? 2 : 8;
}

base::Error BadFrame(const char* problem) {
  return {base::Errc::kInvalid, problem};
}

base::Result<> CheckOpcode(Opcode opcode, bool is_within_message) {
  switch (opcode) {
    case Opcode::kContinuation:
      return is_within_message ? base::Result<>() : BadFrame("a continuation frame continues no message");
    case Opcode::kText:
    case Opcode::kBinary:
      return is_within_message ? BadFrame("a message begins within another") : base::Result<>();
    case Opcode::kClose:
    case Opcode::kPing:
    case Opcode::kPong:
      return {};
  }
  return BadFrame("a frame has an unknown opcode");
}

}  // namespace

base::Result<std::optional<FramePiece>> FrameParser::Parse(std::string* input) {
  if (!frame_) {
    ASSIGN_OR_RETURN(frame_, TakeHeader(input));
    if (!frame_) return std::nullopt;
  }
  const bool is_control = IsControl(frame_->opcode);
  const std::size_t size = std::min<std::uint64_t>(frame_->bytes_left, input->size());
  if (size < frame_->bytes_left && (is_control || size == 0)) return std::nullopt;

  FramePiece piece{.opcode = is_control ? frame_->opcode : message_.value_or(frame_->opcode),
                   .bytes = input->substr(0, size)};
  input->erase(0, size);
  std::array<char, 4>& mask = frame_->mask;
  for (std::size_t i = 0; i < size; ++i) piece.bytes[i] = static_cast<char>(piece.bytes[i] ^ mask[i % mask.size()]);
  std::ranges::rotate(mask, mask.begin() + size % mask.size());
  frame_->bytes_left -= size;
  piece.is_last = frame_->is_final && frame_->bytes_left == 0;
  if (!is_control) message_ = piece.is_last ? std::nullopt : std::optional(piece.opcode);
  if (frame_->bytes_left == 0) frame_.reset();
  return piece;
}

base::Result<std::optional<FrameParser::Header>> FrameParser::TakeHeader(std::string* input) const {
  if (input->size() < 2) return std::nullopt;
  const auto first = static_cast<unsigned char>((*input)[0]);
  const auto second = static_cast<unsigned char>((*input)[1]);
  Header header{.opcode = static_cast<Opcode>(first & kOpcodeBits),
                .is_final = (first & kFinalBit) != 0,
                .bytes_left = second & ~kMaskedBit};
  if ((first & kReservedBits) != 0) return BadFrame("a frame has a reserved bit");
  if ((second & kMaskedBit) == 0) return BadFrame("a frame is not masked");
  RETURN_IF_ERROR(CheckOpcode(header.opcode, message_.has_value()));
  if (IsControl(header.opcode) && (!header.is_final || header.bytes_left > kShortLengthMax)) {
    return BadFrame("a control frame is fragmented or too long");
  }

  std::size_t length_size = 0;
  if (header.bytes_left > kShortLengthMax) length_size = header.bytes_left == kLengthInTwoBytes ? 2 : 8;
  if (input->size() < 2 + length_size + header.mask.size()) return std::nullopt;
  if (length_size > 0) header.bytes_left = ReadBigEndian(std::string_view(*input).substr(2, length_size));
  if (header.bytes_left > INT64_MAX || ExtendedLengthSize(header.bytes_left) != length_size) {
    return BadFrame("a frame has an invalid length");
  }
  input->copy(header.mask.data(), header.mask.size(), 2 + length_size);
  input->erase(0, 2 + length_size + header.mask.size());
  return header;
}

std::string SerializeFrame(Opcode opcode, std::string_view payload, bool is_final) {
  std::string frame(1, static_cast<char>((is_final ? kFinalBit : 0) | static_cast<unsigned>(opcode)));
  const std::size_t length_size = ExtendedLengthSize(payload.size());
  if (length_size > 0) frame += static_cast<char>(length_size == 2 ? kLengthInTwoBytes : kLengthInEightBytes);
  AppendBigEndian(payload.size(), std::max<std::size_t>(length_size, 1), &frame);
  frame += payload;
  return frame;
}

std::string ClosePayload(CloseCode code, std::string_view reason) {
  std::string payload;
  AppendBigEndian(static_cast<std::uint16_t>(code), 2, &payload);
  payload += base::CutText(reason, kShortLengthMax - payload.size());
  return payload;
}

CloseCode AnswerToClose(std::string_view payload) {
  if (payload.empty()) return CloseCode::kNormal;
  const std::uint64_t code = ReadBigEndian(payload.substr(0, 2));
  // RFC 6455 §7.4, and IANA's registry for 1012 to 1014.
  const bool may_be_sent =
      (code >= 1000 && code <= 1003) || (code >= 1007 && code <= 1014) || (code >= 3000 && code <= 4999);
  if (!may_be_sent) return CloseCode::kProtocolError;
  return mail::IsValidUtf8(payload.substr(2)) ? static_cast<CloseCode>(code) : CloseCode::kInvalidText;
}

}  // namespace net::http
