// posthorn dns: the DNS records that the domains of the configuration need, and whether they are there.
#pragma once

#include <string>
#include <vector>

#include <CLI/App.hpp>

#include "app/cli/dns/dns_lookup.h"
#include "app/cli/invocation.h"
#include "node/config/config.h"
#include "node/dns/dns_records.h"

namespace app {

// Needs no node. Holds what the options are parsed into. Owned by RunCommandLine.
class DnsSubcommand {
 public:
  DnsSubcommand(CLI::App* root, Invocation* invocation);

 private:
  int Run();
  int Print(const node::NodeConfig& config, const std::vector<std::string>& addresses) const;
  int Check(const node::NodeConfig& config, const std::vector<std::string>& addresses);
  void CheckRecords(const node::NodeConfig& config, const std::vector<std::string>& addresses, DnsLookup* lookup);
  // `what` is the record in words: "MX of example.org". Something bad sets the exit code.
  void Tell(const std::string& what, const node::DnsRecord* record, const node::DnsFinding& finding);

  Invocation* invocation_;
  std::vector<std::string> addresses_;
  std::string mail_server_;
  bool checks_ = false;
  int exit_code_ = 0;
};

// Those by which others know this machine. Empty where none is known.
std::vector<std::string> KnownAddresses(const node::NodeConfig& config);

}  // namespace app
