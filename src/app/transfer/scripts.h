// The Sieve scripts of an account in an import or export. docs/reference/migration.md
#pragma once

#include <string>

#include "app/transfer/import.h"
#include "app/transfer/node.h"
#include "base/result.h"

namespace app {

// Takes Dovecot's scripts from options.sieve_home. One that the account has already is left as it is, so a repeated
// import undoes no change that the user has made here. What cannot be taken is told, and counted in the report.
// Errors: those of the node.
base::Result<> ImportScripts(TransferNode* node, const ImportOptions& options, const ImportRun::Listener& tell,
                             ImportReport* report);

base::Result<> ExportScripts(TransferNode* node, const std::string& address, const std::string& maildir);

}  // namespace app
