#include "node/accounts/account_service.h"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <functional>
#include <iterator>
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
#include "accounts/outbox.h"
#include "accounts/rights/group_rights.h"
#include "admin/accounts/forwarding.h"
#include "admin/accounts/forwarding_commands.h"
#include "admin/accounts/import_command.h"
#include "admin/accounts/parts.h"
#include "admin/accounts/person_commands.h"
#include "admin/accounts/removal_commands.h"
#include "admin/accounts/restore_commands.h"
#include "admin/operations/node.h"
#include "admin/steps/guided_step.h"
#include "async/deadline.h"
#include "campaign/withdrawal.h"
#include "cluster/map/user_map.h"
#include "console/second_factor.h"
#include "gateway/account_records.h"
#include "gateway/calls.h"
#include "gateway/router.h"
#include "gateway/site_lease.h"
#include "node/accounts/tenure_watch.h"
#include "node/public/public_site.h"
#include "node/version.h"
#include "record_migrations/migrations.h"

namespace node {
namespace {

namespace json = boost::json;
using async::Task;
using base::Result;

constexpr replog::PartitionId kTablePartition = cluster::member::kFirstPartition;
constexpr std::chrono::hours kAuditLogExpiresEvery{1};

// For how long that node has certainly not renewed its lease of the site table. Only the table's leader can know.
std::chrono::nanoseconds TimeWithoutRenewal(const AccountService::World& world, raft::NodeId node) {
  // Silence is counted from the last heartbeat, and a request may have come after that.
  constexpr std::chrono::seconds kBetweenHeartbeatsMax{2};
  const cluster::member::Member* const member = world.member();
  if (member == nullptr || node == member->self() || member->IsLinkedTo(node)) return {};
  return std::clamp<std::chrono::nanoseconds>(member->FactsOf(node).silent_for - kBetweenHeartbeatsMax, {},
                                              world.router->leaders().LedHereFor(kTablePartition));
}

// A node that cannot read an account now tries again by itself.
Task<void> RecheckSessionsOfAllNodes(const admin::EveryNode* every_node) {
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

AccountService::AccountService(World world, const AccountServers& servers)
    : world_(std::move(world)),
      changes_(world_.mail->home()),
      group_sync_(world_.mail->home()),
      notices_({.executor = world_.mail->home(),
                .site = &site_,
                .mail = world_.mail,
                .clock = world_.clock,
                .sender = world_.sender_of_notices}),
      site_{.mail = world_.mail,
            .clock = world_.clock,
            .worker = world_.worker,
            .addresses = world_.addresses,
            .spread = std::bind_front(&AccountService::Spread, this),
            .changes = &changes_,
            .group_sync = &group_sync_,
            .notices = &notices_,
            .logins = &logins_,
            .clock_lead = [this] { return LeadOfPeerClocks(world_.member()); },
            .console_url = [this] { return ConsoleUrlOf(*world_.config); },
            .events = &events_,
            .has_second_factor = std::bind_front(console::HasSecondFactor, world_.mail),
            .keep_removed = [this] { return std::chrono::days(world_.config->undelete_keep_days); }},
      directories_(&site_, world_.secret),
      live_(
          std::make_shared<const accounts::LiveAddresses>(&site_.mail->site_table(), &directories_, &domain_members_)),
      audit_({.executor = world_.mail->home(),
              .mail = site_.mail,
              .clock = site_.clock,
              .may_write = world_.has_used_log}),
      migrator_(
          {.site = &site_, .secret = world_.secret, .metrics = world_.metrics, .collections = world_.collections}),
      logins_({.site = &site_,
               .directories = &directories_,
               .audit = &audit_,
               .check_ready = world_.check_ready,
               .is_migrating = std::bind_front(&migration::Migrator::IsMigrating, &migrator_),
               .check_at_old_server = std::bind_front(&migration::Migrator::CheckPassword, &migrator_),
               .is_policy_migrated = [this] { return record_migrations::IsPolicyMigrated(site_.mail->site_table()); }}),
      domains_(world_.mail, world_.follow_domains),
      enrolments_({.site = &site_, .recheck_sessions = [this] { return RecheckSessionsOfAllNodes(&*every_node_); }}),
      tasks_(world_.mail->home(), "accounts") {
  Set(servers, world_.config->domains);
}

void AccountService::Set(const AccountServers& servers, const std::vector<std::string>& domains) {
  directories_.Set(servers.directories);
  logins_.SetProvider(servers.provider);
  logins_.SetHasOldServer(!servers.migration.server.empty());
  migrator_.Set(servers.migration);
  domains_.SetConfigured(domains);
  if (domain_upkeep_) domain_upkeep_->SetConfigured(domains);
}

void AccountService::AddIdentityCommands(admin::CommandTable* table) {
  identities_.emplace(&command_parts_, accounts::IdentityParts{&site_, &directories_, &audit_}).AddTo(table);
  domain_upkeep_
      .emplace(admin::DomainUpkeep::World{.parts = &command_parts_,
                                          .may_write = world_.has_used_log,
                                          .keys_naming = std::bind_front(KeysNamingDomain, std::cref(*world_.config))})
      .AddTo(table);
}

void AccountService::AddSenderCommands(const CommandWorld& later) {
  if (later.known_senders == nullptr) return;
  listed_senders_.emplace(
      accounts::ListedSenders::World{.site = &site_, .senders = later.known_senders, .keeper = later.known_keeper});
  sender_commands_.emplace(&*listed_senders_, site_.mail).AddTo(later.table);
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

void AccountService::AddComplianceCommands(const CommandWorld& later) {
  admin::CommandTable* const table = later.table;
  search_parts_ = {.accounts = &command_parts_,
                   .audit = &audit_,
                   .reader = {.mail = site_.mail,
                              .replica = later.deleted_mail,
                              .every_node = &*every_node_,
                              .documents = later.documents},
                   .secret = world_.secret};
  admin::AddArchiveCommands(&command_parts_, table);
  admin::AddHoldCommands(&command_parts_, table);
  admin::AddSearchRightCommands(&command_parts_, table);
  admin::AddMailSearchCommands(&search_parts_, table);
}

void AccountService::AddCommands(const CommandWorld& later) {
  admin::CommandTable* const table = later.table;
  command_parts_ = {.site = &site_,
                    .users = later.users,
                    .every_node = &every_node_.emplace(table, later.cluster),
                    .configured_domains = &world_.config->domains,
                    .forwarding = later.forwarding,
                    .collections = world_.collections,
                    .scheduling = later.scheduling,
                    .audit = &audit_,
                    .signing_keys = later.signing_keys};
  admin::AddForwardingCommands(&command_parts_, table);
  admin::AddSendAsCommands(&command_parts_, table);
  admin::AddDomainCommands(&command_parts_, table);
  admin::AddAliasCommands(&command_parts_, table);
  admin::AddImportCommand(&command_parts_, table);
  admin::AddPersonCommands(&command_parts_, table);
  admin::AddRemovalCommands(&command_parts_, table);
  removal_expiry_.emplace(
      RemovalExpiry::World{.site = &site_, .config = world_.config, .deleted = later.deleted_expiry});
  removal_expiry_->AddTo(table);
  admin::AddRestoreCommands(&command_parts_, table);
  admin::AddAccessCommands(&command_parts_, table);
  admin::AddTokenCommands(&command_parts_, table);
  admin::AddOverviewCommand(&command_parts_, table);
  admin::AddPolicyCommands(&command_parts_, later.configured_policy, table);
  admin::AddRecoveryCommands(&command_parts_, table);
  admin::AddOffboardCommand(&command_parts_, table);
  admin::AddSecureCommand(&command_parts_, table);
  admin::AddMigrateCommands(&command_parts_, &migrator_, table);
  AddSenderCommands(later);
  AddIdentityCommands(table);
  AddComplianceCommands(later);
  AddStateHandlers();
  erasure_.emplace(Erasure::World{.parts = &command_parts_,
                                  .keepers = later.trace_keepers,
                                  .is_coordinator = world_.is_coordinator,
                                  .account_of = later.account_of});
  erasure_->AddTo(table);
  session_checks_.emplace(later.authenticator, &directories_).AddTo(table);
  table->Add<admin::op::NodeAwaitTable>(&AccountService::AwaitTable, this);
  api_.emplace(admin::api::Access::World{.site = &site_,
                                         .table = table,
                                         .authenticator = later.authenticator,
                                         .logins = &logins_,
                                         .audit = &audit_,
                                         .activity = later.activity,
                                         .recipient_delimiter = &world_.config->recipient_delimiter,
                                         .check_ready = world_.check_ready},
               Build().version);
}

void AccountService::Start() {
  audit_.Start();
  tasks_.Spawn(colleague_names_.FollowChanges());
  tasks_.Spawn(CarryOver());
}

std::vector<service::Job> AccountService::Jobs() {
  std::vector<service::Job> jobs{notices_.SendingJob(),
                                 colleague_names_.SweepJob(),
                                 migrator_.CensusJob(),
                                 migrator_.TurnsJob(),
                                 enrolments_.SweepJob(),
                                 domain_upkeep_->RenamesJob(),
                                 domain_upkeep_->ConfigurationJob(),
                                 removal_expiry_->ExpiryJob(),
                                 erasure_->ErasingJob(),
                                 TenureExpiryJob(&site_, world_.config),
                                 ArchiveMarkJob(&site_)};
  std::ranges::move(session_checks_->Jobs(), std::back_inserter(jobs));
  std::ranges::move(OwnJobs(), std::back_inserter(jobs));
  return jobs;
}

std::vector<service::Job> AccountService::OwnJobs() {
  return {{.name = "managed domains",
           .first_after = std::chrono::seconds(1),
           .retry_max = std::chrono::seconds(1),
           .watches = [this] { return site_.mail->site_table().revision(); },
           .run = [this] { return FollowTable(); }},
          {.name = "rights of groups",
           .where = service::Where::kCoordinator,
           .first_after = directories_.ShortestCacheTime(),
           .retry_max = directories_.ShortestCacheTime(),
           .watches = [this] { return static_cast<std::uint64_t>(directories_.ShortestCacheTime().count()); },
           .on_deposed = [this] { overfull_groups_.clear(); },
           .run = [this] { return SyncGroups(); }},
          {.name = "expiry of the audit log",
           .where = service::Where::kCoordinator,
           .first_after = kAuditLogExpiresEvery,
           .retry_min = std::chrono::minutes(1),
           .retry_max = kAuditLogExpiresEvery,
           .run = [this] { return ExpireAuditLog(); }},
          {.name = "migration of old records",
           .where = service::Where::kCoordinator,
           .retry_max = std::chrono::minutes(10),
           .watches = [this]() -> std::uint64_t {
             // The log comes into use first, and later all nodes may get the newest version.
             if (!HasUsedLog()) return 0;
             return site_.mail->AllNodesHaveVersion(cluster::map::kNewestVersion) ? 2 : 1;
           },
           .run = [this] { return MigrateRecords(); }}};
}

Task<void> AccountService::Stop() {
  co_await tasks_.Stop();
  if (identities_) co_await identities_->Stop();
  co_await migrator_.Stop();
  if (api_) co_await api_->Stop();
  co_await notices_.Stop();
  co_await audit_.Stop();
}

Task<void> AccountService::CatchUp() {
  base::Ignore(co_await site_.mail->AwaitSiteRevision());  // Each lookup checks that again.
  base::Ignore(co_await domains_.Follow());                // The job tries again, and reports the error.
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

void AccountService::AddFindings(service::Findings* findings) const {
  using enum service::FindingCode;
  for (const std::string& failure : directories_.Failures())
    service::AddFinding(kDirectoryFailing, "mail and logins are deferred: " + failure, findings);
  for (const directory::Settings& settings : world_.config->directories) {
    for (const std::string& domain : settings.domains) {
      if (site_.addresses()->IsLocalDomain(domain)) continue;
      findings->push_back({.code = kDirectoryDomainUnserved,
                           .subject = domain,
                           .detail = fmt::format(
                               "{0} gets no mail; add it to mail.domains, or run `posthorn domain add {0}`", domain)});
    }
  }
  if (std::string waiting = identities_->Warning(); !waiting.empty())
    service::AddFinding(kIdentitiesWaiting, std::move(waiting), findings);
  service::AddFindings(kDomainRenameStalled, domain_upkeep_->Warnings(), findings);
  for (const auto& [owner, why] : overfull_groups_) {
    findings->push_back({.code = kGroupRightsOverfull,
                         .subject = owner,
                         .detail = fmt::format("members of groups have no rights on {}: {}", owner, why)});
  }
  erasure_->AddFindings(findings);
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
    const auto passed = std::max(steady_clock::now() - committed_at, TimeWithoutRenewal(world_, raft::NodeId(node)));
    if (passed < gateway::SiteLease::kOutlivesChangeMax)
      co_await async::Sleep(gateway::SiteLease::kOutlivesChangeMax - passed);
  }
}

admin::Answer AccountService::AwaitTable(admin::op::NodeAwaitTable request) {
  if (world_.router != nullptr && !co_await world_.router->site_lease().AwaitRevision(request.revision))
    co_return base::Error(base::Errc::kTimeout, "this node's site table is behind");
  world_.follow_dns_lists();
  base::Ignore(co_await domains_.Read());  // The job tries again, and reports the error.
  co_return json::object();
}

Task<void> AccountService::CarryOver() {
  co_await world_.carry_over();
  removal_expiry_->NoteCarriedOver();
}

Task<Result<service::NextRun>> AccountService::FollowTable() {
  world_.follow_dns_lists();
  CO_RETURN_IF_ERROR(co_await domains_.Follow());
  co_return service::NextRun::WhenWoken();
}

// A directory tells nobody when a group changes.
Task<Result<service::NextRun>> AccountService::SyncGroups() {
  ASSIGN_OR_CO_RETURN(overfull_groups_, co_await accounts::SyncGroupRights(&site_));
  co_return service::NextRun::After(directories_.ShortestCacheTime());
}

Task<Result<service::NextRun>> AccountService::ExpireAuditLog() {
  CO_RETURN_IF_ERROR(co_await audit_.RemoveOlderThan(std::chrono::days(world_.config->audit_keep_days)));
  co_return service::NextRun::After(kAuditLogExpiresEvery);
}

// A node that has written anything cannot join a cluster, so an empty one waits.
Task<Result<service::NextRun>> AccountService::MigrateRecords() {
  // After a restart or a restore the log may look unused, because all of it is in snapshots.
  if (!HasUsedLog()) {
    ASSIGN_OR_CO_RETURN(const bool has_account, co_await world_.has_any_account());
    if (!has_account) co_return service::NextRun::WhenWoken();
  }
  CO_RETURN_IF_ERROR(co_await record_migrations::MigrateSite(&site_));
  co_return service::NextRun::WhenWoken();
}

}  // namespace node
