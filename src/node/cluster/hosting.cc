#include "node/cluster/hosting.h"

#include <cerrno>
#include <chrono>
#include <filesystem>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include <fcntl.h>
#include <fmt/format.h>

#include "base/descriptor.h"
#include "cluster/member/memory_file.h"
#include "front/front.h"
#include "front/owners/peers.h"
#include "gateway/mixed_versions/entry_versions.h"
#include "gateway/router.h"
#include "node/cluster/cluster.h"
#include "node/cluster/fronts.h"
#include "node/cluster/mail_router.h"
#include "node/cluster/partition_count.h"
#include "node/cluster/partition_sizes.h"
#include "node/cluster/readiness.h"
#include "node/cluster/sent_once.h"
#include "node/node_parts.h"
#include "node/outgoing/queue_runner.h"
#include "node/sessions/load_meter.h"
#include "node/storage/kept_state.h"
#include "node/storage/mail_tally.h"
#include "queue/snapshot_bodies.h"
#include "raft/core.h"
#include "replog/replica_log.h"
#include "store/snapshot/snapshot_bodies.h"

namespace node {
namespace {

// Of 100 ms: for a disk that does not answer, and for the engine's own elections. Those are the last resort: a node
// whose link has ended is replaced at once (cluster::member::Copies).
constexpr std::uint32_t kPatienceTicks = 30;
// While all is well a group has a heartbeat each 0.8 s. A busy one has none, and the first 1.2 s after its work.
// It falls asleep before the second.
constexpr raft::DriverOptions kDriver{.sleep_after_ticks = 16,
                                      .disk_ticks_max = kPatienceTicks,
                                      .spreads_leads = false,
                                      .leader_rest_ticks = 3,
                                      .follower_rest_ticks = 12};
// An index that has room again has a backlog, and may fill that room at once.
constexpr std::chrono::seconds kIllnessHeld{30};
constexpr std::string_view kCopiesPrefix = "cluster-copies-";

base::Result<std::string> ChangeBodies(replog::PartitionId partition, std::string_view piece,
                                       const replog::BodyChange& change) {
  return partition >= replog::kFirstQueuePartition ? queue::ChangeBodies(piece, change)
                                                   : store::ChangeBodies(piece, change);
}

// An older copy of data_folder has forgotten votes and mail that this node had acknowledged. The other nodes notice,
// and from then on the member has another volume id; the copies keep that of their time, in the name of an empty file.
// Errors: kInvalid.
base::Result<> CheckThatItWasNotSetBack(const std::string& folder, raft::VolumeId volume) {
  const std::string name = fmt::format("{}{:016x}", kCopiesPrefix, volume.value());
  std::error_code error;
  for (const auto& file : std::filesystem::directory_iterator(folder, error)) {
    const std::string other = file.path().filename().string();
    if (other == name) return {};
    if (other.starts_with(kCopiesPrefix)) {
      return base::Error(
          base::Errc::kInvalid,
          "data_folder was rolled back to an older state, and lacks mail that this node had acknowledged; the other "
          "nodes have it. Start this node with an empty data_folder and join it again");
    }
  }
  const std::string path = folder + "/" + name;
  const base::Descriptor made(::open(path.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0600));
  if (made.get() < 0) return base::ErrnoError("make " + path, errno);
  return base::SyncFolderOf(path);
}

// Another node may have served before: what it has changed is read anew, before the first client comes and the queue
// gives its first claim.
async::Task<base::Result<>> TakeOver(Node::Parts* parts) {
  parts->router->leaders().SetServes(true);
  co_await parts->shared_config->AwaitInForce();
  CO_RETURN_IF_ERROR(co_await MakeDevAccounts(parts));
  CO_RETURN_IF_ERROR(co_await LoadKeptState(parts));
  parts->lost_domains->SearchCluster(parts->config.domains);
  parts->replicas->SetServes(true);
  CO_RETURN_IF_ERROR(co_await parts->store->TakeUpWork());
  CO_RETURN_IF_ERROR(co_await parts->queue->Recovered());
  parts->mail->Tell();
  parts->router->leaders().SetRunsSiteQueue(true);
  parts->peers->BeginCoordinating();
  co_return base::Result<>();
}

async::Task<base::Result<>> BeginService(Node::Parts* parts) {
  parts->begins_service = true;
  co_await parts->front->Withdraw();
  const base::Result<> begun = co_await TakeOver(parts);
  parts->begins_service = false;
  co_return begun;
}

// Also while the service begins, and then once more when that is over.
void EndService(Node::Parts* parts) {
  parts->replicas->SetServes(false);
  parts->router->leaders().SetServes(false);
  parts->router->leaders().SetRunsSiteQueue(false);
  parts->peers->EndCoordinating();
  if (!parts->begins_service) parts->front->Resume();
  // It may run a queue of its own, or serve again.
  if (!parts->is_stopping) parts->outgoing->Resume();
}

// A leader that is full refuses mail which the other voters could store. In a larger cluster the planner moves its
// replicas away instead, but the coordinator's own partitions never move.
bool MustYieldForSpace(const Node::Parts& parts) {
  using cluster::member::kFirstPartition;
  if (!parts.replicas->LacksRoomAlone(kFirstPartition)) return false;
  const cluster::member::Member* const member = parts.cluster->member();
  const bool is_one_of_three =
      member != nullptr && member->map().map().SpreadsLeaders() && !member->map().map().Spreads();
  return is_one_of_three || parts.replicas->LeadOf(kFirstPartition).is_ours;
}

cluster::member::Hosting HostingOf(Node::Parts* parts) {
  cluster::member::Hosting hosting{
      .replicas = parts->replicas.get(),
      .partitions = {},
      .mailboxes = MailboxesOf(parts),
      .queues = parts->queue_runner->Seam(),
      .begin_service = [parts] { return BeginService(parts); },
      .end_service = [parts] { EndService(parts); },
      .end_attempts = [parts] { return parts->outgoing->Drain(); },
      .end_sessions = [parts](std::chrono::milliseconds grace) { return EndAllSessions(parts, grace); },
      .count_attempts = [parts] { return parts->queue->CountClaimed(); },
      .attempts = [parts](replog::PartitionId partition,
                          replog::Index mail) { return IsAttempted(*parts, {partition, mail}); }};
  const LoadMeter::World measured{.clock = parts->world.clock,
                                  .log = parts->log.get(),
                                  .volume = parts->volume.get(),
                                  .growth = parts->volume_growth.get(),
                                  .load_watch = parts->load_watch.get(),
                                  .listeners = parts->listeners.get()};
  hosting.load = [meter = std::make_shared<LoadMeter>(measured)] { return meter->Read(); };
  hosting.is_ill = [parts, until = base::SteadyTime()]() mutable {
    const base::SteadyTime now = parts->world.clock->SteadyNow();
    if (parts->store->index_failure() || MustYieldForSpace(*parts)) {
      until = now + kIllnessHeld;
    }
    return now < until || parts->replicas->DiskHangs();
  };
  hosting.why_not_ready = [parts] { return WhyStorageIsNotReady(*parts).value_or(""); };
  hosting.count_mail_bytes = std::bind_front(CountMailBytes, parts->store.get());
  hosting.measure_footprints = std::bind_front(MeasureFootprints, parts);
  hosting.partitions = gateway::MailboxPartitions(*parts->log);
  for (std::uint32_t n = 0; n < replog::LogOptions().queue_partitions; ++n) {
    hosting.partitions.emplace_back(replog::kFirstQueuePartition.value() + n);
  }
  return hosting;
}

async::Task<base::Result<cluster::member::Hosting>> MakeHosting(Node::Parts* parts) {
  if (parts->router == nullptr) co_return base::Error(base::Errc::kInvalid, "it has started without cluster.listen");
  CO_RETURN_IF_ERROR(co_await MakeReplicas(parts));
  co_return HostingOf(parts);
}

// A node alone goes on over entries of its queue that the disk has lost. A copy in a cluster ends at the first.
async::Task<base::Result<>> PutGapsBehindSnapshots(replog::Log* log) {
  if (log->Status().damaged_entries == 0) co_return base::Result<>();
  for (std::uint32_t n = 0; n < log->queue_partition_count(); ++n) {
    const replog::PartitionId queue = log->QueuePartition(n);
    if (!log->replicas().Of(queue)->never_used()) CO_RETURN_IF_ERROR(co_await log->SnapshotNow(queue));
  }
  co_return base::Result<>();
}

async::Task<base::Result<>> BeginHosting(Node::Parts* parts) {
  co_await parts->log->replicas().Begin(parts->replicas.get());
  AwaitLeaders(parts);
  parts->outgoing->Resume();  // From here on the queue gives claims only of what the cluster leaves to this node.
  co_return co_await parts->replicas->Start(parts->log.get());
}

}  // namespace

void ForgetVolumeOfCopies(const NodeConfig& config) {
  std::error_code error;
  for (const auto& file : std::filesystem::directory_iterator(config.data_folder, error)) {
    if (file.path().filename().string().starts_with(kCopiesPrefix)) std::filesystem::remove(file.path(), error);
  }
}

base::Result<> RestoreClusterMemory(const std::string& copy, const NodeConfig& config) {
  ForgetVolumeOfCopies(config);
  return cluster::member::RestoreMemory(copy, ClusterMemoryPath(config));
}

base::Result<> RestoreClusterMemory(const cluster::member::RestoredMember& restored, const NodeConfig& config) {
  ForgetVolumeOfCopies(config);
  return cluster::member::MakeRestoredMemory(restored, ClusterMemoryPath(config));
}

async::Task<base::Result<>> MakeReplicas(Node::Parts* parts) {
  using NodeOrError = base::Result<raft::NodeId>;
  const std::string path = ClusterMemoryPath(parts->config);
  std::error_code error;
  if (!std::filesystem::exists(path, error)) co_return base::Result<>();
  const auto read = co_await parts->file_worker.Run([path, folder = parts->config.data_folder]() -> NodeOrError {
    ASSIGN_OR_RETURN(const auto opened, cluster::member::MemoryFile::Open(path));
    const cluster::member::Identity& identity = opened.second.memory.identity;
    RETURN_IF_ERROR(CheckThatItWasNotSetBack(folder, identity.volume));
    return identity.node;
  });
  CO_RETURN_IF_ERROR(read);
  ASSIGN_OR_CO_RETURN(const raft::NodeId self, *read);
  ASSIGN_OR_CO_RETURN(std::unique_ptr<raft::Core> core,
                      raft::Core::Load(RaftEnginePath(), {.election_ticks = kPatienceTicks}));
  parts->replicas = std::make_unique<cluster::replica::Replicas>(
      parts->executor(), self, std::move(core),
      cluster::replica::ReplicasOptions{.driver = kDriver,
                                        .change_bodies = ChangeBodies,
                                        .outlives_lead = IsOutcome,
                                        .pass_on = std::bind_front(PassOutcomeOn, parts),
                                        .version_of = gateway::VersionOfEntry});
  parts->is_in_cluster = true;
  // Until the map has been read, other nodes may have the oldest version.
  if (parts->router != nullptr && parts->router->version() == 0)
    parts->router->SetVersion(cluster::map::kOldestVersion);
  parts->replicas->SetVersion(cluster::map::kOldestVersion);
  parts->replicas->SetCopiesMin(static_cast<std::uint32_t>(parts->config.cluster_copies_min));
  parts->replicas->SetMoveRate(parts->config.cluster_move_rate);
  co_return base::Result<>();
}

void AddHosting(Node::Parts* parts, cluster::member::ClusterWorld* world) {
  if (parts->replicas != nullptr) world->hosting = HostingOf(parts);
  world->prepare_founding = [parts] { return PutGapsBehindSnapshots(parts->log.get()); };
  world->set_partitions = std::bind_front(SetPartitionCount, parts);
  world->make_hosting = [parts] { return MakeHosting(parts); };
  world->begin_hosting = [parts] { return BeginHosting(parts); };
}

}  // namespace node
