// Answers for a caller who is no administrator. docs/design/accounts.md, "What an answer shows"
#pragma once

#include <boost/json/object.hpp>

#include "admin/api/mail_viewer.h"
#include "admin/control/command_table.h"

namespace admin::api {

// Runs an operation that the viewer is permitted to run, and removes from its result what the viewer may not see: see
// op::Audience and op::View. Hidden rows match no filter, fill no page and give no cursor, however many they are.
//
// Thread: the node's shard. Borrows table, operation and viewer. Errors: those of the operation and of the store.
Answer RunForViewer(const CommandTable* table, const op::Operation* operation, MailViewer* viewer,
                    boost::json::object arguments, Caller caller);

}  // namespace admin::api
