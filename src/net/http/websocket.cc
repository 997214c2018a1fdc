#include "net/http/websocket.h"

#include <algorithm>
#include <array>
#include <utility>

#include <openssl/sha.h>

#include "async/deadline.h"
#include "base/base64.h"
#include "mail/ascii.h"
#include "mail/text/charset.h"

namespace net::http {
namespace {

constexpr std::size_t kHandshakeKeyBytes = 16;
constexpr std::chrono::seconds kWebSocketSilenceMax = 2 * WebSocket::kPingEvery + std::chrono::seconds(10);
constexpr std::chrono::seconds kCloseFrameTakesMax{2};

bool HasTokenInAnyCase(const Request& request, std::string_view name, std::string_view token) {
  return std::ranges::any_of(request.headers.Tokens(name),
                             [token](std::string_view other) { return mail::EqualsIgnoreCase(other, token); });
}

// RFC 6455 §4.2.2.
std::string AcceptValueOf(std::string_view key) {
  const std::string text = std::string(key) + "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";
  std::string digest(SHA_DIGEST_LENGTH, '\0');
  SHA1(reinterpret_cast<const unsigned char*>(text.data()), text.size(),
       reinterpret_cast<unsigned char*>(digest.data()));
  return base::EncodeBase64(digest);
}

}  // namespace

Response AnswerWebSocketHandshake(const Request& request, std::string_view subprotocol) {
  const Headers& headers = request.headers;
  if (request.method != "GET" || request.is_http_1_0 || !HasTokenInAnyCase(request, "Upgrade", "websocket") ||
      !HasTokenInAnyCase(request, "Connection", "Upgrade")) {
    return TextResponse(400, "This is a WebSocket endpoint. A proxy must pass on Upgrade and Connection.\n");
  }
  if (headers.Count("Sec-WebSocket-Version") != 1 || headers.Get("Sec-WebSocket-Version") != "13") {
    Response response = TextResponse(426, "Only version 13 of WebSocket is supported.\n");
    response.headers.Append({{"Upgrade", "websocket"}, {"Sec-WebSocket-Version", "13"}});
    return response;
  }
  const std::string_view key = headers.Get("Sec-WebSocket-Key");
  if (headers.Count("Sec-WebSocket-Key") != 1 || base::DecodeBase64(key).value_or("").size() != kHandshakeKeyBytes) {
    return TextResponse(400, "Sec-WebSocket-Key must be 16 bytes in base64.\n");
  }
  if (std::ranges::count(headers.Tokens("Sec-WebSocket-Protocol"), subprotocol) == 0) {
    return TextResponse(400, "Sec-WebSocket-Protocol must offer " + std::string(subprotocol) + ".\n");
  }
  return {.status = 101,
          .headers = {{"Upgrade", "websocket"},
                      {"Sec-WebSocket-Accept", AcceptValueOf(key)},
                      {"Sec-WebSocket-Protocol", std::string(subprotocol)}}};
}

WebSocket::WebSocket(const async::Executor& executor, Connection* connection, std::string unread)
    : connection_(connection), input_(std::move(unread)), sending_(executor) {}

async::Task<base::Result<bool>> WebSocket::Read(std::string* message, std::size_t bytes_max) {
  // The piece that went over the caller's last limit may have been the last of the message.
  while (message->size() <= bytes_max && (is_within_message_ || message->empty())) {
    ASSIGN_OR_CO_RETURN(const FramePiece piece, co_await ReadTextPiece());
    *message += piece.bytes;
    if (piece.is_last) break;
  }
  if (message->size() > bytes_max) co_return false;
  if (!mail::IsValidUtf8(*message)) co_return co_await Fail(CloseCode::kInvalidText, "a message is not UTF-8");
  co_return true;
}

async::Task<base::Result<>> WebSocket::Skip() {
  while (is_within_message_) CO_RETURN_IF_ERROR(co_await ReadTextPiece());
  co_return base::Result<>();
}

async::Task<base::Result<>> WebSocket::Send(std::string text, bool is_last) {
  connection_->SetDeadline(kWebSocketSilenceMax);
  const Opcode opcode = std::exchange(next_opcode_, is_last ? Opcode::kText : Opcode::kContinuation);
  co_return co_await SendFrame(opcode, std::move(text), is_last);
}

async::Task<void> WebSocket::KeepAlive() {
  for (;;) {
    co_await async::Sleep(kPingEvery);
    if (const base::Result<> sent = co_await SendFrame(Opcode::kPing, {}); !sent) co_return;
  }
}

async::Task<void> WebSocket::Close(CloseCode code, std::string reason) {
  connection_->SetDeadline(kCloseFrameTakesMax);
  base::Ignore(co_await SendFrame(Opcode::kClose, ClosePayload(code, reason)));
}

async::Task<base::Result<FramePiece>> WebSocket::ReadTextPiece() {
  for (;;) {
    ASSIGN_OR_CO_RETURN(FramePiece piece, co_await ReadPiece());
    if (piece.opcode == Opcode::kText) {
      is_within_message_ = !piece.is_last;
      co_return piece;
    }
    if (piece.opcode == Opcode::kBinary) co_return co_await Fail(CloseCode::kUnsupportedData, "messages must be text");
    if (piece.opcode == Opcode::kClose) co_return co_await Fail(AnswerToClose(piece.bytes), {});
    if (piece.opcode == Opcode::kPing) CO_RETURN_IF_ERROR(co_await SendFrame(Opcode::kPong, std::move(piece.bytes)));
  }
}

async::Task<base::Result<FramePiece>> WebSocket::ReadPiece() {
  for (;;) {
    base::Result<std::optional<FramePiece>> parsed = parser_.Parse(&input_);
    if (!parsed) co_return co_await Fail(CloseCode::kProtocolError, parsed.error().message());
    if (std::optional<FramePiece>& piece = *parsed) co_return *std::move(piece);
    // It is small because every idle connection has one.
    std::array<char, 2048> buffer;
    connection_->SetDeadline(kWebSocketSilenceMax);
    ASSIGN_OR_CO_RETURN(const std::size_t size, co_await connection_->Read(buffer));
    input_.append(buffer.data(), size);
  }
}

async::Task<base::Result<>> WebSocket::SendFrame(Opcode opcode, std::string payload, bool is_final) {
  const async::TaskLock::Held held = co_await sending_.Take();
  if (!std::exchange(can_send_, false)) co_return base::Error(base::Errc::kClosed, "the WebSocket is closed");
  payload = SerializeFrame(opcode, payload, is_final);
  CO_RETURN_IF_ERROR(co_await connection_->Write(payload));
  can_send_ = opcode != Opcode::kClose;
  co_return base::Result<>();
}

async::Task<base::Error> WebSocket::Fail(CloseCode code, std::string reason) {
  co_await Close(code, std::move(reason));
  co_return base::Error(base::Errc::kClosed, "the WebSocket was closed");
}

}  // namespace net::http
