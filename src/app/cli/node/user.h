// posthorn user add|passwd|remove|quota|values|list|sessions|kick
#pragma once

#include <string>
#include <vector>

#include <CLI/App.hpp>

#include "app/cli/invocation.h"
#include "app/cli/node/user_values.h"
#include "base/result.h"

namespace app {

// Holds what the options of these commands are parsed into. Borrows root and invocation, which outlive it.
class UserSubcommands {
 public:
  UserSubcommands(CLI::App* root, Invocation* invocation);
  UserSubcommands(const UserSubcommands&) = delete;
  UserSubcommands& operator=(const UserSubcommands&) = delete;

 private:
  CLI::App* AddCommand(CLI::App* group, const char* name, const char* description, const char* footer);
  void AddSessionCommands(CLI::App* group);
  int Add();
  int SetPassword();
  int Remove();
  int Quota();
  int List();
  int Sessions();
  int Kick();

  // Prints the answer of a command that ends sessions. `done` is its first line as text, and may be empty.
  int Report(const boost::json::object& answer, const std::string& done, const char* of_silent_nodes) const;
  base::Result<> ConfirmRemoval() const;
  base::Result<std::string> Password() const;
  base::Result<boost::json::object> CallWithPassword(const char* command) const;

  Invocation* invocation_;
  UserValuesSubcommand values_{invocation_};
  std::string address_;
  std::string bytes_max_;
  std::string mails_max_;
  std::string name_;
  std::string text_;
  std::vector<std::string> domains_;
  bool no_password_ = false;
  bool password_stdin_ = false;
  bool keep_sessions_ = false;
  bool keep_app_passwords_ = false;
  bool yes_ = false;
};

}  // namespace app
