#include "admin/commands.h"

#include "accounts/legal_hold.h"
#include "admin/operations/node.h"
#include "admin/queue/scheduled_commands.h"

namespace admin {
namespace {

// Makes all that was accepted so far part of what a copy of the volume holds.
async::Task<base::Result<boost::json::object>> TakeCheckpoint(mffs::Volume* volume) {
  CO_RETURN_IF_ERROR(co_await volume->Checkpoint());
  co_return boost::json::object();
}

// tools/docs/reference_tables.py makes the reference table of the control calls from this.
Answer DescribeOperations(const CommandTable* table) {
  boost::json::object operations;
  boost::json::object schemas;
  for (const op::Operation* const operation : table->Operations()) {
    if (operation->result == nullptr) continue;
    operations[operation->name] = {{"summary", operation->summary},
                                   {"arguments", operation->SchemaOfArguments(&schemas)},
                                   {"result", op::SchemaOf(*operation->result, &schemas)}};
  }
  co_return boost::json::object{{"operations", std::move(operations)}, {"schemas", std::move(schemas)}};
}

}  // namespace

Commands::Commands(async::Executor executor, const NodeParts& parts)
    : parts_(parts),
      users_({.mail = parts.mail,
              .authenticator = parts.authenticator,
              .site = parts.site,
              .domains = parts.domains,
              .recipient_delimiter = parts.recipient_delimiter,
              .is_bypassed = parts.is_bypassed,
              .aliases_of = parts.aliases_of,
              .remote_sessions = parts.remote_sessions,
              .forwarding = parts.forwarding}),
      mailboxes_(executor, {.mail = parts.mail,
                            .log = parts.log,
                            .volume_id = parts.volume_id,
                            .uidl_format = parts.uidl_format,
                            .message_bytes_max = parts.message_bytes_max}),
      queue_changes_(std::move(executor), parts.mail->queues(), parts.clock, parts.before_release,
                     std::bind_front(accounts::CheckRecipientsNotHeld, parts.site)),
      status_({.queues = parts.mail->queues(),
               .volume = parts.volume,
               .log = parts.log,
               .clock = parts.clock,
               .version = parts.version,
               .hostname = parts.hostname,
               .sessions = parts.sessions,
               .assess = parts.assess,
               .serving = parts.serving,
               .space = parts.space,
               .backups = parts.backups,
               .attachment_search = parts.attachment_search}) {
  parts_.users = &users_;
  users_.AddTo(&table_);
  mailboxes_.AddTo(&table_);
  queue_changes_.AddTo(&table_);
  status_.AddTo(&table_);
  for (const auto add : {AddValueCommands, AddSharingCommands, AddUndeleteCommands, AddDeletedObjectCommands,
                         AddQueueCommands, AddArchiveReplacement, AddScrubCommands, AddTraceCommand})
    add(&parts_, &table_);
  AddScheduledCommands(&parts_, &table_);
  if (parts.signing_keys != nullptr) AddDkimCommands(&parts_, &table_);
  if (parts.teacher != nullptr) AddLearnCommands(&parts_, &table_);
  if (parts.sieve_runner != nullptr) AddSieveCommands(&parts_, &table_);
  if (parts.reload) table_.Add<op::Reload>([](const NodeParts* node) { return node->reload(); }, &parts_);
  table_.Add<op::VolumeCheckpoint>(TakeCheckpoint, parts.volume);
  table_.Add<op::NodeOperations>(DescribeOperations, &table_);
}

async::Task<void> Commands::Stop() {
  co_await mailboxes_.Stop();
  co_await queue_changes_.Stop();
}

}  // namespace admin
