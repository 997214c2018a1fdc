// posthorn filter good, bad, forget, senders: whose mail is always wanted, and whose never.
#pragma once

#include <string>

#include <CLI/App.hpp>
#include <boost/json/object.hpp>

#include "app/cli/invocation.h"

namespace app {

// After FilterSubcommands, whose group it adds to. Holds what the options are parsed into. Owned by RunCommandLine.
class FilterSendersSubcommands {
 public:
  FilterSendersSubcommands(CLI::App* root, Invocation* invocation);

 private:
  int Put(const std::string& opinion);
  int Forget();
  int List();
  boost::json::object ArgumentsOf() const;

  Invocation* invocation_;
  std::string sender_;
  std::string user_;
};

}  // namespace app
