// `posthorn config`: what is wrong with a configuration and its tables, and where mail for an address goes by them.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include <CLI/App.hpp>

#include "app/cli/invocation.h"
#include "node/config/config.h"
#include "routing/address_book.h"
#include "routing/problem.h"

namespace app {

// All problems of the file, and of the tables, addresses and certificate that it names. Reads only.
std::vector<routing::Problem> CheckConfigFile(const std::string& path);

// Needs no node, but knows more with one. Owned by RunCommandLine.
class ConfigSubcommands {
 public:
  ConfigSubcommands(CLI::App* root, Invocation* invocation);

 private:
  int Check();
  // The node's accounts. Nothing without a node: nobody else knows them.
  std::optional<std::set<std::string>> AskForAccounts() const;
  // What needs the accounts to be known.
  void CheckAccounts(const node::NodeConfig& config, std::vector<routing::Problem>* problems,
                     std::vector<routing::Problem>* warnings) const;
  // `kind`: their name in JSON.
  void PrintProblems(const std::vector<routing::Problem>& found, std::string_view kind, std::string_view prefix) const;
  int Resolve();

  Invocation* invocation_;
  std::string address_;
};

}  // namespace app
