// AccountService: the parts of a node for an organisation's accounts: the site table, directories, logins, migration,
// the audit log, their commands and the HTTP API. docs/design/accounts.md
#pragma once

#include <cstdint>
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
#include "accounts/login/logins.h"
#include "accounts/notices.h"
#include "accounts/site.h"
#include "admin/accounts/parts.h"
#include "admin/api/api_server.h"
#include "admin/commands/sender_commands.h"
#include "admin/compliance/commands.h"
#include "admin/findings/finding.h"
#include "admin/identity/domain_upkeep.h"
#include "admin/identity/identity_commands.h"
#include "admin/operations/node.h"
#include "async/task_group.h"
#include "async/task_lock.h"
#include "migration/migrator.h"
#include "node/accounts/account_keys.h"
#include "node/accounts/erasure.h"
#include "node/accounts/managed_domains.h"
#include "node/accounts/removal_expiry.h"
#include "node/node.h"

namespace node {

// Thread: the engine's. Made after the client and the join gate; Stop() before the store's.
class AccountService {
 public:
  // Errors: those of ReadAccountServers().
  static base::Result<std::unique_ptr<AccountService>> Make(Node::Parts* parts);

  // After all other commands have been added, since the API is made from the table.
  void AddCommands();
  void Start();
  async::Task<void> Stop();

  // Returns when this node's site table is as new as its leader's, or after a few seconds, and the queue goes by it.
  async::Task<void> CatchUp();
  bool IsCoordinator() const;
  // A node that has not may still join a cluster.
  bool HasUsedLog() const;
  admin::Findings Findings() const;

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
  explicit AccountService(Node::Parts* parts);

  void Set(const AccountServers& servers);
  void AddComplianceCommands(admin::CommandTable* table);
  void AddIdentityCommands(admin::CommandTable* table);
  void AddSenderCommands(admin::CommandTable* table);
  void AddStateHandlers();
  async::Task<base::Result<>> CheckIsNotInDirectory(const accounts::AccountChange* change);
  async::Task<base::Result<>> MoveSenderLists(accounts::Event event, const accounts::AccountChange* change);
  async::Task<void> Spread(std::uint64_t revision);
  admin::Answer AwaitTable(admin::op::NodeAwaitTable request);
  admin::Answer RecheckSessions(admin::op::NodeRecheckSessions request);
  async::Task<void> RecheckAllSessionsLater();
  async::Task<void> FollowDomains();
  async::Task<void> FollowDirectories();
  async::Task<void> WatchAdministratorSessions();
  async::Task<void> WatchEnrolments();
  async::Task<void> ExpireAuditLog();

  Node::Parts* parts_;
  async::TaskLock changes_;
  async::TaskLock group_sync_;
  accounts::Notices notices_;
  accounts::AccountEvents events_;
  const accounts::Site site_;
  RemovalExpiry removal_expiry_{parts_, &site_};
  accounts::ColleagueNames colleague_names_{&site_, [this] { return IsCoordinator(); }};
  accounts::Directories directories_;
  accounts::DomainMembers domain_members_{&site_};
  const std::shared_ptr<const accounts::LiveAddresses> live_;  // Shared with the address books.
  accounts::AuditLog audit_;
  migration::Migrator migrator_;
  accounts::Logins logins_;
  ManagedDomains domains_;
  std::optional<admin::EveryNode> every_node_;  // These are made by AddCommands().
  admin::AccountParts command_parts_;
  admin::SearchParts search_parts_;
  std::optional<accounts::ListedSenders> listed_senders_;  // These two only if the node has a filter.
  std::optional<admin::SenderCommands> sender_commands_;
  std::optional<admin::IdentityCommands> identities_;
  std::optional<admin::DomainUpkeep> domain_upkeep_;
  std::optional<Erasure> erasure_;
  std::optional<admin::api::ApiServer> api_;
  std::map<std::string, std::string> overfull_groups_;  // accounts::OverfullGroups of the last round.
  bool is_recheck_due_ = false;
  async::TaskGroup tasks_;
};

}  // namespace node
