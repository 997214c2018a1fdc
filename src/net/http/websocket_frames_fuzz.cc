// Fuzzes the parser of WebSocket frames: its result must not depend on how the bytes arrive.
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "base/check.h"
#include "net/http/websocket_frames_check.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace net::http;
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  const auto whole = ParseFramesInSteps(bytes, size + 1);
  CHECK(ParseFramesInSteps(bytes, 1) == whole);
  CHECK(ParseFramesInSteps(bytes, 2 + size % 13) == whole);
  const CloseCode code = AnswerToClose(bytes);
  CHECK(AnswerToClose(ClosePayload(code, "")) == code);
  return 0;
}
