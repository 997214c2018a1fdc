// ReadRoutes: which way mail of each domain goes, and how the servers there are spoken to, as the configuration says.
#pragma once

#include <string>
#include <string_view>

#include "base/result.h"
#include "deliver/remote/next_hop_table.h"
#include "node/config/config.h"

namespace node {

// As deliver::NextHop::Parse, also with Postfix's notation of a server, "[HOST]:PORT", and kinds in any case. Errors:
// the same.
base::Result<deliver::NextHop> ParseHop(std::string_view text);

// The `tls` of a next hop that sets none: "required" for a login to another machine and for a public SMTP server, and
// otherwise "opportunistic".
std::string DefaultTlsOf(const NextHopConfig& named);
// Returns whether the hop is "opportunistic" although its default is "required".
bool HasWeakenedTls(const NextHopConfig& named);

// Of `mail.domains`, `deliver.routes` and [[next_hop]]; reads the files that the last one names, of certificate
// authorities and passwords. The queue needs it before it reads its log. Thread: any. Errors: kInvalid or those of such
// a file; a sentence that names the key.
base::Result<deliver::NextHopTable> ReadRoutes(const NodeConfig& config);

}  // namespace node
