#include "net/http/codec.h"

#include <array>

#include <gtest/gtest.h>

#include "base/seed_testing.h"
#include "net/http/codec_check.h"

namespace net::http {
namespace {

std::string RandomLetters(base::Random* random, std::size_t size_max) {
  std::string text(1 + random->Below(size_max), 'x');
  for (char& c : text) c = static_cast<char>('a' + random->Below(26));
  return text;
}

// A valid request or response, and its bytes. The body may look like the end of a message.
ParsedMessage RandomMessage(base::Random* random, std::string* bytes) {
  ParsedMessage message;
  message.head = random->OneIn(2) ? Head{.method = "POST", .target = "/" + RandomLetters(random, 9)}
                                  : Head{.status = 200, .reason = RandomLetters(random, 9)};
  for (std::uint64_t i = random->Below(4); i > 0; --i) {
    message.head.headers.Add("X-" + std::to_string(i), RandomLetters(random, 9));
  }
  std::string chunks;
  for (std::uint64_t i = random->Below(3); i > 0; --i) {
    const std::string piece = random->OneIn(4) ? "\r\n0\r\n\r\n" : RandomLetters(random, 20);
    message.body += piece;
    chunks += SerializeChunk(piece);
  }
  const bool is_chunked = random->OneIn(2);
  message.head.headers.Add(is_chunked ? "Transfer-Encoding" : "Content-Length",
                           is_chunked ? "chunked" : std::to_string(message.body.size()));
  message.rest = random->OneIn(2) ? "" : "GET /next";
  *bytes =
      SerializeHead(message.head).value() + (is_chunked ? chunks + SerializeChunk("") : message.body) + message.rest;
  return message;
}

void Mutate(base::Random* random, std::string* bytes) {
  constexpr std::array kInsertions{"\r",
                                   "\n",
                                   "\r\n",
                                   "\r\n ",
                                   " ",
                                   "\t",
                                   "0",
                                   ";a=\"",
                                   "\"",
                                   ":",
                                   ",",
                                   "\x7f",
                                   "\xff",
                                   "ffffffffffffffff",
                                   "Content-Length: 3\r\n",
                                   "Transfer-Encoding: chunked\r\n",
                                   "Transfer-Encoding: gzip\r\n",
                                   "Connection: close\r\n"};
  std::size_t at = random->Below(bytes->size());
  if (random->OneIn(2)) at = bytes->rfind('\n', at) + 1;  // The start of a line.
  if (random->OneIn(3)) {
    bytes->erase(at, 1 + random->Below(3));
  } else {
    bytes->insert(at, kInsertions[random->Below(kInsertions.size())]);
  }
}

TEST(HttpCodec, ParsesWhatItSerializesInAnyPiecesAndTreatsDamagedMessagesConsistently) {
  const std::uint64_t seed = base::SeedOfTest();
  base::Random random(seed);
  for (int round = 0; round < 3000; ++round) {
    std::string bytes;
    const ParsedMessage message = RandomMessage(&random, &bytes);
    const Parser::Kind kind = message.head.method.empty() ? Parser::Kind::kResponse : Parser::Kind::kRequest;
    ASSERT_TRUE(ParseInPieces(kind, bytes, 1 + random.Below(40)) == message) << "seed " << seed << "\n" << bytes;
    for (int damage = 0; damage < 3; ++damage) {
      Mutate(&random, &bytes);
      ASSERT_EQ(CodecFault(bytes, 1 + random.Below(8)), "") << "seed " << seed << " " << testing::PrintToString(bytes);
    }
  }
}

TEST(HttpCodec, AnEmptyChunkedBodyMayArriveByteByByte) {
  EXPECT_TRUE(
      ParseInPieces(Parser::Kind::kRequest, "PUT / HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n", 1));
  EXPECT_TRUE(
      ParseInPieces(Parser::Kind::kResponse, "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n", 1));
}

TEST(HttpCodec, DiscardsTrailerFields) {
  const auto message =
      ParseInPieces(Parser::Kind::kRequest,
                    "PUT / HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n1;a=b\r\nx\r\n0\r\nOrigin: y\r\n\r\n", 99);
  ASSERT_TRUE(message.has_value());
  EXPECT_EQ(message->body, "x");
  EXPECT_EQ(message->head.headers.Count("Origin"), 0u);
}

TEST(HttpCodec, SerializesNothingThatWouldChangeTheStructureOfAMessage) {
  const Head heads[] = {{.method = "GET", .target = "/ HTTP/1.1"},
                        {.method = "GET", .target = "/\r\nX:y"},
                        {.method = "GET", .target = ""},
                        {.method = "GET /", .target = "/"},
                        {.status = 20},
                        {.status = 200, .reason = "OK\r\nX: y"},
                        {.status = 200, .headers = {{"X", "a\r\nSet-Cookie: b"}}},
                        {.status = 200, .headers = {{"X", "a\nb"}}},
                        {.status = 200, .headers = {{"X: y", "a"}}},
                        {.status = 200, .headers = {{"", "a"}}},
                        {.status = 200, .headers = {{"X", std::string(70'000, 'a')}}}};
  for (const Head& head : heads) EXPECT_FALSE(SerializeHead(head).has_value()) << "row " << &head - heads;
}

}  // namespace
}  // namespace net::http
