#include "app/cli/subcommand.h"

#include <algorithm>
#include <memory>
#include <utility>

#include <CLI/CLI.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "admin/operations/result_warnings.h"
#include "app/cli/hint.h"
#include "app/cli/password.h"
#include "app/cli/text.h"
#include "base/check.h"
#include "base/printable.h"
#include "base/size.h"

namespace app {
namespace {

namespace json = boost::json;
using base::Result;
using Kind = CommandOption::Kind;

// Owners: the callbacks of the parser.
struct ParsedCommand {
  Subcommand command;
  json::object arguments;
};

std::string FooterOfCommand(const CLI::App* app, const Subcommand& command) {
  std::string lines;
  const auto add = [&lines](const std::string& words, std::string_view example) {
    lines += fmt::format("\n  {}{}{}", words, example.empty() ? "" : " ", example);
  };
  for (const char* const example : command.examples) add(PathOf(*app), example);
  for (const Subcommand& below : command.below) {
    if (command.examples.empty()) add(fmt::format("{} {}", PathOf(*app), below.name), below.examples.front());
  }
  return fmt::format(fmt::runtime(command.footer),
                     (std::ranges::count(lines, '\n') == 1 ? "Example:" : "Examples:") + lines);
}

Kind KindOfArgument(const op::Argument& argument) {
  const bool is_list = argument.type.list_depth > 0;
  if (argument.type.kind == op::Type::Kind::kBoolean) return Kind::kFlag;
  if (argument.type.kind != op::Type::Kind::kInteger) return is_list ? Kind::kTexts : Kind::kText;
  if (!argument.option.starts_with('-')) return is_list ? Kind::kIntegers : Kind::kInteger;
  return argument.is_size ? Kind::kSize : Kind::kNumber;
}

// The command's own options stand before the declared named ones, and replace those with the same spelling.
std::vector<CommandOption> OptionsOfCommand(const Subcommand& command) {
  std::vector<CommandOption> options;
  for (const op::Argument& argument : command.operation.arguments) {
    if (argument.option.empty()) continue;
    const auto own = std::ranges::find(command.options, argument.option, &CommandOption::spelling);
    if (own != command.options.end()) continue;
    options.push_back({argument.option, argument.name, KindOfArgument(argument), argument.help});
    options.back().is_required = argument.is_required && argument.option.starts_with('-');
  }
  const auto named =
      std::ranges::find_if(options, [](const CommandOption& one) { return one.spelling.starts_with('-'); });
  options.insert(named, command.options.begin(), command.options.end());
  return options;
}

std::uint64_t NumberOfOption(const CommandOption& option, const std::string& text) {
  if (text == "none") return 0;
  const Result<std::uint64_t> number = base::ParseSize(text);
  const bool has_unit = text.find_first_not_of("0123456789") != std::string::npos;
  if (number && (option.kind == Kind::kSize || !has_unit)) return *number;
  throw CLI::ValidationError(
      std::string(option.spelling.substr(0, option.spelling.find(' '))),
      option.kind == Kind::kSize ? "must be a size, such as 2GiB, or none" : "must be a number, or none");
}

CLI::Option* AddOptionOfKind(CLI::App* app, const std::string& name, const CommandOption& option,
                             json::object* arguments) {
  const std::string help(option.help);
  const auto set = [arguments, key = option.argument](json::value value) { (*arguments)[key] = std::move(value); };
  using Words = std::vector<std::string>;
  using Integers = std::vector<std::uint64_t>;
  switch (option.kind) {
    case Kind::kFlag:
    case Kind::kFlagOff:
      return app->add_flag_callback(name, [set, is_on = option.kind == Kind::kFlag] { set(is_on); }, help);
    case Kind::kTexts:
    case Kind::kWords:
      return app->add_option_function<Words>(
          name, [set](const Words& all) { set(json::array(all.begin(), all.end())); }, help);
    case Kind::kIntegers:
      return app->add_option_function<Integers>(
          name, [set](const Integers& all) { set(json::array(all.begin(), all.end())); }, help);
    case Kind::kInteger:
      return app->add_option_function<std::uint64_t>(name, set, help);
    default:
      return app->add_option_function<std::string>(
          name,
          [set, option](const std::string& text) {
            set(option.kind == Kind::kText ? json::value(json::string(text))
                                           : json::value(NumberOfOption(option, text)));
          },
          help);
  }
}

CLI::Option* AddCommandOption(CLI::App* app, const CommandOption& option, json::object* arguments) {
  const std::size_t space = std::min(option.spelling.find(' '), option.spelling.size());
  std::string name(option.spelling.substr(0, space));
  const std::string value_name(option.spelling.substr(std::min(space + 1, option.spelling.size())));
  const bool is_required = option.is_required || (!name.starts_with('-') && !name.starts_with('['));
  std::erase_if(name, [](char c) { return c == '[' || c == ']'; });
  CLI::Option* const added =
      AddOptionOfKind(app, name, option, arguments)->type_name(value_name)->required(is_required);
  if (option.kind == Kind::kTexts) added->delimiter(',');
  // So that a positional argument may follow the option.
  if (option.kind == Kind::kTexts && name.starts_with('-')) added->allow_extra_args(false);
  if (option.heading != nullptr) added->group(option.heading);
  if (option.check != nullptr) added->check(option.check);
  if (!option.choices.empty()) {
    // A long list of choices cannot be wrapped beside the option's name, so only its help names them.
    constexpr std::size_t kChoicesBytesMax = 64;
    CLI::IsMember is_choice(option.choices);
    if (is_choice.get_description().size() > kChoicesBytesMax) is_choice.description("");
    added->check(is_choice);
  }
  if (option.fallback != nullptr) {
    added->default_str(option.fallback);
    (*arguments)[option.argument] =
        option.kind == Kind::kText ? json::value(option.fallback) : json::value(std::stoull(option.fallback));
  }
  if (option.max == 0) return added;
  const CLI::Range range(option.min, option.max);
  const bool is_told =
      value_name.empty() || option.max == UINT32_MAX || option.help.contains(std::to_string(option.max));
  return added->check(is_told ? range.description("") : static_cast<const CLI::Validator&>(range));
}

std::string CellOf(const json::object& row, const ListColumn& column) {
  if (column.cell != nullptr) return column.cell(row, column.name);
  const json::value* const value = row.if_contains(column.name);
  if (value != nullptr && value->is_bool()) return value->get_bool() ? "yes" : "no";
  if (value != nullptr && value->is_number()) return std::to_string(NumberOf(row, column.name));
  if (value != nullptr && value->is_array()) return fmt::format("{}", fmt::join(TextsOf(row, column.name), ", "));
  return TextOf(row, column.name);
}

Result<> PrintTable(CommandCall* call, const char* rows, const std::vector<ListColumn>& columns, const char* none) {
  std::vector<TextTable::Column> titles;
  for (const ListColumn& column : columns)
    titles.push_back({column.title, column.is_right_aligned ? TextTable::Align::kRight : TextTable::Align::kLeft});
  TextTable table(std::move(titles));
  const auto show = [&](const json::object& row) {
    if (call->PrintsJson(row)) return;
    std::vector<std::string> cells;
    for (const ListColumn& column : columns) cells.push_back(CellOf(row, column));
    table.AddRow(std::move(cells));
  };
  if (const op::Argument* const limit = call->operation.Find("limit")) {
    ASSIGN_OR_RETURN(admin::ControlClient* const node, call->Node());
    const PagedCommand paged{.command = call->operation.name,
                             .rows = rows,
                             .page_size = static_cast<std::uint32_t>(limit->max),
                             .arguments = call->Declared(),
                             .rows_max = call->Number("limit")};
    RETURN_IF_ERROR(ForEachRowOrWarn(call->invocation, node, paged, show));
  } else {
    ASSIGN_OR_RETURN(const json::object result, call->Call());
    std::ranges::for_each(RowsOf(result, rows), show);
  }
  if (!call->invocation.is_json())
    call->invocation.out() << (table.size() == 0 ? std::string(none) + "\n" : table.ToString());
  return {};
}

}  // namespace

CommandOption YesOption() {
  return {"--yes", "yes", Kind::kFlag, "Do not ask for confirmation"};
}

json::object CommandCall::Declared() const {
  json::object declared;
  for (const auto& member : arguments) {
    if (operation.Find(member.key()) != nullptr) declared.insert(member);
  }
  return declared;
}

Result<admin::ControlClient*> CommandCall::Node() {
  if (connection) return &*connection;
  ASSIGN_OR_RETURN(admin::ControlClient connected, invocation.ConnectToNode());
  return &connection.emplace(std::move(connected));
}

Result<json::object> CommandCall::Call(std::string_view other, json::object given) {
  ASSIGN_OR_RETURN(admin::ControlClient* const node, Node());
  return node->Call(other, std::move(given));
}

Result<> CommandCall::Confirm(const std::string& question) const {
  return Flag("yes") ? Result<>() : AskToConfirm(Printable(question));
}

Result<> CommandCall::Misused(const std::string& why) {
  return FailWith(kExitUsage, base::Error(base::Errc::kInvalid, why));
}

Result<> CommandCall::FailWith(int code, const base::Error& error) {
  invocation.Fail(error);
  exit_code = code;
  return {};
}

bool CommandCall::PrintsJson(const json::object& result) const {
  if (invocation.is_json()) invocation.PrintJson(result);
  return invocation.is_json();
}

Result<> CommandCall::Report(const json::object& result, const std::string& lines) const {
  if (!PrintsJson(result)) invocation.out() << base::ReplaceUnprintable(lines, "?", "\n") << '\n';
  return {};
}

void CommandCall::PrintWarnings(const json::object& result) const {
  // A command that adds up several answers passes only the counts.
  json::object complete = result;
  op::AddImpliedWarnings(&complete);
  for (const std::string& warning : TextsOf(complete, "warnings"))
    invocation.Warn("warning: " + Printable(warning) + "\n");
}

op::Operation About(std::string_view description) {
  return {{.effect = op::kReads, .summary = description, .result = nullptr}, {}};
}

Subcommand Group(const char* name, const char* description, std::vector<Subcommand> below,
                 std::vector<const char*> examples, std::string_view footer) {
  return {name, About(description), std::move(examples), nullptr, {}, footer, std::move(below)};
}

std::vector<Subcommand> ByTopic(std::vector<Subcommand> commands, const std::vector<HelpTopic>& topics) {
  auto next = commands.begin();
  for (const HelpTopic& topic : topics) {
    for (const std::string_view name : topic.names) {
      const auto named = std::ranges::find(next, commands.end(), name, &Subcommand::name);
      CHECK(named != commands.end());
      named->heading = topic.heading;
      if (named != next) std::iter_swap(named, next);
      ++next;
    }
  }
  return commands;
}

std::string BytesCell(const json::object& row, std::string_view name) {
  return ReadableBytes(NumberOf(row, name));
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

Subcommand::Run Tell(std::function<std::string(const json::object&)> tell) {
  return [tell = std::move(tell)](CommandCall* call) -> Result<> {
    ASSIGN_OR_RETURN(const json::object result, call->Call());
    if (call->PrintsJson(result)) return {};
    RETURN_IF_ERROR(call->Report(result, tell(result)));
    call->PrintWarnings(result);
    return {};
  };
}

Subcommand::Run Say(const char* text) {
  return Tell([text](const json::object& result) {
    std::string lines = text;
    for (std::size_t at = 0; (at = lines.find('{', at)) != std::string::npos;) {
      const std::string name = lines.substr(at + 1, lines.find('}', at) - at - 1);
      const std::string value = CellOf(result, {"", name.c_str()});
      lines.replace(at, name.size() + 2, value);
      at += value.size();
    }
    return lines;
  });
}

Subcommand::Run PrintWith(void (*print)(const Invocation&, const json::object&)) {
  return [print](CommandCall* call) -> Result<> {
    ASSIGN_OR_RETURN(const json::object result, call->Call());
    if (!call->PrintsJson(result)) print(call->invocation, result);
    return {};
  };
}

Subcommand::Run Show(std::vector<ListColumn> members) {
  return Tell([members = std::move(members)](const json::object& answer) {
    std::vector<std::string> lines;
    for (const ListColumn& member : members) {
      const std::string text = CellOf(answer, member);
      if (!text.empty()) lines.push_back(fmt::format("{:<18} {}", member.title, Printable(text)));
    }
    return fmt::format("{}", fmt::join(lines, "\n"));
  });
}

Subcommand::Run Table(const char* rows, std::vector<ListColumn> columns, const char* none) {
  return
      [rows, columns = std::move(columns), none](CommandCall* call) { return PrintTable(call, rows, columns, none); };
}

void AddSubcommand(CLI::App* parent, Invocation* invocation, Subcommand command) {
  CLI::App* const app = parent->add_subcommand(std::string(command.name), std::string(command.operation.summary));
  app->footer(FooterOfCommand(app, command));
  if (!command.below.empty()) app->require_subcommand(command.run ? 0 : 1, 1);
  for (Subcommand& below : command.below) {
    if (invocation->Declares(below.name)) AddSubcommand(app, invocation, std::move(below));
  }
  // A heading that was set earlier would be inherited by the commands below.
  if (command.heading != nullptr) app->group(command.heading);
  if (!command.run) return;
  const auto parsed = std::make_shared<ParsedCommand>(std::move(command), json::object());
  const std::vector<CommandOption> options = OptionsOfCommand(parsed->command);
  std::vector<CLI::Option*> added;
  for (const CommandOption& option : options) added.push_back(AddCommandOption(app, option, &parsed->arguments));
  for (std::size_t i = 0; i < options.size(); ++i) {
    for (const char* const other : options[i].excludes) added[i]->excludes(app->get_option(other));
    if (options[i].needs != nullptr) added[i]->needs(app->get_option(options[i].needs));
  }
  invocation->SetAction(app, [invocation, parsed] {
    CommandCall call{*invocation, parsed->command.operation, parsed->arguments};
    const Result<> done = parsed->command.run(&call);
    return done ? call.exit_code : invocation->Fail(done.error());
  });
}

}  // namespace app
