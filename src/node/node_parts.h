// The parts of a node in the order in which they depend on each other: destroyed from the last to the first.
#pragma once

#include <algorithm>
#include <atomic>
#include <memory>
#include <vector>

#include "admin/accounts/forwarding.h"
#include "admin/cluster/cluster_commands.h"
#include "admin/commands.h"
#include "admin/control/control_server.h"
#include "async/worker_pool.h"
#include "auth/authenticator.h"
#include "base/checked_clock.h"
#include "base/random.h"
#include "base/usable_cpus.h"
#include "base/worker_threads.h"
#include "budget/request_budget.h"
#include "cluster/replica/replicas.h"
#include "deliver/dispatcher.h"
#include "deliver/local/local_courier.h"
#include "deliver/reports/dmarc_reports.h"
#include "deliver/signing/forwarding.h"
#include "deliver/signing/key_ring.h"
#include "deliver/signing/mail_signer.h"
#include "discovery/pages.h"
#include "filter/filter.h"
#include "filter/learn/classifier.h"
#include "filter/reputation/known_keeper.h"
#include "filter/reputation/known_users.h"
#include "filter/rules/rule_set.h"
#include "filter/signals/domain_lists.h"
#include "filter/training/learn_implicit.h"
#include "filter/training/learn_trainer.h"
#include "gateway/client.h"
#include "gateway/recent_tracker.h"
#include "history/history.h"
#include "history/watch.h"
#include "mffs/volume.h"
#include "mffs/write/buffer_pool.h"
#include "net/http/server.h"
#include "net/tls_context.h"
#include "node/addresses/lost_domains.h"
#include "node/cluster/join_gate.h"
#include "node/cluster/restored_cluster.h"
#include "node/cluster/shared_config/shared_config.h"
#include "node/config/reloader.h"
#include "node/filter/quarantine.h"
#include "node/filter/thread_filters.h"
#include "node/node.h"
#include "node/outgoing/outgoing.h"
#include "node/sessions/listeners.h"
#include "node/sessions/load_watch.h"
#include "node/sessions/masked_clients.h"
#include "node/sessions/session_threads.h"
#include "node/start_progress.h"
#include "node/storage/volume_file.h"
#include "pop3/server/maildrop_locks.h"
#include "queue/mail_queue.h"
#include "replog/chunks/chunk_index.h"
#include "replog/local_coordinator.h"
#include "replog/log.h"
#include "routing/problem.h"
#include "service/runner.h"
#include "sieve/account/runner.h"
#include "store/mail_store.h"

namespace collections {
class Collections;
}
namespace deliver {
class ListCourier;
}
namespace filter::decoder {
class Decoders;
}
namespace filter::dnsbl {
class ListMonitor;
}
namespace front {
class Front;
class Home;
class Peers;
}  // namespace front
namespace gateway {
class Router;
}
namespace lists {
class PostWatch;
}
namespace scheduling {
struct World;
}
namespace search {
class Indexer;
}

namespace node {

class AccountService;
class AcmeService;
class BackupService;
class Campaigns;
class ClockWatch;
class ConsoleService;
class DavService;
class FindingWatch;
class JmapService;
class CorrespondentRecords;
class QueueRunner;
class RecipientChecks;
class Retention;
class SpaceMeter;
class VolumeGrowth;

// How far Start() got, so that Stop() takes back just that.
struct Node::Parts : SessionWorld {
  Parts(NodeConfig node_config, NodeWorld node_world);
  ~Parts();

  NodeConfig config;
  NodeWorld world;
  base::CheckedClock checked_clock{world.clock};  // Takes the place of `world.clock`.
  StartProgress progress{world.clock, world.on_progress};
  base::MetricsRegistry metrics;
  base::Random random{base::SecureRandom64()};
  std::optional<smtp::MailBatcher> batcher;  // Of the sessions on the engine's thread.

  async::WorkerPool file_worker{{.name = "files"}};
  async::WorkerPool signing_worker{{.name = "signing", .threads = base::WorkerThreads()}};
  service::Runner services{{.executor = executor(),
                            .clock = &checked_clock,
                            .is_coordinator = [this] { return IsCoordinator(); },
                            .tick = world.tick}};
  Reloader reloader{&file_worker};
  std::unique_ptr<ClockWatch> clock_watch;
  OpenedVolumeFile volume_file;
  std::unique_ptr<mffs::Volume> volume;
  std::unique_ptr<VolumeGrowth> volume_growth;
  std::unique_ptr<mffs::BufferPool> buffers;
  std::unique_ptr<budget::RequestBudget> request_budget;
  std::unique_ptr<replog::LocalCoordinator> coordinator;
  std::unique_ptr<history::History> history;
  std::unique_ptr<cluster::replica::Replicas> replicas;  // Null: the log has its partitions alone.
  std::atomic<bool> is_in_cluster{false};                // There are `replicas`. For other threads.
  async::WorkerPool packing_workers{
      {.name = "packing", .threads = std::clamp(base::UsableCpus() / 2, 2u, 8u), .jobs_max = 65'536}};
  std::unique_ptr<replog::ChunkIndex> chunk_index;
  std::unique_ptr<replog::Log> log;
  std::unique_ptr<store::MailStore> store;
  deliver::NextHopTable next_hops;
  std::unique_ptr<queue::MailQueue> queue;
  // What the log drives: the two above, and the history sees what happens to them.
  std::unique_ptr<history::MailboxWatch> mailbox_watch;
  std::unique_ptr<history::QueueWatch> queue_watch;
  std::unique_ptr<gateway::Router> router;  // Null: the node cannot come into a cluster.
  std::unique_ptr<gateway::Client> mail;
  std::unique_ptr<collections::Collections> collections;
  std::unique_ptr<scheduling::World> scheduling;
  std::unique_ptr<smtp::OpenAnswers> open_answers;
  std::unique_ptr<Retention> retention;
  std::unique_ptr<SpaceMeter> space_meter;
  std::unique_ptr<JoinGate> join_gate;
  // Logins wait while either is set (backup/carry_over.h).
  std::atomic<bool> has_locks_to_carry{false};
  std::atomic<bool> awaits_locks_of_others{false};
  std::unique_ptr<AccountService> accounts;
  std::unique_ptr<auth::Authenticator> authenticator;
  std::unique_ptr<ConsoleService> console;
  std::unique_ptr<net::TlsContext> tls;
  // Whether the certificate is valid for the host name; kLost: an earlier one of this run was.
  enum class CertificateName : std::uint8_t { kAbsent, kPresent, kLost };
  CertificateName certificate_name = CertificateName::kAbsent;

  std::unique_ptr<deliver::KeyRing> signing_keys;
  std::unique_ptr<deliver::Forwarding> forwarding;
  std::unique_ptr<deliver::MailSigner> mail_signer;
  std::unique_ptr<deliver::Bounces> notices;
  std::unique_ptr<sieve::Runner> sieve_runner;
  std::unique_ptr<admin::Forwarding> account_forwarding;
  std::unique_ptr<deliver::ScriptDelivery> script_delivery;
  std::unique_ptr<deliver::LocalCourier> courier;
  std::unique_ptr<Quarantine> held_mail;
  std::unique_ptr<deliver::ListCourier> list_courier;
  std::unique_ptr<lists::PostWatch> waiting_posts;
  std::unique_ptr<deliver::LateJudge> late_judge;
  std::unique_ptr<deliver::Dispatcher> dispatcher;
  std::unique_ptr<Outgoing> outgoing;
  // Makes a resolver whose cache knows nothing of a record that was just published.
  std::function<async::Task<base::Result<std::shared_ptr<net::Resolver>>>()> fresh_resolver;
  filter::sender::DmarcTally dmarc_tally;
  std::unique_ptr<deliver::DmarcReports> dmarc_reports;
  std::unique_ptr<LostDomains> lost_domains;
  smtp::SubmissionLimit submission_limit;
  smtp::LogLimit log_limit;
  std::shared_ptr<filter::SharedClassifier> classifier;  // Of the filter.
  std::shared_ptr<const filter::signals::DomainLists> domain_lists;
  std::shared_ptr<const filter::rules::RuleSet> filter_rules;  // The operator's own; null: there are none.
  std::vector<routing::Problem> filter_rule_warnings;
  std::vector<routing::Problem> sender_file_warnings;
  std::unique_ptr<filter::Trainer> teacher;                 // Of the classifier; null: a test has its own judge.
  std::unique_ptr<filter::ImplicitLabels> implicit_labels;  // Null likewise.
  filter::FilterMetrics filter_metrics;
  std::shared_ptr<filter::decoder::Decoders> decoders;  // Shared with the filter's rules. Null: there are none.
  std::unique_ptr<filter::dnsbl::ListMonitor> dns_list_monitor;
  filter::Judge* judge = nullptr;  // Of mail in the queue: the first of `judges`, or a test's own.
  // What is known of senders. Null: a test has its own judge.
  std::unique_ptr<filter::KnownSenders> known_senders;
  std::unique_ptr<filter::KnownKeeper> known_keeper;
  std::unique_ptr<CorrespondentRecords> correspondents;
  std::unique_ptr<RecipientChecks> recipient_checks;
  std::unique_ptr<Campaigns> campaigns;  // Null: a test has its own judge.
  std::unique_ptr<smtp::Admission> admission;
  std::unique_ptr<LoadWatch> load_watch;
  pop3::MaildropLocks maildrop_locks;
  gateway::RecentTracker recent;
  std::unique_ptr<search::Indexer> search_index;
  imap::KeyCache sort_keys;
  async::WorkerPool sort_workers{{.name = "imap-sort", .threads = std::max(base::UsableCpus() / 2, 2u)}};

  std::unique_ptr<cluster::member::Cluster> cluster;
  std::unique_ptr<SharedConfig> shared_config;        // Null: the node cannot come into a cluster.
  std::unique_ptr<QueueRunner> queue_runner;          // Null likewise.
  std::unique_ptr<RestoredCluster> restored_cluster;  // Null likewise.
  std::unique_ptr<front::Home> home;                  // Null likewise.
  std::unique_ptr<front::Front> front;                // Null likewise.
  std::unique_ptr<front::Peers> peers;                // Null likewise.
  std::unique_ptr<filter::Labels> far_labels;         // Null likewise.

  std::unique_ptr<BackupService> backups;
  std::unique_ptr<FindingWatch> health;
  std::unique_ptr<admin::Commands> commands;
  std::unique_ptr<admin::ClusterCommands> cluster_commands;
  std::unique_ptr<admin::ControlServer> control;
  net::http::Router http_routes;
  std::unique_ptr<net::http::Server> http;
  discovery::Pages site_pages{world.clock, {}};
  std::unique_ptr<JmapService> jmap;
  std::unique_ptr<DavService> dav;
  net::http::Router public_routes;
  std::unique_ptr<net::http::Server> public_http;
  std::unique_ptr<AcmeService> acme;
  MaskedClients masked_clients;
  SessionThreads session_threads{SessionThreadsOf(config, base::UsableCpus()), this,
                                 std::chrono::milliseconds(config.log_steps_over_ms)};
  // Those of the engine's thread, then those of each session thread. None: a test has its own judge.
  std::vector<std::unique_ptr<ThreadFilters>> judges;
  std::unique_ptr<Listeners> listeners;
  async::WorkerPool handshake_workers{
      {.name = "tls", .threads = std::max(base::UsableCpus(), 2u) - 1, .jobs_max = 10'000}};
  bool log_runs = false;
  bool begins_service = false;
  bool is_stopping = false;

  bool IsCoordinator() const { return replicas == nullptr || replicas->serves(); }
  async::Executor executor() const { return world.shard->executor(); }
};

}  // namespace node
