// AccountService: the parts of a node for an organisation's accounts: the site table, directories, logins, migration,
// the audit log, their commands and the HTTP API. docs/design/accounts.md
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "accounts/account_events.h"
#include "accounts/audit_log.h"
#include "accounts/colleague_names.h"
#include "accounts/identity/directories.h"
#include "accounts/listed_senders.h"
#include "accounts/live_addresses.h"
#include "accounts/login/enrolment.h"
#include "accounts/login/logins.h"
#include "accounts/notices.h"
#include "accounts/site.h"
#include "admin/accounts/parts.h"
#include "admin/accounts/policy_commands.h"
#include "admin/api/api_server.h"
#include "admin/commands/sender_commands.h"
#include "admin/compliance/commands.h"
#include "admin/identity/domain_upkeep.h"
#include "admin/identity/identity_commands.h"
#include "admin/operations/node.h"
#include "async/task_group.h"
#include "async/task_lock.h"
#include "cluster/member/cluster.h"
#include "migration/migrator.h"
#include "node/accounts/account_keys.h"
#include "node/accounts/erasure.h"
#include "node/accounts/local_traces.h"
#include "node/accounts/managed_domains.h"
#include "node/accounts/removal_expiry.h"
#include "node/accounts/session_checks.h"
#include "node/config/config.h"
#include "service/finding.h"
#include "service/service.h"

namespace node {

// Thread: the engine's. Borrows the parts of both worlds.
class AccountService final : public service::Service {
 public:
  struct World {
    const NodeConfig* config = nullptr;
    const base::Clock* clock = nullptr;
    gateway::Client* mail = nullptr;
    gateway::Router* router = nullptr;  // It is null if the node cannot come into a cluster.
    collections::Collections* collections = nullptr;
    async::WorkerPool* worker = nullptr;
    base::MetricsRegistry* metrics = nullptr;
    std::function<bool()> is_coordinator;
    std::function<bool()> has_used_log;
    std::function<async::Task<base::Result<bool>>()> has_any_account;  // It asks this node's own store.
    std::function<const cluster::member::Member*()> member;            // Returns null outside a cluster.
    std::function<std::shared_ptr<const routing::AddressBook>()> addresses;
    std::function<std::string()> secret;  // It is the same on all nodes.
    std::function<accounts::Notices::Sender()> sender_of_notices;
    std::function<async::Task<base::Result<>>()> check_ready;  // As in accounts::Logins.
    // These two make the other parts of the node go by the site table.
    std::function<void()> follow_dns_lists;
    std::function<async::Task<void>()> follow_domains;
    // Returns when what a full restore has left is in force.
    std::function<async::Task<void>()> carry_over;
  };
  // The parts that are made later than the service.
  struct CommandWorld {
    admin::CommandTable* table = nullptr;
    admin::UserCommands* users = nullptr;
    cluster::member::Cluster* cluster = nullptr;
    auth::Authenticator* authenticator = nullptr;
    admin::Forwarding* forwarding = nullptr;
    const scheduling::World* scheduling = nullptr;
    deliver::KeyRing* signing_keys = nullptr;
    const filter::KnownSenders* known_senders = nullptr;  // These two are null on a node without a filter.
    filter::KnownKeeper* known_keeper = nullptr;
    console::Activity* activity = nullptr;
    store::DeletedMail* deleted_mail = nullptr;
    retention::DeletedExpiry* deleted_expiry = nullptr;
    search::DocumentIndex* documents = nullptr;
    admin::ConfiguredPolicy configured_policy;
    std::function<std::string(const std::string& recipient)> account_of;  // As in Erasure.
    TraceKeepers trace_keepers;
  };

  AccountService(World world, const AccountServers& servers);

  // Call it before Start(), and after all other commands have been added, since the API is made from the table.
  void AddCommands(const CommandWorld& later);
  // A reload calls this. `domains` are those of mail.domains.
  void Set(const AccountServers& servers, const std::vector<std::string>& domains);

  void Start() override;
  std::vector<service::Job> Jobs() override;
  void AddFindings(service::Findings* findings) const override;
  async::Task<void> Stop() override;

  // Returns when this node's site table is as new as its leader's, or after a few seconds, and the queue goes by it.
  async::Task<void> CatchUp();
  bool IsCoordinator() const { return world_.is_coordinator(); }
  // A node that has not may still join a cluster.
  bool HasUsedLog() const { return world_.has_used_log(); }

  const accounts::Site* site() const { return &site_; }
  migration::Migrator* migrator() { return &migrator_; }
  accounts::AuditLog* audit() { return &audit_; }
  accounts::ColleagueNames* colleague_names() { return &colleague_names_; }
  accounts::Directories* directories() { return &directories_; }
  // Null before AddCommands(), and on a node without a filter.
  accounts::ListedSenders* listed_senders() { return listed_senders_ ? &*listed_senders_ : nullptr; }
  accounts::Logins* logins() { return &logins_; }
  // Its members are set by AddCommands().
  const admin::AccountParts* command_parts() const { return &command_parts_; }
  std::shared_ptr<const routing::LiveEntries> live() const { return live_; }
  const ManagedDomains& domains() const { return domains_; }
  admin::api::ApiServer* api() { return &*api_; }

 private:
  void AddComplianceCommands(const CommandWorld& later);
  void AddIdentityCommands(admin::CommandTable* table);
  void AddSenderCommands(const CommandWorld& later);
  void AddStateHandlers();
  async::Task<base::Result<>> CheckIsNotInDirectory(const accounts::AccountChange* change);
  async::Task<base::Result<>> MoveSenderLists(accounts::Event event, const accounts::AccountChange* change);
  async::Task<void> Spread(std::uint64_t revision);
  admin::Answer AwaitTable(admin::op::NodeAwaitTable request);
  async::Task<void> CarryOver();
  std::vector<service::Job> OwnJobs();
  async::Task<base::Result<service::NextRun>> FollowTable();
  async::Task<base::Result<service::NextRun>> SyncGroups();
  async::Task<base::Result<service::NextRun>> ExpireAuditLog();
  async::Task<base::Result<service::NextRun>> MigrateRecords();

  const World world_;
  async::TaskLock changes_;
  async::TaskLock group_sync_;
  accounts::Notices notices_;
  accounts::AccountEvents events_;
  const accounts::Site site_;
  accounts::ColleagueNames colleague_names_{&site_};
  accounts::Directories directories_;
  accounts::DomainMembers domain_members_{&site_};
  const std::shared_ptr<const accounts::LiveAddresses> live_;  // Shared with the address books.
  accounts::AuditLog audit_;
  migration::Migrator migrator_;
  accounts::Logins logins_;
  ManagedDomains domains_;
  accounts::EnrolmentWatch enrolments_;
  std::optional<admin::EveryNode> every_node_;  // These are made by AddCommands().
  admin::AccountParts command_parts_;
  admin::SearchParts search_parts_;
  std::optional<accounts::ListedSenders> listed_senders_;  // These two only if the node has a filter.
  std::optional<admin::SenderCommands> sender_commands_;
  std::optional<admin::IdentityCommands> identities_;
  std::optional<admin::DomainUpkeep> domain_upkeep_;
  std::optional<RemovalExpiry> removal_expiry_;
  std::optional<Erasure> erasure_;
  std::optional<SessionChecks> session_checks_;
  std::optional<admin::api::ApiServer> api_;
  std::map<std::string, std::string> overfull_groups_;  // accounts::OverfullGroups of the last round.
  async::TaskGroup tasks_;
};

}  // namespace node
