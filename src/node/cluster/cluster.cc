#include "node/cluster/cluster.h"

#include <algorithm>
#include <filesystem>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/socket.h>
#include <unistd.h>

#include "admin/cluster/cluster_check.h"
#include "admin/cluster/cluster_json.h"
#include "async/hop.h"
#include "base/counted.h"
#include "gateway/router.h"
#include "net/loopback_pair.h"
#include "node/cluster/fronts.h"
#include "node/cluster/hosting.h"
#include "node/config/settings.h"
#include "node/node_parts.h"
#include "node/outgoing/queue_runner.h"
#include "node/storage/kept_state.h"
#include "node/storage/new_volume.h"
#include "node/version.h"
#include "replog/log.h"

namespace node {
namespace {

namespace fs = std::filesystem;

constexpr const char* kEngineName = "posthorn-raft.so";

// Where the others reach this node. An address that stands for all of the machine's tells them nothing.
std::vector<std::string> AddressesOf(const NodeConfig& config) {
  if (config.cluster_listen.empty()) return {};
  if (!config.cluster_addresses.empty()) return config.cluster_addresses;
  std::vector<std::string> addresses;
  for (const std::string& text : config.cluster_listen) {
    const auto address = ParseListenAddress(text);
    if (address && address->ip != "::" && address->ip != "0.0.0.0") addresses.push_back(text);
  }
  return addresses;
}

// A node that joins brings nothing with it: the cluster's nodes would look for its mail elsewhere.
async::Task<base::Result<>> CheckThatItIsEmpty(const Node::Parts* parts) {
  ASSIGN_OR_CO_RETURN(const bool has_account, co_await HasAnyAccount(parts));
  const std::uint64_t mails = parts->queue->Status().mails;
  // A log that has begun cannot become a copy of another one.
  const replog::LogStatus log = parts->log->Status();
  const bool is_new = log.tail_entries == 0 && log.snapshots_written == 0;
  if (!has_account && mails == 0 && is_new) co_return base::Result<>();
  std::string what = "accounts";
  if (!has_account) what = mails > 0 ? base::Counted(mails, "mail") + " in its queue" : "had accounts or mail before";
  co_return base::Error(base::Errc::kExists,
                        "this node has " + what +
                            ", and only an empty one can join; bring them into the cluster with `posthorn export` and "
                            "`posthorn import`, then start this node with an empty data_folder");
}

// As if the client had come to this node.
base::Result<std::unique_ptr<net::TcpConnection>> ServeClient(Node::Parts* parts,
                                                              const cluster::member::PassedClient& client) {
  if (parts->is_stopping || parts->cluster->PassesOn()) {
    return base::Error(base::Errc::kBusy, "this node serves no clients now");
  }
  ASSIGN_OR_RETURN(const auto ends, net::LoopbackPair());
  // Closed without a goodbye it is reset. By that a session knows that its last 250 may not have reached the client,
  // who will send the mail again (docs/design/mail-flow.md, "Deduplication").
  const linger at_once{.l_onoff = 1, .l_linger = 0};
  ::setsockopt(ends.first, SOL_SOCKET, SO_LINGER, &at_once, sizeof at_once);
  net::TcpSocket socket(parts->executor());
  boost::system::error_code code;
  socket.assign(asio::ip::tcp::v4(), ends.first, code);
  if (code || !parts->listeners->Take(client.protocol, ends.second, client.address)) {
    if (code) ::close(ends.first);
    ::close(ends.second);
    return base::Error(base::Errc::kNotFound, "this node does not listen for " + client.protocol);
  }
  return std::make_unique<net::TcpConnection>(std::move(socket), client.address, parts->cluster->sweep());
}

// Runs on the shard of the connection.
bool PassOn(Node::Parts* parts, const std::string& protocol, int descriptor, const net::PeerAddress& client,
            net::ConnectionLimit::Slot* slot) {
  if (!parts->cluster->PassesOn() || TakesAsFront(*parts, protocol)) return false;
  async::PostTo(parts->executor(), [parts, passed = cluster::member::PassedClient{protocol, client}, descriptor,
                                    taken = std::move(*slot)]() mutable {
    parts->cluster->PassOn(std::move(passed), descriptor, std::move(taken));
  });
  return true;
}

bool LacksSecondCopy(const Node::Parts& parts) {
  return parts.replicas != nullptr && parts.replicas->LacksSecondCopy();
}

double CountSilentNodes(const Node::Parts& parts) {
  const cluster::member::Member* const member = parts.cluster->member();
  if (member == nullptr) return 0;
  const auto is_silent = [member](const auto& row) { return !member->FactsOf(row.first).is_linked; };
  return static_cast<double>(std::ranges::count_if(member->map().map().nodes, is_silent));
}

double CountClusterNodes(const Node::Parts& parts) {
  const cluster::member::Member* const member = parts.cluster->member();
  if (member == nullptr) return 0;
  const auto stays = [](const auto& row) { return row.second.state != cluster::map::Node::State::kRemoved; };
  return static_cast<double>(std::ranges::count_if(member->map().map().nodes, stays));
}

admin::Redundancy ReadRedundancy(const Node::Parts& parts) {
  const cluster::member::Member* const member = parts.cluster->member();
  return member == nullptr ? admin::Redundancy() : admin::RedundancyOf(*member);
}

// The files are read anew: a reload that was refused has left no trace of them.
async::Task<base::Result<std::vector<std::string>>> ShareFiles(Node::Parts* parts) {
  if (!parts->world.read_config) co_return base::Error(base::Errc::kUnsupported, "this node has no configuration file");
  ASSIGN_OR_CO_RETURN(NodeConfig own, parts->world.read_config());
  ASSIGN_OR_CO_RETURN(std::vector<std::string> changed, co_await parts->shared_config->ShareAll(std::move(own)));
  CO_RETURN_IF_ERROR(co_await parts->world.reload());
  co_return changed;
}

using FindLosses = std::function<std::vector<cluster::map::Loss>(const cluster::member::Member&)>;

void AddLossMetric(Node::Parts* parts, std::string_view name, std::string_view help, const FindLosses& find) {
  for (const bool of_zones : {false, true}) {
    const auto count = [parts, find, of_zones] {
      const cluster::member::Member* const member = parts->cluster->member();
      const auto is_of_kind = [of_zones](const cluster::map::Loss& loss) { return loss.zone.has_value() == of_zones; };
      return member == nullptr ? 0.0 : static_cast<double>(std::ranges::count_if(find(*member), is_of_kind));
    };
    parts->metrics.AddCallback(name, help, count, of_zones ? R"(kind="zone")" : R"(kind="node")");
  }
}

void AddClusterMetrics(Node::Parts* parts) {
  AddLossMetric(parts, "posthorn_cluster_fatal_losses", "Nodes or zones whose loss would cost a group its quorum now.",
                admin::FatalLosses);
  AddLossMetric(parts, "posthorn_cluster_losses_without_room",
                "Nodes or zones whose replicas the others would have no room to rebuild.",
                &cluster::member::Member::losses_without_room);
  parts->metrics.AddCallback("posthorn_cluster_nodes", "Nodes of the cluster; 0 without a cluster.",
                             [parts] { return CountClusterNodes(*parts); });
  parts->metrics.AddCallback("posthorn_cluster_partitions_leaderless", "Partitions of which this node knows no leader.",
                             [parts] { return static_cast<double>(ReadRedundancy(*parts).leaderless); });
  parts->metrics.AddCallback("posthorn_cluster_partitions_under_replicated",
                             "Partitions that have a leader, but fewer than three voting replicas in sync.",
                             [parts] { return static_cast<double>(ReadRedundancy(*parts).under_replicated); });
  parts->metrics.AddCallback("posthorn_cluster_one_copy",
                             "1 while mail that should be replicated has only one replica.",
                             [parts] { return LacksSecondCopy(*parts) ? 1.0 : 0.0; });
  parts->metrics.AddCounterCallback(
      "posthorn_cluster_elections", "Leader elections in partitions that have a replica on this node.",
      [parts] { return parts->replicas == nullptr ? 0.0 : static_cast<double>(parts->replicas->CountElections()); });
  parts->metrics.AddCounterCallback(
      "posthorn_cluster_rpcs", "Requests that this node has sent to the leaders of partitions at other nodes.",
      [parts] { return parts->router == nullptr ? 0.0 : static_cast<double>(parts->router->rpcs_sent()); });
  parts->metrics.AddCounter("posthorn_cluster_convoys", "Always 0. Kept for existing dashboards and alerts.");
  parts->metrics.AddCallback("posthorn_cluster_nodes_silent", "Other nodes of the cluster that this node cannot reach.",
                             [parts] { return CountSilentNodes(*parts); });
  parts->metrics.AddCallback("posthorn_cluster_config_differences",
                             "Shared keys in which this node's files differ from the cluster's configuration.",
                             [parts] { return static_cast<double>(OwnDifferences(*parts).size()); });
}

void MakeQueueRunner(Node::Parts* parts) {
  const auto site_values = [parts] {
    return QueueRunner::SiteValues{.config = parts->shared_config.get(),
                                   .signing_keys = parts->signing_keys.get(),
                                   .forwarding = parts->forwarding.get(),
                                   .held_mail = parts->held_mail.get()};
  };
  parts->queue_runner =
      std::make_unique<QueueRunner>(QueueRunner::World{.clock = parts->world.clock,
                                                       .queue = parts->queue.get(),
                                                       .router = parts->router.get(),
                                                       .next_hops = &parts->next_hops,
                                                       .own_node = [parts] { return parts->replicas->node(); },
                                                       .member = [parts] { return parts->cluster->member(); },
                                                       .is_coordinator = [parts] { return parts->IsCoordinator(); },
                                                       .is_taking_over = [parts] { return parts->begins_service; },
                                                       .site_values = site_values});
  parts->services.Add(service::Phase::kQueueRunner, parts->queue_runner.get());
}

}  // namespace

fs::path RaftEnginePath() {
  std::error_code error;
  const fs::path beside = fs::read_symlink("/proc/self/exe", error).parent_path() / kEngineName;
  return fs::exists(beside, error) ? beside : fs::path("/usr/lib/posthorn") / kEngineName;
}

std::string ClusterMemoryPath(const NodeConfig& config) {
  return config.data_folder + "/cluster-memory";
}

bool MayHavePartInCluster(const NodeConfig& config) {
  std::error_code error;
  return !config.cluster_listen.empty() || fs::exists(ClusterMemoryPath(config), error);
}

void MakeJoinGate(Node::Parts* parts) {
  // A node that is joining has no member yet: its own, empty store still answers.
  const auto may_join = [parts, was_alone = parts->replicas == nullptr] {
    const bool is_member = parts->cluster != nullptr && parts->cluster->member() != nullptr;
    return was_alone && !parts->config.cluster_listen.empty() && !is_member;
  };
  parts->join_gate = std::make_unique<JoinGate>(GateOfNewVolume(parts).value_or(JoinGate::World{
      .executor = parts->executor(),
      .reason = JoinGate::Reason::kNotInCluster,
      .may_join = may_join,
      .is_confirmed = std::bind_front(HasAnyAccount, parts),
      .why = "this node has no account and is in no cluster, so it defers all mail and logins: run `posthorn cluster "
             "join`, or `posthorn cluster init` on the first node of a new cluster"}));
  parts->services.Add(service::Phase::kSiteWork, parts->join_gate.get());
}

void MakeCluster(Node::Parts* parts) {
  const NodeConfig& config = parts->config;
  cluster::member::ClusterWorld world{
      .executor = parts->executor(),
      .clock = parts->world.clock,
      .engine = RaftEnginePath(),
      .file = ClusterMemoryPath(config),
      .self = {.addresses = AddressesOf(config), .zone = config.cluster_zone},
      .version = std::string(Build().version),
      .hostname = config.HostName(),
      .partitions = {.mailboxes = parts->log->mailbox_partition_count(),
                     .queues = replog::LogOptions().queue_partitions},
      .serve_client = [parts](const cluster::member::PassedClient& client) { return ServeClient(parts, client); },
      .check_that_it_is_empty = [parts] { return CheckThatItIsEmpty(parts); },
      .take_client =
          [parts](const cluster::member::PassedClient& client, int descriptor) {
            return parts->listeners->Take(client.protocol, descriptor, client.address);
          },
      .lost_after = config.cluster_lost_after};
  if (parts->router != nullptr) MakeQueueRunner(parts);
  AddHosting(parts, &world);
  parts->cluster = std::make_unique<cluster::member::Cluster>(std::move(world));
  AddClusterMetrics(parts);
  // A node alone asks nobody for each connection. One that belongs to a cluster always does.
  if (!MayHavePartInCluster(config)) return;
  parts->listeners->SetPassOn(std::bind_front(PassOn, parts));
  parts->restored_cluster = std::make_unique<RestoredCluster>(parts->cluster.get(), config);
  parts->services.Add(service::Phase::kSiteWork, parts->restored_cluster.get());
  parts->shared_config = std::make_unique<SharedConfig>(
      SharedConfigWorld{.executor = parts->executor(),
                        .cluster = parts->cluster.get(),
                        .worker = &parts->file_worker,
                        .put_in_force = std::bind_front(PutInForce, parts),
                        .check =
                            [parts](const NodeConfig& next) {
                              return parts->reloader.Check(CompareConfigs(parts->config, next).effective);
                            }},
      config);
  parts->services.Add(service::Phase::kSiteWork, parts->shared_config.get());
}

base::Result<> OpenCluster(Node::Parts* parts) {
  return parts->listeners->Open(
      {.protocol = "cluster",
       .addresses = parts->config.cluster_listen,
       .session = [parts](std::unique_ptr<net::Connection> c) { return parts->cluster->Serve(std::move(c)); },
       .refusal_line = [](net::Refusal) { return std::string(); },
       .is_for_nodes = true});
}

service::Findings FindingsOfMember(const Node::Parts& parts) {
  using enum service::FindingCode;
  service::Findings findings;
  if (const cluster::member::Member* const member = parts.cluster->member())
    service::AddFindings(kNodeCloned, member->links().WarningsOfClones(), &findings);
  if (TakesAsFront(parts) && !TakesAsFront(parts, "pop3")) {
    service::AddFinding(
        kUidlFormatDiffers,
        "pop3.uidl_format differs from the coordinator's, so POP3 clients will download all mail again after a "
        "failover to this node; make it the same on all nodes, and restart",
        &findings);
  }
  if (parts.cluster->PassesOn()) {
    service::AddFinding(kNodeRole,
                        TakesAsFront(parts)
                            ? "this node serves its clients itself, while another node is the coordinator"
                            : "this node proxies its clients to the coordinator",
                        &findings);
  }
  return findings;
}

std::vector<std::string> OwnDifferences(const Node::Parts& parts) {
  const cluster::member::Member* const member = parts.cluster->member();
  return member == nullptr ? std::vector<std::string>() : parts.shared_config->DifferencesOf(member->self());
}

admin::ClusterConfig ClusterConfigOf(Node::Parts* parts) {
  // They are called only for a node that is in a cluster.
  return {.differences_of = [parts](raft::NodeId node) { return parts->shared_config->DifferencesOf(node); },
          .share = [parts] { return ShareFiles(parts); }};
}

}  // namespace node
