#include "cluster/replica/neighbour.h"

#include <algorithm>
#include <utility>

#include "base/bytes.h"
#include "base/log.h"
#include "cluster/replica/replicas.h"

namespace cluster::replica {

using async::Task;
using base::Errc;
using base::Error;
using base::Result;

namespace {

constexpr std::uint32_t kSilentTicks = 10;
// Its clients lose their connections if it serves them, so a node that is busy for a moment must not count as dead.
constexpr std::uint32_t kDeadTicks = 20;
// A message is cut before it comes near to what a link takes.
constexpr std::size_t kPostBytes = 256 * 1024;

}  // namespace

Neighbour::Neighbour(async::Executor executor, peer::Link* link, replog::Log* log, NeighbourUser* user)
    : executor_(executor),
      link_(link),
      log_(log),
      user_(user),
      lender_(executor, link, log),
      tasks_(executor, "replicas of a node") {
  for (std::unique_ptr<Sender>& sender : senders_) {
    sender = std::make_unique<Sender>(executor, link, log);
    tasks_.Spawn(sender->Run());
  }
  tasks_.Spawn(lender_.Run());
}

Task<void> Neighbour::Stop() {
  for (const std::unique_ptr<Sender>& sender : senders_) sender->Close();
  for (const auto& [channel, receiver] : receivers_) receiver->Close();
  co_await tasks_.Stop();
}

// --- What goes there ---

bool Neighbour::Post(Kind kind, std::string_view bytes) {
  std::string message{Replicas::kMessageMark, static_cast<char>(kind)};
  message += bytes;
  // Where there is no room the group says it again.
  return link_->Post(std::move(message)).has_value();
}

void Neighbour::Send(std::span<const raft::Packet> packets) {
  std::string bytes;
  for (const raft::Packet& packet : packets) {
    Encode(packet, bytes);
    if (bytes.size() >= kPostBytes) Post(Kind::kPackets, std::exchange(bytes, std::string()));
  }
  if (!bytes.empty()) Post(Kind::kPackets, bytes);
}

void Neighbour::Send(raft::Packet packet, std::vector<replog::ReplicaEntryPtr> entries) {
  const std::size_t lane = packet.group.value() % kLanes;
  senders_[lane]->Put(std::move(packet), std::move(entries));
}

void Neighbour::Send(raft::Packet packet, std::vector<Sender::Load> loads) {
  const std::size_t lane = packet.group.value() % kLanes;
  senders_[lane]->Put(std::move(packet), std::move(loads));
}

void Neighbour::Send(const EntriesWanted& wanted) {
  Post(Kind::kPartWanted, Encode(wanted));
}

void Neighbour::Send(std::span<const AllHave> news) {
  std::string bytes;
  base::Encoder e(bytes);
  for (const AllHave& one : news) {
    e.U32(one.group.value());
    e.U64(one.index.value());
  }
  Post(Kind::kAllHave, bytes);
}

void Neighbour::SendWitness(const raft::Packet& packet) {
  std::string bytes;
  Encode(packet, bytes);
  Post(Kind::kWitness, bytes);
}

void Neighbour::Send(const Capacity& capacity) {
  std::string bytes;
  base::Encoder e(bytes);
  e.U64(capacity.new_bytes);
  e.U64(capacity.accepted_bytes);
  e.U8(capacity.applies_late ? 1 : 0);
  Post(Kind::kAlive, bytes);
}

bool Neighbour::Tick() {
  for (const auto& [channel, receiver] : receivers_) receiver->Tick();
  if (++silent_ticks_ == kDeadTicks) link_->Close();
  return silent_ticks_ == kSilentTicks;
}

// --- What comes ---

bool Neighbour::Take(peer::Event& event) {
  silent_ticks_ = 0;
  if (const auto* const message = std::get_if<peer::MessageCame>(&event)) return TakeMessage(message->bytes);
  if (const auto* const data = std::get_if<peer::DataCame>(&event)) return TakeData(*data);
  if (const auto* const opened = std::get_if<peer::ChannelOpened>(&event)) {
    // Whose it is, its first byte tells.
    if (opened->kind == peer::ChannelClass::kBody) unknown_.insert(opened->channel);
    return false;
  }
  const auto* const ended = std::get_if<peer::ChannelEnded>(&event);
  const peer::ChannelId channel = ended != nullptr ? ended->channel : std::get<peer::ChannelReset>(event).channel;
  unknown_.erase(channel);
  const auto found = receivers_.find(channel);
  if (found == receivers_.end()) return false;
  found->second->Close();
  return true;
}

bool Neighbour::TakeMessage(std::string_view bytes) {
  if (bytes.size() < 2 || bytes[0] != Replicas::kMessageMark) return false;
  const Result<> read = Read(static_cast<Kind>(bytes[1]), bytes.substr(2));
  if (read.has_value()) return true;
  base::LogWarning("replica_message_refused", {{"node", link_->peer().value()}, {"error", read.error().message()}});
  return true;
}

Result<> Neighbour::Read(Kind kind, std::string_view bytes) {
  base::Decoder d(bytes);
  switch (kind) {
    case Kind::kAlive: {
      // An older program says less, a newer one may say more.
      const Capacity capacity{.new_bytes = d.U64(), .accepted_bytes = d.U64(), .applies_late = d.U8() != 0};
      if (d.ok()) user_->Take(link_->peer(), capacity);
      return {};
    }
    case Kind::kPackets: {
      ASSIGN_OR_RETURN(std::vector<raft::Packet> packets, DecodePackets(bytes));
      user_->Take(link_->peer(), std::move(packets));
      return {};
    }
    case Kind::kWitness: {
      ASSIGN_OR_RETURN(const std::vector<raft::Packet> packets, DecodePackets(bytes));
      for (const raft::Packet& packet : packets) user_->TakeWitness(link_->peer(), packet);
      return {};
    }
    case Kind::kPartWanted: {
      ASSIGN_OR_RETURN(const EntriesWanted wanted, DecodePartWanted(bytes));
      user_->Take(link_->peer(), wanted);
      return {};
    }
    case Kind::kAllHave: {
      std::vector<AllHave> news;
      while (d.remaining() > 0) news.push_back({.group = raft::GroupId(d.U32()), .index = raft::Index(d.U64())});
      if (!d.ok()) break;
      user_->Take(link_->peer(), news);
      return {};
    }
    case Kind::kPieceWanted: {
      ASSIGN_OR_RETURN(const PieceWanted wanted, DecodePieceWanted(bytes));
      user_->Take(link_->peer(), wanted);
      return {};
    }
    case Kind::kPieceLent: {
      ASSIGN_OR_RETURN(PieceLent lent, DecodePieceLent(bytes));
      user_->Take(link_->peer(), std::move(lent));
      return {};
    }
    case Kind::kChunkWanted: {
      ASSIGN_OR_RETURN(const ChunkWanted wanted, DecodeChunkWanted(bytes));
      lender_.Put(wanted);
      return {};
    }
  }
  return Error(Errc::kCorrupt, "another node sent a message that cannot be read");
}

bool Neighbour::TakeData(const peer::DataCame& data) {
  auto found = receivers_.find(data.channel);
  std::string_view bytes = data.bytes;
  if (found == receivers_.end()) {
    const bool brings_chunks = bytes.starts_with(ChunkLender::kChannelMark);
    if (unknown_.erase(data.channel) == 0 || !(brings_chunks || bytes.starts_with(Replicas::kMessageMark)))
      return false;
    bytes.remove_prefix(1);
    link_->Consumed(data.channel, 1);
    auto receiver = std::make_unique<Receiver>(executor_, link_, data.channel, log_, user_);
    found = receivers_.emplace(data.channel, std::move(receiver)).first;
    tasks_.Spawn(Receive(data.channel, found->second.get(),
                         brings_chunks ? Receiver::Content::kChunks : Receiver::Content::kEntries));
  }
  found->second->Add(bytes);
  return true;
}

Task<void> Neighbour::Receive(peer::ChannelId channel, Receiver* receiver, Receiver::Content content) {
  co_await receiver->Run(content);
  link_->End(channel);
  receivers_.erase(channel);
}

}  // namespace cluster::replica
