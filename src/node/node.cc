#include "node/node.h"

#include <filesystem>
#include <utility>
#include <vector>

#include <sys/stat.h>

#include "async/deadline.h"
#include "base/log.h"
#include "base/text.h"
#include "deliver/local/list_courier.h"
#include "filter/dnsbl/list_monitor.h"
#include "front/front.h"
#include "front/home.h"
#include "front/owners/peers.h"
#include "gateway/router.h"
#include "lists/post_watch.h"
#include "mail/address/address.h"
#include "node/accounts/account_service.h"
#include "node/accounts/accounts_wiring.h"
#include "node/addresses/routes.h"
#include "node/allocator.h"
#include "node/backup/backup_service.h"
#include "node/backup/carry_over.h"
#include "node/backup/target_files.h"
#include "node/clock_watch.h"
#include "node/cluster/cluster.h"
#include "node/cluster/fronts.h"
#include "node/cluster/hosting.h"
#include "node/cluster/mail_router.h"
#include "node/cluster/partition_count.h"
#include "node/config/certificate_warnings.h"
#include "node/config/secret_file.h"
#include "node/config/settings.h"
#include "node/config/start_warnings.h"
#include "node/console/console_service.h"
#include "node/console/console_wiring.h"
#include "node/dav/dav_service.h"
#include "node/dav/dav_wiring.h"
#include "node/filter/campaigns.h"
#include "node/filter/correspondent_records.h"
#include "node/filter/mail_filter.h"
#include "node/filter/recipient_checks.h"
#include "node/health/health_checks.h"
#include "node/jmap/jmap_service.h"
#include "node/node_parts.h"
#include "node/outgoing/queue_runner.h"
#include "node/sessions/lmtp_service.h"
#include "node/sessions/services.h"
#include "node/sessions/welcome.h"
#include "node/storage/conversion.h"
#include "node/storage/kept_state.h"
#include "node/storage/replaced_modseq.h"
#include "node/storage/retention.h"
#include "node/storage/search_index.h"
#include "node/storage/space_meter.h"
#include "node/storage/storage_wiring.h"
#include "node/storage/volume_growth.h"
#include "node/tls/acme_service.h"
#include "node/tls/certificate_files.h"
#include "replog/index/rocks_chunk_index.h"
#include "replog/stopwatch.h"
#include "salvage/record_meaning.h"
#include "search/indexer.h"

namespace node {
namespace {

// Where the time of a start goes.
struct StartTimes {
  std::chrono::milliseconds volume{};    // Opened, its last writes found.
  std::chrono::milliseconds index{};     // RocksDB opened.
  std::chrono::milliseconds log{};       // Snapshots and entries in the queue and the index.
  std::chrono::milliseconds accounts{};  // Certificate, and accounts of the configuration.
  std::chrono::milliseconds services{};  // Listeners open.
};
void LogStart(const Node::Parts& parts, const StartTimes& times);

// The steps of Start(), in order. Each takes the parts that the ones before it made.
base::Result<> MakeDataFolder(const std::string& path);
async::Task<base::Result<>> OpenWhatRootMay(Node::Parts* parts);
async::Task<base::Result<>> OpenVolume(Node::Parts* parts);
void MakeClockWatch(Node::Parts* parts);
async::Task<base::Result<>> RecoverState(Node::Parts* parts, StartTimes* times);
base::Result<> MakeLogins(Node::Parts* parts);
base::Result<> LoadTls(Node::Parts* parts);
void ReportRecovery(const mffs::RecoveryReport& report);
async::Task<base::Result<>> StopParts(Node::Parts* parts);

}  // namespace

Node::Parts::Parts(NodeConfig node_config, NodeWorld node_world)
    : config(std::move(node_config)), world(std::move(node_world)) {
  world.clock = &checked_clock;
  metrics.AddCallback("posthorn_jobs_running", "Background jobs that are running or due.",
                      [this] { return static_cast<double>(services.CountBusy()); });
}
Node::Parts::~Parts() {
  jmap = nullptr;  // It has timers on a session thread.
}

Node::Node(std::unique_ptr<Parts> parts) : parts_(std::move(parts)) {}
Node::~Node() = default;

async::Task<base::Result<std::unique_ptr<Node>>> Node::Start(NodeConfig config, NodeWorld world) {
  auto parts = std::make_unique<Parts>(std::move(config), std::move(world));
  StartTimes times;
  replog::Stopwatch watch;
  base::Result<> started = co_await OpenWhatRootMay(parts.get());
  if (started) started = co_await OpenVolume(parts.get());
  times.volume = watch.Lap();
  if (started) MakeClockWatch(parts.get());
  if (started) started = co_await RecoverState(parts.get(), &times);
  watch.Lap();
  if (started) started = LoadTls(parts.get());
  // Of a cluster's node these come when it begins to serve, if ever (BeginService).
  const bool is_alone = parts->replicas == nullptr;
  if (started && is_alone) started = co_await MakeFirstAccount(parts.get());
  if (started && is_alone) started = co_await MakeDevAccounts(parts.get());
  times.accounts = watch.Lap();
  if (started) started = OpenServices(parts.get());
  if (started && is_alone) started = co_await LoadKeptState(parts.get());
  if (started) co_await BeginCarryOver(parts.get());
  times.services = watch.Lap();
  if (!started) {
    base::Ignore(co_await StopParts(parts.get()));  // The first error is the one to tell.
    co_return std::move(started).error();
  }
  co_await LogStartWarnings(parts.get());
  co_await parts->clock_watch->NoteStart();
  co_await parts->volume_growth->InspectFile();
  co_await parts->cluster->Start();
  StartServices(parts.get());
  LogStart(*parts, times);
  co_return std::unique_ptr<Node>(new Node(std::move(parts)));
}

async::Task<base::Result<ConfigChanges>> Node::Reload(NodeConfig next) {
  SharedConfig* const shared = parts_->shared_config.get();
  // A cluster reads the files when it shares them.
  if (parts_->cluster->member() == nullptr) {
    const auto check = [in_force = parts_->config, next] { return CheckNewTargetFiles(in_force, next); };
    ASSIGN_OR_CO_RETURN(const base::Result<> checked, co_await parts_->file_worker.Run(check));
    CO_RETURN_IF_ERROR(checked);
  }
  ASSIGN_OR_CO_RETURN(ConfigChanges changes,
                      co_await (shared ? shared->Reload(std::move(next)) : PutInForce(parts_.get(), std::move(next))));
  for (const std::string_view key : changes.need_restart) {
    base::LogWarning("reload_needs_restart",
                     {{"key", key}, {"do", "restart the node; until then the old value applies"}});
  }
  co_return changes;
}

async::Task<base::Result<>> Node::Stop() {
  return StopParts(parts_.get());
}

const Listeners& Node::listeners() const {
  return *parts_->listeners;
}

const base::Clock* Node::clock() const {
  return &parts_->checked_clock;
}

std::string Node::Welcome() const {
  return WelcomeText(*parts_);
}

namespace {

// A folder that is made lets the group in, to the control socket; the files in it are the node's alone (umask). Those
// above it that are made too let everybody through: they stay root's if root makes them, and the node's user must pass.
base::Result<> MakeDataFolder(const std::string& path) {
  namespace fs = std::filesystem;
  std::error_code error;
  std::vector<std::string> above;
  for (fs::path at = fs::path(path).lexically_normal().parent_path(); !at.empty() && !fs::exists(at, error);) {
    above.push_back(at);
    at = at.parent_path();
  }
  const bool is_new = fs::create_directories(path, error);
  if (error) return base::ErrnoError("make the folder " + path, error.value());
  for (const std::string& folder : above) {
    if (::chmod(folder.c_str(), 0755) != 0) return base::ErrnoError("set the mode of " + folder, errno);
  }
  if (is_new && ::chmod(path.c_str(), 0750) != 0) return base::ErrnoError("set the mode of " + path, errno);
  return {};
}

// What may need root's rights, and then their end: what comes later belongs to the user that the node runs as.
async::Task<base::Result<>> OpenWhatRootMay(Node::Parts* parts) {
  CO_RETURN_IF_ERROR(MakeDataFolder(parts->config.data_folder));
  parts->listeners = std::make_unique<Listeners>(parts->executor(), parts->world.clock, parts->config,
                                                 parts->session_threads.executors());
  CO_RETURN_IF_ERROR(parts->listeners->Bind(parts->config));
  CO_RETURN_IF_ERROR(BindLmtpSocket(parts));
  if (parts->world.device == nullptr) {
    ASSIGN_OR_CO_RETURN(parts->volume_file, OpenVolumeFile(parts->executor(), parts->config));
    CO_RETURN_IF_ERROR(co_await FormatIfNew(&parts->volume_file, &parts->config));
  }
  // Before the volume is read: the kernel keeps the threads that it makes for io_uring, with the rights of then.
  if (parts->world.on_opened) CO_RETURN_IF_ERROR(parts->world.on_opened(parts->volume_file.path));
  co_return base::Result<>();
}

async::Task<base::Result<>> OpenVolume(Node::Parts* parts) {
  const bool has_file = parts->world.device == nullptr;
  mffs::VolumeOptions options = parts->world.volume_options;
  if (has_file) {
    parts->world.device = std::move(parts->volume_file.device);
    options = WithClaims(&parts->volume_file, std::move(options));
  }
  options.progress = [parts](const mffs::Progress& progress) { parts->progress.Tell(progress); };
  options.scrub_within = std::chrono::days(parts->config.volume_scrub_days);
  options.describe_record = [](const mffs::RecordKey& key, std::string_view head) {
    return salvage::MeaningOf(key, head, {});
  };
  mffs::BlockDevice* const device = parts->world.device.get();
  auto volume = co_await mffs::Volume::Open(device, parts->world.clock, std::move(options));
  if (!volume) co_return std::move(volume).error().In("open the volume " + device->name());
  parts->volume = *std::move(volume);
  if (has_file) StartZeroing(&parts->volume_file, parts->volume.get());
  MakeVolumeGrowth(parts);
  ReportRecovery(parts->volume->recovery());
  co_return base::Result<>();
}

void MakeClockWatch(Node::Parts* parts) {
  ClockWatch::World world{.clock = &parts->checked_clock,
                          .worker = &parts->file_worker,
                          .metrics = &parts->metrics,
                          .path = parts->config.data_folder + "/clock-history",
                          .member = [parts] { return parts->cluster->member(); }};
  parts->clock_watch = std::make_unique<ClockWatch>(std::move(world));
  parts->services.Add(service::Phase::kClock, parts->clock_watch.get());
}

void ReportRecovery(const mffs::RecoveryReport& report) {
  base::LogInfo("volume_open", {{"blocks_scanned", report.blocks_scanned},
                                {"records", report.records_found},
                                {"torn_tail", report.torn_tail ? "yes" : "no"},
                                {"ambiguous_tail", report.ambiguous_tail ? "yes" : "no"},
                                {"corruptions", report.corruptions.size()},
                                {"ms", report.took.count()}});
  for (const std::string& corruption : report.corruptions) {
    base::LogError("volume_corrupt", {{"what", corruption}, {"do", "run `posthorn mffs check` on the stopped node"}});
  }
}

void LogStart(const Node::Parts& parts, const StartTimes& times) {
  const replog::RecoverTimes& log = parts.log->recover_times();
  const auto total = times.volume + times.index + times.log + times.accounts + times.services;
  base::LogInfo("start", {{"total_ms", total.count()},
                          {"volume_ms", times.volume.count()},
                          {"index_ms", times.index.count()},
                          {"log_ms", times.log.count()},
                          {"scan_ms", log.scan.count()},
                          {"snapshots_ms", log.snapshots.count()},
                          {"replay_ms", log.replay.count()},
                          {"lead_ms", log.lead.count()},
                          {"apply_ms", log.apply.count()},
                          {"accounts_ms", times.accounts.count()},
                          {"services_ms", times.services.count()},
                          {"entries_replayed", parts.log->Status().replayed_entries}});
}

queue::MailQueueOptions QueueOptions(const NodeConfig& config) {
  queue::MailQueueOptions options;
  options.retry = RetryOf(config);
  options.delay_notice_after = config.delay_notice_after;
  options.served_within = config.served_within;
  if (MayHavePartInCluster(config)) options.destinations.claims_held_up = deliver::LocalCourier::kHeldUpMax;
  options.lane_of = [](const std::string& destination) {
    return deliver::IsRemoteDestination(destination) ? queue::Lane::kRemote : queue::Lane::kLocal;
  };
  return options;
}

async::Task<base::Result<>> RecoverState(Node::Parts* parts, StartTimes* times) {
  replog::Stopwatch watch;
  const NodeConfig& config = parts->config;
  parts->buffers = std::make_unique<mffs::BufferPool>(
      parts->executor(), mffs::BufferPool::Options{.budget_bytes = config.memory_mail_buffers});
  parts->request_budget = std::make_unique<budget::RequestBudget>(parts->buffers.get(), parts->world.clock,
                                                                  budget::RequestBudget::Options{});
  parts->coordinator = std::make_unique<replog::LocalCoordinator>(parts->executor(), &parts->file_worker,
                                                                  config.data_folder + "/epochs");
  CO_RETURN_IF_ERROR(co_await parts->coordinator->Load());
  parts->history =
      std::make_unique<history::History>(parts->executor(), parts->volume.get(), parts->world.clock,
                                         &parts->file_worker, history::HistoryOptions{.keeping = KeepingOf(config)});
  const base::Result<> hosts = co_await MakeReplicas(parts);
  replog::LogOptions log_options;
  ASSIGN_OR_CO_RETURN(log_options.mailbox_partitions, FindPartitionCount(*parts));
  log_options.replicator = parts->replicas.get();
  log_options.guest = parts->history.get();
  parts->chunk_index = std::make_unique<replog::RocksChunkIndex>(config.ChunkIndexFolder());
  log_options.chunk_index = parts->chunk_index.get();
  log_options.workers = &parts->packing_workers;
  log_options.packs = config.volume_pack;
  log_options.converts_mail = log_options.packs;
  log_options.progress = [parts](const mffs::Progress& progress) { parts->progress.Tell(progress); };
  parts->log = std::make_unique<replog::Log>(parts->executor(), parts->volume.get(), parts->buffers.get(),
                                             parts->coordinator.get(), std::move(log_options));
  parts->log->converter().SetOptions(ConverterOptionsOf(parts));
  store::MailStoreOptions store_options;
  store_options.index_folder = config.IndexFolder();
  store_options.index_memory_bytes = config.memory_index;
  store_options.mailbox_memory_bytes = config.memory_mailboxes;
  store_options.keeps_deleted = config.undelete_keep_days > 0;
  store_options.quota = QuotaRuleOf(config);
  store_options.replaced_modseq = ReadReplacedModseq(config);
  store_options.note_modseq = [config](std::uint64_t modseq) { return RaiseReplacedModseq(config, modseq); };
  ASSIGN_OR_CO_RETURN(parts->store, store::MailStore::Open(parts->executor(), parts->log.get(), parts->world.clock,
                                                           std::move(store_options)));
  ASSIGN_OR_CO_RETURN(parts->next_hops, ReadRoutes(config));
  parts->queue = std::make_unique<queue::MailQueue>(
      parts->executor(), parts->log.get(), parts->world.clock,
      [table = &parts->next_hops](const std::string& recipient) { return table->DestinationOf(recipient); },
      QueueOptions(config));
  parts->mailbox_watch =
      std::make_unique<history::MailboxWatch>(parts->store.get(), parts->queue.get(), parts->history.get());
  parts->queue_watch = std::make_unique<history::QueueWatch>(parts->queue.get(), parts->history.get());
  times->index = watch.Lap();
  base::Result<> recovered = co_await parts->log->Recover(parts->mailbox_watch.get(), parts->queue_watch.get());
  if (!recovered && !hosts) {
    recovered = std::move(recovered).error().In("this node cannot open its replicas of the cluster's mail (" +
                                                hosts.error().message() + ")");
  }
  CO_RETURN_IF_ERROR(recovered);
  parts->history->Start();
  times->log = watch.Lap();
  // Reading the log takes more than is kept of it, in small pieces.
  ReturnFreeMemory();
  parts->log_runs = true;
  if (parts->replicas) CO_RETURN_IF_ERROR(co_await parts->replicas->Start(parts->log.get()));
  MakeRouter(parts);
  parts->mail = std::make_unique<gateway::Client>(gateway::Client::Engine{.executor = parts->executor(),
                                                                          .log = parts->log.get(),
                                                                          .store = parts->store.get(),
                                                                          .queue = parts->queue.get(),
                                                                          .router = parts->router.get()});
  MakeCollections(parts);
  parts->open_answers = std::make_unique<smtp::OpenAnswers>(parts->mail.get(), parts->world.clock);
  parts->services.Add(service::Phase::kBackground, parts->open_answers.get());
  if (parts->replicas == nullptr) CO_RETURN_IF_ERROR(co_await parts->open_answers->Load());
  MakeRetention(parts);
  MakeSpaceMeter(parts);
  MakeSearchIndex(parts);  // It is the first service of its phase, so that it stops after those that deliver mail.
  MakeJoinGate(parts);
  co_return MakeLogins(parts);
}

base::Result<> MakeLogins(Node::Parts* parts) {
  const NodeConfig& config = parts->config;
  RETURN_IF_ERROR(MakeAccountService(parts));
  auth::AuthenticatorOptions auth_options;
  auth_options.hostname = parts->config.HostName();
  auth_options.hashing_threads = base::ParseNumber<std::uint32_t>(config.hashing_threads).value_or(0);  // 0 is "auto".
  auth_options.rules = LoginRulesOf(config);
  base::Counter* const delayed =
      &parts->metrics.AddCounter("posthorn_logins_delayed", "Login attempts delayed by the brute-force throttle.");
  auth_options.wait = [delayed](std::chrono::milliseconds delay) {
    delayed->Add();
    return async::Sleep(delay);
  };
  auth_options.known_clients_file = config.data_folder + "/known-clients";
  ASSIGN_OR_RETURN(auth_options.scram_secret, EnsureSecretFile(ScramSecretPath(config)));
  parts->authenticator =
      std::make_unique<auth::Authenticator>(parts->accounts->logins(), parts->world.clock, auth_options);
  parts->authenticator->SetMethods(parts->accounts->logins());
  MakeConsoleService(parts);
  return {};
}

base::Result<> LoadTls(Node::Parts* parts) {
  std::string out_of_date;
  ASSIGN_OR_RETURN(parts->tls, LoadCertificates(parts->config, &out_of_date));
  parts->tls->RunHandshakesOn(&parts->handshake_workers);
  // It may have been in force for long, and other servers do not ask for more: a node that did not start would serve
  // nobody.
  if (!out_of_date.empty()) {
    base::LogError("certificate_out_of_date",
                   {{"why", out_of_date}, {"do", "then reload; until then clients refuse it"}});
  }
  parts->reloader.Add("certificate", [parts](const NodeConfig& effective) -> base::Result<Reloader::Apply> {
    ASSIGN_OR_RETURN(std::unique_ptr<net::TlsContext> read, LoadCertificates(effective));
    // Shared by the copies of the function that takes it over.
    return [parts, next = std::shared_ptr<net::TlsContext>(std::move(read))] { parts->tls->Adopt(next.get()); };
  });
  WatchCertificateName(parts);
  return {};
}

// From the outside in: no new work, then the log, then the volume.
async::Task<base::Result<>> StopParts(Node::Parts* parts) {
  using service::Phase;
  co_await parts->services.StopThrough(Phase::kSiteWork);
  if (parts->cluster) co_await parts->cluster->Withdraw();
  parts->is_stopping = true;
  co_await parts->services.StopThrough(Phase::kQueueRunner);
  if (parts->log_runs) parts->store->BeginStop();
  co_await parts->services.StopThrough(Phase::kEntrances);
  co_await StopJudgesOfSessionThreads(parts);
  parts->session_threads.Stop();
  if (parts->mail) co_await parts->mail->Stop();
  co_await parts->services.StopThrough(Phase::kDelivery);
  // Mail from the queue is judged until nobody takes it any more.
  if (!parts->judges.empty()) co_await parts->judges.front()->Stop();
  if (parts->world.judge) co_await parts->world.judge->Stop();
  if (parts->log_runs) co_await parts->store->Stop();
  // What was written above, the other nodes had to get. One of them serves from here on.
  if (parts->cluster) co_await parts->cluster->Stop();
  if (parts->router) co_await parts->router->Stop();
  if (parts->log_runs && parts->replicas) co_await parts->replicas->Stop();
  if (parts->log_runs) co_await parts->log->Stop();
  if (parts->log_runs) co_await parts->history->Stop();
  co_await parts->services.Stop();
  base::Result<> closed;
  if (parts->volume) closed = co_await parts->volume->Close();
  co_return closed;
}

}  // namespace
}  // namespace node
