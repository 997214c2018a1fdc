// Multiplexer: many conversations over the one stream between two nodes, none of which holds up another.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "base/byte_queue.h"
#include "base/result.h"
#include "cluster/peer/frame.h"

namespace cluster::peer {

// Each class has its turn after one frame of another.
enum class ChannelClass : std::uint8_t {
  kCall,     // A question, and its answer.
  kSession,  // A client that is connected to another node than its mailbox.
  kBody,     // The bytes of a mail.
  kRpc,      // Many questions about mailboxes, and their answers.
};

struct ClassRule {
  std::size_t window_bytes;       // What the receiver has room for, in each direction of a channel.
  std::size_t wide_window_bytes;  // The same from version 2 of the stream on.
  std::size_t channels_max;       // That one side may have open.
};
// A channel carries at least half of its window in each round trip: 1 MiB gives 6.5 MB/s over 80 ms.
inline constexpr std::array<ClassRule, 4> kClassRules = {{
    {.window_bytes = 64u << 10, .wide_window_bytes = 1u << 20, .channels_max = 256},
    {.window_bytes = 16u << 10, .wide_window_bytes = 1u << 20, .channels_max = 4096},
    {.window_bytes = 256u << 10, .wide_window_bytes = 2u << 20, .channels_max = 64},
    {.window_bytes = 256u << 10, .wide_window_bytes = 4u << 20, .channels_max = 4},
}};

struct StreamLimits {
  static constexpr std::size_t kMessageBytesMax = 1024 * 1024;
  static constexpr std::size_t kMessagesBytesMax = 4 * 1024 * 1024;  // Waiting here.
  static constexpr std::size_t kUnsentBytesMax = 64 * 1024;          // Of a channel, waiting here.
  static constexpr std::size_t kResetsMax = 8192;                    // Waiting here: a peer that never reads is closed.
  // Bytes of channels that are on the way. What is more urgent waits behind no more than these.
  static constexpr std::size_t kFlightBytesMax = 512 * 1024;
  static constexpr std::size_t kWideFlightBytesMax = 4u << 20;
};

enum class Side : std::uint8_t { kConnected, kAccepted };

// What came from the other node.
struct MessageCame {
  std::string bytes;
};
struct ChannelOpened {
  ChannelId channel;
  ChannelClass kind = ChannelClass::kCall;
};
struct DataCame {
  ChannelId channel;
  std::string bytes;  // Then Consumed(), when there is room for as much again.
};
struct ChannelEnded {  // Nothing more comes; this side may go on.
  ChannelId channel;
};
struct ChannelReset {
  ChannelId channel;
};
using Event = std::variant<MessageCame, ChannelOpened, DataCame, ChannelEnded, ChannelReset>;

// A pure state machine: no I/O, no clock. Messages (Raft's) go first, whole and in order. A channel carries bytes in
// both directions until both have ended or either resets it; a receiver that does not keep up stops its own channel and
// no other. Buffers are bounded by the limits above, whatever the other side does.
//
// Thread: one. Calls for a channel that is over do nothing.
class Multiplexer {
 public:
  explicit Multiplexer(Side side) : next_own_(side == Side::kConnected ? 1 : 2), is_odd_(side == Side::kConnected) {}

  // The wide windows count. Both sides must do this, or neither, before the first channel.
  void Widen() { is_wide_ = true; }

  // Errors: kBusy (the other node does not keep up: Raft sends again), kLimit (too long).
  base::Result<> Post(std::string message);
  // Errors: kBusy (too many are open).
  base::Result<ChannelId> Open(ChannelClass kind);
  // Takes what there is room for, and returns how much.
  std::size_t Write(ChannelId channel, std::string_view bytes);
  void End(ChannelId channel);
  void Reset(ChannelId channel);
  void Consumed(ChannelId channel, std::size_t bytes);

  // Appends the frame that is to be sent next. False: there is none now.
  bool NextFrame(std::string& out);
  bool HasFrame() const;

  // Errors: kCorrupt (the other side breaks the rules: close the connection).
  base::Result<> Receive(std::string_view bytes, std::vector<Event>& events);

  // This side may say more on it, now or later.
  bool IsOpen(ChannelId channel) const;
  // Has room for more bytes.
  bool IsWritable(ChannelId channel) const;
  std::size_t channels() const { return channels_.size(); }

 private:
  struct Channel {
    ChannelClass kind = ChannelClass::kCall;
    bool is_own = false;
    // To the other side.
    base::ByteQueue unsent;
    std::size_t credit = 0;
    bool wants_end = false;
    bool has_ended = false;
    // From there.
    std::size_t room = 0;
    std::size_t consumed = 0;  // Not told of yet.
    bool is_over = false;
  };
  using Channels = std::map<ChannelId, Channel>;

  std::size_t WindowOf(ChannelClass kind) const;
  bool IsFlightFull() const;

  Channels::iterator Add(ChannelId id, ChannelClass kind, bool is_own);
  void Remove(Channels::iterator channel);
  void RemoveIfDone(Channels::iterator channel);
  void Refresh(Channels::const_iterator channel);

  void SendMessage(std::string& out);
  void SendNumber(FrameKind kind, ChannelId channel, std::size_t bytes, std::string& out);
  void SendCredit(std::string& out);
  bool SendData(std::string& out);
  void SendData(Channels::iterator channel, std::string& out);

  base::Result<> Take(const Frame& frame, std::vector<Event>& events);
  base::Result<> TakeMessage(const Frame& frame, std::vector<Event>& events);
  base::Result<> TakeData(const Frame& frame, std::vector<Event>& events);
  base::Result<> TakeNumber(const Frame& frame);
  base::Result<ChannelId> TakeOpening(const Frame& frame, std::vector<Event>& events);
  bool WasOpen(ChannelId id) const;

  std::uint64_t next_own_;
  std::uint64_t last_theirs_ = 0;
  const bool is_odd_;
  bool is_wide_ = false;
  Channels channels_;
  std::array<std::array<std::size_t, kClassRules.size()>, 2> open_{};  // By whose they are, and class.

  std::deque<std::string> messages_;
  std::size_t messages_bytes_ = 0;
  std::size_t message_sent_ = 0;  // Of the first.
  std::deque<ChannelId> resets_;
  std::set<ChannelId> owed_;  // Credit is to be told.
  std::set<ChannelId> new_;   // The other side has not heard of them. It wants them in their order.
  std::array<std::set<ChannelId>, kClassRules.size()> ready_;
  std::array<ChannelId, kClassRules.size()> served_last_{};
  std::size_t next_class_ = 0;
  std::size_t in_flight_ = 0;

  FrameReader reader_;
  std::string message_;      // As far as it has come.
  std::size_t arrived_ = 0;  // Not told of yet.
};

}  // namespace cluster::peer
