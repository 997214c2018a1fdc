#include "node/console/console_wiring.h"

#include <functional>
#include <memory>

#include "node/accounts/account_service.h"
#include "node/backup/backup_service.h"
#include "node/console/console_service.h"
#include "node/console/settings_commands.h"
#include "node/console/site_commands.h"
#include "node/node_parts.h"
#include "node/safety/safety_commands.h"
#include "node/storage/retention.h"

namespace node {

void MakeConsoleService(Node::Parts* parts) {
  parts->console = std::make_unique<ConsoleService>(ConsoleService::World{.config = &parts->config,
                                                                          .accounts = parts->accounts.get(),
                                                                          .volume = parts->volume.get(),
                                                                          .queue = parts->queue.get()});
  ConsoleService* const made = parts->console.get();
  parts->services.Add(service::Phase::kSiteWork, made);
  parts->authenticator->SetLoginWatcher(std::bind_front(&ConsoleService::SeeLogin, made));
  parts->smtp_services.on_accepted = std::bind_front(&ConsoleService::SeeAccepted, made);
  parts->smtp_services.on_refused = std::bind_front(&ConsoleService::SeeRefused, made);
}

void AddConsoleCommands(Node::Parts* parts) {
  admin::CommandTable* const table = parts->commands->table();
  const admin::AccountParts* const command_parts = parts->accounts->command_parts();
  parts->console->AddCommands(table, parts->commands->users(), parts->imap_services.mail.labels);
  AddSettingsCommands({.config = &parts->config,
                       .accounts = command_parts,
                       .cluster = parts->cluster.get(),
                       .deleted = parts->retention->deleted(),
                       .backup_rules = [parts] { return parts->backups->Rules(); }},
                      table);
  AddSiteCommands({.config = &parts->config, .accounts = command_parts, .fresh_resolver = parts->fresh_resolver},
                  table);
  AddSafetyCommands(parts, std::bind_front(&ConsoleService::ReadReports, parts->console.get()));
}

}  // namespace node
