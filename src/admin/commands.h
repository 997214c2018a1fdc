// Commands: what the control socket can do to a node.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "admin/commands/dkim_commands.h"
#include "admin/commands/learn_command.h"
#include "admin/commands/mailbox_commands.h"
#include "admin/commands/scrub_commands.h"
#include "admin/commands/sharing_commands.h"
#include "admin/commands/status_command.h"
#include "admin/commands/undelete_commands.h"
#include "admin/commands/user_commands.h"
#include "admin/commands/value_commands.h"
#include "admin/control/command_table.h"
#include "admin/queue/queue_changes.h"
#include "admin/queue/queue_commands.h"
#include "admin/queue/queue_page_command.h"
#include "admin/trace/trace_command.h"

namespace admin {

// The parts of a node that commands work on. The pointers are borrowed and outlive the Commands.
struct NodeParts {
  gateway::Client* mail;
  store::MailStore* store;  // What this node has of it.
  mffs::Volume* volume;
  const replog::Log* log;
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
  // Reads the configuration and the files that it names again: the command `reload`. Null: there is none.
  std::function<async::Task<base::Result<boost::json::object>>()> reload;
  // Where the queue page is served. Null: it is not.
  QueuePageCommand::Addresses http_addresses;
  // Sessions open now, by protocol: {"imap", 12}.
  std::function<std::vector<std::pair<std::string, std::uint64_t>>()> sessions;
  StatusCommand::FindWarnings warnings{};
  StatusCommand::FindWarnings health{};
  StatusCommand::FindWarnings notes{};
  StatusCommand::FindServing serving{};
  StatusCommand::FindCluster cluster_status{};
  deliver::KeyRing* signing_keys = nullptr;  // Null: mail is not signed here.
  filter::Trainer* teacher = nullptr;        // Null: the filter learns nothing.
  QueueChanges::BeforeRelease before_release{};
  DkimCommands::IsConfigured is_configured_domain{};         // Needed with `signing_keys`.
  const std::vector<std::string>* served_domains = nullptr;  // The same: `domains`, and those that commands manage.
  UserCommands::CheckRemoval check_removal{};
};

// Thread: the node's shard.
class Commands {
 public:
  Commands(async::Executor executor, const NodeParts& parts);
  Commands(const Commands&) = delete;
  Commands& operator=(const Commands&) = delete;

  // Ends what commands have begun. Before the store stops.
  async::Task<void> Stop();

  // One of a part that is not known here. Before the first request.
  CommandTable* table() { return &table_; }
  UserCommands* users() { return &users_; }
  QueueKeys* queue_keys() { return &queue_keys_; }

 private:
  UserCommands users_;
  ValueCommands values_;
  SharingCommands sharing_;
  UndeleteCommands undelete_;
  MailboxCommands mailboxes_;
  QueueCommands queue_;
  QueueChanges queue_changes_;
  QueueKeys queue_keys_;
  QueuePageCommand queue_page_;
  ScrubCommands scrub_;
  StatusCommand status_;
  TraceCommand trace_;
  DkimCommands dkim_;
  LearnCommand learn_;
  CommandTable table_;
};

}  // namespace admin
