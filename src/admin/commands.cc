#include "admin/commands.h"

namespace admin {
namespace {

// Makes all that was accepted so far part of what a copy of the volume holds.
async::Task<base::Result<boost::json::object>> TakeCheckpoint(mffs::Volume* volume) {
  CO_RETURN_IF_ERROR(co_await volume->Checkpoint());
  co_return boost::json::object();
}

}  // namespace

Commands::Commands(async::Executor executor, const NodeParts& parts)
    : users_({.mail = parts.mail,
              .authenticator = parts.authenticator,
              .site = parts.site,
              .domains = parts.domains,
              .recipient_delimiter = parts.recipient_delimiter,
              .is_bypassed = parts.is_bypassed,
              .aliases_of = parts.aliases_of,
              .remote_sessions = parts.remote_sessions,
              .check_removal = parts.check_removal}),
      values_(parts.mail, &users_),
      sharing_(parts.site, &users_),
      undelete_(parts.mail, &users_, parts.site->worker, parts.undelete_keep_days),
      mailboxes_(executor, {.mail = parts.mail,
                            .log = parts.log,
                            .volume_id = parts.volume_id,
                            .uidl_format = parts.uidl_format,
                            .message_bytes_max = parts.message_bytes_max}),
      queue_(parts.mail->queues(), parts.clock),
      queue_changes_(std::move(executor), parts.mail->queues(), parts.clock, parts.before_release),
      queue_keys_(parts.clock),
      queue_page_(&queue_keys_, parts.http_addresses),
      scrub_(parts.volume, parts.store),
      status_({.queues = parts.mail->queues(),
               .volume = parts.volume,
               .log = parts.log,
               .clock = parts.clock,
               .version = parts.version,
               .hostname = parts.hostname,
               .sessions = parts.sessions,
               .warnings = parts.warnings,
               .health = parts.health,
               .notes = parts.notes,
               .serving = parts.serving,
               .cluster_status = parts.cluster_status}),
      trace_(parts.history, parts.mail->queues(), parts.clock, parts.cluster),
      dkim_(parts.signing_keys, parts.served_domains, parts.is_configured_domain),
      learn_(parts.teacher, parts.mail) {
  users_.AddTo(&table_);
  values_.AddTo(&table_);
  sharing_.AddTo(&table_);
  undelete_.AddTo(&table_);
  mailboxes_.AddTo(&table_);
  queue_.AddTo(&table_);
  queue_changes_.AddTo(&table_);
  if (parts.http_addresses) queue_page_.AddTo(&table_);
  scrub_.AddTo(&table_);
  status_.AddTo(&table_);
  trace_.AddTo(&table_);
  if (parts.signing_keys != nullptr) dkim_.AddTo(&table_);
  if (parts.teacher != nullptr) learn_.AddTo(&table_);
  table_.Add("volume.checkpoint",
             {.effect = Effect::kChanges, .arguments = {}, .handler = [volume = parts.volume](const Arguments&) {
                return TakeCheckpoint(volume);
              }});
  if (parts.reload) {
    table_.Add("reload", {.effect = Effect::kChanges,
                          .arguments = {},
                          .handler = [reload = parts.reload](const Arguments&) { return reload(); }});
  }
}

async::Task<void> Commands::Stop() {
  co_await mailboxes_.Stop();
  co_await queue_changes_.Stop();
}

}  // namespace admin
