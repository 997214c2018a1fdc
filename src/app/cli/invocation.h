// Invocation: one run of the program: the options that all commands share, and what the chosen command will do.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <boost/json/object.hpp>

#include "admin/control/control_client.h"
#include "app/commands.h"
#include "base/result.h"

namespace CLI {  // NOLINT(readability-identifier-naming)
class App;
}

namespace app {

inline constexpr const char* kDefaultConfig = "/etc/posthorn/posthorn.toml";

// Owned by RunCommandLine; the subcommands borrow it.
class Invocation {
 public:
  explicit Invocation(Terminal terminal) : terminal_(terminal) {}
  Invocation(const Invocation&) = delete;
  Invocation& operator=(const Invocation&) = delete;

  // Restricts the commands that are declared to the parser to those whose names are among `words`.
  void DeclareOnly(std::vector<std::string_view> words) { declared_names_ = std::move(words); }
  bool Declares(std::string_view command) const;

  // Adds --config, --socket, --json and --progress.
  void AddOptions(CLI::App* root);
  // Makes `command` run `action` when it is chosen, and none of its subcommands is. The action returns the exit code,
  // or an error for Fail().
  void SetAction(CLI::App* command, std::function<base::Result<int>()> action);
  // Runs what was chosen; called after parsing.
  int Run();

  bool is_json() const { return is_json_; }
  bool wants_progress() const { return wants_progress_; }
  // The configuration file: --config, or the default one.
  std::string ConfigPath() const { return config_path_.empty() ? kDefaultConfig : config_path_; }
  // As --config.
  void SetConfigPath(std::string path) { config_path_ = std::move(path); }
  const Terminal& terminal() const { return terminal_; }
  std::ostream& out() const { return *terminal_.out; }

  // A connection to the node. Its socket: --socket, else the one in --config, else $POSTHORN_SOCKET, else the one in
  // the default configuration, else the default one.
  base::Result<admin::ControlClient> ConnectToNode() const;
  base::Result<std::string> SocketPath() const;
  // One call, over a connection of its own.
  base::Result<boost::json::object> CallNode(std::string_view command, boost::json::object arguments = {}) const;

  // Prints lines for people: what a terminal has no room for goes on in the next line. In a file each line stays whole.
  void Print(std::string_view text) const;
  // The same on the error stream, for what is no answer: warnings, notes.
  void Warn(std::string_view text) const;

  // Prints the error's sentence and returns the exit code that goes with it.
  int Fail(const base::Error& error) const;
  // Prints `object` on one line.
  int PrintJson(const boost::json::object& object) const;

 private:
  Terminal terminal_;
  std::optional<std::vector<std::string_view>> declared_names_;  // Without a value, all commands are declared.
  std::string config_path_;
  std::string socket_path_;
  bool is_json_ = false;
  bool wants_progress_ = false;
  std::function<base::Result<int>()> action_;
};

}  // namespace app
