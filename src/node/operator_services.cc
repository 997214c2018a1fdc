#include "node/operator_services.h"

#include <algorithm>
#include <cstdlib>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

#include "accounts/aliases.h"
#include "admin/commands/dns_list_commands.h"
#include "admin/control/forwarded_commands.h"
#include "admin/control/json_values.h"
#include "admin/node_metrics.h"
#include "admin/pages/http_pages.h"
#include "front/home.h"
#include "mail/address/address.h"
#include "node/accounts/account_service.h"
#include "node/accounts/accounts_wiring.h"
#include "node/addresses/served_domains.h"
#include "node/backup/backup_notices.h"
#include "node/backup/backup_service.h"
#include "node/backup/restore_commands.h"
#include "node/backup/site_id.h"
#include "node/backup/status_commands.h"
#include "node/cluster/cluster.h"
#include "node/cluster/fronts.h"
#include "node/cluster/partition_sizes.h"
#include "node/cluster/readiness.h"
#include "node/cluster/shared_config/shared_config_commands.h"
#include "node/config/certificate_warnings.h"
#include "node/config/settings.h"
#include "node/config/start_warnings.h"
#include "node/console/console_wiring.h"
#include "node/dav/dav_service.h"
#include "node/dns/dns_records.h"
#include "node/filter/filter_check.h"
#include "node/filter/known_senders.h"
#include "node/filter/mail_filter.h"
#include "node/filter/recipient_checks.h"
#include "node/health/health_checks.h"
#include "node/health/process_metrics.h"
#include "node/node_parts.h"
#include "node/sessions/services.h"
#include "node/sieve/sieve_service.h"
#include "node/storage/backup_commands.h"
#include "node/storage/conversion.h"
#include "node/storage/kept_state.h"
#include "node/storage/new_volume.h"
#include "node/storage/search_index.h"
#include "node/storage/space_meter.h"
#include "node/storage/volume_growth.h"
#include "node/tls/acme_commands.h"
#include "node/tls/acme_service.h"
#include "node/version.h"

namespace node {

namespace json = boost::json;

namespace {

std::vector<std::pair<std::string, std::uint64_t>> SessionsByProtocol(const Node::Parts& parts) {
  std::vector<std::pair<std::string, std::uint64_t>> sessions;
  for (const auto& [protocol, address] : parts.listeners->addresses()) {
    const bool counted = !sessions.empty() && sessions.back().first == protocol;
    if (!counted) sessions.emplace_back(protocol, parts.listeners->sessions(protocol));
  }
  return sessions;
}

async::Task<base::Result<json::object>> Reload(Node::Parts* parts) {
  auto changes = co_await parts->world.reload();
  if (!changes) co_return std::move(changes).error().In("nothing has changed");
  json::object answer;
  answer["changed"] = json::array(changes->applied.begin(), changes->applied.end());
  answer["need_restart"] = json::array(changes->need_restart.begin(), changes->need_restart.end());
  std::vector<routing::Problem> found = co_await CertificateWarnings(parts);
  AddFilterWarnings(*parts, &found);
  for (routing::Problem& warning : co_await VolumeLimitWarnings(parts)) found.push_back(std::move(warning));
  json::array warnings;
  for (const routing::Problem& warning : found) {
    warnings.push_back(json::object{{"key", warning.where}, {"warning", admin::JsonText(warning.text)}});
  }
  if (!warnings.empty()) answer["warnings"] = std::move(warnings);
  if (parts->cluster->member() != nullptr) answer["config_differs"] = admin::JsonTexts(OwnDifferences(*parts));
  co_return answer;
}

// Whether mail to the account's address goes to others alone, by the tables in force.
bool IsBypassed(const Node::Parts* parts, const std::string& account) {
  const auto address = mail::Address::Parse(account, mail::kStoredAddress);
  if (!address) return false;
  const routing::Expansion expansion = parts->smtp_services.addresses->Resolve(*address);
  return expansion.outcome != routing::Outcome::kPending &&
         std::ranges::count(expansion.destinations, account, &routing::Destination::account) == 0;
}

// What an operator lets go was good mail, and so is its sender.
async::Task<void> BeforeRelease(Node::Parts* parts, queue::QueueId id) {
  co_await LearnFromReleased(parts, id, {});
  co_await TrustSenderOf(parts, id);
}

bool NeedsKey(const Node::Parts* parts, const std::string& domain) {
  return parts->smtp_services.addresses->IsOwnDomain(domain) || HasUseForKey(parts->config, domain);
}

// The cluster would never get the change, and a node whose log is not empty cannot join.
async::Task<base::Result<>> RefuseChangeBeforeJoin(Node::Parts* parts, std::string command) {
  // With its first account the node becomes a site of its own, from which `cluster init` can make a cluster.
  const bool creates_account = command == "user.add" || command == "user.import" || command == "user.restore";
  if (creates_account || admin::IsAboutOwnNode(command)) co_return base::Result<>();
  if (co_await parts->join_gate->AwaitsJoin())
    co_return base::Error(base::Errc::kBusy, "nothing was changed: " + parts->join_gate->why());
  co_return base::Result<>();
}

admin::ClusterHealth ClusterHealthOf(Node::Parts* parts) {
  return {.own = parts->health->own(),
          .space = [parts] { return parts->space_meter->Report(); },
          .backups = [parts] { return BackupTimes(*parts); },
          .accounts = [parts] { return CountAccountsByPartition(parts); },
          .volume_bytes = [parts] { return parts->volume_growth->Largest().capacity_bytes; }};
}

void MakeBackupService(Node::Parts* parts) {
  parts->backups = std::make_unique<BackupService>(
      BackupService::World{.executor = parts->executor(),
                           .config = &parts->config,
                           .clock = parts->world.clock,
                           .worker = &parts->file_worker,
                           .volume = parts->volume.get(),
                           .log = parts->log.get(),
                           .mail = parts->mail.get(),
                           .cluster = parts->cluster.get(),
                           .commands = parts->commands->table(),
                           .join_gate = parts->join_gate.get(),
                           .shared_config = parts->shared_config.get(),
                           .program = parts->world.program,
                           .config_path = parts->world.config_path,
                           .has_replicas = [parts] { return parts->replicas != nullptr; },
                           .is_coordinator = [parts] { return parts->IsCoordinator(); },
                           .has_used_log = [parts] { return parts->accounts->HasUsedLog(); },
                           .lacks_accounts = [parts] { return ClusterLacksAccounts(*parts); },
                           .has_any_account = [parts] { return HasAnyAccount(parts); }});
  parts->services.Add(service::Phase::kSiteWork, parts->backups.get());
  AddBackupMetrics(&parts->metrics, parts->backups.get());
  AddBackupStatusCommands(parts);
  AddBackupRestoreCommands(parts);
  AddBackupCommands(parts);
}

void MakeServicesAndAddCommands(Node::Parts* parts) {
  parts->volume_growth->AddTo(parts->commands->table());
  AddConversion(parts);
  MakeBackupService(parts);
  AddSearchCommands(parts);
  AddAcmeCommands(parts);
  AddFilterCheck(parts);
  admin::AddDnsListCommands(parts->accounts->site(), parts->dns_list_monitor.get(), parts->commands->table());
  if (parts->recipient_checks) parts->recipient_checks->AddCommands(parts->commands->table());
  AddSharedConfigCommands(parts);
  parts->cluster_commands = std::make_unique<admin::ClusterCommands>(parts->cluster.get(), parts->world.clock,
                                                                     ClusterConfigOf(parts), ClusterHealthOf(parts));
  parts->cluster_commands->AddTo(parts->commands->table());
  parts->held_mail->replay()->AddTo(parts->commands->table());
  if (parts->campaigns) MakeWithdrawals(parts);
  AddConsoleCommands(parts);
  parts->dav->AddCommands(parts->accounts->site(), parts->accounts->command_parts(), parts->commands->table());
  AddAccountServiceCommands(parts);
}

}  // namespace

// On a worker: the tables may have a million entries.
async::Task<base::Result<std::vector<std::string>>> FindAliasesOf(Node::Parts* parts, std::string account) {
  ASSIGN_OR_CO_RETURN(std::vector<std::string> aliases,
                      co_await parts->file_worker.Run(
                          [book = parts->smtp_services.addresses, &account] { return book->AliasesOf(account); }));
  ASSIGN_OR_CO_RETURN(const std::vector<std::string> managed,
                      co_await accounts::FindAliasesOf(parts->accounts->site(), account));
  aliases.insert(aliases.end(), managed.begin(), managed.end());
  co_return aliases;
}

void RegisterReadings(Node::Parts* parts) {
  admin::NodeReadings readings;
  readings.volume = [parts] { return parts->volume->Status(); };
  readings.scrub = [parts] { return parts->volume->Scrub(); };
  readings.log = [parts] { return parts->log->Status(); };
  readings.queue = [parts] { return parts->queue->Status(); };
  readings.oldest_queued = [parts](queue::RecipientState state) { return parts->queue->OldestAge(state); };
  readings.certificate_expiry = [parts] { return parts->tls->CertificateExpiry(); };
  readings.full_accounts = [parts] { return parts->store->full_accounts(); };
  readings.mailbox_memory_bytes = [parts] { return parts->store->mailbox_memory_bytes(); };
  readings.index_failed = [parts] { return parts->store->index_failure().has_value(); };
  readings.history = [parts] { return parts->history->Status(); };
  readings.buffers_used_bytes = [parts] { return parts->buffers->used_bytes(); };
  for (const std::string_view protocol : {"smtp", "submission", "submissions", "lmtp", "pop3", "pop3s", "imap", "imaps",
                                          "managesieve", "http", "https", "public-http", "public-https"}) {
    readings.sessions.push_back(
        {std::string(protocol), [parts, protocol] { return std::uint64_t{parts->listeners->sessions(protocol)}; }});
  }
  admin::RegisterNodeMetrics(&parts->metrics, std::move(readings));
  AddProcessMetrics(&parts->metrics);
}

base::Result<> OpenControl(Node::Parts* parts) {
  std::function<async::Task<base::Result<json::object>>()> reload;
  if (parts->world.reload) reload = [parts] { return Reload(parts); };
  admin::QueueChanges::BeforeRelease before_release;
  if (parts->teacher) before_release = std::bind_front(BeforeRelease, parts);
  parts->commands = std::make_unique<admin::Commands>(
      parts->executor(),
      admin::NodeParts{
          .mail = parts->mail.get(),
          .store = parts->store.get(),
          .volume = parts->volume.get(),
          .log = parts->log.get(),
          .history = parts->history.get(),
          .cluster = parts->cluster.get(),
          .authenticator = parts->authenticator.get(),
          .site = parts->accounts->site(),
          .clock = parts->world.clock,
          .version = std::string(Build().version),
          .hostname = parts->config.HostName(),
          .volume_id = VolumeIdForExports(*parts),
          .domains = &parts->config.domains,
          .uidl_format = parts->pop3_settings.uidl_format,
          .message_bytes_max = &parts->config.mail_size_max,
          .undelete_keep_days = &parts->config.undelete_keep_days,
          .recipient_delimiter = &parts->config.recipient_delimiter,
          .is_bypassed = std::bind_front(IsBypassed, parts),
          .aliases_of = std::bind_front(FindAliasesOf, parts),
          .remote_sessions = parts->home ? parts->home->sessions() : nullptr,
          .every_node = [parts] { return parts->accounts->command_parts()->every_node; },
          .reload = std::move(reload),
          .sessions = [parts] { return SessionsByProtocol(*parts); },
          .assess = [parts] { return parts->cluster_commands->Assess({.patience = admin::OwnFindings::kThorough}); },
          .serving = [parts] { return FindServing(parts); },
          .space = [parts] { return parts->space_meter->Report(); },
          .backups = [parts] { return BackupTimes(*parts); },
          .attachment_search = [parts] { return AttachmentSearchJson(parts); },
          .signing_keys = parts->signing_keys.get(),
          .teacher = parts->teacher.get(),
          .before_release = std::move(before_release),
          .is_configured_domain = std::bind_front(NeedsKey, parts),
          .served_domains = &parts->accounts->domains().served(),
          .sieve_runner = parts->sieve_runner.get(),
          .forwarding = parts->account_forwarding.get(),
          .collections = parts->collections.get(),
          .scheduling = parts->scheduling.get()});
  parts->services.Add(service::Phase::kBackground, parts->commands.get());
  if (std::getenv("POSTHORN_TEST_RESULTS") != nullptr) parts->commands->table()->CheckResults();
  parts->commands->table()->SetChangeGuard(std::bind_front(RefuseChangeBeforeJoin, parts));
  MakeServicesAndAddCommands(parts);
  RETURN_IF_ERROR(parts->accounts->site()->events->Validate());
  ASSIGN_OR_RETURN(admin::ControlSocket socket, admin::ControlSocket::Open(parts->config.ControlSocketPath()));
  parts->control = std::make_unique<admin::ControlServer>(parts->executor(), std::move(socket),
                                                          parts->commands->table(), admin::ControlServerOptions{});
  parts->services.Add(service::Phase::kBackground, parts->control.get());
  return {};
}

base::Result<> OpenPages(Node::Parts* parts) {
  parts->http_routes = admin::RoutesOf(
      {.node_shard = parts->executor(), .metrics = &parts->metrics, .why_not_ready = [parts](admin::ReadyFor what) {
         return WhyNotReady(*parts, what);
       }});
  parts->http =
      std::make_unique<net::http::Server>(&parts->http_routes, parts->world.clock, net::http::ServerOptions{});
  return OpenPlainAndTls(
      parts,
      {.protocol = "http",
       .addresses = parts->config.http_listen,
       .session = [parts](std::unique_ptr<net::Connection> c) { return parts->http->Serve(std::move(c)); },
       .refusal_line =
           [](net::Refusal) { return std::string("HTTP/1.1 503 Too many connections\r\nConnection: close\r\n\r\n"); },
       .is_for_operators = true},
      parts->config.http_listen_tls);
}

}  // namespace node
