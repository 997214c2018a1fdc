// The operations that show the state of the site's backups, record an outcome, and start a backup or a drill.
#pragma once

#include <string>

#include <boost/json/object.hpp>

#include "admin/control/command_table.h"
#include "node/backup/backup_jobs.h"
#include "node/node.h"

namespace node {

void AddBackupStatusCommands(Node::Parts* parts);

// For `status` and `cluster status`, from memory.
boost::json::object BackupTimes(const Node::Parts& parts);

// As op::kBackupJob.
boost::json::object JobJson(const BackupJob& job);

// Has the node answer that can reach the configured target. Errors: also kNotFound (there is no such target).
admin::Answer AskNodeOfTarget(Node::Parts* parts, std::string call, admin::Arguments arguments);

}  // namespace node
