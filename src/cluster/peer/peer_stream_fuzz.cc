// What another node sends, as bytes from anywhere: the same comes of them in one piece and in many, and no more is kept
// than the limits allow.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/check.h"
#include "cluster/peer/multiplexer.h"

namespace {

using namespace cluster::peer;

// Answers each channel, and counts what came.
std::size_t Run(std::string_view bytes, std::size_t piece_bytes) {
  Multiplexer multiplexer(Side::kAccepted);
  std::size_t count = 0;
  bool is_sound = true;
  while (!bytes.empty() && is_sound) {
    std::vector<Event> events;
    is_sound = multiplexer.Receive(bytes.substr(0, piece_bytes), events).has_value();
    bytes.remove_prefix(std::min(piece_bytes, bytes.size()));
    count += events.size();
  }
  CHECK(multiplexer.channels() <= 64 + 256 + 4096);
  std::string answer;
  while (multiplexer.HasFrame()) CHECK(multiplexer.NextFrame(answer) && answer.size() <= 64 * kFrameBytesMax);
  CHECK(!multiplexer.NextFrame(answer));
  return count;
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  CHECK(Run(bytes, size + 1) == Run(bytes, 7));
  return 0;
}
