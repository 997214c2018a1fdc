#include "node/accounts/accounts_wiring.h"

#include <functional>
#include <memory>
#include <string>
#include <utility>

#include "admin/operations/node.h"
#include "admin/queue/quarantine_commands.h"
#include "async/hop.h"
#include "gateway/router.h"
#include "node/accounts/account_service.h"
#include "node/addresses/address_resolution.h"
#include "node/backup/carry_over.h"
#include "node/config/settings.h"
#include "node/console/console_service.h"
#include "node/dav/dav_service.h"
#include "node/filter/dnsbl.h"
#include "node/filter/recipient_checks.h"
#include "node/node_parts.h"
#include "node/storage/kept_state.h"
#include "node/storage/retention.h"
#include "node/tls/acme_service.h"
#include "search/indexer.h"
#include "smtp/submission/submission.h"

namespace node {
namespace {

using async::Task;
using base::Result;

// A mail client that hears "wrong password" asks its user for a new one.
Task<Result<>> CheckJoinGate(JoinGate* gate) {
  if (gate->reason() != JoinGate::Reason::kUnconfirmedSite && co_await gate->IsClosed())
    co_return base::Error(base::Errc::kBusy, gate->why());
  co_return Result<>();
}

// A node that serves no mail client goes by its own replicas, so that an administrator can log in to its console while
// the cluster has no quorum.
Task<Result<>> HoldLeaseForLogin(gateway::Router* router) {
  if (router->leaders().ShowsOwnCopy(cluster::member::kFirstPartition)) co_return Result<>();
  co_return co_await router->site_lease().Hold();
}

// The site table says where renamed accounts are, and who may use only app passwords.
Task<Result<>> CheckReadyForLogins(Node::Parts* parts) {
  CO_RETURN_IF_ERROR(co_await CheckJoinGate(parts->join_gate.get()));
  CO_RETURN_IF_ERROR(co_await AwaitCarriedLocks(parts));
  if (parts->router == nullptr || parts->router->site_lease().IsFresh()) co_return Result<>();
  co_return co_await async::WaitOn(parts->executor(), std::bind_front(HoldLeaseForLogin, parts->router.get()));
}

Task<void> FollowManagedDomains(Node::Parts* parts) {
  if (parts->courier != nullptr) SetCourierOptions(parts, LocalCourierOptionsOf(parts->config));
  if (parts->recipient_checks != nullptr) parts->recipient_checks->FollowDomains();
  parts->lost_domains->Search(parts->config.domains);
  parts->acme->Wake();
  co_await parts->queue->RouteAnew();
}

AccountService::World AccountWorldOf(Node::Parts* parts) {
  const auto has_used_log = [parts] {
    const replog::LogStatus log = parts->log->Status();
    return parts->replicas != nullptr || log.tail_entries > 0 || log.snapshots_written > 0;
  };
  const auto sender_of_notices = [parts] {
    return accounts::Notices::Sender{.address = PostmasterOf(parts->config), .host_name = parts->config.HostName()};
  };
  return {.config = &parts->config,
          .clock = parts->world.clock,
          .mail = parts->mail.get(),
          .router = parts->router.get(),
          .collections = parts->collections.get(),
          .worker = &parts->file_worker,
          .metrics = &parts->metrics,
          .is_coordinator = [parts] { return parts->IsCoordinator(); },
          .has_used_log = has_used_log,
          .has_any_account = [parts] { return HasAnyAccount(parts); },
          .member = [parts] { return parts->cluster->member(); },
          .addresses = [parts] { return parts->smtp_services.addresses; },
          .secret = [parts] { return parts->authenticator->scram_secret(); },
          .sender_of_notices = sender_of_notices,
          .check_ready = [parts] { return CheckReadyForLogins(parts); },
          .follow_dns_lists = [parts] { FollowAcceptedDnsLists(parts); },
          .follow_domains = [parts] { return FollowManagedDomains(parts); },
          .carry_over = [parts] { return CarryOverAll(parts, parts->accounts->command_parts()->every_node); }};
}

TraceKeepers TraceKeepersOf(Node::Parts* parts) {
  return {.config = &parts->config,
          .mail = parts->mail.get(),
          .volume = parts->volume.get(),
          .log = parts->log.get(),
          .store = parts->store.get(),
          .history = parts->history.get(),
          .search_index = parts->search_index.get(),
          .authenticator = parts->authenticator.get(),
          .replicas = [parts] { return parts->replicas.get(); },
          .forget_in_dav = [parts](store::AccountId account) { parts->dav->Forget(account); }};
}

}  // namespace

Result<> MakeAccountService(Node::Parts* parts) {
  ASSIGN_OR_RETURN(const AccountServers first, ReadAccountServers(parts->config));
  parts->accounts = std::make_unique<AccountService>(AccountWorldOf(parts), first);
  parts->services.Add(service::Phase::kBackground, parts->accounts.get());
  parts->next_hops.SetManaged(parts->accounts->domains().Test());
  parts->reloader.Add("accounts", [parts](const NodeConfig& effective) -> Result<Reloader::Apply> {
    ASSIGN_OR_RETURN(AccountServers servers, ReadAccountServers(effective));
    return
        [parts, servers = std::move(servers), domains = effective.domains] { parts->accounts->Set(servers, domains); };
  });
  return {};
}

void AddAccountServiceCommands(Node::Parts* parts) {
  admin::CommandTable* const table = parts->commands->table();
  AddCarryOverCommand(parts, table);
  admin::AddQuarantineCommands(parts->accounts->site(), parts->held_mail->releases(), table);
  table->Add<admin::op::NodeResolve>(ResolveAddress, parts);
  parts->accounts->AddCommands(
      {.table = table,
       .users = parts->commands->users(),
       .cluster = parts->cluster.get(),
       .authenticator = parts->authenticator.get(),
       .forwarding = parts->account_forwarding.get(),
       .scheduling = parts->scheduling.get(),
       .signing_keys = parts->signing_keys.get(),
       .known_senders = parts->known_senders.get(),
       .known_keeper = parts->known_keeper.get(),
       .activity = parts->console->activity(),
       .deleted_mail = parts->store->deleted(),
       .deleted_expiry = parts->retention->deleted(),
       .documents = parts->search_index->documents(),
       .configured_policy = [parts] { return smtp::ConfiguredPolicyOf(parts->smtp_settings); },
       .account_of = [parts](const std::string& recipient) { return parts->courier->AccountOf(recipient); },
       .trace_keepers = TraceKeepersOf(parts)});
}

}  // namespace node
