// Writes HTTP messages to a connection, for the server and for the client.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "async/asio.h"
#include "base/result.h"
#include "net/connection.h"
#include "net/http/codec.h"
#include "net/http/message.h"

namespace net::http {

// The body of a message that is being sent. It borrows both.
struct OutgoingBody {
  std::string_view text{};
  BodyStream* stream = nullptr;  // If it is not null, it is the body.

  std::optional<std::uint64_t> size_bytes() const { return stream != nullptr ? stream->size_bytes() : text.size(); }
};

// Adds Content-Length, or "Transfer-Encoding: chunked" if the size is not known.
void AddFraming(const OutgoingBody& body, Headers* headers);

enum class WriteOutcome : std::uint8_t {
  kComplete,
  kConnectionFailed,  // The peer has closed the connection, or has stopped reading.
};

// Writes the head and then the body, in chunks if the head says so. It reads a piece of a stream only when the
// connection has taken the one before. With `write_timeout`, each write sets the connection's deadline anew.
//
// Errors are those of our side: those of SerializeHead() and of the stream, and kCorrupt if the stream does not have
// the size that it declared. The message is then incomplete, and the caller must close the connection.
// The connection and the body outlive the task.
async::Task<base::Result<WriteOutcome>> WriteMessage(Connection* connection, Head head, OutgoingBody body,
                                                     std::optional<std::chrono::seconds> write_timeout);

}  // namespace net::http
