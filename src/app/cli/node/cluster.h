// posthorn cluster: found a cluster, let nodes in and out, see who belongs to it and where mail lies.
#pragma once

#include <cstdint>
#include <string>

#include <CLI/App.hpp>

#include "app/cli/invocation.h"

namespace app {

// An answer to cluster.status in one line.
std::string ClusterLine(const boost::json::object& status);
// The first sentence of that answer, or of one to status.
void PrintSummary(const Invocation& invocation, const boost::json::object& status);

// Holds what the options are parsed into. Owned by RunCommandLine.
class ClusterSubcommands {
 public:
  ClusterSubcommands(CLI::App* root, Invocation* invocation);

 private:
  void AddNodeCommands(CLI::App* group);

  int Init();
  int Token();
  int Join();
  int Status();
  int Config();
  int Share();
  int Map();
  int Plan();
  int Weight();
  int Drain();
  int Undrain();
  int Remove();
  int Force();

  Invocation* invocation_;
  std::string address_;
  std::string token_;
  std::string key_;
  std::uint32_t node_ = 0;
  std::uint32_t weight_ = 0;
  std::uint32_t partitions_ = 0;
  bool yes_ = false;
  bool begins_empty_ = false;
};

}  // namespace app
