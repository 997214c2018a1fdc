// Neighbour: another node, as long as there is a link to it: what goes there and what comes.
#pragma once

#include <array>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "async/task_group.h"
#include "cluster/replica/backpressure.h"
#include "cluster/replica/chunk_lender.h"
#include "cluster/replica/receiver.h"
#include "cluster/replica/sender.h"

namespace cluster::replica {

// The leader tells: all members have the entries up to there.
struct AllHave {
  raft::GroupId group;
  raft::Index index;
};

class NeighbourUser : public Takers {
 public:
  virtual void Take(raft::NodeId from, std::vector<raft::Packet> packets) = 0;
  virtual void Take(raft::NodeId from, const EntriesWanted& wanted) = 0;
  virtual void Take(raft::NodeId from, std::span<const AllHave> news) = 0;
  virtual void Take(raft::NodeId from, Capacity capacity) = 0;
  virtual void Take(raft::NodeId from, const PieceWanted& wanted) = 0;
  virtual void Take(raft::NodeId from, PieceLent lent) = 0;
  virtual void TakeWitness(raft::NodeId from, const raft::Packet& packet) = 0;
  using Takers::Take;
};

// Votes and heartbeats go as messages of the link, which wait for no mail. Entries go over a few channels: a group
// always takes the same one, so that its entries come in order, and a large mail holds up few others.
//
// Thread: the log's shard. Stop() before destruction. Borrows link, log and user.
class Neighbour {
 public:
  Neighbour(async::Executor executor, peer::Link* link, replog::Log* log, NeighbourUser* user);

  peer::Link* link() const { return link_; }

  void Send(std::span<const raft::Packet> packets);
  // `entries`: as Sender::Put.
  void Send(raft::Packet packet, std::vector<replog::ReplicaEntryPtr> entries);
  void Send(raft::Packet packet, std::vector<Sender::Load> loads);
  std::size_t WaitingOf(raft::GroupId group) const { return senders_[group.value() % kLanes]->waiting(); }
  void Send(const EntriesWanted& wanted);
  void Send(std::span<const AllHave> news);
  // Sends a request to a witness, or its answer.
  void SendWitness(const raft::Packet& packet);
  void Send(const PieceWanted& wanted) { Post(Kind::kPieceWanted, Encode(wanted)); }
  void Send(const PieceLent& lent) { Post(Kind::kPieceLent, Encode(lent)); }
  // False: the link has no room for it.
  bool Send(const ChunkWanted& wanted) { return Post(Kind::kChunkWanted, Encode(wanted)); }
  // Several times a second: a link without a word ends, and groups that sleep say none.
  void Send(const Capacity& capacity);

  // False: the event is somebody else's.
  bool Take(peer::Event& event);

  // Every 100 ms. True, once: nothing came from there for a second. After two the link is closed, and that node counts
  // as dead.
  bool Tick();
  async::Task<void> Stop();

 private:
  static constexpr std::size_t kLanes = 4;
  enum class Kind : std::uint8_t {
    kAlive = 1,
    kPackets,
    kAllHave = 4,
    kPieceWanted = 6,
    kPieceLent,
    kChunkWanted,
    kPartWanted,
    kWitness,
  };

  bool Post(Kind kind, std::string_view bytes);
  bool TakeMessage(std::string_view bytes);
  base::Result<> Read(Kind kind, std::string_view bytes);
  bool TakeData(const peer::DataCame& data);
  async::Task<void> Receive(peer::ChannelId channel, Receiver* receiver, Receiver::Content content);

  const async::Executor executor_;
  peer::Link* const link_;
  replog::Log* const log_;
  NeighbourUser* const user_;
  std::array<std::unique_ptr<Sender>, kLanes> senders_;
  ChunkLender lender_;
  std::map<peer::ChannelId, std::unique_ptr<Receiver>> receivers_;
  std::set<peer::ChannelId> unknown_;  // Opened there, and nothing has come yet.
  std::uint32_t silent_ticks_ = 0;
  async::TaskGroup tasks_;
};

}  // namespace cluster::replica
