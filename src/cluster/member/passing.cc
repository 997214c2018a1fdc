#include "cluster/member/passing.h"

#include <array>
#include <utility>
#include <vector>

#include "async/side_by_side.h"
#include "base/bytes.h"

namespace cluster::member {

using async::Task;
using base::Errc;
using base::Error;
using base::Result;

namespace {

constexpr std::size_t kIntroductionMax = 256;
constexpr std::string_view kTaken = "+";
// Longer than any session may be silent: who serves it has its own time-outs.
constexpr std::chrono::minutes kSilenceMax{40};
constexpr std::chrono::seconds kGoodbyeMax{10};  // For a client that hears no more, to go too.

// The session is closed when this goes, also by a stop: the client will come again at once, and by then the other node
// must know that it may lack its last answer.
struct Both {
  Both(net::TcpConnection* its_connection, PeerSession* its_session)
      : connection(its_connection), session(its_session) {}
  ~Both() { session->Close(); }
  Both(const Both&) = delete;
  Both& operator=(const Both&) = delete;

  net::TcpConnection* const connection;
  PeerSession* const session;
  bool is_ending = false;
};

Task<void> CarryThere(Both* both) {
  std::array<char, 16 * 1024> buffer;
  for (;;) {
    if (!both->is_ending) both->connection->SetDeadline(kSilenceMax);
    const Result<std::size_t> read = co_await both->connection->Read(buffer);
    if (!read) break;
    const Result<> written = co_await both->session->Write(std::string_view(buffer.data(), *read));
    if (!written) break;
  }
  // An end in good order would say that the client has all that it was sent.
  const bool is_broken = !both->is_ending && both->connection->ReceiptOfWritten().peer == net::Receipt::Peer::kGone;
  if (is_broken) co_return both->session->Close();
  both->session->End();
}

Task<void> CarryBack(Both* both) {
  for (;;) {
    const Result<std::string> read = co_await both->session->Read();
    if (!read && read.error().code() != Errc::kClosed) co_return both->connection->Close();
    if (!read) break;
    const Result<> written = co_await both->connection->Write(*read);
    if (!written) break;
  }
  both->connection->EndWriting();
  both->is_ending = true;
  both->connection->SetDeadline(kGoodbyeMax);
}

}  // namespace

Task<Result<std::string>> Introduce(PeerSession* session, PassedClient client) {
  std::string fields;
  base::Encoder encoder(fields);
  encoder.Text(client.protocol);
  encoder.Text(client.address.ip);
  encoder.Varint(client.address.port);
  encoder.U8(client.address.is_loopback ? 1 : 0);
  std::string bytes;
  base::Encoder(bytes).Text(fields);
  CO_RETURN_IF_ERROR(co_await session->Write(bytes));
  const Result<std::string> answer = co_await session->Read();
  if (!answer || !answer->starts_with(kTaken))
    co_return Error(Errc::kClosed, "the other node did not accept the proxied client");
  co_return answer->substr(kTaken.size());
}

Task<Result<>> SayThatItIsTaken(PeerSession* session) {
  return session->Write(kTaken);
}

Task<Result<PassedClient>> HearOfClient(PeerSession* session) {
  std::string bytes;
  for (;;) {
    base::Decoder decoder(bytes);
    base::Decoder fields(decoder.Text());
    if (decoder.ok()) {
      PassedClient client;
      client.protocol = fields.Text();
      client.address.ip = fields.Text();
      client.address.port = static_cast<std::uint16_t>(fields.Varint());
      client.address.is_loopback = fields.U8() == 1;
      if (!fields.ok()) co_return Error(Errc::kCorrupt, "the other node proxied a client without its address");
      co_return client;
    }
    if (bytes.size() > kIntroductionMax)
      co_return Error(Errc::kCorrupt, "the other node sent too much data about a proxied client");
    ASSIGN_OR_CO_RETURN(const std::string more, co_await session->Read());
    bytes += more;
  }
}

Task<void> Carry(std::unique_ptr<net::TcpConnection> connection, std::shared_ptr<PeerSession> session,
                 std::string first) {
  Both both(connection.get(), session.get());
  if (!first.empty()) base::Ignore(co_await connection->Write(first));  // Who is gone ends the reading too.
  std::vector<Task<void>> tasks;
  tasks.push_back(CarryThere(&both));
  tasks.push_back(CarryBack(&both));
  co_await async::SideBySide(std::move(tasks));
}

}  // namespace cluster::member
