// Properties of the HTTP codec that hold for any bytes, for its property test and its fuzz target.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "net/http/codec.h"

namespace net::http {

struct ParsedMessage {
  Head head;
  std::string body;
  std::string rest;  // What follows the message.
  friend bool operator==(const ParsedMessage&, const ParsedMessage&) = default;
};

// The first message of `bytes`, which arrive `piece_bytes` at a time and are followed by the end of the connection.
// Nothing if it is rejected or incomplete.
inline std::optional<ParsedMessage> ParseInPieces(Parser::Kind kind, std::string_view bytes, std::size_t piece_bytes) {
  Parser parser(kind, static_cast<std::uint32_t>(bytes.size() + 8));  // No limit is reached.
  std::string input;
  while (!parser.is_done() && !bytes.empty()) {
    const std::string_view piece = bytes.substr(0, piece_bytes);
    bytes.remove_prefix(piece.size());
    input += piece;
    if (!parser.has_head() && !parser.Parse(&input)) return std::nullopt;
    if (parser.has_head() && !parser.Parse(&input)) return std::nullopt;
  }
  if (!parser.is_done() && !parser.ParseEnd()) return std::nullopt;
  return ParsedMessage{.head = parser.head(), .body = parser.TakeBody(), .rest = input + std::string(bytes)};
}

// Empty if all properties hold.
inline std::string_view CodecFault(std::string_view bytes, std::size_t piece_bytes) {
  for (const Parser::Kind kind : {Parser::Kind::kRequest, Parser::Kind::kResponse}) {
    const std::optional<ParsedMessage> whole = ParseInPieces(kind, bytes, bytes.size());
    if (ParseInPieces(kind, bytes, piece_bytes) != whole) return "the result depends on how the bytes arrive";
    if (!whole) continue;
    const Headers& headers = whole->head.headers;
    const bool is_chunked = headers.Count("Transfer-Encoding") > 0;
    if (is_chunked && headers.Count("Content-Length") > 0) return "a message with two lengths was accepted";
    if (kind != Parser::Kind::kRequest) continue;
    base::Result<std::string> again = SerializeHead(whole->head);
    if (!again) return "an accepted request cannot be serialized";
    if (is_chunked && !whole->body.empty()) *again += SerializeChunk(whole->body);
    *again += is_chunked ? SerializeChunk("") : whole->body;
    const std::optional<ParsedMessage> second = ParseInPieces(kind, *again, again->size());
    if (!second || second->head.target != whole->head.target || second->body != whole->body || !second->rest.empty()) {
      return "a request changes when it is serialized and parsed again";
    }
  }
  return {};
}

}  // namespace net::http
