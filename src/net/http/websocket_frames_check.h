// What must hold for FrameParser on any bytes: for its tests and its fuzz target.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "net/http/websocket_frames.h"

namespace net::http {

// Each whole message and control frame as "OPCODE:PAYLOAD", and then the error, if there is one. The parser gets `step`
// bytes at a time.
inline std::vector<std::string> ParseFramesInSteps(std::string_view bytes, std::size_t step) {
  std::vector<std::string> found;
  FrameParser parser;
  std::string input;
  std::string message;
  for (std::size_t at = 0;;) {
    const auto parsed = parser.Parse(&input);
    if (!parsed) {
      found.push_back(parsed.error().message());
      return found;
    }
    const std::optional<FramePiece>& piece = *parsed;
    if (!piece) {
      if (at >= bytes.size()) return found;
      input += bytes.substr(at, step);
      at += step;
      continue;
    }
    const std::string label = std::to_string(static_cast<int>(piece->opcode)) + ':';
    if (piece->opcode >= Opcode::kClose) {
      found.push_back(label + piece->bytes);
    } else if (message += piece->bytes; piece->is_last) {
      found.push_back(label + std::exchange(message, {}));
    }
  }
}

}  // namespace net::http
