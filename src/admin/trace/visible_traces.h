// Searches the history for somebody who may see only a part of it.
#pragma once

#include <string>
#include <vector>

#include <boost/json.hpp>

#include "admin/api/mail_viewer.h"
#include "admin/control/command_table.h"
#include "admin/trace/trace_view.h"

namespace admin::api {

struct VisibleTraces {
  std::vector<VisibleMail> mails;  // The newest first.
  bool has_more = false;
  boost::json::array silent_nodes;

  // As the result of trace.find.
  boost::json::object ToJson() &&;
};

// `question` has the arguments of trace.find. An account is also sought under its former addresses. A mail is found
// only by what the viewer sees of it. Hidden mails do not count toward the limit: they would crowd out the others, and
// "more" would tell that one of them matches.
//
// Thread: the node's shard. Borrows table and viewer. Errors: those of trace.find and of the store.
async::Task<base::Result<VisibleTraces>> FindVisibleTraces(const CommandTable* table, MailViewer* viewer,
                                                           boost::json::object question);

}  // namespace admin::api
