// The page of the cluster as HTML. A pure function.
#pragma once

#include <string>
#include <string_view>

#include <boost/json/object.hpp>

#include "base/result.h"

namespace admin {

// `status`: the answer to cluster.status, or why there is none.
std::string ClusterHtml(const base::Result<boost::json::object>& status, std::string_view hostname,
                        std::string_view now);

}  // namespace admin
