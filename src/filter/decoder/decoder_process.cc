#include "filter/decoder/decoder_process.h"

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <utility>

#include <poll.h>
#include <sys/socket.h>
#include <sys/wait.h>

#include "base/record.h"
#include "base/spawn.h"
#include "filter/decoder/found_links.h"

namespace filter::decoder {
namespace {

// Also when the other end has closed it.
bool BecomesReadable(int socket, std::chrono::steady_clock::time_point deadline) {
  for (;;) {
    const auto left = std::chrono::ceil<std::chrono::milliseconds>(deadline - std::chrono::steady_clock::now());
    pollfd wanted{.fd = socket, .events = POLLIN, .revents = 0};
    const int ready = ::poll(&wanted, 1, std::max(static_cast<int>(left.count()), 0));
    if (ready >= 0 || errno != EINTR) return ready > 0;
  }
}

Reply ReplyOfFailure(const base::Error& error) {
  if (error.code() == base::Errc::kTimeout) return {.outcome = Outcome::kTimedOut, .problem = error.message()};
  return {.outcome = Outcome::kUnavailable, .problem = "the decoder process failed: " + error.message()};
}

}  // namespace

DecodedFile DecoderProcess::Decode(const Request& request, std::string_view file,
                                   std::chrono::steady_clock::time_point deadline, const std::stop_token& stop) {
  const base::Result<base::Descriptor> output = MakeMemoryFile();
  if (!output) return {.reply = ReplyOfFailure(output.error())};
  const base::Result<Reply> reply = Exchange(request, file, output->get(), deadline, stop);
  if (!reply) Kill();
  const std::size_t bytes_max = request.wants_text ? kTextOutputBytesMax : kLinkLinesBytesMax;
  return {.reply = reply ? *reply : ReplyOfFailure(reply.error()),
          .output = ReadMemoryFile(output->get(), bytes_max).value_or("")};
}

base::Result<Reply> DecoderProcess::Exchange(const Request& request, std::string_view file, int output,
                                             std::chrono::steady_clock::time_point deadline,
                                             const std::stop_token& stop) {
  // An idle process says nothing, so it has ended meanwhile.
  if (id_ != 0 && BecomesReadable(socket_.get(), std::chrono::steady_clock::now())) Kill();
  if (id_ == 0) RETURN_IF_ERROR(Start());
  ASSIGN_OR_RETURN(const base::Descriptor input, MakeMemoryFile(file));
  RETURN_IF_ERROR(SendPacket(socket_.get(), base::EncodeRecord(request), std::array{input.get(), output}));
  const std::stop_callback end_waiting(stop, [this] { ::shutdown(socket_.get(), SHUT_RDWR); });
  if (!BecomesReadable(socket_.get(), deadline)) {
    return base::Error(base::Errc::kTimeout, "the decoder did not answer within filter.decode_wait");
  }
  ASSIGN_OR_RETURN(const Packet packet, ReceivePacket(socket_.get()));
  ASSIGN_OR_RETURN(auto reply, base::DecodeRecord<Reply>(packet.bytes));
  return std::move(reply.record);
}

base::Result<> DecoderProcess::Start() {
  std::array<int, 2> ends{};
  if (::socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends.data()) != 0) {
    return base::ErrnoError("socketpair", errno);
  }
  base::Descriptor ours(ends[0]);
  const base::Descriptor theirs(ends[1]);
  base::SpawnOptions options{.program = program_, .arguments = {std::string(kProcessName)}, .input = theirs.get()};
  ASSIGN_OR_RETURN(id_, base::Spawn(std::move(options), "start it"));
  socket_ = std::move(ours);
  return {};
}

void DecoderProcess::Kill() {
  if (id_ == 0) return;
  ::kill(-id_, SIGKILL);
  TEMP_FAILURE_RETRY(::waitpid(id_, nullptr, 0));
  id_ = 0;
  socket_ = {};
}

}  // namespace filter::decoder
