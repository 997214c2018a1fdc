// How the operator hears of backups without asking: log events and metrics.
#pragma once

#include "node/backup/backup_record.h"
#include "node/backup/backup_rules.h"
#include "node/node.h"

namespace node {

void LogOutcome(const WorkOutcome& outcome);
void LogProblem(const BackupFinding& finding);

// They read `parts->backups` when they are asked for.
void AddBackupMetrics(Node::Parts* parts);

}  // namespace node
