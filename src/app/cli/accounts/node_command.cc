#include "app/cli/accounts/node_command.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "app/cli/pages.h"
#include "app/cli/text.h"
#include "base/printable.h"
#include "base/size.h"
#include "node/config/config.h"

namespace app {
namespace {

namespace json = boost::json;
using base::Result;
using Kind = CommandOption::Kind;

// "posthorn user app-password"
std::string WordsOf(const CLI::App* command) {
  return command->get_parent() == nullptr ? command->get_name()
                                          : WordsOf(command->get_parent()) + " " + command->get_name();
}

std::string ExamplesOf(const CLI::App* group, std::span<const NodeCommand> commands, std::size_t each_max) {
  std::string lines;
  for (const NodeCommand& command : commands) {
    for (const char* const example : std::span(command.examples).first(std::min(each_max, command.examples.size()))) {
      lines += fmt::format("\n  {} {}{}{}", WordsOf(group), command.name, *example == '\0' ? "" : " ", example);
    }
  }
  return (std::ranges::count(lines, '\n') == 1 ? "Example:" : "Examples:") + lines;
}

std::uint64_t NumberOfOption(const CommandOption& option, const std::string& text) {
  if (text == "none") return 0;
  const Result<std::uint64_t> number = base::ParseSize(text);
  const bool has_unit = text.find_first_not_of("0123456789") != std::string::npos;
  if (number && (option.kind == Kind::kSize || !has_unit)) return *number;
  throw CLI::ValidationError(
      option.name, option.kind == Kind::kSize ? "must be a size, such as 2GiB, or none" : "must be a number, or none");
}

void AddCommandOption(CLI::App* command, const CommandOption& option, const std::shared_ptr<json::object>& arguments) {
  std::string name = option.name;
  const bool is_required = !name.starts_with('-') && !name.starts_with('[');
  std::erase_if(name, [](char c) { return c == '[' || c == ']'; });
  if (option.kind == Kind::kFlag || option.kind == Kind::kFlagOff) {
    command->add_flag_callback(
        name, [option, arguments] { (*arguments)[option.argument] = option.kind == Kind::kFlag; }, option.help);
    return;
  }
  const auto set_texts = [option, arguments](const std::vector<std::string>& texts) {
    (*arguments)[option.argument] = json::array(texts.begin(), texts.end());
  };
  const auto set_one = [option, arguments](const std::string& text) {
    (*arguments)[option.argument] =
        option.kind == Kind::kText ? json::value(json::string(text)) : json::value(NumberOfOption(option, text));
  };
  CLI::Option* const added =
      option.kind == Kind::kTexts
          ? command->add_option_function<std::vector<std::string>>(name, set_texts, option.help)->delimiter(',')
          : command->add_option_function<std::string>(name, set_one, option.help);
  // So that a positional argument may follow the option.
  if (option.kind == Kind::kTexts && name.starts_with('-')) added->allow_extra_args(false);
  added->type_name(option.type_name)->required(is_required);
}

std::string CellOf(const json::object& row, const ListColumn& column) {
  if (column.cell != nullptr) return column.cell(row, column.name);
  const json::value* const value = row.if_contains(column.name);
  if (value != nullptr && value->is_bool()) return value->get_bool() ? "yes" : "no";
  if (value != nullptr && value->is_number()) return std::to_string(NumberOf(row, column.name));
  if (value != nullptr && value->is_array()) return fmt::format("{}", fmt::join(TextsOf(row, column.name), ", "));
  return TextOf(row, column.name);
}

}  // namespace

NodeCommand::Run Tell(const char* command, std::function<std::string(const json::object&)> tell) {
  return [command, tell = std::move(tell)](const Invocation& invocation, admin::ControlClient* node,
                                           json::object arguments) -> Result<> {
    ASSIGN_OR_RETURN(const json::object answer, node->Call(command, std::move(arguments)));
    if (invocation.is_json()) {
      invocation.PrintJson(answer);
      return {};
    }
    invocation.out() << base::ReplaceUnprintable(tell(answer), "?", "\n") << '\n';
    for (const std::string& warning : TextsOf(answer, "warnings"))
      invocation.Warn("warning: " + Printable(warning) + "\n");
    if (const std::uint64_t silent = NumberOf(answer, "silent_nodes"); silent > 0) {
      invocation.Warn(fmt::format(
          "warning: {} of the cluster's nodes did not answer, and sessions there may still be open\n", silent));
    }
    return {};
  };
}

NodeCommand::Run Show(const char* command, std::vector<ListColumn> members) {
  return Tell(command, [members = std::move(members)](const json::object& answer) {
    std::vector<std::string> lines;
    for (const ListColumn& member : members) {
      const std::string text = CellOf(answer, member);
      if (!text.empty()) lines.push_back(fmt::format("{:<18} {}", member.title, Printable(text)));
    }
    return fmt::format("{}", fmt::join(lines, "\n"));
  });
}

NodeCommand::Run Table(const char* command, const char* rows, std::vector<ListColumn> columns, bool is_paged) {
  return [=](const Invocation& invocation, admin::ControlClient* node, json::object arguments) -> Result<> {
    std::vector<TextTable::Column> titles;
    for (const ListColumn& column : columns) titles.push_back({column.title});
    TextTable table(std::move(titles));
    const auto show = [&](const json::object& row) {
      if (invocation.is_json()) {
        invocation.PrintJson(row);
        return;
      }
      std::vector<std::string> cells;
      for (const ListColumn& column : columns) cells.push_back(CellOf(row, column));
      table.AddRow(std::move(cells));
    };
    if (is_paged) {
      PagedCommand paged{.command = command, .rows = rows, .page_size = 200, .rows_max = NumberOf(arguments, "limit")};
      paged.arguments = std::move(arguments);
      RETURN_IF_ERROR(ForEachRowOrWarn(invocation, node, std::move(paged), show));
    } else {
      ASSIGN_OR_RETURN(const json::object answer, node->Call(command, std::move(arguments)));
      std::ranges::for_each(RowsOf(answer, rows), show);
    }
    if (!invocation.is_json()) invocation.out() << (table.size() == 0 ? "there is none\n" : table.ToString());
    return {};
  };
}

std::string SizeCell(const json::object& row, std::string_view name) {
  return NumberOf(row, name) == 0 ? "" : ReadableBytes(NumberOf(row, name));
}

std::string LimitCell(const json::object& row, std::string_view name) {
  return NumberOf(row, name) == 0 ? "" : std::to_string(NumberOf(row, name));
}

std::string TimeCell(const json::object& row, std::string_view name) {
  return LocalTimeOf(row, name, "%Y-%m-%d %H:%M:%S");
}

void AddNodeCommands(CLI::App* group, Invocation* invocation, const std::vector<NodeCommand>& commands) {
  for (const NodeCommand& command : commands) {
    CLI::App* const added = group->add_subcommand(command.name, command.description);
    added->footer(ExamplesOf(group, std::span(&command, 1), SIZE_MAX));
    const auto arguments = std::make_shared<json::object>();  // Owners: the options, and the action.
    for (const CommandOption& option : command.options) AddCommandOption(added, option, arguments);
    invocation->SetNodeAction(added, [invocation, run = command.run, arguments](admin::ControlClient* node) {
      return run(*invocation, node, *arguments);
    });
  }
}

void AddNodeCommandGroup(CLI::App* parent, Invocation* invocation,
                         std::pair<const char*, const char*> name_and_description,
                         const std::vector<NodeCommand>& commands) {
  CLI::App* const group = parent->add_subcommand(name_and_description.first, name_and_description.second);
  group->require_subcommand(1);
  group->footer(ExamplesOf(group, commands, 1));
  AddNodeCommands(group, invocation, commands);
}

}  // namespace app
