// The frames of WebSocket (RFC 6455 §5) as a server reads and writes them, without any I/O and without extensions.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/result.h"

namespace net::http {

enum class Opcode : std::uint8_t { kContinuation = 0, kText = 1, kBinary = 2, kClose = 8, kPing = 9, kPong = 10 };

// RFC 6455 §7.4.1.
enum class CloseCode : std::uint16_t {
  kNormal = 1000,
  kGoingAway = 1001,
  kProtocolError = 1002,
  kUnsupportedData = 1003,
  kInvalidText = 1007,
  kPolicyViolation = 1008,
};

// A whole control frame, or the next bytes of a message.
struct FramePiece {
  Opcode opcode = Opcode::kText;  // Never kContinuation: each piece has the opcode of its message.
  std::string bytes{};
  bool is_last = true;
};

// Parses what a client sends, which may arrive in any pieces. It keeps no payload, so a length that a client announces
// costs nothing.
class FrameParser {
 public:
  // Removes the next piece from the front of `input`. Nothing: more input is needed. After an error the parser must not
  // be used again. Errors: kInvalid.
  base::Result<std::optional<FramePiece>> Parse(std::string* input);

 private:
  struct Header {
    Opcode opcode = Opcode::kText;
    bool is_final = false;
    std::uint64_t bytes_left = 0;
    std::array<char, 4> mask{};  // Rotated, so that its first byte applies to the next byte of the payload.
  };

  base::Result<std::optional<Header>> TakeHeader(std::string* input) const;

  std::optional<Header> frame_;    // The one whose payload comes next.
  std::optional<Opcode> message_;  // Of the one that has begun and not ended.
};

std::string SerializeFrame(Opcode opcode, std::string_view payload, bool is_final = true);
// The payload of a Close frame. A reason that does not fit is cut.
std::string ClosePayload(CloseCode code, std::string_view reason);
// The code with which a Close frame that has this payload is answered.
CloseCode AnswerToClose(std::string_view payload);

}  // namespace net::http
