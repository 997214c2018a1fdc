#include "node/outgoing/outgoing.h"

#include <algorithm>
#include <utility>

#include <sys/resource.h>

#include "net/interface_addresses.h"
#include "net/ip_text.h"
#include "net/measured_resolver.h"
#include "net/tls_session_cache.h"
#include "node/dns/dns_records.h"
#include "node/outgoing/next_hop_status.h"
#include "node/outgoing/outgoing_metrics.h"
#include "node/outgoing/outgoing_resolver.h"

namespace node {
namespace {

// Less than a service manager waits for a node to stop (systemd: 90 s).
constexpr std::chrono::seconds kStopGrace{5};

deliver::CalloutTimes CalloutTimesOf(const NodeConfig& config) {
  return {.deadline = config.callout_deadline,
          .taken_ttl = config.callout_taken_ttl,
          .refused_ttl = config.callout_refused_ttl};
}

deliver::IpVersions IpVersionsOf(const NodeConfig& config) {
  if (config.ip_versions == "ipv4") return deliver::IpVersions::kIpv4;
  if (config.ip_versions == "ipv6") return deliver::IpVersions::kIpv6;
  return deliver::IpVersions::kAny;
}

deliver::DialOptions DialOptionsOf(const NodeConfig& config) {
  deliver::DialOptions options{.timeout = config.connect_timeout, .source_v4 = {}, .source_v6 = {}};
  for (const std::string& address : config.source_addresses) {
    (address.contains(':') ? options.source_v6 : options.source_v4) = address;
  }
  return options;
}

// Each is a socket and about 20 KiB. Clients of ours need sockets too.
std::uint32_t AwayMax() {
  constexpr std::uint32_t kMost = 10'000;
  rlimit descriptors{};
  if (::getrlimit(RLIMIT_NOFILE, &descriptors) != 0) return kMost;
  return static_cast<std::uint32_t>(std::min<rlim_t>(kMost, descriptors.rlim_cur / 4));
}

}  // namespace

OutgoingLimits OutgoingLimitsOf(const NodeConfig& config) {
  return {.dial = DialOptionsOf(config),
          .ip_versions = IpVersionsOf(config),
          .workers = static_cast<std::uint32_t>(config.remote_workers),
          .callouts = CalloutTimesOf(config),
          .tls = TlsPoliciesOf(config),
          .vouching = VouchingServersOf(config),
          // Half, so that the next server still has time to take the mail.
          .scripts = {config.sieve_recipients_per_hour, config.queue_lifetime / 2}};
}

base::Result<std::unique_ptr<Outgoing>> Outgoing::Make(World world) {
  const NodeConfig& config = *world.config;
  std::unique_ptr<Outgoing> outgoing(new Outgoing(config, std::move(world)));
  RETURN_IF_ERROR(outgoing->Prepare(config));
  return outgoing;
}

Outgoing::Outgoing(const NodeConfig& config, World world)
    : world_(std::move(world)),
      dial_(DialOptionsOf(config)),
      callout_deadline_(config.callout_deadline),
      sweep_(world_.executor, world_.clock) {}

base::Result<> Outgoing::Prepare(const NodeConfig& config) {
  is_scripted_ = world_.resolver != nullptr;
  if (!is_scripted_) {
    ASSIGN_OR_RETURN(world_.resolver, MakeResolver(config, {.worker = world_.worker, .clock = world_.clock}));
  }
  resolver_ = std::make_unique<net::MeasuredResolver>(std::move(world_.resolver), world_.clock,
                                                      AddResolverMetrics(world_.metrics));
  deliver::RemoteCourierOptions options = CourierOptions(config);
  ASSIGN_OR_RETURN(options.hosts.own_addresses, net::InterfaceAddresses());
  // Loopback's own among them: where other servers may listen at loopback addresses, they may at these too.
  if (!options.hosts.loopback_is_own) std::erase_if(options.hosts.own_addresses, net::IsLoopback);
  MakeCallouts(config, options);
  MakeTls(config);
  courier_ = std::make_unique<deliver::RemoteCourier>(
      world_.executor,
      deliver::RemoteCourierWorld{
          .queue = world_.queue,
          .resolver = resolver_.get(),
          .clock = world_.clock,
          .table = world_.table,
          .dial =
              [this](deliver::Endpoint endpoint) { return deliver::DialNetwork(&sweep_, dial_)(std::move(endpoint)); },
          .signer = world_.signer,
          .forwarding = world_.forwarding,
          .confirm = world_.confirm,
          .await_domains = [mail = world_.mail] { return mail->AwaitSiteRevision(); },
          .recorder = world_.recorder},
      std::move(options));
  script_limit_.emplace(deliver::ScriptLimit::World{courier_.get(), world_.queue, world_.rate_limits, world_.clock});
  script_limit_->Set(OutgoingLimitsOf(config).scripts);
  dispatcher_ = std::make_unique<deliver::Dispatcher>(
      world_.executor, world_.queue, &*script_limit_, world_.notices,
      deliver::DispatcherOptions{.lane = queue::Lane::kRemote,
                                 .workers = static_cast<std::uint32_t>(config.remote_workers),
                                 .away_max = AwayMax(),
                                 .stop_grace = kStopGrace,
                                 .metrics = AddDeliveryMetrics(world_.metrics, world_.clock, "next_hop")});
  courier_->SetWorkplaces(dispatcher_->workplaces());
  courier_->SetTlsPolicies(tls_->policies());
  callouts_->SetTlsPolicies(tls_->policies());
  AddConnectionMetrics(world_.metrics, courier_.get(), dispatcher_->workplaces());
  return {};
}

net::http::Connector Outgoing::Connector() {
  return [this](const std::string& ip, std::uint16_t port) {
    return deliver::DialNetwork(&sweep_, dial_)({.name = ip, .ip = ip, .port = port});
  };
}

void Outgoing::MakeTls(const NodeConfig& config) {
  OutgoingTls::World world{.executor = world_.executor,
                           .resolver = resolver_.get(),
                           .clock = world_.clock,
                           .metrics = world_.metrics,
                           .mail = world_.mail,
                           .store = world_.store,
                           .worker = world_.worker,
                           .connect = Connector(),
                           .is_in_cluster = world_.is_in_cluster,
                           .report_mark = world_.report_mark,
                           .source_of = [this](const std::string& ip) { return deliver::SourceAddressOf(dial_, ip); }};
  tls_ = std::make_unique<OutgoingTls>(config, std::move(world));
}

// They go the way that the mail would go, over connections of their own, which are closed sooner.
void Outgoing::MakeCallouts(const NodeConfig& config, const deliver::RemoteCourierOptions& as_courier) {
  deliver::RecipientCalloutOptions options;
  options.times = CalloutTimesOf(config);
  options.client = as_courier.client;
  options.hosts = as_courier.hosts;
  callouts_ = std::make_unique<deliver::RecipientCallout>(
      world_.executor,
      deliver::RecipientCalloutWorld{.resolver = resolver_.get(),
                                     .clock = world_.clock,
                                     .table = world_.table,
                                     .dial =
                                         [this](deliver::Endpoint endpoint) {
                                           deliver::DialOptions dial = dial_;
                                           dial.timeout = callout_deadline_;
                                           return deliver::DialNetwork(&sweep_, std::move(dial))(std::move(endpoint));
                                         },
                                     .metrics = AddCalloutMetrics(world_.metrics)},
      std::move(options));
  check_.emplace(world_.executor, callouts_.get());
}

deliver::RemoteCourierOptions Outgoing::CourierOptions(const NodeConfig& config) {
  deliver::RemoteCourierOptions options;
  options.client.hostname = config.HostName();
  options.client.token_worker = &token_worker_;
  options.client.tls_context = net::TlsContext::ForClient();
  options.client.tls_context->ResumeSessions(std::make_shared<net::TlsSessionCache>());
  options.hosts.ip_versions = IpVersionsOf(config);
  options.hosts.port = static_cast<std::uint16_t>(config.mx_port);
  options.hosts.own_names = {config.HostName()};
  options.hosts.loopback_is_own = !config.dev;
  options.hosts.takes_aliases = true;  // Many domains have them, against RFC 2181; other servers deliver there too.
  return options;
}

void Outgoing::SetLimits(const OutgoingLimits& limits) {
  dial_ = limits.dial;
  callout_deadline_ = std::chrono::ceil<std::chrono::seconds>(limits.callouts.deadline);
  courier_->SetIpVersions(limits.ip_versions);
  callouts_->SetIpVersions(limits.ip_versions);
  dispatcher_->SetWorkers(limits.workers);
  tls_->SetOptions(limits.tls, is_scripted_ ? net::VouchingServers{.may_vouch = false} : limits.vouching);
  callouts_->SetTimes(limits.callouts);
  script_limit_->Set(limits.scripts);
}

void Outgoing::Start() {
  sweep_.Start();
  courier_->Start();
  callouts_->Start();
  dispatcher_->Start();
}

void Outgoing::AddFindings(service::Findings* findings) const {
  AddNextHopFindings(*world_.table, *world_.queue, findings);
  if (!tls_->why_no_dane().empty() && SmarthostOf(*world_.config).empty())
    service::AddFinding(service::FindingCode::kDaneIneffective, tls_->why_no_dane(), findings);
}

async::Task<void> Outgoing::Stop() {
  co_await dispatcher_->Stop();
  co_await callouts_->Stop();
  co_await courier_->Stop();
  co_await tls_->Stop();
  co_await sweep_.Stop();
}

}  // namespace node
