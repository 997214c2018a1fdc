// RequestReader: puts the lines and literals that a ManageSieve client sends together into requests (RFC 5804 §4).
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "base/line_buffer.h"
#include "managesieve/proto/command.h"

namespace managesieve {

struct Request {
  enum class Fault : std::uint8_t {
    kNone,
    kSyntax,
    kTooLarge,  // Its literals were read and dropped.
    kFatal,     // Its end cannot be found, or is too far to wait for: the connection must be closed.
  };

  std::vector<Word> words;
  Fault fault = Fault::kNone;
};

struct RequestLimits {
  std::size_t line_bytes_max = 8u << 10;
  std::uint64_t literal_bytes_max = 8u << 10;  // Of all literals of a request.
  std::uint64_t dropped_bytes_max = 0;         // Likewise: up to here the request is kTooLarge, beyond it kFatal.
};

// Pure, and takes hostile bytes. Memory: a few lines, and the literals within their limit.
class RequestReader {
 public:
  // Takes from `input` what belongs to the next request. Nothing: more bytes are needed.
  std::optional<Request> Read(base::LineBuffer* input, const RequestLimits& limits);

 private:
  // Returns the size of the literal that the line announces, if it does.
  std::optional<std::uint64_t> AddLine(std::string_view line);
  void AddWord(Word word);
  void SetFault(Request::Fault fault);

  Request request_;
  std::uint64_t literal_bytes_ = 0;  // Announced in this request.
  std::uint64_t missing_bytes_ = 0;  // Of the current literal.
};

}  // namespace managesieve
