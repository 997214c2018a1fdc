// The check that a request names only arguments that its operation has.
#pragma once

#include <boost/json/object.hpp>

#include "admin/operations/operation.h"
#include "base/result.h"

namespace admin {

// Errors: kInvalid, which names the first unknown argument.
base::Result<> CheckArgumentNames(const op::Operation& operation, const boost::json::object& arguments);

}  // namespace admin
