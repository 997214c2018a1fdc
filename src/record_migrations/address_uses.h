// Releases up to b5f4e977 let a domain's administrator name any address as the owner of a list, or as the receiver of
// sent copies. docs/design/operations.md, "Uses of addresses"
//
// Thread: the engine's.
#pragma once

#include <string>
#include <vector>

#include "accounts/site.h"

namespace record_migrations {

// Removes those settings that their authors could not make today, and writes an audit entry for each. If the audit log
// does not tell the author, a setting that leaves its domain goes if an administrator of that domain could not make it.
async::Task<base::Result<>> EndRefusedSettings(const accounts::Site* site);

// For `status`, during two weeks after the migration: a sentence for each removed setting that has not been set again,
// with the command that does so.
async::Task<base::Result<std::vector<std::string>>> WarningsOfEndedSettings(const accounts::Site* site);

}  // namespace record_migrations
