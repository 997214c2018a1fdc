// The ManageSieve commands that work on the scripts of an account (RFC 5804 §2.5 to §2.12).
#pragma once

#include <string>

#include "async/asio.h"
#include "base/result.h"
#include "managesieve/proto/command.h"
#include "managesieve/server/settings.h"

namespace managesieve {

// Returns the whole response, also if it is NO. Errors: our own, which may pass.
async::Task<base::Result<std::string>> RunScriptCommand(const Services* services, sieve::AccountScripts scripts,
                                                        Command command);

}  // namespace managesieve
