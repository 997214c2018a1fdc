// The subcommands that are described by tables, each defined in the file of its area.
#pragma once

#include "app/cli/subcommand.h"

namespace app {

// The commands and groups of `posthorn`.
Subcommand AclSubcommand();
Subcommand CalendarSubcommand();
Subcommand AcmeSubcommand();
Subcommand AliasSubcommand();
Subcommand AppPasswordSubcommand();
Subcommand AuditSubcommand();
Subcommand ClusterSubcommand();
Subcommand ComplianceSubcommand();
Subcommand ConfigSubcommand();
Subcommand DkimSubcommand();
Subcommand DnsSubcommand();
Subcommand DomainSubcommand();
Subcommand ExportSubcommand();
Subcommand FilterSubcommand();
Subcommand ForwardingSubcommand();
Subcommand HoldSubcommand();
Subcommand ImportSubcommand();
Subcommand MailingListSubcommand();
Subcommand MigrateSubcommand();
Subcommand OutOfOfficeSubcommand();
Subcommand PolicySubcommand();
Subcommand QuarantineSubcommand();
Subcommand ScheduledSubcommand();
Subcommand QueueSubcommand();
Subcommand ReloadSubcommand();
Subcommand RoleSubcommand();
Subcommand SafetySubcommand();
Subcommand SearchSubcommand();
Subcommand SendAsSubcommand();
Subcommand SieveSubcommand();
Subcommand StatusSubcommand();
Subcommand TeamSubcommand();
Subcommand TlsReportsSubcommand();
Subcommand TokenSubcommand();
Subcommand TraceSubcommand();
Subcommand UndeleteSubcommand();
Subcommand UserSubcommand();
Subcommand WithdrawSubcommand();

// Parts of those groups.
Subcommand FilterLearnSubcommand();
Subcommand FilterReplaySubcommand();
Subcommand UserValuesSubcommand();
void AppendPersonSubcommands(std::vector<Subcommand>* commands);
void AppendQueueChangeSubcommands(std::vector<Subcommand>* commands);
void AppendRecoverySubcommands(std::vector<Subcommand>* commands);
void AppendFloodSubcommands(std::vector<Subcommand>* commands);
void AppendSenderSubcommands(std::vector<Subcommand>* commands);

}  // namespace app
