// The arguments of trace.find as a query of the history.
#pragma once

#include <vector>

#include <boost/json/object.hpp>

#include "admin/operations/queue.h"
#include "base/result.h"
#include "history/finder.h"
#include "store/site_table.h"

namespace admin {

// Errors: kInvalid (the request has no criterion).
base::Result<history::Query> QueryOf(const op::TraceFind& request);

// `question` has the arguments of trace.find. Returns it, and if it asks for a whole domain, also a question for each
// other name that this domain has had.
std::vector<boost::json::object> UnderAllDomainNames(const store::SiteTable& table,
                                                     const boost::json::object& question);

// Makes `question` ask for the page that follows the row `oldest`. The pages overlap.
void AskForOlderMails(const boost::json::object& oldest, boost::json::object* question);

}  // namespace admin
