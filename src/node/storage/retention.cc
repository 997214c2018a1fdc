#include "node/storage/retention.h"

#include <chrono>
#include <utility>

#include <fmt/format.h>

namespace node {

RetentionKeys RetentionKeysOf(const NodeConfig& config) {
  return {.keep_days = config.undelete_keep_days,
          .trash_days = config.retention_trash_days,
          .junk_days = config.retention_junk_days,
          .folders = config.retention_folders};
}

Retention::Retention(World world)
    : growth_(world.growth),
      holds_(world.deleted.mail),
      deleted_(world.deleted),
      folders_(std::move(world.folders)),
      limit_({.volume = world.volume,
              .growth = world.growth,
              .log = world.deleted.log,
              .deleted = world.deleted.deleted,
              .has_replica = world.deleted.has_replica}) {
  world.deleted.deleted->SetHolds(&holds_);
  world.metrics->AddCallback(
      "posthorn_deleted_mail_bytes",
      "Size of the deleted messages that this node keeps for undelete, counted every ten minutes.",
      [this] { return static_cast<double>(deleted_.kept().bytes + deleted_.held().bytes); });
  world.metrics->AddCallback("posthorn_legal_hold_bytes",
                             "The part of posthorn_deleted_mail_bytes that legal holds keep from expiring.",
                             [this] { return static_cast<double>(deleted_.held().bytes); });
  world.metrics->AddCallback(
      "posthorn_blob_bytes",
      "Size of the JMAP uploads and scheduled messages that this node keeps, counted every ten minutes.",
      [this] { return static_cast<double>(deleted_.blob_bytes()); });
  world.metrics->AddCounterCallback("posthorn_deleted_mails_removed_early",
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

std::vector<service::Job> Retention::Jobs() {
  std::vector<service::Job> jobs = deleted_.Jobs();
  jobs.push_back(folders_.RoundJob());
  jobs.push_back(limit_.ReviewJob());
  return jobs;
}

void Retention::AddFindings(service::Findings* findings) const {
  limit_.AddFindings(findings);
  if (!deleted_.AreHoldsInTheWay()) return;
  service::AddFinding(
      service::FindingCode::kHoldsTakeSpace,
      fmt::format("the volume is short of space, and legal holds keep {} MiB of deleted mail; deleting held "
                  "mail frees nothing, so {}",
                  (deleted_.held().bytes + (1u << 20) - 1) >> 20, growth_->HowToEnlarge()),
      findings);
}

}  // namespace node
