// posthorn sieve list|get|put|activate|remove|check|try. docs/guide/sieve.md
#pragma once

#include <string>
#include <string_view>

#include <CLI/App.hpp>
#include <boost/json/object.hpp>

#include "app/cli/invocation.h"
#include "base/result.h"

namespace app {

// Holds what the options of these commands are parsed into. Borrows root and invocation, which outlive it.
class SieveSubcommands {
 public:
  SieveSubcommands(CLI::App* root, Invocation* invocation);
  SieveSubcommands(const SieveSubcommands&) = delete;
  SieveSubcommands& operator=(const SieveSubcommands&) = delete;

 private:
  using Action = base::Result<> (SieveSubcommands::*)() const;
  CLI::App* Add(const char* name, const char* description, const char* example, Action action);
  CLI::App* AddForAccount(const char* name, const char* description, const char* example, Action action);
  void AddTry();

  base::Result<> List() const;
  base::Result<> Get() const;
  base::Result<> Put() const;
  base::Result<> Activate() const;
  base::Result<> Remove() const;
  base::Result<> Check() const;
  base::Result<> Try() const;

  // The text of the script file, once it has compiled.
  base::Result<std::string> ReadScript() const;
  base::Result<> CallWithName(std::string_view command, const std::string& done) const;
  void PrintDone(const std::string& done) const;

  Invocation* invocation_;
  CLI::App* group_;
  std::string address_;
  std::string name_;
  std::string script_path_;
  std::string mail_path_;
  std::string from_;
  std::string to_;
  bool activates_ = false;
  bool activates_none_ = false;
};

}  // namespace app
