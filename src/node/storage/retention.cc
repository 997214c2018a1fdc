#include "node/storage/retention.h"

#include <utility>

#include "accounts/archive/shards.h"
#include "accounts/lifecycle/removal.h"
#include "accounts/role.h"
#include "gateway/router.h"
#include "node/accounts/account_service.h"
#include "node/node_parts.h"

namespace node {
namespace {

retention::FolderExpiry::World FolderWorldOf(Node::Parts* parts) {
  base::Counter* const expunged =
      &parts->metrics.AddCounter("posthorn_retention_expunged_mails", "Messages that retention rules have expunged.");
  return {.executor = parts->executor(),
          .clock = parts->world.clock,
          .log = parts->log.get(),
          .store = parts->store.get(),
          .mail = parts->mail.get(),
          .on_removed =
              [parts, expunged](history::Arrival removed) {
                expunged->Add();
                parts->history->AddRemoval(std::move(removed));
              },
          .is_archive =
              [parts](store::Account account) {
                return accounts::IsOrWasArchive(parts->accounts->site(), std::move(account));
              },
          .address_of =
              [parts](const store::Account& account) {
                // The mail of a removed archive stays as it is, and its address may have another owner.
                const store::SiteTable& table = parts->mail->site_table();
                const store::Account owner = accounts::OwnerOfShard(table, account);
                return table.Find(accounts::Removal::kName, accounts::KeyOf(owner.id)) ? std::string() : owner.address;
              }};
}

}  // namespace

RetentionKeys RetentionKeysOf(const NodeConfig& config) {
  return {.keep_days = config.undelete_keep_days,
          .trash_days = config.retention_trash_days,
          .junk_days = config.retention_junk_days,
          .folders = config.retention_folders};
}

Retention::Retention(Node::Parts* parts)
    : holds_(parts->mail.get()),
      deleted_({.executor = parts->executor(),
                .clock = parts->world.clock,
                .log = parts->log.get(),
                .deleted = parts->store->deleted(),
                .mail = parts->mail.get(),
                .blobs = parts->store->blobs(),
                .has_replica =
                    [parts](replog::PartitionId partition) {
                      return parts->replicas == nullptr || parts->router->leaders().HasCopy(partition);
                    }}),
      folders_(FolderWorldOf(parts)),
      limit_(parts) {
  parts->store->deleted()->SetHolds(&holds_);
  parts->metrics.AddCallback(
      "posthorn_deleted_mail_bytes",
      "Size of the deleted messages that this node keeps for undelete, counted every ten minutes.",
      [this] { return static_cast<double>(deleted_.kept().bytes + deleted_.held().bytes); });
  parts->metrics.AddCallback("posthorn_legal_hold_bytes",
                             "The part of posthorn_deleted_mail_bytes that legal holds keep from expiring.",
                             [this] { return static_cast<double>(deleted_.held().bytes); });
  parts->metrics.AddCallback(
      "posthorn_blob_bytes",
      "Size of the JMAP uploads and scheduled messages that this node keeps, counted every ten minutes.",
      [this] { return static_cast<double>(deleted_.blob_bytes()); });
  parts->metrics.AddCounterCallback("posthorn_deleted_mails_removed_early",
                                    "Deleted messages that were removed before their time, by `undelete purge`.",
                                    [this] { return static_cast<double>(deleted_.removed_early()); });
}

void Retention::Set(const RetentionKeys& keys) {
  deleted_.SetKeepTime(std::chrono::days(keys.keep_days));
  retention::FolderRules rules{.trash = std::chrono::days(keys.trash_days), .junk = std::chrono::days(keys.junk_days)};
  for (const std::string& text : keys.folders) {
    if (auto rule = retention::ParseFolderRule(text)) rules.named.push_back(*std::move(rule));
  }
  folders_.SetRules(std::move(rules));
}

void Retention::Start() {
  deleted_.Start();
  folders_.Start();
  limit_.Start();
}

async::Task<void> Retention::Stop() {
  co_await limit_.Stop();
  co_await folders_.Stop();
  co_await deleted_.Stop();
}

}  // namespace node
