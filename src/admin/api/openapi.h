// The OpenAPI 3.0 document of the HTTP API, made from the declarations of the operations.
#pragma once

#include <string_view>

#include <boost/json.hpp>

#include "admin/control/command_table.h"

namespace admin::api {

boost::json::object OpenApiDocument(const CommandTable& table, std::string_view version);

}  // namespace admin::api
