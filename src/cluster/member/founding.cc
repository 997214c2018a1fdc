#include "cluster/member/founding.h"

#include <cerrno>
#include <fstream>
#include <iterator>
#include <memory>
#include <utility>

#include "base/random.h"
#include "cluster/map/entries.h"
#include "cluster/member/memory_file.h"
#include "cluster/member/peer_links.h"
#include "cluster/peer/link.h"
#include "cluster/replica/restored_replica.h"
#include "raft/core.h"

namespace cluster::member {

using async::Task;
using base::Errc;
using base::Error;
using base::Result;

namespace {

// What would fail at the start that follows, before anything is changed.
Result<> CheckThatItCan(const MemberWorld& world) {
  if (world.self.addresses.empty()) {
    return Error(Errc::kInvalid,
                 "other nodes cannot reach this one: set cluster.listen, such as [\"192.0.2.1:7770\"], and restart; "
                 "with 0.0.0.0 there, also set cluster.addresses");
  }
  for (const std::string& address : world.self.addresses) RETURN_IF_ERROR(ParsePeerAddress(address));
  RETURN_IF_ERROR(map::CheckNode(world.self));
  RETURN_IF_ERROR(raft::Core::Load(world.engine, {}));
  return {};
}

Result<> Write(const std::string& file, const Memory& memory) {
  std::string records;
  for (const Record& record : memory.ToRecords()) Encode(record, records);
  RETURN_IF_ERROR(MemoryFile::Make(file, ToFrame(1, records)));
  return {};
}

// Of the group's first member: its log begins behind entry 1, which stands for the state that the cluster begins with.
MapCopy FirstCopy(raft::NodeId node, const map::UserMap& map) {
  MapCopy copy;
  copy.member = {node, 1};
  copy.state = {.term = raft::Term(1), .vote = {}, .commit = raft::Index(1)};
  copy.snapshot = {.index = raft::Index(1), .term = raft::Term(1), .members = {.voters = {copy.member}}};
  copy.map = map::Encode(map);
  return copy;
}

std::uint32_t LifeOfRestored() {
  return static_cast<std::uint32_t>(base::SecureRandom64() | kFirstLifeOfRestored);
}

Result<Identity> MakeIdentity(const peer::Authority& authority, std::uint64_t cluster, raft::NodeId node) {
  peer::KeyRequest made = peer::MakeKeyRequest();
  ASSIGN_OR_RETURN(std::string certificate, authority.Certify(made.request, node));
  return Identity{.cluster = cluster,
                  .node = node,
                  .keys = {std::move(certificate), std::move(made.key), authority.certificate()},
                  .volume = raft::VolumeId(base::SecureRandom64())};
}

}  // namespace

Result<> CheckThatItIsInNoCluster(const std::string& file) {
  const auto opened = MemoryFile::Open(file);
  if (opened) return Error(Errc::kExists, "this node is in a cluster already; see `posthorn cluster status`");
  if (opened.error().code() != Errc::kNotFound) return Error(opened.error());  // A damaged one is not overwritten.
  return {};
}

Result<> RestoreMemory(const std::string& copy, const std::string& file) {
  std::ifstream in(copy, std::ios::binary);
  if (!in) return base::ErrnoError("open " + copy, errno);
  ASSIGN_OR_RETURN(ReadFrames read, ReadFile(std::string(std::istreambuf_iterator<char>(in), {})));
  Memory& memory = read.memory;
  memory.identity.volume = raft::VolumeId(base::SecureRandom64());
  // What it has noted of others would tell against those that come from earlier backups.
  memory.noted = {{MailVolumeOf(memory.identity), {.start = {}, .written = UINT64_MAX}}};
  if (memory.copy.member != raft::MemberId()) memory.copy.member.life = LifeOfRestored();
  memory.copy.state.vote = {};
  return Write(file, memory);
}

Result<> MakeRestoredMemory(const RestoredMember& restored, const std::string& file) {
  const auto key = restored.map.settings.find(kAuthorityKeySetting);
  if (key == restored.map.settings.end()) return Error(Errc::kCorrupt, "the backup lacks the cluster's key");
  ASSIGN_OR_RETURN(const peer::Authority authority, peer::Authority::Load(restored.authority, key->second));
  Memory memory;
  ASSIGN_OR_RETURN(memory.identity, MakeIdentity(authority, restored.map.cluster, restored.node));
  memory.copy = FirstCopy(restored.node, restored.map);
  memory.copy.member.life = LifeOfRestored();
  memory.copy.state.commit = memory.copy.snapshot.index = restored.map_index;
  memory.copy.snapshot.members = replica::MembersOf(replica::RestoredState());
  return Write(file, memory);
}

Task<Result<>> FoundCluster(const MemberWorld* world, PartitionCounts partitions) {
  CO_RETURN_IF_ERROR(CheckThatItCan(*world));
  if (world->set_partitions) CO_RETURN_IF_ERROR(co_await world->set_partitions(partitions.mailboxes));
  const std::uint64_t cluster = base::SecureRandom64() | 1;  // 0 is none.
  const peer::Authority authority = peer::Authority::Make(cluster);
  map::UserMap map;
  CO_RETURN_IF_ERROR(map::Apply(map::Found{.cluster = cluster,
                                           .mailbox_partitions = partitions.mailboxes,
                                           .queue_partitions = partitions.queues,
                                           .node = world->self},
                                &map));
  CO_RETURN_IF_ERROR(map::Apply(map::Set{.name = kAuthorityKeySetting, .value = authority.key()}, &map));
  Memory memory;
  ASSIGN_OR_CO_RETURN(memory.identity, MakeIdentity(authority, cluster, map.last_node));
  memory.copy = FirstCopy(map.last_node, map);
  co_return Write(world->file, memory);
}

Task<Result<>> JoinCluster(const MemberWorld* world, std::string address, peer::JoinToken token,
                           std::uint64_t volume_bytes) {
  CO_RETURN_IF_ERROR(CheckThatItCan(*world));
  ASSIGN_OR_CO_RETURN(std::unique_ptr<net::Connection> connection, co_await ConnectToPeer(address, world->sweep));
  peer::KeyRequest made = peer::MakeKeyRequest();
  Result<peer::JoinAnswer> asked = co_await peer::Join(std::move(connection), token.authority,
                                                       {.secret = token.secret,
                                                        .certificate_request = std::move(made.request),
                                                        .addresses = world->self.addresses,
                                                        .zone = world->self.zone,
                                                        .map_version = world->self.version,
                                                        .volume_bytes = volume_bytes});
  ASSIGN_OR_CO_RETURN(peer::JoinAnswer answer, std::move(asked));
  if (answer.mailbox_partitions == 0 || answer.mailbox_partitions > map::Limits::kMailboxPartitionsMax)
    co_return Error(Errc::kUnsupported, "the cluster has more partitions than this version of Posthorn supports");
  if (world->set_partitions) CO_RETURN_IF_ERROR(co_await world->set_partitions(answer.mailbox_partitions));
  // Its copy of the map comes by invitation, as soon as the map's leader has a link to it.
  Memory memory;
  memory.identity = {.cluster = answer.cluster,
                     .node = answer.node,
                     .keys = {std::move(answer.certificate), std::move(made.key), std::move(answer.authority)},
                     .volume = raft::VolumeId(base::SecureRandom64())};
  co_return Write(world->file, memory);
}

}  // namespace cluster::member
