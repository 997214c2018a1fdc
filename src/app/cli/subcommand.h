// Subcommand: a command of the program, described by a table. Its options follow from the declaration of the operation
// that it calls. The tables do not depend on the parser, CLI11, which is slow to compile.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <boost/json/object.hpp>

#include "admin/control/control_client.h"
#include "admin/operations/operation.h"
#include "app/cli/invocation.h"
#include "app/cli/pages.h"

namespace app {

namespace op = admin::op;

// An option or positional argument that the declaration does not give.
struct CommandOption {
  enum class Kind : std::uint8_t {
    kText,
    kTexts,  // It may be repeated, or have commas.
    kWords,  // The same, but commas mean nothing.
    kFlag,
    kFlagOff,  // It sets the argument to false.
    kInteger,
    kIntegers,
    kNumber,  // An integer, or "none" for 0.
    kSize,    // The same with a unit: "2GiB".
  };

  std::string_view spelling;  // As op::Label::option.
  std::string_view argument;
  Kind kind;
  std::string_view help;
  std::vector<const char*> excludes{};  // Other options of the command.
  const char* needs = nullptr;
  const char* heading = nullptr;  // In --help.
  std::vector<std::string> choices{};
  std::uint32_t min = 0;  // Of kInteger, if `max` is set.
  std::uint32_t max = 0;
  std::string (*check)(const std::string& text) = nullptr;  // Returns what is wrong with the value, or nothing.
  bool is_required = false;
  const char* fallback = nullptr;  // The default of a kText or a kInteger, which --help shows.
};

// --yes, which CommandCall::Confirm() obeys.
CommandOption YesOption();

// One run of a subcommand. It connects to the node when that is first needed.
struct CommandCall {
  const Invocation& invocation;
  const op::Operation& operation;
  boost::json::object arguments;  // Of all options that were given or have a default.
  int exit_code = kExitOk;        // Unless the run returns an error.
  std::optional<admin::ControlClient> connection{};

  std::string Text(std::string_view name) const { return TextOf(arguments, name); }
  bool Flag(std::string_view name) const { return FlagOf(arguments, name); }
  std::uint64_t Number(std::string_view name) const { return NumberOf(arguments, name); }
  // Those of `arguments` that the operation has.
  boost::json::object Declared() const;

  base::Result<admin::ControlClient*> Node();
  // Calls the operation with Declared(), or with other arguments, or another operation.
  base::Result<boost::json::object> Call() { return Call(Declared()); }
  base::Result<boost::json::object> Call(boost::json::object given) { return Call(operation.name, std::move(given)); }
  base::Result<boost::json::object> Call(std::string_view other, boost::json::object given);
  // Asks on the terminal, unless --yes was given.
  base::Result<> Confirm(const std::string& question) const;

  // Prints what is wrong with the command line, and sets the exit code for that.
  base::Result<> Misused(const std::string& why);
  // Prints the error, and sets an exit code that only this command has.
  base::Result<> FailWith(int code, const base::Error& error);

  // With --json it prints the result and returns true.
  bool PrintsJson(const boost::json::object& result) const;
  // Prints the result with --json, and otherwise the lines, made printable.
  base::Result<> Report(const boost::json::object& result, const std::string& lines) const;
  // Its "warnings", and one for its "silent_nodes".
  void PrintWarnings(const boost::json::object& result) const;
};

struct Subcommand {
  // Its error is printed, and gives the exit code.
  using Run = std::function<base::Result<>(CommandCall*)>;

  std::string_view name;
  op::Operation operation;            // Its summary is the description.
  std::vector<const char*> examples;  // What follows the command's name.
  Run run;
  std::vector<CommandOption> options{};
  std::string_view footer = "{}";  // "{}" stands for the examples.
  std::vector<Subcommand> below{};
  const char* heading = nullptr;  // The --help of its group lists it under this heading.
};

// A heading in --help, with the names of the commands or options that stand under it.
struct HelpTopic {
  const char* heading;
  std::vector<const char*> names;
};

// For Subcommand::operation: one with its own summary or with another, or only a description.
template <class Op>
op::Operation Of(std::string_view description = Op::kDeclaration.summary) {
  op::Operation operation = op::Describe<Op>();
  operation.summary = description;
  return operation;
}
op::Operation About(std::string_view description);

// Without examples it shows the first of each command.
Subcommand Group(const char* name, const char* description, std::vector<Subcommand> below,
                 std::vector<const char*> examples = {}, std::string_view footer = "{}");

// Gives the commands the headings and the order of `topics`. Commands that no topic names come last.
std::vector<Subcommand> ByTopic(std::vector<Subcommand> commands, const std::vector<HelpTopic>& topics);

// A column of a list. `cell` gives its text; without one it is the member `name`, whatever its type.
struct ListColumn {
  const char* title;
  const char* name;
  std::string (*cell)(const boost::json::object& row, std::string_view name) = nullptr;
  bool is_right_aligned = false;
};

std::string BytesCell(const boost::json::object& row, std::string_view name);
// These two are empty for 0.
std::string SizeCell(const boost::json::object& row, std::string_view name);
std::string LimitCell(const boost::json::object& row, std::string_view name);
std::string TimeCell(const boost::json::object& row, std::string_view name);

// The usual ways to run. Each calls the operation, and with --json prints the result, or each row, as it is.

// Prints the lines that `tell` makes of the result, and its "warnings".
Subcommand::Run Tell(std::function<std::string(const boost::json::object&)> tell);
// The same with "{member}" in `text` replaced.
Subcommand::Run Say(const char* text);
Subcommand::Run PrintWith(void (*print)(const Invocation&, const boost::json::object&));
// Prints the members of the result that are not empty, one a line.
Subcommand::Run Show(std::vector<ListColumn> members);
// Prints the rows of the member `rows` as a table, or else `none`. It follows "next", up to the argument "limit".
Subcommand::Run Table(const char* rows, std::vector<ListColumn> columns, const char* none = "there is none");

// Adds the command, and those below it that the invocation declares. It borrows the invocation.
void AddSubcommand(CLI::App* parent, Invocation* invocation, Subcommand command);

}  // namespace app
