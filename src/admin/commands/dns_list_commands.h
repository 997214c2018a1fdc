// The commands that show, enable and disable the offered DNS lists.
#pragma once

#include "accounts/site.h"
#include "admin/control/command_table.h"
#include "filter/dnsbl/list_monitor.h"

namespace admin {

// `site` and `monitor` outlive the table's tasks.
void AddDnsListCommands(const accounts::Site* site, const filter::dnsbl::ListMonitor* monitor, CommandTable* table);

}  // namespace admin
