// How the operator hears of backups without asking: log events and metrics.
#pragma once

#include "base/metrics.h"
#include "node/backup/backup_record.h"
#include "node/backup/backup_rules.h"

namespace node {

class BackupService;

void LogOutcome(const WorkOutcome& outcome);
void LogProblem(const BackupFinding& finding);

// The metrics read `backups` when they are asked for.
void AddBackupMetrics(base::MetricsRegistry* metrics, const BackupService* backups);

}  // namespace node
