#include "node/accounts/account_service.h"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "accounts/archive/shards.h"
#include "accounts/domain/domain_identity.h"
#include "accounts/domain/rename.h"
#include "accounts/lifecycle/audit_erasure.h"
#include "accounts/lifecycle/filter_name.h"
#include "accounts/lifecycle/handlers.h"
#include "accounts/login/enrolment.h"
#include "accounts/outbox.h"
#include "accounts/rights/group_rights.h"
#include "admin/accounts/forwarding_commands.h"
#include "admin/accounts/import_command.h"
#include "admin/accounts/parts.h"
#include "admin/accounts/person_commands.h"
#include "admin/accounts/policy_commands.h"
#include "admin/accounts/removal_commands.h"
#include "admin/accounts/restore_commands.h"
#include "admin/operations/node.h"
#include "admin/queue/quarantine_commands.h"
#include "admin/steps/guided_step.h"
#include "async/deadline.h"
#include "async/hop.h"
#include "base/log.h"
#include "campaign/withdrawal.h"
#include "cluster/map/user_map.h"
#include "console/second_factor.h"
#include "gateway/account_records.h"
#include "gateway/calls.h"
#include "gateway/router.h"
#include "node/accounts/tenure_watch.h"
#include "node/addresses/address_resolution.h"
#include "node/backup/carry_over.h"
#include "node/config/settings.h"
#include "node/console/console_service.h"
#include "node/filter/dnsbl.h"
#include "node/node_parts.h"
#include "node/public/public_site.h"
#include "node/storage/kept_state.h"
#include "node/version.h"
#include "record_migrations/migrations.h"
#include "search/indexer.h"
#include "smtp/submission/submission.h"

namespace node {
namespace {

namespace json = boost::json;
using async::Task;
using base::Result;

constexpr replog::PartitionId kTablePartition = cluster::member::kFirstPartition;

// A mail client that hears "wrong password" asks its user for a new one.
Task<Result<>> CheckJoinGate(JoinGate* gate) {
  if (gate->reason() != JoinGate::Reason::kUnconfirmedSite && co_await gate->IsClosed())
    co_return base::Error(base::Errc::kBusy, gate->why());
  co_return Result<>();
}

// A node that serves no mail client goes by its own replicas, so that an administrator can log in to its console while
// the cluster has no quorum.
Task<Result<>> HoldLeaseForLogin(gateway::Router* router) {
  if (router->leaders().ShowsOwnCopy(kTablePartition)) co_return Result<>();
  co_return co_await router->site_lease().Hold();
}

// The site table says where renamed accounts are, and who may use only app passwords.
Task<Result<>> CheckReadyForLogins(Node::Parts* parts) {
  CO_RETURN_IF_ERROR(co_await CheckJoinGate(parts->join_gate.get()));
  CO_RETURN_IF_ERROR(co_await AwaitCarriedLocks(parts));
  if (parts->router == nullptr || parts->router->site_lease().IsFresh()) co_return Result<>();
  co_return co_await async::WaitOn(parts->executor(), std::bind_front(HoldLeaseForLogin, parts->router.get()));
}

// For how long that node has certainly not renewed its lease of the site table. Only the table's leader can know.
std::chrono::nanoseconds TimeWithoutRenewal(const Node::Parts& parts, raft::NodeId node) {
  // Silence is counted from the last heartbeat, and a request may have come after that.
  constexpr std::chrono::seconds kBetweenHeartbeatsMax{2};
  const cluster::member::Member* const member = parts.cluster->member();
  if (member == nullptr || node == member->self() || member->IsLinkedTo(node)) return {};
  return std::clamp<std::chrono::nanoseconds>(member->FactsOf(node).silent_for - kBetweenHeartbeatsMax, {},
                                              parts.router->leaders().LedHereFor(kTablePartition));
}

accounts::Notices::Sender SenderOfNotices(const Node::Parts* parts) {
  return {.address = PostmasterOf(parts->config), .host_name = parts->config.HostName()};
}

// Returns when the site has finished all migrations. A node that has written anything cannot join a cluster, so an
// empty one waits.
Task<void> MigrateRecords(const Node::Parts* parts, const AccountService* service) {
  constexpr std::chrono::seconds kFirstPause{1};
  constexpr std::chrono::seconds kPauseWithWarning{16};  // Just after a start, partitions may still lack their leaders.
  constexpr std::chrono::seconds kPauseMax{600};
  // After a restart or a restore the log may look unused, because all of it is in snapshots.
  const bool began_empty = !(co_await HasAnyAccount(parts)).value_or(false);
  const auto is_upgraded = [parts] { return parts->mail->AllNodesHaveVersion(cluster::map::kNewestVersion); };
  for (std::chrono::seconds pause = kFirstPause;; pause = std::min(2 * pause, kPauseMax)) {
    while (!service->IsCoordinator() || (began_empty && !service->HasUsedLog())) co_await async::Sleep(kFirstPause);
    const bool was_upgraded = is_upgraded();
    const Result<> migrated = co_await record_migrations::MigrateSite(service->site());
    if (migrated && was_upgraded) co_return;
    if (migrated) {
      while (!is_upgraded()) co_await async::Sleep(kFirstPause);
      continue;
    }
    if (pause >= kPauseWithWarning) base::LogWarning("record_migration_failed", {{"why", migrated.error().message()}});
    co_await async::Sleep(pause);
  }
}

// A node that cannot read an account now tries again by itself.
Task<void> RecheckSessionsOfAllNodes(admin::EveryNode* every_node) {
  co_await every_node->RunAndListFailed("node.recheck_sessions", {{"address", ""}});
}

// Whoever has blocked a colleague's former address gets a block of the new one too. The old entry stays, because that
// address is still the colleague's alias. accounts::FindListedRow() itself follows the rename of a whole domain.
Task<Result<>> ExtendBlocks(gateway::Client* mail, accounts::ListedSenders* lists,
                            const accounts::AccountChange* change) {
  using filter::known::ListedRow;
  using filter::known::Opinion;
  constexpr std::uint32_t kPageRows = 1000;
  const store::SiteTable& table = mail->site_table();
  const std::string& old = change->old_address;
  const std::string& address = change->account.address;
  const std::string local_part = old.substr(0, old.rfind('@') + 1);
  const bool is_of_domain =
      accounts::IdentityOfDomain(table, mail::DomainOf(old)).other_name == mail::DomainOf(address);
  if ((is_of_domain && address.starts_with(local_part)) || !table.MayHave(ListedRow::kName)) co_return Result<>();
  for (store::ValueQuery query{.limit = kPageRows};;) {
    ASSIGN_OR_CO_RETURN(const auto rows, co_await accounts::ListRows<ListedRow>(mail, query));
    if (rows.empty()) co_return Result<>();
    for (const auto& [key, row] : rows) {
      const accounts::ListedSenders::Entry entry = row.ToEntry(key);
      if (entry.opinion != Opinion::kBad || !entry.sender.starts_with(local_part)) continue;
      const bool is_former = entry.sender == old || accounts::AddressAfterDomainRename(table, entry.sender) == old;
      if (!is_former || accounts::FindListedRow(table, entry.user, address)) continue;
      const Result<> put = co_await lists->Put({.user = entry.user, .sender = address, .opinion = Opinion::kBad});
      if (!put && put.error().code() != base::Errc::kLimit) co_return put;
    }
    query.after = rows.back().first;
  }
}

}  // namespace

AccountService::AccountService(Node::Parts* parts)
    : parts_(parts),
      changes_(parts->executor()),
      group_sync_(parts->executor()),
      notices_({.executor = parts->executor(),
                .site = &site_,
                .mail = parts->mail.get(),
                .clock = parts->world.clock,
                .sender = std::bind_front(SenderOfNotices, parts)}),
      site_{.mail = parts->mail.get(),
            .clock = parts->world.clock,
            .worker = &parts->file_worker,
            .addresses = [parts] { return parts->smtp_services.addresses; },
            .spread = std::bind_front(&AccountService::Spread, this),
            .changes = &changes_,
            .group_sync = &group_sync_,
            .notices = &notices_,
            .logins = &logins_,
            .clock_lead = std::bind_front(LeadOfPeerClocks, parts),
            .console_url = [parts] { return ConsoleUrlOf(parts->config); },
            .events = &events_,
            .has_second_factor = std::bind_front(console::HasSecondFactor, parts->mail.get()),
            .keep_removed = [parts] { return std::chrono::days(parts->config.undelete_keep_days); }},
      directories_(&site_, [parts] { return parts->authenticator->scram_secret(); }),
      live_(
          std::make_shared<const accounts::LiveAddresses>(&site_.mail->site_table(), &directories_, &domain_members_)),
      audit_({.executor = parts->executor(),
              .mail = site_.mail,
              .clock = site_.clock,
              .may_write = std::bind_front(&AccountService::HasUsedLog, this)}),
      migrator_({.site = &site_,
                 .secret = [parts] { return parts->authenticator->scram_secret(); },
                 .is_coordinator = std::bind_front(&AccountService::IsCoordinator, this),
                 .metrics = &parts->metrics,
                 .collections = parts->collections.get()}),
      logins_(
          {.site = &site_,
           .directories = &directories_,
           .audit = &audit_,
           .check_ready = std::bind_front(CheckReadyForLogins, parts),
           .is_migrating = std::bind_front(&migration::Migrator::IsMigrating, &migrator_),
           .check_at_old_server = std::bind_front(&migration::Migrator::CheckPassword, &migrator_),
           .is_policy_migrated = [parts] { return record_migrations::IsPolicyMigrated(parts->mail->site_table()); }}),
      domains_(parts),
      tasks_(parts->executor(), "accounts") {}

Result<std::unique_ptr<AccountService>> AccountService::Make(Node::Parts* parts) {
  ASSIGN_OR_RETURN(const AccountServers first, ReadAccountServers(parts->config));
  std::unique_ptr<AccountService> service(new AccountService(parts));
  service->Set(first);
  parts->next_hops.SetManaged(service->domains_.Test());
  parts->reloader.Add("accounts", [self = service.get()](const NodeConfig& effective) -> Result<Reloader::Apply> {
    ASSIGN_OR_RETURN(AccountServers servers, ReadAccountServers(effective));
    return [self, servers = std::move(servers), domains = effective.domains] {
      self->Set(servers);
      self->domains_.SetConfigured(domains);
      if (self->domain_upkeep_) self->domain_upkeep_->SetConfigured(domains);
    };
  });
  return service;
}

void AccountService::Set(const AccountServers& servers) {
  directories_.Set(servers.directories);
  logins_.SetProvider(servers.provider);
  logins_.SetHasOldServer(!servers.migration.server.empty());
  migrator_.Set(servers.migration);
}

void AccountService::AddIdentityCommands(admin::CommandTable* table) {
  identities_.emplace(&command_parts_, accounts::IdentityParts{&site_, &directories_, &audit_}).AddTo(table);
  domain_upkeep_
      .emplace(admin::DomainUpkeep::World{.parts = &command_parts_,
                                          .may_work = [this] { return IsCoordinator() && HasUsedLog(); },
                                          .keys_naming = std::bind_front(KeysNamingDomain, std::cref(parts_->config))})
      .AddTo(table);
}

void AccountService::AddSenderCommands(admin::CommandTable* table) {
  if (parts_->known_senders == nullptr) return;
  listed_senders_.emplace(accounts::ListedSenders::World{
      .site = &site_, .senders = parts_->known_senders.get(), .keeper = parts_->known_keeper.get()});
  sender_commands_.emplace(&*listed_senders_, site_.mail).AddTo(table);
}

void AccountService::AddStateHandlers() {
  using enum accounts::Event;
  accounts::AddAliasHandlers(&site_);
  accounts::AddFilterNameHandlers(&site_);
  accounts::AddRightsHandlers(&site_);
  accounts::AddRoleHandlers(&site_);
  accounts::AddSettingHandlers(&site_);
  accounts::AddShardHandlers(&site_);
  accounts::AddOutboxHandlers(&site_);
  accounts::AddTokenHandlers(&site_);
  admin::AddAccessStepHandlers(&site_);
  admin::AddSettingStepHandlers(&command_parts_);
  colleague_names_.AddHandlers();
  events_.On("withdrawn mail", kErasure, std::bind_front(campaign::EraseFromWithdrawals, &site_));
  events_.On("audit entries", kErasure, std::bind_front(accounts::EraseFromAuditLog, &site_));
  for (const accounts::Event event : {kRemoval, kErasure})
    events_.On("directory user", event, std::bind_front(&AccountService::CheckIsNotInDirectory, this));
  for (const accounts::Event event : {kRename, kRemoval, kUndelete, kPurge, kErasure})
    events_.On("sender lists", event, std::bind_front(&AccountService::MoveSenderLists, this, event));
}

void AccountService::AddComplianceCommands(admin::CommandTable* table) {
  search_parts_ = {.accounts = &command_parts_,
                   .audit = &audit_,
                   .reader = {.mail = site_.mail,
                              .replica = parts_->store->deleted(),
                              .every_node = &*every_node_,
                              .documents = parts_->search_index->documents()},
                   .secret = [parts = parts_] { return parts->authenticator->scram_secret(); }};
  admin::AddArchiveCommands(&command_parts_, table);
  admin::AddHoldCommands(&command_parts_, table);
  admin::AddSearchRightCommands(&command_parts_, table);
  admin::AddMailSearchCommands(&search_parts_, table);
}

void AccountService::AddCommands() {
  admin::CommandTable* const table = parts_->commands->table();
  command_parts_ = {.site = &site_,
                    .users = parts_->commands->users(),
                    .every_node = &every_node_.emplace(table, parts_->cluster.get()),
                    .configured_domains = &parts_->config.domains};
  command_parts_.forwarding = parts_->account_forwarding.get();
  command_parts_.collections = parts_->collections.get();
  command_parts_.scheduling = parts_->scheduling.get();
  command_parts_.audit = &audit_;
  command_parts_.signing_keys = parts_->signing_keys.get();
  admin::AddForwardingCommands(&command_parts_, table);
  admin::AddSendAsCommands(&command_parts_, table);
  admin::AddDomainCommands(&command_parts_, table);
  admin::AddAliasCommands(&command_parts_, table);
  admin::AddImportCommand(&command_parts_, table);
  admin::AddPersonCommands(&command_parts_, table);
  admin::AddRemovalCommands(&command_parts_, table);
  removal_expiry_.AddTo(table);
  AddCarryOverCommand(parts_, table);
  admin::AddRestoreCommands(&command_parts_, table);
  admin::AddAccessCommands(&command_parts_, table);
  admin::AddTokenCommands(&command_parts_, table);
  admin::AddOverviewCommand(&command_parts_, table);
  admin::AddPolicyCommands(
      &command_parts_, [parts = parts_] { return smtp::ConfiguredPolicyOf(parts->smtp_settings); }, table);
  admin::AddRecoveryCommands(&command_parts_, table);
  admin::AddOffboardCommand(&command_parts_, table);
  admin::AddSecureCommand(&command_parts_, table);
  admin::AddMigrateCommands(&command_parts_, &migrator_, table);
  AddSenderCommands(table);
  AddIdentityCommands(table);
  AddComplianceCommands(table);
  AddStateHandlers();
  admin::AddQuarantineCommands(&site_, parts_->held_mail->releases(), table);
  erasure_.emplace(parts_, &command_parts_, &audit_).AddTo(table);
  table->Add<admin::op::NodeAwaitTable>(&AccountService::AwaitTable, this);
  table->Add<admin::op::NodeRecheckSessions>(&AccountService::RecheckSessions, this);
  table->Add<admin::op::NodeResolve>(ResolveAddress, parts_);
  api_.emplace(admin::api::Access::World{.site = &site_,
                                         .table = table,
                                         .authenticator = parts_->authenticator.get(),
                                         .logins = &logins_,
                                         .audit = &audit_,
                                         .activity = parts_->console->activity(),
                                         .recipient_delimiter = &parts_->config.recipient_delimiter,
                                         .check_ready = std::bind_front(CheckReadyForLogins, parts_)},
               Build().version);
}

void AccountService::Start() {
  audit_.Start();
  notices_.Start();
  migrator_.Start();
  erasure_->Start();
  domain_upkeep_->Start();
  tasks_.Spawn(FollowDomains());
  tasks_.Spawn(colleague_names_.FollowChanges());
  tasks_.Spawn(colleague_names_.SweepDaily());
  tasks_.Spawn(FollowDirectories());
  tasks_.Spawn(WatchAdministratorSessions());
  tasks_.Spawn(WatchEnrolments());
  tasks_.Spawn(ExpireAuditLog());
  tasks_.Spawn(removal_expiry_.Run(&*every_node_));
  tasks_.Spawn(WatchTenures(parts_, &site_));
  tasks_.Spawn(MigrateRecords(parts_, this));
}

Task<void> AccountService::Stop() {
  co_await tasks_.Stop();
  if (identities_) co_await identities_->Stop();
  if (domain_upkeep_) co_await domain_upkeep_->Stop();
  if (erasure_) co_await erasure_->Stop();
  co_await migrator_.Stop();
  if (api_) co_await api_->Stop();
  co_await notices_.Stop();
  co_await audit_.Stop();
}

Task<void> AccountService::CatchUp() {
  base::Ignore(co_await site_.mail->AwaitSiteRevision());  // Each lookup checks that again.
  co_await domains_.Follow();
}

Task<Result<>> AccountService::CheckIsNotInDirectory(const accounts::AccountChange* change) {
  const std::string& address = change->account.address;
  if (change->is_replaced || !directories_.Has(accounts::DomainOf(address))) co_return Result<>();
  ASSIGN_OR_CO_RETURN(const std::optional<directory::User> user, co_await directories_.PeekUser(address));
  if (user)
    co_return base::Error(base::Errc::kInvalid,
                          address + " is in the directory, which would create it again; remove it there first");
  co_return Result<>();
}

// The lists of a removed account wait under its reserved address.
Task<Result<>> AccountService::MoveSenderLists(accounts::Event event, const accounts::AccountChange* change) {
  using enum accounts::Event;
  if (!listed_senders_ || change->has_successor) co_return Result<>();
  const std::string reserved = accounts::RemovedAddressOf(change->account.id);
  std::string from = change->account.address;
  std::optional<std::string> to;
  if (event == kRename) from = change->old_address;
  if (event == kUndelete || event == kPurge) from = reserved;
  if (event == kRename || event == kUndelete) to = change->account.address;
  if (event == kRemoval && change->is_undoable) to = reserved;
  CO_RETURN_IF_ERROR(co_await listed_senders_->Move(std::move(from), std::move(to)));
  if (event != kRename) co_return Result<>();
  co_return co_await ExtendBlocks(site_.mail, &*listed_senders_, change);
}

bool AccountService::IsCoordinator() const {
  return parts_->replicas == nullptr || parts_->replicas->serves();
}

bool AccountService::HasUsedLog() const {
  const replog::LogStatus log = parts_->log->Status();
  return parts_->replicas != nullptr || log.tail_entries > 0 || log.snapshots_written > 0;
}

admin::Findings AccountService::Findings() const {
  using enum admin::FindingCode;
  admin::Findings findings;
  for (const std::string& failure : directories_.Failures())
    admin::AddFinding(kDirectoryFailing, "mail and logins are deferred: " + failure, &findings);
  for (const directory::Settings& settings : parts_->config.directories) {
    for (const std::string& domain : settings.domains) {
      if (site_.addresses()->IsLocalDomain(domain)) continue;
      findings.push_back({.code = kDirectoryDomainUnserved,
                          .subject = domain,
                          .detail = fmt::format(
                              "{0} gets no mail; add it to mail.domains, or run `posthorn domain add {0}`", domain)});
    }
  }
  if (std::string waiting = identities_->Warning(); !waiting.empty())
    admin::AddFinding(kIdentitiesWaiting, std::move(waiting), &findings);
  admin::AddFindings(kDomainRenameStalled, domain_upkeep_->Warnings(), &findings);
  for (const auto& [owner, why] : overfull_groups_) {
    findings.push_back({.code = kGroupRightsOverfull,
                        .subject = owner,
                        .detail = fmt::format("members of groups have no rights on {}: {}", owner, why)});
  }
  if (!erasure_->trouble().empty())
    admin::AddFinding(kErasureStalled, "an erasure is not done: " + erasure_->trouble(), &findings);
  return findings;
}

Task<void> AccountService::Spread(std::uint64_t revision) {
  using std::chrono::steady_clock;
  const steady_clock::time_point committed_at = steady_clock::now();
  // A follower learns that an entry is committed from the next message of its leader. So one is sent at once.
  if (every_node_->nodes().size() > 1) base::Ignore(co_await site_.mail->CloseAnswers(kTablePartition, {}));
  const std::vector<std::uint32_t> behind =
      co_await every_node_->RunAndListFailed("node.await_table", {{"revision", revision}});
  // These nodes may go by the old table until their leases have expired.
  for (const std::uint32_t node : behind) {
    const auto passed = std::max(steady_clock::now() - committed_at, TimeWithoutRenewal(*parts_, raft::NodeId(node)));
    if (passed < gateway::SiteLease::kOutlivesChangeMax)
      co_await async::Sleep(gateway::SiteLease::kOutlivesChangeMax - passed);
  }
}

admin::Answer AccountService::AwaitTable(admin::op::NodeAwaitTable request) {
  if (parts_->router != nullptr && !co_await parts_->router->site_lease().AwaitRevision(request.revision))
    co_return base::Error(base::Errc::kTimeout, "this node's site table is behind");
  FollowAcceptedDnsLists(parts_);
  co_await domains_.Read();
  co_return json::object();
}

admin::Answer AccountService::RecheckSessions(admin::op::NodeRecheckSessions request) {
  const bool has_all = co_await parts_->authenticator->RecheckSessions([&request](const std::string& account) {
    return request.address.text().empty() || account == request.address.text();
  });
  if (has_all) co_return json::object();
  if (!std::exchange(is_recheck_due_, true)) tasks_.Spawn(RecheckAllSessionsLater());
  co_return base::Error(base::Errc::kBusy, "the account cannot be read now");
}

// A session must not outlive its permission because its account could not be read at that moment.
Task<void> AccountService::RecheckAllSessionsLater() {
  co_await async::Sleep(std::chrono::seconds(5));
  is_recheck_due_ = false;
  const bool has_all = co_await parts_->authenticator->RecheckSessions();
  if (!has_all && !std::exchange(is_recheck_due_, true)) tasks_.Spawn(RecheckAllSessionsLater());
}

Task<void> AccountService::FollowDomains() {
  for (;;) {
    co_await async::Sleep(std::chrono::seconds(1));
    FollowAcceptedDnsLists(parts_);
    co_await domains_.Follow();
  }
}

// A directory tells nobody when a group changes or a user is disabled. What fails is tried again in the next round.
Task<void> AccountService::FollowDirectories() {
  constexpr int kRoundsPerRecheck = 5;
  for (int round = 1;; round = round % kRoundsPerRecheck + 1) {
    for (std::chrono::seconds waited{0}; waited < directories_.ShortestCacheTime(); ++waited)
      co_await async::Sleep(std::chrono::seconds(1));
    if (!IsCoordinator()) {
      overfull_groups_.clear();
    } else if (auto synced = co_await accounts::SyncGroupRights(&site_)) {
      overfull_groups_ = *std::move(synced);
    }
    if (round < kRoundsPerRecheck || directories_.is_empty()) continue;
    co_await parts_->authenticator->RecheckSessions(
        [this](const std::string& account) { return directories_.Has(accounts::DomainOf(account)); });
  }
}

// Such a session also rests on things that change without a command, such as a directory or the configuration.
Task<void> AccountService::WatchAdministratorSessions() {
  for (;;) {
    co_await async::Sleep(std::chrono::seconds(5));
    co_await parts_->authenticator->RecheckAdministratorSessions();
  }
}

Task<void> AccountService::WatchEnrolments() {
  accounts::EnrolmentWatch watch({.site = &site_,
                                  .is_coordinator = std::bind_front(&AccountService::IsCoordinator, this),
                                  .recheck_sessions = std::bind_front(RecheckSessionsOfAllNodes, &*every_node_)});
  co_await watch.Run();
}

Task<void> AccountService::ExpireAuditLog() {
  for (;;) {
    co_await async::Sleep(std::chrono::hours(1));
    const std::chrono::days keep(parts_->config.audit_keep_days);
    if (IsCoordinator()) base::Ignore(co_await audit_.RemoveOlderThan(keep));  // The next hour tries again.
  }
}

}  // namespace node
