// What `posthorn dns` tells of signing keys. Only the running node has them.
#pragma once

#include <string>
#include <vector>

#include "app/cli/invocation.h"
#include "base/result.h"
#include "node/dns/dns_records.h"

namespace app {

struct DkimRecords {
  bool are_known = false;                // A node answered.
  std::vector<node::DnsRecord> records;  // Of keys that sign, or wait for theirs.
  std::vector<std::string> without_key;  // Domains whose mail leaves unsigned.
};
DkimRecords AskForDkimRecords(const Invocation& invocation);

// Lets the node make a key for the domain if it has none. It signs once the DNS has its record.
base::Result<> AddMissingDkimKey(const Invocation& invocation, const std::string& domain);
// So that a key whose record is there signs from now on.
void HaveDkimKeysChecked(const Invocation& invocation);

// What follows the other records: nothing if there is nothing to say.
std::string DkimInstructions(const DkimRecords& dkim);

}  // namespace app
