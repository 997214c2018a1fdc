// posthorn acme: shows the certificates that the node obtains by itself, and renews them.
#pragma once

#include <string>

#include <CLI/App.hpp>
#include <boost/json/object.hpp>

#include "app/cli/invocation.h"

namespace app {

// Holds what the options are parsed into. Owned by RunCommandLine.
class AcmeSubcommands {
 public:
  AcmeSubcommands(CLI::App* root, Invocation* invocation);

 private:
  int Status() const;
  int Renew() const;
  void Print(const boost::json::object& status) const;

  Invocation* invocation_;
  std::string name_;
  bool wants_new_key_ = false;
};

}  // namespace app
