#include "app/backup/site/cluster_restore.h"

#include <algorithm>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "app/backup/site/volume_replacement.h"
#include "app/backup/this_machine.h"
#include "app/cli/text.h"
#include "base/bytes.h"
#include "base/random.h"
#include "base/replace_file.h"
#include "cluster/map/entries.h"
#include "cluster/map/restored_map.h"
#include "cluster/member/large_setting.h"
#include "cluster/member/memory_file.h"
#include "cluster/member/peer_links.h"
#include "cluster/replica/restored_replica.h"
#include "mail/ascii.h"
#include "mail/digest.h"
#include "net/ip_text.h"
#include "node/backup/node_contents.h"
#include "node/cluster/cluster.h"
#include "node/cluster/config_relocation.h"
#include "node/cluster/hosting.h"
#include "node/cluster/restored_cluster.h"
#include "node/cluster/shared_config/config_subscriber.h"

namespace app {
namespace {

using backup::SavedFile;
using backup::SavedNode;
using base::Errc;
using base::Error;
using base::Result;
using cluster::map::UserMap;
using raft::NodeId;

constexpr std::uint16_t kUsualClusterPort = 7770;

// As the cluster map has them: each with a port.
Result<std::vector<std::string>> AddressesOfNewNodes(std::vector<std::string> nodes) {
  for (std::string& address : nodes) {
    address = std::string(mail::Trim(address));
    if (!address.contains(':') || address.ends_with(']')) address += fmt::format(":{}", kUsualClusterPort);
    ASSIGN_OR_RETURN(const net::HostAndPort peer, cluster::member::ParsePeerAddress(address));
    const bool is_host = peer.host.contains(':') ? address.starts_with('[') && net::IsIpAddress(peer.host)
                                                 : net::IsIpAddress(peer.host) || net::IsHostName(peer.host);
    if (!is_host || peer.host == "0.0.0.0" || peer.host == "::") {
      return Error(Errc::kInvalid, fmt::format("\"{}\" is not a node's address; write 192.0.2.1, mail1:7770 or "
                                               "[2001:db8::1]:7770",
                                               Printable(address)));
    }
  }
  return nodes;
}

// Never 0.
std::uint64_t NumberFromDigestOf(const std::string& text) {
  const auto digest = mail::DigestOf(text);
  return base::LoadLe<std::uint64_t>(std::as_bytes(std::span(digest)).data()) | 1;
}

// Nothing: there is no such file, or it is damaged.
std::optional<cluster::member::Identity> FindClusterIdentity(const node::NodeConfig& config) {
  const Result<std::string> bytes = node::ReadConfigText(node::ClusterMemoryPath(config));
  const auto read = bytes ? cluster::member::ReadFile(*bytes) : Error(bytes.error());
  return read ? std::optional(read->memory.identity) : std::nullopt;
}

// One machine's part. The plan's functions share it.
class ClusterNodeRestore {
 public:
  explicit ClusterNodeRestore(const NodeRestore::World& world)
      : world_(world), manifest_(*world.manifest), is_new_cluster_(world.options->restores_cluster) {}

  Result<> Prepare() {
    ASSIGN_OR_RETURN(new_addresses_, AddressesOfNewNodes(world_.options->nodes));
    if (manifest_.is_of_cluster()) {
      ASSIGN_OR_RETURN(member_.map, cluster::map::DecodeMap(manifest_.cluster_map));
    } else if (new_addresses_.empty()) {
      return Error(Errc::kInvalid, fmt::format("backup {} is of a single node; leave out --cluster, or add --nodes to "
                                               "make a cluster of it",
                                               Printable(world_.run->name)));
    }
    member_.map_index = raft::Index(std::max<std::uint64_t>(manifest_.map_index, 1));
    member_.authority = manifest_.authority_certificate;
    if (is_new_cluster_) RETURN_IF_ERROR(MakeNewCluster());
    RETURN_IF_ERROR(ChooseNode());
    volume_ = PlanVolume();
    return PutSharedKeysBack();
  }

  // A node that was down has no files in its first backup, and another node's serve as well as any.
  const SavedNode* SourceOfFiles() const {
    if (const SavedNode* const own = new_addresses_.empty() ? manifest_.FindNode(number()) : nullptr) return own;
    return manifest_.nodes.empty() ? nullptr : &manifest_.nodes[(number() - 1) % manifest_.nodes.size()];
  }
  const backup::VolumePlan& volume() const { return volume_; }

  std::vector<std::string> Notes() const {
    if (!is_new_cluster_) {
      return {
          fmt::format("this is node {} of a cluster: if the other nodes are running, they bring it up to date; "
                      "otherwise restore and start them too, then run `posthorn cluster force`",
                      number())};
    }
    return {fmt::format("this is node {} of {}: restore every other machine with `{}`", number(),
                        member_.map.nodes.size(), Printable(Options())),
            "the cluster serves when all nodes are restored and running; keep the old nodes off"};
  }

  Result<> EditFiles(const std::vector<std::string>& written) const {
    const std::string path = world_.invocation->ConfigPath();
    const bool is_of_other_machine = !new_addresses_.empty() || manifest_.FindNode(number()) == nullptr;
    if (is_of_other_machine && std::ranges::count(written, path) > 0) {
      if (Result<> moved = MoveConfiguration(path); !moved) return std::move(moved).error().In(path);
    }
    ASSIGN_OR_RETURN(const node::NodeConfig config, node::LoadConfig(path));
    if (config.cluster_listen.empty()) {
      return Error(
          Errc::kInvalid,
          fmt::format("{} does not set cluster.listen; set it to [\"{}\"], or remove the file to get the backup's",
                      path, Printable(address())));
    }
    const auto identity = is_new_cluster_ ? std::nullopt : FindClusterIdentity(config);
    if (!identity || (identity->cluster == member_.map.cluster && identity->node == member_.node)) return {};
    return Error(Errc::kInvalid,
                 fmt::format("this machine is not node {} of the cluster that backup {} is of; join an empty node "
                             "instead, or restore all nodes with --cluster",
                             number(), Printable(world_.run->name)));
  }

  Result<> AddNotes(backup::VolumeBuilder* builder, const backup::RunDamage& damage) const {
    constexpr std::size_t kPieceBytes = 64 * 1024;
    RETURN_IF_ERROR(builder->BeginPartition(replog::kNotesPartition));
    std::string piece;
    for (const backup::VolumePlan::Partition& partition : volume_.partitions) {
      if (piece.size() >= kPieceBytes) RETURN_IF_ERROR(builder->AddPiece(std::exchange(piece, {})));
      cluster::replica::Encode(partition.id, NoteOf(partition, damage), piece);
    }
    RETURN_IF_ERROR(builder->AddPiece(std::move(piece)));
    return builder->EndPartition(replog::Index(1));
  }

  Result<> JoinCluster(const node::NodeConfig& config) const {
    // A member's own file is newer than the backup's map.
    if (is_new_cluster_ || !FindClusterIdentity(config)) {
      RETURN_IF_ERROR(SetAside(node::ClusterMemoryPath(config)));
      RETURN_IF_ERROR(node::RestoreClusterMemory(member_, config));
    }
    return node::MarkRestoredWithCluster(config, is_new_cluster_, Options());
  }

 private:
  std::uint32_t number() const { return member_.node.value(); }
  const std::string& address() const { return member_.map.nodes.at(member_.node).addresses.front(); }

  std::string Options() const {
    const std::string nodes = new_addresses_.empty() ? "" : fmt::format(" --nodes {}", fmt::join(new_addresses_, ","));
    return fmt::format("--cluster{} --run {}", nodes, world_.run->name);
  }

  Result<> MakeNewCluster() {
    cluster::map::RestoredLayout layout{.cluster = NumberFromDigestOf(manifest_.restore_certificate + Options()),
                                        .addresses = new_addresses_,
                                        .mailbox_partitions = manifest_.mailbox_partitions,
                                        .node_queues = {}};
    for (const backup::SavedPartition& saved : manifest_.partitions) {
      if (replog::IsOfNodeQueue(saved.id)) layout.node_queues.emplace_back(saved.id.value());
    }
    ASSIGN_OR_RETURN(member_.map, cluster::map::RestoreMap(member_.map, layout));
    member_.map.settings[cluster::member::kAuthorityKeySetting] = manifest_.restore_key;
    member_.authority = manifest_.restore_certificate;
    return {};
  }

  Result<> ChooseNode() {
    const std::string path = world_.invocation->ConfigPath();
    std::vector<KnownNode> nodes;
    for (const auto& [id, row] : member_.map.nodes) {
      if (row.state == cluster::map::Node::State::kRemoved) continue;
      const SavedNode* const saved = new_addresses_.empty() ? manifest_.FindNode(id.value()) : nullptr;
      const SavedFile* const config = saved == nullptr ? nullptr : saved->FindFile(SavedFile::Kind::kConfiguration);
      nodes.push_back({.number = id.value(),
                       .address = row.addresses.front(),
                       .had_this_config_path = config != nullptr && config->path == node::AbsolutePath(path)});
    }
    const std::string source = new_addresses_.empty() ? "backup " + Printable(world_.run->name) : "the list";
    ASSIGN_OR_RETURN(const std::uint32_t chosen, ChooseNodeOfThisMachine(nodes, world_.options->node, path, source));
    member_.node = NodeId(chosen);
    return {};
  }

  backup::VolumePlan PlanVolume() const {
    backup::VolumePlan plan;
    for (const cluster::map::PartitionId share : cluster::map::ShareOf(member_.map, member_.node)) {
      const replog::PartitionId id(share.value());
      const backup::SavedPartition* const saved = manifest_.FindPartition(id);
      plan.partitions.push_back({id, std::max(saved == nullptr ? replog::Index() : saved->index, replog::Index(1))});
    }
    for (std::size_t at = 0; at < manifest_.nodes.size(); ++at) {
      const SavedNode& saved = manifest_.nodes[at];
      const std::size_t heir = new_addresses_.empty() ? saved.number : at % new_addresses_.size() + 1;
      if (heir == number()) plan.history.push_back(&saved);
    }
    return plan;
  }

  // The run keeps them apart from the map. A node that was down has those of an earlier run.
  Result<> PutSharedKeysBack() {
    for (const backup::NodeAddress& old : manifest_.addresses) {
      const SavedNode* const saved = old.was_reachable ? manifest_.FindNode(old.number) : nullptr;
      const SavedFile* const file = saved == nullptr ? nullptr : saved->FindFile(SavedFile::Kind::kSharedKeys);
      if (file == nullptr) continue;
      const Result<std::string> bytes = backup::ReadSavedFile(world_.run->repository, *file);
      if (!bytes && bytes.error().code() == Errc::kCorrupt) continue;
      RETURN_IF_ERROR(bytes);
      const NodeId first = member_.map.nodes.begin()->first;
      for (const cluster::map::Set& setting : cluster::member::WriteLargeSetting(member_.map, node::kSharedKeysSetting,
                                                                                 *bytes, first, base::RandomHex(8))) {
        RETURN_IF_ERROR(cluster::map::Apply(setting, &member_.map));
      }
      return {};
    }
    if (manifest_.is_of_cluster() && is_new_cluster_) {
      world_.invocation->Warn(
          "posthorn: the backup has no readable shared configuration; the coordinator's files will count for all nodes\n");
    }
    return {};
  }

  Result<> MoveConfiguration(const std::string& path) const {
    ASSIGN_OR_RETURN(const std::string text, node::ReadConfigText(path));
    ASSIGN_OR_RETURN(
        const node::RelocatedConfig moved,
        node::RelocateConfig(text, {.address = address(), .ip = OwnIpOf(address()), .is_own = IsIpOfThisMachine}));
    std::error_code unknown;
    const auto mode = static_cast<::mode_t>(std::filesystem::status(path, unknown).permissions()) & 0666;
    RETURN_IF_ERROR(base::ReplaceFile(path, moved.text, {.mode = unknown ? 0600 : mode}));
    for (const std::string& change : moved.changes)
      world_.invocation->Warn(fmt::format("posthorn: changed in {}: {}\n", path, Printable(change)));
    return {};
  }

  cluster::replica::Note NoteOf(const backup::VolumePlan::Partition& partition, const backup::RunDamage& damage) const {
    const auto lost = damage.losses.find(partition.id);
    const cluster::replica::RestoredState state{
        .run = static_cast<std::uint32_t>(NumberFromDigestOf(manifest_.restore_certificate)),
        .losses = lost == damage.losses.end() ? 0 : lost->second};
    const backup::SavedPartition* const saved = manifest_.FindPartition(partition.id);
    // A replica that is empty for damage must lose against any other, also against one that is far behind.
    const bool has_state = saved != nullptr && state.losses != backup::RunDamage::kAll;
    const raft::MemberId member{member_.node, static_cast<std::uint32_t>(base::SecureRandom64() | 1)};
    return cluster::replica::NoteOfRestored(member, state, raft::Index(partition.index.value()),
                                            raft::Term(has_state ? saved->epoch.value() : 0));
  }

  const NodeRestore::World world_;
  const backup::Manifest& manifest_;
  const bool is_new_cluster_;
  std::vector<std::string> new_addresses_;  // Empty: the nodes are the old ones.
  cluster::member::RestoredMember member_;
  backup::VolumePlan volume_;
};

}  // namespace

Result<NodeRestorePlan> PlanClusterNode(const NodeRestore::World& world) {
  const auto restore = std::make_shared<ClusterNodeRestore>(world);
  RETURN_IF_ERROR(restore->Prepare());
  return NodeRestorePlan{.node = restore->SourceOfFiles(),
                         .volume = restore->volume(),
                         .edit_files = std::bind_front(&ClusterNodeRestore::EditFiles, restore),
                         .add_state = std::bind_front(&ClusterNodeRestore::AddNotes, restore),
                         .join_cluster = std::bind_front(&ClusterNodeRestore::JoinCluster, restore),
                         .notes = restore->Notes()};
}

}  // namespace app
