// posthorn user values
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include <CLI/App.hpp>
#include <boost/json/object.hpp>

#include "admin/control/control_client.h"
#include "app/cli/invocation.h"
#include "base/result.h"

namespace app {

// Holds what the options of the command are parsed into. Borrows the invocation, which outlives it.
class UserValuesSubcommand {
 public:
  explicit UserValuesSubcommand(Invocation* invocation) : invocation_(invocation) {}
  UserValuesSubcommand(const UserValuesSubcommand&) = delete;
  UserValuesSubcommand& operator=(const UserValuesSubcommand&) = delete;

  // `group` is that of `posthorn user`.
  void AddTo(CLI::App* group);

 private:
  base::Result<> Run() const;
  base::Result<> List(admin::ControlClient* node) const;
  base::Result<> Get(admin::ControlClient* node) const;
  base::Result<> Change(admin::ControlClient* node) const;

  Invocation* invocation_;
  std::string address_;
  std::string prefix_;
  // The name of the value; at most one of the three is given.
  std::optional<std::string> get_;
  std::optional<std::string> set_;
  std::optional<std::string> remove_;
  std::optional<std::uint64_t> if_revision_;
};

}  // namespace app
