#include "node/sessions/services.h"

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "accounts/notices.h"
#include "base/log.h"
#include "filter/dnsbl/list_monitor.h"
#include "lists/post_watch.h"
#include "node/accounts/account_service.h"
#include "node/addresses/address_sources.h"
#include "node/addresses/forwarding.h"
#include "node/cluster/cluster.h"
#include "node/cluster/fronts.h"
#include "node/config/settings.h"
#include "node/dav/dav_wiring.h"
#include "node/filter/campaigns.h"
#include "node/filter/dnsbl.h"
#include "node/filter/domain_lists.h"
#include "node/filter/filter_rules.h"
#include "node/filter/known_senders.h"
#include "node/filter/mail_filter.h"
#include "node/health/health_checks.h"
#include "node/jmap/jmap_wiring.h"
#include "node/operator_services.h"
#include "node/outgoing/outgoing_metrics.h"
#include "node/outgoing/outgoing_services.h"
#include "node/public/public_listener.h"
#include "node/sessions/admission.h"
#include "node/sessions/lmtp_service.h"
#include "node/sessions/session_metrics.h"
#include "node/sessions/session_starts.h"
#include "node/sieve/sieve_service.h"
#include "node/storage/new_volume.h"
#include "node/storage/search_index.h"
#include "node/tls/acme_wiring.h"

namespace node {
namespace {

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
  parts->services.Add(service::Phase::kBackground, parts->lost_domains.get());
  parts->reloader.Add("domains of accounts", [parts](const NodeConfig& effective) -> base::Result<Reloader::Apply> {
    return [parts, served = effective.domains] { parts->lost_domains->Search(served); };
  });
  parts->lost_domains->Search(parts->config.domains);
}

smtp::Gate SmtpGateOf(const Node::Parts& parts) {
  const JoinGate& gate = *parts.join_gate;
  if (!gate.MayBeClosed()) return ClusterLacksAccounts(parts) ? smtp::Gate::kDefersUnknown : smtp::Gate::kOpen;
  return gate.reason() == JoinGate::Reason::kNotInCluster ? smtp::Gate::kDefersAll : smtp::Gate::kDefersUnknown;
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
  services.gate = [parts] { return SmtpGateOf(*parts); };
  services.refresh_gate = [parts] { return parts->join_gate->IsClosed(); };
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
  parts->pop3_services.mail.client = parts->mail.get();
  parts->pop3_services.authenticator = parts->authenticator.get();
  parts->pop3_services.tls = parts->tls.get();
  parts->pop3_services.locks = &parts->maildrop_locks;
  parts->pop3_services.memory = parts->request_budget.get();
  parts->pop3_services.metrics = AddPop3Metrics(&parts->metrics);
  return OpenPlainAndTls(
      parts,
      {.protocol = "pop3",
       .addresses = parts->config.pop3_listen,
       .session = StartOfPop3(&parts->session_threads),
       .refusal_line = [](net::Refusal) { return std::string("-ERR [SYS/TEMP] Too many connections\r\n"); }},
      parts->config.pop3_listen_tls);
}

async::Task<void> ReportRightsChange(Node::Parts* parts, imap::RightsChange change) {
  std::string what =
      change.user + (change.is_granted ? " was given" : " has lost") + " rights on the folder " + change.mailbox;
  return parts->accounts->site()->notices->Report(
      std::move(change.owner),
      {.what = std::move(what), .by = std::move(change.actor), .client_ip = std::move(change.client_ip)});
}

base::Result<> OpenImap(Node::Parts* parts) {
  parts->imap_settings.hostname = parts->config.HostName();
  parts->imap_services.mail.client = parts->mail.get();
  parts->imap_services.authenticator = parts->authenticator.get();
  parts->imap_services.tls = parts->tls.get();
  parts->imap_services.clock = parts->world.clock;
  parts->imap_services.mail.recent = &parts->recent;
  parts->imap_services.sort_keys = &parts->sort_keys;
  parts->imap_services.sort_workers = &parts->sort_workers;
  parts->imap_services.memory = parts->request_budget.get();
  parts->imap_services.on_rights_changed = std::bind_front(ReportRightsChange, parts);
  parts->imap_services.metrics = AddImapMetrics(&parts->metrics);
  return OpenPlainAndTls(parts,
                         {.protocol = "imap",
                          .addresses = parts->config.imap_listen,
                          .session = StartOfImap(&parts->session_threads),
                          .refusal_line = [](net::Refusal) { return std::string("* BYE Too many connections\r\n"); }},
                         parts->config.imap_listen_tls);
}

}  // namespace

base::Result<> OpenPlainAndTls(Node::Parts* parts, const ProtocolService& service,
                               std::vector<std::string> tls_addresses) {
  ProtocolService over_tls = service;
  over_tls.protocol += 's';
  over_tls.addresses = std::move(tls_addresses);
  over_tls.implicit_tls = parts->tls.get();
  RETURN_IF_ERROR(parts->listeners->Open(service));
  return parts->listeners->Open(over_tls);
}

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
  MakeHealthChecks(parts);
  RETURN_IF_ERROR(MakeOutgoing(parts));
  MakeJudge(parts);
  MakeHeldMail(parts);
  MakeDmarcReports(parts, NoticeRecipientsOf(parts));
  MakeFronts(parts);
  MakeJmapService(parts);
  MakeDavService(parts);
  RegisterReadings(parts);
  RETURN_IF_ERROR(MakeAcme(parts));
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
  parts->courier->SetScheduling(parts->scheduling.get());
  parts->queue->SetLocalWorkers(static_cast<std::uint32_t>(parts->config.deliver_workers));
  parts->dispatcher = std::make_unique<deliver::Dispatcher>(
      parts->executor(), parts->queue.get(), MakeLocalCouriers(parts), parts->notices.get(),
      deliver::DispatcherOptions{.workers = static_cast<std::uint32_t>(parts->config.deliver_workers),
                                 .away_max = parts->router != nullptr ? deliver::LocalCourier::kHeldUpMax : 0,
                                 .metrics = AddDeliveryMetrics(&parts->metrics, parts->world.clock, "mailbox")});
  if (parts->router != nullptr) parts->courier->SetWorkplaces(parts->dispatcher->workplaces());
  parts->dispatcher->SetLateJudge(parts->late_judge.get());
  parts->dispatcher->SetKeepForHolds(KeepForHoldsOf(parts));
  parts->dispatcher->SetWithdrawn(WithdrawnRecipientsAt(parts->mail.get()));
  parts->services.Add(service::Phase::kDelivery, parts->dispatcher.get());
  // Sessions use the front and the peers, so the listeners are added last and stop first.
  parts->services.Add(service::Phase::kEntrances, parts->listeners.get());
  MakeJudgesOfSessionThreads(parts);
  // Before anything starts: a task may begin within the call that starts it, and would work with default settings.
  ChangeSettings(parts, parts->config);  // By the way of a reload: a key that it leaves out has no effect at all.
  parts->services.Start();
  if (parts->session_threads.size() > 0) parts->mail->Start();
  parts->session_threads.Start();
}

}  // namespace node
