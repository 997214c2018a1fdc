#include "net/http/websocket.h"

#include <string>
#include <utility>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "async/testing.h"
#include "base/random.h"
#include "base/seed_testing.h"
#include "net/http/testing.h"
#include "net/http/websocket_frames_check.h"
#include "net/memory_connection.h"

namespace net::http {
namespace {

using namespace std::string_literals;
using testing::ElementsAre;

// As a client sends it.
std::string MaskedFrame(Opcode opcode, std::string payload, bool is_final = true) {
  const std::string mask = "\x37\xfa\x21\x3d";
  std::string header = SerializeFrame(opcode, payload, is_final);
  header.resize(header.size() - payload.size());
  header[1] = static_cast<char>(header[1] | 0x80);
  for (std::size_t i = 0; i < payload.size(); ++i) payload[i] = static_cast<char>(payload[i] ^ mask[i % 4]);
  return header + mask + payload;
}

TEST(WebSocketFrames, AreThoseOfTheRfcsExamples) {
  EXPECT_THAT(ParseFramesInSteps("\x81\x85\x37\xfa\x21\x3d\x7f\x9f\x4d\x51\x58", 100), ElementsAre("1:Hello"));
  EXPECT_EQ(SerializeFrame(Opcode::kText, "Hello"), "\x81\x05Hello");
  EXPECT_EQ(SerializeFrame(Opcode::kBinary, std::string(256, 'x')).substr(0, 5), "\x82\x7e\x01\x00x"s);
  EXPECT_EQ(SerializeFrame(Opcode::kBinary, std::string(65536, 'x')).substr(0, 11), "\x82\x7f\0\0\0\0\0\x01\0\0x"s);
}

TEST(WebSocketFrames, InvalidOnesAreErrors) {
  const std::pair<std::string, std::string> cases[] = {
      {"\x81\x01x", "a frame is not masked"},
      {"\xc1\x80mask", "a frame has a reserved bit"},
      {"\x83\x80mask", "a frame has an unknown opcode"},
      {"\x8b\x80mask", "a frame has an unknown opcode"},
      {"\x80\x80mask", "a continuation frame continues no message"},
      {"\x01\x80mask\x81\x80mask", "a message begins within another"},
      {"\x09\x80mask", "a control frame is fragmented or too long"},
      {"\x89\xfe", "a control frame is fragmented or too long"},
      {"\x81\xfe\0\x7dmask"s, "a frame has an invalid length"},
      {"\x81\xff\0\0\0\0\0\0\xff\xffmask"s, "a frame has an invalid length"},
      {"\x81\xff\x80\0\0\0\0\0\0\0mask"s, "a frame has an invalid length"}};
  for (const auto& [bytes, error] : cases) EXPECT_THAT(ParseFramesInSteps(bytes, 1), ElementsAre(error));
}

TEST(WebSocketFrames, MessagesSurviveAnyFragmentationAndAnyPieces) {
  base::Random random(base::SeedOfTest());
  for (int round = 0; round < 50; ++round) {
    std::string bytes;
    std::string message;
    std::vector<std::string> expected;
    const std::uint64_t count = 1 + random.Below(4);
    for (std::uint64_t i = 0; i < count; ++i) {
      std::string fragment(random.Below(random.OneIn(20) ? 70'000 : 200), '\0');
      for (char& byte : fragment) byte = static_cast<char>(random.Next());
      bytes += MaskedFrame(Opcode::kPing, "p") +
               MaskedFrame(i == 0 ? Opcode::kText : Opcode::kContinuation, fragment, i + 1 == count);
      message += fragment;
      expected.emplace_back("9:p");
    }
    expected.push_back("1:" + message);
    ASSERT_EQ(ParseFramesInSteps(bytes, 1 + random.Below(300)), expected);
  }
}

TEST(WebSocketFrames, ACloseCodeIsEchoedOnlyIfItMayBeSent) {
  EXPECT_EQ(AnswerToClose(""), CloseCode::kNormal);
  EXPECT_EQ(AnswerToClose("\x03\xe9so long"), CloseCode::kGoingAway);
  EXPECT_EQ(AnswerToClose("\x03"), CloseCode::kProtocolError);
  EXPECT_EQ(AnswerToClose("\x03\xed"), CloseCode::kProtocolError);
  EXPECT_EQ(AnswerToClose("\x03\xe8\xff"), CloseCode::kInvalidText);
}

Response AnswerToHandshakeWith(std::string_view name, std::string_view value) {
  Request request{.headers = {{"Upgrade", "WebSocket"},
                              {"Connection", "keep-alive, upgrade"},
                              {"Sec-WebSocket-Key", "dGhlIHNhbXBsZSBub25jZQ=="},
                              {"Sec-WebSocket-Protocol", "chat, jmap"},
                              {"Sec-WebSocket-Version", "13"}}};
  request.headers.Set(name, value);
  return AnswerWebSocketHandshake(request, "jmap");
}

TEST(WebSocketHandshake, IsAcceptedWithoutExtensions) {
  const Response response = AnswerToHandshakeWith("Sec-WebSocket-Extensions", "permessage-deflate");
  EXPECT_EQ(response.status, 101u);
  EXPECT_EQ(response.headers, (Headers{{"Upgrade", "websocket"},
                                       {"Sec-WebSocket-Accept", "s3pPLMBiTxaQ9kYGzzhZRbK+xOo="},
                                       {"Sec-WebSocket-Protocol", "jmap"}}));
}

TEST(WebSocketHandshake, IsRefusedIfAnyPartIsWrong) {
  EXPECT_EQ(AnswerToHandshakeWith("Upgrade", "h2c").status, 400u);
  EXPECT_EQ(AnswerToHandshakeWith("Connection", "close").status, 400u);
  EXPECT_EQ(AnswerToHandshakeWith("Sec-WebSocket-Key", "c2hvcnQ=").status, 400u);
  EXPECT_EQ(AnswerToHandshakeWith("Sec-WebSocket-Protocol", "chat").status, 400u);
  EXPECT_EQ(AnswerToHandshakeWith("Sec-WebSocket-Version", "8").headers.Get("Sec-WebSocket-Version"), "13");
}

class WebSocketTest : public testing::Test {
 protected:
  base::Result<bool> Read(std::size_t bytes_max) {
    return async::RunTask(context_, socket_.Read(&message_, bytes_max));
  }
  std::string SentToClient() {
    pair_.server->Close();
    return async::RunTask(context_, ReadUntilClosed(pair_.client.get()));
  }

  asio::io_context context_;
  base::SimClock clock_;
  DeadlineSweep sweep_{context_.get_executor(), &clock_};
  MemoryConnection::Pair pair_ = MemoryConnection::MakePair(context_.get_executor(), &sweep_);
  WebSocket socket_{context_.get_executor(), pair_.server.get(), {}};
  std::string message_;
};

TEST_F(WebSocketTest, AMessageOverTheLimitIsReadOnWithAHigherOne) {
  pair_.client->TryWrite(MaskedFrame(Opcode::kText, "twelve bytes") + MaskedFrame(Opcode::kText, "next"));
  EXPECT_EQ(Read(5), false);
  EXPECT_EQ(Read(12), true);
  EXPECT_EQ(message_, "twelve bytes");
}

TEST_F(WebSocketTest, AMessageOverTheLimitIsSkipped) {
  pair_.client->TryWrite(MaskedFrame(Opcode::kText, std::string(9000, 'x')) + MaskedFrame(Opcode::kText, "next"));
  EXPECT_EQ(Read(5), false);
  EXPECT_LT(message_.size(), 9000u);
  EXPECT_TRUE(async::RunTask(context_, socket_.Skip()));
  message_.clear();
  EXPECT_EQ(Read(5), true);
  EXPECT_EQ(message_, "next");
}

TEST_F(WebSocketTest, NothingFollowsTheAnswerToAClose) {
  pair_.client->TryWrite(MaskedFrame(Opcode::kPing, "p") + MaskedFrame(Opcode::kClose, "\x03\xe9"));
  EXPECT_FALSE(Read(5).has_value());
  EXPECT_FALSE(async::RunTask(context_, socket_.Send("late")));
  EXPECT_EQ(SentToClient(), "\x8a\x01p\x88\x02\x03\xe9");
}

TEST_F(WebSocketTest, InvalidUtf8ClosesIt) {
  pair_.client->TryWrite(MaskedFrame(Opcode::kText, "\xc0\xaf"));
  EXPECT_FALSE(Read(5).has_value());
  EXPECT_EQ(SentToClient().substr(2, 2), "\x03\xef");
}

}  // namespace
}  // namespace net::http
