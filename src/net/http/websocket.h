// WebSocket (RFC 6455): the server's side of the handshake, and of a connection that carries text messages.
// docs/decisions/0154-websocket.md
#pragma once

#include <chrono>
#include <cstddef>
#include <string>
#include <string_view>

#include "async/asio.h"
#include "async/task_lock.h"
#include "base/result.h"
#include "net/connection.h"
#include "net/http/message.h"
#include "net/http/websocket_frames.h"

namespace net::http {

// The response to an opening handshake that must offer `subprotocol`. If its status is 101, the caller sets
// Response::take_over. The caller also checks credentials and Origin.
Response AnswerWebSocketHandshake(const Request& request, std::string_view subprotocol);

// One task may read while another sends messages and a third keeps it alive.
//
// Thread: that of the connection, which it borrows and whose deadline it sets. Errors: those of the connection, and
// kClosed once a Close frame has been sent. After an error it is of no more use.
class WebSocket {
 public:
  // Many proxies close a connection that was silent for a minute.
  static constexpr std::chrono::seconds kPingEvery{50};

  // `unread`: as TakeOver gets it.
  WebSocket(const async::Executor& executor, Connection* connection, std::string unread);

  // Appends to `message` until that is complete (true), or longer than `bytes_max` (false). In the second case the
  // caller goes on with a higher limit, or calls Skip(). Meanwhile it answers Ping and Close frames. It closes the
  // connection after a binary message, invalid UTF-8 or an invalid frame.
  async::Task<base::Result<bool>> Read(std::string* message, std::size_t bytes_max);
  // Discards what has not been read of the message that has begun.
  async::Task<base::Result<>> Skip();

  // A message, or its next piece.
  async::Task<base::Result<>> Send(std::string text, bool is_last = true);
  // Sends pings until that fails. Read() times out if the client sends nothing during two of them.
  async::Task<void> KeepAlive();
  // Sends a Close frame, if that is still possible.
  async::Task<void> Close(CloseCode code, std::string reason);

 private:
  async::Task<base::Result<FramePiece>> ReadTextPiece();
  async::Task<base::Result<FramePiece>> ReadPiece();
  async::Task<base::Result<>> SendFrame(Opcode opcode, std::string payload, bool is_final = true);
  async::Task<base::Error> Fail(CloseCode code, std::string reason);

  Connection* connection_;
  std::string input_;  // Received, and not yet parsed.
  FrameParser parser_;
  bool is_within_message_ = false;
  Opcode next_opcode_ = Opcode::kText;
  async::TaskLock sending_;
  bool can_send_ = true;  // Not after a Close frame, nor after a write that has stopped within a frame.
};

}  // namespace net::http
