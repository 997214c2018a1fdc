// What the node and its decoder process say to each other, over a SOCK_SEQPACKET socket: one request, then one reply.
// Both are the same program, so the messages have no version.
//
// A request comes with two descriptors: the file, and an empty file for its links (found_links.h), its names
// (archive_listing.h) or its text. The process only passes them on, so its memory, which each of its children inherits,
// holds nothing of any mail.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "base/descriptor.h"
#include "base/fields.h"
#include "base/result.h"
#include "filter/decoder/settings.h"

namespace filter::decoder {

// The argv[0] that makes the program a decoder process. Its socket is standard input.
inline constexpr std::string_view kProcessName = "posthorn-decoder";

enum class Outcome : std::uint8_t {
  kDecoded,
  kUnreadable,   // The file is damaged, has a password or has too many pixels.
  kAborted,      // A decoder crashed, or exceeded its limit of CPU time, memory or output.
  kUnavailable,  // A decoder is missing, or cannot be confined.
  kTimedOut,     // The message stopped waiting for it.
  kSkipped,      // The decoders were busy.
};
constexpr Outcome LastOf(Outcome /*any*/) {
  return Outcome::kSkipped;
}

// A decoder of text is stopped when it has written this much. It may write more white space than the node keeps.
inline constexpr std::size_t kTextOutputBytesMax = 4u << 20;

struct Request {
  static constexpr std::uint8_t kRecordVersion = 1;
  FileFormat format = FileFormat::kImage;
  bool wants_text = false;  // Asks for a document's text. The process then keeps the lowest priority for good.
  std::string poppler_folder{};
  friend auto Fields(base::Of<Request> auto& v) { return std::tie(v.format, v.wants_text, v.poppler_folder); }
};

// Whatever the outcome, what was found until then counts.
struct Reply {
  static constexpr std::uint8_t kRecordVersion = 1;
  Outcome outcome = Outcome::kDecoded;
  std::string problem{};  // For the operator.
  std::uint64_t cpu_microseconds = 0;
  friend auto Fields(base::Of<Reply> auto& v) { return std::tie(v.outcome, v.problem, v.cpu_microseconds); }
};

struct Packet {
  std::string bytes;
  std::vector<base::Descriptor> descriptors;
};

// Both block. A packet has at most two descriptors. Errors: kClosed, and those of errno.
base::Result<> SendPacket(int socket, std::string bytes, std::span<const int> descriptors);
base::Result<Packet> ReceivePacket(int socket);

// A file in memory, without a name. Errors: those of errno.
base::Result<base::Descriptor> MakeMemoryFile(std::string_view content = {});
// Its first bytes, wherever its position is. Errors: those of errno.
base::Result<std::string> ReadMemoryFile(int file, std::size_t bytes_max);

}  // namespace filter::decoder
