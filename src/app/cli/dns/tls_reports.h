// posthorn tls-reports: what other servers have reported of TLS with this one. docs/reference/delivery.md
#pragma once

#include <string>
#include <vector>

#include <CLI/App.hpp>

#include "app/cli/invocation.h"
#include "deliver/tls_policy/received_reports.h"

namespace app {

// Needs no node. Holds what the options are parsed into. Owned by RunCommandLine.
class TlsReportsSubcommand {
 public:
  TlsReportsSubcommand(CLI::App* root, Invocation* invocation);

 private:
  int Run();
  // The exit code.
  int Read(const std::string& file);
  void PrintTables() const;
  void PrintJson() const;

  Invocation* invocation_;
  std::vector<std::string> files_;
  deliver::tls_policy::ReceivedReports reports_;
};

}  // namespace app
