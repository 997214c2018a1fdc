// What the DNS says of the host name that `posthorn setup` was given, so that a wrong letter shows at once.
#pragma once

#include <string>

namespace app {

// One sentence: its addresses and whether they lead back to it, that it has none, or why that is not known. Asks the
// machine's DNS servers, and blocks no longer than the resolver's deadlines.
std::string DescribeHostname(const std::string& hostname);

}  // namespace app
