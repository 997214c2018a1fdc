// posthorn undelete
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include <CLI/App.hpp>
#include <boost/json/object.hpp>

#include "admin/control/control_client.h"
#include "app/cli/invocation.h"
#include "base/result.h"

namespace app {

// Holds what the options are parsed into. Borrows root and invocation, which outlive it.
class UndeleteSubcommands {
 public:
  UndeleteSubcommands(CLI::App* root, Invocation* invocation);
  UndeleteSubcommands(const UndeleteSubcommands&) = delete;
  UndeleteSubcommands& operator=(const UndeleteSubcommands&) = delete;

 private:
  CLI::App* AddCommand(CLI::App* group, const char* name, const char* description, const char* example);
  void AddList(CLI::App* group);
  void AddRestores(CLI::App* group);

  base::Result<> List(admin::ControlClient* node) const;
  base::Result<> RestoreMail(admin::ControlClient* node) const;
  base::Result<> RestoreFolder(admin::ControlClient* node) const;
  base::Result<> RestoreAccount(admin::ControlClient* node) const;
  // Repeats the command until nothing is left, and prints what all calls have done.
  base::Result<> Restore(admin::ControlClient* node, std::string_view command, boost::json::object arguments) const;

  Invocation* invocation_;
  std::string address_;
  std::string folder_;
  std::string time_;  // Of --since or --at.
  std::string from_;
  std::string subject_;
  std::string into_;
  std::vector<std::uint32_t> ids_;
  std::uint64_t limit_ = 50;
  bool with_expunged_ = false;
  bool is_dry_run_ = false;
};

}  // namespace app
