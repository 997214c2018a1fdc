// An account's out-of-office reply, for an entrance other than the commands. Thread: any.
#pragma once

#include <functional>

#include <boost/json/object.hpp>

#include "sieve/account/account_scripts.h"

namespace admin {

// As op::kVacation.
async::Task<base::Result<boost::json::object>> ReadVacationSettings(sieve::AccountScripts scripts);
// `edit` runs again after a conflict. Errors: its own, and those of the command vacation.set.
async::Task<base::Result<>> ChangeVacationSettings(sieve::AccountScripts scripts,
                                                   std::function<base::Result<>(boost::json::object*)> edit);

}  // namespace admin
