// Commands: what the control socket can do to a node.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "admin/commands/mailbox_commands.h"
#include "admin/commands/status_command.h"
#include "admin/commands/user_commands.h"
#include "admin/control/command_table.h"
#include "admin/control/every_node.h"
#include "admin/queue/queue_changes.h"
#include "cluster/member/cluster.h"
#include "deliver/signing/key_ring.h"
#include "filter/training/learn_trainer.h"
#include "history/history.h"
#include "service/service.h"

namespace collections {
class Collections;
}
namespace scheduling {
struct World;
}
namespace sieve {
class Runner;
}

namespace admin {

// The parts of a node that commands work on. The pointers are borrowed and outlive the Commands.
struct NodeParts {
  gateway::Client* mail;
  store::MailStore* store;  // What this node has of it.
  mffs::Volume* volume;
  replog::Log* log;
  history::History* history = nullptr;  // Null: nothing can be traced.
  cluster::member::Cluster* cluster = nullptr;
  auth::Authenticator* authenticator;
  const accounts::Site* site;  // Its worker also hashes passwords, and plans an undelete.
  const base::Clock* clock;

  std::string version;  // Of the program.
  std::string hostname;
  std::string volume_id;  // The UUID of `volume`.
  // Canonical (mail::CanonicalDomain): the only ones that may have accounts. Changed between two commands by a reload.
  const std::vector<std::string>* domains;
  pop3::UidlFormat uidl_format;
  // Of a mail that is imported. Changed as `domains` are.
  const std::uint64_t* message_bytes_max;
  const std::uint64_t* undelete_keep_days;  // The same.
  // One character: what follows it in an address is a detail, not part of an account's name. Changed as `domains` are.
  const std::string* recipient_delimiter;
  // Whether mail to this account's address goes to others alone, by the address tables. Null: it is not known.
  std::function<bool(const std::string& account)> is_bypassed;
  // The addresses that lead to this account, by the same tables. Null: it is not known.
  UserCommands::FindAliases aliases_of{};
  auth::RemoteSessions* remote_sessions = nullptr;  // Null: the node cannot come into a cluster.
  // It is made after the commands.
  std::function<const EveryNode*()> every_node{};
  // Reads the configuration and the files that it names again: the command `reload`. Null: there is none.
  std::function<async::Task<base::Result<boost::json::object>>()> reload;
  // Sessions open now, by protocol: {"imap", 12}.
  std::function<std::vector<std::pair<std::string, std::uint64_t>>()> sessions;
  StatusCommand::Assess assess{};
  StatusCommand::FindServing serving{};
  StatusCommand::FindSpace space{};
  StatusCommand::FindBackups backups{};
  StatusCommand::FindAttachmentSearch attachment_search{};
  deliver::KeyRing* signing_keys = nullptr;  // Null: mail is not signed here.
  filter::Trainer* teacher = nullptr;        // Null: the filter learns nothing.
  QueueChanges::BeforeRelease before_release{};
  // Whether the configuration has a use for keys of a domain. Needed with `signing_keys`.
  std::function<bool(const std::string& domain)> is_configured_domain{};
  const std::vector<std::string>* served_domains = nullptr;  // The same: `domains`, and those that commands manage.
  sieve::Runner* sieve_runner = nullptr;                     // Null: there are no scripts.
  Forwarding* forwarding = nullptr;                          // The same.
  collections::Collections* collections = nullptr;
  const scheduling::World* scheduling = nullptr;
  UserCommands* users = nullptr;  // Commands sets this.
};

// Each adds the handlers of the file of that name.
void AddArchiveReplacement(const NodeParts* parts, CommandTable* table);
void AddDeletedObjectCommands(const NodeParts* parts, CommandTable* table);
void AddDkimCommands(const NodeParts* parts, CommandTable* table);
void AddLearnCommands(const NodeParts* parts, CommandTable* table);
void AddQueueCommands(const NodeParts* parts, CommandTable* table);
void AddScrubCommands(const NodeParts* parts, CommandTable* table);
void AddSharingCommands(const NodeParts* parts, CommandTable* table);
void AddSieveCommands(const NodeParts* parts, CommandTable* table);
void AddTraceCommand(const NodeParts* parts, CommandTable* table);
void AddUndeleteCommands(const NodeParts* parts, CommandTable* table);
void AddValueCommands(const NodeParts* parts, CommandTable* table);

// Thread: the node's shard.
class Commands final : public service::Service {
 public:
  Commands(async::Executor executor, const NodeParts& parts);
  Commands(const Commands&) = delete;
  Commands& operator=(const Commands&) = delete;

  // Ends what commands have begun. Before the store stops.
  async::Task<void> Stop() override;

  // One of a part that is not known here. Before the first request.
  CommandTable* table() { return &table_; }
  UserCommands* users() { return &users_; }

 private:
  NodeParts parts_;
  UserCommands users_;
  MailboxCommands mailboxes_;
  QueueChanges queue_changes_;
  StatusCommand status_;
  CommandTable table_;
};

}  // namespace admin
