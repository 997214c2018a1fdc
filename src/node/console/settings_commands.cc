#include "node/console/settings_commands.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "admin/control/json_values.h"
#include "admin/operations/settings.h"
#include "node/config/config_page.h"

namespace node {
namespace {

namespace json = boost::json;
using admin::Answer;

// Keys are listed one by one, so that a new key with a secret in its value is not shown by accident.
constexpr std::array kShownKeys = std::to_array<std::string_view>({
    "acme.directory",
    "acme.names",
    "audit.keep_days",
    "deliver.dane",
    "deliver.mta_sts",
    "deliver.routes",
    "filter.digest",
    "filter.enabled",
    "filter.held_at",
    "filter.held_days",
    "filter.suspect_at",
    "history.keep_days",
    "hostname",
    "http.listen",
    "imap.listen",
    "imap.listen_tls",
    "mail.archive",
    "mail.postmaster",
    "mail.size_max",
    "mail.trusted_networks",
    "managesieve.listen",
    "migration.follow_days",
    "migration.login",
    "migration.server",
    "pop3.listen",
    "pop3.listen_tls",
    "public.listen_tls",
    "quota.bytes",
    "retention.folders",
    "retention.junk_days",
    "retention.trash_days",
    "smtp.listen",
    "submission.listen",
    "submission.listen_tls",
    "tls.certificate",
    "undelete.keep_days",
});

Answer ShowSettings(const NodeConfig* config) {
  json::array settings;
  for (const ConfigKey& key : ConfigKeys()) {
    if (std::ranges::count(kShownKeys, key.name) == 0) continue;
    settings.push_back(json::object{{"key", key.name}, {"values", admin::JsonTexts(ValuesOf(key, *config))}});
  }
  json::array hops;
  for (const NextHopConfig& hop : config->next_hops)
    hops.push_back(json::object{{"hop", hop.hop}, {"tls", hop.tls}, {"username", admin::JsonText(hop.username)}});
  co_return json::object{{"settings", std::move(settings)}, {"next_hops", std::move(hops)}};
}

std::string_view StateOfLastBackup(const BackupRules& rules) {
  if (!rules.LastSuccess(WorkKind::kRun, rules.target)) return "never";
  if (!rules.AgeOfLastSuccess(WorkKind::kRun)) return "unknown";
  return std::ranges::count(rules.Findings(), BackupProblem::kRunOverdue, &BackupFinding::problem) > 0 ? "old"
                                                                                                       : "recent";
}

Answer ReportOwnStorage(SettingsCommandParts parts, admin::op::NodeStorage request) {
  retention::DeletedExpiry* const deleted = parts.deleted;
  if (request.count) co_await deleted->Count();
  const BackupRules backups = parts.backup_rules();
  json::object report{{"hostname", parts.config->HostName()},
                      {"backup", StateOfLastBackup(backups)},
                      {"deleted_bytes", deleted->kept().bytes},
                      {"held_bytes", deleted->held().bytes}};
  if (const auto ended = backups.LastSuccess(WorkKind::kRun, backups.target))
    report["last_backup"] = admin::JsonTime(*ended);
  co_return report;
}

Answer ShowStorage(SettingsCommandParts parts, admin::op::StorageShow request) {
  const admin::EveryNode* const every_node = parts.accounts->every_node;
  std::vector<json::object> reports = co_await every_node->Run("node.storage", {{"count", request.count}});
  std::ranges::sort(reports, {}, [](const json::object& report) { return admin::StringIn(report, "hostname"); });
  const std::size_t nodes = every_node->nodes().size();
  co_return json::object{{"nodes", json::array(reports.begin(), reports.end())},
                         {"is_cluster", parts.cluster->member() != nullptr},
                         {"silent_nodes", nodes - std::min(nodes, reports.size())}};
}

}  // namespace

void AddSettingsCommands(const SettingsCommandParts& parts, admin::CommandTable* table) {
  table->Add<admin::op::SettingsShow>(ShowSettings, parts.config);
  table->Add<admin::op::StorageShow>(ShowStorage, parts);
  table->Add<admin::op::NodeStorage>(ReportOwnStorage, parts);
}

}  // namespace node
