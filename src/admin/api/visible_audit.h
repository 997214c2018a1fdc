// The audit log for a caller who is no administrator. docs/design/accounts.md, "What an answer shows"
#pragma once

#include <string>

#include <boost/json/array.hpp>

#include "admin/api/mail_viewer.h"
#include "admin/control/command_table.h"

namespace admin::api {

// Returns those rows of audit.list that the viewer may see, and that have `text` in what is shown of them. The rows
// name no address of another domain apart from their actor, and no reason for a failure.
//
// Thread: the node's shard. Borrows table and viewer. Errors: those of the store.
async::Task<base::Result<boost::json::array>> CutAuditEntriesDown(const CommandTable* table, MailViewer* viewer,
                                                                  boost::json::array entries, std::string text);

}  // namespace admin::api
