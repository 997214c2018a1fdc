// Request and Response: HTTP messages as the handlers of a server and the callers of the client see them.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "async/asio.h"
#include "base/result.h"
#include "net/connection.h"
#include "net/http/headers.h"

namespace net::http {

// A body that is not in memory as a whole. The consumer asks for the next piece only when it has dealt with the last
// one, so a slow consumer slows down the producer (backpressure).
//
// Thread: that of the connection. One Read() at a time, and none after an error.
class BodyStream {
 public:
  virtual ~BodyStream() = default;

  // The size of the whole body, if it is known in advance. A body of unknown size is sent in chunks.
  virtual std::optional<std::uint64_t> size_bytes() const { return std::nullopt; }
  // The next piece. An empty one is the end of the body.
  virtual async::Task<base::Result<std::string>> Read() = 0;
};

// This layer frames each message that it sends: `headers` must have no Content-Length, Transfer-Encoding or Connection.
struct Request {
  std::string method = "GET";
  std::string target = "/";
  bool is_http_1_0 = false;
  Headers headers{};
  std::string body{};
  BodyStream* body_stream = nullptr;  // Borrowed. If it is not null, it is the body.

  // These are set by the server.
  PeerAddress peer{};
  bool is_tls = false;
  std::map<std::string, std::string> path_parameters{};  // Decoded, by their names in the route's pattern.
  // These two are borrowed, and only for the connection's thread. A handler may leave something in `connection_state`
  // for the next request. It is destroyed after the last response, and before the connection.
  Connection* connection = nullptr;
  std::shared_ptr<void>* connection_state = nullptr;
};

// Goes on with a connection after the head of a response. `unread` has arrived behind the request. The server ends the
// connection when the task has ended.
using TakeOver = std::move_only_function<async::Task<void>(Connection* connection, std::string unread)>;

// What Request says about `headers` holds here too.
struct Response {
  unsigned status = 200;
  std::string reason{};  // If it is empty, the server sends the standard phrase.
  Headers headers{};
  std::string body{};
  std::unique_ptr<BodyStream> body_stream{};  // If it is not null, it is the body. The client never sets it.
  // With status 101 it speaks another protocol. Otherwise it writes the body, which ends with the connection.
  TakeOver take_over{};
};

inline Response TextResponse(unsigned status, std::string text) {
  return {.status = status, .headers = {{"Content-Type", "text/plain; charset=utf-8"}}, .body = std::move(text)};
}

}  // namespace net::http
