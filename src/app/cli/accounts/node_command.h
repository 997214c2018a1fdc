// NodeCommand: a subcommand that is one command of the control protocol, described by a table.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <CLI/CLI.hpp>
#include <boost/json.hpp>

#include "admin/control/control_client.h"
#include "app/cli/invocation.h"

namespace app {

// An option, or a positional argument, and the argument of the command that it gives.
struct CommandOption {
  enum class Kind : std::uint8_t {
    kText,
    kTexts,  // It may be repeated, or have commas.
    kFlag,
    kFlagOff,  // It sets the argument to false.
    kNumber,   // "none" is 0.
    kSize,     // "2GiB", or "none".
  };

  const char* name;  // "--domain", or "ADDRESS". A positional argument is required, unless its name is in brackets.
  const char* argument;
  Kind kind;
  const char* help;
  const char* type_name = "";
};

// A column of a list. `cell` gives its text; without one it is the member `name`, whatever its type.
struct ListColumn {
  const char* title;
  const char* name;
  std::string (*cell)(const boost::json::object& row, std::string_view name) = nullptr;
};

struct NodeCommand {
  using Run = std::function<base::Result<>(const Invocation&, admin::ControlClient*, boost::json::object arguments)>;

  const char* name;
  const char* description;
  std::vector<const char*> examples;  // What follows the command's name.
  std::vector<CommandOption> options;
  Run run;
};

// The three usual ways to run. With --json each prints the answer, or each row, as it is.
// Calls the command, and prints the lines that `tell` makes of its answer, and its "warnings".
NodeCommand::Run Tell(const char* command, std::function<std::string(const boost::json::object&)> tell);
// Prints the members of the answer that are not empty, one a line.
NodeCommand::Run Show(const char* command, std::vector<ListColumn> members);
// Prints the rows of the member `rows` as a table. With `is_paged` it follows "next", up to the argument "limit".
NodeCommand::Run Table(const char* command, const char* rows, std::vector<ListColumn> columns, bool is_paged = true);

std::string SizeCell(const boost::json::object& row, std::string_view name);
std::string LimitCell(const boost::json::object& row, std::string_view name);
std::string TimeCell(const boost::json::object& row, std::string_view name);

// Adds the commands to `group`, which they are named after. Borrows the invocation.
void AddNodeCommands(CLI::App* group, Invocation* invocation, const std::vector<NodeCommand>& commands);
// The same with a new group below `parent`.
void AddNodeCommandGroup(CLI::App* parent, Invocation* invocation,
                         std::pair<const char*, const char*> name_and_description,
                         const std::vector<NodeCommand>& commands);

}  // namespace app
