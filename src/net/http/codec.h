// The wire format of HTTP/1.1 (RFC 9112), without any I/O. codec.cc is the only file that includes Boost.Beast.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "base/result.h"
#include "net/http/headers.h"

namespace net::http {

// The start line and the header section of a request, or of a response if `method` is empty.
struct Head {
  std::string method{};
  std::string target{};
  unsigned status = 0;
  std::string reason{};
  bool is_http_1_0 = false;
  Headers headers{};
  friend bool operator==(const Head&, const Head&) = default;
};

// Parses one message, which may arrive in any pieces. It rejects a message whose length two programs could read
// differently (request smuggling, RFC 9112 §11.2), and discards chunk extensions and trailer fields. The size of the
// body is for the caller to limit.
class Parser {
 public:
  enum class Kind : std::uint8_t { kRequest, kResponse, kResponseToHead };

  // `head_bytes_max` also limits the line before a chunk, and the trailer section.
  Parser(Kind kind, std::uint32_t head_bytes_max);
  ~Parser();

  // Removes what it can parse from the front of `input`. It stops at the end of the head, and at the end of the
  // message. After an error the parser must not be used again.
  // Errors: kLimit (the head is too long), kUnsupported (another version of HTTP), kInvalid.
  base::Result<> Parse(std::string* input);
  // The connection has ended, which completes a response that has no length. Errors: kInvalid.
  base::Result<> ParseEnd();

  bool has_begun() const;
  bool has_head() const;
  bool is_done() const;

  // These need has_head().
  const Head& head() const;
  std::optional<std::uint64_t> content_length() const;
  bool keeps_alive() const;
  // The bytes of the body that were parsed since the last call.
  std::string TakeBody();

 private:
  class State;
  template <bool kIsRequest>
  class BeastState;

  std::unique_ptr<State> state_;
};

// Errors: kInvalid if a part is too long, or has a character that would change the structure of the message.
base::Result<std::string> SerializeHead(const Head& head);
// An empty piece gives the last chunk, which ends the body.
std::string SerializeChunk(std::string_view piece);

}  // namespace net::http
