// posthorn dkim [list]|add|check|roll|remove: the keys that sign the mail of our domains.
#pragma once

#include <string>

#include <CLI/App.hpp>

#include "app/cli/invocation.h"
#include "base/result.h"

namespace app {

// Holds what the options of these commands are parsed into. Borrows root and invocation, which outlive it.
class DkimSubcommands {
 public:
  DkimSubcommands(CLI::App* root, Invocation* invocation);
  DkimSubcommands(const DkimSubcommands&) = delete;
  DkimSubcommands& operator=(const DkimSubcommands&) = delete;

 private:
  int List();
  int Add();
  int Check();
  int Roll();
  int Remove();

  // Prints the answer's keys as JSON, each on a line.
  int PrintKeys(const boost::json::object& answer) const;

  Invocation* invocation_;
  std::string domain_;
  std::string selector_;
  std::string key_file_;
  bool ed25519_ = false;
  bool now_ = false;
  bool yes_ = false;
};

}  // namespace app
