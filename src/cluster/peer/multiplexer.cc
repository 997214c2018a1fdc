#include "cluster/peer/multiplexer.h"

#include <algorithm>
#include <limits>
#include <utility>

#include "base/bytes.h"
#include "base/check.h"

namespace cluster::peer {

using base::Errc;
using base::Error;
using base::Result;

namespace {

constexpr std::size_t kTellArrivedAt = StreamLimits::kFlightBytesMax / 4;

std::size_t PlaceOf(ChannelClass kind) {
  return static_cast<std::size_t>(kind);
}

std::size_t UnsentMax(ChannelClass kind) {
  return std::min(StreamLimits::kUnsentBytesMax, kClassRules[PlaceOf(kind)].window_bytes);
}

Error BrokenRule(const char* what) {
  return {Errc::kCorrupt, std::string("the peer breaks a rule of the stream: ") + what};
}

}  // namespace

std::size_t Multiplexer::WindowOf(ChannelClass kind) const {
  const ClassRule& rule = kClassRules[PlaceOf(kind)];
  return is_wide_ ? rule.wide_window_bytes : rule.window_bytes;
}

bool Multiplexer::IsFlightFull() const {
  return in_flight_ >= (is_wide_ ? StreamLimits::kWideFlightBytesMax : StreamLimits::kFlightBytesMax);
}

// --- Channels ---

Result<ChannelId> Multiplexer::Open(ChannelClass kind) {
  if (open_[1][PlaceOf(kind)] >= kClassRules[PlaceOf(kind)].channels_max) {
    return Error(Errc::kBusy, "too many requests to that node are in progress; try again later");
  }
  const ChannelId id(std::exchange(next_own_, next_own_ + 2));
  Add(id, kind, true);
  new_.insert(id);
  return id;
}

Multiplexer::Channels::iterator Multiplexer::Add(ChannelId id, ChannelClass kind, bool is_own) {
  ++open_[is_own ? 1 : 0][PlaceOf(kind)];
  const std::size_t window = WindowOf(kind);
  return channels_.emplace(id, Channel{.kind = kind, .is_own = is_own, .credit = window, .room = window}).first;
}

void Multiplexer::Remove(Channels::iterator channel) {
  const auto& [id, state] = *channel;
  --open_[state.is_own ? 1 : 0][PlaceOf(state.kind)];
  ready_[PlaceOf(state.kind)].erase(id);
  owed_.erase(id);
  new_.erase(id);
  channels_.erase(channel);
}

void Multiplexer::RemoveIfDone(Channels::iterator channel) {
  if (channel->second.has_ended && channel->second.is_over) Remove(channel);
}

// Whether it has something that may be sent.
void Multiplexer::Refresh(Channels::const_iterator channel) {
  const auto& [id, state] = *channel;
  const bool has_data = !state.unsent.empty() && state.credit > 0;
  const bool has_end = state.unsent.empty() && state.wants_end && !state.has_ended;
  auto& ready = ready_[PlaceOf(state.kind)];
  if (!new_.contains(id) && (has_data || has_end)) {
    ready.insert(id);
  } else {
    ready.erase(id);
  }
}

bool Multiplexer::IsOpen(ChannelId id) const {
  const auto channel = channels_.find(id);
  return channel != channels_.end() && !channel->second.wants_end;
}

bool Multiplexer::IsWritable(ChannelId id) const {
  return IsOpen(id) && channels_.at(id).unsent.size() < UnsentMax(channels_.at(id).kind);
}

std::size_t Multiplexer::Write(ChannelId id, std::string_view bytes) {
  if (!IsWritable(id)) return 0;
  const auto channel = channels_.find(id);
  base::ByteQueue& unsent = channel->second.unsent;
  const std::string_view taken = bytes.substr(0, UnsentMax(channel->second.kind) - unsent.size());
  unsent.Add(taken);
  Refresh(channel);
  return taken.size();
}

void Multiplexer::End(ChannelId id) {
  const auto channel = channels_.find(id);
  if (channel == channels_.end()) return;
  channel->second.wants_end = true;
  Refresh(channel);
}

void Multiplexer::Reset(ChannelId id) {
  const auto channel = channels_.find(id);
  if (channel == channels_.end()) return;
  // One that the other side has not heard of needs no end either.
  if (!new_.contains(id)) resets_.push_back(id);
  Remove(channel);
}

void Multiplexer::Consumed(ChannelId id, std::size_t bytes) {
  const auto channel = channels_.find(id);
  if (channel == channels_.end() || channel->second.is_over) return;
  Channel& state = channel->second;
  state.consumed += bytes;
  // Seldom, since each costs a frame, and before the other side has to wait.
  if (state.consumed >= WindowOf(state.kind) / 2) owed_.insert(id);
}

// --- Sending ---

Result<> Multiplexer::Post(std::string message) {
  if (message.size() > StreamLimits::kMessageBytesMax) {
    return Error(Errc::kLimit, "a message between nodes has at most 1 MiB");
  }
  if (messages_bytes_ + message.size() > StreamLimits::kMessagesBytesMax) {
    return Error(Errc::kBusy, "the other node does not keep up");
  }
  messages_bytes_ += message.size();
  messages_.push_back(std::move(message));
  return {};
}

bool Multiplexer::HasFrame() const {
  if (!messages_.empty() || !resets_.empty() || arrived_ >= kTellArrivedAt || !owed_.empty()) return true;
  if (IsFlightFull()) return false;
  return !new_.empty() || std::ranges::any_of(ready_, [](const auto& ready) { return !ready.empty(); });
}

bool Multiplexer::NextFrame(std::string& out) {
  if (!messages_.empty()) {
    SendMessage(out);
  } else if (!resets_.empty()) {
    // Before new channels: the other side counts them.
    Encode({.kind = FrameKind::kReset, .channel = resets_.front()}, out);
    resets_.pop_front();
  } else if (arrived_ >= kTellArrivedAt) {
    SendNumber(FrameKind::kArrived, ChannelId(), std::exchange(arrived_, 0), out);
  } else if (!owed_.empty()) {
    SendCredit(out);
  } else {
    return SendData(out);
  }
  return true;
}

void Multiplexer::SendMessage(std::string& out) {
  const std::string_view left = std::string_view(messages_.front()).substr(message_sent_);
  const std::string_view piece = left.substr(0, kPayloadBytesMax);
  const bool is_last = piece.size() == left.size();
  Encode({.kind = is_last ? FrameKind::kMessageEnd : FrameKind::kMessage, .payload = piece}, out);
  message_sent_ += piece.size();
  if (!is_last) return;
  messages_bytes_ -= messages_.front().size();
  messages_.pop_front();
  message_sent_ = 0;
}

void Multiplexer::SendNumber(FrameKind kind, ChannelId channel, std::size_t bytes, std::string& out) {
  std::string number;
  base::Encoder(number).Varint(bytes);
  Encode({.kind = kind, .channel = channel, .payload = number}, out);
}

void Multiplexer::SendCredit(std::string& out) {
  const ChannelId id = *owed_.begin();
  owed_.erase(owed_.begin());
  Channel& channel = channels_.at(id);
  channel.room += channel.consumed;
  SendNumber(FrameKind::kCredit, id, std::exchange(channel.consumed, 0), out);
}

bool Multiplexer::SendData(std::string& out) {
  if (IsFlightFull()) return false;
  // The channels that begin have a turn of their own, as if they were a class.
  const std::size_t places = ready_.size() + 1;
  for (std::size_t tried = 0; tried < places; ++tried) {
    const std::size_t place = std::exchange(next_class_, (next_class_ + 1) % places);
    if (place == ready_.size()) {
      if (new_.empty()) continue;
      SendData(channels_.find(*new_.begin()), out);
      return true;
    }
    const auto& ready = ready_[place];
    if (ready.empty()) continue;
    auto next = ready.upper_bound(served_last_[place]);
    if (next == ready.end()) next = ready.begin();
    served_last_[place] = *next;
    SendData(channels_.find(*next), out);
    return true;
  }
  return false;
}

void Multiplexer::SendData(Channels::iterator channel, std::string& out) {
  auto& [id, state] = *channel;
  const std::size_t size = std::min({state.unsent.size(), state.credit, kPayloadBytesMax - 1});
  const bool is_new = new_.erase(id) > 0;
  state.credit -= size;
  in_flight_ += size;
  state.has_ended = state.wants_end && size == state.unsent.size();
  std::string_view payload = state.unsent.Take(size);
  std::string opening;
  if (is_new) payload = opening.append(1, static_cast<char>(state.kind)).append(payload);
  Encode({.kind = FrameKind::kData, .opens = is_new, .ends = state.has_ended, .channel = id, .payload = payload}, out);
  Refresh(channel);
  RemoveIfDone(channel);
}

// --- Receiving ---

Result<> Multiplexer::Receive(std::string_view bytes, std::vector<Event>& events) {
  return reader_.Read(bytes, [&](const Frame& frame) { return Take(frame, events); });
}

Result<> Multiplexer::Take(const Frame& frame, std::vector<Event>& events) {
  switch (frame.kind) {
    case FrameKind::kMessage:
    case FrameKind::kMessageEnd:
      return TakeMessage(frame, events);
    case FrameKind::kData:
      return TakeData(frame, events);
    case FrameKind::kCredit:
    case FrameKind::kArrived:
      return TakeNumber(frame);
    case FrameKind::kReset:
      break;
  }
  const auto channel = channels_.find(frame.channel);
  if (channel == channels_.end()) return WasOpen(frame.channel) ? Result<>() : BrokenRule("it ends what never began");
  Remove(channel);
  events.emplace_back(ChannelReset{frame.channel});
  return {};
}

Result<> Multiplexer::TakeMessage(const Frame& frame, std::vector<Event>& events) {
  if (message_.size() + frame.payload.size() > StreamLimits::kMessageBytesMax) return BrokenRule("too long a message");
  message_.append(frame.payload);
  if (frame.kind == FrameKind::kMessageEnd) events.emplace_back(MessageCame{std::exchange(message_, {})});
  return {};
}

// Late frames of a channel that is over here are no mistake.
bool Multiplexer::WasOpen(ChannelId id) const {
  const bool is_own = (id.value() % 2 == 1) == is_odd_;
  return is_own ? id.value() < next_own_ : id.value() <= last_theirs_;
}

Result<ChannelId> Multiplexer::TakeOpening(const Frame& frame, std::vector<Event>& events) {
  const bool is_theirs = (frame.channel.value() % 2 == 1) != is_odd_;
  if (!is_theirs || frame.channel.value() <= last_theirs_) return BrokenRule("it opens a channel twice");
  if (frame.payload.empty() || static_cast<std::uint8_t>(frame.payload[0]) >= kClassRules.size()) {
    return BrokenRule("a channel of no known class");
  }
  const auto kind = static_cast<ChannelClass>(frame.payload[0]);
  if (open_[0][PlaceOf(kind)] >= kClassRules[PlaceOf(kind)].channels_max) return BrokenRule("too many channels");
  if (resets_.size() >= StreamLimits::kResetsMax) return BrokenRule("it asks and does not read");
  last_theirs_ = frame.channel.value();
  Add(frame.channel, kind, false);
  events.emplace_back(ChannelOpened{frame.channel, kind});
  return frame.channel;
}

Result<> Multiplexer::TakeData(const Frame& frame, std::vector<Event>& events) {
  if (frame.opens) RETURN_IF_ERROR(TakeOpening(frame, events));
  const std::string_view bytes = frame.payload.substr(frame.opens ? 1 : 0);
  if (bytes.empty() && !frame.opens && !frame.ends) return BrokenRule("a frame without anything");
  arrived_ += bytes.size();
  const auto channel = channels_.find(frame.channel);
  if (channel == channels_.end()) {
    return WasOpen(frame.channel) ? Result<>() : BrokenRule("data of a channel that never began");
  }
  Channel& state = channel->second;
  if (state.is_over) return BrokenRule("data behind the end");
  if (bytes.size() > state.room) return BrokenRule("more data than there is room for");
  state.room -= bytes.size();
  if (!bytes.empty()) events.emplace_back(DataCame{frame.channel, std::string(bytes)});
  if (!frame.ends) return {};
  events.emplace_back(ChannelEnded{frame.channel});
  state.is_over = true;
  owed_.erase(frame.channel);
  RemoveIfDone(channel);
  return {};
}

Result<> Multiplexer::TakeNumber(const Frame& frame) {
  base::Decoder in(frame.payload);
  const std::uint64_t bytes = in.Varint();
  if (!in.AtEnd()) return BrokenRule("a number that is none");
  if (frame.kind == FrameKind::kArrived) {
    if (bytes > in_flight_) return BrokenRule("more arrived than was sent");
    in_flight_ -= bytes;
    return {};
  }
  const auto channel = channels_.find(frame.channel);
  if (channel == channels_.end()) return WasOpen(frame.channel) ? Result<>() : BrokenRule("credit for nothing");
  const std::size_t window = WindowOf(channel->second.kind);
  if (bytes > window - channel->second.credit) return BrokenRule("more credit than was used");
  channel->second.credit += bytes;
  Refresh(channel);
  return {};
}

}  // namespace cluster::peer
