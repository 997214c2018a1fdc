#include "net/http/writer.h"

#include "base/check.h"

namespace net::http {
namespace {

async::Task<WriteOutcome> WriteBytes(Connection* connection, std::string bytes,
                                     std::optional<std::chrono::seconds> timeout) {
  if (timeout) connection->SetDeadline(*timeout);
  const base::Result<> written = co_await connection->Write(bytes);
  co_return written ? WriteOutcome::kComplete : WriteOutcome::kConnectionFailed;
}

async::Task<base::Result<WriteOutcome>> WriteStream(Connection* connection, BodyStream* stream, bool is_chunked,
                                                    std::optional<std::chrono::seconds> timeout) {
  std::optional<std::uint64_t> bytes_left = stream->size_bytes();
  for (bool is_last = bytes_left == 0u; !is_last;) {
    ASSIGN_OR_CO_RETURN(std::string piece, co_await stream->Read());
    if (bytes_left && (piece.empty() || piece.size() > *bytes_left)) {
      co_return base::Error(base::Errc::kCorrupt, "the body does not have the size that was declared");
    }
    if (bytes_left) *bytes_left -= piece.size();
    is_last = piece.empty() || bytes_left == 0u;
    if (is_chunked) piece = SerializeChunk(piece);
    const WriteOutcome outcome = co_await WriteBytes(connection, std::move(piece), timeout);
    if (outcome != WriteOutcome::kComplete) co_return outcome;
  }
  co_return WriteOutcome::kComplete;
}

}  // namespace

void AddFraming(const OutgoingBody& body, Headers* headers) {
  CHECK(headers->Count("Content-Length") == 0 && headers->Count("Transfer-Encoding") == 0);
  if (const std::optional<std::uint64_t> size_bytes = body.size_bytes()) {
    headers->Add("Content-Length", std::to_string(*size_bytes));
  } else {
    headers->Add("Transfer-Encoding", "chunked");
  }
}

async::Task<base::Result<WriteOutcome>> WriteMessage(Connection* connection, Head head, OutgoingBody body,
                                                     std::optional<std::chrono::seconds> write_timeout) {
  ASSIGN_OR_CO_RETURN(std::string bytes, SerializeHead(head));
  if (body.stream == nullptr) bytes += body.text;
  const WriteOutcome outcome = co_await WriteBytes(connection, std::move(bytes), write_timeout);
  if (body.stream == nullptr || outcome != WriteOutcome::kComplete) co_return outcome;
  const bool is_chunked = head.headers.Count("Transfer-Encoding") > 0;
  co_return co_await WriteStream(connection, body.stream, is_chunked, write_timeout);
}

}  // namespace net::http
