#include "node/sessions/services.h"

#include <algorithm>
#include <functional>

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <fmt/format.h>

#include "accounts/aliases.h"
#include "admin/control/forwarded_commands.h"
#include "admin/control/json_values.h"
#include "admin/node_metrics.h"
#include "admin/pages/http_pages.h"
#include "async/hop.h"
#include "base/log.h"
#include "filter/dnsbl/list_monitor.h"
#include "front/home.h"
#include "mail/address.h"
#include "node/accounts/account_service.h"
#include "node/addresses/address_sources.h"
#include "node/addresses/forwarding.h"
#include "node/addresses/routes.h"
#include "node/addresses/served_domains.h"
#include "node/cluster/cluster.h"
#include "node/cluster/fronts.h"
#include "node/cluster/readiness.h"
#include "node/cluster/sent_once.h"
#include "node/cluster/shared_config/shared_config_commands.h"
#include "node/config/certificate_warnings.h"
#include "node/config/settings.h"
#include "node/config/start_warnings.h"
#include "node/console/console_service.h"
#include "node/dns/dns_records.h"
#include "node/filter/campaigns.h"
#include "node/filter/dnsbl.h"
#include "node/filter/domain_lists.h"
#include "node/filter/filter_check.h"
#include "node/filter/filter_rules.h"
#include "node/filter/known_senders.h"
#include "node/filter/mail_filter.h"
#include "node/health/health_checks.h"
#include "node/health/process_metrics.h"
#include "node/outgoing/outgoing_metrics.h"
#include "node/outgoing/outgoing_resolver.h"
#include "node/outgoing/queue_runner.h"
#include "node/public/public_listener.h"
#include "node/sessions/admission.h"
#include "node/sessions/lmtp_service.h"
#include "node/sessions/session_metrics.h"
#include "node/sessions/session_starts.h"
#include "node/sieve/sieve_service.h"
#include "node/storage/backup_commands.h"
#include "node/storage/last_backup.h"
#include "node/storage/search_index.h"
#include "node/storage/volume_growth.h"
#include "node/tls/acme_commands.h"
#include "node/tls/acme_service.h"
#include "node/version.h"

namespace node {

namespace json = boost::json;

namespace {

// By the tables that are in force when a notice is written.
deliver::NoticeRecipients NoticeRecipientsOf(Node::Parts* parts) {
  return [parts](std::string address) {
    return async::RunOn(parts->executor(), [parts, address = std::move(address)]() mutable {
      return deliver::FindNoticeRecipients(parts->smtp_services.addresses, parts->mail.get(),
                                           NoticeAddressOf(*parts, std::move(address)));
    });
  };
}

// A service with and without TLS from the first byte.
base::Result<> OpenPlainAndTls(Node::Parts* parts, const Service& service, std::vector<std::string> tls_addresses) {
  Service over_tls = service;
  over_tls.protocol += 's';
  over_tls.addresses = std::move(tls_addresses);
  over_tls.implicit_tls = parts->tls.get();
  RETURN_IF_ERROR(parts->listeners->Open(service));
  return parts->listeners->Open(over_tls);
}

// On any thread.
base::Result<std::shared_ptr<const routing::AddressBook>> ReadAddresses(const Node::Parts* parts,
                                                                        const NodeConfig& config, bool is_start) {
  ASSIGN_OR_RETURN(auto addresses, LoadAddresses(config, is_start, parts->accounts->live()));
  for (const routing::Problem& problem : addresses->left_out()) {
    base::LogWarning(
        "alias_left_out",
        {{"why", problem.ToString()}, {"do", "fix it and reload; mail for an alias without another target gets 451"}});
  }
  for (const routing::Problem& warning : AddressWarnings(config)) {
    base::LogWarning("addresses_unchecked", {{"key", warning.where}, {"why", warning.text}});
  }
  return addresses;
}

void SearchLostDomains(Node::Parts* parts) {
  parts->lost_domains = std::make_unique<LostDomains>(parts->executor(), parts->mail.get());
  parts->reloader.Add("domains of accounts", [parts](const NodeConfig& effective) -> base::Result<Reloader::Apply> {
    return [parts, served = effective.domains] { parts->lost_domains->Search(served); };
  });
  parts->lost_domains->Search(parts->config.domains);
}

base::Result<> OpenSmtp(Node::Parts* parts) {
  parts->reloader.Add("addresses", [parts](const NodeConfig& effective) -> base::Result<Reloader::Apply> {
    ASSIGN_OR_RETURN(auto addresses, ReadAddresses(parts, effective, false));
    return [parts, addresses] { parts->smtp_services.addresses = addresses; };
  });
  ASSIGN_OR_RETURN(auto addresses, ReadAddresses(parts, parts->config, true));
  smtp::Services& services = parts->smtp_services;
  services.addresses = std::move(addresses);
  services.mail = parts->mail.get();
  services.answers = parts->open_answers.get();
  services.notice_recipients = NoticeRecipientsOf(parts);
  services.is_lost_domain = [parts](const std::string& domain) { return parts->lost_domains->Contains(domain); };
  services.is_node_empty = [parts] { return parts->join_gate->MayBeClosed(); };
  services.awaits_join = [parts] { return parts->join_gate->AwaitsJoin(); };
  services.authenticator = parts->authenticator.get();
  services.submission_limit = &parts->submission_limit;
  services.log_limit = &parts->log_limit;
  services.admission = parts->admission.get();
  services.batcher = &parts->batcher.emplace(parts->executor(), parts->world.clock);
  services.is_in_cluster = &parts->is_in_cluster;
  services.tls = parts->tls.get();
  services.clock = parts->world.clock;
  services.random = &parts->random;
  services.metrics = AddSmtpMetrics(&parts->metrics);
  const auto refusal_line = [](net::Refusal) {
    return std::string("421 4.7.0 Too many connections, try again later\r\n");
  };
  const auto goes_first = WhoGoesFirst(&parts->session_threads, parts->admission.get());
  parts->listeners->KeepPlacesFor(goes_first);
  RETURN_IF_ERROR(parts->listeners->Open({.protocol = "smtp",
                                          .addresses = parts->config.smtp_listen,
                                          .session = StartOfSmtp(&parts->session_threads, &parts->masked_clients),
                                          .refusal_line = refusal_line,
                                          .goes_first = goes_first}));
  return OpenPlainAndTls(parts,
                         {.protocol = "submission",
                          .addresses = parts->config.submission_listen,
                          .session = StartOfSubmission(&parts->session_threads),
                          .refusal_line = refusal_line},
                         parts->config.submission_listen_tls);
}

base::Result<> OpenPop3(Node::Parts* parts) {
  ASSIGN_OR_RETURN(parts->pop3_settings.uidl_format, pop3::UidlFormat::Parse(parts->config.pop3_uidl_format));
  parts->pop3_settings.hostname = parts->config.HostName();
  parts->pop3_services.mail = parts->mail.get();
  parts->pop3_services.authenticator = parts->authenticator.get();
  parts->pop3_services.tls = parts->tls.get();
  parts->pop3_services.locks = &parts->maildrop_locks;
  parts->pop3_services.metrics = AddPop3Metrics(&parts->metrics);
  return OpenPlainAndTls(
      parts,
      {.protocol = "pop3",
       .addresses = parts->config.pop3_listen,
       .session = StartOfPop3(&parts->session_threads),
       .refusal_line = [](net::Refusal) { return std::string("-ERR [SYS/TEMP] Too many connections\r\n"); }},
      parts->config.pop3_listen_tls);
}

base::Result<> OpenImap(Node::Parts* parts) {
  parts->imap_settings.hostname = parts->config.HostName();
  parts->imap_services.mail = parts->mail.get();
  parts->imap_services.authenticator = parts->authenticator.get();
  parts->imap_services.tls = parts->tls.get();
  parts->imap_services.clock = parts->world.clock;
  parts->imap_services.recent = &parts->recent;
  parts->imap_services.sort_keys = &parts->sort_keys;
  parts->imap_services.sort_workers = &parts->sort_workers;
  parts->imap_services.metrics = AddImapMetrics(&parts->metrics);
  return OpenPlainAndTls(parts,
                         {.protocol = "imap",
                          .addresses = parts->config.imap_listen,
                          .session = StartOfImap(&parts->session_threads),
                          .refusal_line = [](net::Refusal) { return std::string("* BYE Too many connections\r\n"); }},
                         parts->config.imap_listen_tls);
}

std::vector<std::pair<std::string, std::uint64_t>> SessionsByProtocol(const Node::Parts& parts) {
  std::vector<std::pair<std::string, std::uint64_t>> sessions;
  for (const auto& [protocol, address] : parts.listeners->addresses()) {
    const bool counted = !sessions.empty() && sessions.back().first == protocol;
    if (!counted) sessions.emplace_back(protocol, parts.listeners->sessions(protocol));
  }
  return sessions;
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

json::array ToJson(const std::vector<std::string_view>& keys) {
  json::array array;
  for (const std::string_view key : keys) array.emplace_back(std::string(key));
  return array;
}

async::Task<base::Result<json::object>> Reload(Node::Parts* parts) {
  auto changes = co_await parts->world.reload();
  if (!changes) co_return std::move(changes).error().In("nothing has changed");
  json::object answer;
  answer["changed"] = ToJson(changes->applied);
  answer["need_restart"] = ToJson(changes->need_restart);
  std::vector<routing::Problem> found = co_await CertificateWarnings(parts);
  AddFilterWarnings(*parts, &found);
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

async::Task<std::vector<admin::StatusWarning>> WarningsForStatus(Node::Parts* parts) {
  std::vector<admin::StatusWarning> warnings;
  if (co_await parts->join_gate->IsClosed()) {
    const bool is_new = parts->join_gate->is_for_new_volume();
    warnings.push_back({.key = is_new ? "data_folder" : "cluster.listen",
                        .text = parts->join_gate->Why(),
                        .is_critical = is_new && !parts->join_gate->serves_first_account()});
  }
  if (auto load = parts->load_watch->Warning()) warnings.push_back({"load", *std::move(load)});
  for (std::string& text : ClusterWarnings(*parts)) warnings.push_back({"cluster", std::move(text)});
  for (std::string& text : parts->acme->Warnings()) warnings.push_back({"acme", std::move(text)});
  if (const auto failure = parts->search_index->Status().failure) {
    warnings.push_back({"search.index", "mail is not being indexed, so searches get slower: " + failure->message()});
  }
  std::vector<routing::Problem> found = parts->accounts->Warnings();
  std::ranges::move(co_await FindWarnings(parts), std::back_inserter(found));
  for (routing::Problem& warning : found) {
    warnings.push_back({std::move(warning.where), std::move(warning.text)});
  }
  co_return warnings;
}

async::Task<std::vector<admin::StatusWarning>> NotesForStatus(Node::Parts* parts) {
  std::vector<admin::StatusWarning> notes;
  if (parts->cluster->PassesOn()) {
    notes.push_back({"cluster", TakesAsFront(*parts)
                                    ? "this node serves its clients itself, while another node is the coordinator"
                                    : "this node proxies its clients to the coordinator"});
  }
  if (auto risk = co_await FindSpaceRisk(parts); risk && !risk->needs_action) {
    notes.push_back({"volume.path", std::move(risk->text)});
  }
  if (auto note = parts->masked_clients.Note()) notes.push_back({"smtp.listen", *std::move(note)});
  if (auto note = NoteOnLastBackup(*parts)) notes.push_back({"backup", *std::move(note)});
  co_return notes;
}

// The plain ones come first, because a browser warns of a certificate that does not name the loopback address.
std::vector<admin::QueuePageCommand::Address> HttpAddresses(const Node::Parts& parts) {
  std::vector<admin::QueuePageCommand::Address> addresses;
  for (const auto& [protocol, address] : parts.listeners->addresses()) {
    if (protocol.starts_with("http")) addresses.push_back({.socket = address, .is_tls = protocol == "https"});
  }
  return addresses;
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
    co_return base::Error(base::Errc::kBusy, "nothing was changed: " + parts->join_gate->Why());
  co_return base::Result<>();
}

base::Result<> OpenControl(Node::Parts* parts) {
  std::function<async::Task<base::Result<json::object>>()> reload;
  if (parts->world.reload) reload = [parts] { return Reload(parts); };
  admin::QueueChanges::BeforeRelease before_release;
  if (parts->teacher) before_release = std::bind_front(BeforeRelease, parts);
  parts->commands = std::make_unique<admin::Commands>(
      parts->executor(),
      admin::NodeParts{.mail = parts->mail.get(),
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
                       .volume_id = parts->volume->id(),
                       .domains = &parts->config.domains,
                       .uidl_format = parts->pop3_settings.uidl_format,
                       .message_bytes_max = &parts->config.mail_size_max,
                       .undelete_keep_days = &parts->config.undelete_keep_days,
                       .recipient_delimiter = &parts->config.recipient_delimiter,
                       .is_bypassed = std::bind_front(IsBypassed, parts),
                       .aliases_of = std::bind_front(FindAliasesOf, parts),
                       .remote_sessions = parts->home ? parts->home->sessions() : nullptr,
                       .reload = std::move(reload),
                       .http_addresses = [parts] { return HttpAddresses(*parts); },
                       .sessions = [parts] { return SessionsByProtocol(*parts); },
                       .warnings = [parts] { return WarningsForStatus(parts); },
                       .health = [parts] { return parts->health->All(); },
                       .notes = [parts] { return NotesForStatus(parts); },
                       .serving = [parts] { return FindServing(parts); },
                       .cluster_status = [parts] { return parts->cluster_commands->Status(admin::Arguments({})); },
                       .signing_keys = parts->signing_keys.get(),
                       .teacher = parts->teacher.get(),
                       .before_release = std::move(before_release),
                       .is_configured_domain = std::bind_front(NeedsKey, parts),
                       .served_domains = &parts->accounts->domains().served(),
                       .check_removal = std::bind_front(&AccountService::PrepareRemoval, parts->accounts.get())});
  parts->commands->table()->SetChangeGuard(std::bind_front(RefuseChangeBeforeJoin, parts));
  AddVolumeGrowth(parts);
  AddLastBackup(parts);
  AddBackupCommands(parts);
  MakeSearchIndex(parts);
  AddAcmeCommands(parts);
  AddFilterCheck(parts);
  AddSieveCommands(parts);
  AddSharedConfigCommands(parts);
  parts->cluster_commands = std::make_unique<admin::ClusterCommands>(
      parts->cluster.get(), ClusterConfigOf(parts),
      admin::ClusterHealth{.of_node = [parts] { return parts->health->OfNode(); },
                           .of_site = [parts] { return parts->health->OfSite(); }},
      [parts] { return NoteOnLastBackup(*parts); });
  parts->cluster_commands->AddTo(parts->commands->table());
  parts->held_mail->replay()->AddTo(parts->commands->table());
  parts->console->AddCommands();
  parts->accounts->AddCommands();
  ASSIGN_OR_RETURN(admin::ControlSocket socket, admin::ControlSocket::Open(parts->config.ControlSocketPath()));
  parts->control = std::make_unique<admin::ControlServer>(parts->executor(), std::move(socket),
                                                          parts->commands->table(), admin::ControlServerOptions{});
  return {};
}

// After OpenControl: the queue page gives its commands.
base::Result<> OpenPages(Node::Parts* parts) {
  parts->queue_controls =
      std::make_unique<admin::QueueControls>(parts->commands->table(), parts->commands->queue_keys());
  parts->queue_pages = std::make_unique<admin::QueuePages>(
      parts->executor(), parts->mail->queues(), parts->world.clock, parts->queue_controls.get(),
      admin::QueuePagesOptions{.is_for_loopback_only = IsQueuePageForLoopbackOnly(parts->config),
                               .hostname = parts->config.HostName(),
                               .load = [parts] { return parts->load_watch->Warning(); }});
  parts->cluster_pages = std::make_unique<admin::ClusterPages>(parts->cluster_commands.get(), parts->queue_pages.get(),
                                                               parts->world.clock, parts->config.HostName());
  parts->http_routes =
      admin::RoutesOf({.node_shard = parts->executor(),
                       .metrics = &parts->metrics,
                       .why_not_ready = [parts](admin::ReadyFor what) { return WhyNotReady(*parts, what); },
                       .queue = parts->queue_pages.get(),
                       .cluster = parts->cluster_pages.get()});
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

void UseCallouts(Node::Parts* parts, const NodeConfig& config) {
  parts->smtp_services.recipient_check = config.callout_relay_domains ? parts->outgoing->recipient_check() : nullptr;
}

// A new resolver has an empty cache, so the old one stays when nothing has changed for it. One that goes by
// /etc/resolv.conf follows that itself.
base::Result<Reloader::Apply> PrepareDns(Node::Parts* parts, const NodeConfig& effective) {
  const NodeConfig& in_force = parts->config;
  if (effective.dns_servers == in_force.dns_servers && effective.dns_from_root == in_force.dns_from_root &&
      effective.dns_validate == in_force.dns_validate) {
    return [] {};
  }
  ASSIGN_OR_RETURN(std::shared_ptr<net::Resolver> resolver,
                   MakeResolver(effective, {.worker = &parts->file_worker, .clock = parts->world.clock}));
  return [parts, resolver] { parts->outgoing->SetResolver(resolver); };
}

// One whose cache knows nothing of a record that was just made. A test's own serves as it is.
async::Task<base::Result<std::shared_ptr<net::Resolver>>> FreshResolver(Node::Parts* parts, bool is_scripted) {
  using Shared = std::shared_ptr<net::Resolver>;
  if (is_scripted) co_return Shared(std::shared_ptr<void>(), parts->outgoing->resolver());
  auto made = co_await parts->file_worker.Run([parts, config = parts->config] {
    return MakeResolver(config, {.worker = &parts->file_worker, .clock = parts->world.clock});
  });
  if (!made) co_return std::move(made).error();
  if (!*made) co_return std::move(*made).error();
  co_return Shared(**std::move(made));
}

bool LeavesSiteToAnother(const Node::Parts* parts) {
  return parts->cluster->IsHosting() && !parts->replicas->serves();
}

void MakeSigner(Node::Parts* parts) {
  const bool is_scripted = parts->world.resolver != nullptr;
  parts->fresh_resolver = std::bind_front(FreshResolver, parts, is_scripted);
  parts->signing_keys = std::make_unique<deliver::KeyRing>(
      deliver::KeyRing::World{.executor = parts->executor(),
                              .store = parts->store.get(),
                              .clock = parts->world.clock,
                              .worker = &parts->file_worker,
                              .fresh_resolver = parts->fresh_resolver,
                              .is_kept_elsewhere = std::bind_front(LeavesSiteToAnother, parts)});
  const auto postmaster = mail::Address::Parse(PostmasterOf(parts->config), mail::kStoredAddress);
  parts->mail_signer = std::make_unique<deliver::MailSigner>(deliver::MailSigner::World{
      .executor = parts->executor(),
      .keys = parts->signing_keys.get(),
      .clock = parts->world.clock,
      .worker = &parts->signing_worker,
      .is_trusted =
          [parts](const std::string& ip) {
            return parts->smtp_services.addresses->IsTrusted(ip) && !IsInFront(parts->config, ip);
          },
      .signed_mails = &parts->metrics.AddCounter("posthorn_dkim_signed_mails", "Outgoing messages signed with DKIM."),
      .forwarding = parts->forwarding.get(),
      .hostname = parts->config.HostName(),
      .postmaster_domain = postmaster ? postmaster->domain : ""});
}

base::Result<> MakeOutgoing(Node::Parts* parts) {
  const NodeConfig& config = parts->config;
  MakeForwarding(parts);
  MakeSigner(parts);
  parts->notices = std::make_unique<deliver::Bounces>(
      parts->queue.get(), parts->world.clock,
      deliver::NoticesOptions{.hostname = config.HostName(),
                              .postmaster = PostmasterOf(config),
                              .delay_notice_after = config.delay_notice_after,
                              .recipients_of = NoticeRecipientsOf(parts),
                              .on_unknown_recipient = std::bind_front(SeeUnknownRecipientOf, parts),
                              .on_unreported = std::bind_front(&ArchiveWatch::Observe, parts->health->archives()),
                              .metrics = AddNoticeMetrics(&parts->metrics)});
  // A test's own stays.
  if (parts->world.resolver == nullptr) {
    parts->reloader.Add("dns", [parts](const NodeConfig& effective) { return PrepareDns(parts, effective); });
  }
  ASSIGN_OR_RETURN(
      parts->outgoing,
      Outgoing::Make(config, {.executor = parts->executor(),
                              .clock = parts->world.clock,
                              .metrics = &parts->metrics,
                              .queue = parts->queue.get(),
                              .store = parts->store.get(),
                              .notices = parts->notices.get(),
                              .table = &parts->next_hops,
                              .worker = &parts->file_worker,
                              .resolver = std::move(parts->world.resolver),
                              .signer = parts->mail_signer.get(),
                              .forwarding = parts->forwarding.get(),
                              .confirm = ConfirmerOf(parts),
                              .mail = parts->mail.get(),
                              .is_in_cluster = [parts] { return parts->cluster->IsHosting(); },
                              .report_mark = parts->router == nullptr ? "" : parts->volume->id().substr(0, 8)}));
  parts->reloader.Add("routes", [parts](const NodeConfig& effective) -> base::Result<Reloader::Apply> {
    ASSIGN_OR_RETURN(deliver::NextHopTable table, ReadRoutes(effective));
    return [parts, table = std::move(table)]() mutable {
      table.KeepSettings(parts->next_hops);
      table.SetManaged(parts->accounts->domains().Test());
      parts->next_hops = std::move(table);
    };
  });
  UseCallouts(parts, config);
  parts->reloader.Add("callouts", [parts](const NodeConfig& effective) -> base::Result<Reloader::Apply> {
    return [parts, effective] { UseCallouts(parts, effective); };
  });
  return {};
}

// After the judge was made.
void MakeHeldMail(Node::Parts* parts) {
  const auto account_of = [parts](const std::string& recipient) {
    const bool is_elsewhere = deliver::IsRemoteDestination(parts->next_hops.DestinationOf(recipient));
    return is_elsewhere ? std::string()
                        : accounts::CurrentAddress(parts->store->site_table(), parts->courier->AccountOf(recipient));
  };
  // A user who wants a mail says that it is good, but vouches for no account of ours that was stopped.
  std::function<async::Task<void>(queue::QueueId, std::string account)> before_release;
  if (parts->teacher) before_release = std::bind_front(LearnFromReleased, parts);
  parts->held_mail = std::make_unique<Quarantine>(
      Quarantine::World{.executor = parts->executor(),
                        .queue = parts->queue.get(),
                        .store = parts->store.get(),
                        .mailboxes = parts->mail.get(),
                        .clock = parts->world.clock,
                        .metrics = &parts->metrics,
                        .judge = parts->judge,
                        .account_of = account_of,
                        .before_release = std::move(before_release),
                        .node_queues =
                            [parts] {
                              return parts->queue_runner ? parts->queue_runner->Running()
                                                         : std::vector<replog::PartitionId>();
                            }},
      parts->config);
  parts->late_judge = std::make_unique<deliver::LateJudge>(
      parts->executor(),
      deliver::QueuedJudging{.queue = parts->queue.get(), .judge = parts->judge, .account_of = account_of});
  parts->outgoing->SetLateJudge(parts->late_judge.get());
  parts->smtp_services.check_release = [parts](mail::Address address) {
    return async::RunOn(parts->executor(), [parts, address = std::move(address)]() mutable {
      return parts->held_mail->releases()->Check(std::move(address));
    });
  };
}

}  // namespace

base::Result<> OpenServices(Node::Parts* parts) {
  SetSessionSettings(parts, parts->config);
  UseFilterRules(parts);  // Before the settings, which give them to the filter.
  UseDomainLists(parts);
  RETURN_IF_ERROR(UseDnsLists(parts));
  parts->reloader.Add("settings", [parts](const NodeConfig& effective) -> base::Result<Reloader::Apply> {
    return [parts, effective] { ChangeSettings(parts, effective); };
  });
  SearchLostDomains(parts);
  MakeAdmission(parts);
  MakeCluster(parts);
  RETURN_IF_ERROR(OpenSmtp(parts));
  RETURN_IF_ERROR(OpenLmtp(parts));
  RETURN_IF_ERROR(OpenPop3(parts));
  RETURN_IF_ERROR(OpenImap(parts));
  RETURN_IF_ERROR(OpenSieve(parts));
  parts->health = std::make_unique<HealthChecks>(parts);
  RETURN_IF_ERROR(MakeOutgoing(parts));
  MakeJudge(parts);
  MakeHeldMail(parts);
  MakeDmarcReports(parts, NoticeRecipientsOf(parts));
  MakeFronts(parts);
  RegisterReadings(parts);
  ASSIGN_OR_RETURN(parts->acme, AcmeService::Make(parts));
  RETURN_IF_ERROR(OpenCluster(parts));
  RETURN_IF_ERROR(OpenControl(parts));
  RETURN_IF_ERROR(OpenPages(parts));
  return OpenPublicListener(parts);
}

void StartServices(Node::Parts* parts) {
  parts->courier = std::make_unique<deliver::LocalCourier>(
      parts->queue.get(), parts->mail.get(), parts->world.clock, LocalCourierOptionsOf(parts->config),
      [parts] { return parts->smtp_services.addresses; }, [parts] { return parts->admission->AwaitSpareTime(); });
  parts->courier->SetScripts(parts->script_delivery.get());
  parts->queue->SetLocalWorkers(static_cast<std::uint32_t>(parts->config.deliver_workers));
  parts->dispatcher = std::make_unique<deliver::Dispatcher>(
      parts->executor(), parts->queue.get(), parts->held_mail->Wrap(parts->courier.get()), parts->notices.get(),
      deliver::DispatcherOptions{.workers = static_cast<std::uint32_t>(parts->config.deliver_workers),
                                 .away_max = parts->router != nullptr ? deliver::LocalCourier::kHeldUpMax : 0,
                                 .metrics = AddDeliveryMetrics(&parts->metrics, parts->world.clock, "mailbox")});
  if (parts->router != nullptr) parts->courier->SetWorkplaces(parts->dispatcher->workplaces());
  parts->dispatcher->SetLateJudge(parts->late_judge.get());
  parts->dispatcher->Start();
  parts->load_watch->Start();
  parts->signing_keys->Start();
  if (parts->teacher) parts->teacher->Start();
  if (parts->campaigns) parts->campaigns->Start();
  if (parts->implicit_labels) parts->implicit_labels->Start();
  parts->held_mail->Start();
  parts->dmarc_reports->Start();
  if (parts->known_keeper) parts->known_keeper->Start();
  parts->outgoing->Start();
  parts->dns_list_monitor->Start(parts->outgoing->resolver());
  parts->search_index->Start();
  parts->control->Start();
  MakeJudgesOfSessionThreads(parts);
  ChangeSettings(parts, parts->config);  // By the way of a reload: a key that it leaves out has no effect at all.
  parts->listeners->Start();
  if (parts->session_threads.size() > 0) parts->mail->Start();
  parts->session_threads.Start();
}

}  // namespace node
