// settings.show and storage.show: what the console's pages for settings, retention and backups show.
#pragma once

#include <functional>

#include "admin/accounts/parts.h"
#include "admin/control/command_table.h"
#include "cluster/member/cluster.h"
#include "node/backup/backup_rules.h"
#include "node/config/config.h"
#include "retention/deleted_expiry.h"

namespace node {

// All are borrowed, and outlive the table's tasks.
struct SettingsCommandParts {
  const NodeConfig* config = nullptr;
  const admin::AccountParts* accounts = nullptr;
  const cluster::member::Cluster* cluster = nullptr;
  retention::DeletedExpiry* deleted = nullptr;
  std::function<BackupRules()> backup_rules;
};

void AddSettingsCommands(const SettingsCommandParts& parts, admin::CommandTable* table);

}  // namespace node
