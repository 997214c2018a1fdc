// ClientInput: the client's bytes, read from the connection and cut into commands.
#pragma once

#include <chrono>
#include <memory>
#include <optional>
#include <span>
#include <string>

#include "async/asio.h"
#include "async/turn.h"
#include "base/clock.h"
#include "base/result.h"
#include "budget/command_lease.h"
#include "imap/proto/command_reader.h"
#include "imap/server/deflate_stream.h"
#include "net/connection.h"

namespace imap {

// How long a client may take.
struct ReadTimeouts {
  std::chrono::seconds idle{1800};     // Between two commands.
  std::chrono::seconds transfer{300};  // Between two pieces of a command that has begun.
};

// Thread: the connection's shard. Borrows connection and clock.
// Memory: 2 KiB, since thousands of sessions sit and wait; 64 KiB while it reads past a message that nobody wants.
class ClientInput {
 public:
  ClientInput(net::Connection* connection, const base::Clock* clock, const ReaderLimits& limits, ReadTimeouts timeouts)
      : connection_(connection), clock_(clock), timeouts_(timeouts), reader_(limits) {}

  // What comes next; never NeedBytes. The message of an APPEND is to be read, or dropped, before.
  // Errors: kClosed, kTimeout, kIo, and kBusy (no memory for a long command).
  async::Task<base::Result<ReadEvent>> Next();
  // While reader().append_left(): brings the next bytes of the message to the front of `into`, which is not empty and
  // lives until this returns, and says how many. What lies behind them is changed too. Errors: as above.
  async::Task<base::Result<std::size_t>> ReadMessage(std::span<char> into);

  // Whatever the client sends meanwhile, reading ends then (the time to log in); nothing: no such end.
  void SetEnd(std::optional<base::SteadyTime> end) { end_of_time_ = end; }

  CommandReader& reader() { return reader_; }
  // It holds the text of a command and its parsed form, until the next command is read.
  budget::CommandLease& memory() { return memory_; }
  // Forgets what has been read: nothing said in plaintext may count after STARTTLS (RFC 3501 §6.2.1, CVE-2011-0411).
  void Clear();
  // All that follows the last command is compressed (RFC 4978). The limits apply to it once it is decompressed.
  void StartDecompressing();

 private:
  static constexpr std::size_t kIdleBytes = 2u << 10;
  static constexpr std::size_t kTransferBytes = 64u << 10;

  async::Task<base::Result<>> Fill();
  async::Task<base::Result<std::size_t>> ReadInto(std::span<char> into);
  async::Task<base::Result<std::size_t>> ReadCompressed(std::span<char> into);

  net::Connection* connection_;
  const base::Clock* clock_;
  ReadTimeouts timeouts_;
  std::optional<base::SteadyTime> end_of_time_;
  CommandReader reader_;
  budget::CommandLease memory_;
  std::string bytes_;
  std::size_t begin_ = 0;
  std::size_t end_ = 0;
  std::unique_ptr<Inflater> inflater_;  // Null without compression.
  async::Turn turn_;
};

}  // namespace imap
